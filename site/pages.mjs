// Copies the pages, and all that their links lead to, to where DocFX reads them. They keep their paths.
import { cpSync, statSync } from "node:fs";
import { extname } from "node:path";
import { stageContents } from "./contents.mjs";
import { fail, filesIn, read, stage, write } from "./files.mjs";
import { extendLinks, linksIn } from "./links.mjs";

const isPage = file => file.endsWith(".md");
const isPicture = file => /\.(png|svg)$/.test(file);
const isFile = file => statSync(file, { throwIfNoEntry: false })?.isFile();
const languages = { ".cs": "csharp", ".java": "java", ".json": "json", ".properties": "properties", ".yaml": "yaml", ".yml": "yaml" };

/** Returns the part to which each page belongs, as `stageContents` does. */
export function stagePages() {
  // The loop also visits the files that it adds.
  const files = new Set(["README.md", ...filesIn("docs", ".md")]);
  for (const file of files) {
    if (isPage(file)) stagePage(file).forEach(linked => files.add(linked));
    else if (isPicture(file)) cpSync(file, `${stage}/${file}`);
    else stageSource(file);
  }
  write(`${stage}/index.md`, "---\nredirect_url: README.html\n---\n");

  const parts = stageContents();
  const missing = filesIn("docs", ".md").filter(page => !parts.has(page));
  if (missing.length) fail(`The table of contents lacks ${missing.join(", ")}. List each in docs/README.md or docs/internals/README.md.`);
  for (const page of [...files].filter(file => isPage(file) && !parts.has(file))) parts.set(page, "Contributors");
  return parts;
}

function stagePage(page) {
  const text = read(page);
  const linked = linksIn(page, text);
  const broken = linked.filter(file => file.startsWith("../") || !isFile(file));
  if (broken.length) fail(`${page} links to what is no file of the repository: ${broken.join(", ")}`);

  const suffixOf = file => (isPage(file) || isPicture(file) ? "" : ".md");
  write(`${stage}/${page}`, extendLinks(page, text, suffixOf));
  return linked;
}

/** Browsers would download most source files instead of showing them, so each becomes a page. */
function stageSource(file) {
  const fence = "`````";
  write(`${stage}/${file}.md`, `# ${file}\n\n${fence}${languages[extname(file)] ?? "text"}\n${read(file).trimEnd()}\n${fence}\n`);
}
