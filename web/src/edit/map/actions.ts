// The edits that the map makes. Each is one step of undo.
import type { Point } from "../../map/outlines";
import type { Path } from "../answers";
import type { Edit, Value } from "../draft";
import { isMapping } from "../yaml/value";
import type { Board } from "./board";
import { type Item, onePerEntry, sketched } from "./layout";
import { Writer } from "./writer";

/** Original is an item with its points and its value from before it was moved or copied. An included item has no value. */
export interface Original {
  item: Item;
  points: Point[];
  value?: Value;
}

const included = "This comes from an included file. Change it there.";

export const shifted = (points: Point[], [east, north]: Point): Point[] =>
  points.map(([x, y]) => [x + east, y + north]);

export const originals = ({ selected, editor }: Board): Original[] =>
  selected.map((item) => ({ item, points: item.points, value: editor.draft.get(item.path) }));

/** move shows items at other points until the next survey, and writes them unless it is a trial. Or it says why it cannot. */
export function move(
  board: Board,
  moved: Original[],
  to: (points: Point[]) => Point[],
  trial = false,
): void {
  const [{ editor }, writer, edits] = [board, new Writer(board), new Map<string, Edit>()];
  const put = (to: (points: Point[]) => Point[]) => {
    for (const { item, points } of moved.filter(({ points }) => points.length)) {
      item.points = to(points);
      item.drawn = sketched(item.form, item.points, board.space, item.name);
    }
  };
  board.touched = true;
  board.show(board.projection.look);
  try {
    put(to);
    for (const {
      item: { key, path, form, points },
      points: had,
    } of moved) {
      const value = editor.draft.get(path);
      if (value === undefined) throw new Error(included);
      if (!edits.has(key))
        edits.set(key, { set: path, to: writer.value(form, points, value, had) });
    }
    if (!trial && editor.draft.apply(...edits.values())) editor.changed(writer.note);
  } catch (error) {
    put((points) => points);
    editor.changed((error as Error).message);
  }
}

/** add selects the values. It gives those that have a name a free one, with a number at its end. */
export function add(
  board: Board,
  added: [section: string, name: string, value: Value][],
  ...first: Edit[]
): void {
  const {
    editor,
    editor: { draft },
    platforms,
    shapes,
  } = board;
  const taken = new Set([
    ...[...platforms, ...shapes].map(({ name }) => name),
    ...["places", "areas", "routes", "templates"].flatMap((section) => draft.keys([section])),
    ...Array.from({ length: board.listed }, (_, i) => draft.get(["platforms", i, "name"])),
  ]);
  let [paths, entry]: [Path[], number] = [[], board.listed];
  const edits = added.map(([section, like, value]): Edit => {
    let name = like.replace(/\D$/, "$&1");
    while (taken.has(name) && name)
      name = name.replace(/\d{1,9}$/, (number) => String(Number(number) + 1));
    taken.add(name);
    paths.push([section, section === "platforms" ? entry++ : name]);
    if (section !== "platforms") return { set: [section, name], to: value };
    return {
      append: [section],
      value: isMapping(value) && "name" in value ? { ...value, name } : value,
    };
  });
  board.show(board.projection.look);
  if (edits.length && draft.apply(...first, ...edits)) editor.select(paths);
}

/** paste puts the first copy at a pixel, or else all beside their originals. A copy that cannot be moved lies on its original. */
export function paste(board: Board, copies = originals(board), at?: Point): void {
  const [p, from] = [board.projection, copies[0]?.points[0]];
  const by: Point =
    at && from
      ? [(at[0] - p.left(from[0])) / p.kx, (p.top(from[1]) - at[1]) / p.ky]
      : [24 / p.kx, -24 / p.ky];
  const first = new Set(onePerEntry(copies.map(({ item }) => item)));
  let note = copies.some(({ value }) => !value) ? included : "";
  add(
    board,
    copies
      .filter(({ item, value }) => value && first.has(item))
      .map(({ item: { path, form, name }, points, value = null }) => {
        try {
          return [
            String(path[0]),
            name,
            new Writer(board).value(form, shifted(points, by), value, points),
          ];
        } catch (error) {
          note = `The copy has the position of its original. ${(error as Error).message}`;
          return [String(path[0]), name, value];
        }
      }),
  );
  board.editor.changed(note);
}

export function remove({ editor, selected }: Board): void {
  // Later entries go first, so that the indexes of the others stay.
  const paths = onePerEntry(selected)
    .map(({ path }) => path)
    .sort(([, a], [, b]) => (Number(b) || 0) - (Number(a) || 0));
  if (paths.some((path) => editor.draft.get(path) === undefined)) editor.changed(included);
  else if (paths.length && editor.draft.apply(...editor.removals(paths))) editor.select([]);
}
