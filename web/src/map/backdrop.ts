import type { Projection } from "./projection";

/** quick is the most milliseconds that a canvas may take to be drawn at every move of the map. */
const quick = 25;

/** resize takes CSS pixels. Every pixel is written for each picture, so huge screens get fewer than they could show. */
export function resize(canvas: HTMLCanvasElement, width: number, height: number): void {
  const ratio = Math.min(devicePixelRatio, Math.max(1, Math.sqrt(4e6 / (width * height))));
  Object.assign(canvas, { width: Math.round(width * ratio), height: Math.round(height * ratio) })
    .getContext("2d")
    ?.scale(ratio, ratio);
}

/** Backdrop is a canvas that is drawn only when it changes. While the map moves, a slow one is shifted and stretched instead. */
export class Backdrop {
  readonly canvas = document.createElement("canvas");
  private drawn?: { content: string; p: Projection; took: number };
  private timer?: number;

  invalidate(): void {
    this.drawn = undefined;
  }

  close(): void {
    clearTimeout(this.timer);
  }

  /** draw takes all that decides the picture besides the look, as content. */
  draw(p: Projection, content: unknown, paint: (g: CanvasRenderingContext2D) => void): void {
    const { drawn, canvas } = this;
    const wanted = JSON.stringify(content);
    clearTimeout(this.timer);
    const now = () => {
      const [g, start] = [canvas.getContext("2d"), performance.now()];
      if (g) paint(g);
      canvas.style.transform = "";
      this.drawn = { content: wanted, p, took: performance.now() - start };
    };
    if (drawn?.content !== wanted) {
      now();
    } else if (
      JSON.stringify([drawn.p.look, drawn.p.anchorX]) === JSON.stringify([p.look, p.anchorX])
    ) {
      canvas.style.transform = "";
    } else {
      const { look, kx, ky } = drawn.p;
      const [right, down] = [p.left(look.x) - p.width / 2, p.top(look.y) - p.height / 2];
      canvas.style.transform = `translate(${right}px, ${down}px) scale(${p.kx / kx}, ${p.ky / ky})`;
      if (drawn.took < quick || Math.abs(right) > p.width / 3 || Math.abs(down) > p.height / 3)
        now();
      else this.timer = setTimeout(now, 150);
    }
  }
}
