// What the map shows until the user pans or zooms.
import type { About, Box } from "../answers";
import { clamp } from "../format";
import type { Frame } from "./frame";
import { middleLongitude, turnTowards } from "./longitudes";

/** widened returns the box to show after a frame. It changes only when entities leave it, so that the map stays calm. It also holds the box of the fixed figures. */
export function widened(shown: Box | undefined, frame: Frame, about: About, figures?: Box): Box | undefined {
  const { kind, bounds } = about.space;
  if (about.space.on_network && kind !== "earth") return bounds;
  if (kind !== "earth" && about.kinds.some((k) => k.field)) return bounds;
  if (frame.density.length) return shown ?? (kind === "earth" ? occupied(frame) : frame.header.box);
  let xs = [frame.x, ...frame.edges.flatMap(({ x0, x1 }) => [x0, x1])].map(sampled);
  const ys = [frame.y, ...frame.edges.flatMap(({ y0, y1 }) => [y0, y1])].map(sampled);
  if (!frame.count && !frame.edgeCount && !figures) return shown;
  if (kind === "earth") [xs, figures] = unwrapped(xs, figures, shown);
  // A few remote places should not shrink a continent.
  const outliers = kind === "earth" && frame.count > 20 ? 0.12 : 0;
  const [x0, y0, x1, y1] = boxOf(xs, ys, outliers, figures);
  if (shown && x0 >= shown[0] && y0 >= shown[1] && x1 <= shown[2] && y1 <= shown[3]) return shown;

  const size = Math.max(x1 - x0, y1 - y0);
  if (kind === "earth") return x1 - x0 > 130 ? onEarth(boxOf(xs, ys, 0, figures), 2) : onEarth([x0, y0, x1, y1], Math.max(0.2 * size, 0.01));
  if (kind === "none") return grown([x0, y0, x1, y1], size > 7 ? 0.5 : 1.8);
  const whole = Math.max(bounds[2] - bounds[0], bounds[3] - bounds[1]);
  const cell = Math.max(...about.kinds.map((k) => k.side_m));
  return size > whole / 3 || size + cell === 0 ? bounds : grown([x0, y0, x1, y1], Math.max(0.3 * size, 10 * cell));
}

/** occupied returns the box on the earth around the cells of a density map that hold entities, if any do. */
function occupied({ density, header: { box, width, height } }: Frame): Box | undefined {
  const [across, up] = [(box[2] - box[0] + (box[2] < box[0] ? 360 : 0)) / width, (box[3] - box[1]) / height];
  const [columns, rows] = [new Set<number>(), new Set<number>()];
  density.forEach((n, cell) => {
    if (!n) return;
    columns.add(cell % width);
    rows.add(Math.floor(cell / width));
  });
  if (!rows.size) return undefined;
  const [xs] = unwrapped([Float32Array.from(columns, (i) => box[0] + (i + 0.5) * across)]);
  return onEarth(boxOf(xs, [Float32Array.from(rows, (i) => box[1] + (i + 0.5) * up)], 0), 3 * Math.max(across, up));
}

/** withTrack widens a box to the points of a track, each of which has a time, x and y. */
export function withTrack(box: Box, points: number[][], kind: About["space"]["kind"]): Box {
  if (!points.length || kind === "torus") return box;
  const [xs, ys] = [1, 2].map((axis) => points.map((point) => point[axis]));
  let way: Box = [Math.min(...xs), Math.min(...ys), Math.max(...xs), Math.max(...ys)];
  if (kind === "earth") way = turned(way, (box[0] + box[2]) / 2);
  const [x0, x1] = [Math.min(box[0], way[0]), Math.max(box[2], way[2])];
  return [x0, Math.min(box[1], way[1]), kind === "earth" ? Math.min(x1, x0 + 360) : x1, Math.max(box[3], way[3])];
}

export function grown([x0, y0, x1, y1]: Box, margin: number): Box {
  return [x0 - margin, y0 - margin, x1 + margin, y1 + margin];
}

function onEarth(box: Box, margin: number): Box {
  const [x0, y0, x1, y1] = grown(box, margin);
  return [x0, clamp(y0, -90, box[1]), x1, clamp(y1, box[3], 90)];
}

/** unwrapped lets longitudes go on beyond 180 degrees, in the same turn of the earth as the box that is shown. */
function unwrapped(xs: Float32Array[], figures?: Box, shown?: Box): [Float32Array[], Box | undefined] {
  const centre = (box: Box) => (box[0] + box[2]) / 2;
  let middle = middleLongitude([...xs.flatMap((values) => [...values]), ...(figures ? [figures[0], centre(figures), figures[2]] : [])]);
  if (shown) middle += turnTowards(middle, centre(shown));
  return [xs.map((values) => values.map((x) => x + turnTowards(x, middle))), figures && turned(figures, middle)];
}

/** turned moves a box on the earth by whole turns, towards a longitude. */
export function turned([x0, y0, x1, y1]: Box, towards: number): Box {
  const turn = turnTowards((x0 + x1) / 2, towards);
  return [x0 + turn, y0, x1 + turn, y1];
}

function boxOf(xs: Float32Array[], ys: Float32Array[], outliers: number, figures?: Box): Box {
  const [[x0, x1], [y0, y1]] = [rangeOfAll(xs, outliers), rangeOfAll(ys, outliers)];
  return figures ? [Math.min(x0, figures[0]), Math.min(y0, figures[1]), Math.max(x1, figures[2]), Math.max(y1, figures[3])] : [x0, y0, x1, y1];
}

function sampled(values: Float32Array): Float32Array {
  const stride = Math.ceil(values.length / 2000) || 1;
  return Float32Array.from({ length: Math.ceil(values.length / stride) }, (_, i) => values[i * stride]);
}

function rangeOfAll(lists: Float32Array[], outliers: number): [number, number] {
  const ends = lists.filter((values) => values.length).flatMap((values) => range(values, outliers));
  return [Math.min(...ends), Math.max(...ends)];
}

/** range returns the least and most of a sample of values, without a share of them at each end. */
function range(values: Float32Array, outliers: number): [number, number] {
  const sample = values.toSorted();
  const skipped = Math.floor(sample.length * outliers);
  return [sample[skipped], sample[sample.length - 1 - skipped]];
}
