// What the map shows until the user pans or zooms.
import type { About, Box } from "../answers";
import type { Frame } from "./frame";

/** widened returns the box to show after a frame. It changes only when entities leave it, so that the map stays calm. It also holds the box of the fixed figures. */
export function widened(shown: Box | undefined, frame: Frame, about: About, figures?: Box): Box | undefined {
  const { kind, bounds } = about.space;
  if (about.space.on_network && kind !== "earth") return bounds;
  if (kind !== "earth" && about.kinds.some((k) => k.field)) return bounds;
  if (frame.density.length) return shown ?? frame.header.box;
  const xs = [frame.x, ...frame.edges.flatMap(({ x0, x1 }) => [x0, x1])];
  const ys = [frame.y, ...frame.edges.flatMap(({ y0, y1 }) => [y0, y1])];
  if (!frame.count && !frame.edgeCount && !figures) return shown;
  // A few remote places should not shrink a continent.
  const outliers = kind === "earth" && frame.count > 20 ? 0.12 : 0;
  let [[x0, x1], [y0, y1]] = [rangeOfAll(xs, outliers), rangeOfAll(ys, outliers)];
  if (figures) [x0, y0, x1, y1] = [Math.min(x0, figures[0]), Math.min(y0, figures[1]), Math.max(x1, figures[2]), Math.max(y1, figures[3])];
  if (shown && x0 >= shown[0] && y0 >= shown[1] && x1 <= shown[2] && y1 <= shown[3]) return shown;

  const size = Math.max(x1 - x0, y1 - y0);
  if (kind === "earth") return x1 - x0 > 130 ? [-125, -50, 165, 70] : grown([x0, y0, x1, y1], Math.max(0.2 * size, 0.01));
  if (kind === "none") return grown([x0, y0, x1, y1], size > 7 ? 0.5 : 1.8);
  const whole = Math.max(bounds[2] - bounds[0], bounds[3] - bounds[1]);
  const cell = Math.max(...about.kinds.map((k) => k.side_m));
  return size > whole / 3 || size + cell === 0 ? bounds : grown([x0, y0, x1, y1], Math.max(0.3 * size, 10 * cell));
}

export function grown([x0, y0, x1, y1]: Box, margin: number): Box {
  return [x0 - margin, y0 - margin, x1 + margin, y1 + margin];
}

function rangeOfAll(lists: Float32Array[], outliers: number): [number, number] {
  const ends = lists.filter((values) => values.length).flatMap((values) => range(values, outliers));
  return [Math.min(...ends), Math.max(...ends)];
}

/** range returns the least and most of a sample of values, without a share of them at each end. */
function range(values: Float32Array, outliers: number): [number, number] {
  const stride = Math.ceil(values.length / 2000);
  const sample = Float32Array.from({ length: Math.ceil(values.length / stride) }, (_, i) => values[i * stride]).sort();
  const skipped = Math.floor(sample.length * outliers);
  return [sample[skipped], sample[sample.length - 1 - skipped]];
}
