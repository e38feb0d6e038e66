// A city on its base map, in the view and in the report.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { launch, photograph, serve, simnode, View } from "./harness.js";

const [water, free, full] = [
  [0xcf, 0xe3, 0xf3],
  [0xb8, 0xbe, 0xc6],
  [0x7f, 0, 0],
];
const oneMorning = ["run", "city", "--set", "params.mornings=1"];
const twoMornings = ["run", "city", "--set", "params.mornings=2", "--set", "params.demand=0.3"];
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

/** paints waits until the canvas of the ground (1) or the roads (2) has a colour in a good many pixels, or in none. */
function paints({ page }, canvas, colour, wanted = true) {
  const check = ([canvas, colour, wanted]) => {
    const map = document.querySelector(`.map[aria-busy="false"] canvas:nth-child(${canvas})`);
    if (!map) return false;
    const copy = new OffscreenCanvas(map.width, map.height).getContext("2d");
    copy.drawImage(map, 0, 0);
    const pixels = new Uint32Array(copy.getImageData(0, 0, map.width, map.height).data.buffer);
    const [opaque] = new Uint32Array(Uint8Array.from([...colour, 255]).buffer);
    const count = pixels.filter((pixel) => pixel === opaque).length;
    return wanted ? count > 100 : count === 0;
  };
  return page.waitForFunction(check, [canvas, colour, wanted], { polling: 100 });
}

test("a city opens on its base map, and its roads fill up even with no entity shown", async (t) => {
  const server = await serve(...oneMorning, "--paused");
  t.after(server.stop);
  const view = await View.open(browser, server.url);
  const { page } = view;
  await paints(view, 1, water);
  await paints(view, 2, free);
  await paints(view, 2, full, false);
  assert.match(await page.locator(".credit").textContent(), /OpenStreetMap/);
  await page.getByRole("checkbox", { name: "water" }).uncheck();
  await paints(view, 1, water, false);
  await page.getByRole("checkbox", { name: "ambulance" }).uncheck();
  await view.goTo("01:40:00");
  await paints(view, 2, full);
  assert.equal(await page.locator(".emptiness").count(), 0);
  assert.deepEqual(view.errors, []);
});

test("the report shows one interval at a time, without scripts", async (t) => {
  const out = mkdtempSync(join(tmpdir(), "simnode-web-"));
  t.after(() => rmSync(out, { recursive: true }));
  execFileSync(simnode(), [...oneMorning, "--out", out], { stdio: "ignore" });
  const { page } = await View.open(browser, pathToFileURL(join(out, "report.html")).href, {
    javaScriptEnabled: false,
  });
  const shown = () => page.locator(".film input + svg:visible").allTextContents();
  assert.deepEqual(await shown(), [await page.locator(".film :checked").getAttribute("title")]);
  await page.locator(".film input").first().check();
  await page.keyboard.press("ArrowRight");
  assert.deepEqual(await shown(), [await page.locator(".film input").nth(1).getAttribute("title")]);
});

/** clickRoad clicks a road in the middle of the map, and returns the road's card. */
async function clickRoad(view) {
  await paints(view, 2, free);
  const { page } = view;
  const position = await page.evaluate((colour) => {
    const map = document.querySelector(".map canvas:nth-child(2)");
    const { data } = map.getContext("2d").getImageData(0, map.height >> 1, map.width, 1);
    let x = map.width >> 1;
    while (x < map.width && !colour.every((value, i) => data[4 * x + i] === value)) x++;
    return { x, y: map.height >> 1 };
  }, free);
  await page.locator(".surface").click({ position });
  const card = page.locator('article[aria-label="Road"][aria-busy="false"]');
  await card.locator("dt").first().waitFor();
  return card;
}

test("the clock names its iteration, and a road shows its traffic", async (t) => {
  const server = await serve(...twoMornings, "--paused");
  t.after(server.stop);
  const view = await View.open(browser, server.url);
  const { page } = view;
  await page.getByRole("checkbox", { name: "ambulance" }).uncheck();
  await view.enter("Go to", "iteration 2");
  await view.shows("paused", "iteration 2 of 2, 00:00:00");
  await view.enter("Go to", "1:30");
  await view.shows("paused", "iteration 2 of 2, 01:30:00");
  assert.deepEqual(await page.locator(".iteration").allTextContents(), ["1", "2"]);
  const card = await clickRoad(view);
  assert.match(await card.textContent(), /iteration 2 of 2.*flow[\d,]+ veh\/h.*queue\d+ veh/);
  await view.address("road=");
  await photograph(page, "road", "body");
  await page.keyboard.press("Escape");
  await card.waitFor({ state: "detached" });
  await view.enter("Go to", "end");
  await view.tab("Results");
  await page.getByRole("row", { name: /first_trip_time.*iteration 1 of 2/ }).waitFor();
  await page.getByRole("row", { name: /response.*max.*iteration 2 of 2/ }).waitFor();
  await page.getByRole("row", { name: /abandoned.*all 2 iterations/ }).waitFor();
  await photograph(page, "spans", "body");
  assert.deepEqual(view.errors, []);
});

test("a recording has the roads, their loads and the base map", async (t) => {
  const out = mkdtempSync(join(tmpdir(), "simnode-web-"));
  t.after(() => rmSync(out, { recursive: true }));
  const record = ["--set", "params.mornings=2", "--tracks", "play", "--out", out];
  execFileSync(simnode(), ["run", "city", ...record], { stdio: "ignore" });
  const server = await serve("view", out);
  t.after(server.stop);
  const view = await View.open(browser, server.url);
  await paints(view, 1, water);
  assert.match(await view.page.locator(".credit").textContent(), /OpenStreetMap/);
  await view.page.getByRole("checkbox", { name: "ambulance" }).uncheck();
  await view.page.getByText("Only the last iteration has loads.").waitFor();
  await view.goTo("iteration 2 of 2, 01:40:00");
  await paints(view, 2, full);
  assert.match(await (await clickRoad(view)).textContent(), /capacity.*mean load/);
  await photograph(view.page, "recorded-road", "body");
  assert.deepEqual(view.errors, []);
});
