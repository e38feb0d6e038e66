// The points by which the user changes a shape.
import { clamp } from "../../format";
import { turnTowards } from "../../map/longitudes";
import type { Point } from "../../map/outlines";
import { nearest, type Projection } from "../../map/projection";
import type { Item } from "./layout";

export interface Handle {
  at: Point;
  /** between is set for a handle in the middle of a leg, which adds a point. */
  between?: boolean;
  /** dragged returns the shape's points once the handle is at another position. */
  dragged(to: Point): Point[];
}

export function handlesOf({ form, points }: Item, p: Projection): Handle[] {
  if (points.length < 2) return [];
  if (form === "box") return cornerHandles(points[0], points[1]);
  const handles = points.map((at, i): Handle => ({ at, dragged: (to) => points.with(i, to) }));
  if (form === "circle") return [handles[1]];

  const legs = form === "route" ? points.length - 1 : points.length;
  for (let i = 0; i < legs; i++) {
    const [x0, y0] = points[i];
    const [x1, y1] = points[(i + 1) % points.length];
    handles.push({
      at: [x0 + nearest(x1 - x0, p.periodX) / 2, (y0 + y1) / 2],
      between: true,
      dragged: (to) => points.toSpliced(i + 1, 0, to),
    });
  }
  return handles;
}

function cornerHandles([x0, y0]: Point, [x1, y1]: Point): Handle[] {
  const handle = (at: Point, opposite: Point): Handle => ({ at, dragged: (to) => [opposite, to] });
  return [
    handle([x0, y0], [x1, y1]),
    handle([x1, y0], [x0, y1]),
    handle([x0, y1], [x1, y0]),
    handle([x1, y1], [x0, y0]),
  ];
}

/**
 * cornerAt returns the corner of a box at a pixel. Its longitude goes on from where the drag began,
 * across the map as it is shown, so that the box is the area that was dragged over.
 */
export function cornerAt(p: Projection, pixel: Point, began?: Point): Point {
  const [x, y] = p.unproject(...pixel);
  if (!p.earth) return [x, y];
  const onMap = (longitude: number): number => clamp(longitude, p.anchorX - 180, p.anchorX + 180);
  if (!began || onMap(began[0]) === began[0]) return [onMap(x), y];
  return [onMap(x) + turnTowards(p.anchorX, began[0]), y];
}
