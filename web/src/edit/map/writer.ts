// From points of the map to the values of the file, in the form and unit that they had.
import { clamp } from "../../format";
import { boxAround, type Point, radians } from "../../map/outlines";
import { nearest } from "../../map/projection";
import type { Value } from "../draft";
import { isMapping } from "../yaml/value";
import type { Board } from "./board";
import { type Form, metresBetween } from "./layout";

/** sizes are in metres and degrees, as in internal/base/units. */
const sizes = new Map(
  Object.entries({
    m: 1,
    km: 1e3,
    NM: 1852,
    nmi: 1852,
    mi: 1609.344,
    ft: 0.3048,
    deg: 1,
    "°": 1,
    rad: 1 / radians,
  }),
);

/** Writer throws an Error that tells the user what cannot be written, and what to do instead. */
export class Writer {
  /** note tells of a position that has named a place, and no longer does. */
  note = "";

  /** step is the least difference that is worth writing, in units of y. */
  constructor(
    private readonly board: Board,
    private readonly p = board.projection,
    private step = 1 / p.ky,
  ) {}

  /** value returns an item's old value with other points than it had. A new shape has had neither. */
  value(form: Form, points: Point[], old?: Value, had: Point[] = []): Value {
    const [box, fields, list] = [
      boxAround(points),
      isMapping(old) ? old : {},
      Array.isArray(old) ? old : [],
    ];
    // A shape that is small on the screen keeps its form.
    this.step = Math.min(
      1 / this.p.ky,
      Math.max(box[2] - box[0], box[3] - box[1]) / 50 || Infinity,
    );
    const source = ["table", "tracks", "elements", "walker", "file"].find((key) => fields[key]);
    if (source || !points.length)
      throw new Error(
        "The positions come from data, such as a table or GeoJSON. Change them there.",
      );
    if (fields.in)
      throw new Error(
        "These platforms are scattered in an area. Move the area, or change “in” to “at” in the form.",
      );
    if (form === "place") return this.position(points[0], old, had[0], false);
    if (form === "platform") return { ...fields, at: this.position(points[0], fields.at, had[0]) };
    if (form === "circle") {
      const [metres, step] = [
        metresBetween(points[0], points[1], this.p.space),
        (this.step * this.p.ky) / this.p.pixels(1, 0)[1],
      ];
      const radius =
        had.length && points[0] !== had[0] ? fields.radius : quantity(metres, fields.radius, step);
      return {
        centre:
          points[0] === had[0] ? fields.centre : this.position(points[0], fields.centre, had[0]),
        radius,
      };
    }
    if (form === "box") {
      const side = (key: string, i: number) =>
        this.coordinate(box[i], i % 2, fields[key], boxAround(had)[i]);
      return {
        west: side("west", 0),
        east: side("east", 2),
        south: side("south", 1),
        north: side("north", 3),
      };
    }
    return points.map((point, i) => {
      if (had.includes(point)) return list[had.indexOf(point)];
      if (points.length === had.length) return this.position(point, list[i], had[i]);
      // A new point is written like the one before it, at the same altitude.
      return this.position(point, typeof list[i - 1] === "string" ? undefined : list[i - 1]);
    });
  }

  /** position names the place that lies exactly at the point, unless that would lose an altitude. */
  position(at: Point, old?: Value, had?: Point, naming = true): Value {
    const [fields, list] = [isMapping(old) ? old : {}, Array.isArray(old) ? old : []];
    const places = this.board.shapes.filter(({ form }) => form === "place");
    const [named, here] = [
      places.find(({ name }) => name === old),
      places.filter(({ points }) => naming && String(points) === String(at)),
    ];
    if (!named && old && (typeof old === "string" || fields.file))
      throw computed(fields.file ?? old);
    if (here.length && !(fields.alt ?? fields.z ?? list[2]))
      return (here.find((place) => place === named) ?? here[0]).name;
    if (named) {
      this.note = `The position no longer follows the place ${named.name}.`;
      const like = this.board.editor.draft.get(named.path);
      return this.position(
        at,
        typeof like === "string" || !named.points.length ? undefined : like,
        undefined,
        false,
      );
    }
    const axis = (i: number, text?: Value) => this.coordinate(at[i], i, text, had?.[i]);
    if (this.p.earth) return { ...fields, lat: axis(1, fields.lat), lon: axis(0, fields.lon) };
    return isMapping(old)
      ? { ...old, x: axis(0, old.x), y: axis(1, old.y) }
      : [axis(0, list[0]), axis(1, list[1]), ...list.slice(2)];
  }

  coordinate(value: number, axis: number, old?: Value, had?: number): Value {
    if (old && value === had) return old;
    if (!this.p.earth) return quantity(value, old, this.step);
    return quantity(
      axis ? clamp(value, -90, 90) : Math.abs(value) > 180 ? nearest(value, 360) : value,
      old,
      this.step,
      "deg",
    );
  }
}

const computed = (text: Value | undefined) =>
  new Error(`Pointing would replace “${text}”. Change that in the form.`);

function quantity(
  value: number,
  old: Value | undefined,
  step: number,
  usual = step < 10 ? "m" : "km",
): string {
  const [literal, gap, unit] =
    String(old || 0).match(/^[-+]?[\d.]+(?:[eE][-+]?\d+)?( *)(\S*)$/) ?? [];
  const size = sizes.get(unit || usual);
  if (!literal || !size) throw computed(old);
  return (
    Number((value / size).toFixed(clamp(Math.ceil(-Math.log10(step / size)), 0, 9))) +
    (unit ? gap + unit : ` ${usual}`)
  );
}
