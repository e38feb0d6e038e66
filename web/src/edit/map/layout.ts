// What stands on the editor's map.
import type { Box, Figure, Space } from "../../answers";
import { categories, colourNames, grey } from "../../colours";
import { grown } from "../../map/extent";
import { middleLongitude, turnTowards } from "../../map/longitudes";
import { type Outline, outlineOf, type Point } from "../../map/outlines";
import { shapeOf } from "../../map/shapes";
import type { Path, Shape, Survey } from "../answers";
import type { Draft } from "../draft";

export type Form = "platform" | "place" | "route" | "box" | "circle" | "polygon";

/** Item is a platform or a shape. The platforms of one entry share their path, and their key, which is the path as a text. */
export interface Item {
  path: Path;
  key: string;
  form: Form;
  name: string;
  /** points are two opposite corners for a box, and the centre and a point of the rim for a circle. A shape from a data file has none. */
  points: Point[];
  drawn: { figure: Figure; outline: Outline }[];
  platform?: { id: string; template: string; colour: string; shape: number[] };
}

export const keyOf = (path: Path): string => path.slice(0, 2).join("/");

export function platformsOf({ platforms: p, templates, sides }: Survey): Item[] {
  const ranks = [...new Set(p.template)];
  return p.id.map((id, i) => {
    const [path, rank] = [["platforms", p.entry[i]], ranks.indexOf(p.template[i])];
    const colour = categories[sides.length ? colourNames.indexOf(sides[p.side[i]]?.colour) : rank % categories.length] ?? grey;
    const platform = { id, template: templates[p.template[i]]?.name ?? "", colour, shape: shapeOf(rank, false) };
    return { path, key: keyOf(path), form: "platform", name: p.name[i], points: [[p.x[i], p.y[i]]], drawn: [], platform };
  });
}

export function itemOf({ section, name, figures, handles }: Shape, space: Space, draft: Draft): Item {
  const path = [section, name];
  let form: Form = section === "places" ? "place" : section === "routes" ? "route" : "polygon";
  let points: Point[] = handles;
  if (draft.get([...path, "radius"]) && handles.length === 1 && figures.length) {
    [form, points] = ["circle", [handles[0], [figures[0].points[0], figures[0].points[1]]]];
  } else if (draft.get([...path, "west"]) && handles.length === 2) {
    const [[west], [east, north]] = handles;
    [form, points] = ["box", [handles[0], [east < west ? east + 360 : east, north]]];
  }
  const drawn = figures.map((figure) => ({ figure: { ...figure, name }, outline: outlineOf(figure, space) }));
  return { path, key: keyOf(path), form, name, points, drawn };
}

export function boxOf(points: Point[]): Box {
  const box: Box = [Infinity, Infinity, -Infinity, -Infinity];
  for (const [x, y] of points) box.splice(0, 4, Math.min(box[0], x), Math.min(box[1], y), Math.max(box[2], x), Math.max(box[3], y));
  return box;
}

export function metresBetween([x0, y0]: Point, [x1, y1]: Point, space: Space): number {
  if (space.kind !== "earth") return Math.hypot(x1 - x0, y1 - y0);
  const haversine = (degrees: number) => Math.sin((degrees * Math.PI) / 360) ** 2;
  return 2 * 6371008.8 * Math.asin(Math.sqrt(haversine(y1 - y0) + (1 - haversine(y1 - y0) - haversine(y1 + y0)) * haversine(x1 - x0)));
}

/** sketched is how a shape looks before the server has surveyed it. */
export function sketched(form: Form, points: Point[], space: Space, name = ""): Item["drawn"] {
  const shape = form === "place" ? "point" : form === "route" ? "line" : "area";
  let figure: Figure = { shape, layer: "", name, points: points.flat() };
  if (form === "circle") figure = { ...figure, shape: "sector", points: points[0], radius_m: metresBetween(points[0], points[1], space) };
  if (form === "box") {
    // The short legs keep to a parallel, which a great circle would leave.
    const [west, south, east, north] = boxOf(points);
    const xs = Array.from({ length: 33 }, (_, i) => west + ((east - west) * i) / 32);
    figure.points = [...xs.flatMap((x) => [x, north]), ...xs.toReversed().flatMap((x) => [x, south])];
  }
  return form === "platform" ? [] : [{ figure, outline: outlineOf(figure, space) }];
}

/** extentOf is what the map shows until the user pans or zooms. */
export function extentOf(items: Item[], { space, bounded, terrain }: Survey): Box {
  const corners = ({ outline: { box } }: Item["drawn"][0]): Point[] => [[box[0], box[1]], [box[2], box[3]]];
  const points = items.flatMap((item) => (item.platform ? item.points : item.drawn.flatMap(corners)));
  const earth = space.kind === "earth";
  if (!points.length) return terrain ?? (bounded || earth ? space.bounds : [-1e4, -1e4, 1e4, 1e4]);
  const middle = earth ? middleLongitude(points.map(([x]) => x)) : 0;
  const box = boxOf(points.map(([x, y]) => [earth ? x + turnTowards(x, middle) : x, y]));
  const size = Math.max(box[2] - box[0], box[3] - box[1]);
  return grown(box, earth ? Math.min(0.15 * size, 5) || 0.2 : 0.15 * size || 1e4);
}
