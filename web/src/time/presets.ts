// Durations and paces that suit the length of a run.
import { day, hour, minute, roundDown } from "../format";

const clockSteps = [1, 2, 5, 10, 15, 30].flatMap((n) => [n, n * minute]).concat([1, 2, 3, 6, 12].map((n) => n * hour)).sort((a, b) => a - b);
const durations = [1e-9, 1e-6, 1e-5, 1e-4, 0.001, 0.01, 0.1, 1, 10, minute, 10 * minute, hour, 6 * hour, day, 7 * day, 30 * day];

/** roundDuration rounds down to a duration that is round by the clock. */
export function roundDuration(seconds: number): number {
  if (seconds >= day) return roundDown(seconds / day) * day;
  return clockSteps.findLast((step) => step <= seconds) ?? roundDown(seconds);
}

/** watchablePace lets a run take two minutes or a little more. */
export function watchablePace(length: number): number {
  return roundDuration(length / 120);
}

export function paces(length: number): number[] {
  const suitable = durations.filter((pace) => length / pace >= 5 && length / pace <= 3 * hour);
  return [...new Set([1, watchablePace(length), ...suitable])].sort((a, b) => a - b);
}

export function steps(length: number): number[] {
  return durations.filter((step) => step <= length / 10 && step >= length / 1e5);
}
