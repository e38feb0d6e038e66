// Reads a position that the user has typed. A text is refused unless all of it is understood, and
// in only one way.
import type { Point } from "../../map/outlines";
import { metresPerUnit } from "./units";

/** Coordinate is in degrees or metres. It has an axis if the text names one, as "50 N" does. */
interface Coordinate {
  value: number;
  axis?: "x" | "y";
}

const number = String.raw`(\d+(?:\.\d+)?|\.\d+)`;
const lengthPattern = new RegExp(`^(?:([xy]) ?[:=]? ?)?([-+]?)${number} ?([a-zA-Z]*)$`);
/** anglePattern captures a label or hemisphere, a sign, the size, and a hemisphere behind it. */
const anglePattern = /^(?:(LAT|LON|[NSEW]) ?[:=]? ?)?([-+]?)([\d.][\d.°:'" ]*?) ?([NSEW]?)$/;
/** sizePatterns match degrees alone, with minutes, and with minutes and seconds. */
const sizePatterns = [
  new RegExp(`^${number} ?°?$`),
  new RegExp(String.raw`^(\d+) ?[°: ] ?${number}'?$`),
  new RegExp(String.raw`^(\d+) ?[°: ] ?(\d+)[': ] ?${number}"?$`),
];

/** readPosition returns a longitude and a latitude on the earth, or else x and y in metres. */
export function readPosition(typed: string, earth: boolean): Point | undefined {
  const text = simplified(typed);
  const read = earth ? readAngle : readLength;
  const readings = new Map<string, Point>();
  for (const { 0: separator, index } of text.matchAll(/ ?[,;/] ?| |/g)) {
    const first = read(text.slice(0, index));
    const second = read(text.slice(index + separator.length));
    if (!first || !second) continue;
    // Only letters can stand in for a separator, as in "50N1W".
    if (!separator && !(first.axis && second.axis)) continue;
    const point = earth ? pointOf(second, first) : pointOf(first, second);
    if (point) readings.set(String(point), point);
  }
  if (readings.size !== 1) return undefined;
  const [[x, y]] = readings.values();
  if (earth && (Math.abs(x) > 360 || Math.abs(y) > 90)) return undefined;
  return [x, y];
}

/** simplified replaces typographic signs and words by short forms, and drops enclosing brackets. */
function simplified(text: string): string {
  return text
    .replace(/[\p{Pd}−]/gu, "-")
    .replace(/[′’]/g, "'")
    .replace(/[″”]|''/g, '"')
    .replace(/[º˚]|deg(rees)?/gi, "°")
    .replace(/north|south|east|west/gi, (word) => word[0])
    .replace(/latitude|longitude/gi, (word) => word.slice(0, 3))
    .replace(/\s+/g, " ")
    .replace(/^ ?[([{](.*)[)\]}] ?$/, "$1")
    .trim();
}

/** pointOf takes two coordinates for x and y, unless they name their axes the other way round. */
function pointOf(x: Coordinate, y: Coordinate): Point | undefined {
  if (x.axis && x.axis === y.axis) return undefined;
  const swapped = x.axis === "y" || y.axis === "x";
  return swapped ? [y.value, x.value] : [x.value, y.value];
}

function readLength(text: string): Coordinate | undefined {
  const found = lengthPattern.exec(text);
  if (!found) return undefined;
  const [, axis, sign, digits, unit] = found;
  const metres = metresPerUnit.get(unit || "km");
  if (!metres) return undefined;
  return { value: Number(sign + digits) * metres, axis: axis as Coordinate["axis"] };
}

function readAngle(text: string): Coordinate | undefined {
  const found = anglePattern.exec(text.toUpperCase());
  if (!found) return undefined;
  const [, prefix, sign, size, suffix] = found;
  const label = prefix ?? suffix;
  const isHemisphere = label.length === 1;
  if ((prefix && suffix) || (sign && isHemisphere)) return undefined;
  // Without a letter or a mark, "40 10" may be two coordinates rather than degrees and minutes.
  if (!label && /^\d+ [\d. ]+$/.test(size)) return undefined;

  const degrees = readDegrees(size);
  if (degrees === undefined) return undefined;
  const value = sign === "-" || label === "S" || label === "W" ? -degrees : degrees;
  if (!label) return { value };
  return { value, axis: ["LAT", "N", "S"].includes(label) ? "y" : "x" };
}

function readDegrees(text: string): number | undefined {
  const found = sizePatterns.map((pattern) => pattern.exec(text)).find(Boolean);
  if (!found) return undefined;
  const [degrees, minutes = 0, seconds = 0] = found.slice(1).map(Number);
  if (minutes >= 60 || seconds >= 60) return undefined;
  return degrees + minutes / 60 + seconds / 3600;
}
