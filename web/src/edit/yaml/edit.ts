// Applies edits to the text of a file, and reads each result back to check it.
import type { Path } from "../answers";
import { flow, indentation } from "./print";
import { Source } from "./source";
import { behind, spliced, splices } from "./splices";
import { type Change, changed, differences, pathOf, same, type Value, valueAt } from "./value";

/** Edit may also replace a value, or with the empty path the file, by YAML as the user typed it. */
export type Edit = Change | { source: Path; to: string };

/** edited throws an error for the user rather than damage the file. */
export function edited(source: Source, edits: Edit[]): Source {
  let [value, changes]: [Value, Change[]] = [source.root.value, []];
  for (const edit of edits) {
    if (source.broken && !("source" in edit && !edit.source.length))
      throw new Error(`The file must be mended first. ${source.broken}`);
    if ("source" in edit) {
      source = typed(applied(source, changes), edit.source, edit.to);
      [value, changes] = [source.root.value, []];
    } else if (
      valueAt(value, pathOf(edit)) !== undefined ||
      !("remove" in edit || "rename" in edit)
    ) {
      changes.push(
        ...("set" in edit ? differences(valueAt(value, edit.set), edit.to, edit.set) : [edit]),
      );
      value = changed(value, edit);
    }
  }
  return applied(source, changes);
}

/** applied tries all changes in one pass. If they depend on each other, it applies one half after the other. */
function applied(source: Source, changes: Change[]): Source {
  if (!changes.length) return source;
  const expected = changes.reduce((value, change) => changed(value, change), source.root.value);
  try {
    const path = pathOf(changes[0]).slice(
      0,
      "set" in changes[0] || "append" in changes[0] ? undefined : -1,
    );
    return checked(
      source,
      spliced(
        source,
        changes.flatMap((change) => splices(source, change)),
      ),
      expected,
      changes[1] ? [] : path,
    );
  } catch (error) {
    if (changes.length === 1) throw error;
    return applied(
      applied(source, changes.slice(0, changes.length >> 1)),
      changes.slice(changes.length >> 1),
    );
  }
}

/** checked compares all of the result, or only the anchored value on the path, since its aliases change too. */
function checked(source: Source, text: string, expected: Value, path: Path): Source {
  const result = new Source(text, source);
  const part = path.slice(
    0,
    Math.max(
      source.along(path).findLastIndex((node) => node.anchor),
      0,
    ),
  );
  if (!result.broken && same(valueAt(result.root.value, part), valueAt(expected, part)))
    return result;
  const used = /\*\S+(?= has no anchor)/.exec(result.broken);
  if (used)
    throw new Error(
      `The file uses this value elsewhere, as ${used[0]}. Change those places first.`,
    );
  throw new Error(
    `The page cannot change ${path.join(".") || "the file"} as it is written. Please use a text editor.`,
  );
}

/** written is the text of a value with its comments. A block below its key begins with the line after the key. */
export function written(source: Source, path: Path): string {
  if (!path.length) return source.text;
  const [[parent, node], value] = [
    source.along(path).slice(path.length - 1),
    valueAt(source.root.value, path),
  ];
  if (!node || parent.style === "flow") return value === undefined ? "" : flow(source, value);
  const from = Math.min(node.from, source.nextLine(node.lead));
  const margin = source.column(node.style === "block" || from < node.from ? node.from : node.start);
  return source.plain
    .slice(from, behind(source, node))
    .replace(new RegExp(`^ {0,${margin}}|\r`, "gm"), "")
    .trimEnd();
}

/** withLineEnds undoes what a text box does to line ends. A line gets the end that it had, or else that of the line before it. */
function withLineEnds(text: string, old: string): string {
  const line = /([^\r\n]*)(\r*\n|\r)/g;
  const ends = new Map([...old.matchAll(line)].map(([, content, end]) => [content, end]));
  let end = /\r*\n|\r/.exec(old)?.[0] ?? "\n";
  return text.replace(line, (_, content: string) => {
    end = ends.get(content) ?? end;
    return content + end;
  });
}

function typed(source: Source, path: Path, text: string): Source {
  if (text.replaceAll("\r", "") === written(source, path).replaceAll("\r", "")) return source;
  if (!path.length) return new Source(withLineEnds(text, source.text), source);
  const { root, broken } = new Source(text, undefined, new Map(source.anchors));
  if (broken) throw new Error(broken);
  // A placeholder of several lines gets new parents that are blocks, which can hold any YAML.
  if (source.along(path).length <= path.length)
    source = applied(source, [{ set: path, to: /[\n#]/.test(text) ? "a\nb" : null }]);
  const [parent, node] = source.along(path).slice(-2);
  const commented = /(^|\s)#/.test(text.replace(/"(\\.|[^"\\])*"|'[^'\n]*'/g, ""));
  if (parent.style === "flow" && commented)
    throw new Error("This value is inside { } or [ ], where comments do not fit.");
  if (parent.style === "flow") return edited(source, [{ set: path, to: root.value }]);
  const [next, item, isBlock] = [
    source.nextLine(node.lead),
    typeof node.key === "number",
    root.style === "block",
  ];
  const below = (isBlock || /^\s*#/.test(text)) && (!item || node.from >= next);
  const deeper =
    below || isBlock || /\n\S/.test(text)
      ? indentation(source, !item && isBlock && Array.isArray(root.value))
      : 0;
  const margin =
    isBlock && node.style === "block"
      ? source.column(node.from)
      : source.column(node.start) + (item && deeper ? 2 : deeper);
  const lines = `${text.trimEnd().replace(/(?<![^\n])(?=.)/g, " ".repeat(margin))}\n`;
  const [from, start] = below && node.from >= next ? [next, ""] : [node.lead, below ? "\n" : " "];
  const result = spliced(source, [
    [from, behind(source, node), start + (below ? lines : lines.trimStart())],
  ]);
  return checked(source, result, changed(source.root.value, { set: path, to: root.value }), path);
}
