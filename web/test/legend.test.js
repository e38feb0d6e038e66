// The names and shapes in the legend, in Chromium.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { launch, photograph, serve, View } from "./harness.js";

const scenario = `model: platforms
end: 1 h
sides: [volunteer_fire_brigade_of_the_north, public]
templates:
  advanced_life_support_ambulance:
    side: volunteer_fire_brigade_of_the_north
    parts: {move: {is: mover, speed: 10 m/s}}
    rules: [{at: 10 s, do: "move.go(point(1 km, 0 m))"}]
  hospital: {side: public}
platforms:
  - {template: advanced_life_support_ambulance, at: [0 m, 0 m]}
  - {template: advanced_life_support_ambulance, at: [1 km, 0 m]}
  - {template: hospital, at: [2 km, 1 km]}
`;

/** brokenWords returns the words of an element that stand on several lines. */
function brokenWords(element) {
  const broken = [];
  const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  for (let text = texts.nextNode(); text; text = texts.nextNode()) {
    for (const word of text.data.matchAll(/\w+/g)) {
      const range = new Range();
      range.setStart(text, word.index);
      range.setEnd(text, word.index + word[0].length);
      if (range.getClientRects().length > 1) broken.push(word[0]);
    }
  }
  return broken;
}

test("the legend keeps names whole, and shows the shape of what has stopped", async (t) => {
  const scratch = mkdtempSync(join(tmpdir(), "simnode-web-"));
  const file = join(scratch, "town.yaml");
  writeFileSync(file, scenario);
  const [server, browser] = await Promise.all([serve("run", file, "--paused"), launch()]);
  t.after(async () => {
    await Promise.all([server.stop(), browser.close()]);
    rmSync(scratch, { recursive: true });
  });
  const view = await View.open(browser, server.url);
  await view.goTo("00:00:20");
  await view.drawn();
  const legend = view.page.locator(".legend");
  await legend.getByText("when stopped").waitFor(); // only once: the hospital never moves
  await photograph(view.page, "legend", "body");

  const shapeIn = (selector) =>
    legend.locator(`${selector} polygon`).first().getAttribute("points");
  assert.notEqual(await shapeIn(".stopped"), await shapeIn(".check"));
  assert.deepEqual(await legend.evaluate(brokenWords), []);
  assert.ok(await legend.evaluate((e) => e.scrollWidth <= e.clientWidth));
  assert.deepEqual(view.errors, []);
});
