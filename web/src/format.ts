// Times and numbers for people.
import type { Brief, Field } from "./answers";

export const [minute, hour, day] = [60, 3600, 86400];

const two = (n: number) => String(n).padStart(2, "0");

/** formatTime writes a time of a run that lasts length seconds: by the clock if that is an hour or more. */
export function formatTime(seconds: number, length: number, decimals = 3): string {
  if (length < hour) return `${Number(seconds.toFixed(Math.min(9, decimals + (length < 1 ? 6 : 3))))} s`;
  const [whole, fraction = ""] = seconds.toFixed(decimals).split(".");
  const days = length > day ? Math.floor(Number(whole) / day) : 0;
  const rest = Number(whole) - days * day;
  const clock = `${two(Math.floor(rest / hour))}:${two(Math.floor(rest / minute) % 60)}:${two(rest % 60)}`;
  return (length > day ? `${days}d ` : "") + clock + `.${fraction}`.replace(/\.?0*$/, "");
}

/** formatTick is formatTime without the zeros that an axis can do without. */
export function formatTick(seconds: number, length: number): string {
  return formatTime(seconds, length).replace(/(\d\d:\d\d):00$/, "$1").replace(/d 00:00$/, "d");
}

/** secondOfDay reads a time of day, alone or in About's start, whose offset from UTC it ignores. */
export function secondOfDay(text: string): number {
  const [hours, minutes, seconds = 0] = text.replace(/.*T/, "").split(":").map(Number.parseFloat);
  return hours * hour + minutes * minute + seconds;
}

/** formatDate is formatTime by the calendar of a run that has a start. The browser's time zone does not count. */
export function formatDate(start: string, seconds: number, length: number, decimals = 3): string {
  const digits = Math.min(9, decimals + (length < 1 ? 6 : length < hour ? 3 : 0));
  const [days, clock] = formatTime(secondOfDay(start) + seconds, Infinity, digits).split("d ");
  return `${new Date(Date.parse(start.slice(0, 10)) + 1000 * day * Number(days)).toISOString().slice(0, 10)} ${clock}`;
}

/** formatOffset writes the offset from UTC of About's start, after the clocks have been put forward by shift seconds. */
export function formatOffset(start: string, shift: number): string {
  const [, sign = "+", clock = "0:00"] = start.match(/([-+])(\d\d:\d\d)$/) ?? [];
  const offset = Number(`${sign}1`) * secondOfDay(clock) + shift;
  return offset === 0 ? "UTC" : `UTC${offset < 0 ? "-" : "+"}${formatTime(Math.abs(offset), day).slice(0, 5)}`;
}

const durationUnits: [string, number][] = [["d", day], ["h", hour], ["min", minute], ["s", 1], ["ms", 1e-3], ["µs", 1e-6], ["ns", 1e-9]];

export function formatDuration(seconds: number): string {
  if (seconds === 0) return "0 s";
  const [name, size] = durationUnits.find(([, size]) => Math.abs(seconds) >= size) ?? ["ns", 1e-9];
  return `${Number((seconds / size).toPrecision(3))} ${name}`;
}

/** exactTime writes a time of a run that lasts length seconds for the server. */
export function exactTime(seconds: number, length: number): string {
  return seconds >= length ? "end" : `${Math.max(0, seconds).toFixed(seconds < 1e6 ? 9 : 3)}s`;
}

/** parseSeconds reads a Moment's text, such as "1d2h3m4.5s". */
export function parseSeconds(text: string): number {
  const sizes: Record<string, number> = { ...Object.fromEntries(durationUnits), m: minute, us: 1e-6 };
  return [...text.matchAll(/([\d.]+) ?([a-zµ]+)/g)].reduce((total, [, n, unit]) => total + Number(n) * sizes[unit], 0);
}

export function formatNumber(value: number, digits = 4): string {
  const size = Math.abs(value);
  if (size !== 0 && (size < 1e-4 || size >= 1e15)) return value.toExponential(digits - 1);
  const rounded = size >= 10 ** digits ? Math.round(value) : Number(value.toPrecision(digits));
  const [whole, fraction] = String(rounded).split(".");
  return whole.replace(/\B(?=(\d{3})+$)/g, ",") + (fraction ? `.${fraction}` : "");
}

/** formatShort is for axes and legends. */
export function formatShort(value: number): string {
  const [suffix, size] = ([["G", 1e9], ["M", 1e6], ["k", 1e3]] as const).find(([, s]) => Math.abs(value) >= Math.max(s, 1e4)) ?? ["", 1];
  return formatNumber(value / size) + suffix;
}

export function formatDistance(metres: number): string {
  return Math.abs(metres) >= 1000 ? `${formatNumber(metres / 1000, 3)} km` : `${formatNumber(metres, 3)} m`;
}

export function formatShare(share: number): string {
  return `${Math.round(share * 100)} %`;
}

/** formatField shortens long fractions and leaves all else as the model wrote it. */
export function formatField(field: Field): string {
  const long = field.number !== undefined && /^-?\d+\.\d{4,}(e[-+]\d+)?$|^-?[\d.]+e[-+]\d+$/.test(field.value);
  // Due north is a course of 0, whatever rounding has left of it.
  const number = field.unit === "deg" ? Number(field.number?.toFixed(8)) : Number(field.number);
  const text = long ? formatNumber(number, 6) : (field.label ?? field.value);
  return field.unit && Number.isFinite(Number(field.value)) ? `${text} ${field.unit}` : text;
}

/** shortID is enough of the 19 digits of a spawned entity to tell it from others. */
export function shortID(id: string): string {
  return id.length > 12 ? `…${id.slice(-6)}` : id;
}

/** nameOf is the name that the server has given. Until that is known, the kind and id stand in, which find the entity too. */
export function nameOf(entity: Pick<Brief, "id" | "kind"> & { name?: string }): string {
  return entity.name ?? `${entity.kind} ${shortID(entity.id)}`;
}

/** roundDown returns the greatest of 1, 2 or 5 times a power of ten that is not above value. */
export function roundDown(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return Number((power * ([5, 2].find((m) => m * power <= value) ?? 1)).toPrecision(1));
}

export function clamp(value: number, least: number, most: number): number {
  return Math.max(least, Math.min(most, value));
}
