// Finds the sections that answer a question.
import MiniSearch from "minisearch";
import { stemmer } from "stemmer";
import { type Section, sections } from "./markdown";
import { front, pages } from "./pages";

/** A page has the first kind that matches. Its weight multiplies the scores of its sections. */
const kinds = [
  { pattern: /^docs\/troubleshooting/, label: "Troubleshooting", weight: 1 },
  { pattern: /^docs\/(guides\/|install|concepts)/, label: "Guide", weight: 1 },
  { pattern: /^docs\/tutorials\//, label: "Tutorial", weight: 0.9 },
  { pattern: /^docs\/reference\/go\//, label: "Go API", weight: 0.25 },
  { pattern: /internals\/|ARCHITECTURE|DESIGN|CONTRIBUTING/, label: "Internals", weight: 0.2 },
  { pattern: /^(models|scenarios)\//, label: "Built-in model", weight: 0.55 },
];
const otherKind = { label: "Reference", weight: 0.5 };

/** fillers are the words of a question that say nothing about its topic. */
const fillers = new Set(
  `a about am an and any are as at be by can could did do does for from get has have how i if in
  into is it its me my need of on or our s should simnode so t that the their them there this to
  use want was we what when where which will with would you your`.split(/\s+/),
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
  }).flatMap(([ours, theirs]) => theirs.split(" ").map((word) => [stemmer(word), stemmer(ours)])),
);

/** reworded replaces the phrases of a question whose stems would find another topic. */
function reworded(question: string): string {
  return question
    .replace(/get(ting)? started|quick ?start|first steps|beginners?/gi, "tutorial")
    .replace(/\bcomputers?\b/gi, "machines")
    .replace(/\b(my|the|a) simulation\b/gi, "run");
}

/** term returns the form under which a word is indexed, or null for a filler. */
export function term(word: string): string | null {
  const lower = word.toLowerCase();
  if (fillers.has(lower)) return null;
  const stem = stemmer(lower.replace(/(\w{3}[iy])z(?=[aei])/, "$1s")); // British spelling
  return synonyms.get(stem) ?? stem;
}

/** words splits a text. A name such as warm_up counts both as a whole and as its parts. */
function words(text: string): string[] {
  const whole = text.match(/[\p{L}\p{N}_]+/gu) ?? [];
  return whole.flatMap((word) => (word.includes("_") ? [word, ...word.split("_")] : word));
}

interface Entry extends Section {
  /** title is that of the section's page. */
  title: string;
  kind: typeof otherKind;
}

export interface Result extends Entry {
  /** terms are those of the section that match the question. */
  terms: string[];
}

function entriesOf(page: string): Entry[] {
  const kind = kinds.find(({ pattern }) => pattern.test(page)) ?? otherKind;
  return sections(page).map((section, _, [first]) => ({ ...section, title: first.heading, kind }));
}

export class Index {
  private entries = Object.keys(pages)
    .filter((page) => page.endsWith(".md") && page !== front)
    .flatMap(entriesOf);

  private index: MiniSearch;

  constructor() {
    const known = new Map<string, string | null>(); // stemming is most of the work
    const processTerm = (word: string) => {
      if (!known.has(word)) known.set(word, term(word));
      return known.get(word);
    };
    const fields = ["title", "heading", "text"];
    this.index = new MiniSearch({ fields, tokenize: words, processTerm });
    this.index.addAll(this.entries.map((entry, id) => ({ ...entry, id })));
  }

  /** search returns the best sections, at most three of one page. */
  search(question: string): Result[] {
    const count = (stem: string) => this.index.search(stem, { processTerm: (t) => t }).length;
    // Only a word that the manual lacks is taken for unfinished or misspelled.
    const lacks = (stem: string) => count(stem) === 0;
    const hits = this.index.search(reworded(question), {
      // A common word must count for little even in a heading, where it may be rare.
      boostTerm: (stem) => Math.log(1 + this.entries.length / (1 + count(stem))),
      boost: { heading: 2 },
      boostDocument: (id) => this.entries[id].kind.weight,
      prefix: lacks,
      fuzzy: (stem) => stem.length > 4 && lacks(stem) && 0.25,
    });
    const results: Result[] = [];
    for (const { id, terms } of hits) {
      const entry = this.entries[id];
      const ofPage = results.filter(({ page }) => page === entry.page);
      if (ofPage.length < 3) results.push({ ...entry, terms });
      if (results.length === 20) break;
    }
    return results;
  }
}
