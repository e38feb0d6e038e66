// The heights of the ground. This file needs no three.js, so that a flat map can use it too.
import type { Box, Terrain } from "../answers";
import { channels } from "../colours";
import { clamp } from "../format";
import { radians } from "../map/outlines";
import { metresPerDegree, nearest, type Projection } from "../map/projection";
import { blankCanvas } from "./canvas";

/**
 * tints has the colours of the lowest and the highest ground, for the light and the dark theme.
 * They are pale, since strong hues stand for data.
 */
export const tints = [
  ["#DDE8D3", "#F3E9D8"],
  ["#1F2C29", "#57524A"],
];

/** rounding is the share of a cell by which a point on the terrain's edge may lie outside it. */
const rounding = 1e-6;

function between(from: number, to: number, share: number): number {
  return from + (to - from) * share;
}

/** Relief looks up and draws a grid of heights, whose first row is the southernmost. */
export class Relief {
  readonly box: Box;
  /** steps are the distances between columns and between rows, in the units of the space. */
  readonly steps: [number, number];
  readonly lowest: number;
  readonly highest: number;
  /** pictures has the shaded ground for each theme, in the order of tints. */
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
    const halfWidth = (box[2] - box[0]) / 2;
    const fromWest = halfWidth + nearest(x - box[0] - halfWidth, this.earth ? 360 : 0);
    const column = fromWest / steps[0];
    const row = (y - box[1]) / steps[1];
    const inColumns = column > -rounding && column < grid.columns - 1 + rounding;
    const inRows = row > -rounding && row < grid.rows - 1 + rounding;
    if (!inColumns || !inRows) return 0;

    const west = Math.floor(column);
    const south = Math.floor(row);
    const eastwards = column - west;
    const below = between(this.cell(west, south), this.cell(west + 1, south), eastwards);
    const above = between(this.cell(west, south + 1), this.cell(west + 1, south + 1), eastwards);
    return between(below, above, row - south);
  }

  /** draw paints the ground in light from the north-west. */
  draw(g: CanvasRenderingContext2D, p: Projection, dark: boolean): void {
    const { columns, rows } = this.grid;
    this.pictures[Number(dark)] ??= this.shaded(dark);
    // The box runs through the middles of the outermost pixels.
    for (const rectangle of p.rectangles(this.box)) {
      g.drawImage(this.pictures[Number(dark)], 0.5, 0.5, columns - 1, rows - 1, ...rectangle);
    }
  }

  private cell(column: number, row: number): number {
    const { columns, rows, heights_m } = this.grid;
    return heights_m[clamp(row, 0, rows - 1) * columns + clamp(column, 0, columns - 1)];
  }

  /** slopes returns how steeply the ground rises towards the south-east, at each height. */
  private slopes(): number[] {
    const { columns, heights_m } = this.grid;
    const metresPerUnit = this.earth ? metresPerDegree : 1;
    const middleY = (this.box[1] + this.box[3]) / 2;
    const cellWidth = this.steps[0] * (this.earth ? Math.cos(middleY * radians) : 1);
    return heights_m.map((_, i) => {
      const column = i % columns;
      const row = Math.floor(i / columns);
      const eastwards = (this.cell(column + 1, row) - this.cell(column - 1, row)) / cellWidth;
      const southwards = (this.cell(column, row - 1) - this.cell(column, row + 1)) / this.steps[1];
      return (eastwards + southwards) / metresPerUnit;
    });
  }

  private shaded(dark: boolean): HTMLCanvasElement {
    const { columns, rows, heights_m } = this.grid;
    const slopes = this.slopes();
    const meanSquare = slopes.reduce((total, slope) => total + slope * slope, 0) / slopes.length;
    // Gentle hills get as much contrast as mountains, but the noise of a plain does not.
    const usualSlope = Math.max(0.02, Math.sqrt(meanSquare));
    const [low, high] = tints[Number(dark)].map(channels);
    const image = new ImageData(columns, rows);
    for (const [i, height] of heights_m.entries()) {
      // On the earth, a height of 0 is the sea or has no data, and leaves the map as it is.
      if (this.earth && height === 0) continue;
      const share = (height - this.lowest) / (this.highest - this.lowest || 1);
      const exposure = Math.tanh(slopes[i] / usualSlope / 2);
      const light = dark ? 1 + 0.45 * exposure : 0.9 + 0.2 * exposure;
      const colour = low.map((value, channel) => between(value, high[channel], share) * light);
      const rowFromTop = rows - 1 - Math.floor(i / columns);
      const pixel = rowFromTop * columns + (i % columns);
      image.data.set([...colour, 255], 4 * pixel);
    }
    const canvas = blankCanvas(columns, rows);
    canvas.getContext("2d")?.putImageData(image, 0, 0);
    return canvas;
  }
}
