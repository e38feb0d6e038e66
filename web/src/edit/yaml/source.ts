// Reads YAML into values that know their places in the text.
import {
  isAlias,
  isCollection,
  isMap,
  isScalar,
  type Pair,
  type ParsedNode,
  parseDocument,
  type YAMLSeq,
} from "yaml";
import type { Path } from "../answers";
import { isMapping, type Mapping, membersOf, type Value } from "./value";

/** Places are offsets: start is at the key or dash, lead behind the colon, dash or anchor, and from and end enclose the value. */
type Places = { start: number; lead: number; from: number; end: number };
/** Node is a value as it is written. Its style is "block", "flow", "*", a quote, "|", ">" or "". size counts values, also of aliases. */
export type Node = Places & {
  key: string | number;
  style: string;
  anchor?: string;
  value: Value;
  size: number;
  members(): Node[];
};
type Parsed = ParsedNode | null;
/** platforms matches the head of that section, its block list, and the indentation of the list. */
const platforms =
  /^(platforms:(?:[ \r]*(?:#.*\r?)?\n)+)(( *)-\s[\s\S]*?\n)(?=[^\s#-]|---|(?![\s\S]))/m;

const plainWords: [jargon: RegExp, words: string][] = [
  [
    /^Flow .* end with|^Missing , |within flow/,
    "a { or [ is not closed, or a comma is missing, here or above",
  ],
  [/^Missing closing/, "a quotation mark is not closed, here or above"],
  [/^Nested mappings/, "a value with a colon needs quotes, or the next line is indented too far"],
  [
    /same column|^Implicit|at node end/,
    "the line is not indented like its neighbours, or lacks its dash, or its colon and space",
  ],
];

export class Source {
  /** plain has the offsets of the text, but is what simnode makes of the text, and ends with a line break. */
  readonly plain: string;
  readonly root: Node = {
    key: "",
    start: 0,
    lead: 0,
    from: 0,
    end: 0,
    style: "",
    value: null,
    size: 1,
    members: () => [],
  };
  readonly broken: string = "";
  /** pieces keeps the entries of "platforms" by their text, so that an edit parses only those that it has changed. */
  private readonly pieces = new Map<string, Node>();

  constructor(
    readonly text: string,
    earlier?: Source,
    readonly anchors = new Map<string, Node>(),
  ) {
    this.plain = forgiven(text);
    const list = platforms.exec(this.plain);
    const entries = list?.[2].split(new RegExp(`^(?=${list[3]}-\\s)`, "m")).slice(1) ?? [];
    const [to, length] = [list ? list.index + list[0].length : 0, entries.join("").length];
    try {
      const rest =
        this.plain.slice(0, to - length) +
        (length ? "\n".padStart(length, "#") : "") +
        this.plain.slice(to);
      this.root = this.node(this.parse(rest, 0), 0, "", 0, 0, () =>
        this.entries(entries, to - length, earlier),
      );
    } catch (error) {
      this.broken = (error as Error).message;
    }
  }

  /** along returns the root and the nodes on a path, as far as they are written there. */
  along(path: Path, node = this.root): Node[] {
    const inner = path.length && node.members().find(({ key }) => key === path[0]);
    return inner ? [node, ...this.along(path.slice(1), inner)] : [node];
  }

  lineStart = (at: number): number => at && this.plain.lastIndexOf("\n", at - 1) + 1;
  nextLine = (at: number): number => this.plain.indexOf("\n", at) + 1 || this.plain.length;
  column = (at: number): number => at - this.lineStart(at);

  /** match returns what a sticky pattern matches at an offset, or "". */
  match(pattern: RegExp, at: number): string {
    pattern.lastIndex = at;
    return pattern.exec(this.plain)?.[0] ?? "";
  }

  private fail(at: number, why: string): never {
    throw new Error(`Line ${this.plain.slice(0, -1).slice(0, at).split("\n").length}: ${why}.`);
  }

  private parse(text: string, base: number): Parsed {
    const { contents, errors } = parseDocument(text, { schema: "failsafe", prettyErrors: false });
    const plain = plainWords.find(([jargon]) => jargon.test(errors[0]?.message))?.[1];
    if (errors.length) this.fail(base + errors[0].pos[0], plain ?? errors[0].message.split(";")[0]);
    return contents;
  }

  private entries(texts: string[], base: number, earlier?: Source): Node[] {
    return texts.map((text, i) => {
      const kept = /[&*]\S/.test(text) ? undefined : earlier?.pieces.get(text); // An alias may now stand for another value.
      const entry = kept ?? this.entry(text, base);
      this.pieces.set(text, entry);
      const placed = { ...moved(entry, base + text.indexOf("-") - entry.start), key: i + 1 };
      base += text.length;
      return placed;
    });
  }

  /** entry reads an item of a block list. The members of a simple one are parsed only when they are needed. */
  private entry(text: string, base: number): Node {
    const start = base + text.indexOf("-");
    let full: Node | undefined;
    const parsed = () =>
      (full ??= this.node(
        (this.parse(text, base) as YAMLSeq.Parsed).items[0],
        base,
        0,
        start,
        start + 1,
      ));
    const value = simpleEntry(text);
    if (!value) return parsed();
    const [from, end] = [base + text.indexOf("{"), base + text.lastIndexOf("}") + 1];
    return {
      key: 0,
      start,
      lead: start + 1,
      from,
      end,
      style: "flow",
      value,
      size: 1,
      members: () => parsed().members(),
    };
  }

  private node(
    parsed: Parsed,
    base: number,
    key: string | number,
    start: number,
    lead: number,
    further?: () => Node[],
  ): Node {
    if (parsed?.anchor)
      lead = this.plain.indexOf(`&${parsed.anchor}`, lead) + parsed.anchor.length + 1;
    let [from, end] =
      parsed && parsed.range[1] > parsed.range[0]
        ? [base + parsed.range[0], base + parsed.range[1]]
        : [lead, lead];
    let [style, value, size, members]: [string, Value, number, Node[]] = ["", null, 1, []];
    if (isAlias(parsed)) {
      ({ value, size } =
        this.anchors.get(parsed.source) ??
        this.fail(from, `the alias *${parsed.source} has no anchor above it`));
      style = "*";
    } else if (isCollection(parsed)) {
      style = parsed.flow ? "flow" : "block";
      let at = parsed.flow ? from + 1 : from;
      for (const item of parsed.items) {
        at += this.match(/(?:[\s,]|#.*)*/y, at).length;
        if (isMap(parsed))
          members.push(
            this.pair(item as Pair<Parsed, Parsed>, base, at, key === "" ? further : undefined),
          );
        else
          members.push(
            this.node(item as Parsed, base, members.length, at, parsed.flow ? at : at + 1),
          );
        at = members[members.length - 1].end;
      }
      if (key === "platforms" && further) members = members.concat(further());
      if (!parsed.flow) end = members[members.length - 1].end;
      value = Object.freeze(
        isMap(parsed) ? mapping(members, this.plain) : members.map((member) => member.value),
      ) as Value;
      size = members.reduce((sum, member) => sum + member.size, 1);
    } else if (parsed) {
      style = parsed.type === "PLAIN" ? "" : this.plain[from];
      value = !style && /^(|~|null|Null|NULL)$/.test(parsed.source) ? null : parsed.source;
      while (end > from && /[ \r\n]/.test(this.plain[end - 1])) end--;
    }
    if (size > 1e6) this.fail(from, "the aliases stand for more than a million values");
    const node = {
      key,
      start,
      lead,
      from,
      end,
      style,
      anchor: parsed?.anchor,
      value,
      size,
      members: () => members,
    };
    if (node.anchor) this.anchors.set(node.anchor, node);
    return node;
  }

  private pair(
    { key, value }: Pair<Parsed, Parsed>,
    base: number,
    at: number,
    further?: () => Node[],
  ): Node {
    if (!isScalar(key)) this.fail(at, "a key must be a plain word");
    const end = base + key.range[1];
    return this.node(
      value,
      base,
      key.source,
      base + key.range[0],
      end + this.match(/\s*:/y, end).length,
      further,
    );
  }
}

/** simpleEntry reads one line such as "- {name: a, at: [1 km, 2 km]}" by way of JSON, which is far quicker than the library. */
function simpleEntry(text: string): Value | undefined {
  const line = /^ *- +(\{[-\w .,:{}[\]]*\})\s*$/.exec(text)?.[1];
  if (!line || /:(?! )|-(?![\w.])|null/i.test(line)) return undefined;
  const json = line.replace(/[-\w.]+(?: [-\w.]+)*| +/g, (word) => word.trim() && `"${word}"`);
  try {
    const value = JSON.parse(json);
    return JSON.stringify(value) === json ? Object.freeze(value) : undefined; // The two differ if a key is there twice.
  } catch {
    return undefined;
  }
}

/** mapping lets its own keys override merged ones, and an earlier merged mapping a later one. */
function mapping(members: Node[], plain: string): Mapping {
  const values = new Map<Node["key"], Value>();
  for (const { key, value, start } of members) {
    if (key !== "<<" || plain[start] !== "<") values.set(key, value);
    else
      for (const [name, below] of [value].flat().filter(isMapping).flatMap(membersOf))
        if (!values.has(name)) values.set(name, below);
  }
  return Object.fromEntries(values);
}

function moved(node: Node, by: number): Node {
  const members = () => node.members().map((member) => moved(member, by));
  return {
    ...node,
    start: node.start + by,
    lead: node.lead + by,
    from: node.from + by,
    end: node.end + by,
    members,
  };
}

/** forgiven mirrors textfile.DecodeYAML: old line ends, a code fence, and no-break spaces outside values. */
function forgiven(text: string): string {
  const plain = (/[\r\n]$|^$/.test(text) ? text : text + (/\r*\n|\r/.exec(text)?.[0] ?? "\n"))
    .replace(/\r\r\n/g, " \r\n")
    .replace(/\r(?!\n)/g, "\n")
    .replace(/^```/gm, "###");
  return plain.replace(
    /^[\p{Zs}-]*(\w+\p{Zs}*:\p{Zs}*)?|(?<!\p{Zs})\p{Zs}+(#\p{Zs}|$)/gmu,
    (layout) => layout.replace(/\p{Zs}/gu, " "),
  );
}
