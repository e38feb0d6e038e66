// The editor's shell and map, against the real program.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { edit, launch, photograph, token, View } from "./harness.js";

let browser;
before(async () => {
  browser = await launch();
});
after(() => browser.close());

/** Editing is a view of the editor, whose map is pointed at in pixels from its middle. */
class Editing extends View {
  async at([right, down]) {
    const { x, y, width, height } = await this.page.locator(".surface").boundingBox();
    return [x + width / 2 + right, y + height / 2 + down];
  }

  async point(...points) {
    for (const point of points) await this.page.mouse.click(...(await this.at(point)));
    await this.settled();
  }

  async drag(from, to, beforeDrop = async () => {}) {
    await this.page.mouse.move(...(await this.at(from)));
    await this.page.mouse.down();
    await this.page.mouse.move(...(await this.at(to)), { steps: 2 });
    await beforeDrop();
    await this.page.mouse.up();
    await this.settled();
  }

  async press(...keys) {
    for (const key of keys) await this.page.keyboard.press(key);
    await this.settled();
  }

  /** tells waits until the tip at a point has a text. */
  async tells(point, text) {
    await this.page.mouse.move(...(await this.at(point)));
    await this.page.getByRole("tooltip").filter({ hasText: text }).waitFor();
  }

  alerts(text) {
    return this.page.locator(".notices").getByText(text).waitFor();
  }

  /** inked waits until something is drawn at a point above the ground, or nothing. */
  inked(point, wanted = true) {
    return this.page.waitForFunction(
      ([[right, down], wanted]) => {
        const canvas = document.querySelector(".surface canvas:last-child");
        return (
          canvas
            .getContext("2d")
            .getImageData(canvas.width / 2 + right, canvas.height / 2 + down, 1, 1).data[3] >
            0 ===
          wanted
        );
      },
      [point, wanted],
    );
  }

  /** lines returns those of the file that have a text. */
  lines(text) {
    return this.file
      .read()
      .split("\n")
      .filter((line) => line.includes(text))
      .map((line) => line.trim());
  }
}

/** open looks at a centre with so many units to a pixel, whatever size the fonts leave for the map. */
async function open(t, text, { centre = "0,0", pixel = 100, files } = {}) {
  const [file, view] = [
    await edit(text, files),
    new Editing(await browser.newPage({ viewport: { width: 1280, height: 760 } })),
  ];
  view.file = file;
  t.after(async () => {
    await view.page.close();
    await file.stop();
    assert.deepEqual(view.errors, []);
  });
  await view.page.addInitScript(() => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(".board { flex: none !important; width: 800px; height: 600px; }");
    document.adoptedStyleSheets = [sheet];
  });
  await view.page.goto(`${file.url}&look=${centre},${600 * pixel}`);
  await view.settled();
  if (text) await view.page.locator('.surface canvas:last-child[width="800"]').waitFor();
  return view;
}

const plane = `model: platforms
end: 1 h
places: {port: [-10 km, 0 km]}
areas:
  field: {west: 10 km, east: 20000 m, south: -20 km, north: -10 km}  # the pasture
routes:
  patrol:
    - [-30 km, -20 km, 300 m]  # first
    - [-10 km, -20 km, 300 m]  # last
templates:
  boat: {parts: {eye: {is: sensor, range: 4 km}}}
platforms:
  - {template: boat, name: Ada, at: {x: 0 NM, y: 0 NM, z: 5 m}}  # the flagship
  - {template: boat, name: Bo, at: [10 km, 10 km]}
`;

test("a scenario is made from nothing by pointing, runs, and is found again as it was left", async (t) => {
  const view = await open(t, undefined, { centre: "20,0", pixel: 0.01 });
  const { page } = view;
  await photograph(page, "editor-start", ".editor");
  await view.click("On the earth");
  await view.settled();
  await view.click("Place");
  await view.point([-100, 0]);
  await view.click("Box");
  await view.drag([200, 200], [100, 100]);
  await view.click("Circle");
  await view.drag([-200, 100], [-200, 150]);
  await view.click("Polygon");
  await view.point([100, -100], [200, -100], [200, -200], [100, -100]);
  await view.click("Route");
  await view.point([0, 100], [0, 200]);
  await view.press("Escape");
  await view.click("Route");
  await view.point([-97, 3], [0, -100]);
  await view.press("Enter");
  await view.click("Platform");
  await view.point([-103, 0], [50, 0]);
  await page.getByRole("spinbutton", { name: "How many" }).fill("7");
  await view.point([150, 150]);
  assert.equal(
    view.file.read(),
    `model: platforms
end: 1 h
space: {kind: earth}
places:
  place1: {lat: 0 deg, lon: 19 deg}
areas:
  area1: {west: 21 deg, east: 22 deg, south: -2 deg, north: -1 deg}
  area2: {centre: {lat: -1 deg, lon: 18 deg}, radius: 56 km}
  area3: [{lat: 1 deg, lon: 21 deg}, {lat: 1 deg, lon: 22 deg}, {lat: 2 deg, lon: 22 deg}]
routes:
  route1: [place1, {lat: 1 deg, lon: 20 deg}]
templates:
  unit: {}
platforms:
  - {template: unit, name: unit1, at: place1}
  - {template: unit, name: unit2, at: {lat: 0 deg, lon: 20.5 deg}}
  - {template: unit, count: 7, in: area1}
`,
  );
  await photograph(page, "editor-made", ".editor");
  await view.click("Run");
  await view.shows("running");
  await view.click("Back to the editor");
  await view.tells([50, 0], "unit2");
  await view.press("Delete");
  assert.deepEqual(view.lines("count"), [], "the selection is kept");
  await page.goBack();
  await page.getByRole("button", { name: "Back to the editor" }).waitFor();
  await page.goBack();
  await view.settled();
  await view.press("Control+z", "Control+z", "Control+z");
  assert.deepEqual(view.lines("name:"), ["- {template: unit, name: unit1, at: place1}"]);
  await page.reload();
  await view.settled();
  await view.tells([-100, 0], "unit1");
});

test("moving, copying and deleting change only their lines, keep units and heights, and are undone", async (t) => {
  const view = await open(t, plane);
  await view.drag([0, 0], [0, -37], () => view.inked([0, -37]));
  assert.deepEqual(view.lines("Ada"), [
    "- {template: boat, name: Ada, at: {x: 0 NM, y: 2 NM, z: 5 m}}  # the flagship",
  ]);
  await view.drag([100, -100], [-98, 2]);
  assert.deepEqual(view.lines("Bo"), ["- {template: boat, name: Bo, at: port}"]);
  await view.drag([-100, 0], [-100, -100]);
  await view.alerts("no longer follows the place port");
  await view.drag([-100, -100], [50, 50], () => view.page.keyboard.press("Escape"));
  await view.press("ArrowRight", "Control+d");
  await view.press("Control+c");
  await view.page.mouse.move(...(await view.at([200, -50])));
  await view.press("Control+v");
  assert.deepEqual(view.lines("Bo"), [
    "- {template: boat, name: Bo, at: [-9.8 km, 10 km]}",
    "- {template: boat, name: Bo1, at: [-7.4 km, 7.6 km]}",
    "- {template: boat, name: Bo2, at: [20 km, 5 km]}",
  ]);

  await view.point([150, 150]);
  await view.drag([200, 100], [250, 100]);
  assert.deepEqual(view.lines("field"), [
    "field: {west: 10 km, east: 25000 m, south: -20 km, north: -10 km}  # the pasture",
  ]);
  const rest = ["- [-20 km, -15 km, 300 m]", "- [-10 km, -20 km, 300 m]  # last"];
  await view.point([-250, 200]);
  await view.drag([-200, 200], [-200, 150]);
  assert.deepEqual(view.lines("300 m"), ["- [-30 km, -20 km, 300 m]  # first", ...rest]);
  await view.page.mouse.dblclick(...(await view.at([-300, 200])));
  await view.settled();
  assert.deepEqual(view.lines("300 m"), rest);

  await view.press("Escape");
  await view.page.keyboard.down("Shift");
  await view.drag([-150, -150], [-50, 30]);
  await view.page.keyboard.up("Shift");
  await view.drag([-100, 0], [-100, 50]);
  assert.deepEqual(view.lines("port"), ["places: {port: [-10 km, -5 km]}"]);
  assert.deepEqual(view.lines("Bo1"), ["- {template: boat, name: Bo1, at: [-7.4 km, 2.6 km]}"]);
  await view.press("Delete");
  assert.deepEqual(
    [...view.lines("port"), ...view.lines("Bo")],
    ["- {template: boat, name: Bo2, at: [20 km, 5 km]}"],
  );
  const edited = view.file.read();
  await view.press(...Array(11).fill("Control+z"));
  assert.equal(view.file.read(), plane);
  await view.press(...Array(10).fill("Control+y"), "Control+Shift+z");
  assert.equal(view.file.read(), edited);
});

test("shapes cross the antimeridian the short way, and the page goes to a position and takes a token", async (t) => {
  const view = await open(t, "model: platforms\nspace: {kind: earth}\n", {
    centre: "180,0",
    pixel: 0.01,
  });
  await view.click("Box");
  await view.drag([-100, -100], [100, 100]);
  await view.drag([100, 100], [150, 100]);
  await view.drag([0, 0], [50, 0]);
  assert.deepEqual(view.lines("area1"), [
    "area1: {west: 179.5 deg, east: -178 deg, south: -1 deg, north: 1 deg}",
  ]);
  await view.enter("Go to", "33.9 S, 151.2 E");
  await view.address("look=151.2,-33.9,");
  const positions = {
    "36:00:00n 14:30:00e": "14.5,36,",
    "36°15'S 14°30'36\"W": "-14.51,-36.25,",
    "10° 20°": "20,10,",
    "5E 6N": "5,6,4",
  };
  for (const [text, look] of Object.entries(positions)) {
    await view.enter("Go to", text);
    await view.address(`look=${look}`);
  }
  await view.enter("Go to", "Sydney");
  await view.alerts("Write latitude and longitude");

  // The browser stands in for a server that wants another token from now on.
  const headers = { authorization: `Bearer ${token}` };
  const signed = (route) => route.request().headers().authorization === "Bearer a+b";
  await view.page.route(/\/edit\//, (route) =>
    signed(route) ? route.continue({ headers }) : route.fulfill({ status: 401 }),
  );
  await view.page.reload();
  await view.page.getByLabel("Token").waitFor();
  await view.page.evaluate(() => (location.hash = "edit&token=a+b"));
  await view.settled();
  assert.doesNotMatch(await view.address("#edit"), /token/);
});

test("a new aircraft starts at its altitude, a stack shows its number, and the bare address leads to the editor", async (t) => {
  const jet = "  jet: {parts: {move: {is: mover, speed: 99 kt, altitude: 900 ft}}}";
  const view = await open(t, plane.replace("templates:", `templates:\n${jet}`));
  await view.tab("Platforms"); // The forms have loaded.
  await view.click("Platform");
  await view.page.getByRole("spinbutton", { name: "How many" }).fill("5");
  await view.point([-200, -100]);
  await view.tells([-200, -100], "× 5");
  await photograph(view.page, "editor-stack", ".editor");
  await view.enter("z", "800");
  await view.point([-100, 0]);
  await view.choose("Platform's template", "boat");
  await view.point([200, -100]);
  assert.deepEqual(view.lines("- {template").slice(2), [
    "- {template: jet, count: 5, at: [-20 km, 10 km, 800 ft]}",
    "- {template: jet, count: 5, at: port}",
    "- {template: boat, name: boat1, at: [20 km, 10 km]}",
  ]);
  await view.page.goto(new URL("/", view.file.url).href);
  await view.settled();
});

test("what pointing cannot move says so, and the file stays as it is", async (t) => {
  const text = `model: platforms
end: 1 h
include: [more.yaml]
params: {far: 10 km}
areas: {spot: {centre: [0 km, -10 km], radius: 1 m}}
templates: {boat: {}}
platforms:
  - {template: boat, at: [params.far, 0 km]}
  - {template: boat, at: "point(20 km, 0 km)"}
  - {template: boat, count: 3, in: spot}
  - {template: boat, table: boats.csv}
`;
  const view = await open(t, text, {
    files: {
      "more.yaml": "places: {port: [-10 km, 0 km]}\n",
      "boats.csv": "name,x (m),y (m)\nCy,0,10000\n",
    },
  });
  const reasons = [
    [100, 0, "params.far"],
    [200, 0, "point(20 km"],
    [0, 100, "scattered"],
    [0, -100, "table"],
    [-100, 0, "included"],
  ];
  for (const [right, down, reason] of reasons) {
    await view.drag([right, down], [right + 30, down + 30]);
    await view.alerts(reason);
    await view.inked([right + 30, down + 30], false);
  }
  await view.press("Delete");
  assert.equal(view.file.read(), text);
  writeFileSync(join(view.file.path, "../boats.csv"), "name,x (m),y (m)\nDoris,0,20000\n");
  await view.tells([0, -200], "Doris");
});

test("a change from outside shows, with coverage and problems at their platform, and names stay text", async (t) => {
  const view = await open(t, plane);
  const { page } = view;
  await view.inked([130, -100]);
  await page.getByRole("checkbox", { name: "Coverage of all" }).uncheck();
  await view.inked([130, -100], false);
  await view.point([100, -100]);
  await view.inked([130, -100]);

  const name = "<img src=x onerror=alert(1)> #: ";
  const changed = plane
    .replace("name: Bo,", `name: "${name}", side: nobodys,`)
    .replace("[10 km, 10 km]", "[20 km, 10 km]");
  writeFileSync(view.file.path, changed);
  await view.tells([200, -100], name.trim());
  await view.tells([206, -106], "nobodys");
  await view.press("Escape");
  await view.inked([230, -100], false);
  await view.inked([210, -108]);
  await photograph(page, "editor-problem", ".editor");
  assert.equal(await page.locator("img[src=x]").count(), 0);
  await view.click("Run");
  await view.alerts("nobodys");
  await view.point([200, -100]);
  await view.press("Control+d");
  await view.tells([224, -76], `${name}1`);

  writeFileSync(view.file.path, `${changed}  - {unclosed\n`);
  await page.getByRole("button", { name: "1 problem" }).waitFor();
  await view.tells([-100, 0], "port");
});

test("the selection and a typed value withstand another program's changes", async (t) => {
  const view = await open(t, plane);
  await view.point([0, 0]);
  await view.page.keyboard.down("Shift");
  await view.point([100, -100]);
  await view.page.keyboard.up("Shift");
  const entry = "- {template: boat, name: Zoe, at: [20 km, 0 km]}";
  writeFileSync(view.file.path, plane.replace("platforms:\n", `platforms:\n  ${entry}\n`));
  await view.tells([200, 0], "Zoe");
  await view.press("Delete");
  assert.deepEqual(view.lines("name:"), [entry]);

  await view.tab("Scenario");
  await view.page.getByRole("textbox", { name: "end", exact: true }).fill("5 h");
  writeFileSync(view.file.path, plane.replace("1 h", "9 h"));
  await view.tells([0, 0], "Ada");
  await view.press("Enter");
  assert.deepEqual(view.lines("end:"), ["end: 9 h"]);
  await view.click("Save mine over it");
  await view.settled();
  assert.deepEqual(view.lines("end:"), ["end: 5 h"]);
});

test("a tab leaves alone another file that its address comes to serve", async (t) => {
  const view = await open(t, plane);
  await view.drag([100, -100], [200, -100]);
  // The other file has the same name and text, and so the same revision.
  const ours = view.file.read();
  const other = await edit(ours);
  t.after(other.stop);
  // The browser stands in for a new server on the same port, which a test cannot be sure to get.
  await view.page.route(/\/edit\//, async (route) => {
    const url = Object.assign(new URL(route.request().url()), { port: new URL(other.url).port });
    const headers = { ...route.request().headers(), origin: url.origin };
    await route.fulfill({ response: await route.fetch({ url: url.href, headers }) });
  });
  await view.click("Undo");
  await view.alerts("not saved yet. This address now serves another file");
  await photograph(view.page, "editor-other-file", ".editor");
  assert.deepEqual([view.file.read(), other.read()], [ours, ours]);

  await view.page.unrouteAll({ behavior: "ignoreErrors" });
  await view.settled();
  assert.deepEqual([view.file.read(), other.read()], [plane, ours]);
});

test("with a mistake in space, the map shows no deleted item and edits nothing", async (t) => {
  const view = await open(t, plane);
  const mistaken =
    `${plane}  - {template: boat, name: Cy, at: [0 km, 20 km]}\nspace: {kind: plain}\n`
      .replace(/.*Ada.*\n/, "")
      .replace(/places.*\n/, "");
  writeFileSync(view.file.path, mistaken);
  await view.alerts("The map is out of date");
  await view.inked([0, 0], false);
  await view.inked([-100, 0], false);
  await view.drag([100, -100], [200, -100]);
  await photograph(view.page, "editor-unmappable", ".editor");
  assert.equal(await view.page.getByRole("textbox", { name: "name" }).inputValue(), "Bo");
  await view.press("Delete", "Control+d", "ArrowUp");
  assert.equal(view.file.read(), mistaken);

  writeFileSync(view.file.path, mistaken.replace("plain", "plane, max: [99 km, 99 km]"));
  await view.tells([0, -200], "Cy");
  assert.equal(await view.page.locator(".notices p").count(), 0);
  await view.drag([100, -100], [200, -100]);
  assert.deepEqual(view.lines("Bo"), ["- {template: boat, name: Bo, at: [20 km, 10 km]}"]);
});

test("a drag stays with its item when the file changes before the drop", async (t) => {
  const view = await open(t, plane);
  await view.tab("Text");
  const write = (text) => async () => {
    writeFileSync(view.file.path, text);
    await view.page.waitForFunction((text) => {
      const lines = document.querySelector(".whole .code").shadowRoot.querySelectorAll(".cm-line");
      return [...lines].map((line) => line.textContent).join("\n") === text;
    }, text);
  };
  const replaced = `${plane.replace(/.*Ada.*\n/, "")}  - {template: boat, name: Cy, at: [0 km, 20 km]}\n`;
  await view.drag([0, 0], [50, 50], write(replaced));
  assert.equal(view.file.read(), replaced);

  await view.tells([0, -200], "Cy");
  await view.drag([100, -100], [200, -100], write(plane));
  assert.equal(view.file.read(), plane.replace("[10 km, 10 km]", "[20 km, 10 km]"));

  const longer = view.file.read().replace("  patrol:\n", "  patrol:\n    - [0 km, 9 km]\n");
  await view.point([-250, 200]);
  await view.drag([-100, 200], [-100, 250], write(longer));
  await view.alerts("the file has just changed there");
  assert.equal(view.file.read(), longer);
});
