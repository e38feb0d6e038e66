// What lies below the entities. It is drawn again only when the look or the theme changes.
import type { Theme } from "../colours";
import { roundDown } from "../format";
import type { Earth } from "./earth";
import type { Projection } from "./projection";

/** drawGround shows plain land if the scenario has a local map of its own. */
export function drawGround(g: CanvasRenderingContext2D, p: Projection, theme: Theme, earth: Earth | undefined, local: boolean): void {
  const plain = p.space.kind === "none" || local;
  g.fillStyle = plain ? theme.inside : theme.outside;
  g.fillRect(0, 0, p.width, p.height);
  g.lineWidth = 1;
  if (plain) return;
  if (p.earth) earth?.draw(g, p, theme);
  else drawPlane(g, p, theme);
}

/** crisp is the middle of a pixel, where a line of one pixel is sharp. */
const crisp = (v: number) => Math.floor(v) + 0.5;

/** cut returns the edges of a rectangle, moved to just outside the map if they are further, since canvases lose huge ones. */
export function cut([left, top, width, height]: number[], p: Projection): number[] {
  const [x0, y0] = [Math.max(left, -2), Math.max(top, -2)];
  return [x0, y0, Math.min(left + width, p.width + 2), Math.min(top + height, p.height + 2)].map(crisp);
}

function drawPlane(g: CanvasRenderingContext2D, p: Projection, theme: Theme): void {
  const [x0, y0, x1, y1] = cut(p.rectangles(p.space.bounds)[0], p);
  if (x1 <= x0 || y1 <= y0) return;
  g.fillStyle = theme.inside;
  g.fillRect(x0, y0, x1 - x0, y1 - y0);

  const step = roundDown(140 / p.kx);
  const [west, north] = p.unproject(x0, y0);
  g.beginPath();
  for (let left = p.left(Math.ceil(west / step) * step); left < x1; left += step * p.kx) line(g, crisp(left), y0, crisp(left), y1);
  for (let top = p.top(Math.floor(north / step) * step); top < y1; top += step * p.ky) line(g, x0, crisp(top), x1, crisp(top));
  g.strokeStyle = theme.grid;
  g.stroke();

  // An edge at which entities come round again is dashed.
  g.strokeStyle = theme.coast;
  for (const axis of [0, 1]) {
    g.setLineDash(p.space.periodic[axis] ? [5, 4] : []);
    g.beginPath();
    if (axis === 0) for (const x of [x0, x1]) line(g, x, y0, x, y1);
    else for (const y of [y0, y1]) line(g, x0, y, x1, y);
    g.stroke();
  }
  g.setLineDash([]);
}

export function line(g: CanvasRenderingContext2D, x0: number, y0: number, x1: number, y1: number): void {
  g.moveTo(x0, y0);
  g.lineTo(x1, y1);
}
