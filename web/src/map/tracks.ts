import { isAgent } from "../agents";
import type { Box, Moment } from "../answers";
import { query } from "../client";
import type { Theme } from "../colours";
import { Feed } from "../feed";
import type { Run } from "../run";
import type { Frame } from "./frame";
import { mostNamed } from "./marks";
import { nearest, type Place, type Projection } from "./projection";
import type { Styling } from "./styling";

/** internal/view/track.go explains these. */
export interface Track {
  id: string;
  points: [seconds: number, x: number, y: number, z: number][];
  thinned: boolean;
  reached?: Moment;
}
interface Answer {
  tracks: Track[];
  altitude: boolean;
  no_replay?: string;
}

/** mostPieces limits the work for a track that goes round a periodic space again and again. */
const mostPieces = 10000;

/** Tracks asks where the selected entities have been, and draws that. */
export class Tracks {
  readonly feed: Feed<Answer>;
  /** round counts the answers that were not complete, each of which needs another call. */
  private round = 0;
  /** colours has those of the selected entities' sides, which outlast their removal. */
  readonly colours = new Map<string, string | undefined>();

  constructor(private readonly run: Run) {
    const take = (): void => {
      if (this.feed.answer?.tracks.some((track) => track.reached)) this.round++;
      run.page.changed();
    };
    this.feed = new Feed(
      (call, signal) => run.get(call, signal),
      take,
      () => (run.still ? 0 : 400),
    );
  }

  want(): void {
    const {
      about,
      state,
      version,
      page: {
        address: { selected },
      },
    } = this.run;
    const entities = selected.filter((id) => !isAgent(about, id));
    const asks =
      about.space.kind !== "none" &&
      state.phase !== "moving" &&
      entities.length > 0 &&
      selected.length <= mostNamed;
    this.feed.want(
      asks ? query("tracks", { entity: entities.join(",") }) : undefined,
      version + this.round,
    );
  }

  colour(frame: Frame, styling: Styling): void {
    for (const id of this.run.page.address.selected) {
      if (frame.indexOf(id) >= 0)
        this.colours.set(id, styling.categoryColour(frame, frame.indexOf(id)));
    }
  }

  of(id: string): Track | undefined {
    return this.run.page.address.selected.length <= mostNamed
      ? this.feed.answer?.tracks.find((track) => track.id === id)
      : undefined;
  }

  /** places ends a track at a time. While the run plays, it is joined to its entity, which is ahead. */
  places(id: string, time: number, at: Place | undefined, p: Projection): Place[] {
    const track = this.of(id);
    const places =
      track?.points.filter(([t]) => t <= time).map(([, x, y, z]): Place => [x, y, z]) ?? [];
    const last = places.at(-1);
    if (!track || !last) return [];
    if (
      at &&
      (places.length < track.points.length ||
        (!track.reached && this.run.state.phase === "running"))
    ) {
      places.push([
        last[0] + nearest(at[0] - last[0], p.periodX),
        last[1] + nearest(at[1] - last[1], p.periodY),
        at[2],
      ]);
    }
    return places;
  }

  draw(
    g: CanvasRenderingContext2D,
    id: string,
    time: number,
    at: Place | undefined,
    p: Projection,
    theme: Theme,
  ): void {
    const path = new Path2D();
    for (const [x0, y0, x1, y1] of pieces(this.places(id, time, at, p), p)) {
      path.moveTo(p.left(x0), p.top(y0));
      path.lineTo(p.left(x1), p.top(y1));
    }
    g.save();
    g.lineCap = "round";
    // Any other hue may stand for data.
    for (const [colour, width] of [
      [theme.inside, 4],
      [this.colours.get(id) ?? theme.text, 2],
    ] as const) {
      g.strokeStyle = colour;
      g.lineWidth = width;
      g.stroke(path);
    }
    g.restore();
  }
}

/** pieces cuts a line at periodic edges, and returns the ends of each piece on the map, last first. */
export function pieces(places: Place[], p: Projection): Box[] {
  const all: Box[] = [];
  for (let i = places.length - 1; i > 0 && all.length < mostPieces; i--) {
    const [x, y] = places[i];
    const [dx, dy] = [places[i - 1][0] - x, places[i - 1][1] - y];
    if (!dx && !dy) continue;
    for (let from = 0; from < 1 && all.length < mostPieces;) {
      const to = Math.min(
        1,
        nextEdge(x - p.anchorX, dx, p.periodX, from),
        nextEdge(y - p.anchorY, dy, p.periodY, from),
      );
      const half = (to - from) / 2;
      const [middleX, middleY] = p.wrap(x + dx * (from + half), y + dy * (from + half));
      all.push([
        middleX + dx * half,
        middleY + dy * half,
        middleX - dx * half,
        middleY - dy * half,
      ]);
      from = to;
    }
  }
  return all;
}

/** nextEdge returns the first share of a step, beyond after, that lies half a period from 0. */
function nextEdge(start: number, step: number, period: number, after: number): number {
  if (!period || !step) return 1;
  const sign = Math.sign(step);
  const turn = Math.round((start + step * after) / period + sign * 1e-7);
  return ((turn + sign / 2) * period - start) / step;
}
