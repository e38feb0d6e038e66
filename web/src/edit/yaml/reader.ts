// Reads YAML into nodes, which know their places in the text.
import {
  isAlias,
  isMap,
  isScalar,
  type Pair,
  type ParsedNode,
  type Scalar,
  type YAMLMap,
  type YAMLSeq,
} from "yaml";
import { matchAt } from "./dialect";
import { type Cut, cutEntries, simpleEntry, uncut } from "./entries";
import { emptyNode, type Head, moved, type Node, rootHead, type Style } from "./node";
import { inPlainWords, type Parse, parseLeniently, parseStrictly } from "./syntax";
import { isMapping, type Mapping, membersOf, type Value } from "./value";

type Parsed = ParsedNode | null;

/** Known has the nodes that reading another text can use. */
export interface Known {
  /** anchors has the last node with each anchor. */
  anchors: Map<string, Node>;
  /** entries has the entries of "platforms" by their text. */
  entries: Map<string, Node>;
}

export type Tree = Known & { root: Node };

const maxValues = 1e6;

/** read reads a normalised text. If that is not YAML, it throws an error that names the line. */
export function read(text: string, known: Partial<Known>): Tree {
  try {
    return new Reader(text, cutEntries(text), parseStrictly, known).read();
  } catch (strictError) {
    try {
      return new Reader(text, uncut(text), parseLeniently, known).read();
    } catch {
      throw strictError; // Indentation shows best where a bracket was left open.
    }
  }
}

/** Reader reads a text once. In its methods, base is the offset of the piece that was parsed. */
class Reader {
  private readonly anchors: Map<string, Node>;
  private readonly entries = new Map<string, Node>();
  private earlierEntries?: Map<string, Node>;

  constructor(
    private readonly text: string,
    private readonly cut: Cut,
    private readonly parser: Parse,
    known: Partial<Known>,
  ) {
    this.anchors = new Map(known.anchors);
    this.earlierEntries = known.entries;
  }

  read(): Tree {
    const root = this.node(this.parse(this.cut.rest, 0), 0, rootHead);
    this.earlierEntries = undefined; // Nodes keep their reader alive, but need no earlier text.
    return { root, anchors: this.anchors, entries: this.entries };
  }

  private fail(at: number, why: string, missingAnchor?: string): never {
    const before = this.text.slice(0, Math.min(at, this.text.length - 1));
    const cause: Cause = { line: before.split("\n").length, missingAnchor };
    throw new Error(`Line ${cause.line}: ${why}.`, { cause });
  }

  private parse(piece: string, base: number): Parsed {
    const { contents, errors } = this.parser(piece);
    const [error] = errors;
    if (error) this.fail(base + error.pos[0], inPlainWords(error.message));
    return contents;
  }

  private node(parsed: Parsed, base: number, head: Head): Node {
    if (!parsed) return emptyNode(head);
    const { anchor, range } = parsed;
    const lead = anchor
      ? this.text.indexOf(`&${anchor}`, head.lead) + anchor.length + 1
      : head.lead;
    const node = emptyNode({ ...head, lead });
    node.anchor = anchor;
    if (range[1] > range[0]) {
      node.from = base + range[0];
      node.end = base + range[1];
    }

    if (isAlias(parsed)) this.fillAlias(node, parsed.source);
    else if (isScalar(parsed)) this.fillScalar(node, parsed);
    else this.fillCollection(node, parsed, base);

    if (node.size > maxValues) {
      this.fail(node.from, "the aliases expand to more than a million values");
    }
    if (anchor) this.anchors.set(anchor, node);
    return node;
  }

  private fillAlias(node: Node, name: string): void {
    const anchored = this.anchors.get(name);
    if (!anchored) {
      this.fail(node.from, `the alias *${name} has no anchor above it`, name);
    }
    node.style = "*";
    node.value = anchored.value;
    node.size = anchored.size;
  }

  private fillScalar(node: Node, { type, source }: Scalar.Parsed): void {
    const isPlain = type === "PLAIN";
    node.style = isPlain ? "" : (this.text[node.from] as Style);
    node.value = isPlain && /^(|~|null|Null|NULL)$/.test(source) ? null : source;
    while (node.end > node.from && /[ \r\n]/.test(this.text[node.end - 1])) node.end--;
  }

  private fillCollection(node: Node, parsed: YAMLMap.Parsed | YAMLSeq.Parsed, base: number): void {
    let members: Node[] = [];
    let at = parsed.flow ? node.from + 1 : node.from;
    for (const item of parsed.items) {
      const start = at + matchAt(this.text, /(?:[\s,]|#.*)*/y, at).length;
      const lead = parsed.flow ? start : start + 1;
      const member = isMap(parsed)
        ? this.pair(item as Pair<Parsed, Parsed>, base, start)
        : this.node(item as Parsed, base, { key: members.length, start, lead });
      members.push(member);
      at = member.end;
    }
    const isSection = node.start === 0 || this.text[node.start - 1] === "\n";
    if (isSection && node.key === "platforms") members = members.concat(this.entriesCutOut());

    node.style = parsed.flow ? "flow" : "block";
    if (!parsed.flow) node.end = members[members.length - 1].end;
    node.value = isMap(parsed) ? this.mapping(members) : members.map((member) => member.value);
    Object.freeze(node.value);
    node.size = members.reduce((sum, member) => sum + member.size, 1);
    node.members = () => members;
  }

  private pair({ key, value }: Pair<Parsed, Parsed>, base: number, at: number): Node {
    if (!isScalar(key)) this.fail(at, "a key must be a plain word");
    const keyEnd = base + key.range[1];
    const lead = keyEnd + matchAt(this.text, /\s*:/y, keyEnd).length;
    return this.node(value, base, { key: key.source, start: base + key.range[0], lead });
  }

  /** mapping resolves merge keys. Own keys win over merged keys, and earlier merges over later. */
  private mapping(members: Node[]): Mapping {
    const values = new Map<Node["key"], Value>();
    for (const { key, value, start } of members) {
      const isMergeKey = key === "<<" && this.text[start] === "<";
      if (!isMergeKey) {
        values.set(key, value);
        continue;
      }
      const mappings = [value].flat().filter(isMapping);
      for (const [name, inherited] of mappings.flatMap(membersOf)) {
        if (!values.has(name)) values.set(name, inherited);
      }
    }
    return Object.fromEntries(values);
  }

  private entriesCutOut(): Node[] {
    const nodes: Node[] = [];
    let base = this.cut.offset;
    for (const text of this.cut.entries) {
      // With an anchor or an alias, the same text may have come to mean something else.
      const earlier = /[&*]\S/.test(text) ? undefined : this.earlierEntries?.get(text);
      const entry = earlier ?? this.entry(text, base);
      this.entries.set(text, entry);
      const node = moved(entry, base + text.indexOf("-") - entry.start);
      node.key = nodes.length + 1;
      nodes.push(node);
      base += text.length;
    }
    return nodes;
  }

  /** entry reads an item of a block list. The members of a simple item are parsed on demand. */
  private entry(text: string, base: number): Node {
    const start = base + text.indexOf("-");
    const head = { key: 0, start, lead: start + 1 };
    const parseFully = (): Node => {
      const list = this.parse(text, base) as YAMLSeq.Parsed;
      return this.node(list.items[0], base, head);
    };
    const value = simpleEntry(text);
    if (!value) return parseFully();

    let full: Node | undefined;
    const node = emptyNode(head);
    node.from = base + text.indexOf("{");
    node.end = base + text.lastIndexOf("}") + 1;
    node.style = "flow";
    node.value = value;
    node.members = () => {
      full ??= parseFully();
      return full.members();
    };
    return node;
  }
}

/** Cause is the data beside the text of an error of read. */
export type Cause = { line: number; missingAnchor?: string };
