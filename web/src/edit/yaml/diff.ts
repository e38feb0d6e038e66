// Finds and applies the differences between texts.

/** Splice replaces the characters between two offsets by a text. */
export type Splice = [from: number, to: number, text: string];

export const linesOf = (text: string): string[] => text.split(/(?<=\n)/);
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
  return diffLines(linesOf(before), linesOf(after)).flatMap(([from, to, text]) => {
    const old = before.slice(from, to);
    const isOneLine = [old, text].every((lines) => lines && linesOf(lines).length === 1);
    return isOneLine ? diffWords(old, text, from) : [[from, to, text] as Splice];
  });
}

/** diffLines returns a splice for each stretch of lines in which two texts differ. */
function diffLines(before: string[], after: string[]): Splice[] {
  return diffParts(before, after, 0);
}

/** diffWords compares two lines, of which the first is at an offset. */
function diffWords(before: string, after: string, offset: number): Splice[] {
  const oldWords = wordsOf(before);
  const newWords = wordsOf(after);
  if (oldWords.length !== newWords.length) return diffParts(oldWords, newWords, offset);
  // Each word is compared in its place: the same number in another place is a coincidence.
  let end = offset;
  return oldWords.flatMap((word, i): Splice[] => {
    end += word.length;
    return word === newWords[i] ? [] : [[end - word.length, end, newWords[i]]];
  });
}

function diffParts(before: string[], after: string[], offset: number): Splice[] {
  const splices: Splice[] = [];
  let from = offset;
  let oldStart = 0;
  let newStart = 0;
  for (const [oldEnd, newEnd] of [...commonParts(before, after), [before.length, after.length]]) {
    const to = from + lengthOf(before.slice(oldStart, oldEnd));
    const text = after.slice(newStart, newEnd).join("");
    if (to > from || text) splices.push([from, to, text]);
    from = to + (before[oldEnd]?.length ?? 0);
    oldStart = oldEnd + 1;
    newStart = newEnd + 1;
  }
  return splices;
}

/**
 * commonParts returns the two indexes of each part that stays. It takes the common beginning and
 * end, and divides the rest at a part that each side has exactly once.
 */
export function commonParts(before: string[], after: string[]): [number, number][] {
  const common: [number, number][] = [];
  const compare = (oldSide: string[], newSide: string[], oldAt: number, newAt: number): void => {
    const shorter = Math.min(oldSide.length, newSide.length);
    let head = 0;
    while (head < shorter && oldSide[head] === newSide[head]) head++;
    let tail = 0;
    while (head + tail < shorter && oldSide.at(-1 - tail) === newSide.at(-1 - tail)) tail++;

    for (let i = 0; i < head; i++) common.push([oldAt + i, newAt + i]);
    const oldEnd = oldSide.length - tail;
    const newEnd = newSide.length - tail;
    const pivot = middleSharedPart(oldSide.slice(head, oldEnd), newSide.slice(head, newEnd));
    if (pivot !== undefined) {
      const i = oldSide.indexOf(pivot, head);
      const j = newSide.indexOf(pivot, head);
      compare(oldSide.slice(head, i), newSide.slice(head, j), oldAt + head, newAt + head);
      compare(oldSide.slice(i, oldEnd), newSide.slice(j, newEnd), oldAt + i, newAt + j);
    }
    for (let i = 0; i < tail; i++) common.push([oldAt + oldEnd + i, newAt + newEnd + i]);
  };
  compare(before, after, 0, 0);
  return common;
}

function middleSharedPart(before: string[], after: string[]): string | undefined {
  const oldCounts = counted(before);
  const newCounts = counted(after);
  const shared = before.filter((part) => oldCounts.get(part) === 1 && newCounts.get(part) === 1);
  return shared[Math.floor(shared.length / 2)];
}

function counted(parts: string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const part of parts) counts.set(part, (counts.get(part) ?? 0) + 1);
  return counts;
}
