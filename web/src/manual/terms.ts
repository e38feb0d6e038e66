// Turns text into the terms under which the search finds it.
import { stemmer } from "stemmer";
import groups from "./related.json";

/** fillers are the words of a question that say nothing about its topic. */
const fillers = new Set(
  `a about also am an and any anyone are as at be been but by can certain could did do does for
  from get has have how i if in into is it its just let make me my need of on or our own please
  possible s should simnode so some support supported supports t than that the their them there
  these this those to use very want was way we were what when where which while will with would
  you your`.split(/\s+/),
);

/** synonyms leads from the stem of a newcomer's word to the stem of the manual's word. */
const synonyms = new Map(
  Object.entries({
    stuck: "hang hung",
    view: "visualise visualisation",
    spreadsheet: "excel xlsx",
    kubernetes: "k8s",
    memory: "ram",
    core: "cpu thread",
    plot: "diagram",
    embedding: "embed",
  }).flatMap(([ours, theirs]) => theirs.split(" ").map((word) => [stemmer(word), stemmer(ours)])),
);

/** reworded replaces the phrases of a question whose stems would find another topic. */
export function reworded(question: string): string {
  return question
    .replace(/get(ting)? started|quick ?start|first steps/gi, "tutorial")
    .replace(/\b(\w+n['’]t|cannot)\b/gi, "not")
    .replace(/what\S*( is)? the difference between/gi, "")
    .replace(/\b(i|it|to|we|you) simulate\b/gi, "")
    .replace(/\bprogramming\b/gi, "coding")
    .replace(/\bwhat-if\b/gi, "counterfactual")
    .replace(/\bcomputers?\b/gi, "machines")
    .replace(/\b(my|the|a) simulation\b/gi, "run");
}

function stemOf(word: string): string | null {
  const lower = word.toLowerCase();
  if (fillers.has(lower)) return null;
  const stem = stemmer(british(lower));
  return synonyms.get(stem) ?? stem;
}

function british(word: string): string {
  return word
    .replace(/(\w{3}[iy])z(?=[aei])/, "$1s")
    .replace(/^(behavi|col|harb|neighb)or/, "$1our")
    .replace(/^(cent|met|kilomet)er(s?)$/, "$1re$2")
    .replace(/^licens/, "licenc");
}

const known = new Map<string, string | null>(); // stemming is slow

/** term returns the form under which a word is indexed, or null for a filler. */
export function term(word: string): string | null {
  let stem = known.get(word);
  if (stem === undefined) {
    stem = stemOf(word);
    known.set(word, stem);
  }
  return stem;
}

/** words knows Latin and Greek letters. The class of all letters takes several times as long. */
export function words(text: string): string[] {
  return text.match(/[\wµÀ-ÖØ-öø-ɏΑ-ω]+/g) ?? [];
}

/** terms splits a text. A name such as warm_up counts both as a whole and as its parts. */
export function terms(text: string): string[] {
  const found: string[] = [];
  const add = (word: string) => {
    const stem = term(word);
    if (stem) found.push(stem);
  };
  for (const word of words(text)) {
    add(word);
    if (word.includes("_")) word.split("_").forEach(add);
  }
  return found;
}

/** relatives are groups of words of similar meaning. */
const relatives = groups.map(terms);

/** related returns the terms that often mean the same as a term, though not always. */
export function related(stem: string): string[] {
  return relatives.flatMap((group) => (group.includes(stem) ? group : []));
}
