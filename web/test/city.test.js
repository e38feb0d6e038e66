// A city on its base map, in the view and in the report.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { launch, serve, simnode, View } from "./harness.js";

const [water, free, full] = [
  [0xcf, 0xe3, 0xf3],
  [0xb8, 0xbe, 0xc6],
  [0x7f, 0, 0],
];
const oneMorning = ["run", "city", "--set", "params.mornings=1"];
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
