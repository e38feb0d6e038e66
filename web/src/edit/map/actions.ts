// The edits that the map makes. Each is one step of undo.
import type { Point } from "../../map/outlines";
import type { Path } from "../answers";
import type { Edit, Value } from "../draft";
import type { Board } from "./board";
import { type Form, type Item, sketched } from "./layout";
import { isMapping, type Mapping, Writer } from "./writer";

/** Moved has the points that items had before they were moved. */
export type Moved = Map<Item, Point[]>;
export interface Copied { item: Item; value: Value }

const sections = ["platforms", "places", "areas", "routes"];

export const writerOf = ({ editor, projection, shapes }: Board): Writer =>
  new Writer(editor.draft, projection, shapes.filter(({ form }) => form === "place"));

export const shifted = (points: Point[], [east, north]: Point): Point[] => points.map(([x, y]) => [x + east, y + north]);

/** put moves an item on the map, where it stays until the next survey. */
export function put(board: Board, item: Item, points: Point[]): void {
  board.touched = true;
  if (item.points.length) Object.assign(item, { points, drawn: sketched(item.form, points, board.space, item.name) });
}

/** commit writes what has been moved, or with trial only finds out whether it could. If not, it says why and puts the items back. */
export function commit(board: Board, moved: Moved, trial = false): boolean {
  const [{ editor }, writer] = [board, writerOf(board)];
  try {
    const edits = [...new Map([...moved.keys()].map((item) => [item.key, item])).values()].map((item) => {
      const old = editor.draft.get(item.path);
      if (old === undefined) throw new Error(`${item.name || "This"} comes from another file. Change it there.`);
      if (!item.points.length) throw new Error(`The points of ${item.name} come from a data file or another name. Change them there.`);
      return { set: item.path, to: writer.value(item, old, moved.get(item)) };
    });
    if (trial) return true;
    if (!editor.draft.apply(...edits)) throw new Error("");
    editor.tell(writer.left.size ? `The position no longer follows the place ${[...writer.left].join(" or ")}.` : "");
    return true;
  } catch (error) {
    for (const [item, points] of moved) put(board, item, points);
    editor.tell((error as Error).message);
    return false;
  }
}

export function nudge(board: Board, right: number, down: number): void {
  const p = board.projection;
  const moved: Moved = new Map(board.selected.map((item) => [item, item.points]));
  board.show(p.look);
  for (const [item, points] of moved) put(board, item, shifted(points, [right / p.kx, -down / p.ky]));
  if (moved.size) commit(board, moved);
}

/** add gives each value a free name that is made from its own, if it has one, and selects them all. */
function add(board: Board, added: [section: string, name: string, value: Value][], ...first: Edit[]): void {
  const { editor, editor: { draft } } = board;
  let entries = draft.keys(["platforms"]).length;
  const taken = new Set<Value | undefined>([
    ...[...board.platforms, ...board.shapes].map(({ name }) => name),
    ...[...sections.slice(1), "templates"].flatMap((section) => draft.keys([section])),
    ...Array.from({ length: entries }, (_, i) => draft.get(["platforms", i, "name"])),
  ]);
  const paths: Path[] = [];
  const edits = added.map(([section, like, value]): Edit => {
    const stem = like.replace(/\d+$/, "");
    let number = 1;
    while (taken.has(stem + number)) number++;
    taken.add(stem + number);
    paths.push([section, section === "platforms" ? entries++ : stem + number]);
    if (section !== "platforms") return { set: [section, stem + number], to: value };
    return { append: [section], value: like && isMapping(value) ? { ...value, name: stem + number } : value };
  });
  board.show(board.projection.look);
  if (draft.apply(...first, ...edits)) editor.select(paths);
}

export function addShape(board: Board, form: Form, points: Point[]): void {
  const name = form === "place" || form === "route" ? form : "area";
  add(board, [[`${name}s`, name, writerOf(board).value({ form, points })]]);
}

/** addPlatforms scatters several in the area, if there is one. Without a template it makes a first one. */
export function addPlatforms(board: Board, template: string | undefined, count: number, at: Point, area?: Item): void {
  const first: Edit[] = template ? [] : [{ set: ["templates", "unit"], to: {} }];
  const entry: Mapping = { template: template ?? "unit", ...(count > 1 ? { count: String(count) } : { name: "" }) };
  const value = count > 1 && area ? { ...entry, in: area.name } : writerOf(board).value({ form: "platform", points: [at] }, entry);
  add(board, [["platforms", count > 1 ? "" : String(entry.template), value]], ...first);
}

export function copied({ editor, selected }: Board): Copied[] {
  const items = [...new Map(selected.map((item) => [item.key, item])).values()];
  const copies = items.map((item) => ({ item: { ...item }, value: editor.draft.get(item.path) ?? null })).filter(({ value }) => value);
  if (copies.length < items.length) editor.tell("What comes from an included file cannot be copied here.");
  return copies;
}

/** paste puts the first copy at a point, or else all beside their originals. A copy that cannot be moved lies on its original. */
export function paste(board: Board, copies: Copied[], at?: Point): void {
  if (!copies.length) return;
  const [{ kx, ky }, from] = [board.projection, copies[0].item.points[0]];
  const by: Point = at && from ? [at[0] - from[0], at[1] - from[1]] : [24 / kx, -24 / ky];
  let note = "";
  add(board, copies.map(({ item: { path, form, name, points }, value }) => {
    try {
      if (points.length) value = writerOf(board).value({ form, points: shifted(points, by) }, value, points);
    } catch (error) {
      note = `The copy has the position of the original. ${(error as Error).message}`;
    }
    return [String(path[0]), form === "platform" && !(isMapping(value) && value.name) ? "" : name, value];
  }));
  board.editor.tell(note);
}

export function remove({ editor }: Board): void {
  const paths = editor.selected.filter(([section, name]) => sections.includes(String(section)) && name !== undefined);
  if (paths.some((path) => editor.draft.get(path) === undefined)) {
    editor.tell("What comes from an included file can only be deleted there.");
    return;
  }
  // Later entries go first, so that the indexes of the others stay.
  const index = ([, step]: Path) => (typeof step === "number" ? step : -1);
  const edits = paths.toSorted((a, b) => index(b) - index(a)).map((path) => ({ remove: path.slice(0, 2) }));
  if (edits.length && editor.draft.apply(...edits)) editor.select([]);
}
