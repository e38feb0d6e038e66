// Finds rows that repeat, alone or in a cycle.
import type { Occurrence } from "./answers";

export type Foldable = Pick<
  Occurrence,
  "time" | "done" | "entity" | "event" | "source" | "payload" | "log" | "did" | "failure"
>;

/** Stretch is one row or, if it has a period, rows that repeat so many rows before them. */
export interface Stretch<T> {
  rows: T[];
  period: number;
}

const longestPeriod = 24;
const fewestFolded = 3;

export function fold<T extends Foldable>(rows: T[]): Stretch<T>[] {
  const looks = rows.map((e) =>
    JSON.stringify([e.entity, e.event, e.source, e.payload, e.log, e.did.length, e.failure]),
  );
  const stretches: Stretch<T>[] = [];
  // visible counts the rows since the last fold: only those can be referred to.
  for (let i = 0, visible = 0; i < rows.length;) {
    let best = { length: 1, period: 0 };
    for (let period = 1; period <= Math.min(visible, longestPeriod); period++) {
      let length = 0;
      while (i + length < rows.length && looks[i + length] === looks[i + length - period]) length++;
      length -= length % period;
      if (length >= fewestFolded && length > best.length) best = { length, period };
    }
    stretches.push({ rows: rows.slice(i, i + best.length), period: best.period });
    i += best.length;
    visible = best.period ? 0 : visible + 1;
  }
  return stretches;
}

export function foldText({ rows, period }: Stretch<unknown>): string {
  const times = rows.length === period ? "once more" : `${rows.length / period} more times`;
  return period === 1 ? `The same, ${times}` : `The ${period} above, ${times}`;
}
