import type { Found } from "../answers";
import { query } from "../client";
import { font, type Theme } from "../colours";
import { Feed } from "../feed";
import { sum } from "../meter";
import type { Run } from "../run";
import type { Dots } from "./dots";
import { pointsAlong } from "./edges";
import type { Frame } from "./frame";
import { write } from "./marks";
import type { Projection } from "./projection";

const mostLabelled = 40;
/** Among up to mostAvoided edges, a label takes the first free one of these eighths of a turn, clockwise from the right. */
const mostAvoided = 100;
const eighths = [2, 6, 0, 4, 1, 3, 7, 5];

interface Spot { left: number; top: number; width: number }
interface Obstacle { left: number; top: number; radius: number }

/** Labels names all entities on the map if there are only a few. A search for their kinds finds the names. */
export class Labels {
  private readonly feed: Feed<Map<string, string | undefined>>;

  constructor(private readonly run: Run) {
    const get = async (kinds: string, signal: AbortSignal) => {
      const found = await Promise.all((JSON.parse(kinds) as string[]).map((text) => run.get<Found>(query("search", { text }), signal)));
      return new Map(found.flatMap(({ entities }) => entities.map(({ id, name, label }) => [id, label && name] as const)));
    };
    this.feed = new Feed(get, () => run.page.changed(), () => (run.still ? 0 : 3000));
  }

  close(): void {
    this.feed.stop();
  }

  want(frame: Frame | undefined, shown: (kind: number) => boolean): void {
    const counts = this.run.about.kinds.map((kind, k) => (shown(k) && !kind.tiles ? (frame?.header.kinds[k] ?? 0) : 0));
    const kinds = this.run.about.kinds.filter((_, k) => counts[k]).map((kind) => kind.name);
    const few = kinds.length > 0 && sum(counts) <= mostLabelled;
    this.feed.want(few && this.run.state.phase !== "moving" ? JSON.stringify(kinds) : undefined, this.run.version);
  }

  /** draw leaves out those of the selection, which has its own, and any that would cover another. */
  draw(g: CanvasRenderingContext2D, frame: Frame, dots: Dots, sizes: Float32Array, p: Projection, theme: Theme): void {
    if (frame.count > mostLabelled) return;
    const taken: Spot[] = [];
    // Without a space a few entities stand in a ring, and their labels go outside it.
    const ring = p.space.kind === "none" && frame.count > 2;
    const middle = [dots.left, dots.top].map((at) => sum([...at.subarray(0, frame.count)]) / frame.count);
    const obstacles = frame.edgeCount > 0 && frame.edgeCount <= mostAvoided ? obstaclesOf(frame, dots, sizes, p) : undefined;
    g.font = font;
    for (const i of dots.visible) {
      const text = this.feed.answer?.get(frame.id(i));
      if (!text || this.run.page.address.selected.includes(frame.id(i))) continue;
      const [width, clear] = [g.measureText(text).width, 1.2 * dots.radius * sizes[i]];
      const towards = (angle: number): Spot => {
        const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
        return { left: dots.left[i] + cos * (clear + 5 + width / 2), top: dots.top[i] + sin * (clear + 11), width };
      };
      const around = eighths.map((n) => towards((n * Math.PI) / 4));
      // A label that lies over an edge is better than none.
      const spots = obstacles
        ? obstacles.flatMap((avoided) => around.filter((spot) => isClear(spot, avoided, p)))
        : [towards(ring ? Math.atan2(dots.top[i] - middle[1], dots.left[i] - middle[0]) : Math.PI / 2)];
      const spot = spots.find(({ left, top }) => !taken.some((t) => Math.abs(t.top - top) < 15 && Math.abs(t.left - left) < (t.width + width) / 2 + 4));
      if (!spot) continue;
      taken.push(spot);
      write(g, text, spot.left, spot.top, theme.muted, theme);
    }
  }
}

/** obstaclesOf returns what labels should not cover, the entities and points along the edges, and then what they must not. */
function obstaclesOf(frame: Frame, dots: Dots, sizes: Float32Array, p: Projection): Obstacle[][] {
  const entities = Array.from(dots.visible, (i) => ({ left: dots.left[i], top: dots.top[i], radius: dots.radius * sizes[i] }));
  const points = frame.edges.flatMap((edges) => pointsAlong(edges, p)).map(([left, top]) => ({ left, top, radius: 1 }));
  return [[...entities, ...points], entities];
}

function isClear({ left, top, width }: Spot, obstacles: Obstacle[], p: Projection): boolean {
  const covers = (o: Obstacle) => Math.abs(o.left - left) < width / 2 + o.radius && Math.abs(o.top - top) < 7 + o.radius;
  return left > width / 2 && left < p.width - width / 2 && !obstacles.some(covers);
}
