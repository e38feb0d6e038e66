// The map in three dimensions. WebGL draws only the ground and the volumes of sensors, and only when they change. All else is
// projected onto the canvas of the flat map, which without a GPU is several times as fast.
import type { Angle } from "../address";
import type { Box } from "../answers";
import { alarm, grey, type Theme } from "../colours";
import type { Backdrop } from "../map/backdrop";
import { type Density, Dots } from "../map/dots";
import type { EdgeLayer } from "../map/edges";
import { type Figures, paint, penOf } from "../map/figures";
import type { Frame } from "../map/frame";
import { drawLinks, drawRegions } from "../map/marks";
import { earthRadius, type Point } from "../map/outlines";
import { fit, type Look, metresPerDegree, type Projection } from "../map/projection";
import { palette, type Styling } from "../map/styling";
import type { Tracks } from "../map/tracks";
import type { Trails } from "../map/trails";
import type { Run } from "../run";
import { Camera, halfView } from "./camera";
import { SolidDots } from "./dots";
import { drawFigures, type Standing, stroke } from "./figures";
import { Altitudes, crowdOf, orbit } from "./fitting";
import { Ground, type Painter } from "./ground";
import { linesOf } from "./lines";
import { Renderer } from "./renderer";
import type { Relief } from "./terrain";
import { Volumes } from "./volumes";

/** Parts is what the Scene shares. */
interface Parts {
  run: Run;
  frame?: Frame;
  density?: Density;
  relief?: Relief;
  styling: Styling;
  ground: Backdrop;
  edges: EdgeLayer;
  figures: Figures;
  tracks: Tracks;
  trails: Trails;
  networksShown: boolean[];
  covered: number;
  filteredOut(id: string): boolean;
  groundOf(
    p: Projection,
    theme: Theme,
  ): [content: unknown, paint: (g: CanvasRenderingContext2D, p: Projection) => void];
}

/** globes are the light and dark colours of the earth, whose sea must differ from the sky. */
const globes = [
  { sky: "#F6F8FB", air: "#A9C8E6", outside: "#D6E5F2", inside: "#FFFFFF", coast: "#A9B6C4" },
  { sky: "#07090C", air: "#2F5379", outside: "#0B1828", inside: "#20262E", coast: "#4B5665" },
];

export class Solid {
  readonly dots: SolidDots;
  private readonly renderer: Renderer;
  private readonly ground: Ground;
  private readonly volumes = new Volumes();
  private readonly altitudes = new Altitudes();
  /** crowd is kept for as long as the box that is fitted, so that the globe stays calm. */
  private crowd?: { box: Box; at?: Point };
  private frames = 0;
  private readonly shells = { canvas: document.createElement("canvas"), content: "" };
  /** rest is the camera of the last picture, and the time from which it counts as being at rest. */
  private rest = { key: "", from: 0 };
  private timer?: number;

  constructor(
    private readonly scene: Parts,
    lost: () => void,
  ) {
    this.renderer = new Renderer(lost);
    this.ground = new Ground(this.renderer.share < 1 ? 1 : 8);
    this.dots = new SolidDots(scene.run.about.kinds);
  }

  close(): void {
    this.renderer.close();
  }

  take(frame: Frame): void {
    this.frames++;
    for (const z of frame.z) this.altitudes.add(z);
  }

  /** camera chooses the exaggeration, unless the angle has one. */
  camera(p: Projection, angle: Angle): Camera {
    const { relief, covered } = this.scene;
    const fitting = this.altitudes.exaggeration(
      p.look.span * (p.earth ? metresPerDegree : 1),
      p.look.z,
      relief?.highest,
    );
    return new Camera(
      p,
      { ...angle, exaggeration: angle.exaggeration || fitting },
      relief,
      covered,
    );
  }

  /** fitted returns the look that shows a box and what is above it, or else the whole globe with its orbits. */
  fitted(box: Box, width: number, height: number): Look {
    const {
      altitudes: { highest },
      scene: {
        frame,
        run: {
          about: { space },
        },
      },
    } = this;
    const free = width - this.scene.covered;
    const [look, narrow] = [
      fit(space, box, free, height),
      Math.min(width, height) / Math.min(free, height),
    ];
    if (space.kind !== "earth")
      return { ...look, span: narrow * Math.max(1.15 * look.span, 2.5 * highest) };
    if (look.span < 80 && highest < orbit) return { ...look, span: narrow * look.span };
    const distance = (1.08 * narrow * (earthRadius + highest)) / Math.sin(halfView) - earthRadius;
    if (frame && this.crowd?.box !== box) this.crowd = { box, at: crowdOf(frame) };
    const [x, y] = look.span < 80 ? [look.x, look.y] : (this.crowd?.at ?? [look.x, 25]);
    return { x, y, span: (2 * distance * Math.tan(halfView)) / metresPerDegree };
  }

  drawGround(theme: Theme): void {
    const {
      dots: { camera },
      scene: {
        figures,
        ground,
        run: { page },
      },
    } = this;
    const globe = camera.earth
      ? globes[Number(theme.dark)]
      : { sky: theme.outside, air: theme.outside };
    const repaint = this.ground.update(
      camera,
      this.painter(camera, { ...theme, ...globe }),
      globe.air,
    );
    if (camera.key !== this.rest.key)
      this.rest = { key: camera.key, from: performance.now() + 250 };
    const moving = this.rest.from - performance.now();
    clearTimeout(this.timer);
    if (moving > 0 || repaint > 0)
      this.timer = setTimeout(() => page.changed(), Math.max(moving, repaint) + 5);
    // More pixels than the canvas has smooth the edges.
    const share = moving > 0 ? this.renderer.share : 1.5;
    ground.draw(
      camera.flat,
      [camera.key, this.ground.version, share, page.address.flipped, figures.fixedShown.length],
      (g) => {
        g.fillStyle = globe.sky;
        g.fillRect(0, 0, camera.flat.width + 1, camera.flat.height + 1);
        this.ground.mesh.material.colorWrite = true;
        this.renderer.draw(g, camera, [this.ground.mesh], share);
        drawFigures(g, figures.fixedShown, camera, theme, true);
      },
    );
  }

  /** painter paints all that lies flat on the ground. */
  private painter(camera: Camera, theme: Theme): Painter {
    const {
      frame,
      density,
      edges,
      figures,
      networksShown,
      run: { about, meter, page },
    } = this.scene;
    const [content, paintGround] = this.scene.groundOf(camera.flat, theme);
    const areas = figures.fixedShown.filter(
      ({ figure }) => figure.shape === "area" || figure.shape === "sector",
    );
    const cells = about.kinds.some((kind) => kind.field || kind.side_m);
    const regions = page.address.layers.includes("regions") && meter.regions.length > 1;
    const changing = cells || regions || density || frame?.edgeCount;
    const all = JSON.stringify([
      content,
      !camera.relief,
      areas.length,
      page.address.flipped,
      regions,
      changing && this.frames,
    ]);
    return {
      ground: JSON.stringify(content),
      content: all,
      paint: (g: CanvasRenderingContext2D, p: Projection, bare: boolean): void => {
        paintGround(g, p);
        if (bare) return;
        edges.paint(g, p, theme, networksShown);
        density?.draw(g, p);
        if (frame && cells) this.paintCells(g, frame, p, theme);
        paint(
          g,
          areas.map((area) => ({ ...area, named: false })),
          p,
          theme,
        );
        if (regions) drawRegions(g, meter.regions, p, theme);
      },
    };
  }

  private paintCells(g: CanvasRenderingContext2D, frame: Frame, p: Projection, theme: Theme): void {
    const {
      styling,
      run: {
        about: { kinds },
      },
    } = this.scene;
    const cells = new Dots(kinds);
    cells.place(frame, 0, p);
    cells.visible = cells.visible.filter(
      (i) => kinds[frame.kind[i]].field || kinds[frame.kind[i]].side_m,
    );
    const own = Object.assign(document.createElement("canvas"), {
      width: p.width,
      height: p.height,
    }).getContext("2d");
    if (!own) return;
    cells.drawPixels(own, frame, styling, p, theme);
    // The relief shows through.
    g.globalAlpha = this.scene.relief ? 0.7 : 1;
    g.drawImage(own.canvas, 0, 0);
    g.globalAlpha = 1;
  }

  /** draw takes the seconds by which entities have moved on since the frame. */
  draw(
    g: CanvasRenderingContext2D,
    frame: Frame,
    ahead: number,
    p: Projection,
    theme: Theme,
  ): void {
    const {
      dots,
      scene: { figures, styling },
    } = this;
    const placeOf = (i: number) => (i < 0 ? undefined : dots.placeOf(frame, i));
    const standing = figures
      .ofFrame(frame, styling, theme)
      .map(({ index, position, ...drawn }): Standing => {
        return {
          ...drawn,
          at: placeOf(index) ?? position,
          end: drawn.figure.to ? placeOf(frame.indexOf(drawn.figure.to)) : undefined,
        };
      });
    this.drawVolumes(g, standing);
    drawFigures(g, [...standing, ...this.rings(frame)], dots.camera, theme);
    this.drawDrops(g, frame, theme);
    drawLinks(g, frame.links, p, theme, (n) =>
      dots.camera.point(frame.links[2 * n], frame.links[2 * n + 1], frame.linkHeights[n] ?? 0),
    );
    this.drawWays(g, frame, ahead, theme);
    if (dots.few) dots.drawShapes(g, frame, styling, p, theme);
  }

  private drawVolumes(g: CanvasRenderingContext2D, standing: Standing[]): void {
    const {
      dots: { camera },
      shells: kept,
    } = this;
    const shells = standing.flatMap(({ figure, colour, at }) => {
      const pen = penOf(figure, colour);
      return figure.volume && at && pen.fill ? [{ volume: figure.volume, at, pen }] : [];
    });
    if (!shells.length) return;
    const share =
      this.scene.run.still && performance.now() >= this.rest.from ? 1.5 : this.renderer.share;
    const content = JSON.stringify([
      camera.key,
      share,
      this.frames,
      shells.map(({ at, pen }) => [at, pen]),
    ]);
    const own =
      content !== kept.content &&
      Object.assign(kept.canvas, { width: g.canvas.width, height: g.canvas.height }).getContext(
        "2d",
      );
    if (own) {
      own.setTransform(g.getTransform());
      const meshes = this.volumes.meshesOf(camera, shells);
      // The ground only hides what is behind it.
      this.ground.mesh.material.colorWrite = false;
      this.renderer.draw(own, camera, [this.ground.mesh, ...meshes], share);
      for (const mesh of meshes) mesh.geometry.dispose();
      kept.content = content;
    }
    g.drawImage(kept.canvas, 0, 0, camera.flat.width, camera.flat.height);
  }

  /** rings returns the range rings as figures on the ground. */
  private rings(frame: Frame): Standing[] {
    const {
      dots,
      scene: {
        run: {
          about,
          page: { address },
        },
      },
    } = this;
    const [all, selected] = [address.layers.includes("rings"), this.selected(frame)];
    const ringed =
      all && dots.few
        ? [...dots.visible]
        : selected.filter((i) => !about.kinds[frame.kind[i]].figures);
    return ringed.map((i) => ({
      figure: {
        shape: "sector",
        layer: "",
        points: [],
        radius_m: about.kinds[frame.kind[i]].ring_m,
      },
      colour: selected.includes(i) ? alarm : grey,
      strong: false,
      named: false,
      at: dots.placeOf(frame, i),
    }));
  }

  private selected(frame: Frame): number[] {
    return this.scene.run.page.address.selected
      .map((id) => frame.indexOf(id))
      .filter((i) => i >= 0);
  }

  /** drawDrops joins entities to the ground below them, in their colours. Among many, only the selected ones have such a line. */
  private drawDrops(g: CanvasRenderingContext2D, frame: Frame, theme: Theme): void {
    const {
      dots,
      dots: { camera },
      scene: { styling },
    } = this;
    const [colours, lines] = [palette(theme.dark), new Map<string, Point[][]>()];
    const indices = dots.few ? dots.visible : this.selected(frame);
    for (const i of indices) {
      const [[x, y, z], colour] = [dots.placeOf(frame, i), colours[styling.colours[i]]];
      const [ground, drops] = [camera.ground(x, y), lines.get(colour) ?? []];
      if (Math.abs(z - ground) * camera.angle.exaggeration < (3 * camera.distance) / camera.focal)
        continue;
      const foot = indices.length < 300 && camera.point(x, y, ground);
      drops.push(
        ...linesOf(camera, [
          [x, y, z],
          [x, y, ground],
        ]),
      );
      if (foot)
        drops.push([
          [foot[0] - 3, foot[1]],
          [foot[0] + 3, foot[1]],
        ]);
      lines.set(colour, drops);
    }
    for (const [colour, drops] of lines)
      stroke(g, drops, { colour, width: 1, alpha: indices.length < 300 ? 0.6 : 0.16 });
  }

  /** drawWays draws trails, and the tracks of the selection. */
  private drawWays(g: CanvasRenderingContext2D, frame: Frame, ahead: number, theme: Theme): void {
    const {
      dots,
      dots: { camera },
      scene,
      scene: {
        tracks,
        trails,
        run: {
          page: { address },
        },
      },
    } = this;
    const untracked = this.selected(frame).filter(
      (i) => !tracks.of(frame.id(i)) || tracks.of(frame.id(i))?.reached,
    );
    const trailed = address.layers.includes("trails") && dots.few ? [...dots.visible] : untracked;
    const colourOf = (i: number): string => scene.styling.categoryColour(frame, i) ?? grey;
    for (const colour of new Set(trailed.map(colourOf))) {
      const alike = trailed.filter((i) => colourOf(i) === colour);
      stroke(
        g,
        alike.flatMap((i) => linesOf(camera, [dots.placeOf(frame, i), ...trails.path(i)])),
        { colour, width: 1, alpha: 0.6 },
      );
    }
    for (const id of address.selected.filter((id) => !scene.filteredOut(id))) {
      const i = frame.indexOf(id);
      const lines = linesOf(
        camera,
        tracks.places(
          id,
          frame.header.time.s + ahead,
          i < 0 ? undefined : frame.place(i, ahead),
          camera.flat,
        ),
      );
      stroke(g, lines, { colour: theme.inside, width: 4, alpha: 1 });
      stroke(g, lines, { colour: tracks.colours.get(id) ?? theme.text, width: 2, alpha: 1 });
    }
  }
}
