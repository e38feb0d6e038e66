// Values that change between events, in Chromium.
import assert from "node:assert/strict";
import { test } from "node:test";
import { launch, photograph, servePaused, View } from "./harness.js";

async function openDispatch(t) {
  const server = await servePaused("dispatch.yaml");
  t.after(server.stop);
  const browser = await launch();
  t.after(() => browser.close());
  const view = await View.open(browser, server.url, { viewport: { width: 1280, height: 800 } });
  await view.tab("Breakpoints");
  await view.page.getByLabel("Condition").fill("move.travelled > 100 m");
  return view;
}

/** heights waits until the history has a line, and returns at how many heights the line lies. */
async function heights(figure) {
  return figure.locator("canvas").evaluate(async (canvas) => {
    await new Promise(requestAnimationFrame);
    const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
    const tops = new Map();
    for (let i = 0; i < data.length; i += 4) {
      const isLine = data[i + 3] > 128 && data[i + 2] - data[i] > 80;
      const x = (i / 4) % canvas.width;
      if (isLine && !tops.has(x)) tops.set(x, Math.floor(i / 4 / canvas.width));
    }
    return new Set(tops.values()).size;
  });
}

test("a breakpoint stops between events, and the history shows the way there", async (t) => {
  const view = await openDispatch(t);
  const { page } = view;
  await view.click("Add breakpoint");
  await page.getByRole("button", { name: "Remove breakpoint 1" }).waitFor();
  await view.choose("Pace", "full speed");
  await view.click("Play");
  const notice = page.getByRole("status", { name: "Last event" });
  await notice.filter({ hasText: /Breakpoint 1.*Became true for .*ambulance/ }).waitFor();
  await view.tab("Inspect");
  await page.getByRole("article").getByText("100 m", { exact: true }).waitFor();
  await photograph(page, "crossing", "body");

  await view.goTo("2025-03-03 01:00:00");
  await view.choose("Field to plot", "move.travelled");
  const figure = page.getByRole("figure", { name: "History of move.travelled" });
  await figure.scrollIntoViewIfNeeded();
  assert.ok((await heights(figure)) > 15, "the line climbs, where steps would have a few heights");
  await photograph(page, "curve", "body");
  assert.deepEqual(view.errors, []);
});

test("a breakpoint on an attribute of another kind is refused", async (t) => {
  const view = await openDispatch(t);
  await view.choose("Kind", "hospital");
  await view.click("Add breakpoint");
  const reason = /hospital has no attribute move.travelled.*set the condition on kind ambulance/;
  await view.page.getByRole("alert").filter({ hasText: reason }).waitFor();
  await view.page.getByText("There are none.").waitFor();
  await photograph(view.page, "refusal", "body");
});
