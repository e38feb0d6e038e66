// Sides, figures and details, in Chromium.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { launch, serve, View } from "./harness.js";

const [red, blue] = [
  [0xd5, 0x5e, 0],
  [0, 0x72, 0xb2],
];
const scratch = mkdtempSync(join(tmpdir(), "simnode-web-"));
const file = join(scratch, "yard.yaml");
let browser;

before(async () => {
  writeFileSync(
    file,
    `model: platforms
end: 1 min
sides: [blue, red]
areas: {yard: {west: 0 m, east: 400 m, south: 0 m, north: 400 m}}
templates:
  van:
    side: blue
    vars: {note: '"<b>bold</b>"', mate: hut}
    parts: {tank: {is: store, capacity: 100 kg, drain: 1 kg/s}}
    rules: [{at: 10 s, do: "side = red; tank.fail()"}]
  shed: {side: blue}
platforms: [{template: van, at: [600 m, 200 m]}, {template: shed, name: hut, at: [900 m, 200 m]}]
`,
  );
  browser = await launch();
});
after(() => {
  rmSync(scratch, { recursive: true });
  return browser?.close();
});

/** open puts x = 500 m, y = 200 m into the middle of the map. */
async function open(t, prepare, ...args) {
  const server = await serve("run", file, "--paused", ...args);
  t.after(server.stop);
  const view = await View.open(browser, "about:blank");
  t.after(async () => {
    await view.page.close();
    assert.deepEqual(view.errors, []);
  });
  await prepare(view.page);
  await view.page.goto(`${server.url}#look=500,200,1000&layers=`);
  await view.shows("paused");
  return view;
}

/** paints waits until a place has about a colour, any colour for true, or none for false. */
function paints({ page }, x, y, colour) {
  const check = ([x, y, colour]) => {
    const map = document.querySelector('.map[aria-busy="false"] canvas:last-child');
    if (!map) return false;
    const [copy, scale] = [
      new OffscreenCanvas(1, 1).getContext("2d"),
      Math.min(map.width, map.height) / 1000,
    ];
    copy.drawImage(
      map,
      -Math.round(map.width / 2 + (x - 500) * scale),
      -Math.round(map.height / 2 - (y - 200) * scale),
    );
    const pixel = copy.getImageData(0, 0, 1, 1).data;
    return Array.isArray(colour)
      ? colour.every((v, i) => Math.abs(pixel[i] - v) < 20)
      : pixel[3] > 0 === colour;
  };
  return page.waitForFunction(check, [x, y, colour], { polling: 50 });
}

test("platforms show their sides, areas and parts on nodes, and in a replay", async (t) => {
  const view = await open(t, () => {}, "--nodes", "2");
  const { page } = view;
  await page.locator(".legend .categories").filter({ hasText: "bluered" }).waitFor();
  await paints(view, 300, 100, true);
  await page.getByRole("checkbox", { name: "areas" }).uncheck();
  await paints(view, 300, 100, false);
  await view.address("flip=layer");
  await view.goTo("20 s");
  await paints(view, 600, 200, red);
  await paints(view, 900, 200, blue);
  await view.address("time=20s");
  await page.evaluate(() => location.assign(`${location.hash}&select=1`));
  const tank = page
    .locator("details")
    .filter({ has: page.locator("summary", { hasText: "tank" }) });
  await tank.getByText("false (failed)").waitFor();
  await view.goTo("4 s");
  await paints(view, 600, 200, blue);
  await tank.getByText("96 kg").waitFor();
  await page.getByText("<b>bold</b>", { exact: true }).waitFor();
  await page.getByRole("button", { name: "hut", exact: true }).click();
  await page.getByRole("heading", { name: "hut" }).waitFor();
});

/** withSector adds a figure to the server's answers, so that the test depends on no sensor. */
async function withSector(page) {
  const figures = [
    {
      shape: "sector",
      layer: "<i>sight",
      points: [],
      radius_m: 150,
      angle_deg: 90,
      bearing_deg: 90,
    },
  ];
  await page.route(/\/about$/, async (route) => {
    const about = await (await route.fetch()).json();
    await route.fulfill({
      json: { ...about, kinds: about.kinds.map((kind) => ({ ...kind, figures: true })) },
    });
  });
  await page.route(/\/frame\?/, async (route) => {
    const frame = await (await route.fetch()).body();
    const end = 4 + frame.readUInt32LE(0);
    const header = JSON.parse(frame.subarray(4, end));
    header.figures.entities.push({ id: "1", position: [600, 200, 0], figures });
    const text = JSON.stringify(header);
    const padded = Buffer.from(`....${text}`.padEnd(8 * Math.ceil((4 + text.length) / 8)));
    padded.writeUInt32LE(padded.length - 4);
    await route.fulfill({ body: Buffer.concat([padded, frame.subarray(end)]) });
  });
}

test("a figure has the colour of its entity, a switch, and stays for the selection", async (t) => {
  const view = await open(t, withSector);
  await paints(view, 700, 200, blue);
  await paints(view, 500, 200, false);
  await view.page.getByRole("checkbox", { name: "<i>sight" }).uncheck();
  await paints(view, 700, 200, false);
  await view.address("flip=layer");
  await view.page.evaluate(() => location.assign(`${location.hash}&select=1`));
  await paints(view, 700, 200, blue);
  await view.page.unrouteAll({ behavior: "ignoreErrors" });
});
