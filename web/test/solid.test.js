// The map in three dimensions: its geometry against known answers, and what a user does in it.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { fetchAsUser, launch, serve, View } from "./harness.js";

const modules = [
  "address",
  "map/frame",
  "map/outlines",
  "map/projection",
  "solid/camera",
  "solid/figures",
  "solid/fitting",
  "solid/lines",
  "solid/mesh",
  "solid/terrain",
  "solid/volumes",
];
const contents = modules.map((name) => `export * from "./${name}";`).join("");
const resolveDir = fileURLToPath(new URL("../src", import.meta.url));
const { outputFiles } = await build({
  stdin: { contents, resolveDir },
  bundle: true,
  format: "esm",
  minify: true,
  write: false,
});
const {
  Altitudes,
  Camera,
  crowdOf,
  drawFigures,
  edgesOf,
  formatAddress,
  Frame,
  linesOf,
  meshLines,
  onEarth,
  parseAddress,
  Projection,
  Relief,
  sectionsOf,
} = await import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);

const earth = { kind: "earth", bounds: [-180, -90, 180, 90], periodic: [false, false] };
const plane = { kind: "plane", bounds: [0, 0, 1000, 1000], periodic: [false, false] };
const [radians, radius, geostationary] = [Math.PI / 180, 6371008.8, 35786e3];
const ridge = new Relief(
  { box: [0, 0, 1000, 1000], columns: 3, rows: 2, heights_m: [0, 200, 0, 0, 200, 0] },
  false,
);

function cameraAt(space, [x, y, span], [tilt, heading, exaggeration = 1], relief) {
  return new Camera(
    new Projection(space, { x, y, span }, 800, 600),
    { tilt, heading, exaggeration },
    relief,
  );
}

function near(got, wanted, tolerance = 1e-6) {
  assert.ok(
    got && wanted.every((value, i) => Math.abs(got[i] - value) <= tolerance),
    `${got} is not ${wanted}`,
  );
}

test("seen from above, the ground is where the flat map has it, and a heading turns it", () => {
  near(cameraAt(plane, [500, 500, 600], [0, 0]).point(600, 550, 0), [500, 250]);
  near(cameraAt(plane, [500, 500, 600], [0, 90]).point(600, 550, 0), [350, 200]);
});

test("a height rises by the sine of the tilt, times the exaggeration, and what is behind the eye has no place", () => {
  const [camera, distance] = [
    cameraAt(plane, [0, 0, 600], [60, 0, 5]),
    300 / Math.tan(17.5 * radians),
  ];
  near(camera.point(0, 0, 20), [
    400,
    300 - (distance * 100 * Math.sin(60 * radians)) / (distance - 50),
  ]);
  assert.equal(camera.point(0, -2000, 0), undefined);
});

test("at street scale on the earth, a centimetre is a tenth of a pixel, also across the antimeridian", () => {
  const degrees = 1 / (radius * radians);
  const camera = cameraAt(earth, [180, 0, 60 * degrees], [0, 0]);
  near(camera.point(-180 + 0.01 * degrees, 0.02 * degrees, 0), [400.1, 299.8], 1e-3);
});

test("the globe hides what is beyond its horizon, and an orbit only in its shadow", () => {
  const camera = cameraAt(earth, [0, 0, 1000], [55, 0]);
  const fromCentre = radius + camera.distance;
  const horizon = Math.acos(radius / fromCentre) / radians;
  const shadow = horizon + Math.acos(radius / (radius + geostationary)) / radians;
  const seen = (x, z) => camera.point(x, 0, z) !== undefined;
  assert.deepEqual([seen(horizon - 0.1, 0), seen(horizon + 0.1, 0)], [true, false]);
  assert.deepEqual(
    [seen(shadow - 0.1, geostationary), seen(shadow + 0.1, geostationary)],
    [true, false],
  );
});

test("zooming keeps the point under the pointer, and dragging crosses a pole", () => {
  const camera = cameraAt(plane, [500, 500, 600], [50, 30]);
  const [{ x, y, span }] = camera.moved(0, 0, 2, 520, 380);
  near(
    cameraAt(plane, [x, y, span], [50, 30]).point(...camera.place(camera.under(520, 380))),
    [520, 380],
  );
  const [look, heading] = cameraAt(earth, [10, 89, 6], [0, 0]).moved(0, 300);
  near([look.x, look.y, Math.abs(heading)], [-170, 88, 180], 0.01);
});

test("the box that is asked for holds all that is seen", () => {
  for (const [look, angle] of [
    [
      [179.9, 50, 1],
      [55, 130],
    ],
    [
      [-20, -70, 3],
      [30, 0],
    ],
    [
      [8, 47, 0.01],
      [65, -45, 10],
    ],
  ]) {
    const camera = cameraAt(earth, look, angle);
    const [west, south, east, north] = camera.box();
    for (let i = 0; i < 400; i++) {
      const [x, y] = camera.place(
        camera.under((i % 20) * 42, Math.floor(i / 20) * 31.5, (i % 3) * 20),
      );
      assert.ok(
        y > south && y < north && (west < east ? x > west && x < east : x > west || x < east),
        `${x}, ${y}`,
      );
    }
  }
  assert.equal(cameraAt(earth, [0, 0, 1], [80, 0]).box(), undefined);
  assert.equal(cameraAt(earth, [0, 89, 5], [0, 0]).box(), undefined);
});

test("what is below the terrain stands on it, and the mesh has the terrain's corners", () => {
  const camera = cameraAt(plane, [500, 500, 2000], [40, 10], ridge);
  assert.deepEqual(
    [
      ridge.at(250, 10),
      ridge.at(-1, 10),
      camera.standing(250, 10, 0),
      camera.standing(250, 10, 150),
    ],
    [100, 0, 100, 150],
  );
  near(camera.groundAt(...camera.point(250, 300, 0)), [250, 300, 100], 10);
  assert.ok([0, 500, 1000].every((x) => meshLines(camera, camera.flat.look, 0).includes(x)));
  const [draped] = linesOf(camera, [
    [0, 300, 0],
    [1000, 300, 0],
  ]);
  near(draped[1], camera.point(500, 300, 200));
});

test("a line follows its great circle, ends at the horizon, and is cut where it passes the eye", () => {
  const camera = cameraAt(earth, [0, 90, 120], [0, 0]);
  const [overThePole] = linesOf(camera, [
    [90, 60, 0],
    [-90, 60, 0],
  ]);
  assert.ok(overThePole.length > 50 && overThePole.every(([, top]) => Math.abs(top - 300) < 1e-6));
  const [southwards] = linesOf(camera, [
    [90, 60, 0],
    [90, -60, 0],
  ]);
  near(
    southwards.at(-1),
    camera.point(90, Math.asin(radius / camera.eye.length()) / radians + 0.1, 0),
    1,
  );
  const [passing] = linesOf(cameraAt(plane, [0, 0, 600], [70, 0]), [
    [50, 0, 0],
    [50, -1e7, 0],
  ]);
  assert.ok(passing.flat().every((at) => Math.abs(at) < 2000) && passing[1][1] > 600);
});

test("the rim of a volume comes closer where the terrain leaves nothing covered", () => {
  const floors_m = [
    [0, 0, 0, 0],
    [0, 0, 90, 90],
    [0, 0, 0, 0],
  ];
  const volume = {
    bearing_deg: 90,
    angle_deg: 180,
    distances_m: [0, 10, 20, 30],
    ceilings_m: [90, 90, 90, 90],
    floors_m,
  };
  const [, top] = edgesOf(volume, [100, 100, 0], cameraAt(plane, [0, 0, 600], [0, 0]));
  near(top.flat(), [100, 130, 90, 120, 100, 90, 100, 70, 90]);
});

/** serveRidge has a sensor of 45 km between two ridges. A target is a bearing, a distance and an altitude. */
async function serveRidge(t, round, targets) {
  const at = ([bearing, far, z]) => {
    const [lon, lat] = onEarth([0, 0], bearing * radians, far / radius).map((degrees) =>
      degrees.toFixed(7),
    );
    const [x, y] = [Math.sin, Math.cos].map((of) => (far * of(bearing * radians)).toFixed(2));
    return round ? `{lat: ${lat} deg, lon: ${lon} deg, alt: ${z} m}` : `[${x} m, ${y} m, ${z} m]`;
  };
  const [cell, row] = [round ? 0.09 : 10000, "0 0 0 0 1500 0 900 0 0 0 0\n"];
  const head = `ncols 11\nnrows 11\nxllcenter ${-5 * cell}\nyllcenter ${-5 * cell}\ncellsize ${cell}\n`;
  writeFileSync(join(scratch, "ridge.asc"), head + row.repeat(11));
  writeFileSync(
    join(scratch, "ridge.yaml"),
    `
model: platforms
end: 1 min
${round ? "space: {kind: earth}\nranges: slant" : ""}
services: {ground: {is: grid, file: ridge.asc}}
templates: {site: {parts: {eye: {is: sensor, range: 45 km, every: 10 s, height: 20 m, horizon: ${round}}}}, target: {}}
platforms: [{template: site, at: ${at([0, 0, 0])}}, ${targets.map((target) => `{template: target, at: ${at(target)}}`)}]`,
  );
  const { url, stop } = await serve("run", join(scratch, "ridge.yaml"), "--paused");
  t.after(stop);
  return url;
}

/** frameAt steers a run without a page. */
async function frameAt(url, seconds) {
  const headers = { "Content-Type": "application/json" };
  const post = (path, body) =>
    fetchAsUser(new URL(path, url), { method: "POST", headers, body: JSON.stringify(body) });
  const {
    jobs: [{ id }],
  } = await (await post("simnode.v1.Cluster/Status", {})).json();
  assert.ok((await post(`jobs/${id}/view/control`, { action: "goto", to: `${seconds}s` })).ok);
  const get = (call) => fetchAsUser(new URL(`jobs/${id}/view/${call}`, url));
  for (let state; state?.phase !== "paused" || state.now.s !== seconds;)
    state = await (await get("state")).json();
  return new Frame(await (await get("frame?figures=1&heights=1&select=1")).arrayBuffer());
}

test("a volume is drawn around the targets that its sensor detects, and no others, also at its rim behind a ridge", async (t) => {
  const targets = [0, 45, 90, 150, 210, 270].flatMap((bearing) =>
    [25e3, 32e3, 43e3, 44.5e3, 44.85e3, 44.95e3].flatMap((far) => {
      return [200, 1000, 2000, 3000, 4000, 4700, 5000].map((z) => [bearing, far, z]);
    }),
  );
  for (const round of [true, false]) {
    const { figures } = (await frameAt(await serveRidge(t, round, targets), 30)).header.figures
      .entities[0];
    const sections = sectionsOf(figures.find(({ volume }) => volume).volume, [0, 0, 0], round);
    const metres = round ? radius * radians : 1;
    const cornersAt = (bearing) =>
      sections[((bearing + 180) % 360) / 7.5].places.map(([x, y, z]) => [
        Math.hypot(x, y) * metres,
        z,
      ]);
    const inside = (corners, far, z) =>
      corners.filter(([d0, z0], i) => {
        const [d1, z1] = corners.at(i - 1);
        return d0 > far !== d1 > far && z0 + ((z1 - z0) * (far - d0)) / (d1 - d0) > z;
      }).length %
        2 ===
      1;
    const detected = targets.map((_, i) => figures.some(({ to }) => to === String(i + 2)));
    assert.ok(detected.filter(Boolean).length > 60 && detected.filter((is) => !is).length > 60);
    for (const [i, [bearing, far, z]] of targets.entries()) {
      // The volume is sampled, and so may be out by 1 % of the range.
      const [corners, where] = [cornersAt(bearing), `${targets[i]}, ${round ? "earth" : "plane"}`];
      const shifts = [0, -450].flatMap((out) => [-450, -10, 450].map((up) => [out, up]));
      assert.ok(
        shifts.some(([out, up]) => inside(corners, far + out, z + up) === detected[i]),
        where,
      );
      // A wall without thickness holds no target, but would look as if it did.
      if (far === 43e3 && !detected[i])
        assert.ok(
          corners.every(([d, height]) => d < far || height > z - 450),
          `a wall at ${where}`,
        );
    }
  }
});

test("the name of a volume is above its rims, and not on the aircraft between them", (t) => {
  const volume = {
    bearing_deg: 0,
    angle_deg: 360,
    distances_m: [0, 100],
    ceilings_m: [70, 70],
    floors_m: [[0, 0]],
  };
  const [camera, tops] = [cameraAt(plane, [0, 0, 600], [55, 0]), []];
  const fillText = (_text, _left, top) => tops.push(top);
  const g = new Proxy(
    {},
    { get: (_, key) => (key === "fillText" ? fillText : () => ({ width: 40 })), set: () => true },
  );
  globalThis.Path2D = class {
    moveTo() {}
    lineTo() {}
    closePath() {}
  };
  t.after(() => {
    globalThis.Path2D = undefined;
  });
  drawFigures(
    g,
    [
      {
        figure: { shape: "sector", name: "eye", volume },
        at: [0, 0, 70],
        colour: "#000000",
        named: true,
      },
    ],
    camera,
    {},
  );
  assert.ok(tops.length === 1 && tops[0] < camera.point(0, 100, 70)[1], `${tops}`);
});

test("the globe turns to where most entities are, and orbits out of sight leave the heights exaggerated", () => {
  near(
    crowdOf({ x: [179, -179, 179, -179, 0], y: [40, 40, 40, 40, -40] }).map(Math.abs),
    [180, 40],
    0.1,
  );
  assert.equal(crowdOf({ x: [0, 120, -120], y: [10, 10, 10] }), undefined);
  const altitudes = new Altitudes();
  for (const z of [0, 5000, 600e3, geostationary]) altitudes.add(z);
  assert.deepEqual(
    [
      altitudes.exaggeration(200e3),
      altitudes.exaggeration(200e3, 600e3),
      altitudes.exaggeration(700e3),
    ],
    [4, 1, 1],
  );
});

test("the address keeps the angle, and mends a wrong one", () => {
  const hash = "#look=1,2,30,4000&3d=40,-20.5,10";
  assert.equal(formatAddress(parseAddress(hash)), hash);
  assert.deepEqual(parseAddress("#3d=200,NaN,-3").angle, { tilt: 85, heading: 0, exaggeration: 1 });
});

const scenario = `
model: platforms
end: 10 min
space: {kind: earth}
ranges: ground
templates:
  jet:
    parts: {move: {is: mover, speed: 100 m/s}, eye: {is: sensor, range: 2 km, every: 1 min}}
    rules: [{on: start, do: "move.go(point(0 deg, 1 deg, 3 km))"}]
  buoy: {}
platforms:
  - {template: jet, name: High, at: {lat: 0 deg, lon: 0 deg, alt: 3 km}}
  - {template: buoy, name: Far, at: {lat: 0 deg, lon: 180 deg}}`;
const scratch = mkdtempSync(join(tmpdir(), "simnode-web-"));
let browser;
let server;

before(async () => {
  writeFileSync(join(scratch, "jet.yaml"), scenario);
  [browser, server] = await Promise.all([
    launch(),
    serve("run", join(scratch, "jet.yaml"), "--paused"),
  ]);
});
after(async () => {
  await Promise.all([browser?.close(), server?.stop()]);
  rmSync(scratch, { recursive: true });
});

/** open makes the window so narrow that the legend is closed, and the middle of the map is that of its canvas. */
async function open(t, hash) {
  const view = await View.open(browser, server.url + hash, {
    viewport: { width: 700, height: 760 },
  });
  t.after(() => view.page.close());
  await view.drawn();
  return view;
}

/** pointsAt waits until the tip names an entity while the pointer is so many pixels from the middle of the map, and returns where. */
async function pointsAt({ page }, name, right, down) {
  const { x, y, width, height } = await page.locator(".surface").boundingBox();
  const at = [x + width / 2 + right, y + height / 2 + down];
  const tip = page.getByRole("tooltip").filter({ hasText: name });
  await page.mouse.move(0, 0);
  await page.getByRole("tooltip").waitFor({ state: "detached" });
  for (let tries = 0; tries < 400 && !(await tip.count()); tries++) {
    await page.mouse.move(at[0] + (tries % 2), at[1]);
    await tip.waitFor({ timeout: 300 }).catch(() => {});
  }
  assert.equal(await tip.count(), 1, `${name} is not at ${right}, ${down}`);
  return at;
}

test("a platform is shown at its altitude, and is selected, stepped, taken back, followed and saved", async (t) => {
  const view = await open(t, "#look=0,0,0.2");
  const { page } = view;
  const loaded = () =>
    page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
  const isThree = async (url) =>
    url.endsWith(".js") && (await (await fetch(url)).text()).includes("THREE.");
  const hasThree = async () => (await Promise.all((await loaded()).map(isThree))).includes(true);
  assert.equal(await hasThree(), false);
  await page.keyboard.press("v");
  await page.getByRole("button", { name: "Face north" }).waitFor();
  assert.equal(await hasThree(), true);
  await view.choose("Vertical exaggeration", "Heights × 2");
  await view.address("3d=55,0,2");

  const { height } = await page.locator(".surface").boundingBox();
  const [focal, distance, tilt] = [height / 2, 0.1 * 111195]
    .map((half) => half / Math.tan(17.5 * radians))
    .concat(55 * radians);
  const scale = focal / (distance - 6000 * Math.cos(tilt));
  const up = -6000 * Math.sin(tilt) * scale;
  await page.mouse.click(...(await pointsAt(view, "High", 0, up)));
  await view.address("select=1");
  await view.choose("Step", "1 min");
  await view.click("Step forwards");
  await pointsAt(view, "High", 6000 * scale, up);
  await view.click("Step back");
  await pointsAt(view, "High", 0, up);
  await page.keyboard.press("l");
  await view.goTo("120 s");
  await pointsAt(view, "High", 0, 0);

  await page.mouse.down({ button: "right" });
  await page.mouse.move(20, 200);
  await page.mouse.up({ button: "right" });
  await page.waitForFunction(
    () => /3d=[\d.]+,-/.test(location.hash) && location.hash.includes("follow=1"),
  );
  await view.click("Face north");
  await view.address("3d=55,0,2");
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    view.click("Save the map as an image"),
  ]);
  assert.ok(readFileSync(await download.path()).length > 10_000);
  assert.deepEqual(view.errors, []);
});

test("the flat map has the terrain, with a switch", async (t) => {
  const view = await View.open(
    browser,
    `${await serveRidge(t, false, [[0, 0, 0]])}#look=0,0,50000`,
  );
  t.after(() => view.page.close());
  const tinted = (wanted) =>
    view.page.waitForFunction((wanted) => {
      const canvas = document.querySelector(".map canvas");
      const [red, green, blue, alpha] =
        canvas?.getContext("2d").getImageData(canvas.width / 2, canvas.height / 2, 1, 1).data ?? [];
      return alpha && (green > red + 3 && green > blue + 3) === wanted;
    }, wanted);
  await tinted(true);
  await view.page.getByRole("checkbox", { name: "terrain" }).uncheck();
  await tinted(false);
  assert.deepEqual(view.errors, []);
});

test("the globe hides the far side until the search turns it, and a lost context leaves the flat map", async (t) => {
  const view = await open(t, "#look=0,0,120");
  const { page } = view;
  await page.evaluate(() => {
    const { getContext } = HTMLCanvasElement.prototype;
    HTMLCanvasElement.prototype.getContext = function (kind, ...options) {
      if (kind !== "webgl2") return getContext.call(this, kind, ...options);
      window.gl = window.refusing ? null : getContext.call(this, kind, ...options);
      return window.gl;
    };
  });
  await view.click("Three dimensions");
  await page.getByRole("button", { name: "Face north" }).waitFor();
  // Enter selects the nearest entity in sight. The buoy is right behind the middle of the globe, and the jet is switched off.
  await page.evaluate(() => {
    performance.clearResourceTimings();
    location.hash = "#look=0,0,120&3d=0,0,1&flip=jet&select=1";
  });
  await page.waitForFunction(() =>
    performance.getEntriesByType("resource").some(({ name }) => name.includes("kinds=buoy")),
  );
  await page.locator('.map[aria-busy="false"]').waitFor();
  await page.locator(".surface").press("Enter");
  await page.waitForFunction(
    () => location.hash.includes("flip=jet") && !location.hash.includes("select="),
  );
  await page.locator("#search").fill("Far");
  await page.getByRole("option", { name: /Far/ }).click();
  await pointsAt(view, "Far", 0, 0);

  await page.evaluate(() => window.gl.getExtension("WEBGL_lose_context").loseContext());
  await page.getByRole("alert").getByText("Press 3D to try again").waitFor();
  await pointsAt(view, "Far", 0, 0);
  assert.deepEqual(view.errors, []);
  await page.evaluate(() => {
    window.refusing = true;
  });
  await view.click("Three dimensions");
  await page.getByRole("alert").getByText("needs WebGL 2").waitFor();
  assert.equal(
    await page.getByRole("button", { name: "Three dimensions" }).getAttribute("aria-pressed"),
    "false",
  );
});
