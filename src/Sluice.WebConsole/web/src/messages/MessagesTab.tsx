import { useState } from "react";
import { href, useAddress, useParam, useShortcut } from "../lib";
import { Button } from "../ui";
import { Filters, readFilter } from "./Filters";
import { Histogram } from "./Histogram";
import { MessageList } from "./MessageList";
import "./messages.css";

export function MessagesTab({ topic }: { topic: string }) {
  const filter = readFilter(useAddress().searchParams);
  const [tail, setTail] = useParam("tail");
  const [loads, setLoads] = useState(0);
  const hasEnd = Boolean(filter.until || filter.toOffset);
  const isLive = tail === "live" && !hasEnd;
  const toggle = () => hasEnd || setTail(isLive ? "paused" : "live");
  const reload = () => setLoads(loads + 1);
  useShortcut("space", toggle);

  return (
    <div className="stack">
      <Filters filter={filter} onSearch={reload}>
        <Button onClick={reload}>Refresh</Button>
        <Button
          kind="primary"
          className="tail-button"
          disabled={hasEnd}
          title={hasEnd ? "A range with an end has no tail." : undefined}
          aria-keyshortcuts="Space"
          onClick={toggle}
        >
          {isLive ? "Pause" : tail === "paused" ? "Resume" : "Live tail"}
        </Button>
      </Filters>
      <Histogram key={loads} topic={topic} filter={filter} isLive={isLive} />
      <MessageList key={href(topic, { ...filter, loads })} topic={topic} filter={filter} isLive={isLive} />
    </div>
  );
}
