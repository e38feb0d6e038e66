// The labels of axes.
import { formatNumber, formatShort } from "../format";
import { roundDuration } from "../time/presets";

/** letterWidth is that of a digit in the widest of the usual system fonts, in pixels. */
export const letterWidth = 8.5;

/** timeTicks returns as many round times as have room for their labels on so many pixels. origin is Run's. */
export function timeTicks(
  least: number,
  most: number,
  pixels: number,
  format: (seconds: number) => string,
  origin = 0,
): number[] {
  const length = most - least;
  if (!(length > 0 && pixels > 0)) return [];
  for (let wanted = (70 * length) / pixels; wanted < 3 * length; wanted *= 1.3) {
    const step = roundDuration(wanted);
    const first = Math.ceil((least + origin) / step);
    const times = Array.from(
      { length: Math.floor((most + origin) / step + 1e-9) - first + 1 },
      (_, i) => (first + i) * step - origin,
    );
    const room = (pixels * step) / length;
    if (times.every((time) => (format(time).length + 1.5) * letterWidth <= room)) return times;
  }
  return [];
}

/** valueLabels writes values with as many digits as a narrow range needs. */
export function valueLabels(values: number[]): string[] {
  const tolerance = Math.abs(values[1] - values[0]) / 100;
  const exact = values.map((value) => (Math.abs(value) < tolerance ? 0 : value));
  let digits = 4;
  const blurred = (value: number): boolean =>
    Math.abs(Number(value.toPrecision(digits)) - value) > tolerance;
  while (digits < 15 && exact.some(blurred)) digits++;
  return exact.map((value) => (digits > 4 ? formatNumber(value, digits) : formatShort(value)));
}
