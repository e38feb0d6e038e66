// Finds the stretches of text that a change replaces.
import type { Path } from "../answers";
import { block, flow, member, scalar } from "./print";
import type { Node, Source } from "./source";
import { type Change, changed, membersOf, pathOf, type Value, valueAt } from "./value";

export type Splice = [from: number, to: number, text: string];

/** order is where people expect the sections of a scenario, and the keys of a template. */
const order =
  `model title doc extends include start end seed space ranges terrain lookahead params places areas routes sides groups side
  group messages tables functions services templates platforms aboard vars parts rules results record sweep`.split(
    /\s+/,
  );

export function splices(source: Source, change: Change): Splice[] {
  const path = pathOf(change);
  const nodes = source.along("insert" in change ? path.slice(0, -1) : path);
  const depth = nodes.length - 1;
  const [node, parent, here] = [nodes[depth], nodes[path.length - 1], path.slice(0, depth)];
  if (("remove" in change || "rename" in change) && parent?.members().length) {
    const own =
      depth < path.length
        ? []
        : "rename" in change
          ? renamed(source, node, parent, change.to)
          : removed(source, node, parent);
    return [...own, ...unmerged(source, parent, path, change)];
  }
  const [value, key] = [changed(node.value, change, depth), path[depth] ?? node.members().length];
  if (!node.members().length || (depth === path.length && "set" in change))
    return replaced(source, nodes, here, value);
  return added(source, node, [...here, key], valueAt(value, [key]) ?? null);
}

/** unmerged writes out the merge key of a mapping, if the key that is to go is inherited. */
function unmerged(source: Source, parent: Node, path: Path, change: Change): Splice[] {
  const merge = parent.members().find(({ key }) => key === "<<");
  if (
    !merge ||
    [merge.value].flat().every((merged) => valueAt(merged, path.slice(-1)) === undefined)
  )
    return [];
  const own = parent
    .members()
    .map(({ key }) => ("rename" in change && key === path.at(-1) ? change.to : key));
  const kept = membersOf(changed(parent.value, change, path.length - 1)).filter(
    ([key]) => !own.includes(key),
  );
  if (!kept.length) return removed(source, merge, parent);
  const between = parent.style === "flow" ? ", " : `\n${" ".repeat(source.column(merge.start))}`;
  return [
    [
      merge.start,
      merge.end,
      kept.map(([key, value]) => `${scalar(key, true)}: ${flow(source, value)}`).join(between),
    ],
  ];
}

function renamed(source: Source, node: Node, parent: Node, to: string): Splice[] {
  const key = source.plain.slice(node.start, node.lead).replace(/\s*:(\s*&\S+)?$/, "");
  return [[node.start, node.start + key.length, scalar(to, parent.style === "flow", key[0])]];
}

function replaced(source: Source, nodes: Node[], path: Path, value: Value): Splice[] {
  const [node, parent] = [nodes[nodes.length - 1], nodes.at(-2)];
  if (parent?.style === "flow")
    return [
      [node.from, node.end, (node.from === node.end ? " " : "") + flow(source, value, node.style)],
    ];
  if (parent)
    return rewritten(source, node, block(source, value, path, source.column(node.start), node));
  const text = membersOf(value)
    .map(([key, below]) => member(source, below, [key], 0))
    .join("\n");
  return [
    node.end > node.from
      ? [node.from, node.end, text]
      : [source.plain.length, source.plain.length, `${text}\n`],
  ];
}

/** rewritten puts a text behind the colon or dash of a member of a block. A comment on the member's first line stays there. */
function rewritten(source: Source, node: Node, text: string): Splice[] {
  const [head, ...lines] = text.split("\n");
  const below = node.from >= source.nextLine(node.lead);
  if (head && !lines.length && node.end > node.from && !/block|[|>]/.test(node.style))
    return [[node.from, node.end, head.trimStart()]];
  let end = below ? node.lead : node.end;
  if (!below && /block|[|>]/.test(node.style))
    end = node.from + source.match(node.style === "block" ? /.*/y : /\S*/y, node.from).length;
  return [
    [node.lead, end, head],
    [source.nextLine(end), source.nextLine(node.end), lines.map((line) => `${line}\n`).join("")],
  ];
}

const startsLine = (source: Source, at: number): boolean =>
  !source.plain.slice(source.lineStart(at), at).trim();
const blankAt = (source: Source, at: number): boolean => source.match(/[ \r]*\n/y, at) !== "";
/** restOfLine is what follows a member of a flow collection, if the member is the last thing on its line. */
const restOfLine = (source: Source, node: Node): string =>
  source.match(/[ \t]*,?[ \t]*(#.*)?\r?\n/y, node.end);
const comma = (source: Source, node: Node): string => source.match(/\s*,/y, node.end);

/** behind is the start of the line after a member of a block, and after the comments that are indented below the member. */
export function behind(source: Source, node: Node): number {
  const end = source.nextLine(node.end);
  return (
    end +
    source.match(new RegExp(`( {${source.column(node.start) + 1},}#.*\r?\n)*`, "y"), end).length
  );
}

function added(source: Source, parent: Node, path: Path, value: Value): Splice[] {
  const [members, key] = [parent.members(), path[path.length - 1]];
  const ordered =
    (path.length === 1 || (path.length === 3 && path[0] === "templates")) &&
    order.includes(String(key));
  const earlier = order.slice(0, order.indexOf(String(key))).concat("<<");
  let index = typeof key === "number" ? key : members.length;
  if (ordered) index = members.findLastIndex((other) => earlier.includes(String(other.key))) + 1;
  const near = members[Math.max(index - 1, 0)];
  const margin = " ".repeat(source.column(near.start));
  if (parent.style === "flow") {
    const text = (typeof key === "number" ? "" : `${scalar(key, true)}: `) + flow(source, value);
    const [alone, end] = [
      startsLine(source, near.start) && restOfLine(source, near),
      source.nextLine(near.end),
    ];
    if (!index) return [[near.start, near.start, alone ? `${text},\n${margin}` : `${text}, `]];
    if (!alone) return [[near.end, near.end, `, ${text}`]];
    return comma(source, near)
      ? [[end, end, `${margin}${text},\n`]]
      : [
          [near.end, near.end, ","],
          [end, end, `${margin}${text}\n`],
        ];
  }
  const alike = typeof key === "number" || path.length === 2 || path.at(-2) === "parts";
  const text = member(source, value, path, margin.length, alike ? near : undefined);
  if (!index) return [[near.start, near.start, `${text.trimStart()}\n${margin}`]];
  const [end, spaced] = [
    behind(source, near),
    index > 1 && blankAt(source, source.lineStart(source.lineStart(near.start) - 1)),
  ];
  const gap = text.includes("\n")
    ? spaced || (path.length === 1 && blankAt(source, end))
    : spaced && alike;
  return [[end, end, `${gap ? "\n" : ""}${text}\n`]];
}

function removed(source: Source, node: Node, parent: Node): Splice[] {
  const members = parent.members();
  const index =
    typeof node.key === "number" ? node.key : members.findIndex(({ key }) => key === node.key);
  const [before, after, start] = [
    members[index - 1],
    members[index + 1],
    source.lineStart(node.start),
  ];
  if (parent.style === "flow") {
    if (members.length === 1 && !/#/.test(source.plain.slice(parent.from, parent.end)))
      return [[parent.from + 1, parent.end - 1, ""]];
    const own = comma(source, node);
    const last: Splice[] =
      before && !own ? [[before.end, before.end + comma(source, before).length, ""]] : [];
    if (startsLine(source, node.start) && restOfLine(source, node))
      return [...last, [start, source.nextLine(node.end), ""]];
    if (after && !restOfLine(source, node)) return [[node.start, after.start, ""]];
    if (before && !restOfLine(source, before)) return [[before.end, node.end, ""]];
    return [...last, [node.start, node.end + own.length, ""]];
  }
  const [end, empty] = [behind(source, node), Array.isArray(parent.value) ? "[]" : "{}"];
  if (members.length === 1 && (!startsLine(source, node.start) || parent === source.root))
    return [[node.start, node.end, empty]];
  if (members.length === 1)
    return [
      [parent.lead, parent.lead, ` ${empty}`],
      [start, end, ""],
    ];
  if (!startsLine(source, node.start))
    return [[node.start, end + source.match(/\s*/y, end).length, ""]];
  const above = source.lineStart(start - 1);
  if (!before) return [[start, blankAt(source, end) ? source.nextLine(end) : end, ""]];
  return [[blankAt(source, above) && (!after || blankAt(source, end)) ? above : start, end, ""]];
}

/** joined applies splices, unless they overlap. */
export function joined(text: string, all: Splice[]): string | undefined {
  const sorted = all.toSorted((a, b) => a[0] - b[0] || a[1] - b[1]);
  if (sorted.some(([from], i) => i && from < sorted[i - 1][1])) return undefined;
  return (
    sorted.map(([from, , insert], i) => text.slice(sorted[i - 1]?.[1], from) + insert).join("") +
    text.slice(sorted.at(-1)?.[1])
  );
}

/** spliced ends new lines like the line before them. A missing last line break stays missing. */
export function spliced({ text, plain }: Source, all: Splice[]): string {
  const lineEnd = (at: number) =>
    (/\r*\n|\r/.exec(text.slice(Math.max(at - 3, 0))) ?? /\r*\n|\r/.exec(text))?.[0] ?? "\n";
  const ended = all.map(
    ([from, to, insert]): Splice => [from, to, insert.replace(/\r?\n/g, lineEnd(from))],
  );
  const result = joined(plain.length > text.length ? text + lineEnd(0) : text, ended) ?? text;
  return plain.length > text.length ? result.replace(/(\r*\n|\r)$/, "") : result;
}
