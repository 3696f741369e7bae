// Turns a query into the terms that ranking.js looks for.

const fillers = new Set(
  `a about after all an and any are as at be before between by can could do does for from get have how i if in into is it its
   me much my need of on or should some that the their there this to use using vs we what when where which why will with
   you your`.split(/\s+/),
);

/** The words of a group mean about the same. One side is usually what people type, and the other what the manual says. */
const synonyms = [
  "message, record, msg",
  "broker, node, server",
  "config, configuration, configure, setting, property",
  "set up, setup, configure",
  "delete, remove, revoke",
  "purge, wipe, truncate, trim",
  "alert, alarm",
  "machine, computer, host",
  "how many, number, count",
  "large, big, largest",
  "idempotent, idempotence, idempotency",
  "fail, failure, lost, broken",
  "lose, lost, loss",
  "balance, rebalance",
  "runtime, dynamic",
  "running, live",
  "previous, old, earlier",
  "version, release",
  "parallel, concurrent",
  "compatible, works with",
  "hostname, host name",
  "docker, container",
  "kubernetes, k8s",
  "cpu, core",
  "throttle, quota",
  "add, create",
  "change, alter, modify, update",
  "show, list, describe, view, check, see",
  "find, search",
  "send, produce, publish, write",
  "read, consume, receive",
  "start, run, launch",
  "stop, shut down, shutdown",
  "enable, turn on",
  "disable, turn off",
  "migrate, move, switch",
  "reassign, move",
  "go back, going back, downgrade, roll back, rollback, revert",
  "keep, preserve, retain",
  "export, dump",
  "give, grant, allow",
  "access, permission, acl, authorization",
  "login, log in, authenticate",
  "admin, administrator, super user",
  "tls, ssl",
  "mtls, mutual tls",
  "ldap, active directory",
  "earliest, beginning",
  "maximum, max, limit",
  "crash, down, unclean shutdown",
  "not, no, nothing, can't, cannot, won't, doesn't, don't",
  "laptop, locally, development",
  "quickstart, getting started, get started, install",
  "c#, csharp, dotnet, .net",
  "command line, cli, terminal",
  "console, ui, gui",
  "sso, single sign",
  "graceful, clean, controlled",
  "not supported, unsupported, missing",
].map(group => group.split(", "));

const wordPattern = /(?<![\p{L}\p{N}])(?:-\d+|c#|\.net\b)|[\p{L}\p{N}]+(?:(?:[.']|_+)[\p{L}\p{N}]+)*/gu;
const phrases = synonyms.flat().filter(entry => entry.includes(" "));

export const wordsOf = text => text.toLowerCase().replaceAll("’", "'").match(wordPattern) ?? [];
/** Splits a name such as MSG_SIZE_TOO_LARGE or NotLeaderException into its words. */
export const partsOf = name => name.replace(/(?<=[a-z])(?=[A-Z])|(?<=[a-z])[._]+(?=[a-z])|_/g, " ");
export const isTelling = word => !fillers.has(word);

/** A term for each telling word. Its patterns find the word as typed, with any common ending, and with its synonyms too. */
export function termsOf(query) {
  // The manual names Kafka's scripts without their extensions, and Java's exceptions without their packages.
  const words = joinPhrases(wordsOf(query.replace(/\.(sh|bat)\b|\b([a-z]+\.)+(?=\w+Exception)/g, "")));
  const telling = words.some(isTelling) ? words.filter(isTelling) : words;
  return telling.map((word, position) => {
    const related = synonyms.filter(group => group.some(entry => stemOf(entry) === stemOf(word))).flat();
    // The results change with each key, so the last word may be incomplete.
    const own = sourceOf(word, position === telling.length - 1 && related.length === 0);
    const pattern = patternOf([own, ...related.map(entry => sourceOf(entry, false))]);
    return { word, literal: patternOf([`${word.replaceAll(".", "\\.")}s?(?![a-z])`]), inflected: patternOf([own]), pattern };
  });
}

/** Two words that have a synonym together, such as "turn on", are one term. */
function joinPhrases(words) {
  const joined = [];
  for (const word of words) {
    if (phrases.includes(`${joined.at(-1)} ${word}`)) joined.push(`${joined.pop()} ${word}`);
    else joined.push(word);
  }
  return joined;
}

function stemOf(word) {
  const singular = word.replace(/'s$/, "").replace(/(?<=^[a-z]{2,}[^su])s$/, "");
  return singular.replace(/(?<=^[a-z]{4,})(ie|ion|ly|y)$|(?<=^[a-z]{3,})(ing|ed|e)$/, "").replace(/(?<=^[a-z]{2,})([gmnpt])\1$/, "$1");
}

/** "add" must not find "address", so a short English word needs a known ending. Korean attaches particles to any word. */
function sourceOf(word, isPrefix) {
  const stem = stemOf(word);
  const isOpen = isPrefix || /^[a-z]{7,}$|[^ -~]/.test(stem);
  const ending = isOpen ? "[a-z]*" : "(?:[gmnpt]?(?:ing|ed)s?|e?s|e|l?y|ie[sd]|ions?)?(?![a-z0-9])";
  // Clients spell the same name as SASL_SSL, SaslSsl or in separate words.
  const spellings = stem.replaceAll(".", "\\.").replaceAll(" ", "[ -]").replaceAll("_", "[_ ]?");
  // The lookbehind tells "node 1" from "node -1".
  return (/^\d/.test(stem) ? "(?<! -)" : "") + spellings + ending;
}

const patternOf = sources => new RegExp(`(?<![a-z0-9])(?:${[...new Set(sources)].join("|")})`, "gi");
