// Keeps the line ends of a file, whichever kinds it has.
import { joined, type Splice } from "./diff";
import type { Source } from "./source";
import { firstLineEnd } from "./syntax";

const longestLineEnd = "\r\r\n".length;

/**
 * spliced applies splices, and ends each new line like the line before it. A missing last line
 * break stays missing. Splices that overlap change nothing.
 */
export function spliced({ text, plain }: Source, splices: Splice[]): string {
  const usual = firstLineEnd(text) ?? "\n";
  const adapted = splices.map(([from, to, replacement]): Splice => {
    const nearby = firstLineEnd(text.slice(Math.max(from - longestLineEnd, 0)));
    // A comment may touch a bracket or a quote, but would become a part of a plain text.
    const touchesComment = plain[to] === "#" && /\S$/.test(replacement || plain.charAt(from - 1));
    const spaced = touchesComment ? `${replacement} ` : replacement;
    return [from, to, spaced.replace(/\r?\n/g, nearby ?? usual)];
  });
  const hasLastLineBreak = plain.length === text.length;
  if (hasLastLineBreak) return joined(text, adapted) ?? text;
  return joined(text + usual, adapted)?.replace(/(\r*\n|\r)$/, "") ?? text;
}

/**
 * withLineEnds undoes what a text box does to line ends. Each line gets the end that it had in the
 * old text, and a new line ends like the line before it.
 */
export function withLineEnds(text: string, old: string): string {
  const line = /([^\r\n]*)(\r*\n|\r)/g;
  const oldEnds = new Map([...old.matchAll(line)].map(([, content, end]) => [content, end]));
  let end = firstLineEnd(old) ?? "\n";
  return text.replace(line, (_, content: string) => {
    end = oldEnds.get(content) ?? end;
    return content + end;
  });
}
