// The road that the user has clicked. internal/view/road.go explains the answer's fields.
import type { Field, Moment } from "../answers";
import { query } from "../client";
import { categories } from "../colours";
import { Feed } from "../feed";
import { clamp } from "../format";
import type { Run } from "../run";
import type { Edges } from "./frame";
import { nearest, type Projection } from "./projection";

export interface Road {
  time: Moment;
  directions: Direction[];
}

export interface Direction {
  name: string;
  fields: Field[];
  course: [number, number][];
  heading_deg: number;
}

/** reach is how far from a road a click still hits it, in pixels. */
const reach = 8;

/** hitsEdge reports whether a point of the screen is on one of the edges. */
export function hitsEdge(edges: Edges, p: Projection, [x, y]: [number, number]): boolean {
  return edges.flags.some((_, i) => {
    const [left, top] = p.point(edges.x0[i], edges.y0[i]);
    const right = nearest(edges.x1[i] - edges.x0[i], p.periodX) * p.kx;
    const down = -nearest(edges.y1[i] - edges.y0[i], p.periodY) * p.ky;
    const along = ((x - left) * right + (y - top) * down) / (right * right + down * down);
    const share = clamp(along, 0, 1);
    return Math.hypot(left + share * right - x, top + share * down - y) <= reach;
  });
}

/** ChosenRoad follows the road at the place that the page's address names. */
export class ChosenRoad {
  readonly feed: Feed<Road>;

  constructor(private readonly run: Run) {
    this.feed = new Feed<Road>(
      (call, signal) => run.get(call, signal),
      () => run.page.changed(),
      () => (run.still ? 0 : 500),
    );
  }

  want(): void {
    const { page, state, version } = this.run;
    const at = page.address.road;
    const call = at && state.phase !== "moving" ? query("road", { at }) : undefined;
    this.feed.want(call, version);
  }

  /** draw marks the road with a translucent band, through which its load shows. */
  draw(g: CanvasRenderingContext2D, p: Projection): void {
    const course = this.feed.answer?.directions[0]?.course;
    if (!course || !this.run.page.address.road) return;
    g.save();
    g.beginPath();
    for (const [x, y] of course) g.lineTo(...p.point(x, y));
    g.strokeStyle = categories[0];
    g.globalAlpha = 0.4;
    g.lineWidth = 2 * reach;
    g.lineCap = "round";
    g.lineJoin = "round";
    g.stroke();
    g.restore();
  }
}
