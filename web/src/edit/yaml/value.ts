// What a YAML file means, and what edits do to that meaning.
import type { Path, Value } from "../answers";
import { commonParts } from "./diff";

export type { Value };
export type Mapping = { [key: string]: Value };

/** Change edits a value. Set and append make missing parents, and insert goes before an index. */
export type Change =
  | { set: Path; to: Value }
  | { remove: Path }
  | { append: Path; value: Value }
  | { insert: Path; value: Value }
  | { rename: Path; to: string };

export function isMapping(value?: Value): value is Mapping {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** membersOf returns the keys and values of a mapping, or the indexes and items of a list. */
export function membersOf(value?: Value): [string, Value][] {
  return value && typeof value === "object" ? Object.entries(value) : [];
}

export function pathOf(change: Change): Path {
  if ("set" in change) return change.set;
  if ("remove" in change) return change.remove;
  if ("append" in change) return change.append;
  if ("insert" in change) return change.insert;
  return change.rename;
}

export function valueAt(root: Value | undefined, path: Path): Value | undefined {
  let value = root;
  for (const key of path) {
    if (!value || typeof value !== "object" || !Object.hasOwn(value, key)) return undefined;
    value = (value as Mapping)[key];
  }
  return value;
}

/** same says whether two values are equal, whatever the order of their keys. */
export function same(a?: Value, b?: Value): boolean {
  if (a === b) return true;
  if (Array.isArray(a) && Array.isArray(b)) {
    return a.length === b.length && a.every((item, i) => same(item, b[i]));
  }
  if (!isMapping(a) || !isMapping(b)) return false;
  const keys = Object.keys(a);
  if (keys.length !== Object.keys(b).length) return false;
  return keys.every((key) => same(a[key], valueAt(b, [key])));
}

/** changed returns a value after a change. The value lies at some depth of the change's path. */
export function changed(value: Value | undefined, change: Change, depth = 0): Value {
  const path = pathOf(change);
  if (depth === path.length) {
    if ("set" in change) return change.to;
    const list = value ?? [];
    if ("append" in change && Array.isArray(list)) return [...list, change.value];
    throw noPlaceFor(path);
  }
  const key = path[depth];
  if (typeof key === "number") return changedList(value ?? [], key, change, depth);
  return changedMapping(value ?? {}, key, change, depth);
}

function changedList(list: Value, index: number, change: Change, depth: number): Value[] {
  const path = pathOf(change);
  if (!Array.isArray(list)) throw noPlaceFor(path);
  const isLastStep = depth === path.length - 1;
  if (isLastStep && "remove" in change) return list.toSpliced(index, 1);
  if (isLastStep && "insert" in change) return list.toSpliced(index, 0, change.value);
  if (index < 0 || index > list.length) throw noPlaceFor(path);
  return list.toSpliced(index, 1, changed(list[index], change, depth + 1));
}

function changedMapping(mapping: Value, key: string, change: Change, depth: number): Mapping {
  const path = pathOf(change);
  if (!isMapping(mapping)) throw noPlaceFor(path);
  const isLastStep = depth === path.length - 1;
  if (isLastStep && "remove" in change) {
    return Object.fromEntries(membersOf(mapping).filter(([name]) => name !== key));
  }
  if (isLastStep && "rename" in change) return withKeyRenamed(mapping, key, change.to);
  return { ...mapping, [key]: changed(valueAt(mapping, [key]), change, depth + 1) };
}

function withKeyRenamed(mapping: Mapping, from: string, to: string): Mapping {
  if (to !== from && Object.hasOwn(mapping, to)) throw new Error(`The name "${to}" is in use.`);
  const members = membersOf(mapping).map(([key, value]) => [key === from ? to : key, value]);
  return Object.fromEntries(members);
}

function noPlaceFor(path: Path): Error {
  return new Error(`The file has no place for ${path.join(".")}.`);
}

/** differences returns the smallest changes that turn the value at a path into another. */
export function differences(from: Value | undefined, to: Value, path: Path): Change[] {
  if (same(from, to)) return [];
  if (isMapping(from) && isMapping(to) && membersOf(from).length) {
    return mappingDifferences(from, to, path);
  }
  if (Array.isArray(from) && Array.isArray(to) && from.length) {
    return listDifferences(from, to, path);
  }
  return [{ set: path, to }];
}

function mappingDifferences(from: Mapping, to: Mapping, path: Path): Change[] {
  const changes = membersOf(to).flatMap(([key, value]) =>
    differences(valueAt(from, [key]), value, [...path, key]),
  );
  for (const key of Object.keys(from)) {
    if (!Object.hasOwn(to, key)) changes.push({ remove: [...path, key] });
  }
  return changes;
}

/**
 * listDifferences leaves alone the items that both lists have, so that each keeps its comments.
 * It goes from the end to the beginning, so that no change shifts the index of a later change.
 */
function listDifferences(from: Value[], to: Value[], path: Path): Change[] {
  const changes: Change[][] = [];
  let oldEnd = from.length;
  let newEnd = to.length;
  for (const [oldIndex, newIndex] of [...keptItems(from, to).toReversed(), [-1, -1]]) {
    const oldItems = from.slice(oldIndex + 1, oldEnd);
    const newItems = to.slice(newIndex + 1, newEnd);
    changes.push(stretchDifferences(oldItems, newItems, path, oldIndex + 1));
    oldEnd = oldIndex;
    newEnd = newIndex;
  }
  return changes.flat();
}

/** keptItems returns the old and new indexes of the items that stay, in their order. */
function keptItems(from: Value[], to: Value[]): [number, number][] {
  // In a position, a number is known by its place: the same number elsewhere is a coincidence.
  const isPosition = from.length === to.length && from.length <= 3 && from.every(isQuantity);
  if (isPosition) return [];
  const textsOf = (items: Value[]): string[] => items.map((item) => JSON.stringify(item));
  return commonParts(textsOf(from), textsOf(to));
}

function isQuantity(value: Value): boolean {
  return typeof value === "string" && /^[-+.\d]/.test(value);
}

/** stretchDifferences pairs the items of a stretch of a list, which begins at an index. */
function stretchDifferences(from: Value[], to: Value[], list: Path, first: number): Change[] {
  const paired = Math.min(from.length, to.length);
  const changes = to
    .slice(0, paired)
    .flatMap((item, i) => differences(from[i], item, [...list, first + i]));
  for (let i = to.length - 1; i >= paired; i--) {
    changes.push({ insert: [...list, first + paired], value: to[i] });
  }
  for (let i = from.length - 1; i >= paired; i--) {
    changes.push({ remove: [...list, first + i] });
  }
  return changes;
}
