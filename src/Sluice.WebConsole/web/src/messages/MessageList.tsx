import { useState } from "react";
import { cli, format, setParams, topicPath, useParam } from "../lib";
import { Badge, Button, Empty, Link, Notice, Select } from "../ui";
import { formats } from "./decode";
import type { Filter } from "./Filters";
import { exportMessages } from "./message";
import { MessageTable } from "./MessageTable";
import type { Order } from "./types";
import { useMessages } from "./useMessages";

interface Props {
  topic: string;
  isInternal: boolean;
  filter: Filter;
  order: Order;
  isLive: boolean;
}

export function MessageList({ topic, isInternal, filter, order, isLive }: Props) {
  const { runs, notes, totals, loading, live, error, loadMore } = useMessages(topic, { ...filter, order }, isLive);
  const [tail] = useParam("tail");
  const [keyAs, setKeyAs] = useParam("keyAs", "auto");
  const [valueAs, setValueAs] = useParam("valueAs", "auto");
  const [exporting, setExporting] = useState<boolean | Error>(false);
  if (runs.length === 0) return error ? <Notice tone="bad">{error.message}</Notice> : <p className="loading">Loading…</p>;

  const messages = runs.flatMap(run => run.messages);
  const first = runs.find(run => run.id === 0);
  const isFiltered = Object.values(filter).some(Boolean);
  const isEmpty = messages.length === 0 && runs.every(run => run.remaining + run.deleted + run.passed === 0);
  const state = { off: "Paused", connecting: "Connecting", live: "Live", ended: "Stopped", failed: "Stopped" }[live.state];
  const summary = [
    format.plural(messages.length, "message"),
    tail && `${format.count(totals.received)} new`,
    totals.skipped > 0 && `up to ${format.count(totals.skipped)} skipped by the tail`,
    !tail &&
      isFiltered &&
      first &&
      `searched ${format.count(first.scanned)} of ${format.plural(first.scanned + first.remaining, "offset")}`,
  ];

  function save() {
    if (exporting === true) return;
    setExporting(true);
    exportMessages(topic, order === "oldest" ? messages : messages.toReversed()).then(() => setExporting(false), setExporting);
  }

  return (
    <>
      <div className="toolbar message-tools">
        {tail && (
          <span role="status">
            <Badge tone={live.state === "live" ? "good" : "warn"}>{state}</Badge>
          </span>
        )}
        <span className="muted" aria-live={isLive || loading ? "off" : "polite"}>
          {summary.filter(Boolean).join(" · ")}
        </span>
        <div className="actions">
          <Select label="Keys as" options={formats} value={keyAs} onChange={setKeyAs} />
          <Select label="Values as" options={formats} value={valueAs} onChange={setValueAs} />
          <Button title="Saves the listed messages in full, as JSON lines" disabled={messages.length === 0} onClick={save}>
            {exporting === true ? "Exporting…" : "Export"}
          </Button>
        </div>
      </div>
      {error && <Notice tone="bad">{error.message}</Notice>}
      {exporting instanceof Error && <Notice tone="bad">{exporting.message}</Notice>}
      {notes.map(note => (
        <Notice key={note} tone="warn">
          {note}
        </Notice>
      ))}
      {first && first.later > 0 && (
        <div className="toolbar muted">
          Messages that arrived late may be among the {format.count(first.later)} offsets after this time.
          <Button onClick={() => setParams({ late: true })}>Search them too</Button>
        </div>
      )}
      {!isEmpty ? (
        <MessageTable
          topic={topic}
          isInternal={isInternal}
          order={order}
          runs={runs}
          loading={loading}
          loadMore={loadMore}
          startsOpen={filter.toOffset !== "" && filter.toOffset === filter.fromOffset}
        />
      ) : isFiltered ? (
        <Empty title="No message matches">Messages that were deleted, compacted away or aborted are not shown.</Empty>
      ) : (
        <Empty
          title={isLive ? "Waiting for messages" : "No messages yet"}
          cli={cli("produce", topic, "hello")}
          action={
            <Link className="button" to={topicPath(topic, "produce")}>
              Write a message
            </Link>
          }
        />
      )}
      {!first && <p className="muted">The tail keeps only the newest messages. Pause and refresh to go further back.</p>}
    </>
  );
}
