// Calendar times, texts in the filter and the legend, and the colour of tracks.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { launch, photograph, serve, View } from "./harness.js";

const scenario = `
model: platforms
start: 2025-03-03 22:17+05:30
end: 4 h
sides: {blue: {}, red: {}}
templates:
  boat:
    status: adrift
    vars: {fuel: 4 kg}
    parts: {move: {is: mover, speed: 1 m/s}, eye: {is: sensor, range: 50 km, every: 1 h}}
    rules:
      - {on: start, do: move.head(45 deg)}
      - {on: eye.found, record: finds, columns: {target: it.id}}
platforms:
  - {template: boat, name: Seahorse, side: red, status: 7 knots & more}
  - {template: boat, name: Tern, side: blue, at: [9 km, 0 m], vars: {fuel: 9 kg}}
  - {template: boat, at: [0 m, 9 km]}
`;

/** redLine waits until the map has a line in the colour of the red side, which is far more than a dot. */
function redLine(page) {
  return page.waitForFunction(
    () => {
      const source = document.querySelector('.map[aria-busy="false"] canvas:last-child');
      if (!source) return false;
      const copy = new OffscreenCanvas(source.width, source.height).getContext("2d");
      copy.drawImage(source, 0, 0);
      const pixels = new Uint32Array(
        copy.getImageData(0, 0, source.width, source.height).data.buffer,
      );
      return (
        new Set(
          [...pixels.keys()].filter((i) => pixels[i] === 0xff005ed5).map((i) => i % source.width),
        ).size > 100
      );
    },
    undefined,
    { polling: 50 },
  );
}

test("a run with a start is shown by its calendar, and its platforms by their names", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "simnode-names-"));
  t.after(() => rmSync(dir, { recursive: true }));
  writeFileSync(join(dir, "boats.yaml"), scenario);
  const [server, browser] = await Promise.all([
    serve("run", join(dir, "boats.yaml"), "--paused"),
    launch(),
  ]);
  t.after(() => Promise.all([server.stop(), browser.close()]));
  const view = await View.open(
    browser,
    `${server.url}#look=5000,5000,40000&flip=layer:coverage&flip=layer:contacts`,
    { timezoneId: "America/Los_Angeles" },
  );
  const { page } = view;

  await view.shows("paused", "2025-03-03 22:17:00");
  const date = await page.locator(".tick").getByText("2025-03-04", { exact: true }).boundingBox();
  const track = await page.locator(".timeline .track").boundingBox();
  assert.ok(
    track.x + track.width + date.width / 2 <= page.viewportSize().width,
    "a date at the end of the timeline has room",
  );
  for (const [typed, shown] of [
    ["1:00", "04 01:00:00"],
    ["23:00:05.5", "03 23:00:05.5"],
    ["90 min", "03 23:47:00"],
    ["2025-03-04 02:00", "04 02:00:00"],
  ]) {
    await view.enter("Go to", typed);
    await view.shows("paused", `2025-03-${shown}`);
  }
  await view.address("time=3h43m");
  await view.enter("Go to", "12:00");
  await page.getByRole("alert").getByText('"2025-03-04 12:00" is not a date in the run').waitFor();
  await view.click("Dismiss");
  await page
    .locator('.lane button[title*="target: Seahorse"]')
    .first()
    .waitFor({ state: "attached" });

  await page.locator(".search input").fill("Seahorse");
  await page.locator(".found li").first().click();
  await page.getByText("On the map from 2025-03-03 22:17:00 to 2025-03-04 02:00:00.").waitFor();
  await redLine(page);
  await photograph(page, "calendar", "body");

  await page.getByText("Colour, size and layers").click();
  await view.choose("Colour", "status");
  await page.locator(".legend .categories").getByText("7 knots & more").waitFor();
  assert.doesNotMatch(
    await page.getByRole("combobox", { name: "Size" }).textContent(),
    /status|side|name/,
  );

  await page.getByText("Filter", { exact: true }).click();
  for (const [attribute, value, shown, passed] of [
    ["status", "adrift", 'status = "adrift"', 2],
    ["name", '""', 'name = ""', 1],
    ["fuel", "4000 g", "fuel = 4000 g", 1],
  ]) {
    await view.choose("Attribute", attribute);
    await (attribute === "fuel"
      ? page.locator(".conditions").getByText("kg")
      : page.locator(`#value-names option[value='${value}']`)
    ).waitFor({ state: "attached" });
    await page.getByLabel("Value", { exact: true }).fill(value);
    await page.keyboard.press("Enter");
    await page.getByText(shown).waitFor();
    await page.getByText(`${passed} of 3 shown`).waitFor();
  }
  await photograph(page, "texts", "body");
  assert.deepEqual(view.errors, []);
});
