// What the map in three dimensions chooses until the user does.
import { clamp } from "../format";
import type { Frame } from "../map/frame";
import { earthRadius, type Point, radians } from "../map/outlines";
import { metresPerDegree } from "../map/projection";
import { halfView } from "./camera";

/** orbit is the altitude in metres from which an entity counts as being in orbit. */
export const orbit = 100e3;

/** Altitudes keeps the extremes of the altitudes that entities have had. */
export class Altitudes {
  highest = 0;
  private highestBelowOrbit = 0;
  private lowestOrbit = Infinity;

  add(z: number): void {
    this.highest = Math.max(this.highest, z);
    if (z < orbit) this.highestBelowOrbit = Math.max(this.highestBelowOrbit, z);
    else this.lowestOrbit = Math.min(this.lowestOrbit, z);
  }

  /**
   * exaggeration returns the factor that lets the highest entity or summit rise by nearly an eighth
   * of the map, or 1 if orbits are in sight. The look's span and altitude are in metres.
   */
  exaggeration(span: number, altitude = 0, summit = 0): number {
    const top = Math.max(this.highestBelowOrbit, summit);
    if (top <= 0 || span > this.lowestOrbit || altitude >= orbit) return 1;
    return Number(clamp(span / 8 / top - 1, 1, 30).toPrecision(2));
  }
}

/** spanOfGlobe returns the span that shows the globe up to an altitude, widened by a factor. */
export function spanOfGlobe(altitude: number, widening: number): number {
  const radius = 1.08 * widening * (earthRadius + altitude);
  const distance = radius / Math.sin(halfView) - earthRadius;
  return (2 * distance * Math.tan(halfView)) / metresPerDegree;
}

/** crowdOf returns the mean position of the entities, unless they are spread around the globe. */
export function crowdOf(frame: Pick<Frame, "x" | "y">): Point | undefined {
  // Add up the unit vectors from the centre of the earth to the entities.
  let x = 0;
  let y = 0;
  let z = 0;
  for (let i = 0; i < frame.x.length; i++) {
    const longitude = frame.x[i] * radians;
    const latitude = frame.y[i] * radians;
    x += Math.cos(longitude) * Math.cos(latitude);
    y += Math.sin(longitude) * Math.cos(latitude);
    z += Math.sin(latitude);
  }
  const isCrowded = Math.hypot(x, y, z) > 0.3 * frame.x.length;
  if (!isCrowded) return undefined;
  return [Math.atan2(y, x) / radians, Math.atan2(z, Math.hypot(x, y)) / radians];
}
