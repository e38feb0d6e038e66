// Selections, plots and pictures in Chromium. The tests share one page, which saves time.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { launch, photograph, servePaused, View } from "./harness.js";

let browser;
let server;
let view;
let page;

before(async () => {
  browser = await launch();
  server = await servePaused(
    "airspace-us.yaml",
    "--set",
    "params.traffic=0.3",
    "--set",
    "params.radars=0",
    "--end",
    "1h",
    "--regions",
    "2",
  );
  view = await View.open(browser, `${server.url}#plot=flights`);
  page = view.page;
  // This is within the last interval of the series.
  await view.goTo("00:59:59.9");
});

after(async () => {
  await browser?.close();
  await server?.stop();
  assert.deepEqual(view.errors, []);
});

/** saved clicks a button, and returns the name and the width of the PNG that it downloads. */
async function saved(button) {
  const [download] = await Promise.all([page.waitForEvent("download"), view.click(button)]);
  const png = readFileSync(await download.path());
  assert.equal(png.toString("latin1", 1, 4), "PNG");
  return { name: download.suggestedFilename(), width: png.readUInt32BE(16) };
}

test("a time without a unit is refused, as by the command", async () => {
  await view.enter("Go to", "14");
  await page.getByRole("alert").filter({ hasText: "needs a unit" }).waitFor();
  await view.click("Dismiss");
});

test("the map starts without regions, and is saved", async () => {
  await view.drawn();
  assert.equal(await page.getByLabel("Regions and their load").isChecked(), false);
  const { name, width } = await saved("Save the map as an image");
  assert.match(name, /-at-00-59-59-9\.png$/);
  assert.equal(width, await page.getByRole("application").evaluate((map) => map.clientWidth));
});

test("a plot enlarges, zooms, leaves out an unfinished count and is saved", async () => {
  await view.tab("Plots");
  await view.click("Show Flights recorded large");
  const dialog = page.getByRole("dialog");
  await photograph(page, "enlarged", "dialog[open]");
  const { x, y, width } = await dialog.locator(".u-over").boundingBox();
  await page.mouse.move(x + 0.76 * width, y + 50);
  await page.mouse.down();
  await page.mouse.move(x + width - 2, y + 50, { steps: 2 });
  await page.mouse.up();
  await dialog.getByText(/^00:45:\d\d to /).waitFor();
  const countAt = async (left, time) => {
    await dialog.locator(".u-over").hover({ position: { x: left, y: 60 } });
    await dialog.locator(".u-value").first().filter({ hasText: time }).waitFor();
    return dialog.locator(".u-value").last().textContent();
  };
  assert.match(await countAt(5, /^00:45/), /^\d/);
  assert.equal(await countAt(width - 3, /^00:59/), "");
  assert.ok((await saved("Save the plot as an image")).width > 1000);
  await view.click("Close");
  await view.click("Show the whole run");
  await page.getByText("Show the whole run").waitFor({ state: "detached" });
});

test("the mark of a conflict selects both aircraft, and a step keeps them", async () => {
  const mark = await page
    .getByTitle(/^conflicts at/)
    .first()
    .elementHandle();
  const [, a, b] = (await mark.getAttribute("title")).match(/\na: (\d+)\nb: (\d+)/);
  await mark.dispatchEvent("click");
  await view.address(`select=${a},${b}&`);
  await view.click("Step forwards");
  assert.match(await view.address("done=1"), new RegExp(`select=${a},${b}&`));
});
