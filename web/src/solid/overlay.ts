import { alarm, grey, type Theme } from "../colours";
import type { Frame } from "../map/frame";
import { drawLinks } from "../map/marks";
import type { Point } from "../map/outlines";
import type { Place } from "../map/projection";
import { palette } from "../map/styling";
import type { SolidDots } from "./dots";
import { type Standing, stroke } from "./figures";
import { linesOf } from "./lines";
import type { SceneParts } from "./parts";

/** From manyDrops on, the lines to the ground are paler and have no feet. */
const manyDrops = 300;
const shortestDropPixels = 3;

/** Overlay has what goes with the entities of one picture: figures, rings, links and ways. */
export class Overlay {
  /** selected has the frame's indexes of the selected entities. */
  private readonly selected: number[];

  constructor(
    private readonly scene: SceneParts,
    private readonly dots: SolidDots,
    private readonly frame: Frame,
    private readonly theme: Theme,
  ) {
    const ids = scene.run.page.address.selected;
    this.selected = ids.map((id) => frame.indexOf(id)).filter((i) => i >= 0);
  }

  /** figures returns the entities' figures, at the places where the entities are shown. */
  figures(): Standing[] {
    const { scene, dots, frame, theme } = this;
    const placeOf = (i: number): Place | undefined => (i < 0 ? undefined : dots.placeOf(frame, i));
    const figures = scene.figures.ofFrame(frame, scene.styling, theme);
    return figures.map(({ index, position, ...drawn }) => ({
      ...drawn,
      at: placeOf(index) ?? position,
      end: drawn.figure.to ? placeOf(frame.indexOf(drawn.figure.to)) : undefined,
    }));
  }

  /** rings returns the range rings as figures on the ground. */
  rings(): Standing[] {
    const { dots, frame, selected } = this;
    const { kinds } = this.scene.run.about;
    const withoutFigures = selected.filter((i) => !kinds[frame.kind[i]].figures);
    const ringed = this.showsForAll("rings") ? [...dots.visible] : withoutFigures;
    return ringed.map((i) => ({
      figure: { shape: "sector", layer: "", points: [], radius_m: kinds[frame.kind[i]].ring_m },
      colour: selected.includes(i) ? alarm : grey,
      strong: false,
      named: false,
      at: dots.placeOf(frame, i),
    }));
  }

  /** drawDrops joins each entity to the ground below it; among many, only the selected entities. */
  drawDrops(g: CanvasRenderingContext2D): void {
    const { scene, dots, frame } = this;
    const { camera } = dots;
    const colours = palette(this.theme.dark);
    const indices = dots.few ? dots.visible : this.selected;
    const many = indices.length >= manyDrops;
    const shortest = (shortestDropPixels * camera.metresPerPixel) / camera.angle.exaggeration;
    const linesByColour = new Map<string, Point[][]>();
    for (const i of indices) {
      const place = dots.placeOf(frame, i);
      const [x, y, z] = place;
      const ground = camera.ground(x, y);
      if (Math.abs(z - ground) < shortest) continue;
      const colour = colours[scene.styling.colours[i]];
      const lines = linesByColour.get(colour) ?? [];
      linesByColour.set(colour, lines);
      lines.push(...linesOf(camera, [place, [x, y, ground]]));
      const foot = many ? undefined : camera.point(x, y, ground);
      if (foot) lines.push(dashAt(foot));
    }
    for (const [colour, lines] of linesByColour) {
      stroke(g, lines, { colour, width: 1, alpha: many ? 0.16 : 0.6 });
    }
  }

  drawLinks(g: CanvasRenderingContext2D): void {
    const { camera } = this.dots;
    const { links, linkHeights } = this.frame;
    const endAt = (n: number): Point | undefined =>
      camera.point(links[2 * n], links[2 * n + 1], linkHeights[n] ?? 0);
    drawLinks(g, links, camera.flat, this.theme, endAt);
  }

  drawTrails(g: CanvasRenderingContext2D): void {
    const { scene, dots, frame } = this;
    const untracked = this.selected.filter((i) => {
      const track = scene.tracks.of(frame.id(i));
      return !track || track.reached;
    });
    const trailed = this.showsForAll("trails") ? [...dots.visible] : untracked;
    const colourOf = (i: number): string => scene.styling.categoryColour(frame, i) ?? grey;
    const trailOf = (i: number): Point[][] =>
      linesOf(dots.camera, [dots.placeOf(frame, i), ...scene.trails.path(i)]);
    for (const colour of new Set(trailed.map(colourOf))) {
      const lines = trailed.filter((i) => colourOf(i) === colour).flatMap(trailOf);
      stroke(g, lines, { colour, width: 1, alpha: 0.6 });
    }
  }

  /** drawTracks draws the tracks of the selection, up to some seconds ahead of the frame. */
  drawTracks(g: CanvasRenderingContext2D, ahead: number): void {
    const { scene, frame, theme } = this;
    const { camera } = this.dots;
    for (const id of scene.run.page.address.selected) {
      if (scene.filteredOut(id)) continue;
      const i = frame.indexOf(id);
      const current = i < 0 ? undefined : frame.place(i, ahead);
      const places = scene.tracks.places(id, frame.header.time.s + ahead, current, camera.flat);
      const lines = linesOf(camera, places);
      stroke(g, lines, { colour: theme.inside, width: 4, alpha: 1 });
      stroke(g, lines, { colour: scene.tracks.colours.get(id) ?? theme.text, width: 2, alpha: 1 });
    }
  }

  private showsForAll(layer: "rings" | "trails"): boolean {
    return this.dots.few && this.scene.run.page.address.layers.includes(layer);
  }
}

function dashAt([left, top]: Point): Point[] {
  return [
    [left - 3, top],
    [left + 3, top],
  ];
}
