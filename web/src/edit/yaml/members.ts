// Finds the splices that add a member to a mapping or a list, or remove one.
import type { Path } from "../answers";
import type { Splice } from "./diff";
import type { Node } from "./node";
import { flowMember, member } from "./print";
import type { Source } from "./source";
import type { Value } from "./value";

/** usualOrder is where people expect the sections of a scenario, and the keys of a template. */
const usualOrder = `model title doc extends include start end seed space ranges terrain lookahead
  params places areas routes sides groups side group messages tables functions services templates
  platforms aboard vars parts rules results record sweep`.split(/\s+/);

const insertion = (at: number, text: string): Splice => [at, at, text];
const deletion = (from: number, to: number): Splice => [from, to, ""];

/** endsLine says whether at most a comma and a comment follow a member of a flow collection. */
function endsLine(source: Source, node: Node): boolean {
  return source.match(/[ \t]*,?[ \t]*(#.*)?\r?\n/y, node.end) !== "";
}

/** behindComma returns the offset behind the comma after a member, or else the member's end. */
function behindComma(source: Source, node: Node): number {
  return node.end + source.match(/\s*,/y, node.end).length;
}

/** added puts a new member, whose path is given, into a collection that is not empty. */
export function added(source: Source, parent: Node, path: Path, value: Value): Splice[] {
  const members = parent.members();
  const index = indexFor(path, members);
  const neighbour = members[Math.max(index - 1, 0)];
  if (parent.style !== "flow") return [addedToBlock(source, neighbour, index, path, value)];
  return addedToFlow(source, neighbour, index, flowMember(source, path[path.length - 1], value));
}

function indexFor(path: Path, members: Node[]): number {
  const key = path[path.length - 1];
  if (typeof key === "number") return key;
  const isOrdered = path.length === 1 || (path.length === 3 && path[0] === "templates");
  if (!isOrdered || !usualOrder.includes(key)) return members.length;
  const earlierKeys = ["<<", ...usualOrder.slice(0, usualOrder.indexOf(key))];
  return members.findLastIndex((other) => earlierKeys.includes(String(other.key))) + 1;
}

function addedToFlow(source: Source, neighbour: Node, index: number, text: string): Splice[] {
  const margin = source.margin(neighbour);
  const ownLine = source.startsLine(neighbour) && endsLine(source, neighbour);
  if (index === 0) {
    const separator = ownLine ? `,\n${margin}` : ", ";
    return [insertion(neighbour.start, text + separator)];
  }
  if (!ownLine) return [insertion(neighbour.end, `, ${text}`)];
  const nextLine = source.nextLine(neighbour.end);
  const hasComma = behindComma(source, neighbour) > neighbour.end;
  if (hasComma) return [insertion(nextLine, `${margin}${text},\n`)];
  return [insertion(neighbour.end, ","), insertion(nextLine, `${margin}${text}\n`)];
}

function addedToBlock(
  source: Source,
  neighbour: Node,
  index: number,
  path: Path,
  value: Value,
): Splice {
  const margin = source.margin(neighbour);
  // The items of a list are written alike, as are the members of a section and a template's parts.
  const alike = typeof path.at(-1) === "number" || path.length === 2 || path.at(-2) === "parts";
  const text = member(source, value, path, margin.length, alike ? neighbour : undefined);
  if (index === 0) {
    const mayHaveComment = typeof neighbour.key === "number" && source.startsLine(neighbour);
    if (mayHaveComment) return insertion(source.above(neighbour), `${text}\n`);
    return insertion(neighbour.start, `${text.trimStart()}\n${margin}`);
  }

  const end = source.behind(neighbour);
  const membersAreSpaced = index > 1 && source.isBlankLine(source.previousLine(neighbour.start));
  const sectionsAreSpaced = path.length === 1 && source.isBlankLine(end);
  const spaced = text.includes("\n")
    ? membersAreSpaced || sectionsAreSpaced
    : membersAreSpaced && alike;
  return insertion(end, spaced ? `\n${text}\n` : `${text}\n`);
}

/** removed takes a member out of its collection, with the comments beside and directly above it. */
export function removed(source: Source, node: Node, parent: Node): Splice[] {
  if (parent.style === "flow") return removedFromFlow(source, node, parent);
  return removedFromBlock(source, node, parent);
}

function neighboursOf({ key }: Node, parent: Node): { previous?: Node; next?: Node } {
  const members = parent.members();
  const index = typeof key === "number" ? key : members.findIndex((other) => other.key === key);
  return { previous: members[index - 1], next: members[index + 1] };
}

function removedFromFlow(source: Source, node: Node, parent: Node): Splice[] {
  const { previous, next } = neighboursOf(node, parent);
  const isOnly = !previous && !next;
  if (isOnly && !source.plain.slice(parent.from, parent.end).includes("#")) {
    return [deletion(parent.from + 1, parent.end - 1)];
  }
  // A member without a comma of its own takes the comma before it along.
  const end = behindComma(source, node);
  const comma: Splice[] = [];
  if (previous && end === node.end) {
    comma.push(deletion(previous.end, behindComma(source, previous)));
  }
  if (source.startsLine(node) && endsLine(source, node)) {
    return [...comma, deletion(source.above(node), source.nextLine(node.end))];
  }
  const followsBracket = !previous && endsLine(source, node);
  if (followsBracket) return [deletion(node.start, end + source.match(/.*/y, end).length)];
  if (next && !endsLine(source, node)) return [deletion(node.start, next.start)];
  if (previous && !endsLine(source, previous)) return [deletion(previous.end, node.end)];
  return [...comma, deletion(node.start, end)];
}

function removedFromBlock(source: Source, node: Node, parent: Node): Splice[] {
  const { previous, next } = neighboursOf(node, parent);
  // The comments above the first section are about the whole file.
  const opensFile = parent === source.root && !previous;
  const start = opensFile ? source.lineStart(node.start) : source.above(node);
  const end = source.behind(node);
  const followsDash = !source.startsLine(node);
  if (!previous && !next) {
    const empty = Array.isArray(parent.value) ? "[]" : "{}";
    if (followsDash || parent === source.root) return [[node.start, node.end, empty]];
    return [insertion(parent.lead, ` ${empty}`), deletion(start, end)];
  }
  if (followsDash) return [deletion(node.start, end + source.match(/\s*/y, end).length)];

  // A blank line goes too, if it would be left at an end of the block or beside another.
  const blankBelow = source.isBlankLine(end);
  if (!previous) return [deletion(start, blankBelow ? source.nextLine(end) : end)];
  const above = source.previousLine(start);
  const spareAbove = source.isBlankLine(above) && (!next || blankBelow);
  return [deletion(spareAbove ? above : start, end)];
}
