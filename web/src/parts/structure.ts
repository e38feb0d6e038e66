// Finds the structure in the text that the engine writes for a field, such as "[{Job:1 Size:2.5}]".
import type { Field } from "../answers";

/** Structure is a list, whose items have no names, a struct or a map. rest tells of those left out. */
export interface Structure { items: Field[]; rest: string }

/** structureOf takes a value apart by one level, or returns nothing if it is plain. */
export function structureOf({ value, unit }: Field): Structure | undefined {
  const [, open, inner, end] = value.match(/^(\[|\{|map\[)(.*)([\]}…])$/s) ?? [];
  if (!open) return undefined;
  const more = inner.match(/ (and \d+ more)$/);
  const words = split(inner.slice(0, more?.index), end === "…");
  if (!words) return undefined;
  const items: Field[] = [];
  for (const word of words) {
    const name = open === "[" ? "" : word.match(open === "{" ? /^[\p{L}_][\p{L}\p{N}_]*(?=:)/u : /^[^:[{]+(?=:)/)?.[0];
    if (name !== undefined) items.push({ name, value: word.slice(name ? name.length + 1 : 0), unit });
    else if (items.length && open === "{") items[items.length - 1].value += ` ${word}`;
    else return undefined;
  }
  for (const item of items) if (item.value && Number.isFinite(Number(item.value))) item.number = Number(item.value);
  // Texts have no quotes, so nothing tells where one of a list ends.
  if (open === "[" && !items.every((item) => /^([-+]?\d|[[{]|map\[|(true|false|never|NaN|[-+]Inf)$)/.test(item.value))) return undefined;
  return { items: items.filter((item) => item.name !== "_"), rest: end === "…" ? "and more" : (more?.[1] ?? "") };
}

/** split cuts at the spaces outside brackets. Of a clipped text it drops the last, broken part. */
function split(text: string, clipped: boolean): string[] | undefined {
  const words = [""];
  let depth = 0;
  for (const letter of text) {
    if ("[{".includes(letter)) depth++;
    else if ("]}".includes(letter) && --depth < 0) return undefined;
    if (letter === " " && !depth) words.push("");
    else words[words.length - 1] += letter;
  }
  if (clipped) return words.length > 1 ? words.slice(0, -1) : undefined;
  return depth ? undefined : text ? words : [];
}

/** foldRefs makes one field of the three of each sim.Ref, as view/describer.go does for changes. */
export function foldRefs(fields: Field[]): Field[] {
  const folded: Field[] = [];
  for (let i = 0; i < fields.length; i++) {
    const [at, key, serial] = fields.slice(i, i + 3);
    const prefix = at.name.match(/^(.*\.|)At$/)?.[1];
    if (prefix !== undefined && key?.name === `${prefix}Key` && serial?.name === `${prefix}Seq`) {
      folded.push({ name: prefix.slice(0, -1), value: key.value === "0" && serial.value === "0" ? "no event" : `event at ${at.value}` });
      i += 2;
    } else folded.push(at);
  }
  return folded;
}
