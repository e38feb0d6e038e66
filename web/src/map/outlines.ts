// From figures to lines in the units of the space, and from those to lines on the screen.
import type { Box, Figure, Space } from "../answers";
import { nearest, type Projection, periods } from "./projection";

export type Point = [x: number, y: number];

/** Outline is a figure as straight lines. They go on over a periodic edge, not back across the map. */
export interface Outline {
  /** lines has the outer ring of an area first. The last point of a ring repeats its first. */
  lines: Point[][];
  box: Box;
}

export const radians = Math.PI / 180;
export const earthRadius = 6371008.8;
/** arcStep is the most degrees of a great circle that are drawn as one straight line. */
const arcStep = 1;
/** rimStep is the same for the rim of a sector. */
const rimStep = 4;

export function pairs(flat: number[]): Point[] {
  return Array.from({ length: flat.length / 2 }, (_, i) => [flat[2 * i], flat[2 * i + 1]]);
}

/** outlineOf takes where the figure's entity is, and the far end of a link if that has moved on. */
export function outlineOf(figure: Figure, space: Space, entity?: Point, end?: Point): Outline {
  const points = end ? [end] : pairs(figure.points);
  if (
    entity &&
    (figure.from_entity || figure.shape === "link" || (figure.shape === "sector" && !points.length))
  )
    points.unshift(entity);
  let lines: Point[][];
  if (!points.length) lines = [];
  else if (figure.shape === "point") lines = points.map((point) => [point]);
  else if (figure.shape === "sector") lines = [sector(figure, space, points[0])];
  else if (figure.shape === "area")
    lines = rings([points, ...(figure.holes ?? []).map(pairs)], space);
  else lines = [way(points, space)];
  return { lines, box: boxAround(lines.flat()) };
}

export function boxAround(points: Point[]): Box {
  let box: Box = [Infinity, Infinity, -Infinity, -Infinity];
  for (const [x, y] of points)
    box = [Math.min(box[0], x), Math.min(box[1], y), Math.max(box[2], x), Math.max(box[3], y)];
  return box;
}

function rings(lists: Point[][], space: Space): Point[][] {
  const closed = lists.filter((ring) => ring.length).map((ring) => [...ring, ring[0]]);
  if (space.kind !== "earth") return closed;
  const [[west]] = closed[0];
  return closed.map(([[x, y], ...rest]) =>
    way([[west + nearest(x - west, 360), y], ...rest], space),
  );
}

/** way joins points as an entity would travel between them. */
function way(points: Point[], space: Space): Point[] {
  const [periodX, periodY] = periods(space);
  const line = [points[0]];
  for (let i = 1; i < points.length; i++) {
    for (const [x, y] of space.kind === "earth"
      ? greatCircle(points[i - 1], points[i])
      : [points[i]]) {
      const [lastX, lastY] = line[line.length - 1];
      line.push([lastX + nearest(x - lastX, periodX), lastY + nearest(y - lastY, periodY)]);
    }
  }
  return line;
}

/** greatCircle returns the points after from, up to to. */
function greatCircle(from: Point, to: Point): Point[] {
  const steps = Math.ceil(
    Math.hypot(nearest(to[0] - from[0], 360), Math.min(180, Math.abs(to[1] - from[1]))) / arcStep,
  );
  if (steps <= 1) return [to];
  const [y0, y1, east] = [from[1] * radians, to[1] * radians, (to[0] - from[0]) * radians];
  const across = Math.sin(east) * Math.cos(y1);
  const along = Math.cos(y0) * Math.sin(y1) - Math.sin(y0) * Math.cos(y1) * Math.cos(east);
  const angle = Math.atan2(
    Math.hypot(across, along),
    Math.sin(y0) * Math.sin(y1) + Math.cos(y0) * Math.cos(y1) * Math.cos(east),
  );
  const between = Array.from({ length: steps - 1 }, (_, i) =>
    onEarth(from, Math.atan2(across, along), (angle * (i + 1)) / steps),
  );
  return [...between, to];
}

/** onEarth returns the place at a bearing from another, an angle of a great circle away. Both are in radians. */
export function onEarth([x, y]: Point, bearing: number, angle: number): Point {
  const [sin, cos] = [Math.sin(y * radians), Math.cos(y * radians)];
  const north = Math.sin(angle) * Math.cos(bearing);
  const [outwards, east] = [
    cos * Math.cos(angle) - sin * north,
    Math.sin(angle) * Math.sin(bearing),
  ];
  return [
    x + Math.atan2(east, outwards) / radians,
    Math.atan2(sin * Math.cos(angle) + cos * north, Math.hypot(outwards, east)) / radians,
  ];
}

function sector(
  { radius_m = 0, angle_deg = 0, bearing_deg = 0 }: Figure,
  space: Space,
  centre: Point,
): Point[] {
  const angle = Math.min(angle_deg || 360, 360);
  const steps = Math.ceil(angle / rimStep);
  const rim = Array.from({ length: steps + 1 }, (_, i): Point => {
    const bearing = (bearing_deg + angle * (i / steps - 0.5)) * radians;
    // A map that is cut open shows no more than a half of the earth as one ring.
    if (space.kind === "earth")
      return onEarth(centre, bearing, Math.min(radius_m / earthRadius, 0.499 * Math.PI));
    return [centre[0] + radius_m * Math.sin(bearing), centre[1] + radius_m * Math.cos(bearing)];
  });
  const ring = angle < 360 ? [centre, ...rim, centre] : rim;
  return space.kind === "earth" ? way(ring, space) : ring;
}

/** enclosed returns a ring to be filled. One that goes round the earth is closed over its pole. */
export function enclosed(ring: Point[], space: Space): Point[] {
  const [first, last] = [ring[0], ring[ring.length - 1]];
  if (space.kind !== "earth" || Math.abs(last[0] - first[0]) < 180) return ring;
  const pole = ring.reduce((total, [, y]) => total + y, 0) > 0 ? 90 : -90;
  return [...ring, [last[0], pole], [first[0], pole]];
}

/** windowOf returns the part of the screen that shows each place of the space once. */
export function windowOf(p: Projection): Box {
  const [halfX, halfY] = [p.periodX / 2 || Infinity, p.periodY / 2 || Infinity];
  const [left, right] = [p.left(p.anchorX - halfX), p.left(p.anchorX + halfX)];
  return [
    Math.max(0, left),
    Math.max(0, p.top(p.anchorY + halfY)),
    Math.min(p.width, right),
    Math.min(p.height, p.top(p.anchorY - halfY)),
  ];
}

/** shifts returns the multiples of the periods by which a box comes into the window. */
export function shifts([x0, y0, x1, y1]: Box, p: Projection): Point[] {
  const [left, top, right, bottom] = windowOf(p);
  const [[west, north], [east, south]] = [
    p.unproject(left - 6, top - 6),
    p.unproject(right + 6, bottom + 6),
  ];
  // What goes round the earth may cover a pole, which its box does not.
  const polar = p.earth && x1 - x0 > 359;
  const ys = polar ? [0] : multiples(south - y1, north - y0, p.periodY);
  return multiples(west - x1, east - x0, p.periodX).flatMap((x) => ys.map((y): Point => [x, y]));
}

function multiples(least: number, most: number, period: number): number[] {
  if (!period) return least <= 0 && most >= 0 ? [0] : [];
  const [first, last] = [
    Math.max(-4, Math.ceil(least / period)),
    Math.min(4, Math.floor(most / period)),
  ];
  return Array.from({ length: last - first + 1 }, (_, i) => (first + i) * period);
}

/** onScreen returns a line in pixels, without finer detail. Canvases lose huge lines, so what lies outside runs along a margin. */
export function onScreen(
  line: Point[],
  [shiftX, shiftY]: Point,
  p: Projection,
  closed: boolean,
): Point[] {
  const margin = 10;
  let points: Point[] = [];
  let outside = false;
  line.forEach(([x, y], i) => {
    const [left, top, last] = [p.left(x + shiftX), p.top(y + shiftY), points.at(-1)];
    if (last && i < line.length - 1 && Math.abs(left - last[0]) + Math.abs(top - last[1]) < 1.5)
      return;
    points.push([left, top]);
    outside ||= !p.shows(left, top, margin);
  });
  if (!outside) return points;
  if (closed) points.push(points[0]);
  for (const [axis, size] of [p.width, p.height].entries()) {
    points = within(within(points, axis, -margin, 1), axis, size + margin, -1);
  }
  return points;
}

/** within is a step of Sutherland and Hodgman's clipping: it keeps the side of a limit that sign points to. */
function within(points: Point[], axis: number, limit: number, sign: number): Point[] {
  const inside = (point: Point) => sign * (point[axis] - limit) >= 0;
  const kept: Point[] = [];
  points.forEach((b, i) => {
    const a = points[i - 1];
    if (a && inside(a) !== inside(b)) {
      const share = (limit - a[axis]) / (b[axis] - a[axis]);
      kept.push([a[0] + share * (b[0] - a[0]), a[1] + share * (b[1] - a[1])]);
    }
    // A point that is moved onto the limit keeps a ring closed for the next step.
    if (inside(b)) kept.push(b);
    else if (!a || i === points.length - 1) kept.push(axis ? [b[0], limit] : [limit, b[1]]);
  });
  return kept;
}
