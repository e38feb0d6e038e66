// The scenario's own base map: water, parks, buildings and railways.
import type { About, Figure } from "../answers";
import { Feed } from "../feed";
import type { Run } from "../run";
import { traced } from "./figures";
import { enclosed, type Outline, onScreen, outlineOf, shifts } from "./outlines";
import type { Projection } from "./projection";

/** inks are the light and dark colours of the layers, from the bottom up. The report has the light ones too. */
const inks = new Map([
  ["", ["#E6E8EB", "#292F38"]],
  ["parks", ["#E1EFDA", "#1E2E27"]],
  ["water", ["#CFE3F3", "#14293D"]],
  ["buildings", ["#EEEDEA", "#272C34"]],
  ["railways", ["#D3CDDB", "#3B3848"]],
]);

export const baseInk = (layer: string, dark: boolean): string =>
  (inks.get(layer) ?? inks.get("") ?? [])[Number(dark)];

/** baseFlipName is the name of a layer among the kinds that the user has switched. */
export const baseFlipName = (layer: string): string => `base:${layer}`;

/** Source is a run, or the editor's stand-in for one. */
type Source = Pick<Run, "get" | "page"> & { about: Pick<About, "base" | "space"> };

export class Base {
  /** layers are in the order in which they are drawn. */
  layers = new Map<string, { area: boolean; outline: Outline }[]>();
  private readonly feed: Feed<Figure[]>;

  constructor(private readonly run: Source) {
    this.feed = new Feed(
      (call, signal) => run.get(call, signal),
      () => this.take(),
      () => 0,
    );
    if (run.about.base) this.feed.want("base", "");
  }

  close(): void {
    this.feed.stop();
  }

  /** shown names the layers that are switched on. */
  get shown(): string[] {
    return [...this.layers.keys()].filter(
      (layer) => !this.run.page.address.flipped.includes(baseFlipName(layer)),
    );
  }

  private take(): void {
    const order = [...inks.keys()];
    this.layers = new Map();
    for (const figure of (this.feed.answer ?? []).toSorted(
      (a, b) => order.indexOf(a.layer) - order.indexOf(b.layer),
    )) {
      if (!this.layers.has(figure.layer)) this.layers.set(figure.layer, []);
      this.layers
        .get(figure.layer)
        ?.push({ area: figure.shape === "area", outline: outlineOf(figure, this.run.about.space) });
    }
    // The answer can be large, and is not asked for again.
    this.feed.answer = undefined;
    this.run.page.changed();
  }

  /** draw leaves out the areas that are smaller than a pixel or two, and lines that are far smaller. */
  draw(g: CanvasRenderingContext2D, p: Projection, dark: boolean): void {
    for (const layer of this.shown) {
      g.fillStyle = baseInk(layer, dark);
      g.strokeStyle = g.fillStyle;
      for (const {
        area,
        outline: { lines, box },
      } of this.layers.get(layer) ?? []) {
        if ((box[2] - box[0]) * p.kx + (box[3] - box[1]) * p.ky < (area ? 4 : 0.1)) continue;
        for (const shift of shifts(box, p)) {
          const path = traced(
            new Path2D(),
            lines.map((line) => onScreen(area ? enclosed(line, p.space) : line, shift, p, area)),
          );
          if (area) g.fill(path, "evenodd");
          else g.stroke(path);
        }
      }
    }
  }
}
