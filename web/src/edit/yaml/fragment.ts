// A fragment is the YAML of one value with its comments, as the user sees and types it in a form.
import type { Path } from "../answers";
import { joined, type Splice } from "./diff";
import type { Node } from "./node";
import { dashWidth, flow, indentation } from "./print";
import type { Source } from "./source";
import { valueAt } from "./value";

/** written returns the fragment at a path. A value below its key comes without that line. */
export function written(source: Source, path: Path): string {
  if (!path.length) return source.text;
  const [parent, node] = source.along(path).slice(path.length - 1);
  if (!node || parent.style === "flow") {
    const value = valueAt(source.root.value, path);
    return value === undefined ? "" : flow(source, value);
  }
  const from = Math.min(node.from, source.nextLine(node.lead));
  const hasOwnMargin = node.style === "block" || from < node.from;
  const margin = source.column(hasOwnMargin ? node.from : node.start);
  const marginOrReturn = new RegExp(`^ {0,${margin}}|\r`, "gm");
  return source.plain.slice(from, source.behind(node)).replace(marginOrReturn, "").trimEnd();
}

export function hasComments({ text }: Source): boolean {
  const unquoted = text.replace(/"(\\.|[^"\\])*"|'[^'\n]*'/g, "");
  return /(^|[\s,[\]{}])#/.test(unquoted);
}

/** withoutAnchors returns the text of a fragment with its aliases, but without its anchors. */
export function withoutAnchors(fragment: Source): string {
  const deletionsIn = (node: Node): Splice[] => {
    const deletions = node.members().flatMap(deletionsIn);
    if (!node.anchor) return deletions;
    const start = node.lead - `&${node.anchor}`.length;
    const spaceBefore = fragment.plain[start - 1] === " ";
    if (spaceBefore) deletions.push([start - 1, node.lead, ""]);
    else deletions.push([start, node.lead + fragment.match(/ */y, node.lead).length, ""]);
    return deletions;
  };
  return joined(fragment.text, deletionsIn(fragment.root)) ?? fragment.text;
}

/** placed returns the splice that makes a fragment the value of a member of a block. */
export function placed(source: Source, node: Node, fragment: Source): Splice {
  const below = belongsBelowHead(source, node, fragment);
  const margin = " ".repeat(columnFor(source, node, fragment, below));
  const startOfFilledLine = /(?<![^\n])(?=.)/g;
  const lines = `${fragment.text.trimEnd().replace(startOfFilledLine, margin)}\n`;
  const end = source.behind(node);
  if (!below) return [node.lead, end, ` ${lines.trimStart()}`];
  if (source.isBelowHead(node)) return [source.nextLine(node.lead), end, lines];
  return [node.lead, end, `\n${lines}`];
}

function belongsBelowHead(source: Source, node: Node, fragment: Source): boolean {
  const needsOwnLines = fragment.root.style === "block" || /^\s*#/.test(fragment.text);
  if (!source.isBelowHead(node)) return needsOwnLines && typeof node.key === "string";
  // The form does not show a comment beside the key, so that line must stay as it is.
  const headHasComment = source.match(/[ \t]*#/y, node.lead) !== "";
  return needsOwnLines || headHasComment;
}

/** columnFor returns how far the lines of a fragment are indented. */
function columnFor(source: Source, node: Node, fragment: Source, below: boolean): number {
  const isBlock = fragment.root.style === "block";
  if (isBlock && node.style === "block") return source.column(node.from);
  const column = source.column(node.start);
  const needsIndenting = below || isBlock || /\n\S/.test(fragment.text);
  if (!needsIndenting) return column;
  if (typeof node.key === "number") return column + dashWidth;
  return column + indentation(source, isBlock && Array.isArray(fragment.root.value));
}
