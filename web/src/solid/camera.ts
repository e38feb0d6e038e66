// From places in the space to pixels, in perspective. All of it is in double precision, so nothing jitters at street scale.
import { Vector3 } from "three";
import type { Angle } from "../address";
import type { Box } from "../answers";
import { clamp } from "../format";
import { earthRadius, type Point, radians } from "../map/outlines";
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

/**
 * Camera looks at the middle of a flat map, from where that has the same scale. The world is in metres, with exaggerated
 * heights. On the earth its origin is the centre, and its z axis points to the north pole.
 */
export class Camera {
  readonly earth: boolean;
  readonly target: Vector3;
  readonly eye: Vector3;
  readonly right: Vector3;
  readonly up: Vector3;
  readonly forward: Vector3;
  readonly distance: number;
  /** focal is the number of pixels that a metre takes at a depth of one metre. */
  readonly focal: number;
  /** middle is where the target appears. */
  readonly middle: Point;
  /** key is the same for cameras that show the same. */
  readonly key: string;
  /** ahead is the level direction of the view. */
  private readonly ahead: Vector3;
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
    this.distance = (look.span * (this.earth ? metresPerDegree : 1)) / 2 / Math.tan(halfView);
    this.middle = [(width + covered) / 2, height / 2];
    // The tilt fades as the whole globe comes into sight, which it would push off the map.
    const tilt = angle.tilt * radians * (this.earth ? clamp((100 - look.span) / 80, 0, 1) : 1);
    const [east, north, zenith] = this.axesAt(look.x, look.y);
    this.ahead = north
      .multiplyScalar(Math.cos(angle.heading * radians))
      .addScaledVector(east, Math.sin(angle.heading * radians));
    this.right = this.ahead.clone().cross(zenith);
    this.forward = this.ahead
      .clone()
      .multiplyScalar(Math.sin(tilt))
      .addScaledVector(zenith, -Math.cos(tilt));
    this.up = this.right.clone().cross(this.forward);
    this.eye = this.target.clone().addScaledVector(this.forward, -this.distance);
    this.key = JSON.stringify([look, angle, width, height, covered, !relief]);
  }

  /** axesAt returns the directions to the east, to the north and upwards. */
  axesAt(x: number, y: number): Vector3[] {
    if (!this.earth) return [new Vector3(1, 0, 0), new Vector3(0, 1, 0), new Vector3(0, 0, 1)];
    const [east, zenith] = [
      new Vector3(-Math.sin(x * radians), Math.cos(x * radians), 0),
      this.world([x, y, 0]).normalize(),
    ];
    return [east, zenith.clone().cross(east), zenith];
  }

  ground(x: number, y: number): number {
    return this.relief?.at(x, y) ?? 0;
  }

  /** standing returns the altitude at which something is shown: what is below the land stands on it, as it does for sensors. */
  standing(x: number, y: number, z: number): number {
    const ground = this.ground(x, y);
    return ground > 0 && ground > z ? ground : z;
  }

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

  /** place undoes world. */
  place(at: Vector3): Place {
    if (!this.earth) return [at.x, at.y, at.z / this.angle.exaggeration];
    const latitude = Math.atan2(at.z, Math.hypot(at.x, at.y));
    return [
      Math.atan2(at.y, at.x) / radians,
      latitude / radians,
      (at.length() - earthRadius) / this.angle.exaggeration,
    ];
  }

  /** hides says whether the globe lies between the eye and a point of the world. */
  hides(at: Vector3): boolean {
    if (!this.earth) return false;
    const ray = this.scratch.subVectors(at, this.eye);
    const closest = -this.eye.dot(ray) / ray.lengthSq();
    return (
      closest > 0 &&
      closest < 1 &&
      ray.multiplyScalar(closest).add(this.eye).lengthSq() < (earthRadius - 1) ** 2
    );
  }

  /** seen turns a point of the world into its distances to the right of the eye, above it and in front of it. */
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

  /** point returns where a place appears, unless it is behind the eye or the globe. */
  point(x: number, y: number, z: number): Point | undefined {
    const at = this.world([x, y, this.standing(x, y, z)]);
    return !this.hides(at) && this.seen(at).z > 0 ? this.pixel(at) : undefined;
  }

  /** under returns the point of the world at a pixel and an altitude, unless the pixel shows the sky. */
  under(left: number, top: number, altitude = this.altitude): Vector3 | undefined {
    const { eye, focal, middle } = this;
    const ray = this.forward.clone().addScaledVector(this.right, (left - middle[0]) / focal);
    ray.addScaledVector(this.up, (middle[1] - top) / focal).normalize();
    const [height, along] = [altitude * this.angle.exaggeration, -eye.dot(ray)];
    const far = this.earth
      ? along - Math.sqrt(along ** 2 - eye.lengthSq() + (earthRadius + height) ** 2)
      : (height - eye.z) / ray.z;
    return far > 0 && far < Infinity ? ray.multiplyScalar(far).add(eye) : undefined;
  }

  /** groundAt returns the place on the terrain at a pixel. */
  groundAt(left: number, top: number): Place | undefined {
    const [steps, { lowest, highest }] = [64, this.relief ?? { lowest: 0, highest: 0 }];
    for (let step = 0; step < steps; step++) {
      const at = this.under(left, top, highest - ((highest - lowest) * step) / (steps - 1));
      const place = at && this.place(at);
      if (place && place[2] <= this.ground(place[0], place[1]) + (highest - lowest) / steps + 1e-3)
        return place;
    }
    return undefined;
  }

  /** moved returns the look and the heading after dragging by so many pixels and zooming by factor around a point. */
  moved(
    right: number,
    down: number,
    factor = 1,
    left = this.middle[0],
    top = this.middle[1],
  ): [Look, number] {
    const { look } = this.flat;
    const span = clamp(
      look.span / factor,
      this.earth ? 1e-4 : 1e-3,
      this.earth ? widestSpan : 1e12,
    );
    // Towards the horizon, a pixel is too far away to zoom around it.
    const shift = (this.under(left, top) ?? this.target.clone())
      .sub(this.target)
      .clampLength(0, this.distance);
    const [perPixel, steepness] = [
      this.distance / this.focal,
      Math.max(0.3, this.up.dot(this.ahead)),
    ];
    shift.multiplyScalar(1 - span / look.span).addScaledVector(this.right, -right * perPixel);
    const [x, y] = this.place(
      shift.addScaledVector(this.ahead, (down * perPixel) / steepness).add(this.target),
    );
    // Near a pole, the view keeps its direction rather than its heading, and so can cross it.
    if (!this.earth || Math.abs(y) < 75) return [{ ...look, x, y, span }, this.angle.heading];
    const [east, north] = this.axesAt(x, y);
    return [
      { ...look, x, y, span },
      Math.atan2(this.ahead.dot(east), this.ahead.dot(north)) / radians,
    ];
  }

  /** box holds all that can be seen, with a margin. There is none if the horizon or a pole is near. */
  box(): Box | undefined {
    const { look, width, height, periodX } = this.flat;
    const shares = [-0.1, 0.5, 1.1];
    const rim = shares.flatMap((across) =>
      shares.map((down) => this.under(across * width, down * height, 0)),
    );
    if (rim.includes(undefined)) return undefined;
    // What flies may be anywhere between the eye and the ground.
    const places = [...rim, this.eye].map((at) => this.place(at as Vector3));
    const [xs, ys] = [
      places.map(([x]) => look.x + nearest(x - look.x, this.earth ? periodX : 0)),
      places.map(([, y]) => y),
    ];
    const [x0, y0, x1, y1] = [Math.min(...xs), Math.min(...ys), Math.max(...xs), Math.max(...ys)];
    if (!this.earth) return [x0, y0, x1, y1];
    return x1 - x0 < 90 ? [nearest(x0, 360), y0, nearest(x1, 360), y1] : undefined;
  }
}
