// Turns a survey into the items that stand on the editor's map.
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
  radians,
} from "../../map/outlines";
import { shapeOf } from "../../map/shapes";
import type { Path, Shape, Survey } from "../answers";
import { type Value, valueAt } from "../yaml/value";

export type Form = "platform" | "place" | "route" | "box" | "circle" | "polygon";

export interface Drawing {
  figure: Figure;
  outline: Outline;
}

/** Item is a platform or a shape. */
export interface Item {
  /** path is the same for all platforms of one entry. */
  path: Path;
  /** key is the path as a text. */
  key: string;
  form: Form;
  name: string;
  /**
   * points are the positions by which the item is moved. A box has opposite corners, and a circle
   * its centre and a point of its rim. A shape from a data file has no points.
   */
  points: Point[];
  /** value is the value in the file for which the points of a shape stand. */
  value?: Value;
  drawn?: Drawing;
  platform?: {
    id: string;
    template: string;
    colour: string;
    shape: number[];
    /** stacked counts the platforms that stand on the same point. */
    stacked: number;
  };
}

export function onePerEntry(items: Item[]): Item[] {
  const byKey = new Map(items.map((item) => [item.key, item]));
  return [...byKey.values()];
}

/** corners returns opposite corners of a box. Across the antimeridian, longitudes exceed 180. */
export function corners([west, south, east, north]: Box): Point[] {
  return [
    [west, south],
    [east < west ? east + 360 : east, north],
  ];
}

/** platformsOf gives each template a shape, and also a colour unless the scenario has sides. */
export function platformsOf({ platforms, templates, sides }: Survey): Item[] {
  const usedTemplates = [...new Set(platforms.template)];
  const spots = platforms.x.map((x, i) => `${x},${platforms.y[i]}`);
  const stacks = new Map<string, number>();
  for (const spot of spots) stacks.set(spot, (stacks.get(spot) ?? 0) + 1);

  return platforms.id.map((id, i): Item => {
    const path = ["platforms", platforms.entry[i]];
    const rank = usedTemplates.indexOf(platforms.template[i]);
    const side = sides[platforms.side[i]];
    const category = sides.length ? colourNames.indexOf(side?.colour) : rank % categories.length;
    return {
      path,
      key: String(path),
      form: "platform",
      name: platforms.name[i],
      points: [[platforms.x[i], platforms.y[i]]],
      platform: {
        id,
        template: templates[platforms.template[i]]?.name ?? "",
        colour: categories[category] ?? grey,
        shape: shapeOf(rank, false),
        stacked: stacks.get(spots[i]) ?? 1,
      },
    };
  });
}

/** shapesOf takes a survey, and the value of the file that was surveyed. */
export function shapesOf({ shapes, space }: Survey, root?: Value): Item[] {
  return shapes.map((shape): Item => {
    const { section, name } = shape;
    const [figure] = shape.figures;
    const path = [section, name];
    const value = valueAt(root, path);
    const form = formOf(shape, value);
    const points = pointsOf(shape, form);
    const drawn = figure ? drawingOf(figure, space) : sketched(form, points, space, name);
    return { path, key: String(path), form, name, points, value, drawn };
  });
}

function formOf({ section, handles }: Shape, value?: Value): Form {
  if (section === "places") return "place";
  if (section === "routes") return "route";
  if (valueAt(value, ["west"]) && handles.length > 1) return "box";
  return valueAt(value, ["radius"]) ? "circle" : "polygon";
}

function pointsOf({ handles, figures }: Shape, form: Form): Point[] {
  if (form === "box") return corners([...handles[0], ...handles[1]]);
  if (form !== "circle") return handles;
  const [rim] = figures;
  return rim ? [handles[0], pairs(rim.points)[0]] : [];
}

export function metresBetween([x0, y0]: Point, [x1, y1]: Point, space: Space): number {
  if (space.kind !== "earth") return Math.hypot(x1 - x0, y1 - y0);
  const haversine = (degrees: number): number => Math.sin((degrees * radians) / 2) ** 2;
  const narrowing = Math.cos(y0 * radians) * Math.cos(y1 * radians);
  const halfChord = Math.sqrt(haversine(y1 - y0) + narrowing * haversine(x1 - x0));
  return 2 * earthRadius * Math.asin(halfChord);
}

function drawingOf(figure: Figure, space: Space): Drawing {
  return { figure, outline: outlineOf(figure, space) };
}

/** sketched draws a shape that the server has not surveyed yet, or has found faulty. */
export function sketched(
  form: Form,
  points: Point[],
  space: Space,
  name = "",
): Drawing | undefined {
  if (form === "platform" || !points.length) return undefined;
  const shapes = {
    place: "point",
    route: "line",
    box: "area",
    circle: "sector",
    polygon: "area",
  } as const;
  const figure: Figure = { shape: shapes[form], layer: "", name, points: points.flat() };
  if (form === "box") figure.points = boxOutline(points[0], points[1]);
  if (form === "circle") {
    figure.points = points[0];
    figure.radius_m = metresBetween(points[0], points[1], space);
  }
  return drawingOf(figure, space);
}

/** boxOutline follows the parallels in short legs, since a long leg would take a great circle. */
function boxOutline([x0, y0]: Point, [x1, y1]: Point): number[] {
  const legs = 32;
  const xs = Array.from({ length: legs + 1 }, (_, i) => x0 + ((x1 - x0) * i) / legs);
  const out = xs.flatMap((x) => [x, y0]);
  const back = xs.toReversed().flatMap((x) => [x, y1]);
  return [...out, ...back];
}

/** extentOf returns what the map shows until the user pans or zooms. */
export function extentOf(items: Item[], { space, bounded, terrain }: Survey): Box {
  const earth = space.kind === "earth";
  /** room is how far the map reaches around a single point, in degrees or metres. */
  const room = earth ? 0.2 : 1e4;
  let points = items.flatMap((item) => (item.drawn ? pairs(item.drawn.outline.box) : item.points));
  if (!points.length) {
    if (terrain) return terrain;
    return bounded || earth ? space.bounds : [-room, -room, room, room];
  }
  if (earth) {
    // The map is cut open at the widest gap, which must not be the inside of a wide shape.
    const boxes = items.flatMap(({ drawn }) => (drawn ? [drawn.outline.box] : []));
    const inside = boxes.flatMap(([west, , east]) => longitudesBetween(west, east));
    const middle = middleLongitude([...points.map(([x]) => x), ...inside]);
    points = points.map(([x, y]) => [x + turnTowards(x, middle), y]);
  }
  const box = boxAround(points);
  const margin = Math.min(0.15 * longerSide(box), earth ? 5 : Infinity);
  return grown(box, margin || room);
}

function longitudesBetween(west: number, east: number): number[] {
  const step = 30;
  const longitudes: number[] = [];
  for (let x = west + step; x < east; x += step) longitudes.push(x);
  return longitudes;
}

export function longerSide([west, south, east, north]: Box): number {
  return Math.max(east - west, north - south);
}
