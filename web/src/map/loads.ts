// Draws networks whose edges have a load, as roads do: free ones recede, and full ones stand out.
import { clamp } from "../format";
import type { Edges } from "./frame";
import { nearest, type Projection } from "./projection";

/** loadInks are the colours of the fifths of the scale. The report has the light ones too. */
export function loadInks(dark: boolean): string[] {
  return dark
    ? ["#59626F", "#A08A3F", "#D67F20", "#FA4632", "#FF8FA8"]
    : ["#B8BEC6", "#F2C14E", "#F08A24", "#D7301F", "#7F0000"];
}

/** batch is the most lines of one path, since a canvas is slow with long ones. */
const batch = 200;

/** drawLoads draws each direction on its right side. */
export function drawLoads(
  g: CanvasRenderingContext2D,
  edges: Edges,
  max: number,
  p: Projection,
  dark: boolean,
  broken: string,
): void {
  const inks = [...loadInks(dark), broken];
  const lines: number[][] = inks.map(() => []);
  const inkOf = (value: number, isBroken: number) =>
    isBroken ? inks.length - 1 : clamp(Math.floor((5 * value) / max) || 0, 0, 4);
  let length = 1;
  for (let i = 0; i < edges.flags.length; i++) {
    const [left, top] = p.point(edges.x0[i], edges.y0[i]);
    const [right, down] = [
      nearest(edges.x1[i] - edges.x0[i], p.periodX) * p.kx,
      -nearest(edges.y1[i] - edges.y0[i], p.periodY) * p.ky,
    ];
    const [size, flags] = [Math.abs(right) + Math.abs(down), edges.flags[i]];
    if (!size || !p.shows(left, top, size + 10)) continue;
    length += Math.min(size, p.width);
    lines[inkOf(edges.forwards[i], flags & 2)].push(left, top, right, down);
    if (!(flags & 1))
      lines[inkOf(edges.backwards[i], flags & 4)].push(left + right, top + down, -right, -down);
  }
  // Where roads are dense they are thin, and leave most of the map free.
  const width = clamp((0.12 * p.width * p.height) / length, 0.7, 5);
  for (const [ink, list] of lines.entries()) {
    g.strokeStyle = inks[ink];
    g.lineWidth = ink ? Math.max(width, 1) : 0.5 * width;
    g.lineCap = g.lineWidth > 1 ? "round" : "butt";
    g.setLineDash(ink === inks.length - 1 ? [7, 7] : []);
    for (let from = 0; from < list.length; from += 4 * batch) {
      g.beginPath();
      for (let i = from; i < Math.min(from + 4 * batch, list.length); i += 4) {
        const [right, down] = [list[i + 2], list[i + 3]];
        const aside = g.lineWidth / 2 / Math.hypot(right, down);
        const [left, top] = [list[i] - down * aside, list[i + 1] + right * aside];
        g.moveTo(left, top);
        g.lineTo(left + right, top + down);
      }
      g.stroke();
    }
  }
  g.lineCap = "butt";
}
