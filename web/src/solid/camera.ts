// Projects places in the space to pixels, in perspective. All arithmetic is in double precision, so
// that nothing jitters at street scale. A position passes through four forms:
//
//   place   x and y in the units of the space, and an altitude in metres
//   world   metres, with exaggerated heights; on the earth from its centre, with z northwards
//   seen    metres to the right of the eye, above it and in front of it
//   pixel   from the left and from the top of the map
import { Vector3 } from "three";
import type { Angle } from "../address";
import type { Box } from "../answers";
import { clamp } from "../format";
import { boxAround, earthRadius, type Point, radians } from "../map/outlines";
import {
  type Look,
  metresPerDegree,
  nearest,
  type Place,
  type Projection,
} from "../map/projection";
import type { Relief } from "./terrain";

/** halfView is half the angle that the shorter side of the map takes in, in radians. */
export const halfView = 17.5 * radians;
/** widestSpan, in degrees, leaves room around the geostationary orbits. */
const widestSpan = 4000;
/** Beyond polarLatitude, a drag keeps the view's direction, so that it can cross the pole. */
const polarLatitude = 75;

export function spanInMetres({ look, earth }: Projection): number {
  return look.span * (earth ? metresPerDegree : 1);
}

/** Camera looks at the middle of a flat map, from the distance at which the scale is the same. */
export class Camera {
  readonly earth: boolean;
  /** target and eye are points of the world. */
  readonly target: Vector3;
  readonly eye: Vector3;
  /** right, up and forward are the unit vectors of the view, in the world. */
  readonly right: Vector3;
  readonly up: Vector3;
  readonly forward: Vector3;
  /** distance is from the eye to the target, in metres. */
  readonly distance: number;
  /** focal is the number of pixels that a metre takes at a depth of one metre. */
  readonly focal: number;
  /** middle is the pixel at which the target appears. */
  readonly middle: Point;
  /** key is equal for cameras that show the same picture. */
  readonly key: string;
  /** ahead is the level direction of the view. */
  private readonly ahead: Vector3;
  /** altitude is the altitude of the target. */
  private readonly altitude: number;
  private readonly scratch = new Vector3();

  /** covered is the width of the legend. */
  constructor(
    readonly flat: Projection,
    readonly angle: Angle,
    readonly relief?: Relief,
    covered = 0,
  ) {
    const { look, width, height } = flat;
    this.earth = flat.earth;
    this.altitude = look.z ? this.standing(look.x, look.y, look.z) : this.ground(look.x, look.y);
    this.target = this.world([look.x, look.y, this.altitude]);
    this.focal = Math.min(width, height) / 2 / Math.tan(halfView);
    this.distance = spanInMetres(flat) / 2 / Math.tan(halfView);
    this.middle = [(width + covered) / 2, height / 2];

    // The tilt fades as the whole globe comes into sight, or it would push the globe off the map.
    const fading = this.earth ? clamp((100 - look.span) / 80, 0, 1) : 1;
    const tilt = angle.tilt * radians * fading;
    const [east, north, zenith] = this.axesAt(look.x, look.y);
    this.ahead = turned(north, east, angle.heading * radians);
    this.right = this.ahead.clone().cross(zenith);
    this.forward = turned(zenith.clone().negate(), this.ahead, tilt);
    this.up = this.right.clone().cross(this.forward);
    this.eye = this.target.clone().addScaledVector(this.forward, -this.distance);
    this.key = JSON.stringify([look, angle, width, height, covered, !relief]);
  }

  /** metresPerPixel is the scale at the target. */
  get metresPerPixel(): number {
    return this.distance / this.focal;
  }

  /** axesAt returns the directions to the east, to the north and upwards. */
  axesAt(x: number, y: number): Vector3[] {
    if (!this.earth) return [new Vector3(1, 0, 0), new Vector3(0, 1, 0), new Vector3(0, 0, 1)];
    const east = new Vector3(-Math.sin(x * radians), Math.cos(x * radians), 0);
    const zenith = this.world([x, y, 0]).normalize();
    const north = zenith.clone().cross(east);
    return [east, north, zenith];
  }

  /** ground returns the altitude of the terrain. */
  ground(x: number, y: number): number {
    return this.relief?.at(x, y) ?? 0;
  }

  /** isGrounded says whether a place is less than a metre above the terrain. */
  isGrounded([x, y, z]: Place): boolean {
    return z < this.ground(x, y) + 1;
  }

  /** standing lifts an altitude that is below the land onto the land, as sensors do. */
  standing(x: number, y: number, z: number): number {
    const ground = this.ground(x, y);
    return ground > 0 && ground > z ? ground : z;
  }

  /** world turns a place into a point of the world. */
  world([x, y, z]: Place, into = new Vector3()): Vector3 {
    const height = z * this.angle.exaggeration;
    if (!this.earth) return into.set(x, y, height);
    const fromAxis = (earthRadius + height) * Math.cos(y * radians);
    return into.set(
      fromAxis * Math.cos(x * radians),
      fromAxis * Math.sin(x * radians),
      (earthRadius + height) * Math.sin(y * radians),
    );
  }

  /** place turns a point of the world into a place. */
  place(at: Vector3): Place {
    if (!this.earth) return [at.x, at.y, at.z / this.angle.exaggeration];
    const longitude = Math.atan2(at.y, at.x) / radians;
    const latitude = Math.atan2(at.z, Math.hypot(at.x, at.y)) / radians;
    const altitude = (at.length() - earthRadius) / this.angle.exaggeration;
    return [longitude, latitude, altitude];
  }

  /** hides says whether the globe lies between the eye and a point of the world. */
  hides(at: Vector3): boolean {
    if (!this.earth) return false;
    const ray = this.scratch.subVectors(at, this.eye);
    // The ray comes closest to the centre of the earth after this share of its length.
    const share = -this.eye.dot(ray) / ray.lengthSq();
    if (share <= 0 || share >= 1) return false;
    const closest = ray.multiplyScalar(share).add(this.eye);
    return closest.lengthSq() < (earthRadius - 1) ** 2;
  }

  /** seen turns a point of the world into a seen point. It overwrites its argument. */
  seen(at: Vector3): Vector3 {
    at.sub(this.eye);
    return at.set(at.dot(this.right), at.dot(this.up), at.dot(this.forward));
  }

  pixel(seen: Vector3): Point {
    return [
      this.middle[0] + (this.focal * seen.x) / seen.z,
      this.middle[1] - (this.focal * seen.y) / seen.z,
    ];
  }

  /** visiblePixel is like point for a point of the world. It overwrites its argument. */
  visiblePixel(at: Vector3): Point | undefined {
    if (this.hides(at)) return undefined;
    const seen = this.seen(at);
    return seen.z > 0 ? this.pixel(seen) : undefined;
  }

  /** point returns where a place appears, unless it is behind the eye or the globe. */
  point(x: number, y: number, z: number): Point | undefined {
    return this.visiblePixel(this.world([x, y, this.standing(x, y, z)]));
  }

  /** under returns the point of the world at a pixel and an altitude, or nothing for the sky. */
  under(left: number, top: number, altitude = this.altitude): Vector3 | undefined {
    const { eye, focal, middle } = this;
    const ray = this.forward.clone();
    ray.addScaledVector(this.right, (left - middle[0]) / focal);
    ray.addScaledVector(this.up, (middle[1] - top) / focal);
    ray.normalize();
    const length = this.lengthToHeight(ray, altitude * this.angle.exaggeration);
    return Number.isFinite(length) && length > 0 ? ray.multiplyScalar(length).add(eye) : undefined;
  }

  /** lengthToHeight returns how far a ray runs from the eye to a height; NaN if it misses. */
  private lengthToHeight(ray: Vector3, height: number): number {
    const { eye } = this;
    if (!this.earth) return (height - eye.z) / ray.z;
    const toClosest = -eye.dot(ray);
    const halfChord = Math.sqrt(toClosest ** 2 - eye.lengthSq() + (earthRadius + height) ** 2);
    return toClosest - halfChord;
  }

  /** groundAt returns the place on the terrain at a pixel. It follows the ray down in steps. */
  groundAt(left: number, top: number): Place | undefined {
    const steps = 64;
    const { lowest, highest } = this.relief ?? { lowest: 0, highest: 0 };
    const range = highest - lowest;
    const tolerance = range / steps + 1e-3;
    for (let step = 0; step < steps; step++) {
      const at = this.under(left, top, highest - (range * step) / (steps - 1));
      if (!at) continue;
      const [x, y, z] = this.place(at);
      if (z <= this.ground(x, y) + tolerance) return [x, y, z];
    }
    return undefined;
  }

  /** moved returns the view after a drag by some pixels and a zoom by a factor around a pixel. */
  moved(
    right: number,
    down: number,
    factor = 1,
    left = this.middle[0],
    top = this.middle[1],
  ): [look: Look, heading: number] {
    const old = this.flat.look;
    const wanted = old.span / factor;
    const span = this.earth ? clamp(wanted, 1e-4, widestSpan) : clamp(wanted, 1e-3, 1e12);

    const pivot = this.under(left, top) ?? this.target;
    const shift = pivot.clone().sub(this.target);
    shift.clampLength(0, this.distance); // Near the horizon, the pivot would be too far away.
    shift.multiplyScalar(1 - span / old.span);
    const steepness = Math.max(0.3, this.up.dot(this.ahead));
    shift.addScaledVector(this.right, -right * this.metresPerPixel);
    shift.addScaledVector(this.ahead, (down * this.metresPerPixel) / steepness);

    const [x, y] = this.place(shift.add(this.target));
    const look = { ...old, x, y, span };
    if (!this.earth || Math.abs(y) < polarLatitude) return [look, this.angle.heading];
    const [east, north] = this.axesAt(x, y);
    return [look, Math.atan2(this.ahead.dot(east), this.ahead.dot(north)) / radians];
  }

  /** box returns the bounds of all that can be seen, unless the horizon or a pole is near. */
  box(): Box | undefined {
    const { look, width, height } = this.flat;
    const sharesWithMargin = [-0.1, 0.5, 1.1];
    const points = [this.eye]; // What flies may be anywhere between the eye and the ground.
    for (const across of sharesWithMargin) {
      for (const down of sharesWithMargin) {
        const point = this.under(across * width, down * height, 0);
        if (!point) return undefined;
        points.push(point);
      }
    }
    const positions = points.map((point): Point => {
      const [x, y] = this.place(point);
      return [this.earth ? look.x + nearest(x - look.x, 360) : x, y];
    });
    const box = boxAround(positions);
    if (!this.earth) return box;
    const [west, south, east, north] = box;
    return east - west < 90 ? [nearest(west, 360), south, nearest(east, 360), north] : undefined;
  }
}

/** turned turns a unit vector by some radians towards another, which is perpendicular to it. */
function turned(from: Vector3, towards: Vector3, angle: number): Vector3 {
  return from.clone().multiplyScalar(Math.cos(angle)).addScaledVector(towards, Math.sin(angle));
}
