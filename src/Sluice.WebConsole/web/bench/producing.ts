import { expect, type Page } from "@playwright/test";
import { readdirSync, readFileSync } from "node:fs";
import { histogramPace } from "../src/messages/histogramPace";
import type { SluiceNode } from "../tests/SluiceNode";
import { median } from "./pages";

// A steady run lasts as long as the slowest poll's pause. A shorter run would pay too much for that poll, or nothing.
const steadyLoad = ["--rate", "50000", "--duration", `${histogramPace.slowMs / 1000}s`];
const fullLoad = ["--duration", "2s", "--count", "10000000"];
const figures = ["cpuNsPerRecord", "percentOfCore", "recordsPerSecond", "p99Ms"] as const;
const highestRatio = 1.1;

type Figure = (typeof figures)[number];
type Run = Record<Figure, number>;
type Round = { alone: Run; watched: Run };

/**
 * Produces at a steady rate to two equal nodes at once, of which one is watched. The nodes swap roles in each round. From one minute to
 * the next, a node's CPU time varies by more than the console costs, but two nodes that run together vary together.
 */
export async function compareSteadyLoad(nodes: [SluiceNode, SluiceNode], page: Page, roundCount: number) {
  const rounds: Round[] = [];
  for (let round = 0; round < roundCount; round++) {
    const [first, second] = round % 2 ? nodes.toReversed() : nodes;
    const topic = `steady-${round}`;
    const [alone, watched] = await Promise.all([measure(first, topic, steadyLoad), measure(second, topic, steadyLoad, page)]);
    rounds.push({ alone, watched });
  }
  report("50,000/s", rounds);
  expect.soft(median(listRatios(rounds, "cpuNsPerRecord")), "CPU time with a watcher ÷ without").toBeLessThanOrEqual(highestRatio);
}

/** Produces at full speed, which needs all cores, so the runs with and without a watcher take turns. */
export async function compareFullLoad(node: SluiceNode, page: Page, roundCount: number) {
  const rounds: Round[] = [];
  for (let round = 0; round < roundCount; round++) {
    const runAlone = () => measure(node, `full-${round}`, fullLoad);
    const runWatched = () => measure(node, `full-${round}-watched`, fullLoad, page);
    rounds.push(
      round % 2 ? { watched: await runWatched(), alone: await runAlone() } : { alone: await runAlone(), watched: await runWatched() },
    );
  }
  report("full speed", rounds);
}

/** Prints the figures. It fails if every watched run is a tenth worse than every other one. */
function report(load: string, rounds: Round[]) {
  const write = (values: number[]) => `${median(values)} (${Math.min(...values)}–${Math.max(...values)})`;
  const rows = figures.map(figure => {
    const [alone, watched] = [rounds.map(round => round.alone[figure]), rounds.map(round => round.watched[figure])];
    const [lower, higher] = figure === "recordsPerSecond" ? [watched, alone] : [alone, watched];
    if (rounds.length >= 3 && figure !== "percentOfCore")
      expect.soft(Math.min(...higher) / Math.max(...lower), `${figure} at ${load}`).toBeLessThan(highestRatio);
    const ratio = write(listRatios(rounds, figure).map(exact => Number(exact.toFixed(3))));
    return { load, figure, alone: write(alone), watched: write(watched), ratio };
  });
  console.table(rows);
}

const listRatios = (rounds: Round[], figure: Figure) => rounds.map(({ alone, watched }) => watched[figure] / alone[figure]);

/** Produces to a new topic. With a page, the tabs are opened as the load begins, so that even a short run meets all their polls. */
async function measure(node: SluiceNode, topic: string, load: string[], page?: Page): Promise<Run> {
  await node.run("topic", "create", topic, "-p", "3");
  await page?.goto(`${node.url}/api/v1/session`);
  const seen = await page?.evaluateHandle(watch, { topic, histogramPace });
  const run = await produce(node, topic, load);
  if (seen) expect(await seen.evaluate(({ parts, errors }) => ({ tails: parts > 1, errors }))).toEqual({ tails: true, errors: [] });
  await page?.goto("about:blank");
  await node.run("topic", "delete", topic, "--yes");
  return run;
}

async function produce(node: SluiceNode, topic: string, flags: string[]) {
  const before = readCpuNs(node);
  const [{ records, elapsedMs, recordsPerSecond, p99Ms }] = JSON.parse(
    await node.run("bench", "produce", topic, "--yes", "-o", "json", ...flags),
  );
  const cpuNs = [...readCpuNs(node)].reduce((sum, [thread, ns]) => sum + ns - (before.get(thread) ?? 0), 0);
  return { cpuNsPerRecord: Math.round(cpuNs / records), percentOfCore: Math.round(cpuNs / elapsedMs / 100) / 100, recordsPerSecond, p99Ms };
}

/** Reads the times of all threads, the console's included. That of the whole process has only hundredths of a second. */
function readCpuNs({ pid }: SluiceNode) {
  const folder = `/proc/${pid}/task`;
  return new Map(readdirSync(folder).map(thread => [thread, parseInt(readFileSync(`${folder}/${thread}/schedstat`, "utf8"))]));
}

/**
 * Runs in the browser, and asks what three tabs ask: the overview, the groups, and a live tail. It draws nothing, because a real
 * watcher's browser does not share the broker's cores.
 */
function watch({ topic, histogramPace: pace }: { topic: string; histogramPace: typeof histogramPace }) {
  const seen = { parts: 0, errors: [] as string[] };
  type Body = { freshness?: { nextSnapshotInMs?: number }; counts?: number[] };
  const poll = async (path: string, findPauseMs: (body: Body) => number) => {
    const response = await fetch(path);
    const text = await response.text();
    if (!response.ok) seen.errors.push(text);
    setTimeout(poll, findPauseMs(JSON.parse(text)), path, findPauseMs);
  };

  // These repeat the rules of useApi and findHistogramPauseMs, because a function that is sent to the browser can't import anything.
  const untilNextSnapshot = ({ freshness }: Body) => Math.max(2000, freshness?.nextSnapshotInMs ?? 0);
  const untilNextHistogram = ({ counts = [] }: Body) =>
    counts.reduce((sum, count) => sum + count, 0) < pace.slowFromMessages ? pace.usualMs : pace.slowMs;
  for (const path of ["overview", "overview/throughput", "groups?sort=-lag", `topics/${topic}`])
    setTimeout(poll, 500, path, untilNextSnapshot);
  for (const path of [`settings?topic=${topic}`, `deleted-topics?name=${topic}&sort=-deleted`]) setTimeout(poll, 1000, path, () => 30_000);
  setTimeout(poll, 1000, `topics/${topic}/histogram`, untilNextHistogram);
  const socket = new WebSocket(`ws://${location.host}/api/v1/live`);
  socket.onopen = () => socket.send(JSON.stringify({ type: "subscribe", id: 1, feed: "tail", args: { topic }, credit: 2 }));
  socket.onclose = () => seen.errors.push("The socket was closed.");
  socket.onmessage = ({ data }) => {
    if (JSON.parse(data).type === "data") seen.parts++;
    else seen.errors.push(data);
    socket.send(JSON.stringify({ type: "credit", id: 1, credit: 1 }));
  };
  return seen;
}
