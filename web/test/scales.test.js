// The units, meanings, colours and symbols in the legend, in Chromium.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { launch, photograph, serve, servePaused, simnode, View } from "./harness.js";

const scenario = `model: platforms
end: 1 h
sides: [blue, red]
templates:
  buoy: {side: blue, vars: {aim: -90 deg, level: 2 m}}
  mast: {side: red, vars: {aim: 270 deg, level: 3 kg}}
platforms:
  - {template: buoy, at: [0 m, 0 m]}
  - {template: mast, at: [2 km, 1 km]}
`;

let browser;
before(async () => {
  browser = await launch();
});
after(() => browser.close());

async function open(t, starting, phase = "paused") {
  const server = await starting;
  const view = await View.open(browser, server.url);
  t.after(async () => {
    await Promise.all([view.page.close(), server.stop()]);
    assert.deepEqual(view.errors, []);
  });
  await view.shows(phase);
  return view;
}

function openScenario(t) {
  const scratch = mkdtempSync(join(tmpdir(), "simnode-web-"));
  t.after(() => rmSync(scratch, { recursive: true }));
  writeFileSync(join(scratch, "sea.yaml"), scenario);
  return open(t, serve("run", join(scratch, "sea.yaml"), "--paused"));
}

const key = ({ page }, text) => page.locator(".legend .key", { hasText: text });
const row = ({ page }, kind) => page.locator(".legend .check", { hasText: kind });

/** paints waits until the symbol of a kind has only one colour, and the map has that colour too. */
async function paints(view, kind, colour) {
  await row(view, kind).locator(`polygon:only-child[fill="${colour}" i]`).waitFor();
  await view.page.waitForFunction((colour) => {
    const canvas = document.querySelector(".map canvas:last-child");
    const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
    const wanted = Number.parseInt(colour.slice(1), 16);
    return data.some(
      (red, i) => i % 4 === 0 && ((red << 16) | (data[i + 1] << 8) | data[i + 2]) === wanted,
    );
  }, colour);
}

test("a symbol has the colour of its kind on the map, and one direction has one colour", async (t) => {
  const view = await openScenario(t);
  await view.goTo("00:00:01");
  await paints(view, "buoy", "#0072B2");
  await paints(view, "mast", "#D55E00");
  await view.page.getByText("Colour, size and layers").click();
  await view.choose("Colour", "aim");
  await key(view, /aim.*0°90°180°270°360°/).waitFor();
  await paints(view, "buoy", "#009E73");
  await paints(view, "mast", "#009E73");
});

test("the attributes of platforms have their units and meanings", async (t) => {
  const view = await openScenario(t);
  await view.goTo("00:00:01");
  await view.page.getByText("Colour, size and layers").click();
  await view.choose("Colour", "course");
  await key(view, /clockwise from north.*360°/).waitFor();
  await view.choose("Colour", "level");
  await key(view, "level (m)").waitFor();
  await key(view, "level (kg)").waitFor();
});

test("a swarm's heading has a cyclic scale, and its symbol is the speck of the map", async (t) => {
  const view = await open(t, servePaused("vicsek.yaml", "--set", "params.birds=6000"));
  await view.goTo("2 s");
  const heading = key(view, /heading.*direction of flight.*0°90°180°270°360°/);
  const ramp = await heading.locator(".ramp").evaluate((element) => element.style.background);
  const stops = ramp.match(/rgb\(.*?\)/g);
  assert.equal(stops[0], stops.at(-1));
  assert.equal(new Set(stops).size, stops.length - 1);
  await view.page.waitForFunction(
    () => document.querySelector(".legend .check polygon").points.length === 4,
  );
  assert.doesNotMatch(await view.page.locator("aside").textContent(), /block|totals/);

  await view.page.getByText("Filter", { exact: true }).click();
  await view.choose("Attribute", "heading");
  await view.page.getByRole("combobox", { name: "Comparison" }).selectOption("<");
  await view.page.locator(".legend").getByLabel("Value").fill("181 deg");
  await view.click("Add condition");
  await view.page
    .locator(".legend")
    .getByText(/6,000 of 6,000/)
    .waitFor();
});

test("a played recording has the cyclic scale and the meaning too", async (t) => {
  const out = mkdtempSync(join(tmpdir(), "simnode-web-"));
  t.after(() => rmSync(out, { recursive: true }));
  const run = ["run", "vicsek", "--end", "5 s", "--nodes", "2", "--tracks", "play", "--out", out];
  execFileSync(simnode(), run, { cwd: out, stdio: "pipe" });
  const view = await open(t, serve("view", out), "paused · from a recording");
  await view.enter("Go to", "3 s");
  await key(view, /heading.*direction of flight.*0°90°180°270°360°/).waitFor();
  assert.doesNotMatch(await view.page.locator("aside").textContent(), /block|totals/);
  await photograph(view.page, "played-heading", "body");
});

for (const [file, text, time] of [
  ["wolf-sheep.yaml", /grass \(steps\).*has grown/, "2 s"],
  ["airspace-us.yaml", /Level \(hundreds of feet\).*flight level/, "20 min"],
]) {
  test(`the scale of ${file} has a unit and a meaning`, async (t) => {
    const view = await open(t, servePaused(file));
    await view.enter("Go to", time);
    await key(view, text).waitFor();
  });
}

test("roads explain their load, and the engine's entities stay out of the legend", async (t) => {
  const view = await open(t, servePaused("city.yaml"));
  await key(view, /load.*share of the road/).waitFor();
  for (const part of [".legend", "aside"]) {
    const text = await view.page.locator(part).textContent();
    assert.doesNotMatch(text, /planner|counter|judge|junction|totals|groups/);
  }
});
