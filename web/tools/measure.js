// Prints the page's weight, its load time, and how many frames a second it draws of a large crowd.
import { launch, servePaused, View, weight } from "../test/harness.js";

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
  console.log(`${people.toLocaleString("en")} entities as ${how}: ${pictures} pictures a second, from ${frames} updates a second`);
  await view.page.close();
  await server.stop();
}

const browser = await launch();
console.log(`weight: ${Math.round(weight() / 1000)} kB`);
console.log(`from the request to the first entities on the map, median of 5: ${Math.round(await loadTime(browser))} ms`);
for (const people of [100_000, 1_000_000]) await crowd(browser, people);
await browser.close();
