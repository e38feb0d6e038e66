// Makes the YAML library accept what simnode accepts, and puts its errors into plain words.
import { type Document, isScalar, parseDocument, visit } from "yaml";
import { respellings } from "./dialect";
import { joined, type Splice } from "./diff";

export type Parse = (text: string) => Document.Parsed;

const options = { schema: "failsafe", prettyErrors: false };

/** parseStrictly insists that the lines inside brackets and quotes are indented. */
export function parseStrictly(text: string): Document.Parsed {
  return parseRespelled(text, respellings(text, false));
}

/** parseLeniently accepts any indentation inside brackets and quotes, as simnode does. */
export function parseLeniently(text: string): Document.Parsed {
  return parseRespelled(text, respellings(text, true));
}

/** parseRespelled gives the nodes and errors the places and styles that they have in the text. */
function parseRespelled(text: string, splices: Splice[]): Document.Parsed {
  const document = parseDocument(joined(text, splices) ?? text, options);
  const origin = origins(splices);
  for (const error of document.errors) error.pos[0] = origin(error.pos[0]);
  visit(document, {
    Node(_, node) {
      if (!node.range) return;
      const [from, to] = node.range;
      const start = origin(from);
      const end = to > from ? origin(to, true) : start;
      node.range = [start, end, end];
      if (!isScalar(node)) return;
      if (node.type === "QUOTE_SINGLE" && text[start] !== "'") node.type = "PLAIN";
      if (node.type?.startsWith("BLOCK")) node.source = node.source?.replace(/(?<! ) +$/, "");
    },
  });
  return document;
}

/**
 * origins returns what leads from an offset of a spliced text back to the original. Where text was
 * deleted, the end of a node lies before that text, and the start of a node behind it.
 */
function origins(splices: Splice[]): (at: number, isEnd?: boolean) => number {
  let growth = 0;
  const starts = splices.map(([from, to, text]) => {
    const start = from + growth;
    growth += text.length - (to - from);
    return start;
  });
  return (at, isEnd = false) => {
    let passed = 0;
    for (let limit = starts.length; passed < limit;) {
      const middle = (passed + limit) >> 1;
      if (isEnd ? starts[middle] < at : starts[middle] <= at) passed = middle + 1;
      else limit = middle;
    }
    if (!passed) return at;
    const [from, to, text] = splices[passed - 1];
    const behind = at - starts[passed - 1] - text.length;
    return behind < 0 ? from : to + behind;
  };
}

const translations: [jargon: RegExp, words: string][] = [
  [
    /^Flow .* end with|^Missing , |within flow/,
    "a { or [ is not closed, or a comma is missing, here or above",
  ],
  [/^Missing closing/, "a quotation mark is not closed, here or above"],
  [/^Nested mappings/, "a value with a colon needs quotes, or the next line is indented too far"],
  [
    /same column|^Implicit|at node end/,
    "the line is not indented like its neighbours, or lacks its dash, or its colon and space",
  ],
];

export function inPlainWords(message: string): string {
  for (const [jargon, words] of translations) {
    if (jargon.test(message)) return words;
  }
  return message.split(";")[0];
}

export function firstLineEnd(text: string): string | undefined {
  return /\r*\n|\r/.exec(text)?.[0];
}

/** layoutSpaces matches indentation with its key, and spaces before a comment or line end. */
const layoutSpaces = /^[\p{Zs}-]*(\w+\p{Zs}*:\p{Zs}*)?|(?<!\p{Zs})\p{Zs}+(#\p{Zs}|$)/gmu;

/**
 * normalised mends what textfile.DecodeYAML forgives: odd line ends, a code fence, and no-break
 * spaces outside values. Each character keeps its offset, and a missing last line break is added.
 */
export function normalised(text: string): string {
  const isEnded = /[\r\n]$|^$/.test(text);
  const ended = isEnded ? text : text + (firstLineEnd(text) ?? "\n");
  return ended
    .replace(/\r\r\n/g, " \r\n")
    .replace(/\r(?!\n)/g, "\n")
    .replace(/^```/gm, "###")
    .replace(layoutSpaces, (layout) => layout.replace(/\p{Zs}/gu, " "));
}
