// Turns the TopoJSON of Natural Earth 1:50m into the lines that src/map/earth.ts draws.
import { readFileSync } from "node:fs";

const tolerance = 0.02; // degrees

// earth returns rings of land and land borders. Each is x, y, x, y... in hundredths of a degree from the point before.
export function earth() {
  const { arcs, transform, objects } = JSON.parse(readFileSync("node_modules/world-atlas/countries-50m.json", "utf8"));
  const lines = arcs.map((arc) => decode(arc, transform));
  const rings = (geometry) => (geometry.type === "Polygon" ? geometry.arcs : geometry.arcs.flat());
  const join = (ring) => ring.flatMap((i) => (i < 0 ? lines[~i].toReversed() : lines[i]));

  // An arc that two countries use is a border.
  const uses = new Uint8Array(lines.length);
  for (const i of objects.countries.geometries.flatMap(rings).flat()) uses[i < 0 ? ~i : i]++;

  const land = objects.land.geometries.flatMap(rings).map((ring) => closeAtPole(simplify(unwrap(join(ring)))));
  const borders = lines.filter((_, i) => uses[i] > 1).map((line) => simplify(unwrap(line)));
  return { land: land.filter((ring) => ring.length > 3).map(encode), borders: borders.map(encode) };
}

function decode(arc, { scale, translate }) {
  let [x, y] = [0, 0];
  return arc.map(([dx, dy]) => [(x += dx) * scale[0] + translate[0], (y += dy) * scale[1] + translate[1]]);
}

// unwrap lets longitudes go beyond 180 rather than jump.
function unwrap(line) {
  let last = line[0][0];
  return line.map(([x, y]) => [(last = x - 360 * Math.round((x - last) / 360)), y]);
}

// closeAtPole closes the coast of Antarctica, which goes once round the earth.
function closeAtPole(ring) {
  const [first, last] = [ring[0][0], ring.at(-1)[0]];
  return Math.abs(last - first) < 180 ? ring : [...ring, [last, -90], [first, -90]];
}

// simplify is the algorithm of Douglas and Peucker.
function simplify(line) {
  const [[ax, ay], [bx, by]] = [line[0], line.at(-1)];
  const length = (bx - ax) ** 2 + (by - ay) ** 2;
  let [furthest, most] = [0, tolerance ** 2];
  line.forEach(([x, y], i) => {
    const along = length ? Math.max(0, Math.min(1, ((x - ax) * (bx - ax) + (y - ay) * (by - ay)) / length)) : 0;
    const away = (x - ax - along * (bx - ax)) ** 2 + (y - ay - along * (by - ay)) ** 2;
    if (away > most) [furthest, most] = [i, away];
  });
  if (!furthest) return [line[0], line.at(-1)];
  return [...simplify(line.slice(0, furthest + 1)), ...simplify(line.slice(furthest)).slice(1)];
}

function encode(line) {
  const whole = line.flat().map((degrees) => Math.round(degrees * 100));
  return whole.map((v, i) => v - (whole[i - 2] ?? 0));
}
