import { ApiError, ask, change, createStore } from "../lib";
import { toast } from "../ui";
import type { Move, OpenMove, Plan, Progress } from "./types";

/** Only for the text of the dialog. The console's server says which moves start. */
export const maxAtOnce = 10;
const maxLooks = 50;
const pollMs = 500;

type Show = (done: number, waits: string[]) => void;

/** The plan that this tab carries out. It goes on while the user looks at other screens. */
export const balancing = createStore<{ run?: { plan: Plan; done: number; waits: string[]; stop: () => void }; error?: string }>({});

export async function carryOut(plan: Plan) {
  const abort = new AbortController();
  const show: Show = (done, waits) => balancing.set({ run: { plan, done, waits, stop: () => abort.abort() } });
  show(0, []);
  try {
    const superseded = await move(plan, show, abort.signal);
    await change("POST", "balance/leaders");
    if (superseded.length === 0) toast("The moves have ended.");
    balancing.set(superseded.length === 0 ? {} : { error: describeSuperseded(superseded) });
  } catch (error) {
    balancing.set(abort.signal.aborted ? {} : { error: `No more moves begin. ${(error as Error).message}` });
  }
}

/** Returns the moves that have not reached their targets. */
async function move({ moves }: Plan, show: Show, signal: AbortSignal) {
  const superseded: Move[] = [];
  let copying: OpenMove[] = [];
  let waiting: OpenMove[] = moves.map(move => ({ move }));
  for (; ; await new Promise(resolve => setTimeout(resolve, pollMs))) {
    const progress = await askForProgress([...copying, ...waiting.slice(0, maxLooks)], signal);
    if (progress === null) continue;
    superseded.push(...progress.superseded);
    if (progress.isOverruled) throw new Error(describeSuperseded(superseded));
    if (progress.start.length > 0) await change("POST", "balance/moves", progress.start);
    copying = [...progress.copying, ...progress.start.map(move => ({ move, hasStarted: true }))];
    waiting = [...waiting.slice(maxLooks), ...progress.waiting];
    if (copying.length + waiting.length === 0) return superseded;
    show(moves.length - copying.length - waiting.length - superseded.length, progress.waits);
  }
}

/** Returns null while the cluster can't say, as during the election of a controller. */
async function askForProgress(moves: OpenMove[], signal: AbortSignal) {
  try {
    return await ask<Progress>("balance/progress", moves, signal);
  } catch (error) {
    if (error instanceof ApiError && (error.status === 0 || error.status > 500)) return null;
    throw error;
  }
}

function describeSuperseded(moves: Move[]) {
  const names = moves.slice(0, 5).map(move => `${move.topic}-${move.partition}`);
  const more = moves.length > names.length ? ` and ${moves.length - names.length} more` : "";
  return `The target is not reached, because somebody has cancelled or replaced the moves of ${names.join(", ")}${more}.`;
}
