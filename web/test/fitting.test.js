// How the map fits its data, and labels their axes. None of this needs a browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const contents = ["format", "map/extent", "map/marks", "map/projection", "parts/axes"]
  .map((name) => `export * from "./${name}";`)
  .join("");
const resolveDir = fileURLToPath(new URL("../src", import.meta.url));
const { outputFiles } = await build({
  stdin: { contents, resolveDir },
  bundle: true,
  format: "esm",
  write: false,
});
const { drawRegions, fit, formatTick, letterWidth, Projection, timeTicks, valueLabels, widened } =
  await import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);

const space = { kind: "earth", bounds: [-180, -90, 180, 90] };

function extent(longitudes, shown, figures) {
  const x = Float32Array.from(longitudes);
  return widened(
    shown,
    { x, y: x.map(() => 20), count: x.length, edges: [], density: [] },
    { space, kinds: [] },
    figures,
  );
}

test("the map fits places anywhere on earth", () => {
  const cases = [
    [[140, -158, -118], 150],
    [[179, -179], 3],
    [[-5, 5], 15],
    [[104, 151, -158, -118, -74], 190],
    [[180], 1],
    [[-170, -120, -60, 0, 60, 120, 175], 360],
  ];
  for (const [longitudes, most] of cases) {
    const box = extent(longitudes);
    const p = new Projection(space, fit(space, box, 800, 600), 800, 600);
    assert.ok(
      box[2] - box[0] <= most && longitudes.every((x) => p.shows(...p.point(x, 20))),
      `${longitudes}: ${box}`,
    );
  }
  const [west, , east] = extent([179], undefined, [-179, 19, -178, 21]);
  assert.ok(east - west < 5);
});

test("the map stays calm when the middle of its entities crosses the date line", () => {
  const shown = extent([170, -171]);
  assert.equal(extent([171, -170], shown), shown);
});

test("regions have only the colours of text and paper", () => {
  const used = new Set();
  const g = new Proxy(
    {},
    {
      get: () => () => ({ width: 50 }),
      set: (_, key, value) => !key.endsWith("Style") || !!used.add(value.slice(0, 7)),
    },
  );
  const colours = { text: "#000001", muted: "#000002", inside: "#000003" };
  drawRegions(
    g,
    [{ region: 0, share: 1, box: [-50, -50, 50, 50] }],
    new Projection(space, { x: 0, y: 0, span: 120 }, 800, 600),
    colours,
  );
  assert.deepEqual([...used].sort(), Object.values(colours));
});

test("times on an axis do not overlap", () => {
  for (const [from, to] of [
    [0, 0.003],
    [0, 10],
    [0, 86400],
    [0, 2e5],
    [0, 3e7],
    [100000, 100900],
  ]) {
    for (const pixels of [230, 300, 1200]) {
      const format = (time) => formatTick(time, to);
      const times = timeTicks(from, to, pixels, format);
      const room = times.length > 1 ? (pixels * (times[1] - times[0])) / (to - from) : pixels;
      assert.ok(
        times.length > 0 && times.every((time) => format(time).length * letterWidth < room),
        `${to} on ${pixels}: ${times}`,
      );
    }
  }
  assert.deepEqual(timeTicks(1, 1, 300, String), []);
});

test("values on an axis differ, and zero has no sign", () => {
  assert.deepEqual(valueLabels([59.995, 60, 60.005]), ["59.995", "60", "60.005"]);
  assert.deepEqual(valueLabels([-0.001, -1e-19, 0.001]), ["-0.001", "0", "0.001"]);
  assert.deepEqual(valueLabels([-0, 20000]), ["0", "20k"]);
});

test("a density map is fitted to its occupied cells, also across the date line", () => {
  for (const [box, columns] of [
    [space.bounds, [349, 10]],
    [
      [162, -90, -162, 90],
      [80, 280],
    ],
  ]) {
    const frame = { density: new Uint32Array(360 * 180), header: { box, width: 360, height: 180 } };
    assert.equal(widened(undefined, frame, { space, kinds: [] }), undefined);
    for (const column of columns) frame.density[110 * 360 + column] = 5;
    const shown = widened(undefined, frame, { space, kinds: [] });
    const p = new Projection(space, fit(space, shown, 800, 600), 800, 600);
    assert.ok(p.look.span < 30 && [170, -170].every((x) => p.shows(...p.point(x, 20))), `${shown}`);
  }
});

test("regions are cut to bounds across the date line", () => {
  const p = new Projection(
    { kind: "earth", bounds: [140, -30, -120, 30] },
    { x: 180, y: 0, span: 360 },
    360,
    360,
  );
  const parts = (west, east) =>
    p.withinBounds([west, -90, east, 0]).filter(([left]) => left > 0 && left < 360);
  assert.deepEqual(parts(-180, 180), [[140, 180, 100, 30]]);
  assert.deepEqual(parts(-150, 150), [
    [140, 180, 10, 30],
    [210, 180, 30, 30],
  ]);
  assert.deepEqual(parts(-100, 100), []);
});
