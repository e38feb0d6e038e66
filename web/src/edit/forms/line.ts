// Values and names as the forms write them on one line.
import { flow } from "../yaml/print";
import { Source } from "../yaml/source";
import { membersOf, same, type Value } from "../yaml/value";

export function unique<T>(items: T[]): T[] {
  return [...new Set(items)];
}

/** texts returns a single value, or the single values of a list. */
export function texts(value?: Value): string[] {
  return [value].flat().filter((item) => typeof item === "string");
}

export function sentence(text = ""): string {
  return text.replace(/^\p{Ll}/u, (first) => first.toUpperCase());
}

export function labelOf(step: string | number = ""): string {
  return typeof step === "number" ? `No. ${step + 1}` : step;
}

/** itemsOf splits a line at its commas, unless the line has brackets. */
export function itemsOf(line: string): string[] {
  const hasBrackets = /[([{]/.test(line);
  return hasBrackets ? [line] : line.split(/\s*,\s*/).filter(Boolean);
}

/** lineOf writes a value on one line, and a plain list without its brackets. */
export function lineOf(value?: Value): string {
  if (!value || typeof value === "string") return value ?? "";
  const plain = texts(value).join(", ");
  return same(itemsOf(plain), value) ? plain : flow(new Source(""), value);
}

/** toggled adds a name to a list, or takes the name out. */
export function toggled(line: string, name: string): string {
  const items = itemsOf(line);
  const others = items.filter((item) => item !== name);
  return (items.includes(name) ? others : [...items, name]).join(", ");
}

/** facts sums a mapping up by its single values. */
export function facts(value: Value | undefined, except: string): string[] {
  return membersOf(value)
    .filter(([key, fact]) => key !== except && typeof fact === "string")
    .map(([key, fact]) => `${key} ${fact}`);
}

export function freeName(name: string, taken: string[]): string {
  let free = name;
  for (let n = 2; taken.includes(free); n++) free = name + n;
  return free;
}

const number = /^[-+]?\d*\.?\d+\.?(?:e[-+]?\d+)?/i;
/** unit matches what follows the number in "5 km", "9 m/s2", "5 1/h" or "5 miles per hour". */
const unit = /^(?: 1\/| *\/?)[\p{L}°%]+[\d²³]?(?:[/ ]\p{L}+[\d²³]?){0,3}$/u;

export function isBareNumber(text: string): boolean {
  return number.exec(text)?.[0] === text;
}

/** suffixOf returns the unit of a number with the space before the unit, or nothing. */
export function suffixOf(text = ""): string | undefined {
  const rest = text.replace(number, "");
  return rest !== text && unit.test(rest) ? rest : undefined;
}

/** unitIn returns the unit of a number, or of the first number of a list. */
export function unitIn(value?: Value): string | undefined {
  return suffixOf(texts(value)[0])?.trim();
}
