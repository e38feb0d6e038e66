// Finds the stretches of text that a change replaces.
import type { Path } from "../answers";
import type { Splice } from "./diff";
import { added, removed } from "./members";
import { isBlockScalar, type Node } from "./node";
import { block, flow, flowMember, member, scalar } from "./print";
import type { Source } from "./source";
import { type Change, changed, membersOf, pathOf, type Value, valueAt } from "./value";

export function splices(source: Source, change: Change): Splice[] {
  const path = pathOf(change);
  const nodes = source.along("insert" in change ? path.slice(0, -1) : path);
  const depth = nodes.length - 1;
  const deepest = nodes[depth];
  const isWritten = depth === path.length;

  const parent = nodes[path.length - 1];
  if (("remove" in change || "rename" in change) && parent?.members().length) {
    const inherited = unmerged(source, parent, change);
    if (!isWritten) return inherited;
    if ("rename" in change) return [renamed(source, deepest, parent, change.to), ...inherited];
    return [...removed(source, deepest, parent), ...inherited];
  }

  const reached = path.slice(0, depth);
  const value = changed(deepest.value, change, depth);
  if (!deepest.members().length || (isWritten && "set" in change)) {
    return replaced(source, nodes, reached, value);
  }
  const key = path[depth] ?? deepest.members().length;
  return added(source, deepest, [...reached, key], valueAt(value, [key]) ?? null);
}

/** unmerged writes out a mapping's merge key, if that supplies the key to be removed or renamed. */
function unmerged(source: Source, parent: Node, change: Change): Splice[] {
  const path = pathOf(change);
  const target = path[path.length - 1];
  const merge = parent.members().find(({ key }) => key === "<<");
  if (!merge) return [];
  const mappings = [merge.value].flat();
  if (mappings.every((mapping) => valueAt(mapping, [target]) === undefined)) return [];

  const newKey = "rename" in change ? change.to : target;
  const ownKeys = parent.members().map(({ key }) => (key === target ? newKey : key));
  const result = changed(parent.value, change, path.length - 1);
  const inherited = membersOf(result).filter(([key]) => !ownKeys.includes(key));
  if (!inherited.length) return removed(source, merge, parent);
  const separator = parent.style === "flow" ? ", " : `\n${source.margin(merge)}`;
  const texts = inherited.map(([key, value]) => flowMember(source, key, value));
  return [[merge.start, merge.end, texts.join(separator)]];
}

function renamed(source: Source, node: Node, parent: Node, to: string): Splice {
  const colonAndAnchor = /\s*:(\s*&\S+)?$/;
  const oldKey = source.plain.slice(node.start, node.lead).replace(colonAndAnchor, "");
  const newKey = scalar(to, parent.style === "flow", oldKey[0]);
  return [node.start, node.start + oldKey.length, newKey];
}

/** replaced gives a new value to the last of the nodes along a path. */
function replaced(source: Source, nodes: Node[], path: Path, value: Value): Splice[] {
  const node = nodes[nodes.length - 1];
  const parent = nodes.at(-2);
  const wasEmpty = node.from === node.end;
  if (!parent) {
    const sections = membersOf(value).map(([key, below]) => member(source, below, [key], 0));
    const text = sections.join("\n");
    const end = source.plain.length;
    return wasEmpty ? [[end, end, `${text}\n`]] : [[node.from, node.end, text]];
  }
  if (parent.style === "flow") {
    const text = flow(source, value, node.style);
    return [[node.from, node.end, wasEmpty ? ` ${text}` : text]];
  }
  return rewritten(source, node, block(source, value, path, source.column(node.start), node));
}

/** rewritten puts a text behind a colon or dash in a block. A comment on that line stays there. */
function rewritten(source: Source, node: Node, text: string): Splice[] {
  const [firstLine, ...otherLines] = text.split("\n");
  const wasInline = node.end > node.from && node.style !== "block" && !isBlockScalar(node);
  if (wasInline && firstLine && !otherLines.length) {
    return [[node.from, node.end, firstLine.trimStart()]];
  }
  const end = inlineEnd(source, node);
  const below = otherLines.map((line) => `${line}\n`).join("");
  return [
    [node.lead, end, firstLine],
    [source.nextLine(end), source.nextLine(node.end), below],
  ];
}

/** inlineEnd returns the end of the part of a value that stands beside its key or dash. */
function inlineEnd(source: Source, node: Node): number {
  if (source.isBelowHead(node)) return node.lead;
  if (node.style === "block") return node.from + source.match(/.*/y, node.from).length;
  if (isBlockScalar(node)) return node.from + source.match(/\S*/y, node.from).length;
  return node.end;
}
