// Cuts the differences between a version and the file into pieces that the user takes one by one.
//
// A diff by lines would offer to replace one program's new platform by the other's, only because
// both stand at the end of the list. So a piece is about one entry, and leaves all others alone.
import type { Path } from "../answers";
import { linesOf } from "../yaml/diff";
import { edited } from "../yaml/edit";
import { Source } from "../yaml/source";
import { type Change, isMapping, membersOf, same, type Value, valueAt } from "../yaml/value";
import { type Entry, isComment, isItem, outline, shifted } from "./outline";

/** Piece is an entry in which the version and the file differ. */
export interface Piece {
  /** side is the text that shows the piece, at the offset at. */
  side: "version" | "file";
  at: number;
  /** choices is computed when the piece comes into view, since there can be thousands. */
  choices(): Choice[];
}

export interface Choice {
  label: string;
  /** text returns the whole file after the choice. */
  text(): string;
}

/** plainLines ends each line, also the last, with "\n". Pieces refer to such texts. */
export function plainLines(text: string): string {
  return text.replace(/\r*\n|\r|(?<=[^\r\n])$/g, "\n");
}

export function pieces(version: string, file: string): Piece[] {
  return new Comparison(version, file).below(outline(version), outline(file));
}

class Comparison {
  private readonly commonLines: Set<string>;

  constructor(
    private readonly version: string,
    private readonly file: string,
  ) {
    const inFile = new Set(linesOf(file));
    this.commonLines = new Set(linesOf(version).filter((line) => inFile.has(line)));
  }

  /** below compares the children of an entry of the version with those of its twin in the file. */
  below(parent: Entry, twinParent: Entry): Piece[] {
    const unpaired = new Map<string, Entry[]>();
    for (const entry of twinParent.children) {
      const identity = `${entry.indent} ${identityOf(entry, this.file)}`;
      if (!unpaired.has(identity)) unpaired.set(identity, []);
      unpaired.get(identity)?.push(entry);
    }
    const shift = shiftBetween(parent, twinParent);
    const found: Piece[][] = [];
    let gap = twinParent.from + twinParent.head.length;
    for (const entry of parent.children) {
      const indent = Math.max(entry.indent + shift, 0);
      const twin = unpaired.get(`${indent} ${identityOf(entry, this.version)}`)?.shift();
      found.push(twin ? this.between(entry, twin) : [this.addition(entry, gap, shift)]);
      gap = twin?.to ?? gap;
    }
    const removals = [...unpaired.values()].flat().map((entry) => this.removal(entry));
    return [...found.flat(), ...removals];
  }

  private addition(entry: Entry, gap: number, shift: number): Piece {
    const lines = shifted(this.version.slice(entry.from, entry.to), shift);
    const choices = () => [this.choice(`Add ${nameOf(entry, this.version)}`, gap, gap, lines)];
    return this.piece("version", entry, choices);
  }

  private removal(entry: Entry): Piece {
    const { from, to } = entry;
    const choices = () => [this.choice(`Remove ${nameOf(entry, this.file)}`, from, to, "")];
    return this.piece("file", entry, choices);
  }

  private between(entry: Entry, twin: Entry): Piece[] {
    const lines = shifted(this.version.slice(entry.from, entry.to), twin.indent - entry.indent);
    const twinLines = this.file.slice(twin.from, twin.to);
    if (lines === twinLines) return [];
    const replace = (to: number, text: string): Choice =>
      this.choice(`Take ${nameOf(entry, this.version)}`, twin.from, to, text);

    if (opensBlock(entry.head) && opensBlock(twin.head)) {
      const [head] = linesOf(lines);
      const choices = () => [replace(twin.from + twin.head.length, head)];
      const own = this.piece("version", { ...entry, to: entry.from + entry.head.length }, choices);
      return [...(head === twin.head ? [] : [own]), ...this.below(entry, twin)];
    }
    const choices = (): Choice[] => {
      const finer = this.choicesWithin(twin, shifted(lines, -twin.indent));
      return finer.length ? finer : [replace(twin.to, lines)];
    };
    return [this.piece("version", entry, choices)];
  }

  /** choicesWithin offers each value in which two entries differ, if both can be read as YAML. */
  private choicesWithin(twin: Entry, wantedLines: string): Choice[] {
    const wanted = new Source(wantedLines);
    const given = new Source(shifted(this.file.slice(twin.from, twin.to), -twin.indent));
    if (wanted.broken || given.broken) return [];
    const top = isItem(twin.head) ? [0] : membersOf(given.root.value)[0]?.slice(0, 1);
    const path = (top ?? []) as Path;
    try {
      const all = changes(valueAt(given.root.value, path), valueAt(wanted.root.value, path), path);
      return all.map(([label, change]) => {
        const lines = shifted(edited(given, [change]).text, twin.indent);
        return this.choice(label, twin.from, twin.to, lines);
      });
    } catch {
      return []; // The entry cannot be edited as it is written, but can be replaced.
    }
  }

  /** piece stands at the first line that differs, since the view folds the others away. */
  private piece(side: Piece["side"], { from, to }: Entry, choices: Piece["choices"]): Piece {
    const lines = linesOf(this[side].slice(from, to));
    const first = lines.findIndex((line) => !this.commonLines.has(line));
    const at = from + lines.slice(0, Math.max(first, 0) + 1).join("").length - 1;
    return { side, at, choices };
  }

  private choice(label: string, from: number, to: number, lines: string): Choice {
    return { label, text: () => this.file.slice(0, from) + lines + this.file.slice(to) };
  }
}

const opensBlock = (line: string): boolean => /^\s*[^\s#{[-][^#]*:\s*(\s#.*)?\n/.test(line);

/** shiftBetween returns by how many columns the file indents the children of an entry more. */
function shiftBetween(parent: Entry, twin: Entry): number {
  // The last child is indented least, also where a mistake has indented others more.
  const last = ({ children }: Entry) => children.findLast(({ head }) => !isComment(head));
  const [child, twinChild] = [last(parent), last(twin)];
  return child && twinChild ? twinChild.indent - child.indent : twin.indent - parent.indent;
}

/** keyOf returns the key of an entry, or the name of an item, if there is one. */
function keyOf({ head, from, to }: Entry, text: string): string | undefined {
  if (isComment(head)) return undefined;
  if (!isItem(head)) return /^\s*(\S.*?)\s*:\s/.exec(head)?.[1];
  return /[\s{,]name: *([^\s,}#](?:[^,}\n#]*[^\s,}#])?)/.exec(text.slice(from, to))?.[1];
}

/** identityOf is equal for two entries only if they are surely the same thing. */
function identityOf(entry: Entry, text: string): string {
  const key = keyOf(entry, text);
  if (key === undefined) return shifted(text.slice(entry.from, entry.to), -entry.indent);
  return isItem(entry.head) ? `- ${key}` : key;
}

function nameOf(entry: Entry, text: string): string {
  if (isComment(entry.head)) return "comment";
  return keyOf(entry, text) ?? (isItem(entry.head) ? "item" : "line");
}

type Labelled = [label: string, change: Change];

/** changes returns changes that bring a value nearer to the wanted one. Each can be made alone. */
function changes(given: Value | undefined, wanted: Value | undefined, path: Path): Labelled[] {
  const name = path.findLast((step) => typeof step === "string") ?? "item";
  if (same(given, wanted)) return [];
  if (wanted === undefined) return [[`Remove ${name}`, { remove: path }]];
  if (given === undefined) return [[`Add ${name}`, { set: path, to: wanted }]];
  if (isMapping(given) && isMapping(wanted)) {
    return Object.keys({ ...wanted, ...given }).flatMap((key) =>
      changes(valueAt(given, [key]), valueAt(wanted, [key]), [...path, key]),
    );
  }
  const finer = isOfItems(given) && isOfItems(wanted) ? itemChanges(given, wanted, path) : [];
  return finer.length ? finer : [[`Take ${name}`, { set: path, to: wanted }]];
}

/** isOfItems tells a list of separate things from a position, whose numbers belong together. */
function isOfItems(value: Value): value is Value[] {
  const isNumber = (item: Value) => typeof item === "string" && /^[-+.\d]/.test(item);
  return Array.isArray(value) && !value.some(isNumber);
}

function itemChanges(given: Value[], wanted: Value[], list: Path): Labelled[] {
  const nameAt = (items: Value[], index: number): string => {
    const name = valueAt(items[index], ["name"]) ?? items[index];
    return typeof name === "string" ? name : `item ${index + 1}`;
  };
  const onlyIn = (items: Value[], others: Value[]): number[] =>
    [...items.keys()].filter((index) => !others.some((other) => same(other, items[index])));
  const additions = onlyIn(wanted, given).map((index): Labelled => {
    const value = wanted[index];
    const change = index < given.length ? { insert: [...list, index] } : { append: list };
    return [`Add ${nameAt(wanted, index)}`, { ...change, value }];
  });
  const removals = onlyIn(given, wanted).map(
    (index): Labelled => [`Remove ${nameAt(given, index)}`, { remove: [...list, index] }],
  );
  return [...additions, ...removals];
}
