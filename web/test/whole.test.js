// The view leaves out nothing that the run knows: no stretch of time, position, column or name.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { launch, photograph, servePaused, View } from "./harness.js";

let browser;
before(async () => {
  browser = await launch();
});
after(() => browser.close());

async function open(t, hash, ...run) {
  const server = await servePaused(...run);
  t.after(server.stop);
  const view = await View.open(browser, server.url + hash, {
    viewport: { width: 1280, height: 800 },
  });
  t.after(() => view.page.close());
  return { view, page: view.page };
}

/** cutOff lists the texts of the elements that are cut short, or reach beyond the panel's sides. */
function cutOff(elements) {
  return elements.evaluateAll((all) => {
    const panel = document.querySelector('[role="tabpanel"]').getBoundingClientRect();
    const isCut = (element) => {
      const { left, right } = element.getBoundingClientRect();
      return element.scrollWidth > element.clientWidth || left < panel.left || right > panel.right;
    };
    return all.length ? all.filter(isCut).map((element) => element.textContent) : ["none found"];
  });
}

test("a Go model's card has a position, and Play goes on from an earlier time", async (t) => {
  const { view, page } = await open(t, "#time=6h&select=radar+ATL", "airspace-us.yaml");
  const position = page.locator(".section", { hasText: "Position" });
  assert.match(await position.textContent(), /latitude33\.6\d+ deglongitude-84\.4\d+ deg/);
  await photograph(page, "position", "body");

  await view.goTo("00:01:00");
  const answered = page.waitForResponse(async (response) => {
    if (!response.url().endsWith("/state")) return false;
    return (await response.json()).phase === "running";
  });
  await view.click("Play");
  const { replay, now } = await (await answered).json();
  assert.ok(replay && now.s < 6 * 3600, `it plays on from ${now.text}`);
});

test("a history, a sequence chart and a comparison are whole", async (t) => {
  const { view, page } = await open(t, "#time=20d&select=3", "dispatch.yaml");
  await page.getByText(/The last 200 of [\d,]+ events since/).waitFor();
  await view.click("Look from the start");
  await page.getByText(/^[\d,]+ events since/).waitFor();
  const plot = page.getByRole("figure", { name: /^History of/ });
  await plot.locator(".u-over").hover({ position: { x: 1, y: 20 } });
  await plot.getByText("2025-03-03").waitFor();
  await photograph(page, "history", "body");

  await view.click("Sequence");
  await page.locator(".sequence").getByText("ambulance.move.steer").first().waitFor();
  assert.deepEqual(await cutOff(page.locator(".sequence :is(.named, .heads b)")), []);
  await photograph(page, "sequence", "body");

  await view.enter("Go to", "end");
  await view.shows("ended");
  await view.tab("Results");
  await page.getByRole("textbox", { name: "basic" }).fill("5");
  await view.click("Run again");
  const results = page.getByRole("table", { name: "Results" });
  await results.getByRole("cell", { name: "differs" }).waitFor();
  assert.deepEqual(await cutOff(results.locator("th, td")), []);
  await photograph(page, "comparison", "body");
  assert.deepEqual(view.errors, []);
});
