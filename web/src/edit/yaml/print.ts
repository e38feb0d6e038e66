// Writes new values in the manner of a file. Line breaks are "\n". The parameter "like" is a node of
// the file whose style the new value takes.
import type { Path } from "../answers";
import { isBlockScalar, type Node } from "./node";
import type { Source } from "./source";
import { membersOf, type Value } from "./value";

/** invisible matches the characters that are written as escapes. */
const invisible = /[^\P{Z} ]|[\p{Cc}\p{Cs}\ufeff\ufffe\uffff]/gu;
/** special matches the texts that YAML would take for something else if they had no quotes. */
const special = /^$|^[ ?:,[\]{}#&*!|>'"%@`~]|^-(?![\w.])|^\.\.\.|^null$|<<|: | #|[ :]$/i;
const specialInFlow = /[,:[\]{}]/;
const maxFlowWidth = 120;
export const dashWidth = "- ".length;

const needsEscapes = (text: string): boolean => text.search(invisible) >= 0;

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/** scalar writes a text on one line, with the given quotation mark if that is possible. */
export function scalar(text: string, inFlow: boolean, quote = ""): string {
  if (needsEscapes(text)) return JSON.stringify(text).replace(invisible, escaped);
  if (quote === "'") return `'${text.replaceAll("'", "''")}'`;
  const needsQuotes = special.test(text) || (inFlow && specialInFlow.test(text));
  return needsQuotes || quote === '"' ? JSON.stringify(text) : text;
}

/** flow writes a value on one line, with brackets and braces. */
export function flow(source: Source, value: Value, quote = ""): string {
  if (value === null) return "null";
  if (typeof value === "string") return scalar(value, true, quote);
  if (Array.isArray(value)) return `[${value.map((item) => flow(source, item)).join(", ")}]`;
  const members = membersOf(value).map(([key, below]) => flowMember(source, key, below));
  const padding = members.length && padsBraces(source) ? " " : "";
  return `{${padding}${members.join(", ")}${padding}}`;
}

/** flowMember writes a key with its value, or an item of a list, on one line. */
export function flowMember(source: Source, key: string | number, value: Value): string {
  const text = flow(source, value);
  return typeof key === "number" ? text : `${scalar(key, true)}: ${text}`;
}

function padsBraces(source: Source): boolean {
  const afterFirstBrace = /^[^#{]*\{(.)/m.exec(source.plain.slice(0, 5000))?.[1];
  return afterFirstBrace === " ";
}

/** indentation returns how much deeper than its key the file's first block list or mapping is. */
export function indentation(source: Source, ofList: boolean): number {
  const list = ofList ? /^( *)\w+:\r?\n( *)- /m.exec(source.plain) : null;
  const found = list ?? /^( *)\w+:\r?\n(\1 +)\w/m.exec(source.plain);
  if (!found) return 2;
  const [, outer, inner] = found;
  return Math.max(inner.length - outer.length, 0);
}

function hasSeveralLines(value: Value): boolean {
  if (typeof value === "string") return /\n./.test(value);
  return membersOf(value).some(([, below]) => hasSeveralLines(below));
}

/** suitsBlock says whether each member of a collection should get a line of its own. */
function suitsBlock(source: Source, value: Value, path: Path, like?: Node): boolean {
  if (!membersOf(value).length) return false;
  if (hasSeveralLines(value)) return true;
  if (like?.members().length) return like.style === "block";
  const nested = membersOf(value).some(([, below]) => membersOf(below).length > 0);
  if (path.length <= 1) return nested || (!Array.isArray(value) && path[0] !== "space");
  if (path[0] === "templates" && path.length === 2) return true;
  if (path[0] === "templates" && path.length === 3) return nested;
  return nested && flow(source, value).length > maxFlowWidth;
}

/** block writes what follows the colon or the dash of a member that starts at a column. */
export function block(
  source: Source,
  value: Value,
  path: Path,
  column: number,
  like?: Node,
): string {
  const isItem = typeof path.at(-1) === "number";
  const itemIndentation = like ? Math.max(like.from - like.start, dashWidth) : dashWidth;
  const deeper = column + (isItem ? itemIndentation : indentation(source, Array.isArray(value)));
  if (typeof value === "string") return ` ${textInBlock(source, value, deeper, like)}`;
  if (!suitsBlock(source, value, path, like)) return ` ${flow(source, value)}`;

  const models = like?.members() ?? [];
  const lines = membersOf(value).map(([name, below]) => {
    const key = Array.isArray(value) ? Number(name) : name;
    const model = Array.isArray(value) ? models[0] : models.find((other) => other.key === key);
    return member(source, below, [...path, key], deeper, model);
  });
  const text = lines.join("\n");
  // The first member of an item shares the line of the dash.
  return isItem ? text.slice(column + 1) : `\n${text}`;
}

/** textInBlock writes a text on one line, or as a block scalar whose lines start at a column. */
function textInBlock(source: Source, text: string, column: number, like?: Node): string {
  const body = text.replace(/\n$/, "");
  const wasBlock = like !== undefined && isBlockScalar(like);
  const wantsBlock = wasBlock || hasSeveralLines(text);
  const fitsBlock = !/^\s|^$| \n|\s$/.test(body) && !needsEscapes(body.replaceAll("\n", ""));
  if (!wantsBlock || !fitsBlock) return scalar(text, false, like?.style);

  const indicator = like?.style === ">" && !hasSeveralLines(text) ? ">" : "|";
  const chomping = body === text ? "-" : "";
  const oldMargin = wasBlock ? source.match(/ +/y, source.nextLine(like.from)) : "";
  const lines = body.replace(/^(?=.)/gm, oldMargin || " ".repeat(column));
  return `${indicator}${chomping}\n${lines}`;
}

/** member writes a key or a dash at a column, with its value. */
export function member(
  source: Source,
  value: Value,
  path: Path,
  column: number,
  like?: Node,
): string {
  const key = path[path.length - 1];
  const head = typeof key === "number" ? "-" : `${scalar(key, false)}:`;
  const model = typeof like?.value === "string" ? undefined : like;
  return " ".repeat(column) + head + block(source, value, path, column, model);
}
