import type { Theme } from "../colours";
import { Dots } from "../map/dots";
import { paint } from "../map/figures";
import type { Frame } from "../map/frame";
import { drawRegions } from "../map/marks";
import type { Projection } from "../map/projection";
import { blankCanvas } from "./canvas";
import { isCell } from "./dots";
import { isArea } from "./figures";
import type { SceneParts } from "./parts";

/** Layer paints a flat picture. Its key changes whenever the picture would. */
interface Layer {
  key: string;
  paint(g: CanvasRenderingContext2D, p: Projection): void;
}

/** Painter paints the ground, either bare or with all that lies flat on it. */
export interface Painter {
  bare: Layer;
  full: Layer;
}

export function painterOf(
  scene: SceneParts,
  flat: Projection,
  theme: Theme,
  frameNumber: number,
): Painter {
  const { frame, density } = scene;
  const { about, meter, page } = scene.run;
  const [ground, paintBare] = scene.groundOf(flat, theme);
  const areas = scene.figures.fixedShown.filter(({ figure }) => isArea(figure));
  const hasCells = about.kinds.some(isCell);
  const hasRegions = page.address.layers.includes("regions") && meter.regions.length > 1;
  const changesWithFrame = hasCells || hasRegions || density || frame?.edgeCount;
  const content = [
    ground,
    !scene.relief,
    areas.length,
    page.address.flipped,
    hasRegions,
    changesWithFrame ? frameNumber : 0,
  ];

  const paintFull = (g: CanvasRenderingContext2D, p: Projection): void => {
    paintBare(g, p);
    scene.edges.paint(g, p, theme, scene.networksShown);
    density?.draw(g, p);
    if (frame && hasCells) paintCells(g, scene, frame, p, theme);
    const unnamed = areas.map((area) => ({ ...area, named: false }));
    paint(g, unnamed, p, theme);
    if (hasRegions) drawRegions(g, meter.regions, p, theme);
  };
  return {
    bare: { key: JSON.stringify(ground), paint: paintBare },
    full: { key: JSON.stringify(content), paint: paintFull },
  };
}

function paintCells(
  g: CanvasRenderingContext2D,
  scene: SceneParts,
  frame: Frame,
  p: Projection,
  theme: Theme,
): void {
  const { kinds } = scene.run.about;
  const cells = new Dots(kinds);
  cells.place(frame, 0, p);
  cells.visible = cells.visible.filter((i) => isCell(kinds[frame.kind[i]]));
  const picture = blankCanvas(p.width, p.height).getContext("2d");
  if (!picture) return;
  cells.drawPixels(picture, frame, scene.styling, p, theme);
  g.globalAlpha = scene.relief ? 0.7 : 1; // The relief shows through.
  g.drawImage(picture.canvas, 0, 0);
  g.globalAlpha = 1;
}
