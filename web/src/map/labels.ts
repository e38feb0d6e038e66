import type { Found } from "../answers";
import { query } from "../client";
import { font, type Theme } from "../colours";
import { Feed } from "../feed";
import { sum } from "../meter";
import type { Run } from "../run";
import type { Dots } from "./dots";
import type { Frame } from "./frame";
import { write } from "./marks";

const mostLabelled = 40;

/** Labels names all entities on the map if there are only a few. A search for their kinds finds the names. */
export class Labels {
  private readonly feed: Feed<Map<string, string | undefined>>;

  constructor(private readonly run: Run) {
    const get = async (kinds: string, signal: AbortSignal) => {
      const found = await Promise.all((JSON.parse(kinds) as string[]).map((text) => run.get<Found>(query("search", { text }), signal)));
      return new Map(found.flatMap(({ entities }) => entities.map(({ id, label }) => [id, label] as const)));
    };
    this.feed = new Feed(get, () => run.page.changed(), () => (run.still ? 0 : 3000));
  }

  close(): void {
    this.feed.stop();
  }

  want(frame: Frame | undefined, shown: (kind: number) => boolean): void {
    const counts = this.run.about.kinds.map((_, k) => (shown(k) ? (frame?.header.kinds[k] ?? 0) : 0));
    const kinds = this.run.about.kinds.filter((_, k) => counts[k]).map((kind) => kind.name);
    const few = kinds.length > 0 && sum(counts) <= mostLabelled;
    this.feed.want(few && this.run.state.phase !== "moving" ? JSON.stringify(kinds) : undefined, this.run.version);
  }

  /** draw leaves out those of the selection, which has its own, and any that would cover another. */
  draw(g: CanvasRenderingContext2D, frame: Frame, dots: Dots, sizes: Float32Array, theme: Theme): void {
    if (frame.count > mostLabelled) return;
    const taken: { left: number; top: number; width: number }[] = [];
    // Without a space a few entities stand in a ring, and their labels go outside it.
    const ring = this.run.about.space.kind === "none" && frame.count > 2;
    const middle = [dots.left, dots.top].map((at) => sum([...at.subarray(0, frame.count)]) / frame.count);
    g.font = font;
    for (const i of dots.visible) {
      const text = this.feed.answer?.get(frame.id(i));
      if (!text || this.run.page.address.selected.includes(frame.id(i))) continue;
      const [width, clear] = [g.measureText(text).width, 1.2 * dots.radius * sizes[i]];
      const angle = ring ? Math.atan2(dots.top[i] - middle[1], dots.left[i] - middle[0]) : Math.PI / 2;
      const [left, top] = [dots.left[i] + Math.cos(angle) * (clear + 5 + width / 2), dots.top[i] + Math.sin(angle) * (clear + 11)];
      if (taken.some((t) => Math.abs(t.top - top) < 15 && Math.abs(t.left - left) < (t.width + width) / 2 + 4)) continue;
      taken.push({ left, top, width });
      write(g, text, left, top, theme.muted, theme);
    }
  }
}
