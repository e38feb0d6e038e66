// Carries the page's changes over to a text that somebody else has changed too.
import type { Path } from "../answers";
import { diff, joined } from "./diff";
import { follower } from "./follow";
import { Source } from "./source";
import { differences, pathOf } from "./value";

/**
 * merged applies the change from base to ours to their text. It returns nothing if both sides have
 * changed the same words, or if our change would mean something else in their text.
 */
export function merged(base: string, ours: string, theirs: Source): Source | undefined {
  if (base === theirs.text || ours === theirs.text) return new Source(ours, theirs);
  if (theirs.broken) return undefined;
  const splices = [...diff(base, theirs.text), ...diff(base, ours)];
  const text = joined(base, splices);
  // Equal insertions do not overlap. They arise when a stale save has undone the step already.
  const isRepeated = new Set(splices.map(String)).size < splices.length;
  if (text === undefined || isRepeated) return undefined;
  const result = new Source(text, theirs);
  if (result.broken) return undefined;
  // Items can have equal lines, so the text alone could carry a change to another item.
  const old = new Source(base, theirs);
  const follow = follower(old.root.value, theirs.root.value);
  const intended = meaningOfChange(old, new Source(ours, theirs), follow);
  return meaningOfChange(theirs, result, (path) => path) === intended ? result : undefined;
}

/** meaningOfChange describes a change, with the paths that follow makes of the change's paths. */
function meaningOfChange(
  before: Source,
  after: Source,
  follow: (path: Path) => Path | undefined,
): string {
  const described = differences(before.root.value, after.root.value, []).map((change) => {
    if ("insert" in change) return { ...change, insert: follow(change.insert.slice(0, -1)) };
    if ("set" in change) return { ...change, set: follow(change.set) };
    return { remove: follow(pathOf(change)) };
  });
  return JSON.stringify(described);
}
