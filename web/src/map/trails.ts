import { grey } from "../colours";
import type { Dots } from "./dots";
import type { Frame } from "./frame";
import { nearest, type Place, type Projection } from "./projection";
import type { Styling } from "./styling";

const keptFrames = 10;
const secondsApart = 0.4;

/** Trails are where entities were in the frames of the last few seconds of watching. */
export class Trails {
  private past: Frame[] = [];
  private keptAt = 0;
  private frame?: Frame;
  /** paths has places into the past, by index in the frame. They are looked up when first drawn. */
  private readonly paths = new Map<number, Place[]>();

  /** take begins anew if the view has jumped. */
  take(frame: Frame, wall: number, jumped: boolean): void {
    const [time, last] = [frame.header.time.s, this.past[0]?.header.time.s ?? -1];
    if (jumped || time < last) this.past = [];
    if (!this.past.length || (time > last && wall - this.keptAt >= secondsApart)) {
      this.past = [frame, ...this.past.slice(0, keptFrames - 1)];
      this.keptAt = wall;
    }
    this.frame = frame;
    this.paths.clear();
  }

  draw(g: CanvasRenderingContext2D, indices: Iterable<number>, dots: Dots, p: Projection, styling: Styling): void {
    g.lineWidth = 1;
    g.globalAlpha = 0.6;
    for (const i of indices) {
      g.strokeStyle = styling.categoryColour(this.frame!, i) ?? grey;
      let [left, top] = [dots.left[i], dots.top[i]];
      g.beginPath();
      g.moveTo(left, top);
      for (const [x, y] of this.path(i)) {
        // A trail goes on across a periodic edge, not back across the map.
        left += nearest(p.left(x) - left, p.periodX * p.kx);
        top += nearest(p.top(y) - top, p.periodY * p.ky);
        g.lineTo(left, top);
      }
      g.stroke();
    }
    g.globalAlpha = 1;
  }

  path(index: number): Place[] {
    let path = this.paths.get(index);
    if (path) return path;
    path = [];
    for (const frame of this.past) {
      const i = frame.indexOf(this.frame!.ids[index]);
      if (i < 0) break;
      path.push(frame.place(i, 0));
    }
    this.paths.set(index, path);
    return path;
  }
}
