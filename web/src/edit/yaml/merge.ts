// Carries the page's changes over to a text that somebody else has changed too.
import { Source } from "./source";
import { type Splice, spliced } from "./splices";
import { differences } from "./value";

/** hunks returns the runs of lines that differ. It divides the texts at a line that each has once. */
function hunks(a: string[], b: string[], at = 0): [number, string[], string[]][] {
  let [head, tail] = [0, 0];
  const most = Math.min(a.length, b.length);
  while (head < most && a[head] === b[head]) head++;
  while (head + tail < most && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  at += a.slice(0, head).join("").length;
  [a, b] = [a.slice(head, a.length - tail), b.slice(head, b.length - tail)];
  const [inA, inB] = [a, b].map((all) => all.reduce((seen, line, i) => seen.set(line, seen.has(line) ? -1 : i), new Map<string, number>()));
  const shared = a.filter((line) => inA.get(line) !== -1 && (inB.get(line) ?? -1) >= 0);
  if (!shared.length) return a.length + b.length ? [[at, a, b]] : [];
  const [i, j] = [a, b].map((all) => all.indexOf(shared[shared.length >> 1]));
  return [...hunks(a.slice(0, i), b.slice(0, j), at), ...hunks(a.slice(i), b.slice(j), at + a.slice(0, i).join("").length)];
}

const lines = (text: string): string[] => text.match(/.*\n|.+/g) ?? [];
const unix = (text: string): string => text.replace(/\r\n?/g, "\n").replace(/(?<=.)$/, "\n");

/** distance counts the lines that differ. */
export function distance(a: string, b: string): number {
  return hunks(lines(unix(a)), lines(unix(b))).reduce((sum, [, had, has]) => sum + Math.max(had.length, has.length), 0);
}

/** changes narrows the change of a single line to its words. */
function changes(a: string, b: string): Splice[] {
  const words = (line: string) => line.split(/(?=[,:{}[\]\n#])|(?<=[,:{}[\]])/);
  return hunks(lines(a), lines(b))
    .flatMap(([at, had, has]) => (had.length === 1 && has.length === 1 ? hunks(words(had[0]), words(has[0]), at) : [[at, had, has] as const]))
    .map(([at, had, has]) => [at, at + had.join("").length, has.join("")]);
}

/** merged makes in theirs the change from base to ours, unless both change the same words or the change would mean something else. */
export function merged(base: string, ours: string, theirs: Source): Source | undefined {
  if (base === theirs.text || ours === theirs.text) return new Source(ours, theirs);
  const from = new Source(unix(base), theirs);
  const text = spliced(from, [...changes(from.text, unix(theirs.text)), ...changes(from.text, unix(ours))]);
  if (text === undefined) return undefined;
  const back = (at: number) => theirs.plain.replace(/\r?\n|[^\n]/g, (unit) => (at-- > 0 ? unit : "")).length;
  const result = new Source(spliced(theirs, changes(unix(theirs.text), text).map(([a, b, insert]) => [back(a), back(b), insert])) ?? "", theirs);
  const meaning = (a: Source, b: Source) =>
    JSON.stringify(differences(a.root.value, b.root.value, []), (_, part) => (typeof part === "number" ? 0 : part));
  return !result.broken && !theirs.broken && meaning(from, new Source(ours, from)) === meaning(theirs, result) ? result : undefined;
}
