// Finds values again after a change of the file, which may have shifted the items of lists.
import type { Path } from "../answers";
import { isMapping, same, type Value, valueAt } from "./value";

/** Matches maps the indexes of a list before a change to the indexes after it. */
type Matches = Map<number, number>;

/** followed returns where a path leads after a change, or nothing if its owner is gone. */
export function followed(path: Path, before?: Value, after?: Value): Path | undefined {
  return follower(before, after)(path);
}

/** allFollowed follows many paths, and leaves out those whose owners are gone. */
export function allFollowed(paths: Path[], before?: Value, after?: Value): Path[] {
  return paths.map(follower(before, after)).filter((path) => path !== undefined);
}

/** follower returns a function like followed, which compares each list only once. */
export function follower(before?: Value, after?: Value): (path: Path) => Path | undefined {
  if (before === after) return (path) => path;
  const matchesByList = new Map<string, Matches>();
  return (path) => {
    const found: (string | number)[] = [];
    for (const [depth, step] of path.entries()) {
      const oldParent = valueAt(before, path.slice(0, depth));
      const newParent = valueAt(after, found);
      if (typeof step === "number" && Array.isArray(oldParent) && step < oldParent.length) {
        if (!Array.isArray(newParent)) return undefined;
        const list = JSON.stringify(found);
        const matches = matchesByList.get(list) ?? matchItems(oldParent, newParent);
        matchesByList.set(list, matches);
        const index = matches.get(step);
        if (index === undefined) return undefined;
        found.push(index);
      } else {
        // A missing section can be made again, but not a missing template or shape.
        const ownerIsGone = depth >= 2 && oldParent !== undefined && newParent === undefined;
        if (ownerIsGone) return undefined;
        found.push(step);
      }
    }
    return found;
  };
}

/** matchItems recognises items by their value, then by their name, and then by their neighbours. */
function matchItems(before: Value[], after: Value[]): Matches {
  const matches: Matches = new Map();
  if (before.length === after.length) {
    for (const [index, item] of before.entries()) {
      if (same(item, after[index])) matches.set(index, index);
    }
  }
  matchBy((item) => JSON.stringify(item), before, after, matches);
  matchBy((item) => valueAt(item, ["name"]), before, after, matches);
  matchEditedInPlace(before, after, matches);
  return matches;
}

/** matchBy pairs the unmatched items that have the same identity, in their order. */
function matchBy(
  identify: (item: Value) => Value | undefined,
  before: Value[],
  after: Value[],
  matches: Matches,
): void {
  const taken = new Set(matches.values());
  const candidates = new Map<Value | undefined, number[]>();
  for (const [index, item] of after.entries()) {
    const identity = taken.has(index) ? undefined : identify(item);
    if (!identity) continue;
    const indexes = candidates.get(identity) ?? [];
    indexes.push(index);
    candidates.set(identity, indexes);
  }
  for (const [index, item] of before.entries()) {
    if (matches.has(index)) continue;
    const match = candidates.get(identify(item))?.shift();
    if (match !== undefined) matches.set(index, match);
  }
}

/** matchEditedInPlace pairs similar items in each unmatched stretch that has kept its length. */
function matchEditedInPlace(before: Value[], after: Value[], matches: Matches): void {
  const taken = new Set(matches.values());
  let oldStart = 0;
  let newStart = 0;
  for (let oldEnd = 0; oldEnd <= before.length; oldEnd++) {
    const newEnd = oldEnd === before.length ? after.length : matches.get(oldEnd);
    if (newEnd === undefined) continue;
    if (oldEnd - oldStart === newEnd - newStart) {
      for (let index = oldStart; index < oldEnd; index++) {
        const match = newStart + index - oldStart;
        if (!taken.has(match) && similar(before[index], after[match])) matches.set(index, match);
      }
    }
    oldStart = oldEnd + 1;
    newStart = newEnd + 1;
  }
}

/** similar says whether one edit in a form or on the map could have turned a into b. */
function similar(a: Value, b: Value): boolean {
  if (!isMapping(a) || !isMapping(b)) return true;
  const differing = Object.keys({ ...a, ...b }).filter((key) => !same(a[key], b[key]));
  return differing.length <= 1;
}
