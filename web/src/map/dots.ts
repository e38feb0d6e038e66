// Draws the entities. A few are shapes on the canvas. Many are written straight into its pixels, which needs no GPU, and
// without one is several times as fast as WebGL.
import type { Kind } from "../answers";
import { channels, type Theme } from "../colours";
import { clamp } from "../format";
import type { Frame } from "./frame";
import type { Projection } from "./projection";
import { outline, shapeOf } from "./shapes";
import { palette, shades, type Styling } from "./styling";

const mostShapes = 4000;

export class Dots {
  /** left and top are where each entity of the frame is on the screen, and visible lists those that are in sight. */
  left = new Float32Array();
  top = new Float32Array();
  visible = new Uint32Array();
  /** radius is that of an entity of usual size. It is smaller the more there are. */
  radius = 4;
  /** cells holds, by kind, the width and height of a field's dot in pixels. */
  private cells: ([number, number] | undefined)[] = [];
  protected indices = new Uint32Array();
  private image?: ImageData;

  constructor(protected readonly kinds: Kind[]) {}

  get few(): boolean {
    return this.visible.length <= mostShapes;
  }

  /** place is Projection.point(Frame.position) for every entity, written out because it runs millions of times a second. */
  place(frame: Frame, ahead: number, p: Projection): void {
    const { count, x, y, dx, dy, stop } = frame;
    if (this.left.length < count) {
      const room = Math.ceil(count * 1.2);
      [this.left, this.top, this.indices] = [new Float32Array(room), new Float32Array(room), new Uint32Array(room)];
    }
    const { left, top, indices } = this;
    const { kx, ky, periodX, periodY, anchorX, anchorY, width, height } = p;
    const [anchorLeft, anchorTop] = [p.left(anchorX), p.top(anchorY)];
    this.cells = this.kinds.map(({ field }, k) => field && [field.side * frame.header.strides[k] * kx, field.side * frame.header.strides[k] * ky]);
    const margin = 12 + Math.max(0, ...this.kinds.map((_, k) => this.sides(k, p, p.look.y)[1]));
    let n = 0;
    for (let i = 0; i < count; i++) {
      const t = ahead < stop[i] ? ahead : stop[i];
      let east = x[i] + dx[i] * t - anchorX;
      let north = y[i] + dy[i] * t - anchorY;
      if (periodX && Math.abs(east) > periodX / 2) east -= periodX * Math.round(east / periodX);
      if (periodY && Math.abs(north) > periodY / 2) north -= periodY * Math.round(north / periodY);
      const l = (left[i] = anchorLeft + east * kx);
      const u = (top[i] = anchorTop - north * ky);
      if (l > -margin && l < width + margin && u > -margin && u < height + margin) indices[n++] = i;
    }
    this.visible = indices.subarray(0, n);
    if (this.cells.some(Boolean)) n = this.visible.reduce((total, i) => total + (this.cells[frame.kind[i]] ? 0 : 1), 0);
    // Without a space, entities are about one unit apart.
    if (p.space.kind === "none" && p.space.on_network) this.radius = clamp(0.6 * ky, 0.5, n > 60 ? 4 : 6);
    else if (p.space.kind === "none") this.radius = ky < 8 ? Math.ceil(ky) / 2 : clamp(0.22 * ky, 4, 7);
    else this.radius = this.radiusAmong(n, p);
  }

  protected radiusAmong(n: number, { width, height }: Projection): number {
    return clamp(0.16 * Math.sqrt((width * height) / (n + 1)), 0.75, n > 60 ? 4 : 7);
  }

  /** heading is the direction in which an entity moves on the screen, in radians clockwise from the right. */
  protected heading(frame: Frame, i: number, p: Projection): number {
    return Math.atan2(-frame.dy[i] * p.ky, frame.dx[i] * p.kx);
  }

  /** sides returns the width and height in pixels of a kind that is drawn as cells, and zeros for another. */
  private sides(kind: number, p: Projection, y: number): [number, number] {
    return this.cells[kind] ?? p.pixels(this.kinds[kind].side_m, y);
  }

  /** cellAt returns the index of the uppermost cell of a field at a point, or -1. */
  cellAt(frame: Frame, left: number, top: number): number {
    return this.visible.findLast((i) => {
      const cell = this.cells[frame.kind[i]];
      return cell && Math.abs(this.left[i] - left) <= cell[0] / 2 + 0.01 && Math.abs(this.top[i] - top) <= cell[1] / 2 + 0.01;
    }) ?? -1;
  }

  /** nearest returns the index of the entity at a point or within reach of it, or -1. */
  nearest(frame: Frame, left: number, top: number, reach: number): number {
    let [best, least] = [-1, reach * reach];
    for (const i of this.visible) {
      const distance = (this.left[i] - left) ** 2 + (this.top[i] - top) ** 2;
      if (distance <= least && !this.cells[frame.kind[i]]) [best, least] = [i, distance];
    }
    return best;
  }

  drawShapes(g: CanvasRenderingContext2D, frame: Frame, styling: Styling, p: Projection, theme: Theme): void {
    const colours = palette(theme.dark);
    const edged = this.visible.length < 2000;
    g.strokeStyle = theme.edge;
    g.lineWidth = 0.6;
    // Fields lie below other cells, those below what stands, and that below what moves.
    const level = (i: number) => (this.cells[frame.kind[i]] ? -1 : this.kinds[frame.kind[i]].side_m ? 0 : frame.moves(i) ? 2 : 1);
    for (const drawn of [-1, 0, 1, 2]) {
      for (const i of this.visible) {
        if (level(i) !== drawn) continue;
        g.fillStyle = colours[styling.colours[i]];
        if (drawn <= 0) {
          const [w, h] = this.sides(frame.kind[i], p, frame.y[i]).map((side) => Math.max(1.5, side > 6 ? side - 1 : side));
          g.fillRect(this.left[i] - w / 2, this.top[i] - h / 2, w, h);
          continue;
        }
        const radius = this.radius * styling.sizes[i];
        const heading = drawn === 2 ? this.heading(frame, i, p) : 0;
        const shape = shapeOf(styling.ranks[frame.kind[i]], drawn === 2);
        g.beginPath();
        outline(g, shape, this.left[i], this.top[i], radius * Math.cos(heading), radius * Math.sin(heading));
        g.fill();
        if (edged) g.stroke();
      }
    }
  }

  /** drawPixels replaces all that is on the canvas. */
  drawPixels(g: CanvasRenderingContext2D, frame: Frame, styling: Styling, p: Projection, theme: Theme): void {
    const { width, height } = g.canvas;
    if (this.image?.width !== width || this.image.height !== height) this.image = new ImageData(width, height);
    const pixels = new Uint32Array(this.image.data.buffer).fill(0);
    const ratio = width / p.width;
    const inks = packed(palette(theme.dark));
    const cells = Float32Array.from(this.kinds, (kind) => p.pixels(kind.side_m, p.look.y)[1] * ratio);
    const isField = Uint8Array.from(this.cells, (cell) => (cell ? 1 : 0));
    if (isField.includes(1)) this.paintFields(pixels, width, height, ratio, frame, (i) => inks[styling.colours[i]]);
    const { left, top, visible } = this;
    const { colours, sizes } = styling;
    const diameter = 2 * this.radius * ratio;
    for (let n = 0; n < visible.length; n++) {
      const i = visible[n];
      if (isField[frame.kind[i]]) continue;
      const cell = cells[frame.kind[i]];
      const side = cell ? Math.ceil(cell) : (diameter * sizes[i] + 0.5) | 0 || 1;
      const x0 = Math.floor(left[i] * ratio - side / 2 + 0.5);
      const y0 = Math.floor(top[i] * ratio - side / 2 + 0.5);
      const ink = inks[colours[i]];
      for (let y = Math.max(y0, 0), bottom = Math.min(y0 + side, height); y < bottom; y++) {
        const corner = !cell && side > 4 && (y === y0 || y === y0 + side - 1) ? 1 : 0;
        const end = y * width + Math.min(x0 + side - corner, width);
        for (let at = y * width + Math.max(x0 + corner, 0); at < end; at++) pixels[at] = ink;
      }
    }
    g.putImageData(this.image, 0, 0);
  }

  /** paintFields rounds both edges of each cell, so that neighbours neither overlap nor leave a gap. */
  private paintFields(pixels: Uint32Array, width: number, height: number, ratio: number, frame: Frame, inkOf: (i: number) => number): void {
    const edge = (at: number, most: number) => clamp(Math.round(at * ratio + 0.01), 0, most);
    for (const i of this.visible) {
      const cell = this.cells[frame.kind[i]];
      if (!cell) continue;
      const [x0, x1, ink] = [edge(this.left[i] - cell[0] / 2, width), edge(this.left[i] + cell[0] / 2 + 0.01, width), inkOf(i)];
      for (let y = edge(this.top[i] - cell[1] / 2, height), bottom = edge(this.top[i] + cell[1] / 2 + 0.01, height); y < bottom; y++) {
        for (let at = y * width + x0; at < y * width + x1; at++) pixels[at] = ink;
      }
    }
  }
}

/** packed returns colours as the pixels of an ImageData. */
function packed(colours: string[]): Uint32Array {
  return new Uint32Array(Uint8Array.from(colours.flatMap((colour) => [...channels(colour), 255])).buffer);
}

/** Density is a picture of how many entities there are in each cell of a frame's box. */
export class Density {
  readonly most: number;
  private readonly canvas = document.createElement("canvas");

  constructor(private readonly frame: Frame, readonly dark: boolean) {
    const { width, height } = frame.header;
    this.most = frame.density.reduce((a, b) => Math.max(a, b), 1);
    const image = new ImageData(width, height);
    const [pixels, inks] = [new Uint32Array(image.data.buffer), packed(palette(dark))];
    const scale = (shades - 1) / Math.log(Math.max(2, this.most));
    frame.density.forEach((n, cell) => {
      if (!n) return;
      const [at, shade] = [(height - 1 - Math.floor(cell / width)) * width + (cell % width), Math.round(Math.log(n) * scale)];
      pixels[at] = inks[shade];
      // Nearly empty cells fade towards the empty ones, or they would look like noise.
      image.data[4 * at + 3] = Math.min(255, 90 + 12 * shade);
    });
    Object.assign(this.canvas, { width, height }).getContext("2d")!.putImageData(image, 0, 0);
  }

  draw(g: CanvasRenderingContext2D, p: Projection): void {
    g.imageSmoothingEnabled = false;
    for (const rectangle of p.rectangles(this.frame.header.box)) g.drawImage(this.canvas, ...rectangle);
  }
}
