// Draws the outlines and names of figures in perspective.
import type { Figure } from "../answers";
import type { Theme } from "../colours";
import {
  type Drawn,
  type Named,
  type Pen,
  penOf,
  placeOfName,
  traced,
  writeNames,
} from "../map/figures";
import { outlineOf, type Point, pairs } from "../map/outlines";
import type { Place } from "../map/projection";
import type { Camera } from "./camera";
import { linesOf } from "./lines";
import { edgesOf } from "./volumes";

/** Standing is a figure in three dimensions. */
export interface Standing extends Omit<Drawn, "outline"> {
  /** at is where the figure's entity is. */
  at?: Place;
  /** end is where the entity at the far end of a link is. */
  end?: Place;
}

type LinePen = Pick<Pen, "colour" | "width" | "alpha"> & { dashes?: number[] };

/** linesPerPath keeps paths short, since a canvas is slow with long paths. */
const linesPerPath = 100;
/** A figure must reach further than smallestNamedPixels from its name to get the name. */
const smallestNamedPixels = 30;

export function isArea({ shape }: Figure): boolean {
  return shape === "area" || shape === "sector";
}

export function stroke(g: CanvasRenderingContext2D, lines: Point[][], pen: LinePen): void {
  g.save();
  g.strokeStyle = pen.colour;
  g.lineWidth = pen.width;
  g.globalAlpha = pen.alpha;
  g.lineJoin = "round";
  g.setLineDash(pen.dashes ?? []);
  for (let i = 0; i < lines.length; i += linesPerPath) {
    g.stroke(traced(new Path2D(), lines.slice(i, i + linesPerPath)));
  }
  g.restore();
}

/** drawFigures draws figures. Areas that are already painted on the ground get only their names. */
export function drawFigures(
  g: CanvasRenderingContext2D,
  list: Standing[],
  camera: Camera,
  theme: Theme,
  areasArePainted = false,
): void {
  const names: Named[] = [];
  for (const standing of list) {
    const { figure } = standing;
    const name = standing.named ? figure.name : undefined;
    const pen = penOf(figure, standing.colour, standing.strong);
    const places = placesOf(standing, camera);
    if (figure.shape === "point") {
      const pixels = places.map(([at]) => camera.point(...at)).filter((at) => at !== undefined);
      if (!pixels.length) continue;
      stroke(g, pixels.map(diamondAt), { ...pen, dashes: [] });
      if (name) names.push({ name, at: pixels[0], above: 14 });
      continue;
    }
    const lines = places.flatMap((line) => linesOf(camera, line, figure.shape === "link"));
    if (!lines.length) continue;
    if (!areasArePainted || !isArea(figure)) stroke(g, lines, pen);
    if (!name) continue;
    const at = pixelOfName(figure, lines);
    if (at) names.push({ name, at, above: 9 });
  }
  writeNames(g, names, camera.flat, theme);
}

/** placesOf returns the lines of a figure. An area without a volume lies on the ground. */
function placesOf({ figure, at, end }: Standing, camera: Camera): Place[][] {
  if (figure.volume && at) return edgesOf(figure.volume, at, camera);
  if (isArea(figure)) {
    const { lines } = outlineOf(figure, camera.flat.space, at && [at[0], at[1]]);
    return lines.map((line) => line.map(([x, y]): Place => [x, y, 0]));
  }
  const withHeight = ([x, y]: Point, i: number): Place => [x, y, figure.heights?.[i] ?? 0];
  const places = end ? [end] : pairs(figure.points).map(withHeight);
  if (figure.shape === "point") return places.map((place) => [place]);
  const startsAtEntity = figure.from_entity || figure.shape === "link";
  return [at && startsAtEntity ? [at, ...places] : places];
}

/** pixelOfName returns where a figure's name goes, unless the figure is too small for one. */
function pixelOfName(figure: Figure, lines: Point[][]): Point | undefined {
  const outline = figure.volume ? lines.flat() : lines[0];
  // For placeOfName, y points up. On the screen it points down.
  const flipped = ([x, y]: Point): Point => [x, -y];
  const [left, top] = flipped(placeOfName(outline.map(flipped), isArea(figure)));
  const isLarge = outline.some(([x, y]) => Math.hypot(x - left, y - top) > smallestNamedPixels);
  return isLarge ? [left, top] : undefined;
}

function diamondAt([left, top]: Point): Point[] {
  const radius = 4;
  return [
    [left - radius, top],
    [left, top - radius],
    [left + radius, top],
    [left, top + radius],
    [left - radius, top],
  ];
}
