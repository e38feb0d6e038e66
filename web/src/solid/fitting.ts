// What the map in three dimensions chooses until the user does.
import { clamp } from "../format";
import type { Frame } from "../map/frame";
import { type Point, radians } from "../map/outlines";
import { sum } from "../meter";

/** Above this altitude in metres, something is in orbit. */
export const orbit = 100e3;

/** Altitudes has the extremes of those that entities have had. */
export class Altitudes {
  highest = 0;
  private highestBelowOrbit = 0;
  private lowestOrbit = Infinity;

  add(z: number): void {
    this.highest = Math.max(this.highest, z);
    if (z < orbit) this.highestBelowOrbit = Math.max(this.highestBelowOrbit, z);
    else this.lowestOrbit = Math.min(this.lowestOrbit, z);
  }

  /** exaggeration lets the highest thing rise nearly an eighth of a map of span metres around an altitude, unless orbits are in sight. */
  exaggeration(span: number, altitude = 0, summit = 0): number {
    const top = Math.max(this.highestBelowOrbit, summit);
    if (top <= 0 || span > this.lowestOrbit || altitude >= orbit) return 1;
    return Number(clamp(span / 8 / top - 1, 1, 30).toPrecision(2));
  }
}

/** crowdOf returns the mean place of the entities on the globe, unless they are spread all around it. */
export function crowdOf({
  x: longitudes,
  y: latitudes,
}: Pick<Frame, "x" | "y">): Point | undefined {
  const mean = (of: (longitude: number, latitude: number) => number) => {
    return (
      sum(
        Array.from(longitudes, (longitude, i) => of(longitude * radians, latitudes[i] * radians)),
      ) / longitudes.length
    );
  };
  const [x, y, z] = [
    mean((a, b) => Math.cos(a) * Math.cos(b)),
    mean((a, b) => Math.sin(a) * Math.cos(b)),
    mean((_, b) => Math.sin(b)),
  ];
  return Math.hypot(x, y, z) > 0.3
    ? [Math.atan2(y, x) / radians, Math.atan2(z, Math.hypot(x, y)) / radians]
    : undefined;
}
