// Carries the page's changes over to a text that somebody else has changed too.
import { diff, joined } from "./diff";
import { Source } from "./source";
import { differences } from "./value";

/**
 * merged applies the change from base to ours to their text. It returns nothing if both sides have
 * changed the same words, or if our change would mean something else in their text.
 */
export function merged(base: string, ours: string, theirs: Source): Source | undefined {
  if (base === theirs.text || ours === theirs.text) return new Source(ours, theirs);
  if (theirs.broken) return undefined;
  const text = joined(base, [...diff(base, theirs.text), ...diff(base, ours)]);
  if (text === undefined) return undefined;
  const result = new Source(text, theirs);
  if (result.broken) return undefined;
  const intended = meaningOfChange(new Source(base, theirs), new Source(ours, theirs));
  return meaningOfChange(theirs, result) === intended ? result : undefined;
}

/** meaningOfChange describes a change without its indexes, which shift as entries come and go. */
function meaningOfChange(before: Source, after: Source): string {
  const changes = differences(before.root.value, after.root.value, []);
  return JSON.stringify(changes, (_, part) => (typeof part === "number" ? 0 : part));
}
