// Completes keys and values in the text, from what the forms know too.
import type { Completion, CompletionContext, CompletionResult } from "@codemirror/autocomplete";
import type { Path, Reference, Survey } from "../answers";
import { Book } from "../forms/book";
import { unique } from "../forms/line";
import { memberSchema } from "../forms/schema";
import { scalar } from "../yaml/print";
import type { Source } from "../yaml/source";
import { membersOf, valueAt } from "../yaml/value";

/** standIn takes the place of the unfinished word, so that the reader finds the word's path. */
const standIn = "unfinished_word";
const word = /^[\p{L}\w.-]*$/u;

export function completions(
  { state, pos, explicit }: CompletionContext,
  read: (text: string) => Source,
  reference: Reference,
  survey?: Survey,
): CompletionResult | null {
  const line = state.doc.lineAt(pos);
  const before = state.sliceDoc(line.from, pos).replace(/[\p{L}\w][\p{L}\w.-]*$/u, "");
  const after = state.sliceDoc(pos, line.to).replace(/^[\p{L}\w.-]+/u, "");
  const from = line.from + before.length;
  if (from === pos && !explicit) return null;

  const hasColon = /^\s*:/.test(after);
  const beginsKey = !before.trim() && !hasColon;
  const above = `${state.sliceDoc(0, from)}${standIn}${beginsKey ? ": " : ""}${after}`;
  let source = read(above + state.sliceDoc(line.to));
  if (source.broken) source = read(above); // A mistake further down need not be in the way.
  const path = source.pathAt(line.number, [...before].length + 1);
  const get = (at: Path) => valueAt(source.root.value, at);
  const keys = (at: Path) => membersOf(get(at)).map(([key]) => key);
  const book = new Book({ draft: { get, keys }, survey }, reference);

  const options: Completion[] = [];
  if (path.at(-1) === standIn) {
    const mapping = path.slice(0, -1);
    options.push(...keysAt(book, mapping, keys(mapping), hasColon ? "" : ": "));
  } else if (get(path) === standIn) {
    options.push(...valuesAt(book, path));
    // Behind a dash, the word may also be the first key of the item.
    if (/^[\s-]+$/.test(before)) options.push(...keysAt(book, path, [], ": "));
  }
  return { from, options, validFor: word };
}

function keysAt(book: Book, path: Path, taken: string[], colon: string): Completion[] {
  const schema = book.schemaAt(path);
  const { properties = {} } = schema;
  const known = Object.keys(properties).filter((key) => properties[key]);
  return unique([...known, ...book.keySuggestions(path)])
    .filter((key) => !taken.includes(key))
    .map((key) => ({
      label: key,
      apply: scalar(key, true) + colon,
      info: book.setting([...path, key])?.doc ?? memberSchema(schema, key).description,
    }));
}

function valuesAt(book: Book, path: Path): Completion[] {
  return book.suggestions(path).map((label) => ({ label, apply: scalar(label, true) }));
}
