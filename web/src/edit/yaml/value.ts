// What a YAML file means, and what edits do to that meaning.
import type { Path } from "../answers";

/** Value has the text of each scalar. Values are shared, so they are never changed in place. */
export type Value = string | Value[] | Mapping | null;
export type Mapping = { [key: string]: Value };

/** Change is an edit of the meaning. Set and append make missing parents, and insert goes before an index. */
export type Change =
  | { set: Path; to: Value }
  | { remove: Path }
  | { append: Path; value: Value }
  | { insert: Path; value: Value }
  | { rename: Path; to: string };

export const isMapping = (value?: Value): value is Mapping =>
  typeof value === "object" && value !== null && !Array.isArray(value);
export const membersOf = (value?: Value): [string, Value][] =>
  value && typeof value === "object" ? Object.entries(value) : [];
export const pathOf = (c: Change): Path =>
  "set" in c
    ? c.set
    : "remove" in c
      ? c.remove
      : "append" in c
        ? c.append
        : "insert" in c
          ? c.insert
          : c.rename;

export function valueAt(value: Value | undefined, path: Path): Value | undefined {
  for (const key of path)
    value =
      value && typeof value === "object" && Object.hasOwn(value, key)
        ? (value as Mapping)[key]
        : undefined;
  return value;
}

/** same ignores the order of keys. */
export function same(a?: Value, b?: Value): boolean {
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, i) => same(item, b[i]));
  if (a === b || !isMapping(a) || !isMapping(b)) return a === b;
  return (
    Object.keys(a).length === Object.keys(b).length &&
    Object.keys(a).every((key) => same(a[key], valueAt(b, [key])))
  );
}

/** changed returns the value after a change, whose path leads on from the given depth. */
export function changed(value: Value | undefined, change: Change, depth = 0): Value {
  const path = pathOf(change);
  const [key, last] = [path[depth], depth === path.length - 1];
  if (key === undefined && "set" in change) return change.to;
  const parent = value ?? (typeof key === "string" ? {} : []);
  if (Array.isArray(parent) && typeof key !== "string") {
    if (key === undefined && "append" in change) return [...parent, change.value];
    if (last && "remove" in change) return parent.toSpliced(key, 1);
    if (last && "insert" in change) return parent.toSpliced(key, 0, change.value);
    if (key >= 0 && key <= parent.length)
      return parent.toSpliced(key, 1, changed(parent[key], change, depth + 1));
  } else if (isMapping(parent) && typeof key === "string") {
    if (last && "remove" in change)
      return Object.fromEntries(membersOf(parent).filter(([name]) => name !== key));
    if (!last || !("rename" in change))
      return { ...parent, [key]: changed(valueAt(parent, [key]), change, depth + 1) };
    if (change.to !== key && Object.hasOwn(parent, change.to))
      throw new Error(`The name "${change.to}" is in use.`);
    return Object.fromEntries(
      membersOf(parent).map(([name, below]) => [name === key ? change.to : name, below]),
    );
  }
  throw new Error(`The file has no place for ${path.join(".")}.`);
}

/** differences returns the smallest changes that turn one value into another. */
export function differences(from: Value | undefined, to: Value, path: Path): Change[] {
  if (same(from, to)) return [];
  if (isMapping(from) && isMapping(to) && membersOf(from).length) {
    const removed = Object.keys(from).flatMap((key) =>
      Object.hasOwn(to, key) ? [] : [{ remove: [...path, key] }],
    );
    return [
      ...membersOf(to).flatMap(([key, below]) =>
        differences(valueAt(from, [key]), below, [...path, key]),
      ),
      ...removed,
    ];
  }
  if (!Array.isArray(from) || !Array.isArray(to) || !from.length) return [{ set: path, to }];
  let [had, has] = [from.length, to.length];
  while (had && has && same(from[had - 1], to[has - 1])) [had, has] = [had - 1, has - 1];
  const paired = Math.min(had, has);
  const inserted = to.slice(paired, has).map((value) => ({ insert: [...path, paired], value }));
  const removed = from.slice(paired, had).map((_, i) => ({ remove: [...path, had - 1 - i] }));
  return [
    ...to.slice(0, paired).flatMap((item, i) => differences(from[i], item, [...path, i])),
    ...inserted.reverse(),
    ...removed,
  ];
}
