// Applies edits to the text of a file, and reads each result back to check it.
import type { Path } from "../answers";
import { hasComments, placed, withoutAnchors, written } from "./fragment";
import { spliced, withLineEnds } from "./lineEnds";
import { Source } from "./source";
import { splices } from "./splices";
import { type Change, changed, differences, pathOf, same, type Value, valueAt } from "./value";

/**
 * TextEdit carries comments as well as values. Source replaces a value, or with the empty path the
 * file, by YAML as the user typed it. Copy repeats a value at another path.
 */
type TextEdit = { source: Path; to: string } | { copy: Path; to: Path };
export type Edit = Change | TextEdit;

export function isTextEdit(edit: Edit): edit is TextEdit {
  return "source" in edit || "copy" in edit;
}

/** edited applies edits to a text. It throws an error for the user rather than do damage. */
export function edited(original: Source, edits: Edit[]): Source {
  let source = original;
  // Changes are collected, so that many of them need only one pass over the text.
  let pending: Change[] = [];
  let value = source.root.value;
  for (const edit of edits) {
    const replacesFile = "source" in edit && !edit.source.length;
    if (source.broken && !replacesFile) throw mustBeMended(source.broken);
    if (isTextEdit(edit)) {
      source = applied(source, pending);
      source =
        "copy" in edit ? copied(source, edit.copy, edit.to) : typed(source, edit.source, edit.to);
      pending = [];
      value = source.root.value;
      continue;
    }
    const old = valueAt(value, pathOf(edit));
    if (old === undefined && ("remove" in edit || "rename" in edit)) continue;
    if ("set" in edit) pending.push(...differences(old, edit.to, edit.set));
    else pending.push(edit);
    value = changed(value, edit);
  }
  return applied(source, pending);
}

export function mustBeMended(why: string): Error {
  return new Error(`The file must be fixed first. ${why}`);
}

/** applied tries all changes in one pass. If they depend on each other, it goes by halves. */
function applied(source: Source, changes: Change[]): Source {
  if (!changes.length) return source;
  const expected = changes.reduce((value, change) => changed(value, change), source.root.value);
  try {
    const all = changes.flatMap((change) => splices(source, change));
    const path = changes.length === 1 ? affectedPath(changes[0]) : [];
    const text = spliced(source, all);
    // Removing a first member while adding another leaves "{,", which only simnode would read.
    const leavesComma = changes.length > 1 && leadingCommas(text) > leadingCommas(source.text);
    if (leavesComma) throw new Error("The changes depend on each other.");
    return checked(source, text, expected, path);
  } catch (error) {
    if (changes.length === 1) throw error;
    const half = Math.floor(changes.length / 2);
    const halfway = applied(source, changes.slice(0, half));
    return applied(halfway, changes.slice(half));
  }
}

function leadingCommas(text: string): number {
  return text.match(/\{(?:\s|#.*\r?\n)*,/g)?.length ?? 0;
}

/** affectedPath leads to the innermost value that is different after a change. */
function affectedPath(change: Change): Path {
  const path = pathOf(change);
  return "set" in change || "append" in change ? path : path.slice(0, -1);
}

/**
 * checked reads a text that was changed at a path, and throws unless it has the expected value.
 * If the path passes an anchor, only the anchored value is compared, since its aliases change too.
 */
function checked(source: Source, text: string, expected: Value, path: Path): Source {
  const result = new Source(text, source);
  const anchorDepth = source.along(path).findLastIndex((node) => node.anchor);
  const compared = path.slice(0, Math.max(anchorDepth, 0));
  const asExpected = same(valueAt(result.root.value, compared), valueAt(expected, compared));
  if (asExpected && !result.broken) return result;

  const alias = result.cause?.missingAnchor;
  if (alias) {
    throw new Error(`The file uses this value elsewhere, as *${alias}. Change those places first.`);
  }
  const what = path.join(".") || "the file";
  throw new Error(`The page cannot change ${what} as it is written. Please use a text editor.`);
}

/** typed replaces the value at a path by a piece of YAML. */
function typed(original: Source, path: Path, text: string): Source {
  if (text.replaceAll("\r", "") === written(original, path).replaceAll("\r", "")) return original;
  if (!path.length) return new Source(withLineEnds(text, original.text), original);
  const fragment = original.fragment(text);
  if (fragment.broken) throw new Error(fragment.broken);

  // A placeholder of several lines gets new parents that are blocks, which can hold any YAML.
  const placeholder = { set: path, to: /[\n#]/.test(text) ? "a\nb" : null };
  const source = original.nodeAt(path) ? original : applied(original, [placeholder]);
  const [parent, node] = source.along(path).slice(-2);
  const change = { set: path, to: fragment.root.value };
  if (parent.style === "flow") {
    if (hasComments(fragment)) {
      throw new Error("This value is inside { } or [ ], where comments do not fit.");
    }
    return edited(source, [change]);
  }
  const result = spliced(source, [placed(source, node, fragment)]);
  return checked(source, result, changed(source.root.value, change), path);
}

/** copied repeats a value without its anchors, which would capture the aliases further down. */
function copied(source: Source, from: Path, to: Path): Source {
  const value = valueAt(source.root.value, from) ?? null;
  const text = withoutAnchors(source.fragment(written(source, from)));
  // If the file defines an anchor twice, an alias may mean something else in the copy.
  const keepsMeaning = text !== "" && same(source.fragment(text).root.value, value);
  return keepsMeaning ? typed(source, to, text) : applied(source, [{ set: to, to: value }]);
}
