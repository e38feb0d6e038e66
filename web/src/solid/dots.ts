import { Vector3 } from "three";
import type { Kind } from "../answers";
import { Dots } from "../map/dots";
import type { Frame } from "../map/frame";
import { nearest, type Place, type Projection } from "../map/projection";
import type { Camera } from "./camera";

/** isCell says whether the entities of a kind are squares, which are painted on the ground. */
export function isCell(kind: Kind): boolean {
  return Boolean(kind.field || kind.side_m);
}

/** SolidDots puts the entities where a camera sees them. Cells never count as visible. */
export class SolidDots extends Dots {
  /** camera is set by the scene before each picture. */
  camera!: Camera;
  /** ahead is the seconds by which the entities have moved on since the frame. */
  private ahead = 0;

  override place(frame: Frame, ahead: number, p: Projection): void {
    super.place(frame, ahead, p); // This makes the arrays long enough for the frame.
    this.ahead = ahead;
    const { camera, left, top, indices } = this;
    const kindIsCell = this.kinds.map(isCell);
    const scratch = new Vector3();
    let count = 0;
    for (let i = 0; i < frame.count; i++) {
      if (kindIsCell[frame.kind[i]]) continue;
      const pixel = camera.visiblePixel(camera.world(this.placeOf(frame, i), scratch));
      if (!pixel) continue;
      left[i] = pixel[0];
      top[i] = pixel[1];
      if (!p.shows(left[i], top[i], 12)) continue;
      indices[count] = i;
      count++;
    }
    this.visible = indices.subarray(0, count);
    this.radius = this.radiusAmong(count, p);
  }

  /** placeOf returns where an entity is shown. */
  placeOf(frame: Frame, i: number): Place {
    const { flat } = this.camera;
    const place = frame.place(i, this.ahead);
    if (!flat.earth && (flat.periodX || flat.periodY)) {
      const [x, y] = flat.wrap(place[0], place[1]);
      place[0] = x;
      place[1] = y;
    }
    place[2] = this.camera.standing(place[0], place[1], place[2]);
    return place;
  }

  override nearest(frame: Frame, left: number, top: number, reach: number): number {
    const i = super.nearest(frame, left, top, reach);
    return i < 0 ? this.cellAt(frame, left, top, false) : i;
  }

  /** heading looks where an entity will be once it has moved by a pixel of the flat map. */
  protected override heading(frame: Frame, i: number, p: Projection): number {
    const { camera } = this;
    const [x, y, z] = this.placeOf(frame, i);
    const dx = frame.dx[i];
    const dy = frame.dy[i];
    const dz = frame.dz[i] ?? 0;
    const seconds = 1 / Math.hypot(dx * p.kx, dy * p.ky);
    const next = camera.world([x + dx * seconds, y + dy * seconds, z + dz * seconds]);
    const [left, top] = camera.pixel(camera.seen(next));
    return Math.atan2(top - this.top[i], left - this.left[i]);
  }

  /** cellAt returns the index of a field's cell at a pixel, or else of a square entity, or -1. */
  override cellAt(frame: Frame, left: number, top: number, ofField = true): number {
    if (!this.kinds.some((kind) => (ofField ? kind.field : kind.side_m))) return -1;
    const at = this.camera.groundAt(left, top);
    if (!at) return -1;
    const [x, y] = at;
    const p = this.camera.flat;
    // Sizes are in pixels of the flat map, and 0 for the kinds that are not sought.
    const sizes = this.kinds.map(({ field, side_m }, kind) => {
      if (!ofField) return p.pixels(field ? 0 : side_m, y);
      const side = field ? field.side * frame.header.strides[kind] : 0;
      return [side * p.kx, side * p.ky];
    });
    return frame.kind.findLastIndex((kind, i) => {
      const [width, height] = sizes[kind];
      const across = Math.abs(nearest(frame.x[i] - x, p.periodX)) * p.kx;
      const down = Math.abs(frame.y[i] - y) * p.ky;
      return across < width / 2 && down < height / 2;
    });
  }
}
