import type { DraftField, Field } from "./types";

export const formats = Object.entries({ auto: "Auto", text: "Text", json: "JSON", hex: "Hex", integer: "Integer", float: "Float" }).map(
  ([value, label]) => ({ value, label }),
);

const controlCharacters = /[\0-\x08\x0e-\x1f\x7f]/;

export const loadedSize = ({ bytes }: Field) => (bytes.length / 4) * 3 - (bytes.endsWith("==") ? 2 : bytes.endsWith("=") ? 1 : 0);

export const isCut = (field: Field | null) => field !== null && loadedSize(field) < field.size;

/** Returns the text to show, and the format that it really has. Bytes that don't fit the wanted format are shown as with "auto". */
export function decode(field: Field, wanted = "auto"): DraftField {
  const number = wanted === "integer" || wanted === "float" ? readNumber(field, wanted) : undefined;
  if (number !== undefined) return { text: String(number), format: wanted };
  if (wanted === "text") return { text: new TextDecoder().decode(readBytes(field)), format: "text" };
  const text = wanted === "hex" ? null : readText(field);
  if (text === null || controlCharacters.test(text)) return { text: writeHex(field), format: "hex" };
  return { text, format: (wanted === "json" || /^\s*[{[]/.test(text)) && !isCut(field) && isJson(text) ? "json" : "text" };
}

/** Returns null if the bytes are not UTF-8. A cut may be in the middle of a character. */
export function readText(field: Field): string | null {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(readBytes(field), { stream: isCut(field) });
  } catch {
    return null;
  }
}

/** Only changes the space between tokens. Parsing and writing would round large numbers and drop repeated names. */
export function indentJson(json: string): string {
  let depth = 0;
  const newLine = (change: number) => `\n${"  ".repeat(Math.min(20, (depth += change)))}`;
  return json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, token => {
    if (token === "{" || token === "[") return token + newLine(1);
    if (token === "}" || token === "]") return newLine(-1) + token;
    return token === "," ? token + newLine(0) : token === ":" ? ": " : token.trim();
  });
}

export function isJson(text: string) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

export function readBytes(field: Field) {
  const binary = atob(field.bytes);
  return new Uint8Array(binary.length).map((_, index) => binary.charCodeAt(index));
}

const writeHex = (field: Field) => Array.from(readBytes(field), byte => byte.toString(16).padStart(2, "0")).join(" ");

// Kafka's serializers write numbers with a sign, and the highest byte first.
function readNumber(field: Field, format: "integer" | "float") {
  if (isCut(field)) return undefined;
  const view = new DataView(readBytes(field).buffer);
  const readers: Record<number, (at: number) => number | bigint> =
    format === "float"
      ? { 4: view.getFloat32, 8: view.getFloat64 }
      : { 1: view.getInt8, 2: view.getInt16, 4: view.getInt32, 8: view.getBigInt64 };
  return readers[field.size]?.call(view, 0);
}
