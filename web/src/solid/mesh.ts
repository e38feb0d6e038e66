// Grids of triangles, and the lines on which the ground's grid has its corners.
import { BufferAttribute, BufferGeometry } from "three";
import { clamp } from "../format";
import { radians } from "../map/outlines";
import { type Look, nearest } from "../map/projection";
import type { Camera } from "./camera";
import type { Relief } from "./terrain";

export const xAxis = 0;
export const yAxis = 1;

/**
 * gridOf joins rows of corners by triangles. Each corner is three numbers. A cell is left out if
 * keeps returns false for the indexes of its four corners.
 */
export function gridOf(
  corners: number[],
  columns: number,
  keeps: (cell: number[]) => boolean = () => true,
): BufferGeometry {
  const rows = corners.length / 3 / columns;
  const triangles: number[] = [];
  for (let row = 0; row < rows - 1; row++) {
    for (let column = 0; column < columns - 1; column++) {
      const corner = row * columns + column;
      const above = corner + columns;
      if (!keeps([corner, corner + 1, above, above + 1])) continue;
      triangles.push(corner, corner + 1, above + 1);
      triangles.push(corner, above + 1, above);
    }
  }
  const geometry = new BufferGeometry();
  geometry.setAttribute("position", new BufferAttribute(new Float32Array(corners), 3));
  geometry.setIndex(triangles);
  return geometry;
}

/** meshLines returns the ascending values of x or y at which the ground's grid has corners. */
export function meshLines({ earth, relief }: Camera, anchor: Look, axis: number): number[] {
  const middle = axis === xAxis ? anchor.x : anchor.y;
  const lines = earth ? globeLines(middle, anchor.span) : [middle];
  if (relief) {
    const period = earth && axis === xAxis ? 360 : 0;
    lines.push(...terrainLines(relief, axis, middle, anchor.span, period));
  }
  const reach = earth ? 180 : 20 * anchor.span;
  const isLatitude = earth && axis === yAxis;
  const least = isLatitude ? -90 : middle - reach;
  const most = isLatitude ? 90 : middle + reach;
  const distinct = new Set([least, most, ...lines.map((at) => clamp(at, least, most))]);
  return [...distinct].sort((a, b) => a - b);
}

/** globeLines returns enough lines to make the globe look round. They are closest in the middle. */
function globeLines(middle: number, span: number): number[] {
  // A chord of this many degrees is so flat that it stays within a pixel of the globe.
  const finest = Math.sqrt(span / radians / 200);
  const coarsest = 4;
  const lines: number[] = [];
  let away = 0;
  while (away < 180) {
    lines.push(middle - away, middle + away);
    away += Math.min(Math.max(finest, away / 3), coarsest);
  }
  return lines;
}

/** terrainLines picks columns or rows of the terrain, and fewer of them far from the middle. */
function terrainLines(
  relief: Relief,
  axis: number,
  middle: number,
  span: number,
  period: number,
): number[] {
  const step = relief.steps[axis];
  const size = relief.box[axis + 2] - relief.box[axis];
  const centre = relief.box[axis] + size / 2;
  const first = period ? middle + nearest(centre - middle, period) - size / 2 : relief.box[axis];
  const last = first + size;
  // Lines just outside the terrain make its edges drop straight to an altitude of 0.
  const lines = [first - step / 100, last, last + step / 100];
  let at = first;
  while (at < last - step / 2) {
    lines.push(at);
    const spacing = Math.max(span / 50, Math.abs(at - middle) / 25);
    at += Math.ceil(spacing / step) * step;
  }
  return lines;
}
