// The panel of federates, in Chromium.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fetchAsUser, launch, serve, View } from "./harness.js";

test("federates are listed as text, and follow the federation", async (t) => {
  const server = await serve("run", "cartpole", "--participant", "bridge,silence=none");
  t.after(server.stop);
  const browser = await launch();
  t.after(() => browser.close());
  const show = async (...federates) => {
    const response = await fetchAsUser(`${server.url}jobs/job-1/exchange`, {
      method: "POST",
      body: JSON.stringify({ participant: "bridge", federates }),
    });
    assert.equal(response.status, 200, await response.text());
  };
  const hostile = `<img src=x onerror="alert(1)">${"W".repeat(90)}`;
  const own = {
    name: "simnode",
    type: "cartpole",
    regulating: true,
    constrained: true,
    time: "4",
    lookahead: "1",
  };
  await show(
    { ...own, request: "advance to 5", waits_for: [hostile] },
    { name: hostile, type: "<b>tank</b>", regulating: true, time: "2", lookahead: "0.5" },
  );

  const view = await View.open(browser, server.url);
  await view.tab("Federates");
  const panel = view.page.getByRole("tabpanel");
  const entries = panel.getByRole("listitem");
  await entries.nth(1).waitFor();
  assert.deepEqual(await entries.first().locator("dd").allTextContents(), [
    "4",
    "1",
    "advance to 5",
    hostile,
  ]);
  assert.deepEqual(await entries.locator("h2").allTextContents(), [
    "simnode ",
    `${hostile} waited for`,
  ]);
  assert.equal(await view.page.locator('img[src="x"], .federates b').count(), 0);
  assert.ok(
    await view.page
      .locator("html, .federates li")
      .evaluateAll((all) => all.every((e) => e.scrollWidth <= e.clientWidth)),
    "a long name must fit",
  );

  await show();
  await panel.getByText("in no federation").waitFor();
  await view.tab("Inspect");
  await view.page.getByRole("tab", { name: "Federates" }).waitFor({ state: "detached" });
  assert.deepEqual(view.errors, []);
});
