// Applies edits to the text of a file, and reads each result back to check it.
import type { Path } from "../answers";
import { flow, indentation } from "./print";
import { type Node, Source } from "./source";
import { behind, rewritten, type Splice, spliced, splices } from "./splices";
import { type Change, changed, differences, type Edit, pathOf, same, valueAt } from "./value";

/** edited throws an error for the user rather than damage the file. */
export function edited(source: Source, edits: Edit[]): Source {
  let [value, changes]: [Node["value"], Change[]] = [source.root.value, []];
  for (const edit of edits) {
    if (source.broken && !("source" in edit && !edit.source.length)) throw new Error(`The file must be mended first. ${source.broken}`);
    if ("source" in edit) {
      source = typed(applied(source, changes), edit.source, edit.to);
      [value, changes] = [source.root.value, []];
      continue;
    }
    const old = valueAt(value, pathOf(edit));
    if (old === undefined && ("remove" in edit || "rename" in edit)) continue;
    changes.push(...("set" in edit ? differences(old, edit.to, edit.set) : [edit]));
    value = changed(value, edit);
  }
  return applied(source, changes);
}

/** applied tries all changes in one pass, which fails if they depend on each other, and then each half. */
function applied(source: Source, changes: Change[]): Source {
  if (!changes.length) return source;
  const expected = changes.reduce((value, change) => changed(value, change), source.root.value);
  if (changes.length === 1) {
    const result = new Source(spliced(source, splices(source, changes[0])) ?? source.text, source);
    return checked(source, result, expected, pathOf(changes[0]), "remove" in changes[0] || "rename" in changes[0]);
  }
  try {
    const result = new Source(spliced(source, changes.flatMap((change) => splices(source, change))) ?? source.text, source);
    if (!result.broken && result.text !== source.text && same(result.root.value, expected)) return result;
  } catch {
    // A change needs what an earlier one makes.
  }
  return applied(applied(source, changes.slice(0, changes.length >> 1)), changes.slice(changes.length >> 1));
}

/** checked compares all of the result, or only the anchored value that was edited, since its aliases change too. */
function checked(source: Source, result: Source, expected: Node["value"], path: Path, ofKey = false): Source {
  const anchored = source.along(ofKey ? path.slice(0, -1) : path).findLastIndex((node) => node.anchor);
  const part = path.slice(0, Math.max(anchored, 0));
  if (!result.broken && same(valueAt(result.root.value, part), valueAt(expected, part))) return result;
  const used = /\*\S+(?= needs the anchor)/.exec(result.broken);
  if (used) throw new Error(`The file uses this value elsewhere, as ${used[0]}. Change those places first.`);
  throw new Error(`The page cannot change ${path.join(".")} as it is written. Please use a text editor.`);
}

/** extent is the text of a value with its comments. A block below its key begins with the line after the key. */
function extent(source: Source, node: Node, parent: Node): [number, number] {
  if (parent.style === "flow") return [node.from, node.end];
  const below = source.nextLine(node.lead);
  const end = node.style === "block" ? Math.max(behind(source, node), source.nextLine(node.end)) : source.nextLine(node.end);
  return [Math.min(node.from, below), end - (source.plain[end - 2] === "\r" ? 2 : 1)];
}

export function written(source: Source, path: Path): string {
  if (!path.length) return source.text;
  const [parent, node] = source.along(path).slice(path.length - 1);
  const value = valueAt(source.root.value, path);
  if (!node) return value === undefined ? "" : flow(source, value);
  const [from, to] = extent(source, node, parent);
  const margin = source.column(node.style === "block" || from < node.from ? node.from : node.start);
  return source.plain.slice(from, to).replaceAll("\r", "").replace(new RegExp(`^ {1,${margin || 1}}`, "gm"), (spaces) => spaces.slice(margin));
}

function typed(source: Source, path: Path, text: string): Source {
  if (!path.length) return new Source(source.text.includes("\r\n") && text !== source.text ? text.replace(/\r?\n/g, "\r\n") : text, source);
  text = text.replaceAll("\r", "").trimEnd();
  if (text === written(source, path).trimEnd()) return source;
  const { root, broken } = new Source(text, undefined, new Map(source.anchors));
  if (broken) throw new Error(broken);
  const expected = changed(source.root.value, { set: path, to: root.value });
  if (source.along(path).length <= path.length) source = applied(source, [{ set: path, to: null }]);
  const [parent, node] = source.along(path).slice(path.length - 1);
  if (parent.style === "flow" && (/block|[|>]/.test(root.style) || /[\n#]/.test(text) || (!root.style && /[,[\]{}]/.test(text)))) {
    if (/(^|\s)#/.test(text)) throw new Error("The file has this value inside { } or [ ], where comments would be lost.");
    return edited(source, [{ set: path, to: root.value }]);
  }
  const [from, to] = extent(source, node, parent);
  const [below, wasBelow] = [root.style === "block" || /^\s*#/.test(text), from >= source.nextLine(node.lead)];
  const compact = below && node.style === "block" && !wasBelow;
  let margin = source.column(node.start) + (below ? indentation(source, Array.isArray(root.value) && root.style === "block") : 0);
  if (below && node.style === "block" && Array.isArray(node.value) === Array.isArray(root.value)) margin = source.column(node.from);
  const lines = text.replace(/^(?=.)/gm, " ".repeat(margin));
  let all: Splice[] = [[from, to, (from === node.lead && parent.style !== "flow" ? " " : "") + lines.trimStart()]];
  if (below && !compact) all = [wasBelow ? [from, to, lines] : [node.lead, to, `\n${lines}`]];
  else if (wasBelow) all = rewritten(source, { ...node, end: to }, ` ${lines.trimStart()}`);
  return checked(source, new Source(spliced(source, all) ?? source.text, source), expected, path);
}
