// simnode accepts spellings that standard YAML refuses or reads differently, such as {b:1} and
// }# comment. This file follows internal/formats/yamltext/translate.go, which defines them, method
// by method. The tests of both read the examples in testdata/spellings.json there.
import type { Splice } from "./diff";

/**
 * respellings returns the splices that turn a normalised text into standard YAML, in their order.
 * Only with anyIndentation do they free the lines inside brackets and quotes from being indented.
 */
export function respellings(text: string, anyIndentation: boolean): Splice[] {
  return new Translator(text, anyIndentation).translate();
}

/** Open is a bracket, or a list of dashes within brackets. */
interface Open {
  character: string;
  column: number;
}

const byteOrderMark = "\ufeff";

/** matchAt returns what a sticky pattern matches at an offset of a text, or "". */
export function matchAt(text: string, pattern: RegExp, at: number): string {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0] ?? "";
}

/** isBlank includes the undefined that stands for the end of the text. */
function isBlank(character?: string): boolean {
  return character === undefined || " \t\r\n".includes(character);
}

/** Translator knows just enough of YAML to tell brackets and colons from the same in texts. */
class Translator {
  private readonly splices: Splice[] = [];
  private at = 0;
  private lastToken = -1;
  /** afterColon is set if the last token was the colon of a key. */
  private afterColon = false;
  /** parent is the column of the last key or dash outside brackets. Columns count from 1. */
  private parent = 0;
  private readonly open: Open[] = [];
  /** braces counts the { in open. */
  private braces = 0;

  constructor(
    private readonly text: string,
    private readonly anyIndentation: boolean,
  ) {}

  translate(): Splice[] {
    const { text } = this;
    while (this.at < text.length) {
      const character = text[this.at];
      const before = text[this.at - 1];
      if (character === "\n" && this.open.length) this.lineBreak();
      else if (character === "\t") this.tabs();
      else if (character === byteOrderMark && before === "\n") this.replace(this.at + 1, "");
      else if (isBlank(character)) this.at++;
      else if (character === "#") this.comment();
      else {
        const start = this.at;
        this.token();
        this.lastToken = start;
      }
    }
    return this.splices;
  }

  private token(): void {
    const { text, at } = this;
    const character = text[at];
    const inBrackets = this.open.length > 0;
    const isColon = this.endsKey(at);
    const isPunctuation = (character === "]" && inBrackets) || this.isPunctuation(at);
    if (!inBrackets && this.column(at) === this.parent && this.isValue()) this.insert(" ");
    if (isColon) this.colon();
    else if (this.isDocumentMarker(at)) this.documentMarker();
    else if (character === "[" || character === "{") this.openBracket();
    else if (character === "," && text[this.lastToken] === "{") this.replace(at + 1, " ");
    else if (isPunctuation) this.endEntry();
    else if (character === "-" && isBlank(text[at + 1])) this.dash();
    else if (character === '"' || character === "'") this.quoted();
    else if ("&*!".includes(character)) this.name();
    else if (character === "?" && isBlank(text[at + 1])) this.at++;
    else if (character === "%" && this.column(at) === 1) this.at = this.lineEnd(at);
    else if (!inBrackets && "|>".includes(character)) this.block();
    else this.plain();
    this.afterColon = isColon;
  }

  /** lineBreak joins two lines within brackets. */
  private lineBreak(): void {
    if (!this.anyIndentation) {
      this.at++;
      return;
    }
    if (this.text[this.at - 1] === "\r") this.at--;
    this.replace(this.text.indexOf("\n", this.at) + 1, " ");
  }

  /** tabs drops those between spaces and a key's value, and those that nothing follows. */
  private tabs(): void {
    const { text, at } = this;
    const tabs = matchAt(text, /\t+/y, at);
    const endLine = matchAt(text, /[ \t]*[#\r\n]/y, at) !== "";
    const areDropped = endLine || (this.afterColon && text[at - 1] === " ");
    this.replace(at + tabs.length, areDropped ? "" : tabs);
  }

  private comment(): void {
    this.replace(this.lineEnd(this.at), "");
  }

  /** isValue says whether the rest of the line is the value of the last key or dash. */
  private isValue(): boolean {
    const { text, at, lastToken } = this;
    const afterDash = text[lastToken] === "-" && isBlank(text[lastToken + 1]);
    if (!this.afterColon && !afterDash) return false;
    const rest = `${text.slice(at, this.lineEnd(at))} `;
    const isEntry = /:[ \t]|^-[ \t]/.test(rest) || this.isDocumentMarker(at);
    return /^[[{]/.test(rest) || !isEntry;
  }

  /** endsKey finds a key's colon. Within braces it needs no space, but http:// is no key. */
  private endsKey(at: number): boolean {
    if (this.text[at] !== ":") return false;
    const next = this.text[at + 1];
    return this.braces > 0 ? !this.afterColon && next !== "/" : isBlank(next);
  }

  private colon(): void {
    if (this.lastToken >= 0 && !this.open.length) this.parent = this.column(this.lastToken);
    this.at++;
    if (!isBlank(this.text[this.at])) this.insert(" ");
  }

  private documentMarker(): void {
    this.parent = 0;
    const endsNothing = this.lastToken < 0 && this.text[this.at] === ".";
    const end = this.at + "---".length;
    if (endsNothing) this.replace(end, "");
    else this.at = end;
  }

  private openBracket(): void {
    const character = this.text[this.at];
    this.open.push({ character, column: 0 });
    if (character === "{") this.braces++;
    this.at++;
  }

  /** endEntry passes a comma or a closing bracket, which ends the lists of dashes before it. */
  private endEntry(): void {
    while (this.open.at(-1)?.character === "-") {
      this.open.pop();
      this.insert("]");
    }
    const closed = this.text[this.at] === "," ? undefined : this.open.pop();
    if (closed?.character === "{") this.braces--;
    this.at++;
  }

  /** dash passes the start of a list's entry. Within brackets, the list gets brackets too. */
  private dash(): void {
    const column = this.column(this.at);
    const innermost = this.open.at(-1);
    if (!innermost) {
      this.parent = column;
      this.at++;
      return;
    }
    const goesOn = innermost.character === "-" && innermost.column === column;
    if (!goesOn) this.open.push({ character: "-", column });
    this.replace(this.at + 1, goesOn ? "," : "[");
  }

  private quoted(): void {
    const pattern = this.text[this.at] === '"' ? /"(?:[^"\\]+|\\.)*"?/sy : /'(?:[^']+|'')*'?/y;
    const written = matchAt(this.text, pattern, this.at);
    this.replace(this.at + written.length, this.indented(written));
  }

  /** name passes an anchor, an alias or a tag. */
  private name(): void {
    do this.at++;
    while (!isBlank(this.text[this.at]) && !this.isPunctuation(this.at));
  }

  /** block passes a text that begins with | or >, up to the first line that is indented less. */
  private block(): void {
    let next = this.at;
    do {
      this.at = this.lineEnd(next);
      next = this.skipBlanks(this.at);
    } while (this.continues(next));
  }

  /** plain quotes a text if the library would read it differently, and drops its tabs. */
  private plain(): void {
    const end = this.plainEnd();
    const written = this.text.slice(this.at, end);
    const text = this.indented(written.replace(/(\n[ \t]*)|\t/g, "$1"));
    const needsQuotes = /^[-?]$|^[%,]|[:\]}]/.test(written);
    this.replace(end, needsQuotes ? `'${text.replaceAll("'", "''")}'` : text);
  }

  /** indented indents the further lines of a text, which does not change its meaning. */
  private indented(text: string): string {
    return this.anyIndentation ? text.replaceAll("\n", `\n${" ".repeat(this.parent + 1)}`) : text;
  }

  /** plainEnd returns the offset after the last visible character of an unquoted text. */
  private plainEnd(): number {
    const { text } = this;
    for (let end = this.at + 1; ;) {
      const next = this.skipBlanks(end);
      const isComment = next > end && text[next] === "#";
      const ends = isComment || this.endsKey(next) || this.isPunctuation(next);
      if (ends || next === text.length) return end;
      if (next > end && text.slice(end, next).includes("\n")) {
        if (!this.continues(next)) return end;
        this.afterColon = false; // A colon on a later line means that a comma is missing.
      }
      end = next + 1;
    }
  }

  /** continues says whether a text goes on at the first visible character of a later line. */
  private continues(at: number): boolean {
    if (at === this.text.length || this.isDocumentMarker(at)) return false;
    const innermost = this.open.at(-1);
    return this.column(at) > (innermost?.column ?? this.parent);
  }

  /** isPunctuation finds commas and brackets within brackets. An unopened bracket is text. */
  private isPunctuation(at: number): boolean {
    const character = this.text[at];
    if (character === "]") return this.open.length > this.braces;
    if (character === "}") return this.braces > 0;
    return this.open.length > 0 && ",[{".includes(character);
  }

  private isDocumentMarker(at: number): boolean {
    const { text } = this;
    const isMarker = text.startsWith("---", at) || text.startsWith("...", at);
    return isMarker && this.column(at) === 1 && isBlank(text[at + 3]);
  }

  private column(at: number): number {
    const lineStart = at === 0 ? 0 : this.text.lastIndexOf("\n", at - 1) + 1;
    const isMarked = at > lineStart && this.text[lineStart] === byteOrderMark;
    return at - lineStart + (isMarked ? 0 : 1);
  }

  private skipBlanks(at: number): number {
    let end = at;
    while (end < this.text.length && isBlank(this.text[end])) end++;
    return end;
  }

  private lineEnd(at: number): number {
    const end = this.text.indexOf("\n", at);
    if (end < 0) return this.text.length;
    return this.text[end - 1] === "\r" ? end - 1 : end;
  }

  private insert(text: string): void {
    this.replace(this.at, text);
  }

  /** replace goes on to an offset, and gives the library another text for what lies before it. */
  private replace(end: number, text: string): void {
    if (text !== this.text.slice(this.at, end)) this.splices.push([this.at, end, text]);
    this.at = end;
  }
}
