// Draws what stands on the editor's map.
import { alarm, categories, grey, type Theme, theme } from "../../colours";
import { clamp } from "../../format";
import { type Drawn, paint } from "../../map/figures";
import { drawSelected, write } from "../../map/marks";
import { outlineOf, type Point } from "../../map/outlines";
import type { Projection } from "../../map/projection";
import { circle, outline } from "../../map/shapes";
import type { Board } from "./board";
import type { Handle } from "./handles";
import { corners, type Drawing, type Item, onePerEntry, sketched } from "./layout";
import type { Pointer } from "./pointer";

/** With more platforms in sight than maxShaped, each is a plain square. */
const maxShaped = 2000;
/** With more platforms in sight than maxNamed, no names are written. */
const maxNamed = 40;
/** A selection of manySelected platforms or more is shown by colour instead of rings. */
const manySelected = 200;
const lineHeight = 15;
const letterWidth = 8;

export function draw(pointer: Pointer): void {
  const board = pointer.scene;
  const g = board.canvas.getContext("2d");
  if (!g) return;
  const p = board.projection;
  const colours = theme(board.editor.page.dark);
  const selected = new Set(board.selected);
  board.ground.draw(p);
  g.clearRect(0, 0, p.width + 1, p.height + 1);

  const figures = [
    ...styled(boundsOf(board), false),
    ...board.shapes.flatMap((item) => styled(item.drawn, selected.has(item))),
    ...board.covered.flatMap((item) => coverageOf(board, item, selected.has(item))),
    ...styled(pointer.unfinished, true),
  ];
  paint(g, figures, p, colours);

  const marks = new Marks(g, p, colours);
  const visible = board.platforms.filter(({ points }) => p.shows(...p.point(...points[0]), 10));
  marks.platforms(visible, selected);
  for (const handle of pointer.handles) marks.handle(handle);
  if (!board.editor.problems.length) return;
  for (const item of onePerEntry([...visible.slice(0, maxShaped), ...board.shapes])) {
    const problems = board.problemsOf(item);
    const onlyWarnings = problems.every(({ warning }) => warning);
    if (problems.length) marks.problem(item, onlyWarnings ? categories[1] : alarm);
  }
}

function styled(drawing: Drawing | undefined, strong: boolean): Drawn[] {
  if (!drawing) return [];
  return [{ ...drawing, colour: strong ? alarm : grey, strong, named: true }];
}

/** boundsOf outlines a space that is a part of the earth. */
function boundsOf({ space }: Board): Drawing | undefined {
  const [west, , east] = space.bounds;
  if (space.kind !== "earth" || east - west >= 360) return undefined;
  const drawing = sketched("box", corners(space.bounds), space, "space");
  if (drawing) drawing.figure.tone = "off";
  return drawing;
}

function coverageOf(board: Board, { platform, points }: Item, selected: boolean): Drawn[] {
  const figures = board.coverage.answer?.find(({ id }) => id === platform?.id)?.figures ?? [];
  return figures.map((figure) => ({
    figure,
    outline: outlineOf(figure, board.space, points[0]),
    colour: platform?.colour ?? grey,
    strong: selected,
    named: selected,
  }));
}

/** Marks draws the symbols of one picture, whose sizes are in pixels. */
class Marks {
  /** named has the pixels at which names were written. */
  private readonly named: Point[] = [];

  constructor(
    private readonly g: CanvasRenderingContext2D,
    private readonly p: Projection,
    private readonly colours: Theme,
  ) {}

  platforms(visible: Item[], selected: Set<Item>): void {
    const { g, p, colours } = this;
    const spacing = Math.sqrt((p.width * p.height) / visible.length);
    const radius = clamp(0.16 * spacing, 1, visible.length > 60 ? 4 : 6);
    const side = Math.floor(2 * radius);
    const shaped = visible.length <= maxShaped;
    for (const item of visible) {
      if (!item.platform) continue;
      const { shape, colour, stacked } = item.platform;
      const [left, top] = p.point(...item.points[0]);
      const ringed = selected.has(item) && selected.size < manySelected;
      g.fillStyle = selected.has(item) && !ringed ? alarm : colour;
      if (shaped) this.symbol(shape, [left, top], radius, colours.edge, 0.6);
      else g.fillRect(Math.round(left - radius), Math.round(top - radius), side, side);

      if (ringed) drawSelected(g, [{ left, top, radius: 1.6 * radius + 3, label: "" }], colours);
      if (shaped && stacked > 1) {
        write(g, `× ${stacked}`, left, top - radius - lineHeight, colours.text, colours);
      }
      if (item.name && visible.length <= maxNamed) {
        const below = top + radius + lineHeight;
        this.name(item.name, [left, below], ringed ? colours.text : colours.muted);
      }
    }
  }

  handle({ at, between }: Handle): void {
    this.g.fillStyle = between ? alarm : this.colours.inside;
    this.symbol(circle, this.p.point(...at), between ? 3 : 5, alarm);
  }

  /** problem puts an exclamation mark beside an item's first point. */
  problem(item: Item, colour: string): void {
    const { g, p, colours } = this;
    const point = item.drawn?.outline.lines[0][0] ?? item.points[0];
    if (!point) return;
    const [left, top] = p.point(...point);
    g.fillStyle = colour;
    this.symbol(circle, [left + 6, top - 6], 7, colours.inside);
    write(g, "!", left + 6, top - 5, "#FFFFFF", { ...colours, inside: "transparent" });
  }

  /** name writes a name, unless it would cover another. */
  private name(text: string, [left, top]: Point, colour: string): void {
    const width = letterWidth * text.length;
    const isClose = ([x, y]: Point): boolean =>
      Math.abs(y - top) < lineHeight && Math.abs(x - left) < width;
    if (this.named.some(isClose)) return;
    this.named.push([left, top]);
    write(this.g, text, left, top, colour, this.colours);
  }

  /** symbol fills a shape in the current colour, and draws its edge. */
  private symbol(shape: number[], at: Point, radius: number, edge: string, lineWidth = 1.5): void {
    const { g } = this;
    g.strokeStyle = edge;
    g.lineWidth = lineWidth;
    g.beginPath();
    outline(g, shape, ...at, radius, 0);
    g.fill();
    g.stroke();
  }
}
