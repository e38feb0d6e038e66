import { Vector3 } from "three";
import { Dots } from "../map/dots";
import type { Frame } from "../map/frame";
import { nearest, type Place, type Projection } from "../map/projection";
import type { Camera } from "./camera";

/** SolidDots puts the entities where a camera sees them. Cells are not among the visible ones, since they are part of the ground. */
export class SolidDots extends Dots {
  camera!: Camera;
  private ahead = 0;

  override place(frame: Frame, ahead: number, p: Projection): void {
    super.place(frame, ahead, p); // makes room
    this.ahead = ahead;
    const { camera, left, top, indices } = this;
    const [at, isCell] = [new Vector3(), this.kinds.map((kind) => kind.field || kind.side_m)];
    let n = 0;
    for (let i = 0; i < frame.count; i++) {
      if (
        isCell[frame.kind[i]] ||
        camera.hides(camera.world(this.placeOf(frame, i), at)) ||
        camera.seen(at).z <= 0
      )
        continue;
      [left[i], top[i]] = camera.pixel(at);
      if (p.shows(left[i], top[i], 12)) indices[n++] = i;
    }
    this.visible = indices.subarray(0, n);
    this.radius = this.radiusAmong(n, p);
  }

  /** placeOf returns where an entity is shown. */
  placeOf(frame: Frame, i: number): Place {
    const [camera, place] = [this.camera, frame.place(i, this.ahead)];
    if (!camera.earth && (camera.flat.periodX || camera.flat.periodY))
      [place[0], place[1]] = camera.flat.wrap(place[0], place[1]);
    place[2] = camera.standing(place[0], place[1], place[2]);
    return place;
  }

  override nearest(frame: Frame, left: number, top: number, reach: number): number {
    const i = super.nearest(frame, left, top, reach);
    return i < 0 ? this.cellAt(frame, left, top, false) : i;
  }

  protected override heading(frame: Frame, i: number, p: Projection): number {
    const [[x, y, z], seconds] = [
      this.placeOf(frame, i),
      1 / Math.hypot(frame.dx[i] * p.kx, frame.dy[i] * p.ky),
    ];
    const { camera } = this;
    const next = camera.world([
      x + frame.dx[i] * seconds,
      y + frame.dy[i] * seconds,
      z + (frame.dz[i] ?? 0) * seconds,
    ]);
    const [left, top] = camera.pixel(camera.seen(next));
    return Math.atan2(top - this.top[i], left - this.left[i]);
  }

  override cellAt(frame: Frame, left: number, top: number, ofField = true): number {
    const p = this.camera.flat;
    const at =
      this.kinds.some((kind) => (ofField ? kind.field : kind.side_m)) &&
      this.camera.groundAt(left, top);
    if (!at) return -1;
    const sides = this.kinds.map(({ field, side_m }, k) => {
      if (ofField)
        return [p.kx, p.ky].map((scale) =>
          field ? field.side * frame.header.strides[k] * scale : 0,
        );
      return p.pixels(field ? 0 : side_m, at[1]);
    });
    const across = (i: number) => 2 * Math.abs(nearest(frame.x[i] - at[0], p.periodX)) * p.kx;
    return frame.kind.findLastIndex(
      (k, i) => across(i) < sides[k][0] && 2 * Math.abs(frame.y[i] - at[1]) * p.ky < sides[k][1],
    );
  }
}
