// The edits that the map makes. Each is one step of undo.
import type { Point } from "../../map/outlines";
import type { Projection } from "../../map/projection";
import type { Path } from "../answers";
import type { Edit, Value } from "../draft";
import { mustBeMended } from "../yaml/edit";
import { isMapping, same } from "../yaml/value";
import type { Board } from "./board";
import { type Item, onePerEntry } from "./layout";
import { Writer } from "./writer";

/** Original is an item as it was before it was moved or copied. An included item has no value. */
export interface Original {
  item: Item;
  points: Point[];
  value?: Value;
}

/** Addition is a new platform or shape. Its name gets a number that makes it unique. */
interface Addition {
  section: string;
  name: string;
  value: Value;
}

type Movement = (points: Point[]) => Point[];

/** copyPixels is how far a copy lies to the right of its original, and how far below it. */
const copyPixels = 24;

export function shifted(points: Point[], [east, north]: Point): Point[] {
  return points.map(([x, y]) => [x + east, y + north]);
}

/** originals returns the selected items as they are now. */
export function originals({ selected, editor }: Board): Original[] {
  return selected.map((item) => ({
    item,
    points: item.points,
    value: editor.draft.get(item.path),
  }));
}

const isIncluded = "This comes from an included file. Change it there.";
export const hasChanged = "Nothing was moved, because the file has just changed there.";

/** isRefused says that the map cannot edit the file. The map then shows why. */
function isRefused({ editor }: Board): boolean {
  const { broken } = editor.draft;
  if (broken) editor.changed(mustBeMended(broken).message);
  return broken !== "" || editor.unmappable;
}

/**
 * move shows items at other points, and writes the points to the file unless this is a trial.
 * If they cannot be written, the items stay where they were, and a note says why.
 */
export function move(board: Board, moved: Original[], movement: Movement, trial = false): void {
  if (isRefused(board)) return;
  const { editor } = board;
  const writer = new Writer(board);
  const movable = moved.filter(({ points }) => points.length > 0);
  board.keepLook();
  for (const { item, points } of movable) board.preview(item, movement(points));
  try {
    const edits = new Map<string, Edit>();
    for (const { item, points } of moved) {
      if (edits.has(item.key)) continue;
      const old = editor.draft.get(item.path);
      if (old === undefined) throw new Error(isIncluded);
      // The points of a shape are matched with those of the file by their indexes.
      if (!item.platform && !same(item.value, old)) throw new Error(hasChanged);
      const value = writer.value(item.form, item.points, old, points);
      edits.set(item.key, { set: item.path, to: value });
    }
    if (trial || !editor.draft.apply(...edits.values())) return;
    for (const { item } of moved) item.value = editor.draft.get(item.path);
    editor.changed(writer.note);
  } catch (error) {
    for (const { item, points } of movable) board.preview(item, points);
    editor.changed((error as Error).message);
  }
}

/** add writes new platforms and shapes, after any edits that they need, and selects them. */
export function add(board: Board, additions: Addition[], preparations: Edit[] = []): void {
  if (!additions.length || isRefused(board)) return;
  const taken = namesInUse(board);
  const edits = [...preparations];
  const paths: Path[] = [];
  let nextEntry = board.entryCount;
  for (const { section, name: wanted, value } of additions) {
    const name = numbered(wanted, taken);
    taken.add(name);
    if (section === "platforms") {
      const entry = isMapping(value) && "name" in value ? { ...value, name } : value;
      edits.push({ append: [section], value: entry });
      paths.push([section, nextEntry]);
      nextEntry++;
    } else {
      edits.push({ set: [section, name], to: value });
      paths.push([section, name]);
    }
  }
  board.keepLook();
  if (board.editor.draft.apply(...edits)) board.editor.select(paths);
}

/** namesInUse asks the draft as well as the survey, which may lack the latest additions. */
function namesInUse({ editor, platforms, shapes, entryCount }: Board): Set<string> {
  const sections = ["places", "areas", "routes", "templates"];
  const names = new Set(sections.flatMap((section) => editor.draft.keys([section])));
  for (const { name } of [...platforms, ...shapes]) names.add(name);
  for (let i = 0; i < entryCount; i++) {
    const name = editor.draft.get(["platforms", i, "name"]);
    if (typeof name === "string") names.add(name);
  }
  return names;
}

/** numbered gives a name a number at its end, and counts up until the name is free. */
function numbered(wanted: string, taken: Set<string>): string {
  if (!wanted) return "";
  let name = /\d$/.test(wanted) ? wanted : `${wanted}1`;
  while (taken.has(name)) name = name.replace(/\d{1,9}$/, (digits) => String(Number(digits) + 1));
  return name;
}

/** paste adds copies, with the first at a pixel, or else each beside its original. */
export function paste(board: Board, copies: Original[] = originals(board), at?: Point): void {
  if (isRefused(board)) return;
  const offset = pasteOffset(board.projection, copies[0]?.points[0], at);
  const entries = new Set(onePerEntry(copies.map(({ item }) => item)));
  const writer = new Writer(board);
  const additions: Addition[] = [];
  let note = copies.some(({ value }) => !value) ? isIncluded : "";
  for (const { item, points, value } of copies) {
    if (!value || !entries.has(item)) continue;
    const addition: Addition = { section: String(item.path[0]), name: item.name, value };
    try {
      addition.value = writer.value(item.form, shifted(points, offset), value, points);
    } catch (error) {
      note = `The copy has the position of its original. ${(error as Error).message}`;
    }
    additions.push(addition);
  }
  add(board, additions);
  board.editor.changed(note);
}

function pasteOffset(p: Projection, from?: Point, pixel?: Point): Point {
  if (!from || !pixel) return [copyPixels / p.kx, -copyPixels / p.ky];
  const [x, y] = p.unproject(...pixel);
  return [x - from[0], y - from[1]];
}

/** remove deletes the selection. */
export function remove(board: Board): void {
  const { editor } = board;
  const paths = onePerEntry(board.selected).map(({ path }) => path);
  if (!paths.length || isRefused(board)) return;
  if (paths.some((path) => editor.draft.get(path) === undefined)) {
    editor.changed(isIncluded);
    return;
  }
  // Later entries go first, so that the indexes of the other entries stay the same.
  const indexOf = ([, key]: Path): number => (typeof key === "number" ? key : 0);
  paths.sort((a, b) => indexOf(b) - indexOf(a));
  if (editor.draft.apply(...editor.removals(paths))) editor.select([]);
}
