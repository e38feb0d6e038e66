// The symbols of the legend, which have the shapes and colours of the map.
import type { JSX } from "preact";
import { grey } from "../colours";
import type { Scene } from "./scene";
import { shapeOf, square } from "./shapes";
import { evenShades, palette, type Scale } from "./styling";

/** chip is no kind's shape, and shows a colour that kinds of several shapes have. */
const chip = [-1.7, -0.7, 1.7, -0.7, 1.7, 0.7, -1.7, 0.7];
/** speck is what every entity looks like when there are too many for shapes. */
const speck = square.map((v) => 0.9 * v);
const mostStripes = 3;

/** isShaped says whether the map draws a kind by its own shapes at present. */
export function isShaped(scene: Scene, k: number): boolean {
  const kind = scene.run.about.kinds[k];
  return !kind.side_m && !kind.field && !scene.frame?.density.length && scene.dots.few;
}

/** shapeOnMap is the shape in which the map draws a kind at present. */
export function shapeOnMap(scene: Scene, k: number): number[] {
  if (isShaped(scene, k)) return shapeOf(scene.styling.ranks[k], scene.moving[k]);
  return scene.run.about.kinds[k].side_m || scene.frame?.density.length ? square : speck;
}

/** shapeOfScale is the shape of the shown kinds that have a scale, if they have only one. */
export function shapeOfScale(scene: Scene, scales: (Scale | undefined)[], scale: Scale): number[] {
  const shapes = new Set(
    scales.flatMap((s, k) => (s === scale && scene.shown(k) ? [shapeOnMap(scene, k)] : [])),
  );
  return shapes.size === 1 ? [...shapes][0] : chip;
}

/** coloursOnMap returns the colours that a kind has on the map, or a few that span them. */
export function coloursOnMap(scene: Scene, k: number): string[] {
  const inks = palette(scene.run.page.dark);
  const used = scene.frame?.density.length ? evenShades : scene.styling.inksOf(k);
  if (!used.length) return [grey];
  const count = Math.min(used.length, mostStripes);
  return Array.from(
    { length: count },
    (_, i) => inks[used[Math.floor(((i + 0.5) * used.length) / count)]],
  );
}

/** rightOf returns the part of a polygon that lies to the right of a vertical line. */
function rightOf(shape: number[], cut: number): number[] {
  const part: number[] = [];
  for (let i = 0; i < shape.length; i += 2) {
    const [x, y] = shape.slice(i);
    const [nextX, nextY] = shape.slice((i + 2) % shape.length);
    if (x >= cut) part.push(x, y);
    if (x >= cut !== nextX >= cut) part.push(cut, y + ((nextY - y) * (cut - x)) / (nextX - x));
  }
  return part;
}

/** Swatch draws a shape, in stripes if it has several colours. */
export function Swatch({
  shape,
  colour,
  size = 1,
}: {
  shape: number[];
  colour: string | string[];
  size?: number;
}): JSX.Element {
  const colours = [colour].flat();
  const sized = shape.map((v) => v * size);
  const xs = sized.filter((_, i) => i % 2 === 0);
  const left = Math.min(...xs);
  const stripe = (Math.max(...xs) - left) / colours.length;
  return (
    <svg class="swatch" viewBox="-2 -2 4 4" aria-hidden="true">
      {colours.map((fill, i) => (
        <polygon key={i} points={rightOf(sized, left + i * stripe).join(" ")} fill={fill} />
      ))}
    </svg>
  );
}
