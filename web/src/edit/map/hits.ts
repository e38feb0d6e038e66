import type { Box } from "../../answers";
import { traced } from "../../map/figures";
import { distance } from "../../map/gestures";
import { enclosed, onScreen, type Point, shifts } from "../../map/outlines";
import type { Projection } from "../../map/projection";
import type { Board } from "./board";
import type { Drawing, Item } from "./layout";

/** reach is how many pixels the pointer may miss a point by, and lineReach a line. */
export const reach = 11;
const lineReach = 8;

// Hits are sorted by rank. A platform's rank is its distance, and an area's grows with its size.
const placeRank = reach;
const lineRank = reach + 1;

/** Hits finds the items at a pixel of the map. */
export class Hits {
  private readonly probe: CanvasRenderingContext2D;

  constructor(private readonly board: Board) {
    this.probe = document.createElement("canvas").getContext("2d") as CanvasRenderingContext2D;
    this.probe.lineWidth = 2 * lineReach;
  }

  /** near returns the items close to a pixel: the nearest platforms, then places, then lines. */
  near(pixel: Point): Item[] {
    return this.find(pixel, false);
  }

  /** nearOrAround also returns the areas that hold the pixel, with the smallest first. */
  nearOrAround(pixel: Point): Item[] {
    return this.find(pixel, true);
  }

  /** placeNear returns the position of a place that is close to a pixel. */
  placeNear(pixel: Point): Point | undefined {
    return this.near(pixel).find(({ form }) => form === "place")?.points[0];
  }

  /** inside returns the items whose points all lie in a rectangle of pixels. */
  inside([left, top, right, bottom]: Box): Item[] {
    const { items, projection: p } = this.board;
    const isInside = (point: Point): boolean => {
      const [x, y] = p.point(...point);
      return x >= left && x <= right && y >= top && y <= bottom;
    };
    return items.filter(({ points }) => points.length > 0 && points.every(isInside));
  }

  private find(pixel: Point, around: boolean): Item[] {
    const { items, projection: p } = this.board;
    const hits: { item: Item; rank: number }[] = [];
    for (const item of items) {
      const rank = item.drawn
        ? this.rankOfShape(item.drawn, p, pixel, around)
        : distanceInReach(item.points[0], p, pixel);
      if (rank !== undefined) hits.push({ item, rank });
    }
    hits.sort((a, b) => a.rank - b.rank);
    return hits.map(({ item }) => item);
  }

  private rankOfShape(
    { figure, outline }: Drawing,
    p: Projection,
    pixel: Point,
    around: boolean,
  ): number | undefined {
    if (figure.shape === "point") {
      return distanceInReach(outline.lines[0][0], p, pixel) === undefined ? undefined : placeRank;
    }
    const closed = figure.shape !== "line";
    const lines = closed ? outline.lines.map((line) => enclosed(line, p.space)) : outline.lines;
    const path = new Path2D();
    for (const shift of shifts(outline.box, p)) {
      const shown = lines.map((line) => onScreen(line, shift, p, closed));
      traced(path, shown);
    }
    if (this.probe.isPointInStroke(path, ...pixel)) return lineRank;
    const holdsPixel = around && closed && this.probe.isPointInPath(path, ...pixel, "evenodd");
    if (!holdsPixel) return undefined;
    const [west, south, east, north] = outline.box;
    return lineRank + (east - west) * (north - south);
  }
}

function distanceInReach(
  point: Point | undefined,
  p: Projection,
  pixel: Point,
): number | undefined {
  if (!point) return undefined;
  const pixels = distance(p.point(...point), pixel);
  return pixels < reach ? pixels : undefined;
}
