// Finds the links from a page in Markdown to other files of the repository.
import { posix } from "node:path";

// Code is matched too, so that what looks like a link in it is passed over.
const codeOrLink = /^ *```[^]*?^ *```|^ {4}.*|`[^`\n]*`|\]\((?![a-z]+:)([^)#\s]+)/gm;

const targetOf = (page, path) => posix.join(posix.dirname(page), path);

export const linksIn = (page, text) => [...text.matchAll(codeOrLink)].filter(match => match[1]).map(match => targetOf(page, match[1]));

/** Appends to the path of each link what `suffixOf` returns for its file. */
export const extendLinks = (page, text, suffixOf) =>
  text.replace(codeOrLink, (match, path) => (path ? match + suffixOf(targetOf(page, path)) : match));
