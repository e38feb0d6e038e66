// Divides a text into entries by its indentation alone, which works whether or not it is YAML.
import { linesOf } from "../yaml/diff";

/** Entry is a key, an item of a list or a comment, with the lines that are indented below it. */
export interface Entry {
  /** from and to are offsets at the starts of lines. Blank lines at the end do not belong. */
  from: number;
  to: number;
  /** head is the first line. */
  head: string;
  indent: number;
  children: Entry[];
}

export const isComment = (line: string): boolean => /^\s*#/.test(line);
export const isItem = (line: string): boolean => /^\s*-\s/.test(line);

/** outline returns an entry without a head, whose children are the text's top level. */
export function outline(text: string): Entry {
  const root: Entry = { from: 0, to: 0, head: "", indent: 0, children: [] };
  const open = [{ entry: root, depth: -1 }];
  let comments: Entry[] = [];
  const attach = (entry: Entry, depth: number): void => {
    while (open[open.length - 1].depth >= depth) open.pop();
    open[open.length - 1].entry.children.push(entry);
    for (const above of open) above.entry.to = entry.to;
    open.push({ entry, depth });
  };
  let to = 0;
  for (const head of linesOf(text)) {
    to += head.length;
    if (!head.trim()) continue;
    const indent = head.length - head.trimStart().length;
    const entry = { from: to - head.length, to, head, indent, children: [] };
    if (isComment(head)) {
      comments.push(entry);
      continue;
    }
    // A dash may stand in the column of its key. A comment goes with the line that follows it.
    const depth = indent + (isItem(head) ? 1 : 0);
    for (const comment of comments) attach(comment, depth);
    comments = [];
    attach(entry, depth);
  }
  for (const comment of comments) attach(comment, 0);
  return root;
}

/** shifted indents lines by so many columns more, or fewer. */
export function shifted(lines: string, columns: number): string {
  if (columns >= 0) return lines.replace(/^(?=.)/gm, " ".repeat(columns));
  return lines.replace(new RegExp(`^ {1,${-columns}}`, "gm"), "");
}
