// Finds and applies the differences between texts.

/** Splice replaces the characters between two offsets by a text. */
export type Splice = [from: number, to: number, text: string];

const linesOf = (text: string): string[] => text.split(/(?<=\n)/);
const wordsOf = (line: string): string[] => line.split(/(?=[,:{}[\]\r\n#])|(?<=[,:{}[\]])/);
const lengthOf = (parts: string[]): number => parts.reduce((sum, part) => sum + part.length, 0);

/** joined applies splices to a text. It returns nothing if they overlap. */
export function joined(text: string, splices: Splice[]): string | undefined {
  const sorted = splices.toSorted(([fromA, toA], [fromB, toB]) => fromA - fromB || toA - toB);
  let result = "";
  let copied = 0;
  for (const [from, to, replacement] of sorted) {
    if (from < copied) return undefined;
    result += text.slice(copied, from) + replacement;
    copied = to;
  }
  return result + text.slice(copied);
}

/** diff returns the splices that turn one text into another. In a single line they span words. */
export function diff(before: string, after: string): Splice[] {
  return diffParts(linesOf(before), linesOf(after), 0, true);
}

/** distance counts the lines in which two texts differ. */
export function distance(before: string, after: string): number {
  let lines = 0;
  for (const [from, to, text] of diffParts(linesOf(before), linesOf(after), 0, false)) {
    lines += Math.max(linesOf(before.slice(from, to)).length, linesOf(text).length);
  }
  return lines;
}

/**
 * diffParts compares lines or words, of which the first is at an offset. It skips the common
 * beginning and end, and divides the rest at a part that each side has exactly once.
 */
function diffParts(before: string[], after: string[], offset: number, byWord: boolean): Splice[] {
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  while (head < shorter && before[head] === after[head]) head++;
  let tail = 0;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;

  const oldParts = before.slice(head, before.length - tail);
  const newParts = after.slice(head, after.length - tail);
  if (!oldParts.length && !newParts.length) return [];
  const start = offset + lengthOf(before.slice(0, head));
  if (byWord && oldParts.length === 1 && newParts.length === 1) {
    return diffParts(wordsOf(oldParts[0]), wordsOf(newParts[0]), start, false);
  }

  const oldCounts = counted(oldParts);
  const newCounts = counted(newParts);
  const shared = oldParts.filter((part) => oldCounts.get(part) === 1 && newCounts.get(part) === 1);
  if (!shared.length) return [[start, start + lengthOf(oldParts), newParts.join("")]];
  const pivot = shared[Math.floor(shared.length / 2)];
  const oldIndex = oldParts.indexOf(pivot);
  const newIndex = newParts.indexOf(pivot);
  const middle = start + lengthOf(oldParts.slice(0, oldIndex));
  return [
    ...diffParts(oldParts.slice(0, oldIndex), newParts.slice(0, newIndex), start, byWord),
    ...diffParts(oldParts.slice(oldIndex), newParts.slice(newIndex), middle, byWord),
  ];
}

function counted(parts: string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const part of parts) counts.set(part, (counts.get(part) ?? 0) + 1);
  return counts;
}
