// Makes the tables of contents from the two pages that list all others, so that a page is listed in one place.
import { posix } from "node:path";
import { read, stage, write } from "./files.mjs";
import { linksIn } from "./links.mjs";

const manual = "docs/README.md";
const internals = "docs/internals/README.md";

/** Returns the part to which each listed page belongs. It is null for the two lists themselves, which are not searched. */
export function stageContents() {
  const parts = new Map();
  const entry = (page, part, name = titleOf(page)) => {
    parts.set(page, part);
    return { name, href: `~/${page}` };
  };
  const unlisted = (page, text) => [...new Set(linksIn(page, text))].filter(file => file.endsWith(".md") && !parts.has(file));

  // A README brings along the pages of its folder that are not listed beside it, as that of the course does.
  const entries = (pages, part) =>
    pages.map(page => {
      const parent = entry(page, part);
      const isChild = file => page.endsWith("/README.md") && posix.dirname(file) === posix.dirname(page) && !pages.includes(file);
      const children = unlisted(page, read(page)).filter(isChild);
      return children.length ? { ...parent, items: children.map(child => entry(child, part)) } : parent;
    });

  const forUsers = [entry("README.md", "Start", "About Sluice"), entry(manual, null, "All pages")];
  const forContributors = [entry(internals, null, "All pages")];
  parts.set("README.ko.md", "Start");
  for (const { name, text } of sectionsOf(manual).slice(1)) forUsers.push({ name, items: entries(unlisted(manual, text), name) });
  for (const { name, text } of sectionsOf(internals)) {
    const pages = unlisted(internals, text);
    if (name.startsWith("# ")) forContributors.push(...entries(pages, "Contributors"));
    else forContributors.push({ name, items: entries(pages, "Contributors") });
  }

  writeToc("docs", forUsers);
  writeToc("docs/internals", forContributors);
  writeToc(".", [
    { name: "Manual", href: "docs/", topicHref: manual },
    { name: "API", href: "api/", topicUid: "Sluice" },
    { name: "Contributors", href: "docs/internals/", topicHref: internals },
  ]);
  return parts;
}

const titleOf = page => /^# (.*)/m.exec(read(page))[1].replaceAll("`", "");

function sectionsOf(page) {
  const sections = read(page).split(/^## /m);
  return sections.map(text => ({ name: text.split("\n")[0], text }));
}

// JSON is YAML too.
const writeToc = (folder, items) => write(`${stage}/${folder}/toc.yml`, JSON.stringify(items, null, 2));
