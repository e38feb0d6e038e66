// Makes the YAML library accept what simnode accepts, and puts its errors into plain words.
import { Composer, type CST, type Document, Lexer, Parser, parseDocument } from "yaml";

export type Parse = (text: string) => Document.Parsed;

const options = { schema: "failsafe", prettyErrors: false };

export function parseStrictly(text: string): Document.Parsed {
  return parseDocument(text, options);
}

/** LexerState is private to the library, which has no option for what parseLeniently does. */
interface LexerState {
  flowLevel: number;
  indentNext: number;
}

/** parseLeniently accepts any indentation inside brackets and quotes, as simnode does. */
export function parseLeniently(text: string): Document.Parsed {
  const lexer = new Lexer();
  const state = lexer as unknown as LexerState;
  const parser = new Parser();
  const tokens: CST.Token[] = [];
  for (const lexeme of lexer.lex(text)) {
    tokens.push(...parser.next(lexeme));
    const quoteFollows = /["']/.test(text.charAt(parser.offset));
    if (state.flowLevel > 0 || quoteFollows) state.indentNext = 0;
  }
  tokens.push(...parser.end());
  const documents = [...new Composer(options).compose(tokens, true, text.length)];
  if (documents.length > 1) throw new Error("The file has several documents.");
  return documents[0];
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

/** matchAt returns what a sticky pattern matches at an offset of a text, or "". */
export function matchAt(text: string, pattern: RegExp, at: number): string {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0] ?? "";
}
