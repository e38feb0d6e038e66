import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { parse, stringify } from "yaml";
import { Forms } from "./forms.js";
import { edit, launch, photograph, View } from "./harness.js";

const scenario = `model: platforms
end: 1 h
include: [library.yaml]
space: {kind: plane, max: [100 km, 100 km]}
places: {port: [10 km, 10 km]}
areas: {bay: {centre: port, radius: 5 km}}
routes: {lane: [port, [50 km, 50 km]]}
sides: {blue: {hostile: [red]}, red: {}}
messages: {note: {side: side}}
templates:
  boat:
    extends: hull
    side: blue
    aboard: {dinghy: 1}
    vars: {home: port}
    parts:
      eye: {is: sensor, range: 3 km, sees: [dinghy, red]}
    rules:
      - {on: start, do: count(starts)} # stays
  dinghy: {side: red, parts: {move: drifter}}
platforms:
  - {template: boat, at: port}
  - {template: dinghy, count: 2, in: bay}
`;
const library = "templates:\n  hull:\n    parts: {move: {is: mover, speed: 9 kt}}\n";
const failsafe = { schema: "failsafe" };

let browser, file, view, forms;
before(async () => {
  [browser, file] = await Promise.all([launch(), edit(scenario, { "library.yaml": library })]);
  view = await View.open(browser, file.url);
  forms = new Forms(view);
});
after(() => Promise.all([browser?.close(), file?.stop()]));

/** fresh gives the page the scenario anew, and opens an item of a tab. */
async function fresh(tab, item, text = scenario) {
  await view.page.evaluate(() => localStorage.clear()); // The page forgets its earlier edits.
  await view.page.goto("about:blank");
  writeFileSync(file.path, text);
  await view.page.goto(file.url);
  await view.settled();
  await view.tab(tab);
  if (item) await forms.click(item);
}

async function saved() {
  await view.settled();
  assert.deepEqual(view.errors, []);
  return file.read();
}

const warnsOfLeaving = () =>
  view.page.evaluate(() => !dispatchEvent(new Event("beforeunload", { cancelable: true })));
const focused = (label) => forms.box(label).and(view.page.locator(":focus")).waitFor();

test("a problem stands at its field, marks what holds it, and leads there from the list", async () => {
  await fresh("Templates", "boat");
  await (await forms.unfold("eye")).enter("range", "3 kg");
  assert.match(await forms.problemsAt("range").innerText(), /length/);
  await forms.within("eye").scope.getByRole("img", { name: "1 to fix" }).waitFor();
  await view.page.getByRole("tab", { name: "Templates 1 to fix" }).waitFor();
  await photograph(view.page, "forms-problem");
  await view.click("1 problem");
  await forms.scope.getByRole("button", { name: "templates.boat.parts.eye.range" }).click();
  await focused("range");
  await forms.enter("range", "3 km");
  assert.equal(await saved(), scenario);
  assert.equal(await forms.problemsAt("range").count(), 0);
});

test("a bare number keeps its unit or asks for one, an empty field goes, and what is inherited can be changed", async () => {
  await fresh("Templates", "boat");
  const eye = await forms.unfold("eye");
  await eye.enter("range", "4");
  await eye.enter("every", "5");
  assert.doesNotMatch(await saved(), /every/);
  await forms.click("‹ All templates");
  assert.match(
    await view.page.getByRole("status", { name: "Saving" }).innerText(),
    /^Not saved: every/,
  );
  assert.ok(await warnsOfLeaving());
  await view.click("Run");
  await focused("every");
  await view.page.locator(".notices").getByText("not saved").waitFor();
  await photograph(view.page, "forms-unsaved", ".editor");
  await eye.click("5 min");
  await view.page.locator(".notices p").waitFor({ state: "detached" });
  await eye.enter("sees", "[raft");
  await view.click("Discard");
  await view.settled();
  assert.ok(!(await warnsOfLeaving()));
  await eye.enter("sees", "");
  const move = await forms.unfold("move");
  assert.equal(await move.box("speed").getAttribute("placeholder"), "9 kt");
  await move.enter("speed", "12 kt");
  const { parts } = parse(await saved()).templates.boat;
  assert.deepEqual(parts, {
    eye: { is: "sensor", range: "4 km", every: "5 min" },
    move: { speed: "12 kt" },
  });
  await forms.click("‹ All templates");
  await forms.click("dinghy");
  await (await forms.unfold("move")).enter("current", "1 kt");
  assert.deepEqual(parse(await saved()).templates.dinghy.parts.move, {
    is: "drifter",
    current: "1 kt",
  });
});

test("a bare number keeps the unit of a parameter, a variable or an item of a list", async () => {
  const cases = {
    far: ["5 km", "6", "6 km"],
    rate: ["48/h", "50", "50/h"],
    often: ["5 1/h", "2", "2 1/h"],
    pull: ["9.8 m/s2", "-1.5", "-1.5 m/s2"],
    fast: ["5 miles per hour", "7", "7 miles per hour"],
    share: ["5%", "10", "10%"],
    many: ["1e3", "20", "20"],
    other: ["5 km", "6 NM", "6 NM"],
    steps: [["1 km", "2 m"], "3, 4, 5", ["3 km", "4 m", "5 m"]],
    long: ["1h30m", "2", "2 h"],
  };
  const column = (i) => Object.fromEntries(Object.entries(cases).map(([key, c]) => [key, c[i]]));
  const text = scenario.replace("home: port", "load: 5 t");
  await fresh("Scenario", "", `${text}title: 3D\n${stringify({ params: column(0) }, failsafe)}`);
  await forms.enter("title", "4");
  const params = await forms.unfold("params");
  await params.fill(column(1));
  await params.click("2 h");
  await view.tab("Platforms");
  await forms.click("No. 1");
  await forms.reveal("vars");
  await forms.within("vars").enter("load", "7");
  const { title, params: written, platforms } = parse(await saved(), failsafe);
  assert.deepEqual([title, written, platforms[0].vars], ["4", column(2), { load: "7 t" }]);
});

test("a removed item takes its comments along", async () => {
  const commented = `${scenario}  # the spare
  - {template: boat, name: Spare} # unused
  - {template: boat, name: Last}
groups:
  - a # first
  - b # second
  - c # third
  - d # fourth
`;
  await fresh("Platforms", "Spare", commented);
  await forms.click("Delete");
  await view.tab("Scenario");
  await forms.enter("groups", "b, d");
  assert.equal(await saved(), commented.replace(/.*# (the spare|unused|first|third)\n/g, ""));
});

test("a new name reaches its plain references and nothing else", async () => {
  await fresh("Templates", "dinghy");
  await forms.enter("Name of dinghy", "hull");
  await forms.scope.getByRole("alert").waitFor();
  await forms.enter("Name of dinghy", "skiff");
  await view.tab("Places");
  for (const [from, to] of [
    ["port", "quay"],
    ["bay", "cove"],
  ]) {
    await forms.click(from);
    await forms.enter(`Name of ${from}`, to);
    await forms.click("‹ All places");
  }
  await view.tab("Scenario");
  await (await forms.unfold("sides")).enter("Name of red", "green");
  const names = { dinghy: "skiff", port: "quay", bay: "cove", red: "green" };
  assert.equal(
    await saved(),
    scenario.replace(/\b(dinghy|port|bay|red)\b/g, (name) => names[name]),
  );
});

test("a new name reaches scripts, triggers and expressions, in one step of undo", async () => {
  // Each @ marks a use that gets the new name.
  const marked = `model: platforms
title: port (bay)
params: {@far: 3 km}
places: {@port: [1 km, 1 km], buoy: "ahead(@port, 90 deg, params.@far)"}
sides: {@red: {}}
messages: {@found: {port: position, side: side}}
functions:
  near(port): distance(port)
templates:
  @boat:
    accepts: {@eye.switch_off: {}}
    parts:
      @eye: {is: sensor, range: params.@far * 2}
      chart: {is: tracker, sensors: [@eye], reports: @found}
      vhf: {is: radio}
    rules:
      - {on: [@eye.found, vhf.@found], if: it.side == @red, do: "vhf.send(@found(port=@port, side=side)); count(port, label=it.side)"} # port
      - on: start
        do: |
          print("port", export, far, @eye.working) # port
          spawn(@boat, at=@port)
      - {on: start, do: "for port in range(2): print(port)"}
  heir:
    extends: @boat
    parts: {@eye: {range: 1 km}}
    rules: [{on: @eye.lost, do: print(@port)}]
  other:
    vars: {port: 1}
    parts: {eye: {is: sensor}}
    rules: [{on: eye.found, do: "count(found, port)"}]
results: {share: port.of(@red) / platforms.@boat + found}
sweep: {vary: {params.@far: [1 km]}}
`;
  await fresh("Places", "port", marked.replaceAll("@", ""));
  await forms.enter("Name of port", "port2");
  await view.tab("Scenario");
  for (const [section, name] of Object.entries({
    params: "far",
    sides: "red",
    messages: "found",
  })) {
    await (await forms.unfold(section)).enter(`Name of ${name}`, `${name}2`);
  }
  await view.tab("Templates");
  await forms.click("boat");
  assert.deepEqual(
    await forms.scope.getByLabel("Choose extends").getByRole("option").allTextContents(),
    ["other"],
  );
  await forms.enter("Name of boat", "boat2");
  await (await forms.unfold("eye")).enter("Name of eye", "eye2");
  assert.equal(
    await saved(),
    marked.replace(/@(\w+)/g, (_, name) => `${name}2`),
  );
  await view.click("Undo");
  assert.equal(
    await saved(),
    marked.replace(/@(\w+)/g, (_, name) => (name === "eye" ? name : `${name}2`)),
  );
});

test("the last member takes its section along unless that has a comment, and a broken file has no next step", async () => {
  const rest = "model: platforms\nspace: {kind: earth}\nareas: # mine\n";
  await fresh(
    "Places",
    "port",
    `${rest}  bay: {centre: port, radius: 1 km}\nplaces:\n  port: {lat: 1 deg, lon: 2 deg}\n`,
  );
  await forms.enter("alt", "30 m");
  assert.match(await saved(), /lon: 2 deg, alt: 30 m/);
  await photograph(view.page, "forms-altitude");
  await forms.click("Delete");
  await forms.click("bay");
  await forms.click("Delete");
  assert.equal(await saved(), rest.replace("#", "{} #"));
  await view.tab("Scenario");
  assert.equal(await forms.box("end").getAttribute("placeholder"), "such as 6 h");
  await view.page.getByText("Next:").waitFor();
  await view.tab("Text");
  await forms.yaml("The whole file", 'title: "open');
  await forms.scope.getByText("a quotation mark is not closed").waitFor();
  assert.equal(await view.page.getByText("Next:").count(), 0);
  await saved();
});

test("hostile text stays text in the page and in the file", async () => {
  await fresh("Scenario");
  const hostile = [
    '<img src=x onerror="alert(1)">',
    "a: b # c",
    "{x: [1}",
    "*alias",
    "!!binary &a '",
    "__proto__",
  ];
  const params = await forms.unfold("params");
  for (const text of hostile) {
    await forms.enter("title", text);
    await params.name("params", { [text]: text });
    const { title, params: written } = parse(await saved());
    assert.deepEqual([title, Object.entries(written).at(-1)], [text, [text, text]]);
    assert.equal(await forms.box("title").inputValue(), text);
  }
  await view.tab("Problems");
  assert.ok((await forms.scope.innerText()).includes(hostile[0]));
  assert.equal(await view.page.locator("aside img").count(), 0);
});

test("typing survives changes from outside, and lands on the entry at which it began", async () => {
  await fresh("Platforms", "No. 2");
  await forms.box("count").fill("7");
  writeFileSync(file.path, "platforms: [");
  await forms.scope.getByText("The forms return when").waitFor();
  const shifted = scenario.replace(
    "platforms:\n  -",
    "platforms:\n  - {template: boat, name: new}\n  -",
  );
  writeFileSync(file.path, shifted);
  await forms.scope.getByText("The forms return when").waitFor({ state: "detached" });
  await focused("count");
  assert.equal(await forms.box("template").inputValue(), "dinghy");
  await view.page.keyboard.type("0\n");
  assert.equal(await saved(), shifted.replace("count: 2", "count: 70"));

  await forms.box("count").fill("8");
  const replaced = shifted.replace(
    "{template: dinghy, count: 2, in: bay}",
    "{template: boat, name: other}",
  );
  writeFileSync(file.path, replaced);
  await forms.scope.getByRole("button", { name: "other" }).waitFor(); // Nothing is selected.
  await view.page.keyboard.press("Enter");
  await view.page.getByText("Not saved: count").waitFor();
  await view.click("Discard");
  assert.equal(await saved(), replaced);
});

test("rules that are no YAML are kept and not saved, and do not overwrite a change from outside", async () => {
  await fresh("Templates", "boat");
  await forms.yaml("Rules", "- {on: start, do: [");
  await forms.scope.getByRole("alert").getByText("a { or [ is not closed").waitFor();
  assert.equal(await view.page.locator(".notices p").count(), 0);
  await view.tab("Scenario");
  await view.click("Run");
  await focused("Rules");
  assert.equal(await forms.box("Rules").inputValue(), "- {on: start, do: [");
  assert.equal(await saved(), scenario);

  const theirs = scenario.replace("count(starts)", "count(theirs)");
  writeFileSync(file.path, theirs);
  await forms.scope.getByRole("button", { name: "Save mine over it" }).waitFor();
  await forms.yaml("Rules", "- {on: start, do: count(mine)} # stays");
  assert.equal(await saved(), theirs);
  await forms.click("Save mine over it");
  assert.equal(await saved(), scenario.replace("count(starts)", "count(mine)"));
});

test("a process is edited as plain text, and its problems are shown", async () => {
  await fresh("Templates", "boat");
  const script = "while wait(eye.found, 5 min):\n  count(seen)  # it: any\n";
  await forms.yaml("Process", script);
  assert.equal(parse(await saved()).templates.boat.process, script);
  assert.match(await saved(), /process: \|\n {6}while wait/);
  assert.equal(await forms.box("Process").inputValue(), script);

  await forms.yaml("Process", "wait(eye.fund)");
  await forms.scope.getByText('did you mean "eye.found"').first().waitFor();
  await forms.yaml("Process", "");
  assert.equal(await saved(), scenario);
});

test("each example of a rule is valid", async () => {
  await fresh("Templates", "boat");
  await forms.scope.getByText("Add an example").click();
  await forms.scope.getByText("Roam an area").waitFor();
  const examples = await forms.scope.locator("button:has(code)").all();
  for (const example of examples) await example.click();
  assert.ok(examples.length >= 7);
  assert.equal(parse(await saved()).templates.boat.rules.length, 1 + examples.length);
  assert.deepEqual(await forms.scope.locator(".problem").allInnerTexts(), []);
});
