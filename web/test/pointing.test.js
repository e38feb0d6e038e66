// What the editor's map makes of typed positions and dragged boxes, which needs no browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const modules = [
  "edit/map/handles",
  "edit/map/layout",
  "edit/map/position",
  "edit/map/writer",
  "map/projection",
];
const contents = modules.map((name) => `export * from "./${name}";`).join("");
const resolveDir = fileURLToPath(new URL("../src", import.meta.url));
const { outputFiles } = await build({
  stdin: { contents, resolveDir },
  bundle: true,
  format: "esm",
  write: false,
});
const { cornerAt, corners, extentOf, Projection, readPosition, sketched, Writer } = await import(
  `data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`
);

const earth = { kind: "earth", bounds: [-180, -90, 180, 90], periodic: [false, false] };

function assertRead(text, onEarth, want) {
  const got = readPosition(text, onEarth)?.map((value) => Number(value.toFixed(6)));
  assert.deepEqual({ text, position: got }, { text, position: want });
}

test("a position on the earth is read in its usual notations", () => {
  for (const text of [
    "40.4 -73.9",
    "N 40.4, W 73.9",
    "w73.9 n40.4",
    "40.4N73.9W",
    "40.4, –73.9",
    "+40.4; −73.9",
    "(40.4, -73.9)",
    "40.4° North, 73.9° West",
    "N 40 24 W 73 54",
    "40°24′00″N 73°54′00″W",
    "40° 24' -73° 54'",
    "{lon: -73.9 deg, lat: 40.4 deg}",
  ]) {
    assertRead(text, true, [-73.9, 40.4]);
  }
  assertRead("N50 W1", true, [-1, 50]);
  assertRead(".5, -.5", true, [-0.5, 0.5]);
  assertRead("-0:30 1:30", true, [1.5, -0.5]);
});

test("a position is refused unless it has exactly one meaning", () => {
  for (const text of [
    "",
    "40",
    "1e3",
    "40 10 100",
    "40,4 -73,9",
    "50 N 1",
    "50N 1S",
    "40 N, -73 W",
    "40 - 73",
    "91, 0",
    "0, 400",
    "40°61' 3°",
    "1.2.3, 4",
    "5 km, 3 km",
    "Pier 4, Dock 7",
  ]) {
    assertRead(text, true, undefined);
  }
});

test("a position on a plane is in kilometres, unless it has units", () => {
  assertRead(".5, –2", false, [500, -2000]);
  assertRead("[500 m, 2 NM]", false, [500, 3704]);
  assertRead("y=1 x=2", false, [2000, 1000]);
  for (const text of ["0,5 km, 2 km", "5 kg, 2", "5N 2W"]) assertRead(text, false, undefined);
});

/** mapAround has one pixel to a degree, and is wider than the earth. */
const mapAround = (x) => new Projection(earth, { x, y: 0, span: 400 }, 600, 400);

test("a box is the area that was dragged over, however wide", () => {
  for (const [middle, from, to, want] of [
    [0, -131, 131, "-131 deg to 131 deg"],
    [0, 131, -131, "-131 deg to 131 deg"],
    [180, -131, 131, "49 deg to -49 deg"],
    [180, -10, 10, "170 deg to -170 deg"],
    [0, 250, -20, "-20 deg to 180 deg"],
    [30, -250, 250, "-180 deg to 180 deg"],
  ]) {
    const projection = mapAround(middle);
    const first = cornerAt(projection, [300 + from, 100]);
    const second = cornerAt(projection, [300 + to, 300], first);
    const { west, east } = new Writer({ projection }).value("box", [first, second]);
    assert.equal(`${west} to ${east}`, want);
  }
});

test("a corner beyond the antimeridian is dragged on from where the map shows it", () => {
  assert.deepEqual(cornerAt(mapAround(0), [350, 200], [190, 0]), [410, 0]);
});

test("the map fits a wide box, and not the gap behind it", () => {
  const drawn = sketched("box", corners([-131, -24, 131, 24]), earth);
  const [west, , east] = extentOf([{ drawn }], { space: earth }).map(Math.round);
  assert.deepEqual([west, east], [-136, 136]);
});
