// The units in which plots show series. It follows internal/record/report/measure.go.
import type { SeriesInfo } from "../answers";
import { day, formatDuration, hour, minute } from "../format";

/** Measure has the factor for the values of a series, or for its counts per second. */
export interface Measure {
  text: string;
  factor: number;
}

export function isCount({ kind }: SeriesInfo): boolean {
  return kind === "counter" || kind === "table";
}

/** measureOf returns one measure for series of one unit, which all count or all do not. Each value covers interval seconds. */
export function measureOf(
  infos: SeriesInfo[],
  values: number[],
  runLength: number,
  interval: number,
): Measure {
  const [first] = infos;
  const unit = first.unit === "1" ? "" : first.unit;
  if (isCount(first)) {
    const per = forIntervals(rateFor(runLength), interval);
    return { text: `${unit} per ${per.text}`.trim(), factor: per.factor };
  }
  const isShare = (info: SeriesInfo) => info.answer_unit === "%";
  if (infos.every(isShare) && values.every((v) => v >= 0 && v <= 1)) {
    return { text: "%", factor: 100 };
  }
  const asked = infos.find((info) => info.answer_unit && !isShare(info));
  let shown = unit === "s" ? timeUnitFor(values) : { text: unit, factor: 1 };
  if (asked) shown = { text: asked.answer_unit ?? "", factor: asked.answer_factor ?? 1 };
  if (first.kind !== "sample") return shown;
  return { ...shown, text: shown.text ? `mean in ${shown.text}` : "mean" };
}

function rateFor(runLength: number): Measure {
  if (runLength > 3 * 365 * day) return { text: "year", factor: 365 * day };
  if (runLength > 4 * day) return { text: "day", factor: day };
  if (runLength > 3 * minute) return { text: "hour", factor: hour };
  return { text: "second", factor: 1 };
}

/** forIntervals returns the rate if an interval lasts a whole number of its units, and else the interval, so that no count is overstated. */
function forIntervals(rate: Measure, interval: number): Measure {
  const units = interval / rate.factor;
  const isWhole = Math.round(units) >= 1 && Math.abs(units - Math.round(units)) <= units * 1e-9;
  if (isWhole || interval === Infinity) return rate;
  const text = formatDuration(interval);
  const names: Record<string, string> = {
    "1 d": "day",
    "1 h": "hour",
    "1 min": "minute",
    "1 s": "second",
  };
  return { text: names[text] ?? text, factor: interval };
}

function timeUnitFor(seconds: number[]): Measure {
  const peak = seconds.reduce((most, v) => Math.max(most, Math.abs(v)), 0);
  if (peak >= 2 * day) return { text: "d", factor: 1 / day };
  if (peak >= 2 * hour) return { text: "h", factor: 1 / hour };
  if (peak >= 2 * minute) return { text: "min", factor: 1 / minute };
  if (peak > 0 && peak < 0.1) return { text: "ms", factor: 1000 };
  return { text: "s", factor: 1 };
}
