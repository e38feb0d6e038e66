// The units in which positions are written, as in internal/base/units.
import { radians } from "../../map/outlines";

export const metresPerUnit = new Map([
  ["m", 1],
  ["km", 1000],
  ["NM", 1852],
  ["nmi", 1852],
  ["mi", 1609.344],
  ["ft", 0.3048],
]);

export const degreesPerUnit = new Map([
  ["deg", 1],
  ["°", 1],
  ["rad", 1 / radians],
]);
