import { session } from "./session";
import { createStore } from "./store";

export type Query = Record<string, string | number | boolean | null | undefined>;

const address = createStore(new URL(location.href));
addEventListener("popstate", () => onMoved(undefined));

/** What the last screen has passed to this one. In the browser's history, the next user could find it. */
export let passedState: unknown;
session.subscribe(() => (passedState = undefined));

function onMoved(state: unknown) {
  passedState = state;
  address.set(new URL(location.href));
}

/** Adds a query to a path. Empty values are left out. */
export function href(path: string, query: Query = {}): string {
  const pairs = Object.entries(query).flatMap(([name, value]) => (value == null || value === "" ? [] : [[name, String(value)]]));
  return pairs.length === 0 ? path : `${path}${path.includes("?") ? "&" : "?"}${new URLSearchParams(pairs)}`;
}

export const topicPath = (topic: string, tab?: string) => `/topics/${encodeURIComponent(topic)}${tab ? `/${tab}` : ""}`;

export const groupPath = (name: string) => href("/group", { name });

export function navigate(to: string, { replace = false, state = undefined as unknown } = {}) {
  history[replace ? "replaceState" : "pushState"](null, "", to);
  onMoved(state);
}

/** Changes some values of the address, without a new entry in the browser's history. */
export function setParams(values: Query) {
  navigate(href(location.pathname, { ...Object.fromEntries(address.get().searchParams), ...values }), { replace: true });
}

export const useAddress = address.use;

/** State that is kept in the address, so that it survives a reload and can be sent to others. */
export function useParam(name: string, fallback = ""): [string, (value: string) => void] {
  return [useAddress().searchParams.get(name) ?? fallback, value => setParams({ [name]: value === fallback ? null : value })];
}

/** Returns the values of the `:names` in a pattern, or null if the path doesn't fit. */
export function match(pattern: string, path: string): Record<string, string> | null {
  const found = new RegExp(`^${pattern.replace(/:(\w+)/g, "(?<$1>[^/]+)")}/?$`).exec(path);
  try {
    return found && Object.fromEntries(Object.entries(found.groups ?? {}).map(([name, value]) => [name, decodeURIComponent(value)]));
  } catch {
    return null;
  }
}
