import { ApiError, change, createStore, get, type Paged } from "../lib";
import { toast } from "../ui";
import type { Plan } from "./types";

export const maxAtOnce = 10;
const pollMs = 500;

/** The plan that this tab carries out. It goes on while the user looks at other screens. */
export const balancing = createStore<{ run?: { plan: Plan; done: number; stop: () => void }; error?: string }>({});

export async function carryOut(plan: Plan) {
  const abort = new AbortController();
  const show = (done: number) => balancing.set({ run: { plan, done, stop: () => abort.abort() } });
  show(0);
  try {
    await move(plan, show, abort.signal);
    await change("POST", "balance/leaders");
    toast("The moves have ended.");
    balancing.set({});
  } catch (error) {
    balancing.set(abort.signal.aborted ? {} : { error: `No more moves begin. ${(error as Error).message}` });
  }
}

async function move({ moves }: Plan, show: (done: number) => void, signal: AbortSignal) {
  for (let begun = 0; ; await new Promise(resolve => setTimeout(resolve, pollMs))) {
    const underWay = await countUnderWay(signal);
    // The plan is made for the result of the moves that were under way before it.
    if (underWay === null || (begun === 0 && underWay > 0)) continue;
    if (begun === moves.length && underWay === 0) return;
    show(Math.max(0, begun - underWay));
    const next = moves.slice(begun, begun + Math.max(0, maxAtOnce - underWay));
    if (next.length > 0) await change("POST", "balance/moves", next);
    begun += next.length;
  }
}

/** Returns null while the cluster can't say, as during the election of a controller. */
async function countUnderWay(signal: AbortSignal) {
  try {
    return (await get<Paged<unknown>>("reassignments", { limit: 0 }, signal)).total;
  } catch (error) {
    if (error instanceof ApiError && (error.status === 0 || error.status > 500)) return null;
    throw error;
  }
}
