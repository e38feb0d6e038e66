import type { Angle } from "../address";
import type { Box } from "../answers";
import type { Theme } from "../colours";
import type { Frame } from "../map/frame";
import type { Point } from "../map/outlines";
import { fit, type Look, type Projection } from "../map/projection";
import { Camera, spanInMetres } from "./camera";
import { blankCanvas } from "./canvas";
import { SolidDots } from "./dots";
import { drawFigures } from "./figures";
import { Altitudes, crowdOf, orbit, spanOfGlobe } from "./fitting";
import { Ground } from "./ground";
import { Overlay } from "./overlay";
import { painterOf } from "./painter";
import type { SceneParts } from "./parts";
import { fineResolution, Renderer } from "./renderer";
import { type Shell, Shells, shellsOf } from "./shells";

// The globe has colours of its own, because its sea must differ from the sky.
const lightGlobe = {
  sky: "#F6F8FB",
  air: "#A9C8E6",
  outside: "#D6E5F2",
  inside: "#FFFFFF",
  coast: "#A9B6C4",
};
const darkGlobe = {
  sky: "#07090C",
  air: "#2F5379",
  outside: "#0B1828",
  inside: "#20262E",
  coast: "#4B5665",
};

/** A camera that has not moved for settleMilliseconds is at rest, and gets a finer picture. */
const settleMilliseconds = 250;
/** A box that spans globalSpan degrees or more is shown on the whole globe. */
const globalSpan = 80;
/** usualLatitude is where the globe is seen from if entities are spread all around it. */
const usualLatitude = 25;

/**
 * Solid is the map in three dimensions. WebGL draws only the ground and the volumes of sensors, and
 * only when they change. Everything else is projected onto the canvas of the flat map, which is
 * several times as fast without a GPU.
 */
export class Solid {
  readonly dots: SolidDots;
  private readonly renderer: Renderer;
  private readonly ground: Ground;
  private readonly shells = new Shells();
  private readonly shellPicture = { canvas: document.createElement("canvas"), key: "" };
  private readonly altitudes = new Altitudes();
  /** crowd is found once for each box that is fitted, so that the globe does not keep turning. */
  private crowd?: { box: Box; at?: Point };
  private frameNumber = 0;
  private lastCameraKey = "";
  /** atRestFrom is the time from which the last camera counts as being at rest. */
  private atRestFrom = 0;
  private redrawTimer?: number;

  /** lost is called if the browser takes WebGL away. */
  constructor(
    private readonly scene: SceneParts,
    lost: () => void,
  ) {
    this.renderer = new Renderer(lost);
    const anisotropy = this.renderer.hasGPU ? 8 : 1;
    this.ground = new Ground(anisotropy);
    this.dots = new SolidDots(scene.run.about.kinds);
  }

  close(): void {
    this.renderer.close();
  }

  take(frame: Frame): void {
    this.frameNumber++;
    for (const z of frame.z) this.altitudes.add(z);
  }

  /** camera returns the camera for a look. It chooses an exaggeration if the angle has none. */
  camera(p: Projection, angle: Angle): Camera {
    const { relief, covered } = this.scene;
    const exaggeration =
      angle.exaggeration || this.altitudes.exaggeration(spanInMetres(p), p.look.z, relief?.highest);
    return new Camera(p, { ...angle, exaggeration }, relief, covered);
  }

  /** fitted returns the look that shows a box and what is above it, or the globe with orbits. */
  fitted(box: Box, width: number, height: number): Look {
    const { frame, covered, run } = this.scene;
    const { space } = run.about;
    const { highest } = this.altitudes;
    const freeWidth = width - covered;
    const look = fit(space, box, freeWidth, height);
    // A span refers to the whole map, but the box must fit beside the legend.
    const widening = Math.min(width, height) / Math.min(freeWidth, height);
    if (space.kind !== "earth") {
      return { ...look, span: widening * Math.max(1.15 * look.span, 2.5 * highest) };
    }
    const isRegional = look.span < globalSpan;
    if (isRegional && highest < orbit) return { ...look, span: widening * look.span };

    const span = spanOfGlobe(highest, widening);
    if (isRegional) return { ...look, span };
    if (frame && this.crowd?.box !== box) this.crowd = { box, at: crowdOf(frame) };
    const [x, y] = this.crowd?.at ?? [look.x, usualLatitude];
    return { x, y, span };
  }

  drawGround(theme: Theme): void {
    const { scene, ground, renderer } = this;
    const { camera } = this.dots;
    const globe = theme.dark ? darkGlobe : lightGlobe;
    const colours = camera.earth ? globe : { sky: theme.outside, air: theme.outside };
    const painter = painterOf(scene, camera.flat, { ...theme, ...colours }, this.frameNumber);
    const untilPainted = ground.update(camera, painter, colours.air);
    const untilAtRest = this.millisecondsUntilAtRest(camera);
    this.redrawAfter(Math.max(untilPainted, untilAtRest));

    const resolution = untilAtRest > 0 ? renderer.quickResolution : fineResolution;
    const { fixedShown } = scene.figures;
    const { flipped } = scene.run.page.address;
    const content = [camera.key, ground.version, resolution, flipped, fixedShown.length];
    scene.ground.draw(camera.flat, content, (g) => {
      g.fillStyle = colours.sky;
      g.fillRect(0, 0, camera.flat.width + 1, camera.flat.height + 1);
      ground.mesh.material.colorWrite = true;
      renderer.draw(g, camera, [ground.mesh], resolution);
      drawFigures(g, fixedShown, camera, theme, true);
    });
  }

  /** draw draws what is above the ground, as it is some seconds ahead of a frame. */
  draw(
    g: CanvasRenderingContext2D,
    frame: Frame,
    ahead: number,
    p: Projection,
    theme: Theme,
  ): void {
    const { scene, dots } = this;
    const overlay = new Overlay(scene, dots, frame, theme);
    const figures = overlay.figures();
    this.drawShells(g, shellsOf(figures));
    drawFigures(g, [...figures, ...overlay.rings()], dots.camera, theme);
    overlay.drawDrops(g);
    overlay.drawLinks(g);
    overlay.drawTrails(g);
    overlay.drawTracks(g, ahead);
    if (dots.few) dots.drawShapes(g, frame, scene.styling, p, theme);
  }

  private millisecondsUntilAtRest(camera: Camera): number {
    if (camera.key !== this.lastCameraKey) {
      this.lastCameraKey = camera.key;
      this.atRestFrom = performance.now() + settleMilliseconds;
    }
    return this.atRestFrom - performance.now();
  }

  private redrawAfter(milliseconds: number): void {
    clearTimeout(this.redrawTimer);
    if (milliseconds <= 0) return;
    this.redrawTimer = setTimeout(() => this.scene.run.page.changed(), milliseconds + 5);
  }

  private drawShells(g: CanvasRenderingContext2D, shells: Shell[]): void {
    if (!shells.length) return;
    const { camera } = this.dots;
    const { canvas } = this.shellPicture;
    const isStill = this.scene.run.still && performance.now() >= this.atRestFrom;
    const resolution = isStill ? fineResolution : this.renderer.quickResolution;
    const placesAndPens = shells.map(({ at, pen }) => [at, pen]);
    const key = JSON.stringify([camera.key, resolution, this.frameNumber, placesAndPens]);
    if (key !== this.shellPicture.key) {
      const picture = blankCanvas(g.canvas.width, g.canvas.height, canvas).getContext("2d");
      if (!picture) return;
      picture.setTransform(g.getTransform());
      const meshes = this.shells.meshesOf(camera, shells);
      this.ground.mesh.material.colorWrite = false; // The ground only hides what is behind it.
      this.renderer.draw(picture, camera, [this.ground.mesh, ...meshes], resolution);
      for (const mesh of meshes) mesh.geometry.dispose();
      this.shellPicture.key = key;
    }
    g.drawImage(canvas, 0, 0, camera.flat.width, camera.flat.height);
  }
}
