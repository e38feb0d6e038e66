// Carries the page's changes over to a text that somebody else has changed too.
import { Source } from "./source";
import { joined, type Splice } from "./splices";
import { differences } from "./value";

const lines = (text: string): string[] => text.split(/(?<=\n)/);
const words = (line: string): string[] => line.split(/(?=[,:{}[\]\r\n#])|(?<=[,:{}[\]])/);
/** places has the index of each part, or -1 for a part that is there several times. */
const places = (parts: string[]) =>
  parts.reduce(
    (seen, part, i) => seen.set(part, seen.has(part) ? -1 : i),
    new Map<string, number>(),
  );

/** changes divides two texts at a line that each has once, and narrows the change of a single line to its words. */
function changes(a: string[], b: string[], at = 0, narrow = true): Splice[] {
  let [head, tail] = [0, 0];
  for (; head < a.length && a[head] === b[head]; head++) at += a[head].length;
  while (head + tail < Math.min(a.length, b.length) && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  [a, b] = [a.slice(head, a.length - tail), b.slice(head, b.length - tail)];
  if (narrow && a.length === 1 && b.length === 1)
    return changes(words(a[0]), words(b[0]), at, false);
  const [inA, inB] = [places(a), places(b)];
  const shared = a.filter((part) => inA.get(part) !== -1 && (inB.get(part) ?? -1) >= 0);
  if (!shared.length) return a.length + b.length ? [[at, at + a.join("").length, b.join("")]] : [];
  const [i, j] = [a, b].map((parts) => parts.indexOf(shared[shared.length >> 1]));
  const middle = at + a.slice(0, i).join("").length;
  return [
    ...changes(a.slice(0, i), b.slice(0, j), at, narrow),
    ...changes(a.slice(i), b.slice(j), middle, narrow),
  ];
}

/** distance counts the lines that differ. */
export function distance(a: string, b: string): number {
  const hunks = changes(lines(a), lines(b), 0, false).map(([from, to, text]) =>
    [a.slice(from, to), text].map(lines),
  );
  return hunks.reduce((sum, [had, has]) => sum + Math.max(had.length, has.length), 0);
}

/** meaning leaves out indexes, which change when entries come and go. */
const meaning = (a: Source, b: Source): string =>
  JSON.stringify(differences(a.root.value, b.root.value, []), (_, part) =>
    typeof part === "number" ? 0 : part,
  );

/** merged makes in theirs the change from base to ours, unless both change the same words or the change would mean something else. */
export function merged(base: string, ours: string, theirs: Source): Source | undefined {
  if (base === theirs.text || ours === theirs.text) return new Source(ours, theirs);
  const text = joined(
    base,
    [theirs.text, ours].flatMap((other) => changes(lines(base), lines(other))),
  );
  const [before, after, result] = [base, ours, text ?? ""].map(
    (version) => new Source(version, theirs),
  );
  return text !== undefined &&
    !result.broken &&
    !theirs.broken &&
    meaning(before, after) === meaning(theirs, result)
    ? result
    : undefined;
}
