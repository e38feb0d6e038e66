// Projects lines in the space to lines of pixels.
import type { Vector3 } from "three";
import { clamp } from "../format";
import { earthRadius, type Point, radians } from "../map/outlines";
import { nearest, type Place } from "../map/projection";
import type { Camera } from "./camera";

const maxStepsPerLeg = 90;

/**
 * linesOf returns the visible parts of a line. Its legs run as an entity would travel: along great
 * circles, and over the terrain where both ends are on the ground. A straight line runs like a ray.
 */
export function linesOf(camera: Camera, places: Place[], straight = false): Point[][] {
  const lines: Point[][] = [];
  for (let i = 1; i < places.length; i++) {
    let previous: Vector3 | undefined;
    for (const point of leg(camera, places[i - 1], places[i], straight)) {
      const seen = camera.hides(point) ? undefined : camera.seen(point);
      const piece = previous && seen ? clipped(camera, previous, seen) : undefined;
      if (piece) append(lines, piece);
      previous = seen;
    }
  }
  return lines;
}

/** append continues the last line with a piece that starts at its end, or begins a new line. */
function append(lines: Point[][], [from, to]: Point[]): void {
  const line = lines.at(-1) ?? [];
  const end = line.at(-1);
  const continues = end && Math.abs(end[0] - from[0]) + Math.abs(end[1] - from[1]) < 0.01;
  if (continues) line.push(to);
  else lines.push([from, to]);
}

/** leg returns points of the world between two places. On a torus it goes the short way. */
function leg(camera: Camera, from: Place, to: Place, straight: boolean): Vector3[] {
  const { flat, relief } = camera;
  const [x, y] = flat.wrap(from[0], from[1]);
  const dx = nearest(to[0] - from[0], flat.periodX);
  const dy = nearest(to[1] - from[1], flat.periodY);
  const startZ = camera.standing(...from);
  const endZ = camera.standing(...to);
  const start = camera.world([x, y, startZ]);
  const end = camera.world([x + dx, y + dy, endZ]);

  const draped = relief && !straight && camera.isGrounded(from) && camera.isGrounded(to);
  const cells = draped ? Math.hypot(dx / relief.steps[0], dy / relief.steps[1]) : 0;
  const degrees = camera.earth ? start.distanceTo(end) / earthRadius / radians : 0;
  const steps = clamp(Math.ceil(Math.max(cells, degrees)), 1, maxStepsPerLeg);

  const points = [start];
  for (let step = 1; step < steps; step++) {
    const share = step / steps;
    const [east, north, chordZ] = camera.place(start.clone().lerp(end, share));
    let z = startZ + (endZ - startZ) * share;
    if (draped) {
      z = camera.standing(east, north, Math.min(z, 0));
    } else if (straight) {
      // A ray sinks towards the earth as the chord does, and the sinking is exaggerated too.
      const sinking = (z - chordZ) * camera.angle.exaggeration;
      z = Math.max(z - sinking, Math.min(startZ, endZ, 0));
    }
    points.push(camera.world([east, north, z]));
  }
  points.push(end);
  return points;
}

/**
 * clipped returns the ends of the part of a piece that is in sight, by the method of Liang and
 * Barsky. A canvas would drop a line whose coordinates are huge.
 */
function clipped(camera: Camera, start: Vector3, end: Vector3): Point[] | undefined {
  const endMargins = marginsOf(camera, end);
  let first = 0;
  let last = 1;
  for (const [side, startMargin] of marginsOf(camera, start).entries()) {
    const endMargin = endMargins[side];
    if (startMargin < 0 && endMargin < 0) return undefined;
    const crossing = startMargin / (startMargin - endMargin);
    if (startMargin < 0) first = Math.max(first, crossing);
    if (endMargin < 0) last = Math.min(last, crossing);
  }
  const pixelAt = (share: number): Point => camera.pixel(start.clone().lerp(end, share));
  return first < last ? [pixelAt(first), pixelAt(last)] : undefined;
}

/** marginsOf says how far a seen point is inside the four sides and the front of the view. */
function marginsOf({ flat, focal, distance }: Camera, { x, y, z }: Vector3): number[] {
  const reach = (Math.max(flat.width, flat.height) / focal) * z;
  return [reach - x, reach + x, reach - y, reach + y, z - distance / 1000];
}
