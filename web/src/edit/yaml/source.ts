import type { Path } from "../answers";
import { matchAt } from "./dialect";
import { emptyNode, type Node, rootHead } from "./node";
import { type Cause, read, type Tree } from "./reader";
import { normalised } from "./syntax";

/** Source is a YAML text that has been read. It finds nodes and lines, and never changes. */
export class Source {
  /** plain is the text as simnode reads it. It has the same offsets, and ends with a line break. */
  readonly plain: string;
  /** broken says why the text is not YAML. The root is then empty. */
  readonly broken: string = "";
  readonly cause?: Cause;
  private readonly tree: Tree;

  /** An earlier version of the text makes reading quicker. Aliases may use the given anchors. */
  constructor(
    readonly text: string,
    earlier?: Source,
    anchors?: Map<string, Node>,
  ) {
    this.plain = normalised(text);
    try {
      this.tree = read(this.plain, { anchors, entries: earlier?.tree.entries });
    } catch (error) {
      this.tree = { root: emptyNode(rootHead), anchors: new Map(), entries: new Map() };
      this.broken = (error as Error).message;
      this.cause = (error as Error).cause as Cause | undefined;
    }
  }

  get root(): Node {
    return this.tree.root;
  }

  /** blank says that the text has no value, though it may have comments. */
  get blank(): boolean {
    return !this.broken && this.root.from === this.root.end;
  }

  /** fragment reads a piece of YAML that may use the anchors of this text. */
  fragment(text: string): Source {
    return new Source(text, undefined, this.tree.anchors);
  }

  /** along returns the root and the nodes on a path, as far as the path is written out. */
  along(path: Path): Node[] {
    const nodes = [this.root];
    for (const step of path) {
      const member = nodes[nodes.length - 1].members().find(({ key }) => key === step);
      if (!member) break;
      nodes.push(member);
    }
    return nodes;
  }

  /** nodeAt finds no node for a value that is missing, or lies behind an alias or a merge key. */
  nodeAt(path: Path): Node | undefined {
    return this.along(path)[path.length];
  }

  /** pathAt returns the path of the innermost value at a line and column, which count from 1. */
  pathAt(line: number, column: number): Path {
    let lineStart = 0;
    for (let i = 1; i < line; i++) lineStart = this.nextLine(lineStart);
    const characters = [...this.match(/.*/y, lineStart)];
    const at = lineStart + characters.slice(0, column - 1).join("").length;
    const pathBelow = (node: Node): Path => {
      const member = node.members().findLast(({ start, end }) => start <= at && at <= end);
      return member && member.key !== "<<" ? [member.key, ...pathBelow(member)] : [];
    };
    return pathBelow(this.root);
  }

  /** match returns what a sticky pattern matches at an offset, or "". */
  match(pattern: RegExp, at: number): string {
    return matchAt(this.plain, pattern, at);
  }

  lineStart(at: number): number {
    return at === 0 ? 0 : this.plain.lastIndexOf("\n", at - 1) + 1;
  }

  previousLine(at: number): number {
    return this.lineStart(this.lineStart(at) - 1);
  }

  nextLine(at: number): number {
    const lineBreak = this.plain.indexOf("\n", at);
    return lineBreak < 0 ? this.plain.length : lineBreak + 1;
  }

  column(at: number): number {
    return at - this.lineStart(at);
  }

  isBlankLine(at: number): boolean {
    return this.match(/[ \r]*\n/y, at) !== "";
  }

  /** margin returns the spaces that indent a new line as far as a node's key or dash. */
  margin(node: Node): string {
    return " ".repeat(this.column(node.start));
  }

  startsLine(node: Node): boolean {
    return this.plain.slice(this.lineStart(node.start), node.start).trim() === "";
  }

  /** isBelowHead says whether a value begins on a later line than its key or dash. */
  isBelowHead(node: Node): boolean {
    return node.from >= this.nextLine(node.lead);
  }

  /**
   * above returns the start of the comments that stand directly above a member, in its column, or
   * else of the member's line. An item that is commented out ("# - …") is no comment on the member.
   */
  above(node: Node): number {
    const comment = new RegExp(` {${this.column(node.start)}}#(?! *- )`, "y");
    let start = this.lineStart(node.start);
    while (start > 0 && this.match(comment, this.previousLine(start))) {
      start = this.previousLine(start);
    }
    return start;
  }

  /** behind returns the start of the line after a member and the comments indented below it. */
  behind(node: Node): number {
    const end = this.nextLine(node.end);
    const deeperComments = new RegExp(`( {${this.column(node.start) + 1},}#.*\r?\n)*`, "y");
    return end + this.match(deeperComments, end).length;
  }
}
