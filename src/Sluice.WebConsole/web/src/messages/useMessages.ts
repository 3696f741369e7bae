import { useEffect, useRef, useState } from "react";
import { get, useLive, type Query } from "../lib";
import { topicApi } from "./message";
import type { MessagePage } from "./types";

/** Messages that follow each other, and the gap below them. The first page has the id 0, and each page of the tail begins another run. */
export interface Run extends MessagePage {
  id: number;
  /** The offsets of older gaps that were joined with this one. Its cursor doesn't reach them. */
  passed: number;
}

const pageSize = 50;
const maxLiveRows = 300;
/** The server bounds each scan. After so many, a person must ask for more. */
const maxScans = 8;

/** The list for one topic and one filter. Neither may change while it is in use. */
export function useMessages(topic: string, filter: Query, isLive: boolean) {
  const [runs, setRuns] = useState<Run[]>([]);
  const [notes, setNotes] = useState<string[]>([]);
  const [totals, setTotals] = useState({ received: 0, skipped: 0 });
  const [loading, setLoading] = useState(true);
  const [error, setError] = useState<Error>();
  const position = useRef<string>(null);
  const lastId = useRef(0);
  const abort = useRef<AbortController>(null);

  async function load(id: number, cursor: string | null) {
    const { signal } = abort.current!;
    setLoading(true);
    setError(undefined);
    try {
      for (let scans = 0, limit = pageSize; scans === 0 || (cursor && limit > 0 && scans < maxScans); scans++) {
        const page = await get<MessagePage>(topicApi(topic, "messages"), { ...filter, cursor, limit }, signal);
        if (cursor) onNextPage(id, page);
        else onFirstPage(page);
        cursor = page.cursor;
        limit -= page.messages.length;
      }
    } catch (error) {
      if (signal.aborted) return;
      setError(error as Error);
    }
    setLoading(false);
  }

  function onFirstPage(page: MessagePage) {
    position.current = page.position;
    setNotes(page.notes);
    setRuns([{ ...page, id: 0, passed: 0 }]);
  }

  function onNextPage(id: number, page: MessagePage) {
    setNotes(old => [...new Set([...old, ...page.notes])]);
    setRuns(old => old.map(run => (run.id === id ? extend(run, page) : run)));
  }

  function onTail(page: MessagePage) {
    const run = { ...page, id: ++lastId.current, passed: 0 };
    position.current = page.position;
    setNotes(page.notes);
    setTotals(old => ({ received: old.received + page.messages.length, skipped: old.skipped + page.remaining }));
    if (page.messages.length + page.remaining + page.deleted > 0) setRuns(old => prepend(run, old));
  }

  useEffect(() => {
    abort.current = new AbortController();
    void load(0, null);
    return () => abort.current?.abort();
  }, []);

  // A pause ends the subscription. The next one goes on behind the last page that has arrived.
  const live = useLive("tail", isLive && runs.length > 0 ? () => ({ ...filter, topic, after: position.current }) : null, onTail);
  return {
    runs,
    notes,
    totals,
    loading,
    live,
    error: error ?? live.error,
    loadMore: (run: Run) => void (loading || load(run.id, run.cursor)),
  };
}

function extend(run: Run, { messages, cursor, remaining, scanned, deleted }: MessagePage): Run {
  return {
    ...run,
    messages: [...run.messages, ...messages],
    cursor,
    remaining,
    scanned: run.scanned + scanned,
    deleted: run.deleted + deleted,
  };
}

function prepend(run: Run, [top, ...older]: Run[]): Run[] {
  // With a filter on a busy topic, gaps would otherwise push the few matches out of the list.
  const joins = top.id > 0 && top.messages.length === 0 && run.remaining > 0;
  const all = joins ? [{ ...run, passed: top.passed + top.remaining, deleted: run.deleted + top.deleted }, ...older] : [run, top, ...older];
  let rows = 0;
  return all.filter(one => (rows += Math.max(1, one.messages.length)) <= maxLiveRows);
}
