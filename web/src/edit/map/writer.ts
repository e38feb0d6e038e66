// From points of the map to the values of the file, in the form and unit that they had.
import { clamp } from "../../format";
import type { Point } from "../../map/outlines";
import { nearest, type Projection } from "../../map/projection";
import type { Draft, Value } from "../draft";
import { boxOf, type Item, metresBetween } from "./layout";

export type Mapping = Record<string, Value>;

/** lengths are in metres and angles in degrees, as in internal/base/units. */
const lengths = new Map(Object.entries({ m: 1, km: 1000, NM: 1852, nmi: 1852, mi: 1609.344, ft: 0.3048, cm: 0.01, mm: 0.001 }));
const angles = new Map(Object.entries({ deg: 1, "°": 1, rad: 180 / Math.PI }));

export const isMapping = (value?: Value): value is Mapping => !!value && typeof value === "object" && !Array.isArray(value);

/** Writer throws an Error that tells the user what cannot be written, and what to do instead. */
export class Writer {
  /** left are the places that a position has named, and no longer does. */
  readonly left = new Set<string>();
  /** step is the least difference that is worth writing, in units of y. */
  private step: number;

  constructor(private readonly draft: Draft, private readonly p: Projection, private readonly places: Item[]) {
    this.step = 1 / p.ky;
  }

  /** value returns the item's old value with the item's points, which were from. A new shape has neither. */
  value({ form, points }: Pick<Item, "form" | "points">, old?: Value, from: Point[] = []): Value {
    const box = boxOf(points);
    // A shape that is small on the screen keeps its form.
    this.step = Math.min(1 / this.p.ky, Math.max(box[2] - box[0], box[3] - box[1]) / 50 || Infinity);
    const fields = isMapping(old) ? old : {};
    if (form === "place") return this.position(points[0], old, from[0], false);
    if (form === "platform") {
      if (fields.in) throw new Error("These platforms are scattered in an area. Move the area, or replace “in” by “at” in their form.");
      const source = ["table", "tracks", "elements", "walker"].find((key) => fields[key]);
      if (source) throw new Error(`The positions of these platforms come from “${source}”. Change them there.`);
      return { ...fields, at: this.position(points[0], fields.at, from[0]) };
    }
    if (form === "circle") {
      const centre = points[0] === from[0] ? fields.centre : this.position(points[0], fields.centre, from[0]);
      if (from.length && points[0] !== from[0]) return { ...fields, centre };
      const step = this.step / this.p.pixels(1, 0)[1] * this.p.ky;
      return { ...fields, centre, radius: this.quantity(metresBetween(points[0], points[1], this.p.space), fields.radius, lengths, step) };
    }
    if (form === "box") {
      const was = boxOf(from);
      const side = (key: string, i: number) => [key, box[i] === was[i] ? fields[key] : this.coordinate(box[i], i % 2, fields[key])];
      return Object.fromEntries([side("west", 0), side("east", 2), side("south", 1), side("north", 3)]);
    }
    const list = Array.isArray(old) ? old : [];
    return points.map((point, i) => {
      if (from.includes(point)) return list[from.indexOf(point)];
      if (points.length === from.length) return this.position(point, list[i], from[i]);
      // A new point is written like the one before it, at the same altitude.
      const like = list[i - 1];
      return this.position(point, typeof like === "string" ? undefined : like);
    });
  }

  /** position names the place that lies exactly at the point, unless that would lose an altitude. */
  private position(at: Point, old?: Value, from?: Point, naming = true): Value {
    const high = Array.isArray(old) ? old.length > 2 : isMapping(old) && ("alt" in old || "z" in old);
    const here = this.places.filter(({ points: [point] }) => naming && !high && String(point) === String(at));
    if (here.some(({ name }) => name === old)) return old as string;
    if (typeof old === "string" && this.places.some(({ name }) => name === old)) {
      if (!here.length) this.left.add(old);
      const place = this.draft.get(["places", old]);
      return this.position(at, typeof place === "string" || (isMapping(place) && place.file) ? undefined : place, undefined, naming);
    }
    const given = isMapping(old) ? old.file : old;
    if (typeof given === "string" && given) throw new Error(`The position is given by “${given}”. Change it in the form.`);
    const axis = (i: number, text?: Value) => (text && at[i] === from?.[i] ? text : this.coordinate(at[i], i, text));
    const fields = isMapping(old) ? old : {};
    const list = Array.isArray(old) ? old : [];
    let value: Value = [axis(0, list[0]), axis(1, list[1]), ...list.slice(2)];
    if (this.p.earth) value = { ...fields, lat: axis(1, fields.lat), lon: axis(0, fields.lon) };
    else if (isMapping(old)) value = { ...fields, x: axis(0, fields.x), y: axis(1, fields.y) };
    return here[0]?.name ?? value;
  }

  coordinate(value: number, axis: number, old?: Value): string {
    if (!this.p.earth) return this.quantity(value, old, lengths, this.step);
    return this.quantity(axis ? clamp(value, -90, 90) : Math.abs(value) > 180 ? nearest(value, 360) : value, old, angles, this.step);
  }

  private quantity(value: number, old: Value | undefined, units: Map<string, number>, step: number): string {
    const [literal, gap, written] = String(old || 0).match(/^[-+]?[\d.]+(?:[eE][-+]?\d+)?( *)(\S*)$/) ?? [];
    const unit = written || (units === angles ? "deg" : step < 10 ? "m" : "km");
    const size = units.get(unit);
    if (!literal || !size) throw new Error(`“${old}” is computed, and pointing would replace it. Change it in the form.`);
    return Number((value / size).toFixed(clamp(Math.ceil(-Math.log10(step / size)), 0, 9))) + (written ? gap : " ") + unit;
  }
}
