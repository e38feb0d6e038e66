// Finds the sections that answer a question.
import MiniSearch from "minisearch";
import keywordsFile from "./keywords.json";
import { type Section, sections } from "./markdown";
import { front, pages } from "./pages";
import { related, reworded, term, terms, words } from "./terms";

/**
 * keywords has the words in which newcomers ask for a section, by page and anchor. The empty anchor
 * stands for the top of a page.
 */
const keywords: Record<string, Record<string, string>> = keywordsFile;

/** A page has the first kind that matches. Its weight multiplies the scores of its sections. */
const kinds = [
  { pattern: /^docs\/troubleshooting/, label: "Troubleshooting", weight: 1 },
  { pattern: /^docs\/(guides\/|install|concepts)/, label: "Guide", weight: 1 },
  { pattern: /^docs\/reference\/recipes/, label: "Recipe", weight: 0.9 },
  { pattern: /^docs\/tutorials\//, label: "Tutorial", weight: 0.95 },
  { pattern: /^docs\/reference\/go\//, label: "Go API", weight: 0.45 },
  { pattern: /internals\/|ARCHITECTURE|DESIGN|CONTRIBUTING/, label: "Internals", weight: 0.4 },
  { pattern: /^(models|scenarios)\//, label: "Built-in model", weight: 0.75 },
];
const otherKind = { label: "Reference", weight: 0.8 };

/** unaskedWeight lowers the sections without keywords, since newcomers seldom ask for those. */
const unaskedWeight = 0.85;

/** boost weighs the fields of a section against its text. */
const boost = { title: 0.3, heading: 2, keywords: 2 };

/** halfScore is the score, in units of a term's rarity, that earns half of the term's gain. */
const halfScore = 3;

/** relatedShare is what a related word is worth, beside the word of the question itself. */
const relatedShare = 0.6;

/** pageShare is the part of a section's score that depends on its page as a whole. */
const pageShare = 0.2;

interface Entry extends Section {
  /** title is that of the section's page. */
  title: string;
  kind: typeof otherKind;
  keywords: string;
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
  }));
}

function add<Key>(sums: Map<Key, number>, key: Key, amount: number) {
  sums.set(key, (sums.get(key) ?? 0) + amount);
}

export class Index {
  private entries = Object.keys(pages)
    .filter((page) => page.endsWith(".md") && page !== front)
    .flatMap(entriesOf);

  private index = new MiniSearch({
    fields: ["title", "heading", "keywords", "text"],
    tokenize: terms,
    searchOptions: { boost, tokenize: (stem) => [stem] },
  });

  constructor() {
    this.index.addAll(this.entries.map((entry, id) => ({ ...entry, id })));
  }

  /** meant takes a term that the manual lacks for unfinished or misspelled. */
  private meant(stem: string): string[] {
    if (this.index.search(stem).length) return [stem];
    const [best] = this.index.search(stem, { prefix: true, fuzzy: stem.length > 4 && 0.2 });
    return best?.terms.slice(0, 1) ?? [];
  }

  private rarity(stem: string): number {
    return Math.log(1 + this.entries.length / (1 + this.index.search(stem).length));
  }

  /**
   * gains returns what a term, or else a related one, gives each section. That is at most its
   * rarity, so a section with all words of the question beats one that repeats only one of them.
   */
  private gains(asked: string): Map<Entry, number> {
    const gains = new Map<Entry, number>();
    for (const stem of new Set([asked, ...related(asked)])) {
      const rarity = this.rarity(stem);
      const most = stem === asked ? rarity : relatedShare * Math.min(this.rarity(asked), rarity);
      for (const { id, score } of this.index.search(stem)) {
        const entry = this.entries[id];
        const gain = (most * score) / (score + halfScore * rarity);
        gains.set(entry, Math.max(gain, gains.get(entry) ?? 0));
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
      return { entry, score: mixed * entry.kind.weight * (entry.keywords ? 1 : unaskedWeight) };
    });
  }

  /** lacking returns the words of a question that the search has to guess at, or to leave out. */
  lacking(question: string): string[] {
    return [...new Set(words(reworded(question)))].filter((word) => {
      const stem = term(word);
      return stem && !/^\d/.test(word) && !this.index.search(stem).length;
    });
  }

  /** search returns the best sections, at most three of one page. */
  search(question: string): Result[] {
    const stems = terms(reworded(question)).flatMap((stem) => this.meant(stem));
    const ranked = this.scores(stems).sort((a, b) => b.score - a.score);
    const results: Result[] = [];
    for (const { entry } of ranked) {
      const ofPage = results.filter(({ page }) => page === entry.page);
      if (ofPage.length < 3) results.push({ ...entry, terms: stems });
      if (results.length === 20) break;
    }
    return results;
  }
}
