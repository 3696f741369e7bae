import { expect, type Page } from "@playwright/test";
import { readdirSync, readFileSync } from "node:fs";
import type { SluiceNode } from "../tests/SluiceNode";
import { median } from "./pages";

// The slowest polls and refreshes come every 30 seconds. A shorter run would pay for all of them or for none.
const loads = { "50,000/s": ["--rate", "50000", "--duration", "30s"], "full speed": ["--duration", "2s", "--count", "10000000"] };
const figures = ["cpuNsPerRecord", "percentOfCore", "recordsPerSecond", "p99Ms"] as const;

type Run = { load: string; watched: boolean } & Record<(typeof figures)[number], number>;

/** Produces with and without a watcher, in turns. It fails if every watched run is a tenth worse than every other one. */
export async function compareProducing(node: SluiceNode, page: Page, rounds: number) {
  const runs: Run[] = [];
  for (let round = 0; round < rounds; round++) {
    for (const watched of round % 2 ? [true, false] : [false, true]) {
      const topic = `load-${runs.length}`;
      await node.run("topic", "create", topic, "-p", "3");
      for (const [load, flags] of Object.entries(loads)) {
        // The tabs are opened for each load, so that even the short one meets all their polls.
        await page.goto(`${node.url}/api/v1/session`);
        const seen = watched && (await page.evaluateHandle(watch, topic));
        runs.push({ load, watched, ...(await produce(node, topic, flags)) });
        if (seen) expect(await seen.evaluate(({ parts, errors }) => ({ tails: parts > 1, errors }))).toEqual({ tails: true, errors: [] });
        await page.goto("about:blank");
      }
      await node.run("topic", "delete", topic, "--yes");
    }
  }
  console.table(Object.keys(loads).flatMap(load => figures.map(figure => compare(runs, load, figure))));
}

function compare(runs: Run[], load: string, figure: (typeof figures)[number]) {
  const [alone, watched] = [false, true].map(is => runs.filter(run => run.load === load && run.watched === is).map(run => run[figure]));
  const [lower, higher] = figure === "recordsPerSecond" ? [watched, alone] : [alone, watched];
  if (alone.length >= 3 && figure !== "percentOfCore")
    expect.soft(Math.min(...higher) / Math.max(...lower), `${figure} at ${load}`).toBeLessThan(1.1);
  const write = (values: number[]) => `${median(values)} (${Math.min(...values)}–${Math.max(...values)})`;
  return { load, figure, alone: write(alone), watched: write(watched), ratio: Number((median(watched) / median(alone)).toFixed(2)) };
}

async function produce(node: SluiceNode, topic: string, flags: string[]) {
  const before = readCpuNs(node);
  const [{ records, elapsedMs, recordsPerSecond, p99Ms }] = JSON.parse(
    await node.run("bench", "produce", topic, "--yes", "-o", "json", ...flags),
  );
  const cpuNs = [...readCpuNs(node)].reduce((sum, [thread, ns]) => sum + ns - (before.get(thread) ?? 0), 0);
  return { cpuNsPerRecord: Math.round(cpuNs / records), percentOfCore: Math.round(cpuNs / elapsedMs / 1000) / 10, recordsPerSecond, p99Ms };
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
function watch(topic: string) {
  const seen = { parts: 0, errors: [] as string[] };
  const poll = async (path: string, refreshMs?: number) => {
    const response = await fetch(path);
    const text = await response.text();
    if (!response.ok) seen.errors.push(text);
    // This is the pause of useApi.
    setTimeout(poll, refreshMs ?? Math.max(2000, JSON.parse(text).freshness?.nextSnapshotInMs ?? 0), path, refreshMs);
  };
  ["overview", "overview/throughput", "groups?sort=-lag", `topics/${topic}`].forEach(path => setTimeout(poll, 500, path));
  const rare = [`settings?topic=${topic}`, `deleted-topics?name=${topic}&sort=-deleted`, `topics/${topic}/histogram`];
  rare.forEach(path => setTimeout(poll, 1000, path, 30_000));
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
