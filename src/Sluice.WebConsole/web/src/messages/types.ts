import type { Offset } from "../lib";

/** A key or a value: some of its bytes in base64, and the size of all of them. */
export interface Field {
  bytes: string;
  size: number;
}

/** The schema that a key or a value names. With a problem, that is not decoded. */
export interface FieldSchema {
  id: string;
  choice: string;
  problem: string | null;
}

export interface Place {
  partition: number;
  offset: Offset;
}

export interface Message extends Place {
  time: number;
  key: Field | null;
  value: Field | null;
  headers: { key: Field; value: Field | null }[];
  headerCount: number;
  /** Records with a schema, and those of internal topics, are also there as JSON. */
  decodedKey: Field | null;
  decodedValue: Field | null;
  keySchema: FieldSchema | null;
  valueSchema: FieldSchema | null;
  /** If it is set, this stands for a whole batch that can't be shown. */
  problem: string | null;
}

/** The numbers count offsets, which markers and compacted records have too. */
export interface MessagePage {
  messages: Message[];
  cursor: string | null;
  position: string | null;
  scanned: number;
  remaining: number;
  deleted: number;
  later: number;
  notes: string[];
}

export type Order = "newest" | "oldest";

export interface Spans {
  start: number;
  stepMs: number;
  counts: number[];
  isEstimate: boolean;
}

export interface DraftField {
  text: string;
  format: string;
  /** For the format "schema". Without it, the latest one of the topic's subject is meant. */
  schema?: string;
}

export interface Draft {
  partition: number;
  key: DraftField | null;
  /** The bytes of a decoded key. Encoding it again may give others, which compaction would take for another key. */
  storedKey?: DraftField;
  value: DraftField | null;
  headers: { key: string; value: DraftField | null }[];
}

export interface Receipt extends Place {
  count: number;
}
