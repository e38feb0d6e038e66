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

/** Standing is a figure with where its entity is, and the far end of a link if that has moved on. */
export type Standing = Omit<Drawn, "outline"> & { at?: Place; end?: Place };

export function stroke(
  g: CanvasRenderingContext2D,
  lines: Point[][],
  { colour, width, alpha, dashes = [] }: Partial<Pen>,
): void {
  g.save();
  Object.assign(g, {
    strokeStyle: colour,
    lineWidth: width,
    globalAlpha: alpha,
    lineJoin: "round",
  });
  g.setLineDash(dashes);
  // A canvas is slow with long paths.
  for (let i = 0; i < lines.length; i += 100)
    g.stroke(traced(new Path2D(), lines.slice(i, i + 100)));
  g.restore();
}

/** placesOf returns the lines of a figure. Areas, and sectors without a volume, lie on the ground as on the flat map. */
function placesOf({ figure, at, end }: Standing, camera: Camera): Place[][] {
  if (figure.volume && at) return edgesOf(figure.volume, at, camera);
  if (figure.shape === "area" || figure.shape === "sector") {
    return outlineOf(figure, camera.flat.space, at && [at[0], at[1]]).lines.map((line) =>
      line.map(([x, y]): Place => [x, y, 0]),
    );
  }
  const places = end
    ? [end]
    : pairs(figure.points).map(([x, y], i): Place => [x, y, figure.heights?.[i] ?? 0]);
  if (figure.shape === "point") return places.map((place) => [place]);
  return [at && (figure.from_entity || figure.shape === "link") ? [at, ...places] : places];
}

/** drawFigures takes whether areas are left to the picture of the ground, and need only their names. */
export function drawFigures(
  g: CanvasRenderingContext2D,
  list: Standing[],
  camera: Camera,
  theme: Theme,
  painted = false,
): void {
  const names: Named[] = [];
  for (const standing of list) {
    const { figure, colour, strong, named } = standing;
    const [pen, places, ring] = [
      penOf(figure, colour, strong),
      placesOf(standing, camera),
      ["area", "sector"].includes(figure.shape),
    ];
    const isMark = figure.shape === "point";
    const lines = places.flatMap((line) =>
      isMark ? diamond(camera.point(...line[0])) : linesOf(camera, line, figure.shape === "link"),
    );
    if (!lines.length) continue;
    if (!(ring && painted)) stroke(g, lines, { ...pen, dashes: isMark ? [] : pen.dashes });
    if (!named || !figure.name) continue;
    // The screen's y points down, and a name goes to the top of a ring.
    const outline = figure.volume ? lines.flat() : lines[0];
    const [left, height] = placeOfName(
      outline.map(([x, y]): Point => [x, -y]),
      ring,
    );
    const size = Math.max(...outline.map(([x, y]) => Math.hypot(x - left, y + height)));
    if (isMark) names.push({ name: figure.name, at: [lines[0][1][0], lines[0][0][1]], above: 14 });
    else if (size > 30) names.push({ name: figure.name, at: [left, -height], above: 9 });
  }
  writeNames(g, names, camera.flat, theme);
}

function diamond(at: Point | undefined): Point[][] {
  return at
    ? [
        [
          [-4, 0],
          [0, -4],
          [4, 0],
          [0, 4],
          [-4, 0],
        ].map(([right, down]): Point => [at[0] + right, at[1] + down]),
      ]
    : [];
}
