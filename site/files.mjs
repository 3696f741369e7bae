// What the steps of the build share. Paths begin at the repository's root, and have slashes on every system.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

/** What DocFX reads. */
export const stage = "artifacts/site-source";
export const output = "artifacts/site";

export const read = file => readFileSync(file, "utf8").replaceAll("\r\n", "\n");

export function write(file, text) {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

export function filesIn(folder, extension) {
  const names = readdirSync(folder, { recursive: true }).filter(name => name.endsWith(extension));
  return names.map(name => `${folder}/${name.replaceAll("\\", "/")}`).sort();
}

export function fail(message) {
  console.error(message);
  process.exit(1);
}
