// Writes new values in the manner of a file. Line breaks are "\n".
import type { Path } from "../answers";
import type { Node, Source } from "./source";
import { membersOf, type Value } from "./value";

/** unseen matches the characters that are written as escapes. */
const unseen = /[^\P{Z} ]|[\p{Cc}\p{Cs}\ufeff\ufffe\uffff]/gu;
const special = /^$|^[ ?:,[\]{}#&*!|>'"%@`~]|^-(?![\w.])|^\.\.\.|^null$|<<|: | #|[ :]$/i;
const maxWidth = 120;

export function scalar(text: string, inFlow: boolean, quote = ""): string {
  const escapes = text.search(unseen) >= 0;
  if (quote === "'" && !escapes) return `'${text.replaceAll("'", "''")}'`;
  if (quote !== '"' && !escapes && !special.test(text) && !(inFlow && /[,:[\]{}]/.test(text)))
    return text;
  return JSON.stringify(text).replace(
    unseen,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

export function flow(source: Source, value: Value, quote = ""): string {
  if (value === null || typeof value === "string")
    return value === null ? "null" : scalar(value, true, quote);
  if (Array.isArray(value)) return `[${value.map((item) => flow(source, item)).join(", ")}]`;
  const inner = membersOf(value).map(
    ([key, below]) => `${scalar(key, true)}: ${flow(source, below)}`,
  );
  const pad =
    inner.length && /^[^#{]*\{(.)/m.exec(source.plain.slice(0, 5000))?.[1] === " " ? " " : "";
  return `{${pad}${inner.join(", ")}${pad}}`;
}

/** indentation is how much deeper than its key the file has its first block mapping, or its first block list. */
export function indentation(source: Source, list: boolean): number {
  const found = (list ? /^( *)\w+:\r?\n( *)- /m : /^( *)\w+:\r?\n(\1 +)\w/m).exec(source.plain);
  return found
    ? Math.max(found[2].length - found[1].length, 0)
    : list
      ? indentation(source, false)
      : 2;
}

const isScript = (value: Value): boolean =>
  typeof value === "string" ? /\n./.test(value) : membersOf(value).some(([, v]) => isScript(v));

function isBlock(source: Source, value: Value, path: Path, like?: Node): boolean {
  if (!membersOf(value).length) return false;
  if (isScript(value)) return true;
  if (like?.members().length) return like.style === "block";
  const nested = membersOf(value).some(([, below]) => membersOf(below).length);
  if (path.length <= 1) return nested || (!Array.isArray(value) && path[0] !== "space");
  if (path[0] === "templates" && (path.length === 2 || (path.length === 3 && nested))) return true;
  return nested && flow(source, value).length > maxWidth;
}

/** block writes what follows the colon or the dash of a member that starts at a column. like is a value whose style it takes. */
export function block(
  source: Source,
  value: Value,
  path: Path,
  column: number,
  like?: Node,
): string {
  const item = typeof path.at(-1) === "number";
  const deeper =
    column +
    (item
      ? Math.max(like ? like.from - like.start : 2, 2)
      : indentation(source, Array.isArray(value)));
  if (typeof value === "string") {
    const [body, folded] = [value.replace(/\n$/, ""), like?.style === ">" && !isScript(value)];
    const possible = !/^\s|^$| \n|\s$/.test(body) && body.replaceAll("\n", "").search(unseen) < 0;
    if (!possible || !(isScript(value) || folded || like?.style === "|"))
      return ` ${scalar(value, false, like?.style)}`;
    const margin =
      (like && /[|>]/.test(like.style) && source.match(/ +/y, source.nextLine(like.from))) ||
      " ".repeat(deeper);
    return ` ${folded ? ">" : "|"}${body === value ? "-" : ""}\n${body.replace(/^(?=.)/gm, margin)}`;
  }
  if (!isBlock(source, value, path, like)) return ` ${flow(source, value)}`;
  const lines = membersOf(value).map(([name, below]) => {
    const key = Array.isArray(value) ? Number(name) : name;
    const model = like?.members().find((member) => member.key === key || typeof key === "number");
    return `\n${member(source, below, [...path, key], deeper, model)}`;
  });
  return item ? lines.join("").slice(column + 2) : lines.join("");
}

/** member writes a key or a dash with its value. */
export function member(
  source: Source,
  value: Value,
  path: Path,
  column: number,
  like?: Node,
): string {
  const key = path[path.length - 1];
  const model = typeof like?.value === "string" ? undefined : like;
  return `${" ".repeat(column)}${typeof key === "number" ? "-" : `${scalar(key, false)}:`}${block(source, value, path, column, model)}`;
}
