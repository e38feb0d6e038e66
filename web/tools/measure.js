// Prints the page's weight, its load time, and how many frames a second it draws of a large crowd, and in three dimensions.
// With the argument 3d, it measures only the last.
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { launch, scenarios, serve, servePaused, View, weight } from "../test/harness.js";

const seconds = 8;
const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

async function loadTime(browser) {
  const server = await servePaused("airspace-us.yaml");
  const times = [];
  for (let i = 0; i < 5; i++) {
    // Opening a window keeps Chromium busy for a while, which is no part of loading the page. Nothing is cached in it.
    const view = await View.open(browser, "about:blank");
    await view.page.waitForTimeout(1200);
    await view.page.goto(server.url);
    await view.drawn();
    times.push(await view.page.evaluate(() => performance.now()));
    await view.page.close();
  }
  await server.stop();
  return median(times);
}

/** count runs in the page. The map is cleared once for each picture. */
async function count(seconds) {
  const [map, start] = [document.querySelector(".map canvas:last-child").getContext("2d"), performance.now()];
  let pictures = 0;
  map.clearRect = (...area) => (pictures++, CanvasRenderingContext2D.prototype.clearRect.apply(map, area));
  performance.clearResourceTimings();
  await new Promise((resolve) => setTimeout(resolve, 1000 * seconds));
  const frames = performance.getEntriesByType("resource").filter(({ name }) => name.includes("/frame")).length;
  return [pictures, frames].map((n) => ((1000 * n) / (performance.now() - start)).toFixed(1));
}

async function crowd(browser, people) {
  // The square grows with the crowd, which keeps the example's density.
  const scale = Math.sqrt(people / 14000);
  const settings = { people, width: `${Math.round(480 * scale)} m`, height: `${Math.round(360 * scale)} m`, grouped: 0 };
  const server = await servePaused("crowd.yaml", "--pace", "1", "--workers", "1", ...Object.entries(settings).flatMap(([k, v]) => ["--set", `params.${k}=${v}`]));
  const view = await View.open(browser, server.url);
  await view.goTo("1 s");
  await view.drawn();
  await view.click("Play");
  await view.shows("running");
  const [pictures, frames] = await view.page.evaluate(count, seconds);
  const how = (await view.page.getByText("Entities in a cell").count()) ? "density" : "dots";
  console.log(`${people.toLocaleString("en")} entities as ${how}: ${pictures} frames per second, from ${frames} updates per second`);
  await view.page.close();
  await server.stop();
}

/** solids are where 10,000 platforms fly about. */
const solids = {
  "over terrain": `space: {kind: plane, max: [12 km, 12 km, 2 km]}
services: {ground: {is: grid, file: ridge.asc}}
areas: {sky: {west: 0 km, east: 12 km, south: 0 km, north: 12 km}}
params: {speed: 30 m/s, lowest: 800 m, highest: 1500 m}`,
  "on the globe": `space: {kind: earth}
areas: {sky: {west: -80 deg, east: 80 deg, south: -50 deg, north: 70 deg}}
params: {speed: 8 km/s, lowest: 5 km, highest: 12 km}`,
};
const flying = `
model: platforms
end: 1 d
templates:
  flyer:
    parts: {move: {is: mover, speed: params.speed}}
    rules: [{on: start, do: "move.set_altitude(uniform(params.lowest, params.highest)); move.wander(sky)"}]
platforms: [{template: flyer, count: 10000, in: sky}]`;

/** turn runs in the page, and turns the map a step for each picture. */
function turn() {
  const press = () => document.querySelector(".surface").dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowRight", shiftKey: true }));
  (function again() { press(); requestAnimationFrame(again); })();
}

async function solid(browser, name, text) {
  const dir = mkdtempSync(join(tmpdir(), "simnode-measure-"));
  copyFileSync(join(scenarios, "data/survey/ridge.asc"), join(dir, "ridge.asc"));
  writeFileSync(join(dir, "flying.yaml"), text + flying);
  const server = await serve("run", join(dir, "flying.yaml"), "--paused", "--pace", "1");
  const view = await View.open(browser, `${server.url}#time=5m&3d=55,20,0`);
  await view.page.getByRole("button", { name: "Face north" }).waitFor();
  await view.shows("paused");
  await view.drawn();
  await view.click("Play");
  await view.shows("running");
  const [still] = await view.page.evaluate(count, seconds);
  await view.page.evaluate(turn);
  const [turning] = await view.page.evaluate(count, seconds);
  console.log(`10,000 platforms in 3D ${name}: ${still} frames per second, and ${turning} while the map rotates`);
  await view.page.close();
  await server.stop();
  rmSync(dir, { recursive: true });
}

const browser = await launch();
if (process.argv[2] !== "3d") {
  console.log(`weight: ${Math.round(weight() / 1000)} kB`);
  console.log(`from the request to the first entities on the map, median of 5: ${Math.round(await loadTime(browser))} ms`);
  for (const people of [100_000, 1_000_000]) await crowd(browser, people);
}
for (const [name, text] of Object.entries(solids)) await solid(browser, name, text);
await browser.close();
