// Draws what stands on the editor's map.
import { alarm, categories, grey, type Theme, theme } from "../../colours";
import { clamp } from "../../format";
import { type Drawn, paint } from "../../map/figures";
import { drawSelected, write } from "../../map/marks";
import { outlineOf, type Point } from "../../map/outlines";
import { circle, outline } from "../../map/shapes";
import type { Editor, Located } from "../editor";
import type { Board } from "./board";
import { corners, type Item, onePerEntry, sketched } from "./layout";
import type { Pointer } from "./pointer";

/** Among more platforms in sight than mostShapes each is a square, and among more than mostNamed none has its name. */
const [mostShapes, mostNamed] = [2000, 40];

/** problemsOf includes those of a platform's template. */
export const problemsOf = (editor: Editor, { path, platform }: Item): Located[] =>
  editor
    .problemsAt(path)
    .concat(platform ? editor.problemsAt(["templates", platform.template]) : []);

export function draw(pointer: Pointer): void {
  const {
    scene: board,
    scene: { editor, projection: p, space },
    tool,
    sketch,
    pointer: at,
  } = pointer;
  const [g, colours, chosen] = [
    board.canvas.getContext("2d"),
    theme(editor.page.dark),
    new Set(board.selected),
  ];
  if (!g) return;
  board.drawGround(p);
  g.clearRect(0, 0, p.width + 1, p.height + 1);
  const figures: Drawn[] = [];
  const put = (
    drawn: Item["drawn"],
    strong: boolean,
    colour = strong ? alarm : grey,
    named = true,
  ) => drawn && figures.push({ ...drawn, colour, strong, named });
  const bounds =
    p.earth &&
    space.bounds[2] - space.bounds[0] < 360 &&
    sketched("box", corners(space.bounds), space, "space");
  if (bounds) put({ ...bounds, figure: { ...bounds.figure, tone: "off" } }, false);
  for (const item of board.shapes) put(item.drawn, chosen.has(item));
  for (const item of board.covered) {
    for (const figure of board.coverage.answer?.find(({ id }) => id === item.platform?.id)
      ?.figures ?? []) {
      put(
        { figure, outline: outlineOf(figure, space, item.points[0]) },
        chosen.has(item),
        item.platform?.colour,
        chosen.has(item),
      );
    }
  }
  if (tool !== "select" && sketch[0])
    put(
      sketched(tool, [...sketch, at ? pointer.pointed(at, tool, sketch[0]) : sketch[0]], space),
      true,
    );
  paint(g, figures, p, colours);
  const visible = drawPlatforms(g, board, chosen, colours);
  for (const { at, between } of pointer.handles)
    mark(g, circle, p.point(...at), between ? 3 : 5, between ? alarm : colours.inside, alarm);
  for (const item of editor.problems.length
    ? onePerEntry([...visible.slice(0, mostShapes), ...board.shapes])
    : []) {
    const [problems, [left, top]] = [
      problemsOf(editor, item),
      p.point(...(item.drawn?.outline.lines[0][0] ?? item.points[0] ?? [NaN, 0])),
    ];
    const inside = problems.every(({ warning }) => warning) ? categories[1] : alarm;
    if (problems.length) mark(g, circle, [left + 6, top - 6], 7, inside, colours.inside);
    if (problems.length)
      write(g, "!", left + 6, top - 5, "#FFFFFF", { ...colours, inside: "transparent" });
  }
}

/** drawPlatforms returns those in sight. */
function drawPlatforms(
  g: CanvasRenderingContext2D,
  { platforms, projection: p }: Board,
  chosen: Set<Item>,
  colours: Theme,
): Item[] {
  const visible = platforms.filter(({ points }) => p.shows(...p.point(...points[0]), 10));
  const [radius, named] = [
    clamp(0.16 * Math.sqrt((p.width * p.height) / visible.length), 1, visible.length > 60 ? 4 : 6),
    [] as Point[],
  ];
  for (const item of visible) {
    const { name, points, platform: { shape = circle, colour = grey, stacked = 1 } = {} } = item;
    const [[left, top], ringed] = [p.point(...points[0]), chosen.has(item) && chosen.size < 200];
    g.fillStyle = chosen.has(item) && !ringed ? alarm : colour;
    if (visible.length > mostShapes)
      g.fillRect(
        Math.round(left - radius),
        Math.round(top - radius),
        (2 * radius) | 0,
        (2 * radius) | 0,
      );
    else mark(g, shape, [left, top], radius, g.fillStyle, colours.edge, 0.6);
    if (ringed) drawSelected(g, [{ left, top, radius: 1.6 * radius + 3, label: "" }], colours);
    if (stacked > 1 && visible.length <= mostShapes)
      write(g, `× ${stacked}`, left, top - radius - 15, colours.text, colours);
    const covers = ([x, y]: Point) =>
      Math.abs(y - top) < 15 && Math.abs(x - left) < 8 * name.length;
    if (!name || visible.length > mostNamed || named.some(covers)) continue;
    named.push([left, top]);
    write(g, name, left, top + radius + 15, ringed ? colours.text : colours.muted, colours);
  }
  return visible;
}

function mark(
  g: CanvasRenderingContext2D,
  shape: number[],
  at: Point,
  radius: number,
  fill: string,
  edge: string,
  lineWidth = 1.5,
): void {
  Object.assign(g, { fillStyle: fill, strokeStyle: edge, lineWidth }).beginPath();
  outline(g, shape, ...at, radius, 0);
  g.fill();
  g.stroke();
}
