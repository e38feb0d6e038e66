// Draws what stands on the editor's map.
import { alarm, categories, font, grey, type Theme, theme } from "../../colours";
import { clamp } from "../../format";
import { type Drawn, paint } from "../../map/figures";
import { drawSelected, write } from "../../map/marks";
import { outlineOf, type Point } from "../../map/outlines";
import type { Projection } from "../../map/projection";
import { outline } from "../../map/shapes";
import type { Editor, Located } from "../editor";
import { type Item, keyOf, sketched } from "./layout";
import type { Pointer } from "./pointer";

/** Among more platforms in sight than mostShapes each is a square, and among more than mostNamed none has its name. */
const [mostShapes, mostNamed] = [2000, 60];

/** problemsOf includes those of a platform's template. */
export const problemsOf = ({ problems }: Editor, { key, platform }: Item): Located[] =>
  problems.filter(({ path }) => keyOf(path) === key || (path[0] === "templates" && path[1] === platform?.template));

export function draw(pointer: Pointer): void {
  const { board, tool, sketch, at } = pointer;
  const { editor, projection: p, space } = board;
  const [g, colours, chosen] = [board.canvas.getContext("2d"), theme(editor.dark), new Set(editor.selected.map(keyOf))];
  if (!g) return;
  board.drawGround(p);
  g.clearRect(0, 0, p.width + 1, p.height + 1);
  const pen = (strong: boolean) => ({ colour: strong ? alarm : grey, strong, named: true });
  const figures: Drawn[] = board.shapes.flatMap(({ key, drawn }) => drawn.map((one) => ({ ...one, ...pen(chosen.has(key)) })));
  for (const { key, points, platform } of board.covered) {
    for (const figure of board.coverage.answer?.find(({ id }) => id === platform?.id)?.figures ?? []) {
      const strong = chosen.has(key);
      figures.push({ figure, outline: outlineOf(figure, space, points[0]), colour: platform?.colour ?? grey, strong, named: strong });
    }
  }
  if (tool !== "select" && sketch.length) {
    const points = [...sketch, at ? pointer.pointed(at, tool, sketch[0]) : sketch[0]];
    figures.push(...sketched(tool, points, space).map((one) => ({ ...one, ...pen(true) })));
  }
  paint(g, figures, p, colours);
  const visible = board.platforms.map((item) => ({ item, at: p.point(...item.points[0]) })).filter(({ at }) => p.shows(...at, 10));
  drawPlatforms(g, visible, chosen, p, colours);
  for (const { at, between } of pointer.handles) disc(g, p.point(...at), between ? 3 : 4.5, between ? alarm : colours.inside, alarm);
  for (const point of sketch) disc(g, p.point(...point), 3, alarm, alarm);
  if (!editor.problems.length) return;
  const shapes = board.shapes.flatMap((item) => item.drawn.slice(0, 1).map((one) => ({ item, at: p.point(...one.outline.lines[0][0]) })));
  for (const { item, at: [left, top] } of new Map([...visible.slice(0, mostShapes), ...shapes].map((one) => [one.item.key, one])).values()) {
    const problems = problemsOf(editor, item);
    if (!problems.length) continue;
    disc(g, [left + 8, top - 8], 7, problems.every(({ warning }) => warning) ? categories[1] : alarm, colours.inside);
    Object.assign(g, { font: `bold ${font}`, fillStyle: "#FFFFFF", textAlign: "center", textBaseline: "middle" }).fillText("!", left + 8, top - 7);
  }
}

function drawPlatforms(g: CanvasRenderingContext2D, visible: { item: Item; at: Point }[], chosen: Set<string>, p: Projection, colours: Theme): void {
  const radius = clamp(0.16 * Math.sqrt((p.width * p.height) / (visible.length + 1)), 1, visible.length > mostNamed ? 4 : 6);
  const selected = visible.filter(({ item }) => chosen.has(item.key));
  const ringed = selected.length <= 200;
  Object.assign(g, { strokeStyle: colours.edge, lineWidth: 0.6 });
  let ink = "";
  for (const { item: { key, platform }, at: [left, top] } of visible) {
    const colour = !ringed && chosen.has(key) ? alarm : (platform?.colour ?? grey);
    if (colour !== ink) g.fillStyle = ink = colour;
    if (visible.length > mostShapes) g.fillRect(Math.round(left - radius), Math.round(top - radius), Math.ceil(2 * radius), Math.ceil(2 * radius));
    else {
      g.beginPath();
      outline(g, platform?.shape ?? [], left, top, radius, 0);
      g.fill();
      g.stroke();
    }
  }
  const named: Point[] = [];
  for (const { item, at: [left, top] } of visible.length <= mostNamed ? visible : []) {
    if (!item.name || named.some(([x, y]) => Math.abs(y - top) < 15 && Math.abs(x - left) < 8 * item.name.length)) continue;
    named.push([left, top]);
    write(g, item.name, left, top + radius + 15, chosen.has(item.key) ? colours.text : colours.muted, colours);
  }
  if (ringed) drawSelected(g, selected.map(({ at: [left, top] }) => ({ left, top, radius: 1.6 * radius + 3, label: "" })), colours);
}

function disc(g: CanvasRenderingContext2D, [left, top]: Point, radius: number, fillStyle: string, strokeStyle: string): void {
  Object.assign(g, { fillStyle, strokeStyle, lineWidth: 1.5 }).beginPath();
  g.arc(left, top, radius, 0, 2 * Math.PI);
  g.fill();
  g.stroke();
}
