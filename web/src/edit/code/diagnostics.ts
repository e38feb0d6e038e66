// Places the problems of a scenario at their lines.
import type { Diagnostic } from "@codemirror/lint";
import { ChangeSet, Text } from "@codemirror/state";
import type { Problem } from "../answers";
import { diff } from "../yaml/diff";
import type { Source } from "../yaml/source";

/** Surveyed is a text with the problems that the server has found in it. */
export interface Surveyed {
  text: string;
  problems: Problem[];
}

export function changesBetween(before: string, after: string): ChangeSet {
  const changes = diff(before, after).map(([from, to, insert]) => ({ from, to, insert }));
  return ChangeSet.of(changes, before.length);
}

/**
 * diagnostics moves the server's problems along with what has been typed since, and drops those
 * whose words have been changed. Of a text that is not saved, the page can only check the YAML.
 */
export function diagnostics(
  doc: Text,
  surveyed: Surveyed | undefined,
  read: (text: string) => Source,
): Diagnostic[] {
  const text = doc.toString();
  const found = surveyed ? problemsIn(text, surveyed) : [];
  if (text === surveyed?.text) return found;
  const { broken, cause } = read(text);
  if (!cause) return found;
  const { from, to } = doc.line(Math.min(cause.line, doc.lines));
  return [...found, { from, to, severity: "error", message: broken }];
}

function problemsIn(text: string, surveyed: Surveyed): Diagnostic[] {
  if (!surveyed.problems.length) return [];
  const changes = changesBetween(surveyed.text, text);
  const doc = Text.of(surveyed.text.split("\n"));
  return surveyed.problems.flatMap((problem): Diagnostic[] => {
    const [from, to] = rangeOf(problem, doc);
    const start = changes.mapPos(from, 1);
    const end = start + (to - from);
    const isUnchanged =
      changes.mapPos(to, -1) === end && text.slice(start, end) === doc.sliceString(from, to);
    if (!isUnchanged) return [];
    const where = problem.file && `${problem.file}:${problem.line}: `;
    const message = where + [problem.text, problem.help].filter(Boolean).join("; ");
    return [{ from: start, to: end, severity: problem.warning ? "warning" : "error", message }];
  });
}

/** rangeOf returns the key or value of a problem. One without a line here stands at the top. */
function rangeOf({ file, line, column }: Problem, doc: Text): [from: number, to: number] {
  if (file || !line) return [0, 0];
  const { from, text } = doc.line(Math.min(line, doc.lines));
  const before = [...text].slice(0, Math.max(column - 1, 0)).join("");
  const words = /^.[^,:#\]}]*/u.exec(text.slice(before.length))?.[0].trimEnd() ?? "";
  return [from + before.length, from + before.length + words.length];
}
