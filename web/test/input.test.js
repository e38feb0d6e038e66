// What keys and clicks do in the editor: in Text, after typing in a form, and during a gesture.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { parse } from "yaml";
import { Forms } from "./forms.js";
import { edit, launch, photograph, View } from "./harness.js";

const scenario = `model: platforms
end: 1 h
places: {port: [-10 km, 0 km]}
templates:
  boat:
    parts:
      eye: {is: sensor, range: 4 km}
  raft: {}
platforms:
  - {template: boat, name: Ada, at: [0 km, 0 km]}
`;

let browser;
before(async () => {
  browser = await launch();
});
after(() => browser.close());

/** open shows the map around its origin, with about 100 m to a pixel. */
async function open(t, text = scenario) {
  const file = await edit(text);
  const view = await View.open(browser, `${file.url}&look=0,0,60000`);
  t.after(async () => {
    await view.page.close();
    await file.stop();
    assert.deepEqual(view.errors, []);
  });
  const saved = () => view.settled().then(file.read);
  await view.settled();
  return { view, page: view.page, forms: new Forms(view), file, saved };
}

async function press(page, ...keys) {
  for (const key of keys) await page.keyboard.press(key);
}

/** middleOf returns a point relative to the middle of an element. */
async function middleOf(locator, right = 0, down = 0) {
  const { x, y, width, height } = await locator.boundingBox();
  return [x + width / 2 + right, y + height / 2 + down];
}

/** marks waits until exactly some words are underlined as errors. */
function marks(page, ...words) {
  return page.waitForFunction((words) => {
    const { shadowRoot } = document.querySelector(".whole .code");
    const marked = [...shadowRoot.querySelectorAll(".cm-lintRange-error")];
    return marked.map((mark) => mark.textContent).join("") === words.join("");
  }, words);
}

test("Text numbers its lines, marks errors at them, and keeps what others change", async (t) => {
  const mistaken = scenario.replace("4 km", "4 kg").replaceAll("\n", "\r\n");
  const { view, page, forms, file, saved } = await open(t, mistaken);
  await view.tab("Text");
  await page.locator(".cm-lineNumbers").getByText("10", { exact: true }).waitFor();
  await marks(page, "4 kg");
  await page.locator(".cm-lint-marker-error").hover();
  await page.locator(".cm-tooltip-lint").getByText("length").waitFor();
  await photograph(page, "text-error");

  // The keys of the map are letters here, and the error moves with its line.
  await forms.box("The whole file").focus();
  await press(page, "Control+Home", "Enter", "ArrowUp");
  await page.keyboard.type("title: 2d: f");
  await marks(page, "title: 2d: f", "4 kg");
  await press(page, "Backspace", "Backspace", "Backspace");
  await marks(page, "4 kg");
  assert.equal(file.read(), mistaken);

  const theirs = mistaken.replace("4 kg", "5 km");
  writeFileSync(file.path, theirs);
  await marks(page);
  await press(page, "Control+s");
  assert.equal(await saved(), `title: 2d\r\n${theirs}`);
  await page.locator(".cm-line").getByText("range: 5 km").waitFor();
  await view.click("Undo");
  assert.equal(await saved(), theirs);
  await page.locator(".cm-line").getByText("title").waitFor({ state: "detached" });
});

test("Text completes keys and names, also for a part that is not saved yet", async (t) => {
  const { view, page, forms, saved } = await open(t);
  const complete = async (typed, label) => {
    await page.keyboard.type(typed);
    await page.getByRole("option", { name: label, exact: true }).click();
  };
  await view.tab("Text");
  await forms.box("The whole file").focus();
  await page.locator(".cm-lintRange-warning").first().waitFor(); // No platform is a raft yet.
  await press(page, "Control+End");
  await complete("  - te", "template");
  await complete("ra", "raft");
  await press(page, "Enter", "Shift+Home");
  await complete("see", "seed");
  await page.keyboard.type("7");
  await page.locator(".cm-line").getByText("eye:").click();
  await press(page, "End", "Enter");
  await complete("move: {is: mov", "mover");
  await page.keyboard.type(", spe");
  await page.getByRole("option", { name: "speed", exact: true }).waitFor();
  await photograph(page, "text-completion", ".editor");
  await complete("", "speed");
  await page.keyboard.type("9 kt");
  await forms.click("Apply");
  const moving = scenario.replace("4 km}\n", "4 km}\n      move: {is: mover, speed: 9 kt}\n");
  assert.equal(await saved(), `${moving}  - template: raft\nseed: 7`);
});

test("the live view loads no CodeMirror", async (t) => {
  const { view, page } = await open(t);
  await view.click("Run");
  await view.address("run=");
  await page.reload();
  await page.getByRole("button", { name: "Back to the editor" }).waitFor();
  const scripts = await page.evaluate(() => {
    const names = performance.getEntriesByType("resource").map(({ name }) => name);
    const read = (name) => fetch(name).then((response) => response.text());
    return Promise.all(names.filter((name) => name.endsWith(".js")).map(read));
  });
  assert.ok(scripts.length > 0 && scripts.every((script) => !script.includes("cm-editor")));
});

test("the forms edit a file with spellings that only simnode reads", async (t) => {
  const odd = scenario.replace("range: 4 km}", "range:4 km}# far\n\t").replace("{}", "{}#");
  const { view, forms, saved } = await open(t, odd);
  await view.tab("Templates");
  await forms.click("boat");
  await (await forms.unfold("eye")).enter("range", "5");
  assert.equal(await saved(), odd.replace("4 km", "5 km"));
});

test("a click that ends the typing in a form does what it would have done", async (t) => {
  const { view, page, forms, saved } = await open(t);
  /** slowly clicks as a hand does: the server has answered before the button comes up. */
  const slowly = async (locator, call = "survey") => {
    await locator.hover();
    const answer = call && page.waitForResponse(new RegExp(`edit/${call}`));
    await page.mouse.down();
    await (await answer)?.finished?.();
    await page.evaluate(() => new Promise((r) => requestAnimationFrame(() => setTimeout(r))));
    await page.mouse.up();
  };
  const button = (name) => forms.scope.getByRole("button", { name, exact: true });

  // The new template would have replaced the list.
  await view.tab("Templates");
  await forms.box("Add to templates").fill("buoy");
  await slowly(button("boat"));
  assert.ok("buoy" in parse(await saved()).templates);
  assert.equal(await forms.box("Name of boat").count(), 1);

  // A problem appears above the pointer.
  await forms.box("extends").fill("nothing");
  await slowly(forms.within("eye").scope.locator("summary"));
  await forms.scope.locator(".problem").first().waitFor();
  await forms.box("range").waitFor();
  await forms.within("eye").scope.locator("summary").click();
  await forms.enter("extends", "");
  await saved();

  // A refusal appears above the pointer.
  await forms.box("Name of boat").fill("");
  await slowly(forms.scope.getByText("Add a part"), "");
  await button("Add mover").waitFor();

  // The button belongs to a template whose name changes during the press.
  await forms.box("Name of boat").fill("ship");
  await slowly(button("Add mover"));
  const { templates } = parse(await saved());
  assert.deepEqual(Object.keys(templates), ["ship", "raft", "buoy"]);
  assert.deepEqual(Object.keys(templates.ship.parts), ["eye", "mover"]);
});

test("while a shape is drawn, keys change only its points", async (t) => {
  const { view, page, saved } = await open(t);
  const click = async (...points) => {
    for (const point of points) {
      await page.mouse.click(...(await middleOf(page.locator(".surface"), ...point)));
    }
  };
  await view.click("Place");
  await click([200, 200]);
  const withPlace = await saved();
  const keys = ["Control+d", "Control+v", "ArrowUp", "ArrowDown", "Backspace", "Delete"];
  await press(page, "Control+c");
  for (const tool of ["Polygon", "Box", "Circle", "Route"]) {
    await view.click(tool);
    await click([0, 100]);
    await press(page, "Control+z", "Control+z");
    assert.equal(await saved(), withPlace, tool);
    await press(page, "Control+y", ...keys);
    assert.equal(await saved(), withPlace, tool);
  }

  await click([0, 100], [50, 100], [100, 100], [150, 100], [200, 100]);
  await press(page, "Control+z", "Backspace");
  await view.click("Undo");
  await page.locator(".surface").focus();
  await press(page, "Control+y", "Enter");
  const { routes, ...rest } = parse(await saved());
  assert.deepEqual(rest, parse(withPlace));
  const east = routes.route1.map((point) => Number.parseFloat(Object.values(point)[0]));
  assert.deepEqual(
    east.map((x) => Math.round(x / east[1])),
    [0, 1, 2],
  );

  // Before the first point, undo is about the file.
  await view.click("Route");
  await press(page, "Control+z");
  assert.equal(await saved(), withPlace);
});

test("during a drag, keys can cancel it, and do nothing else to the file", async (t) => {
  const { page, saved } = await open(t);
  const at = (right) => middleOf(page.locator(".surface"), right);
  const drag = async (from, to, ...keys) => {
    await page.mouse.move(...(await at(from)));
    await page.mouse.down();
    await page.mouse.move(...(await at(to)), { steps: 2 });
    await press(page, ...keys);
    await page.mouse.up();
    return saved();
  };
  const moved = await drag(0, 100);
  assert.notEqual(moved, scenario);
  assert.equal(await drag(100, 200, "Control+z"), moved);
  assert.equal(await drag(100, 200, "Escape"), moved);
  await press(page, "Control+c", "Control+z");
  assert.equal(await saved(), scenario);
  const keys = ["Delete", "Control+y", "Control+d", "Control+v", "ArrowUp", " ", "+", "f", "?"];
  assert.equal(await drag(0, 100, ...keys, "Control+Enter"), moved);
});
