// Renaming in the page. internal/rules/rename tests which uses a new name reaches.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { Forms } from "./forms.js";
import { edit, launch, View } from "./harness.js";

const boats = `model: platforms
end: 1 h
sides: [team]
places:
  port: [0 km, 0 km]
  buoy: [8 km, 6 km]
templates:
  boat:
    side: team
    vars: {home: port}
    parts:
      move: {is: mover, speed: 20 kt}
    rules:
      - {on: start, do: move.go(buoy)}
platforms:
  - {template: boat, name: a, at: [1 km, 1 km]}
`;

let browser, file, view, forms;
before(async () => {
  [browser, file] = await Promise.all([launch(), edit(boats)]);
  view = await View.open(browser, file.url);
  forms = new Forms(view);
});
after(() => Promise.all([browser?.close(), file?.stop()]));

async function open(text, tab, item) {
  await view.page.goto("about:blank");
  writeFileSync(file.path, text);
  await view.page.goto(file.url);
  await view.settled();
  await view.tab(tab);
  await forms.click(item);
}

async function saved() {
  await view.settled();
  assert.deepEqual(view.errors, []);
  return file.read();
}

test("a name that is hidden, or cannot be one, stays unsaved in its field", async () => {
  await open(boats, "Places", "buoy");
  const reasons = { home: "this variable or the place home", "North Buoy": "is not a valid name" };
  for (const [name, reason] of Object.entries(reasons)) {
    await forms.enter("Name of buoy", name);
    await forms.scope.getByRole("alert").filter({ hasText: reason }).waitFor();
    assert.equal(await forms.box("Name of buoy").inputValue(), name);
    assert.equal(await saved(), boats);
  }
  await forms.click("Discard mine");
  await view.settled();
  assert.equal(await forms.box("Name of buoy").inputValue(), "buoy");
  await forms.enter("Name of buoy", "north_buoy");
  assert.equal(await saved(), boats.replaceAll("buoy", "north_buoy"));
});

test("a new name of a machine's state reaches the rules", async () => {
  const machine = `      task: {is: machine, states: [moored, sailing]}
    rules:
      - {on: task.moored, do: task.go(sailing)}
`;
  const text = boats.replace("    rules:\n", machine);
  await open(text, "Templates", "boat");
  await (await forms.unfold("task")).enter("states", "moored, under_way");
  assert.equal(await saved(), text.replaceAll("sailing", "under_way"));
});

test("new names of parts and of a platform reach results, tickets and rules", async () => {
  const dispatch = readFileSync(new URL("../../scenarios/dispatch.yaml", import.meta.url), "utf8");
  await open(dispatch, "Templates", "control");
  await (await forms.unfold("desk")).enter("Name of desk", "room");
  await forms.click("‹ All templates");
  await forms.click("hospital");
  await (await forms.unfold("bays")).enter("Name of bays", "beds");
  await view.tab("Platforms");
  await forms.click("general");
  await forms.enter("name", "infirmary");
  const text = await saved();
  const uses = ["control.room.busy", "for: beds", "hospital.beds.wait", "move.go(infirmary)"];
  for (const use of uses) assert.ok(text.includes(use), `${use} is missing from\n${text}`);
  await view.tab("Problems");
  await forms.scope.getByText("No problems").waitFor();
});

test("edits that are made while a name is being checked are kept", async () => {
  await open(boats, "Templates", "boat");
  let release;
  const released = new Promise((resolve) => {
    release = resolve;
  });
  await view.page.route(/edit\/rename/, (route) => released.then(() => route.continue()));
  await forms.enter("Name of boat", "ship");
  const move = await forms.unfold("move");
  await move.enter("Name of move", "engine");
  await move.enter("speed", "9 kt");
  await view.tab("Scenario");
  await (await forms.unfold("sides")).enter("sides", "crew");
  release();
  const changes = { boat: "ship", move: "engine", team: "crew", 20: "9" };
  assert.equal(
    await saved(),
    boats.replace(/\w+/g, (word) => changes[word] ?? word),
  );
});
