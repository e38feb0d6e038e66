// The heights of the ground. This file needs no three.js, so that a flat map can use it too.
import type { Box, Terrain } from "../answers";
import { channels } from "../colours";
import { clamp } from "../format";
import { metresPerDegree, nearest, type Projection } from "../map/projection";

/** tints are the light and dark colours of the lowest and the highest ground. They are pale, since hues stand for data. */
export const tints = [
  ["#DDE8D3", "#F3E9D8"],
  ["#1F2C29", "#57524A"],
];

export class Relief {
  readonly box: Box;
  /** steps are the distances between columns and between rows, in the units of the space. */
  readonly steps: [number, number];
  readonly lowest: number;
  readonly highest: number;
  private readonly pictures: HTMLCanvasElement[] = [];

  constructor(
    private readonly grid: Terrain,
    private readonly earth: boolean,
  ) {
    const [x0, y0, x1, y1] = grid.box;
    this.box = grid.box;
    this.steps = [(x1 - x0) / (grid.columns - 1), (y1 - y0) / (grid.rows - 1)];
    this.lowest = grid.heights_m.reduce((a, b) => Math.min(a, b));
    this.highest = grid.heights_m.reduce((a, b) => Math.max(a, b));
  }

  /** at returns the altitude of the ground, which is 0 outside the box. */
  at(x: number, y: number): number {
    const { box, steps, grid } = this;
    const half = (box[2] - box[0]) / 2;
    const [u, v] = [
      (half + nearest(x - box[0] - half, this.earth ? 360 : 0)) / steps[0],
      (y - box[1]) / steps[1],
    ];
    const rounding = 1e-6;
    if (
      !(
        u > -rounding &&
        v > -rounding &&
        u < grid.columns - 1 + rounding &&
        v < grid.rows - 1 + rounding
      )
    )
      return 0;
    const [column, row] = [Math.floor(u), Math.floor(v)];
    const along = (r: number) =>
      this.cell(column, r) + (this.cell(column + 1, r) - this.cell(column, r)) * (u - column);
    return along(row) + (along(row + 1) - along(row)) * (v - row);
  }

  /** draw paints the ground in light from the north-west. */
  draw(g: CanvasRenderingContext2D, p: Projection, dark: boolean): void {
    const { columns, rows } = this.grid;
    this.pictures[Number(dark)] ??= this.shaded(dark);
    // The box runs through the middles of the outermost pixels.
    for (const rectangle of p.rectangles(this.box))
      g.drawImage(this.pictures[Number(dark)], 0.5, 0.5, columns - 1, rows - 1, ...rectangle);
  }

  private cell(column: number, row: number): number {
    const { columns, rows, heights_m } = this.grid;
    return heights_m[clamp(row, 0, rows - 1) * columns + clamp(column, 0, columns - 1)];
  }

  private shaded(dark: boolean): HTMLCanvasElement {
    const { columns, rows, heights_m } = this.grid;
    const unit = this.earth ? metresPerDegree : 1;
    const across =
      this.steps[0] * (this.earth ? Math.cos(((this.box[1] + this.box[3]) * Math.PI) / 360) : 1);
    const slopes = heights_m.map((_, i) => {
      const [column, row] = [i % columns, Math.floor(i / columns)];
      const eastwards = (this.cell(column + 1, row) - this.cell(column - 1, row)) / across;
      return (
        (eastwards + (this.cell(column, row - 1) - this.cell(column, row + 1)) / this.steps[1]) /
        unit
      );
    });
    // Gentle hills get as much contrast as mountains, but the noise of a plain does not.
    const usual = Math.max(
      0.02,
      Math.sqrt(slopes.reduce((total, slope) => total + slope * slope, 0) / slopes.length),
    );
    const [image, [low, high]] = [new ImageData(columns, rows), tints[Number(dark)].map(channels)];
    heights_m.forEach((height, i) => {
      const share = (height - this.lowest) / (this.highest - this.lowest || 1);
      const light = dark
        ? 1 + 0.45 * Math.tanh(slopes[i] / usual / 2)
        : 0.9 + 0.2 * Math.tanh(slopes[i] / usual / 2);
      // On the earth, a height of 0 is the sea or has no data, and leaves the map as it is.
      const pixel = [
        ...low.map((value, c) => (value + (high[c] - value) * share) * light),
        this.earth && height === 0 ? 0 : 255,
      ];
      image.data.set(pixel, 4 * ((rows - 1 - Math.floor(i / columns)) * columns + (i % columns)));
    });
    const canvas = Object.assign(document.createElement("canvas"), {
      width: columns,
      height: rows,
    });
    canvas.getContext("2d")?.putImageData(image, 0, 0);
    return canvas;
  }
}
