import { nearest } from "./projection";

/** Places that leave no gap of so many degrees go round the earth, and get the usual world map. */
const leastGap = 70;

/** middleLongitude is opposite the widest gap between places, where a map is best cut open. */
export function middleLongitude(longitudes: number[]): number {
  const sorted = longitudes.map((x) => nearest(x, 360)).sort((a, b) => a - b);
  let [widest, middle] = [leastGap, 0];
  for (const [i, west] of sorted.entries()) {
    const gap = (sorted[i + 1] ?? sorted[0] + 360) - west;
    if (gap > widest) [widest, middle] = [gap, west + gap / 2 + 180];
  }
  return nearest(middle, 360);
}

/** turnTowards returns the multiple of 360 that brings a longitude closest to another. */
export function turnTowards(longitude: number, other: number): number {
  return 360 * Math.round((other - longitude) / 360);
}
