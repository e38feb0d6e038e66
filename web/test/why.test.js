// The tab Events, in Chromium. With SCREENSHOTS set to a directory, it leaves a picture of each panel there.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { launch, photograph, servePaused, View } from "./harness.js";

test("rows fold where they repeat, alone or in whole cycles", async () => {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL("../src/why/fold.ts", import.meta.url))],
    write: false,
  });
  const { fold } = await import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);
  const text = ({ rows, period }) =>
    period ? `(${rows.map((row) => row.log).join("")})` : rows[0].log;
  for (const want of ["", "aaa", "a(aaa)b", "xab(abab)ay", "abc(abc)d(ddd)"]) {
    const rows = [...want.replace(/[()]/g, "")].map((line) => ({ log: [line], did: [] }));
    assert.equal(fold(rows).map(text).join(""), want);
  }
});

test("the page tells why the grid sheds load", async (t) => {
  const server = await servePaused("grid-fault.yaml");
  t.after(server.stop);
  const browser = await launch();
  t.after(() => browser.close());
  const view = await View.open(browser, server.url, { viewport: { width: 1280, height: 960 } });
  const { page } = view;
  const why = (within) => within.getByRole("button", { name: "Why?" }).first().click();
  const chain = async () => {
    await page.getByText("The scenario scheduled that").waitFor();
    return page
      .getByRole("list", { name: "Causes" })
      .getByTitle("Go to just after")
      .allTextContents();
  };
  const times = ["5.23 s", "5.2 s", "5.08 s", "5 s"];

  // The table folds repeats, and filters.
  await view.click("Find out why something happened");
  await view.click("Run to the end");
  const table = page.getByRole("table", { name: "Events" });
  await table.waitFor();
  await photograph(page, "table");
  const folded = await table.locator("tr").count();
  await table.getByTitle("Unfold").first().click();
  await table
    .locator("tr")
    .nth(folded + 1)
    .waitFor();
  await view.enter("Text", "SHED");
  await page.getByText(/^\d events from/).waitFor();
  await why(table);
  assert.deepEqual(await chain(), times);
  await page.getByText("What it did").first().click();
  await page.getByText("Shedding false → true").waitFor();
  assert.equal(await page.locator(".sequence .message[d]").count(), 2);
  await photograph(page, "chain");
  await view.address("why=");
  await page.reload();
  assert.deepEqual(await chain(), times);

  // Lanes and the sequence chart lead back to causes.
  await view.click("the states");
  const opened = page.getByRole("button", { name: "Status.Open: true from 5.08 s" });
  assert.equal(await opened.evaluate((span) => span.style.left), "50.8%");
  await photograph(page, "states");
  await opened.click();
  assert.deepEqual(await chain(), times.slice(2));
  await view.click("All events");
  await view.click("Sequence");
  const shed = page
    .getByRole("figure", { name: "Sequence chart" })
    .getByRole("button", { name: "shed", exact: true })
    .first();
  await shed.scrollIntoViewIfNeeded();
  await photograph(page, "sequence");
  await shed.click();

  // An entity's card steps along its events, and explains those that are pending or past.
  await view.click("5 s");
  const last = page.getByRole("status", { name: "Last event" });
  await last.getByTitle("Inspect entity").click();
  await why(page.getByRole("list", { name: "Pending events" }));
  assert.deepEqual(await chain(), times.slice(3));
  await view.tab("Inspect");
  await view.click("Its next event");
  await view.shows("paused", "5.08 s");
  const history = page.getByRole("list", { name: "Last events" });
  await history.getByText("Open true").waitFor();
  await photograph(page, "history");
  await why(history);
  assert.deepEqual(await chain(), times.slice(2));

  await view.tab("Breakpoints");
  await view.enter("Log line", "2 islands");
  await page.getByText('logs "2 islands"').waitFor();
  await view.click("Play");
  await view.shows("paused", "5.2 s");
  await why(last);
  assert.deepEqual(await chain(), times.slice(1));
  assert.deepEqual(view.errors, []);
});
