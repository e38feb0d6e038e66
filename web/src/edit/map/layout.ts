// What stands on the editor's map.
import type { Box, Figure, Space } from "../../answers";
import { categories, colourNames, grey } from "../../colours";
import { grown } from "../../map/extent";
import { middleLongitude, turnTowards } from "../../map/longitudes";
import {
  boxAround,
  earthRadius,
  type Outline,
  outlineOf,
  type Point,
  pairs,
} from "../../map/outlines";
import { shapeOf } from "../../map/shapes";
import type { Path, Survey } from "../answers";
import type { Draft } from "../draft";

export type Form = "platform" | "place" | "route" | "box" | "circle" | "polygon";

/** Item is a platform or a shape. The platforms of one entry share their path, and their key, which is the path as a text. */
export interface Item {
  path: Path;
  key: string;
  form: Form;
  name: string;
  /** points are opposite corners of a box, or the centre of a circle and a point of its rim. A shape from a data file has none. */
  points: Point[];
  drawn?: { figure: Figure; outline: Outline };
  platform?: { id: string; template: string; colour: string; shape: number[]; stacked: number };
}

export const onePerEntry = (items: Item[]): Item[] => [
  ...new Map(items.map((item) => [item.key, item])).values(),
];

/** corners lets the longitudes of a box go on across the antimeridian. */
export const corners = ([west, south, east, north]: Box): Point[] => [
  [west, south],
  [east < west ? east + 360 : east, north],
];

export function platformsOf({ platforms: p, templates, sides }: Survey): Item[] {
  const [ranks, spots] = [[...new Set(p.template)], p.x.map((x, i) => `${x},${p.y[i]}`)];
  const stacks = spots.reduce(
    (counts, spot) => counts.set(spot, (counts.get(spot) ?? 0) + 1),
    new Map(),
  );
  return p.id.map((id, i) => {
    const [path, rank, stacked] = [
      ["platforms", p.entry[i]],
      ranks.indexOf(p.template[i]),
      stacks.get(spots[i]),
    ];
    const colour =
      categories[
        sides.length ? colourNames.indexOf(sides[p.side[i]]?.colour) : rank % categories.length
      ] ?? grey;
    const platform = {
      id,
      template: templates[p.template[i]]?.name ?? "",
      colour,
      shape: shapeOf(rank, false),
      stacked,
    };
    return {
      path,
      key: String(path),
      form: "platform",
      name: p.name[i],
      points: [[p.x[i], p.y[i]]],
      platform,
    };
  });
}

export function shapesOf({ shapes, space }: Survey, draft: Draft): Item[] {
  return shapes.map(({ section, name, figures: [figure], handles }) => {
    const [path, [first, second]] = [[section, name], handles];
    let [form, points]: [Form, Point[]] = [
      section === "places" ? "place" : section === "routes" ? "route" : "polygon",
      handles,
    ];
    if (draft.get([...path, "radius"]))
      [form, points] = ["circle", figure ? [first, pairs(figure.points)[0]] : []];
    if (draft.get([...path, "west"]) && second)
      [form, points] = ["box", corners([...first, ...second])];
    const drawn = figure
      ? { figure, outline: outlineOf(figure, space) }
      : sketched(form, points, space, name);
    return { path, key: String(path), form, name, points, drawn };
  });
}

export function metresBetween([x0, y0]: Point, [x1, y1]: Point, space: Space): number {
  if (space.kind !== "earth") return Math.hypot(x1 - x0, y1 - y0);
  const hav = (degrees: number) => Math.sin((degrees * Math.PI) / 360) ** 2;
  return (
    2 *
    earthRadius *
    Math.asin(Math.sqrt(hav(y1 - y0) + (1 - hav(y1 - y0) - hav(y1 + y0)) * hav(x1 - x0)))
  );
}

/** sketched is how a shape looks before the server has surveyed it, or if the server finds it faulty. */
export function sketched(form: Form, points: Point[], space: Space, name = ""): Item["drawn"] {
  if (form === "platform" || !points.length) return undefined;
  let figure: Figure = {
    shape: form === "place" ? "point" : form === "route" ? "line" : "area",
    layer: "",
    name,
    points: points.flat(),
  };
  if (form === "circle")
    figure = {
      ...figure,
      shape: "sector",
      points: points[0],
      radius_m: metresBetween(points[0], points[1], space),
    };
  if (form === "box") {
    // The short legs keep to a parallel, which a great circle would leave.
    const xs = Array.from(
      { length: 33 },
      (_, i) => points[0][0] + ((points[1][0] - points[0][0]) * i) / 32,
    );
    figure.points = [
      ...xs.flatMap((x) => [x, points[0][1]]),
      ...xs.toReversed().flatMap((x) => [x, points[1][1]]),
    ];
  }
  return { figure, outline: outlineOf(figure, space) };
}

/** extentOf is what the map shows until the user pans or zooms. */
export function extentOf(items: Item[], { space, bounded, terrain }: Survey): Box {
  const [points, earth] = [
    items.flatMap(({ points, drawn }) => (drawn ? pairs(drawn.outline.box) : points)),
    space.kind === "earth",
  ];
  if (!points.length) return terrain ?? (bounded || earth ? space.bounds : [-1e4, -1e4, 1e4, 1e4]);
  const middle = middleLongitude(points.map(([x]) => x));
  const box = boxAround(points.map(([x, y]) => [earth ? x + turnTowards(x, middle) : x, y]));
  const margin = 0.15 * Math.max(box[2] - box[0], box[3] - box[1]);
  return grown(box, earth ? Math.min(margin, 5) || 0.2 : margin || 1e4);
}
