// What is drawn over the entities.
import { alarm, font, grey, type Theme } from "../colours";
import { clamp, formatShare } from "../format";
import type { RegionLoad } from "../meter";
import { cut, line } from "./ground";
import type { Point } from "./outlines";
import { nearest, type Projection } from "./projection";

const mostLinks = 400;
/** A selection of more than mostNamed has no labels. */
export const mostNamed = 8;

/** drawLinks draws an arrow from each sender to its receiver; of very many, an even choice. In three dimensions, end places their ends. */
export function drawLinks(g: CanvasRenderingContext2D, links: Float32Array, p: Projection, theme: Theme, end?: (n: number) => Point | undefined): void {
  const count = links.length / 4;
  g.strokeStyle = theme.muted;
  g.lineWidth = 1;
  g.globalAlpha = count > 100 ? 0.35 : 0.7;
  for (let i = 0; i < links.length; i += 4 * Math.ceil(count / mostLinks)) {
    const [from, to] = end ? [end(i / 2), end(i / 2 + 1)] : [p.point(links[i], links[i + 1])];
    if (!from || (end && !to)) continue;
    const [left, top] = from;
    const right = to ? to[0] - left : nearest(links[i + 2] - links[i], p.periodX) * p.kx;
    const down = to ? to[1] - top : -nearest(links[i + 3] - links[i + 1], p.periodY) * p.ky;
    const length = Math.hypot(right, down);
    g.beginPath();
    line(g, left, top, left + right, top + down);
    if (length > 30) {
      const [x, y, u, v] = [left + 0.7 * right, top + 0.7 * down, (3 * right) / length, (3 * down) / length];
      line(g, x, y, x - 2 * u - v, y - 2 * v + u);
      line(g, x, y, x - 2 * u + v, y - 2 * v - u);
    }
    g.stroke();
  }
  g.globalAlpha = 1;
}

/** drawRegions draws borders, and for each region its share of the events. */
export function drawRegions(g: CanvasRenderingContext2D, regions: RegionLoad[], p: Projection, theme: Theme): void {
  const most = Math.max(...regions.map((region) => region.share));
  g.lineWidth = 1;
  // Every hue, and grey too, may stand for data.
  g.strokeStyle = theme.text + "99";
  for (const region of regions) {
    for (const rectangle of region.box ? p.withinBounds(region.box) : []) {
      const [x0, y0, x1, y1] = cut(rectangle, p);
      if (x1 <= x0 || y1 <= y0) continue;
      g.strokeRect(x0, y0, x1 - x0, y1 - y0);
      if (!most || y1 - y0 < 28) continue;
      // The label goes to the edge that is further from the middle, where the entities are, and clear of the controls.
      const above = y0 + y1 < p.height;
      const top = above ? y0 + 14 : y1 - 13;
      const from = Math.max(x0, top < 260 ? Math.min(240, p.width / 3) : top > p.height - 45 ? 150 : 0);
      const to = Math.min(x1, top < 155 ? p.width - 40 : p.width);
      drawLoad(g, region, region.share / most, [from, to], top, theme);
    }
  }
}

/** drawLoad writes as much as fits between from and to. */
function drawLoad(g: CanvasRenderingContext2D, region: RegionLoad, ofMost: number, [from, to]: number[], top: number, theme: Theme): void {
  g.font = font;
  g.textAlign = "left";
  g.textBaseline = "middle";
  const texts = [`region ${region.region}: ${formatShare(region.share)}`, formatShare(region.share)];
  const text = texts.find((t) => g.measureText(t).width + 30 < to - from);
  if (!text) return;
  const width = g.measureText(text).width + 24;
  const left = Math.round((from + to - width) / 2);
  g.fillStyle = theme.inside + "DD";
  g.fillRect(left, top - 10, width, 19);
  g.fillStyle = theme.text;
  g.strokeRect(left + 6.5, top - 6, 6, 11);
  g.fillRect(left + 6.5, top + 5, 6, -11 * ofMost);
  g.fillStyle = theme.muted;
  g.fillText(text, left + 19, top);
}

export function drawRing(g: CanvasRenderingContext2D, left: number, top: number, [rx, ry]: number[], selected: boolean): void {
  if (!(ry > 2 && ry < 1e4)) return;
  g.strokeStyle = selected ? alarm : grey;
  g.lineWidth = 1;
  g.globalAlpha = 0.6;
  g.beginPath();
  g.ellipse(left, top, rx, ry, 0, 0, 2 * Math.PI);
  g.stroke();
  g.globalAlpha = 1;
}

export interface Marked { left: number; top: number; radius: number; label: string }

/** drawSelected circles entities. Labels go to the side that faces away from the others, so that those of a pair stay apart. */
export function drawSelected(g: CanvasRenderingContext2D, marked: Marked[], theme: Theme): void {
  const middle = marked.reduce((total, m) => total + m.top, 0) / marked.length;
  marked.forEach(({ left, top, radius, label }, i) => {
    g.beginPath();
    g.arc(left, top, radius, 0, 2 * Math.PI);
    g.strokeStyle = theme.inside;
    g.lineWidth = 4;
    g.stroke();
    g.strokeStyle = alarm;
    g.lineWidth = 2;
    g.stroke();
    if (marked.length > mostNamed) return;
    const below = Math.abs(top - middle) < 0.01 ? i % 2 === 1 : top > middle;
    write(g, label, left, top + (below ? 1 : -1) * (radius + 11), theme.text, theme);
  });
}

/** write centres text on a point, with a halo that keeps it legible. */
export function write(g: CanvasRenderingContext2D, text: string, left: number, top: number, colour: string, theme: Theme): void {
  g.font = font;
  const [half, width] = [g.measureText(text).width / 2 + 4, g.canvas.width / g.getTransform().a];
  if (left > 0 && left < width) left = clamp(left, half, width - half);
  g.textAlign = "center";
  g.textBaseline = "middle";
  g.lineJoin = "round";
  g.lineWidth = 4;
  g.strokeStyle = theme.inside;
  g.strokeText(text, left, top);
  g.fillStyle = colour;
  g.fillText(text, left, top);
}
