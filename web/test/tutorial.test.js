// Builds the tutorial's rescue from nothing, by pointing on the map and filling in forms.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { dirname, join } from "node:path";
import test from "node:test";
import { promisify } from "node:util";
import { Forms } from "./forms.js";
import { edit, launch, photograph, scenarios, simnode, View } from "./harness.js";

/** point clicks with a tool at pixels from the middle of the map, or drags from the first to the second. */
async function point({ page }, tool, ...pixels) {
  if (tool) await page.getByRole("button", { name: tool, exact: true }).click();
  const { x, y, width, height } = await page.locator(".surface").boundingBox();
  for (const [i, [right, down]] of pixels.entries()) {
    await page.mouse.move(x + width / 2 + right, y + height / 2 + down);
    if (!i) await page.mouse.down();
  }
  await page.mouse.up();
}

async function describeScenario(view, forms) {
  await view.tab("Scenario");
  await forms.fill({ title: "Search and rescue at sea", end: "4", ranges: "slant" });
  await (await forms.unfold("space")).fill({
    west: "-74.05",
    east: "-73.7",
    south: "40.3",
    north: "40.5",
  });
  await (await forms.unfold("params")).name("params", { rafts: "5", spacing: "0.6 NM" });
  const sides = await forms.unfold("sides");
  for (const side of ["rescue", "public"]) await sides.enter("Add to sides", side);
  await sides.within("rescue").pick("friendly", "public");
  await (await forms.unfold("messages")).enter("Add to messages", "sighting");
  await forms.within("sighting").name("sighting", { target: "platform", at: "position" });
  await (await forms.unfold("results")).name("results", {
    saved: "rescued_after.count / params.rafts",
  });
}

async function drawShapes(view, forms) {
  await view.settled();
  await view.enter("Go to", "40.43, -73.99");
  await point(view, "Place", [0, 0]);
  await forms.enter("Name of place1", "station");
  await forms.fill({ lat: "40.43", lon: "-73.99" });
  const boxes = {
    box: ["-73.8", "40.35", "40.42"],
    north_half: ["-73.78", "40.385", "40.425"],
    south_half: ["-73.78", "40.35", "40.385"],
  };
  for (const [name, [east, south, north]] of Object.entries(boxes)) {
    await point(view, "Box", [100, 60], [180, 140]);
    await forms.enter("Name of area1", name);
    await forms.fill({ west: "-73.9", east, south, north });
  }
}

async function makeTemplates(view, forms) {
  const begin = async (name, values) => {
    await forms.enter("Add to templates", name);
    await forms.box(`Name of ${name}`).waitFor();
    await forms.fill(values);
  };
  await view.tab("Templates");
  await begin("unit", { side: "rescue" });
  await forms.part("vhf", "radio", { range: "30 km", delay: "2 s", loss: "0.05" });
  await forms.click("‹ All templates");

  await begin("drone", { extends: "unit" });
  await forms.reveal("vars");
  await forms.within("vars").name("vars", { sector: "box" });
  await forms.part("move", "mover", {
    speed: "40 kt",
    altitude: "120 m",
    sight: "30 km",
    drain: "0.8 kW",
  });
  await forms.part("eye", "sensor", {
    law: "inverse-cube",
    sweep_width: "0.6 NM",
    range: "2 NM",
    every: "5 s",
    sees: "raft",
  });
  await forms.part("battery", "store", { capacity: "1 kWh" });
  await forms.yaml(
    "Rules",
    `- {on: [launched, move.arrived], do: "move.sweep(sector, params.spacing)"}
- {on: eye.found, do: "vhf.send(sighting(it.id, it.position))"}
- {when: battery.share < 0.25, do: move.dock(parent)}
- {on: boarded, after: 30 min, do: "battery.fill(); disembark()"}`,
  );
  await forms.click("‹ All templates");

  await begin("lifeboat", { extends: "unit" });
  await forms.reveal("aboard");
  await forms.within("aboard").name("aboard", { drone: "2" });
  await forms.part("move", "mover", { speed: "25 kt", sight: "1 NM" });
  await forms.part("chart", "tracker", { reports: "sighting", timeout: "3 h" });
  await forms.part("winch", "effector", { reach: "30 m", takes: "4 min", removes: "true" });
  await forms.yaml(
    "Rules",
    `- {on: start, do: "move.go(point(40.42 deg, -73.9 deg))"}
- {at: 10 min, do: "launch(drone, sector=north_half); launch(drone, sector=south_half)"}
- {on: chart.confirmed, do: "observe(found_after, now)"}
- {every: 10 s, if: move.idle and not winch.busy and chart.count > 0, do: "move.intercept(chart.nearest, chart.nearest)"}
- {on: move.arrived, if: it.target != nobody, do: winch.use(it.target)}
- {on: move.lost, do: chart.drop(it.target)}
- {on: winch.done, do: "chart.drop(it.target); observe(rescued_after, now)"}`,
  );
  await forms.click("‹ All templates");

  await begin("raft", { side: "public" });
  await forms.part("move", "drifter", { current: "0.5 kt", toward: "70", spread: "0.2 kt" });
}

async function placePlatforms(view, forms) {
  await view.settled();
  await view.enter("Go to", "40.43, -73.99");
  await view.click("Platform");
  await view.choose("Platform's template", "lifeboat");
  await point(view, "", [0, 0]);
  await forms.enter("name", "Seahorse");
  await view.enter("Go to", "40.37, -73.85");
  await view.choose("Platform's template", "raft");
  await view.page.getByRole("spinbutton", { name: "How many" }).fill("5");
  await point(view, "", [0, 0]);
  await forms.pick("in", "box");
  await forms.pick("count", "params.rafts");
}

async function digestOf(file, cwd) {
  const { stdout } = await promisify(execFile)(simnode(), ["run", file, "--output=json"], { cwd });
  return JSON.parse(stdout).digest;
}

test("the tutorial's rescue is built by pointing and with forms, and runs as on the command line", async (t) => {
  const [browser, file] = await Promise.all([launch(), edit()]);
  t.after(() => Promise.all([browser.close(), file.stop()]));
  const view = await View.open(browser, file.url);
  const forms = new Forms(view);
  await view.click("On the earth");
  for (const step of [describeScenario, drawShapes, makeTemplates, placePlatforms]) {
    await step(view, forms);
    await photograph(view.page, `tutorial-${step.name}`, ".editor");
  }
  await view.settled();
  await view.tab("Problems");
  assert.match(await forms.scope.innerText(), /^No problems/, file.read());
  for (const line of [
    "      battery: {is: store, capacity: 1 kWh}",
    "  - {template: lifeboat, name: Seahorse, at: station}",
  ]) {
    assert.ok(file.read().split("\n").includes(line), file.read());
  }

  await view.click("Run");
  await view.choose("Pace", "full speed");
  await view.shows("ended");
  await view.tab("Results");
  const shown = await view.page
    .getByRole("row", { name: /^digest/ })
    .getByRole("cell")
    .last()
    .innerText();
  const [saved, shipped] = await Promise.all(
    [file.path, join(scenarios, "rescue.yaml")].map((path) => digestOf(path, dirname(file.path))),
  );
  assert.match(saved, /^[0-9a-f]{16}$/);
  assert.equal(shown, saved);
  assert.equal(saved, shipped);
  assert.deepEqual(view.errors, []);
});
