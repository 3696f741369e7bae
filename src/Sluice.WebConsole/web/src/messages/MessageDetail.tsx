import { useState } from "react";
import { change, format, navigate, topicPath } from "../lib";
import { Button, CopyButton, FormDialog, Notice, toast } from "../ui";
import { decode, formats, indentJson, isCut, loadedSize } from "./decode";
import { isWhole, loadWhole, makeDraft, messagePath, topicApi } from "./message";
import type { Field, Message, Receipt } from "./types";

/** A browser needs seconds to lay out more. Copying and exporting get everything. */
const maxShownCharacters = 1 << 20;

export function MessageDetail({ topic, preview, keyAs, valueAs }: { topic: string; preview: Message; keyAs: string; valueAs: string }) {
  const [message, setMessage] = useState(preview);
  const [error, setError] = useState<Error>();
  const [confirms, setConfirms] = useState(false);
  const { partition, offset, key, value, headers, headerCount } = message;
  const show = (field: Field | null) => (field ? decode(field).text + (isCut(field) ? "…" : "") : <i className="muted">null</i>);
  const edit = (whole: Message) => navigate(topicPath(topic, "produce"), { state: makeDraft(whole) });

  function withWhole(use: (whole: Message) => void) {
    setError(undefined);
    loadWhole(topic, message).then(use).catch(setError);
  }

  async function sendAgain() {
    const receipt = await change<Receipt>("POST", topicApi(topic, "message/copies"), null, { partition, offset });
    toast(`Sent again. The copy has the offset ${receipt.offset}.`);
  }

  return (
    <div className="message-detail">
      {key && <Content title="Key" field={key} as={keyAs} />}
      {value && <Content title="Value" field={value} as={valueAs} />}
      {headerCount > 0 && (
        <div>
          <strong>Headers</strong>{" "}
          {headers.length < headerCount && <small>{`the first ${headers.length} of ${format.count(headerCount)}`}</small>}
          <dl className="facts mono">
            {headers.map((header, index) => (
              <div key={index}>
                <dt>{show(header.key)}</dt>
                <dd>{show(header.value)}</dd>
              </div>
            ))}
          </dl>
        </div>
      )}
      {error && <Notice tone="bad">{error.message}</Notice>}
      <div className="toolbar">
        {!isWhole(preview) && (
          <Button kind="primary" aria-disabled={isWhole(message)} onClick={() => withWhole(setMessage)}>
            Load the rest
          </Button>
        )}
        <Button changes onClick={() => setConfirms(true)}>
          Send again
        </Button>
        <Button changes onClick={() => withWhole(edit)}>
          Edit and send
        </Button>
        <CopyButton label="Copy link" text={location.origin + messagePath(topic, message, { keyAs, valueAs })} />
      </div>
      {confirms && (
        <FormDialog title="Send this message again?" submit="Send" onSubmit={sendAgain} onClose={() => setConfirms(false)}>
          <p>
            The key, value and headers of offset {offset} are appended to partition {partition}, byte for byte. Consumers get them as a new
            message.
          </p>
        </FormDialog>
      )}
    </div>
  );
}

function Content({ title, field, as }: { title: string; field: Field; as: string }) {
  const { text, format: found } = decode(field, as);
  const shown = found === "json" && text.length < maxShownCharacters ? indentJson(text) : text;
  const labelOf = (name: string) => formats.find(one => one.value === name)?.label;
  const facts = [
    as && as !== found && as !== "auto" && !isCut(field) ? `${labelOf(found)}, not ${labelOf(as)}` : labelOf(found),
    isCut(field) ? `the first ${format.bytes(loadedSize(field))} of ${format.bytes(field.size)}` : format.bytes(field.size),
    shown.length > maxShownCharacters && "too long to show in full; copy or export it",
  ];
  return (
    <div>
      <div className="toolbar">
        <strong>{title}</strong>
        <small>{facts.filter(Boolean).join(" · ")}</small>
        {!isCut(field) && <CopyButton label={`Copy ${title.toLowerCase()}`} text={text} />}
      </div>
      <pre role="group" aria-label={title} tabIndex={0}>
        {shown.slice(0, maxShownCharacters)}
      </pre>
    </div>
  );
}
