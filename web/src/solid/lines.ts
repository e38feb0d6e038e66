import type { Vector3 } from "three";
import { clamp } from "../format";
import { earthRadius, type Point, radians } from "../map/outlines";
import { nearest, type Place } from "../map/projection";
import type { Camera } from "./camera";

/**
 * linesOf returns the visible parts of a line. Its legs run as an entity would travel: along great circles, and over the
 * terrain where both ends are on the ground. A straight line runs as a ray would.
 */
export function linesOf(camera: Camera, places: Place[], straight = false): Point[][] {
  const lines: Point[][] = [];
  for (let i = 1; i < places.length; i++) {
    const points = leg(camera, places[i - 1], places[i], straight).map((at) =>
      camera.hides(at) ? undefined : camera.seen(at),
    );
    for (let n = 1; n < points.length; n++) {
      const [from, to] = clipped(camera, points[n - 1], points[n]);
      if (!from) continue;
      const last = lines.at(-1)?.at(-1);
      if (last && Math.abs(last[0] - from[0]) + Math.abs(last[1] - from[1]) < 0.01)
        lines.at(-1)?.push(to);
      else lines.push([from, to]);
    }
  }
  return lines;
}

/** leg returns points of the world from one place to another. On a torus, it goes the short way and runs over the edge. */
function leg(camera: Camera, from: Place, to: Place, straight: boolean): Vector3[] {
  const { flat, relief, earth } = camera;
  const [[x, y], dx, dy] = [
    flat.wrap(from[0], from[1]),
    nearest(to[0] - from[0], flat.periodX),
    nearest(to[1] - from[1], flat.periodY),
  ];
  const [z0, z1] = [camera.standing(...from), camera.standing(...to)];
  const [a, b] = [camera.world([x, y, z0]), camera.world([x + dx, y + dy, z1])];
  const draped =
    relief &&
    !straight &&
    z0 < camera.ground(from[0], from[1]) + 1 &&
    z1 < camera.ground(to[0], to[1]) + 1;
  const cells = draped ? Math.hypot(dx / relief.steps[0], dy / relief.steps[1]) : 0;
  const steps = clamp(
    Math.ceil(Math.max(cells, earth ? a.distanceTo(b) / earthRadius / radians : 0)),
    1,
    90,
  );
  const between = Array.from({ length: steps - 1 }, (_, i) => {
    const share = (i + 1) / steps;
    const [east, north, z] = camera.place(a.clone().lerp(b, share));
    const level = z0 + (z1 - z0) * share;
    // A ray sinks towards the earth by as much as its chord does, and that too is exaggerated.
    const ray = Math.max(level + (z - level) * camera.angle.exaggeration, Math.min(z0, z1, 0));
    return camera.world([
      east,
      north,
      draped ? camera.standing(east, north, Math.min(level, 0)) : straight ? ray : level,
    ]);
  });
  return [a, ...between, b];
}

/** clipped returns the ends of what is in sight of a piece, as Liang and Barsky do. Canvases lose huge lines. */
function clipped(camera: Camera, a?: Vector3, b?: Vector3): Point[] {
  if (!a || !b) return [];
  const slope = Math.max(camera.flat.width, camera.flat.height) / camera.focal;
  const margins = ({ x, y, z }: Vector3) => [
    slope * z - x,
    slope * z + x,
    slope * z - y,
    slope * z + y,
    z - camera.distance / 1000,
  ];
  const ofB = margins(b);
  let [first, last] = [0, 1];
  for (const [side, margin] of margins(a).entries()) {
    if (margin < 0 && ofB[side] < 0) return [];
    if (margin < 0) first = Math.max(first, margin / (margin - ofB[side]));
    else if (ofB[side] < 0) last = Math.min(last, margin / (margin - ofB[side]));
  }
  return first < last ? [first, last].map((share) => camera.pixel(a.clone().lerp(b, share))) : [];
}
