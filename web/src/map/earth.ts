import type { Box } from "../answers";
import type { Theme } from "../colours";
import type { Projection } from "./projection";

interface Line { points: Float32Array; box: Box }

/** Earth is the coasts and borders that tools/earth.js has prepared. */
export class Earth {
  static async load(): Promise<Earth> {
    const { land, borders }: Record<string, number[][]> = await (await fetch("assets/earth.json")).json();
    return new Earth(land.map(decode), borders.map(decode));
  }

  private constructor(private readonly land: Line[], private readonly borders: Line[]) {}

  draw(g: CanvasRenderingContext2D, p: Projection, theme: Theme): void {
    g.save();
    g.beginPath();
    g.rect(p.left(p.anchorX - 180), 0, 360 * p.kx, p.height);
    g.clip();
    g.fillStyle = theme.inside;
    g.strokeStyle = theme.coast;
    trace(g, this.land, p);
    g.fill("evenodd");
    g.stroke();
    trace(g, this.borders, p);
    g.stroke();
    g.restore();
  }
}

function decode(steps: number[]): Line {
  const points = new Float32Array(steps.length);
  const box: Box = [Infinity, Infinity, -Infinity, -Infinity];
  const at = [0, 0];
  steps.forEach((step, i) => {
    const axis = i % 2;
    points[i] = (at[axis] += step) / 100;
    box[axis] = Math.min(box[axis], points[i]);
    box[axis + 2] = Math.max(box[axis + 2], points[i]);
  });
  return { points, box };
}

/** trace makes a path of the lines in sight, without the detail that is smaller than a pixel. */
function trace(g: CanvasRenderingContext2D, lines: Line[], p: Projection): void {
  g.beginPath();
  for (const { points, box } of lines) {
    for (const turn of [-360, 0, 360]) {
      if (p.left(box[2] + turn) < 0 || p.left(box[0] + turn) > p.width || p.top(box[1]) < 0 || p.top(box[3]) > p.height) continue;
      let [lastLeft, lastTop] = [p.left(points[0] + turn), p.top(points[1])];
      g.moveTo(lastLeft, lastTop);
      for (let i = 2; i < points.length; i += 2) {
        const [left, top] = [p.left(points[i] + turn), p.top(points[i + 1])];
        if (i < points.length - 2 && Math.abs(left - lastLeft) + Math.abs(top - lastTop) < 1.5) continue;
        g.lineTo((lastLeft = left), (lastTop = top));
      }
    }
  }
}
