import type { Box, Space } from "../answers";
import { clamp } from "../format";

/** Look is the middle of the map, and how many units of y would fit across its shorter side. Only three dimensions have a z. */
export interface Look { x: number; y: number; span: number; z?: number }
export type Place = [x: number, y: number, z: number];

export const metresPerDegree = 111195;
const cosine = (degrees: number) => Math.cos((degrees * Math.PI) / 180);

/** nearest returns the equivalent of a difference that is closest to 0. A period of 0 is none. */
export function nearest(difference: number, period: number): number {
  return period ? difference - period * Math.round(difference / period) : difference;
}

/** periods are those of x and y. */
export function periods({ kind, bounds, periodic }: Space): [number, number] {
  if (kind === "earth") return [360, 0];
  return [periodic[0] ? bounds[2] - bounds[0] : 0, periodic[1] ? bounds[3] - bounds[1] : 0];
}

/** Projection maps a space to CSS pixels. The earth is equirectangular, true to shape in the middle of the map. */
export class Projection {
  /** kx and ky are pixels per unit. */
  readonly kx: number;
  readonly ky: number;
  readonly periodX: number;
  readonly periodY: number;
  /** Periodic coordinates are taken to be within half a period of the anchor. */
  readonly anchorX: number;
  readonly anchorY: number;
  readonly earth: boolean;

  /** covered is the width of the legend. An earth that is narrower than the map lies beside it. */
  constructor(readonly space: Space, readonly look: Look, readonly width: number, readonly height: number, covered = 0) {
    const [x0, y0, x1, y1] = space.bounds;
    this.earth = space.kind === "earth";
    this.ky = Math.min(width, height) / look.span;
    this.kx = this.ky * (this.earth ? squeeze(look) : 1);
    [this.periodX, this.periodY] = periods(space);
    this.anchorX = this.earth ? look.x + clamp(width - 360 * this.kx, 0, covered) / 2 / this.kx : (x0 + x1) / 2;
    this.anchorY = (y0 + y1) / 2;
  }

  /** left and top do not wrap. */
  left(x: number): number {
    return (x - this.look.x) * this.kx + this.width / 2;
  }

  top(y: number): number {
    return (this.look.y - y) * this.ky + this.height / 2;
  }

  wrap(x: number, y: number): [number, number] {
    return [this.anchorX + nearest(x - this.anchorX, this.periodX), this.anchorY + nearest(y - this.anchorY, this.periodY)];
  }

  point(x: number, y: number): [number, number] {
    [x, y] = this.wrap(x, y);
    return [this.left(x), this.top(y)];
  }

  unproject(left: number, top: number): [number, number] {
    return [this.look.x + (left - this.width / 2) / this.kx, this.look.y - (top - this.height / 2) / this.ky];
  }

  /** rectangles returns left, top, width and height of a box; on the earth, also one turn to the west and east. */
  rectangles([x0, y0, x1, y1]: Box): Box[] {
    const width = x1 - x0 + (this.earth && x1 < x0 ? 360 : 0);
    return (this.earth ? [-360, 0, 360] : [0]).map((turn) => [this.left(x0 + turn), this.top(y1), width * this.kx, (y1 - y0) * this.ky]);
  }

  /** withinBounds is like rectangles, for the parts of a box inside the bounds. Across the date line there can be two. */
  withinBounds(box: Box): Box[] {
    const [west, south, east, north] = this.space.bounds;
    if (!this.earth) return this.rectangles(box);
    const [y0, y1] = [Math.max(box[1], south), Math.min(box[3], north)];
    if (box[2] - box[0] >= 360) return this.rectangles([west, y0, east, y1]);
    return (west > east ? [[west, 180], [-180, east]] : [[west, east]]).flatMap(([from, to]) => {
      const [x0, x1] = [Math.max(box[0], from), Math.min(box[2], to)];
      return x0 < x1 ? this.rectangles([x0, y0, x1, y1]) : [];
    });
  }

  /** pixels returns the width and height of so many metres at y. */
  pixels(metres: number, y: number): [number, number] {
    if (!this.earth) return [metres * this.kx, metres * this.ky];
    const degrees = metres / metresPerDegree;
    return [(degrees * this.kx) / Math.max(0.02, cosine(y)), degrees * this.ky];
  }

  shows(left: number, top: number, margin = 0): boolean {
    return left >= -margin && left <= this.width + margin && top >= -margin && top <= this.height + margin;
  }

  /** box is what can be seen, with a margin for panning. */
  box(): Box {
    const [x0, y0] = this.unproject(-0.1 * this.width, 1.1 * this.height);
    const [x1, y1] = this.unproject(1.1 * this.width, -0.1 * this.height);
    if (!this.earth) return [x0, y0, x1, y1];
    const whole = x1 - x0 >= 360;
    return [whole ? -180 : nearest(x0, 360), Math.max(y0, -90), whole ? 180 : nearest(x1, 360), Math.min(y1, 90)];
  }

  /** moved returns the look after dragging by so many pixels and zooming by factor around a point. */
  moved(right: number, down: number, factor = 1, left = this.width / 2, top = this.height / 2): Look {
    const [x, y] = this.unproject(left - right, top - down);
    const span = clamp(this.look.span / factor, this.earth ? 1e-4 : 1e-3, this.earth ? 400 : 1e12);
    const ky = Math.min(this.width, this.height) / span;
    const look = { x, y: y + (top - this.height / 2) / ky, span };
    if (!this.earth) return { ...look, x: x - (left - this.width / 2) / ky };
    look.y = clamp(look.y, -90, 90);
    return { ...look, x: nearest(x - (left - this.width / 2) / (ky * squeeze(look)), 360) };
  }
}

/** squeeze is the width of a degree of longitude by that of a degree of latitude. It nears 1 as the whole earth comes into sight. */
function squeeze({ y, span }: Look): number {
  return cosine(clamp(y, -80, 80) * clamp(1.3 - span / 140, 0, 1));
}

/** fit returns the look that shows a box with a margin. */
export function fit(space: Space, [x0, y0, x1, y1]: Box, width: number, height: number): Look {
  const earth = space.kind === "earth";
  if (earth && x1 < x0) x1 += 360;
  const look = { x: earth ? nearest((x0 + x1) / 2, 360) : (x0 + x1) / 2, y: (y0 + y1) / 2, span: y1 - y0 };
  const across = (x1 - x0) * (earth ? squeeze(look) : 1);
  return { ...look, span: 1.1 * Math.min(width, height) * Math.max(across / width, (y1 - y0) / height) || 1 };
}
