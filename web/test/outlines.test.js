// The geometry of figures, which needs no browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const { outputFiles } = await build({
  stdin: {
    contents: 'export * from "./outlines"; export * from "./projection";',
    resolveDir: fileURLToPath(new URL("../src/map", import.meta.url)),
  },
  bundle: true,
  format: "esm",
  write: false,
});
const { enclosed, onScreen, outlineOf, Projection, shifts } = await import(
  `data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`
);

const earth = { kind: "earth", bounds: [-180, -90, 180, 90], periodic: [false, false] };
const plane = { kind: "plane", bounds: [0, 0, 100, 100], periodic: [false, false] };
const torus = { kind: "torus", bounds: [0, 0, 100, 100], periodic: [true, true] };
const near = (got, want, within = 1e-6) =>
  assert.ok(Math.abs(got - want) <= within, `got ${got}, want ${want}`);

function metres([x0, y0], [x1, y1]) {
  const [a, b, east] = [y0, y1, x1 - x0].map((degrees) => (degrees * Math.PI) / 180);
  return (
    2 *
    6371008.8 *
    Math.asin(
      Math.sqrt(Math.sin((b - a) / 2) ** 2 + Math.cos(a) * Math.cos(b) * Math.sin(east / 2) ** 2),
    )
  );
}

function contains(ring, [x, y]) {
  const crosses = ([x0, y0], [x1, y1]) =>
    y0 > y !== y1 > y && x < x0 + ((y - y0) * (x1 - x0)) / (y1 - y0);
  return ring.filter((point, i) => crosses(ring.at(i - 1), point)).length % 2 === 1;
}

test("a line follows the great circle over the antimeridian, and the short way round a torus", () => {
  const [tokyo, seattle] = [
    [139.7, 35.7],
    [-122.3, 47.6],
  ];
  const [line] = outlineOf({ shape: "link", points: seattle }, earth, tokyo).lines;
  assert.ok(line.length > 50);
  for (const point of line)
    near(metres(tokyo, point) + metres(point, seattle), metres(tokyo, seattle), 0.01);
  near(line.at(-1)[0], 237.7);
  const { lines, box } = outlineOf({ shape: "line", points: [95, 50, 5, 60] }, torus);
  assert.deepEqual(lines, [
    [
      [95, 50],
      [105, 60],
    ],
  ]);
  assert.deepEqual(
    shifts(box, new Projection(torus, { x: 50, y: 50, span: 300 }, 600, 600)).map(([x]) => x + 0),
    [-100, 0],
  );
});

test("a sector has its radius and its bearing, and a circle can cover a pole", () => {
  const [east] = outlineOf(
    { shape: "sector", points: [], radius_m: 10, angle_deg: 180, bearing_deg: 90 },
    plane,
    [50, 50],
  ).lines;
  assert.deepEqual(
    [
      [59, 50],
      [51, 58],
      [49, 50],
      [61, 50],
    ].map((point) => contains(east, point)),
    [true, true, false, false],
  );
  const [rim] = outlineOf({ shape: "sector", points: [170, 85], radius_m: 1e6 }, earth).lines;
  for (const point of rim) near(metres([170, 85], point), 1e6, 1000);
  const covered = ([x, y]) =>
    [-360, 0, 360].some((turn) => contains(enclosed(rim, earth), [x + turn, y]));
  for (let x = -175; x < 180; x += 30)
    for (const y of [70, 80, 85, 89.5])
      assert.equal(covered([x, y]), metres([170, 85], [x, y]) < 1e6, `${x}, ${y}`);
});

test("an area that is far larger than the screen is cut to it, and covers the same pixels", () => {
  const [ring] = outlineOf(
    { shape: "area", points: [-1e7, -1e7, 1e7, 1e7, 50, 1e7, 40, 60, -1e7, 1e7] },
    plane,
  ).lines;
  const p = new Projection(plane, { x: 50, y: 50, span: 100 }, 600, 600);
  const cut = onScreen(ring, [0, 0], p, true);
  assert.ok(cut.flat().every((v) => v > -11 && v < 611));
  for (let left = 3; left < 600; left += 37) {
    for (let top = 5; top < 600; top += 41)
      assert.equal(
        contains(cut, [left, top]),
        contains(ring, p.unproject(left, top)),
        `${left}, ${top}`,
      );
  }
});
