// Decides which pages answer a query. DocFX's own search can't put the manual before the API, or lead to a section.
import { isTelling, partsOf, termsOf, wordsOf } from "./words.js";

const partWeights = { Reference: 0.7, API: 0.3, Contributors: 0.25 };
/** What each sign of an answer adds to a section's score. The numbers were fitted to 445 model-written and model-labelled questions. */
const worth = {
  mentions: 7.1,
  askedHeading: 4.4,
  opening: 3.4,
  neighbours: 1.8,
  askedTitle: 2.9,
  pageHeadings: 2.9,
  pageSpread: 2.5,
  pageCoverage: 2,
  pageOpening: 1.5,
  kindOfPage: 6.4,
  startOfPage: 10,
};
const openingLength = 200;
const pageOpeningLength = 300;
const synonymFactor = 0.7;
const otherEndingFactor = 0.85;
const vagueFactor = 0.3;
const troubleSigns = [
  /n't|_|error|exception|fail|corrupt|crash|expire|recover|restor|refus|denied|offline|timed out|spik|unable|unreach/i,
  /\b(no|not|cannot|cant|wont|doesnt|never|too|full|slow|lost|down|stuck|dead(?!.letter)|died|broken|hangs?|keeps|oom\w*)\b/i,
  /sudden|mismatch|already in use|split.brain|\b(bugs?|r[au]n(s|ning)? out|out of (disk|memory|space)|fall(s|ing)? behind)\b/i,
];
const moving = /\b(mov|migrat|switch|replac|compar|from\b|back\b|vs\b)/i;
const usualSectionLength = 800;

export const phraseOf = patterns => new RegExp(patterns.map(pattern => pattern.source).join(".{1,5}"), "i");
/** "topic creation" asks the same as "create a topic". */
const neighboursOf = (one, other) => new RegExp(`${phraseOf([one, other]).source}|${phraseOf([other, one]).source}`, "i");

/** The pages that have the query's words in one section or their title, each with its best section. The best page comes first. */
export function rank(pages, query) {
  const terms = knownTerms(pages, query);
  if (terms.length === 0) return [];
  const pairs = terms.slice(1).map((term, position) => neighboursOf(terms[position].pattern, term.pattern));
  const hits = pages.flatMap(page => {
    const candidates = page.sections.filter(section => averageOf(terms, term => Number(term.sections.has(section))) >= 1 / 3);
    if (candidates.length === 0) return [];
    const scores = candidates.map(section => scoreSection(page, section, terms, pairs));
    const best = Math.max(...scores);
    const score = best + scorePage(page, terms) + worth.kindOfPage * Math.log(weightOf(page, query));
    return { page, section: candidates[scores.indexOf(best)], score, patterns: terms.map(term => term.pattern) };
  });
  return hits.sort((a, b) => b.score - a.score);
}

/** A word that no page has says nothing about which page is the best. But if the word is a compound name, its parts may be known. */
function knownTerms(pages, query) {
  const terms = termsOf(query, false).map(term => measure(term, pages));
  // The results change with each key, so the last word may be incomplete. But "NAT" is a word, and must not find "native".
  if (terms.at(-1)?.sections.size === 0) terms.splice(-1, 1, measure(termsOf(query, true).at(-1), pages));
  const unknown = terms.filter(term => term.sections.size === 0).map(term => term.word);
  const inParts = query.replace(/[a-z\d]+([._]+[a-z\d]+)*/gi, word => (unknown.includes(word.toLowerCase()) ? partsOf(word) : word));
  return inParts === query ? terms.filter(term => term.sections.size > 0) : knownTerms(pages, inParts);
}

/** Finds the sections that have a term, themselves or in their page's title. The fewer they are, the more the term weighs. */
function measure(term, pages) {
  const has = text => text.search(term.pattern) >= 0;
  const sectionsOf = ({ part, title, sections }) =>
    has(`${part} ${title}`) ? sections : sections.filter(section => has(section.heading) || has(section.text));
  const sections = new Set(pages.flatMap(sectionsOf));
  // The 30 keeps a word that the manual hardly uses from outweighing the rest of the query.
  return { ...term, sections, weight: Math.log(2 + 2000 / (sections.size + 30)) * (term.isVague ? vagueFactor : 1) };
}

function presenceOf(term, text) {
  if (text.search(term.pattern) < 0) return 0;
  if (text.search(term.inflected) < 0) return synonymFactor;
  return text.search(term.literal) < 0 ? otherEndingFactor : 1;
}

/** As in BM25, each further mention adds less, and a long text needs more mentions. */
function densityOf(term, text) {
  const mentions = text.match(term.pattern)?.length ?? 0;
  return mentions && (presenceOf(term, text) * mentions) / (mentions + 0.4 + (0.6 * text.length) / usualSectionLength);
}

function scoreSection(page, section, terms, pairs) {
  const { heading, text } = section;
  const named = presenceIn(`${page.title} ${heading}`, terms);
  const neighbours = pairs.length && pairs.filter(pair => pair.test(`${heading} ${text}`)).length / pairs.length;
  // Who types one word of a title wants the page from its start.
  const namesPage = terms.length === 1 && section === page.sections[0] && named > 0;
  return (
    worth.mentions * averageOf(terms, term => densityOf(term, text)) +
    worth.askedHeading * named * shareAsked(heading, terms) +
    worth.opening * presenceIn(`${heading} ${text.slice(0, openingLength)}`, terms) +
    worth.neighbours * neighbours +
    (namesPage ? worth.startOfPage : 0)
  );
}

/** A page that is about the subject beats one whose long section happens to have all the words. */
function scorePage({ title, sections }, terms) {
  const shareWith = term => sections.filter(section => term.sections.has(section)).length / sections.length;
  return (
    worth.askedTitle * presenceIn(title, terms) * shareAsked(title, terms) +
    worth.pageHeadings * presenceIn(sections.map(section => section.heading).join(" "), terms) +
    worth.pageSpread * averageOf(terms, term => Math.sqrt(shareWith(term))) +
    worth.pageCoverage * averageOf(terms, term => Math.sign(shareWith(term))) +
    worth.pageOpening * presenceIn(sections[0].text.slice(0, pageOpeningLength), terms)
  );
}

function presenceIn(text, terms) {
  return averageOf(terms, term => presenceOf(term, text));
}

/** How much of a heading the query has. "Add a node" answers "add a broker", but "A node won't start" doesn't answer "start a node". */
function shareAsked(heading, terms) {
  const countOf = text => wordsOf(text).filter(isTelling).length;
  const rest = terms.reduce((text, term) => text.replace(term.pattern, " "), heading);
  return Math.max(0, 1 - countOf(rest) / (countOf(heading) || 1));
}

function weightOf(page, query) {
  const looksLikeCode = /[a-z][A-Z]|^I[A-Z][a-z]/.test(query);
  if (page.part === "API" && looksLikeCode) return 1;
  // A translation has the commands and settings of its original, which comes first.
  if (/[/.]ko[/.]/.test(page.href)) return 0.5;
  // The changelog mentions every subject, but explains none. It answers only questions about releases.
  if (page.href === "CHANGELOG.html") return /release|changelog|breaking|what.s new/i.test(query) ? 1 : 0.5;
  // The list of runbooks only links to the answers.
  if (page.href === "docs/recover/README.html") return 0.5;
  // A runbook has the words of everyday tasks too, so it comes first only if the query sounds like trouble.
  if (page.part === "Recover" && !troubleSigns.some(sign => sign.test(query))) return 0.8;
  // Who asks for the tutorial wants its first lesson.
  if (page.href.startsWith("docs/tutorial/1-")) return 0.9;
  // Lessons and comparisons with other products touch on many subjects that have a page of their own.
  if (/tutorial\/|course\/|samples\//.test(page.href)) return 0.85;
  if (/(move|migrate)-from/.test(page.href) && !moving.test(query)) return 0.8;
  return partWeights[page.part] ?? 1;
}

/** Each term counts according to its weight. */
function averageOf(terms, valueOf) {
  return terms.reduce((sum, term) => sum + term.weight * valueOf(term), 0) / terms.reduce((sum, term) => sum + term.weight, 0);
}
