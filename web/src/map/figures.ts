// Areas, routes, coverage and links: the figures of the model and of its entities.
import type { Box, Figure } from "../answers";
import { alarm, categories, colourNames, font, grey, type Theme } from "../colours";
import { Feed } from "../feed";
import type { Run } from "../run";
import { turned } from "./extent";
import type { Frame } from "./frame";
import { write } from "./marks";
import {
  enclosed,
  type Outline,
  onScreen,
  outlineOf,
  type Point,
  shifts,
  windowOf,
} from "./outlines";
import type { Place, Projection } from "./projection";
import { palette, type Styling } from "./styling";

/** mostSelected is maxSelected of internal/view/figures.go. */
export const mostSelected = 20;
const mostNames = 60;
/** Among more figures than this, those that do not stand out are paler. */
const few = 100;

/** layerFlipName is the name of a layer among the kinds that the user has switched. */
export const layerFlipName = (layer: string): string => `layer:${layer}`;

export interface Drawn {
  figure: Figure;
  outline: Outline;
  colour: string;
  /** strong is set for the figures of the selection, and named if the name is to be written. */
  strong: boolean;
  named: boolean;
}

export interface Pen {
  colour: string;
  width: number;
  dashes: number[];
  /** alpha is that of lines, and fill that of what they enclose. */
  alpha: number;
  fill: number;
}

/** penOf takes the colour of the figure's entity. */
export function penOf(
  { shape, tone, colour, dotted }: Pick<Figure, "shape" | "tone" | "colour" | "dotted">,
  usual: string,
  strong = false,
): Pen {
  const working = tone !== "off" && tone !== "failed";
  const filled = working && (shape === "area" || shape === "sector");
  const own = colour ? (categories[colourNames.indexOf(colour)] ?? grey) : usual;
  return {
    colour: tone === "failed" ? alarm : tone === "off" ? grey : own,
    width: (shape === "sector" ? 1 : 1.3) + (tone === "active" ? 1.2 : 0) + (strong ? 0.8 : 0),
    dashes: !working ? [6, 4] : dotted ? [2, 3] : [],
    alpha: strong || tone === "active" || tone === "failed" ? 1 : 0.65,
    fill: filled ? (strong || tone === "active" ? 0.16 : 0.09) : 0,
  };
}

/** Figures draws figures. Those that never change are kept as a picture for as long as the look stays. */
export class Figures {
  /** layers has a figure of each layer that has been seen, for the legend. */
  readonly layers = new Map<string, Figure>();
  /** box holds the figures that never change. */
  box?: Box;
  private fixed: Drawn[] = [];
  private readonly feed: Feed<Figure[]>;
  private readonly picture = document.createElement("canvas");
  private pictured = "";

  constructor(
    private readonly run: Run,
    loaded: () => void,
  ) {
    const changed = () => {
      this.takeFixed(this.feed.answer ?? []);
      loaded();
    };
    this.feed = new Feed(
      (call, signal) => run.get(call, signal),
      changed,
      () => 0,
    );
    if (run.about.figures) this.feed.want("figures?heights=1", "");
  }

  close(): void {
    this.feed.stop();
  }

  /** ofEntities says whether any kind has figures. */
  get ofEntities(): boolean {
    return this.run.about.kinds.some((kind) => kind.figures);
  }

  /** question has the parameters of a frame. */
  get question(): Record<string, string> {
    return this.ofEntities
      ? { figures: "1", select: this.run.page.address.selected.slice(0, mostSelected).join(",") }
      : {};
  }

  shown(layer: string): boolean {
    return !this.run.page.address.flipped.includes(layerFlipName(layer));
  }

  take(frame: Frame): void {
    for (const { figures } of frame.header.figures?.entities ?? [])
      for (const figure of figures) this.note(figure);
  }

  private note(figure: Figure): void {
    if (!this.layers.has(figure.layer)) this.layers.set(figure.layer, figure);
  }

  private takeFixed(figures: Figure[]): void {
    this.fixed = figures.map((figure) => ({
      figure,
      outline: outlineOf(figure, this.run.about.space),
      colour: grey,
      strong: false,
      named: true,
    }));
    for (const { figure, outline } of this.fixed) {
      this.note(figure);
      const box =
        this.box && this.run.about.space.kind === "earth"
          ? turned(outline.box, (this.box[0] + this.box[2]) / 2)
          : outline.box;
      const [x0, y0, x1, y1] = this.box ?? box;
      this.box = [
        Math.min(x0, box[0]),
        Math.min(y0, box[1]),
        Math.max(x1, box[2]),
        Math.max(y1, box[3]),
      ];
    }
    this.pictured = "";
  }

  get fixedShown(): Drawn[] {
    return this.fixed.filter(({ figure }) => this.shown(figure.layer));
  }

  /** ofFrame returns the entities' figures that are shown, each with the index and the position of its entity. */
  ofFrame(
    frame: Frame,
    styling: Styling,
    theme: Theme,
  ): (Omit<Drawn, "outline"> & { index: number; position: Place })[] {
    const colours = palette(theme.dark);
    return (frame.header.figures?.entities ?? []).flatMap(({ id, position, figures }) => {
      const [index, strong] = [frame.indexOf(id), this.run.page.address.selected.includes(id)];
      const common = {
        index,
        position,
        colour: colours[styling.colours[index]] ?? grey,
        strong,
        named: strong,
      };
      return figures
        .filter(({ layer }) => strong || this.shown(layer))
        .map((figure) => ({ figure, ...common }));
    });
  }

  /** draw takes the seconds by which entities have moved on since the frame. */
  draw(
    g: CanvasRenderingContext2D,
    frame: Frame,
    ahead: number,
    styling: Styling,
    p: Projection,
    theme: Theme,
  ): void {
    this.drawFixed(g, p, theme);
    if (!frame.header.figures?.entities.length) return;
    const moved = (i: number) => (i < 0 ? undefined : frame.position(i, ahead));
    const drawn = this.ofFrame(frame, styling, theme).map(
      ({ index, position: [x, y], figure, ...rest }) => {
        const end =
          figure.shape === "link" && figure.to ? moved(frame.indexOf(figure.to)) : undefined;
        return {
          ...rest,
          figure,
          outline: outlineOf(figure, p.space, moved(index) ?? [x, y], end),
        };
      },
    );
    paint(g, drawn, p, theme);
  }

  private drawFixed(g: CanvasRenderingContext2D, p: Projection, theme: Theme): void {
    if (!this.fixed.length) return;
    const { width, height } = g.canvas;
    const wanted = JSON.stringify([
      p.look,
      width,
      height,
      theme.dark,
      this.run.page.address.flipped,
    ]);
    if (wanted !== this.pictured) {
      const own = Object.assign(this.picture, { width, height }).getContext("2d");
      if (!own) return;
      own.setTransform(g.getTransform());
      paint(own, this.fixedShown, p, theme);
      this.pictured = wanted;
    }
    g.save();
    g.resetTransform();
    g.drawImage(this.picture, 0, 0);
    g.restore();
  }
}

/** paint fills the sectors of one pen together, so that many of them do not hide the map. */
export function paint(
  g: CanvasRenderingContext2D,
  list: Drawn[],
  p: Projection,
  theme: Theme,
): void {
  const [left, top, right, bottom] = windowOf(p);
  const sectors = new Map<string, [Pen, Path2D]>();
  g.save();
  g.beginPath();
  g.rect(left, top, right - left, bottom - top);
  g.clip();
  g.lineJoin = "round";
  for (const { figure, outline, colour, strong } of list) {
    const pen = penOf(figure, colour, strong);
    for (const shift of shifts(outline.box, p)) {
      const rings = () =>
        outline.lines.map((ring) => onScreen(enclosed(ring, p.space), shift, p, true));
      if (pen.fill && figure.shape === "area")
        fill(g, pen, traced(new Path2D(), rings()), "evenodd");
      else if (pen.fill) {
        const key = `${pen.colour}${pen.fill}`;
        sectors.set(key, [pen, traced(sectors.get(key)?.[1] ?? new Path2D(), rings())]);
      }
      const lines =
        figure.shape === "point"
          ? outline.lines.map(([at]) => diamond(at, shift, p))
          : outline.lines.map((line) => onScreen(line, shift, p, false));
      [g.strokeStyle, g.lineWidth, g.globalAlpha] = [
        pen.colour,
        pen.width,
        list.length > few && pen.alpha < 1 ? 0.6 * pen.alpha : pen.alpha,
      ];
      g.setLineDash(figure.shape === "point" ? [] : pen.dashes);
      g.stroke(traced(new Path2D(), lines));
    }
  }
  for (const [pen, path] of sectors.values()) fill(g, pen, path, "nonzero");
  g.restore();
  writeNames(
    g,
    list.flatMap((drawn) => nameOf(drawn, p)),
    p,
    theme,
  );
}

function fill(g: CanvasRenderingContext2D, pen: Pen, path: Path2D, rule: CanvasFillRule): void {
  [g.fillStyle, g.globalAlpha] = [pen.colour, pen.fill];
  g.fill(path, rule);
}

export function traced(path: Path2D, lines: Point[][]): Path2D {
  for (const line of lines) {
    for (const [i, [left, top]] of line.entries()) {
      if (i) path.lineTo(left, top);
      else path.moveTo(left, top);
    }
  }
  return path;
}

function diamond([x, y]: Point, [shiftX, shiftY]: Point, p: Projection): Point[] {
  const [left, top, r] = [p.left(x + shiftX), p.top(y + shiftY), 4];
  return p.shows(left, top, r)
    ? [
        [left - r, top],
        [left, top - r],
        [left + r, top],
        [left, top + r],
        [left - r, top],
      ]
    : [];
}

/** Named is a name to be written so many pixels above a point of the screen. */
export interface Named {
  name: string;
  at: Point;
  above: number;
}

/** nameOf leaves out the name of a figure that is too small for it. */
function nameOf(
  { figure: { name, shape }, outline: { lines, box }, named }: Drawn,
  p: Projection,
): Named[] {
  const size = Math.max((box[2] - box[0]) * p.kx, (box[3] - box[1]) * p.ky);
  if (!name || !named || !lines.length || (shape !== "point" && size < 40)) return [];
  return [
    {
      name,
      at: p.point(...placeOfName(lines[0], shape === "area" || shape === "sector")),
      above: shape === "point" ? 14 : 9,
    },
  ];
}

/** writeNames leaves out a name that would cover another. */
export function writeNames(
  g: CanvasRenderingContext2D,
  names: Named[],
  p: Projection,
  theme: Theme,
): void {
  const taken: [left: number, top: number, width: number][] = [];
  g.font = font;
  for (const {
    name,
    at: [left, onLine],
    above,
  } of names) {
    if (taken.length === mostNames || !p.shows(left, onLine)) continue;
    const [top, width] = [onLine - above, g.measureText(name).width];
    if (
      taken.some(
        ([x, y, other]) => Math.abs(y - top) < 15 && Math.abs(x - left) < (other + width) / 2 + 4,
      )
    )
      continue;
    taken.push([left, top, width]);
    write(g, name, left, top, theme.muted, theme);
  }
}

/** placeOfName is the middle of the top of a ring, or of the middle piece of a line. */
export function placeOfName(line: Point[], ring: boolean): Point {
  let [a, b] = [
    line[(line.length - 1) >> 1],
    line[Math.min(line.length - 1, (line.length + 1) >> 1)],
  ];
  for (let i = 1; ring && i < line.length; i++)
    if (line[i - 1][1] + line[i][1] > a[1] + b[1]) [a, b] = [line[i - 1], line[i]];
  return [(a[0] + b[0]) / 2, (a[1] + b[1]) / 2];
}
