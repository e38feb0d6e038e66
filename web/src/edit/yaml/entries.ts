// The list "platforms" can have many thousand entries. To keep edits quick, the entries are cut out
// of the text and read one by one, so that only those that have changed need to be read again.
import type { Value } from "./value";

/** Cut is a text without the entries of "platforms" that follow the first entry. */
export interface Cut {
  /** rest has a comment in place of the entries, so that all offsets stay the same. */
  rest: string;
  entries: string[];
  /** offset is where the entries began. */
  offset: number;
}

/** section matches "platforms" with a block list. It captures the list and its indentation. */
const section = /^platforms:(?:[ \r]*(?:#.*\r?)?\n)+(( *)-\s[\s\S]*?\n)(?=[^\s#-]|---|(?![\s\S]))/m;

export function uncut(text: string): Cut {
  return { rest: text, entries: [], offset: 0 };
}

export function cutEntries(text: string): Cut {
  const found = section.exec(text);
  // For a pattern, these two characters end a line. For simnode they do not.
  if (!found || /[\u2028\u2029]/.test(text)) return uncut(text);
  const [whole, list, margin] = found;
  const [first, ...entries] = list.split(new RegExp(`^(?=${margin}-\\s)`, "m"));
  if (!entries.length) return uncut(text);
  const end = found.index + whole.length;
  const offset = end - list.length + first.length;
  const comment = "\n".padStart(end - offset, "#");
  return { rest: text.slice(0, offset) + comment + text.slice(end), entries, offset };
}

/**
 * simpleEntry reads a line such as "- {name: a, at: [1 km, 2 km]}" by way of JSON, which is far
 * quicker than the YAML library. It returns nothing for an entry that is not so simple.
 */
export function simpleEntry(text: string): Value | undefined {
  const mapping = /^ *- +(\{[-\w .,:{}[\]]*\})\s*$/.exec(text)?.[1];
  const specialInYaml = /:(?! )|-(?![\w.])|null/i;
  if (!mapping || specialInYaml.test(mapping)) return undefined;
  const scalarOrSpace = /[-\w.]+(?: [-\w.]+)*| +/g;
  const json = mapping.replace(scalarOrSpace, (word) => (word.trim() ? `"${word}"` : ""));
  try {
    const value = JSON.parse(json);
    const keepsAllKeys = JSON.stringify(value) === json;
    return keepsAllKeys ? Object.freeze(value) : undefined;
  } catch {
    return undefined;
  }
}
