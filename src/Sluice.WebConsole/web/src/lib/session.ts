import { createStore } from "./store";

export interface Session {
  loggedIn: boolean;
  login: "none" | "password" | "sasl";
  user?: string | null;
  readOnly: boolean;
  version: string;
}

export const session = createStore<Session | null>(null);

/** Screens are only drawn once the session is known. */
export const useSession = () => session.use()!;
