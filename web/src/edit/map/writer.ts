import { clamp } from "../../format";
import { boxAround, type Point } from "../../map/outlines";
import { metresPerDegree, nearest, type Projection } from "../../map/projection";
import { isMapping, type Mapping, type Value } from "../yaml/value";
import type { Board } from "./board";
import { type Form, longerSide, metresBetween } from "./layout";
import { degreesPerUnit, metresPerUnit } from "./units";

const xAxis = 0;
const yAxis = 1;
/** dataKeys are the keys by which an entry or a shape takes its positions from data. */
const dataKeys = ["table", "tracks", "elements", "walker", "file"];

const fieldsOf = (value?: Value): Mapping => (isMapping(value) ? value : {});
const itemsOf = (value?: Value): Value[] => (Array.isArray(value) ? value : []);

/**
 * Writer turns points of the map into values of the file. The parameter "old" is the value so far,
 * whose form and units are kept, and "was" is its position on the map. A new item has neither.
 * If a value cannot be written, an error tells the user what to do instead.
 */
export class Writer {
  /** note is set when a position that named a place gets coordinates of its own. */
  note = "";
  private readonly p: Projection;
  /** precision is the least difference that is worth writing, in the units of y. */
  private precision: number;

  constructor(private readonly board: Board) {
    this.p = board.projection;
    this.precision = 1 / this.p.ky;
  }

  /** value writes a whole item. */
  value(form: Form, points: Point[], old?: Value, was: Point[] = []): Value {
    const fields = fieldsOf(old);
    if (!points.length || dataKeys.some((key) => fields[key])) {
      throw new Error(
        "The positions come from data, such as a table or GeoJSON. Change them there.",
      );
    }
    if (fields.in) {
      throw new Error(
        "These platforms are scattered in an area. " +
          "Move the area, or change “in” to “at” in the form.",
      );
    }
    // A shape that is small on the screen needs more digits than a pixel warrants.
    const pixel = 1 / this.p.ky;
    const size = longerSide(boxAround(points));
    this.precision = size > 0 ? Math.min(pixel, size / 50) : pixel;

    switch (form) {
      case "place":
        return this.position(points[0], old, was[0], false);
      case "platform":
        return { ...fields, at: this.position(points[0], fields.at, was[0]) };
      case "circle":
        return this.circle(points, fields, was[0]);
      case "box":
        return this.box(points, fields, was);
      default:
        return this.line(points, itemsOf(old), was);
    }
  }

  /** position writes a point. It names a place at the point, unless an altitude would be lost. */
  position(at: Point, old?: Value, was?: Point, mayNamePlace = true): Value {
    const fields = fieldsOf(old);
    const places = this.board.shapes.filter(({ form }) => form === "place");
    const oldPlace = places.find(({ name }) => name === old);
    if (fields.file) throw wouldReplace(fields.file);
    if (old && typeof old === "string" && !oldPlace) throw wouldReplace(old);

    const altitude = fields.alt ?? fields.z ?? itemsOf(old)[2];
    if (mayNamePlace && !altitude) {
      const here = places.filter(({ points }) => String(points) === String(at));
      const place = here.find((other) => other === oldPlace) ?? here[0];
      if (place) return place.name;
    }
    if (!oldPlace) return this.coordinates(at, old, was);

    this.note = `The position no longer follows the place ${oldPlace.name}.`;
    const placeValue = this.board.editor.draft.get(oldPlace.path);
    const hasCoordinates = typeof placeValue !== "string" && oldPlace.points.length > 0;
    return this.position(at, hasCoordinates ? placeValue : undefined, undefined, false);
  }

  coordinate(value: number, axis: number, old?: Value, was?: number): Value {
    if (old && value === was) return old;
    if (!this.p.earth) return length(value, old, this.precision);
    if (axis === yAxis) return quantity(clamp(value, -90, 90), old, this.precision, "deg");
    const longitude = Math.abs(value) > 180 ? nearest(value, 360) : value;
    return quantity(longitude, old, this.precision, "deg");
  }

  private coordinates(at: Point, old?: Value, was?: Point): Value {
    const x = (oldX?: Value): Value => this.coordinate(at[xAxis], xAxis, oldX, was?.[xAxis]);
    const y = (oldY?: Value): Value => this.coordinate(at[yAxis], yAxis, oldY, was?.[yAxis]);
    const fields = fieldsOf(old);
    if (this.p.earth) return { ...fields, lat: y(fields.lat), lon: x(fields.lon) };
    if (isMapping(old)) return { ...old, x: x(old.x), y: y(old.y) };
    const [oldX, oldY, ...altitude] = itemsOf(old);
    return [x(oldX), y(oldY), ...altitude];
  }

  private circle([centre, rim]: Point[], old: Mapping, was?: Point): Value {
    const isMoved = was !== undefined && centre !== was;
    if (isMoved) return { centre: this.position(centre, old.centre, was), radius: old.radius };
    const precision = this.precision * (this.p.earth ? metresPerDegree : 1);
    const radius = length(metresBetween(centre, rim, this.p.space), old.radius, precision);
    return { centre: was ? old.centre : this.position(centre), radius };
  }

  private box(corners: Point[], old: Mapping, was: Point[]): Value {
    const [west, south, east, north] = boxAround(corners);
    const [wasWest, wasSouth, wasEast, wasNorth] = boxAround(was);
    // The sides of a box that goes round the earth would meet or pass each other.
    const goesRound = this.p.earth && east - west >= 360 - this.precision;
    return {
      west: this.coordinate(goesRound ? -180 : west, xAxis, old.west, wasWest),
      east: this.coordinate(goesRound ? 180 : east, xAxis, old.east, wasEast),
      south: this.coordinate(south, yAxis, old.south, wasSouth),
      north: this.coordinate(north, yAxis, old.north, wasNorth),
    };
  }

  /** line writes the points of a route or a polygon. */
  private line(points: Point[], old: Value[], was: Point[]): Value {
    return points.map((point, i) => {
      if (was.includes(point)) return old[was.indexOf(point)];
      if (points.length === was.length) return this.position(point, old[i], was[i]);
      // A new point is written like the point before it, at the same altitude.
      const previous = old[i - 1];
      return this.position(point, typeof previous === "string" ? undefined : previous);
    });
  }
}

function wouldReplace(expression: Value | undefined): Error {
  return new Error(`Editing on the map would replace “${expression}”. Change that in the form.`);
}

function length(metres: number, old: Value | undefined, precision: number): string {
  return quantity(metres, old, precision, precision < 10 ? "m" : "km");
}

/** quantity writes metres or degrees in the old value's unit, or else in the usual unit. */
function quantity(value: number, old: Value | undefined, precision: number, usual: string): string {
  const literal = /^[-+]?[\d.]+(?:[eE][-+]?\d+)?( *)(\S*)$/.exec(String(old || 0));
  if (!literal) throw wouldReplace(old);
  const [, oldGap, oldUnit] = literal;
  const unit = oldUnit || usual;
  const size = metresPerUnit.get(unit) ?? degreesPerUnit.get(unit);
  if (!size) throw wouldReplace(old);
  const decimals = clamp(Math.ceil(-Math.log10(precision / size)), 0, 9);
  const rounded = Number((value / size).toFixed(decimals));
  const gap = oldUnit ? oldGap : " ";
  return `${rounded}${gap}${unit}`;
}
