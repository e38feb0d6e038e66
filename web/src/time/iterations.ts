// Times in a run that consists of iterations. The last iteration lasts until the end of the run.
import type { About } from "../answers";
import { day, formatTime, hour, secondOfDay } from "../format";

const typedTime =
  /^(?:iteration\s*(\d+)(?:\s+of\s+\d+)?[,\s]*)?(?:(\d+)d\s*)?(\d+:\d\d(?::[\d.]+)?)?$/i;

export class Iterations {
  readonly count: number;
  /** period is the length of an iteration, and origin the time of day at its start, in seconds. */
  private readonly period: number;
  private readonly origin: number;

  constructor({ iterations, period_s, start }: About) {
    this.count = iterations ?? 1;
    this.period = period_s ?? Infinity;
    this.origin = start ? secondOfDay(start) : 0;
  }

  /** at returns the number of the iteration that contains a time, from 1. */
  at(seconds: number): number {
    return Math.min(Math.floor(seconds / this.period + 1e-12) + 1, this.count);
  }

  startOf(iteration: number): number {
    return (iteration - 1) * this.period;
  }

  /** format writes a time as its iteration and the clock time within that iteration. */
  format(seconds: number, decimals?: number): string {
    const iteration = this.at(seconds);
    const clock = this.origin + Math.max(seconds - this.startOf(iteration), 0);
    const length = clock < day ? hour : Infinity;
    return `iteration ${iteration} of ${this.count}, ${formatTime(clock, length, decimals)}`;
  }

  /**
   * parse converts "iteration 2, 1:30", "iteration 2" or "1:30" into seconds since the start of the
   * run. A time without an iteration is in the iteration that contains now. Any other text, and an
   * iteration or time of day that the run lacks, gives undefined.
   */
  parse(text: string, now: number): number | undefined {
    const [, number, days, clock] = text.match(typedTime) ?? [];
    if (!number && (!clock || days)) return undefined;
    const iteration = number ? Number(number) : this.at(now);
    const within = clock ? Number(days ?? 0) * day + secondOfDay(clock) - this.origin : 0;
    const exists = iteration >= 1 && iteration <= this.count && within >= 0;
    return exists ? this.startOf(iteration) + within : undefined;
  }

  /** numbered returns the iterations whose numbers have room on a timeline of so many pixels. */
  numbered(length: number, pixels: number): number[] {
    const step = Math.ceil((32 * length) / (this.period * pixels));
    const all = Array.from({ length: this.count }, (_, i) => i + 1);
    return all.filter((iteration) => (iteration - 1) % step === 0);
  }
}
