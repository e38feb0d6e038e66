// Marks the page's edits in a text of the file, and finds out whether another text still has them.
// How the other text came about does not matter. Where there is doubt, an edit counts as lost.
import { counted, diffLines, diffWords, joined, linesOf, type Splice } from "../yaml/diff";
import { Source } from "../yaml/source";

/** Version is a text of the file, with the edits that the page has made in that text. */
export interface Version {
  text: string;
  /** marks has a character for each of the text, which says whether the page has written it. */
  marks: string;
  gaps: Gap[];
}

/** Gap is an offset at which the page has removed something. */
interface Gap {
  at: number;
  removed: string;
}

/** Reach is the range in which a diff can place the return of what was removed at a gap. */
interface Reach {
  gap: Gap;
  start: number;
  end: number;
}

interface Comparison {
  /** kept is the other text, with the edits that it has. */
  kept: Version;
  /** lost is the version with only the edits that the other text lacks, if there are any. */
  lost?: Version;
  /** mended is the other text with the version's words in the places of those edits. */
  mended: string;
}

const written = "x";
const unwritten = " ";

export function unedited(text: string): Version {
  return { text, marks: unwritten.repeat(text.length), gaps: [] };
}

/** afterSave returns the version that follows when the page saves a text. */
export function afterSave(version: Version, text: string): Version {
  const splices = changes(version.text, text, 0);
  const isRefilled = ({ at, removed }: Gap): boolean =>
    splices.some(([from, to, added]) => from <= at && at <= to && added.includes(removed));
  const removals = splices.filter(([, , added]) => !added);
  const gaps = [
    ...version.gaps.filter((gap) => !isRefilled(gap)),
    ...removals.map(([from, to]) => ({ at: from, removed: version.text.slice(from, to) })),
  ];
  return carried({ ...version, gaps }, text, splices, written);
}

/** united joins the edits of two versions that have the same text. */
export function united(a: Version, b: Version): Version {
  const marks = a.marks.replaceAll(unwritten, (_, at: number) => b.marks[at]);
  const isNew = (gap: Gap): boolean =>
    !a.gaps.some(({ at, removed }) => at === gap.at && removed === gap.removed);
  return { text: a.text, marks, gaps: [...a.gaps, ...b.gaps.filter(isNew)] };
}

/** compared finds the edits of a version that a text lacks. */
export function compared(version: Version, text: string): Comparison {
  const harmless: Splice[] = [];
  const harmful: Splice[] = [];
  const lostGaps = new Set<Gap>();
  const reaches = version.gaps.map((gap) => reachOf(gap, version.text));
  for (const stretch of diffLines(linesWithEditsHidden(version, reaches), linesOf(text))) {
    const [from, to, lines] = stretch;
    const old = version.text.slice(from, to);
    if (old === lines) continue;
    const near = reaches.filter(({ start, end }) => from <= end && start <= to);
    const filled = near.filter((reach) => isBack(reach, old, stretch));
    for (const { gap } of filled) lostGaps.add(gap);
    if (filled.length || lacksRepeatedLine(version, stretch)) {
      harmful.push(stretch);
      continue;
    }
    for (const splice of changes(old, lines, from)) {
      const hitsEdit = version.marks.slice(splice[0], splice[1]).includes(written);
      (hitsEdit ? harmful : harmless).push(splice);
    }
  }

  const gaps = version.gaps.filter((gap) => !lostGaps.has(gap));
  const kept = carried({ ...version, gaps }, text, [...harmless, ...harmful], unwritten);
  if (!harmful.length) return { kept, mended: text };
  const lostMarks = harmful.map(([from, to]): Splice => [from, to, version.marks.slice(from, to)]);
  const marks = applied(unedited(version.text).marks, lostMarks);
  const sections = harmful.map(([, to, lines]): Splice => [to, to, newSections(version, lines)]);
  const mended = applied(version.text, [...sections, ...harmless]);
  return { kept, lost: { text: version.text, marks, gaps: [...lostGaps] }, mended };
}

/** restored brings a version's edits into a text. If they do not fit, it returns the version. */
export function restored(version: Version, source: Source): Source {
  const mended = new Source(compared(version, source.text).mended, source);
  const fits = source.text && !mended.broken && !compared(version, mended.text).lost;
  return fits ? mended : new Source(version.text, source);
}

/** applied applies splices that come from one comparison, and so cannot overlap. */
function applied(text: string, splices: Splice[]): string {
  return joined(text, splices) ?? text;
}

/** carried moves a version's edits into the text that some splices make, and marks the splices. */
function carried(version: Version, text: string, splices: Splice[], mark: string): Version {
  const marking = splices.map(([from, to, added]): Splice => [from, to, mark.repeat(added.length)]);
  const gaps = version.gaps.map(({ at, removed }) => {
    let shift = 0;
    for (const [from, to, added] of splices) {
      if (from < at) shift += to <= at ? added.length - (to - from) : from - at;
    }
    return { at: at + shift, removed };
  });
  return { text, marks: applied(version.marks, marking), gaps };
}

/** reachOf extends a gap over the lines around it that the removed lines had too. */
function reachOf(gap: Gap, text: string): Reach {
  const lines = linesOf(gap.removed).filter((line) => line.endsWith("\n"));
  const lineAbove = (at: number) => lines.find((line) => text.endsWith(`\n${line}`, at));
  const lineBelow = (at: number) => lines.find((line) => text.startsWith(line, at));
  let start = gap.at;
  for (let line = lineAbove(start); line; line = lineAbove(start)) start -= line.length;
  let end = gap.at;
  for (let line = lineBelow(end); line; line = lineBelow(end)) end += line.length;
  return { gap, start, end };
}

/**
 * linesWithEditsHidden returns the lines of a version, where those with an edit or beside a gap
 * equal no line of a file. So an equal line of another item is not mistaken for the edited line.
 */
function linesWithEditsHidden({ text, marks }: Version, reaches: Reach[]): string[] {
  const touched = [...marks];
  for (const { start, end } of reaches) touched.fill(written, Math.max(start - 1, 0), end + 1);
  let end = 0;
  return linesOf(text).map((line) => {
    end += line.length;
    const isEdited = touched.slice(end - line.length, end).includes(written);
    return isEdited ? "\0".repeat(line.length) : line;
  });
}

/** changes is like diff, but compares by word also where several lines in a row have changed. */
function changes(before: string, after: string, offset: number): Splice[] {
  return diffLines(linesOf(before), linesOf(after)).flatMap(([from, to, text]) =>
    pairedChanges(linesOf(before.slice(from, to)), linesOf(text), offset + from),
  );
}

/** pairedChanges pairs lines from both ends, the more similar pair first, while they begin alike. */
function pairedChanges(oldLines: string[], newLines: string[], offset: number): Splice[] {
  const splices: Splice[] = [];
  let from = offset;
  let to = offset + oldLines.join("").length;
  for (;;) {
    const firstCost = costOfPair(oldLines[0], newLines[0]);
    const lastCost = costOfPair(oldLines.at(-1), newLines.at(-1));
    if (firstCost === Infinity && lastCost === Infinity) break;
    const takesFirst = firstCost <= lastCost;
    const [oldLine] = oldLines.splice(takesFirst ? 0 : -1, 1);
    const [newLine] = newLines.splice(takesFirst ? 0 : -1, 1);
    splices.push(...diffWords(oldLine, newLine, takesFirst ? from : to - oldLine.length));
    if (takesFirst) from += oldLine.length;
    else to -= oldLine.length;
  }
  const rest = newLines.join("");
  if (to > from || rest) splices.push([from, to, rest]);
  return splices;
}

/** costOfPair counts the characters that differ between two lines. */
function costOfPair(a = "", b = ""): number {
  if (!beginAlike(a, b)) return Infinity;
  return diffWords(a, b, 0).reduce((sum, [from, to, text]) => sum + to - from + text.length, 0);
}

/** leadOf returns the indentation of a line, with the dash of an item or the sign of a comment. */
function leadOf(line: string): string {
  return /^ *[-#\r\n]?/.exec(line)?.[0] ?? "";
}

function beginAlike(a = "", b = ""): boolean {
  return a !== "" && b !== "" && leadOf(a) === leadOf(b);
}

/**
 * isBack says whether the new lines around a gap have what the page removed. That may have been
 * changed as well, so a further member in the gap counts too.
 */
function isBack(reach: Reach, oldLines: string, [offset, , newLines]: Splice): boolean {
  const { removed } = reach.gap;
  if (newLines.split(removed).length > oldLines.split(removed).length) return true;
  const [first] = linesOf(removed).filter((line) => /^ *[^\s#]/.test(line));
  const membersIn = (lines: string): number => {
    if (!removed.endsWith("\n")) return lines.split(",").length;
    return linesOf(lines).filter((line) => beginAlike(line, first)).length;
  };
  return diffLines(linesOf(oldLines), linesOf(newLines)).some(([from, to, lines]) => {
    const isInReach = offset + from <= reach.end && reach.start <= offset + to;
    return isInReach && membersIn(lines) > membersIn(oldLines.slice(from, to));
  });
}

/** lacksRepeatedLine finds the loss of one of several equal lines, which a diff cannot place. */
function lacksRepeatedLine({ text, marks }: Version, [from, to, lines]: Splice): boolean {
  const oldLines = linesOf(text.slice(from, to));
  const contentOf = (line: string): string => line.split(" #")[0].trimEnd();
  const oldCounts = counted(oldLines.map(contentOf));
  const newCounts = counted(linesOf(lines).map(contentOf));
  let end = from;
  return oldLines.some((line) => {
    end += line.length;
    const count = oldCounts.get(contentOf(line)) ?? 0;
    const isOurs = !marks.slice(end - line.length, end).includes(unwritten);
    return isOurs && count > 1 && (newCounts.get(contentOf(line)) ?? 0) < count;
  });
}

/** newSections returns the sections that another program has added in some lines. */
function newSections({ text, gaps }: Version, lines: string): string {
  const known = `\n${[text, ...gaps.map(({ removed }) => removed)].join("\n")}`;
  const sections = lines.match(/^(?:#.*\r?\n)*\w+:.*\r?\n?(?:[ -].*\r?\n?|\r?\n)*/gm) ?? [];
  const isNew = (section: string): boolean => !known.includes(`\n${/^\w+:/m.exec(section)?.[0]}`);
  return sections.filter(isNew).join("");
}
