// Finds the sections that answer a question.
import MiniSearch from "minisearch";
import keywordsFile from "./keywords.json";
import { type Section, sections } from "./markdown";
import { front, pages } from "./pages";
import { related, reworded, terms } from "./terms";

/**
 * keywords has the words in which newcomers ask for a section, by page and anchor. The empty anchor
 * stands for the top of a page.
 */
const keywords: Record<string, Record<string, string>> = keywordsFile;

/** A page has the first kind that matches. Its weight multiplies the scores of its sections. */
const kinds = [
  { pattern: /^docs\/troubleshooting/, label: "Troubleshooting", weight: 1 },
  { pattern: /^docs\/(guides\/|install|concepts)/, label: "Guide", weight: 1 },
  { pattern: /^docs\/tutorials\//, label: "Tutorial", weight: 0.95 },
  { pattern: /^docs\/reference\/go\//, label: "Go API", weight: 0.45 },
  { pattern: /internals\/|ARCHITECTURE|DESIGN|CONTRIBUTING/, label: "Internals", weight: 0.4 },
  { pattern: /^(models|scenarios)\//, label: "Built-in model", weight: 0.75 },
];
const otherKind = { label: "Reference", weight: 0.7 };

/** boosts says how many words of a section's text one word of another field is worth. */
const boosts = { title: 0.5, heading: 4, keywords: 4 };

/** typicalLength is the number of terms in a section. Words of longer texts count for less. */
const typicalLength = 80;

/** halfCount is how often a section must have a word to gain half of what that word can give. */
const halfCount = 2;

/** relatedShare is what a related word is worth, beside the word of the question itself. */
const relatedShare = 0.6;

/** pageShare is the part of a section's score that depends on its page as a whole. */
const pageShare = 0.2;

/** phraseBonus is what a section gains if it has the question's words next to each other. */
const phraseBonus = 0.2;

interface Entry extends Section {
  /** title is that of the section's page. */
  title: string;
  kind: typeof otherKind;
  keywords: string;
  textTerms: string[];
}

export interface Result extends Entry {
  /** terms are those that were looked for. */
  terms: string[];
}

function entriesOf(page: string): Entry[] {
  const kind = kinds.find(({ pattern }) => pattern.test(page)) ?? otherKind;
  return sections(page).map((section, i, [first]) => ({
    ...section,
    title: first.heading,
    kind,
    keywords: keywords[page]?.[i === 0 ? "" : section.anchor] ?? "",
    textTerms: terms(section.text),
  }));
}

function add<Key>(sums: Map<Key, number>, key: Key, amount: number) {
  sums.set(key, (sums.get(key) ?? 0) + amount);
}

/** adjacency returns the share of the neighbouring terms of a question that a text has in a row. */
function adjacency(asked: string[], text: string[]): number {
  const found = asked
    .slice(1)
    .filter((second, i) => text.some((stem, j) => stem === asked[i] && text[j + 1] === second));
  return found.length / Math.max(1, asked.length - 1);
}

function phraseFactor(asked: string[], { heading, keywords, textTerms }: Entry): number {
  const named = adjacency(asked, terms(`${heading} ${keywords}`));
  return 1 + phraseBonus * Math.max(named, adjacency(asked, textTerms) / 2);
}

/** Index ranks sections by BM25F, with a share for their page and a bonus for phrases. */
export class Index {
  private entries = Object.keys(pages)
    .filter((page) => page.endsWith(".md") && page !== front)
    .flatMap(entriesOf);

  /** counts says how often each section has a term, weighted by field and length. */
  private counts = new Map<string, Map<Entry, number>>();

  private spelling?: MiniSearch;

  constructor() {
    for (const entry of this.entries) {
      const length = entry.textTerms.length / typicalLength;
      this.count(entry, entry.textTerms, 1 / (0.4 + 0.6 * length));
      for (const field of ["title", "heading", "keywords"] as const) {
        this.count(entry, terms(entry[field]), boosts[field]);
      }
    }
  }

  private count(entry: Entry, stems: string[], weight: number) {
    for (const stem of stems) {
      const counts = this.counts.get(stem) ?? new Map();
      if (!counts.size) this.counts.set(stem, counts);
      // A name such as warm_up is no chance match, even in a long table.
      add(counts, entry, stem.includes("_") ? Math.max(weight, 2) : weight);
    }
  }

  /** meant takes a term that the manual lacks for unfinished or misspelled. */
  private meant(stem: string): string[] {
    if (this.counts.has(stem)) return [stem];
    if (!this.spelling) {
      this.spelling = new MiniSearch({ fields: ["id"] });
      this.spelling.addAll([...this.counts.keys()].map((id) => ({ id })));
    }
    const similar = this.spelling.search(stem, {
      prefix: true,
      fuzzy: stem.length > 4 && 0.2,
      boostDocument: (id) => Math.log(1 + (this.counts.get(id)?.size ?? 0)),
    });
    return similar.slice(0, 1).map(({ id }) => id);
  }

  private rarity(stem: string): number {
    return Math.log(1 + this.entries.length / (1 + (this.counts.get(stem)?.size ?? 0)));
  }

  /**
   * gains returns what a term, or else a related one, gives each section. That is at most its
   * rarity, so a section with all words of the question beats one that repeats only one of them.
   */
  private gains(asked: string): Map<Entry, number> {
    const gains = new Map<Entry, number>();
    for (const stem of new Set([asked, ...related(asked)])) {
      const share = stem === asked ? 1 : relatedShare;
      const most = share * Math.min(this.rarity(asked), this.rarity(stem));
      for (const [entry, count] of this.counts.get(stem) ?? []) {
        gains.set(entry, Math.max(gains.get(entry) ?? 0, (most * count) / (count + halfCount)));
      }
    }
    return gains;
  }

  /** scores adds up what the terms give each section and its page. */
  private scores(stems: string[]): { entry: Entry; score: number }[] {
    const ofSection = new Map<Entry, number>();
    const ofPage = new Map<string, number>();
    for (const stem of new Set(stems)) {
      const best = new Map<string, number>();
      for (const [entry, gain] of this.gains(stem)) {
        add(ofSection, entry, gain);
        best.set(entry.page, Math.max(gain, best.get(entry.page) ?? 0));
      }
      for (const [page, gain] of best) add(ofPage, page, gain);
    }
    return [...ofSection].map(([entry, own]) => {
      const mixed = (1 - pageShare) * own + pageShare * (ofPage.get(entry.page) ?? 0);
      return { entry, score: mixed * entry.kind.weight };
    });
  }

  /** search returns the best sections, at most three of one page. */
  search(question: string): Result[] {
    const stems = terms(reworded(question)).flatMap((stem) => this.meant(stem));
    const ranked = this.scores(stems)
      .sort((a, b) => b.score - a.score)
      .slice(0, 100)
      .map(({ entry, score }) => ({ entry, score: score * phraseFactor(stems, entry) }))
      .sort((a, b) => b.score - a.score);
    const results: Result[] = [];
    for (const { entry } of ranked) {
      const ofPage = results.filter(({ page }) => page === entry.page);
      if (ofPage.length < 3) results.push({ ...entry, terms: stems });
    }
    return results.slice(0, 20);
  }
}
