// The tab Results, in Chromium.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { launch, photograph, serve, servePaused, token, View } from "./harness.js";

test("a finished run shows its results, and is run again beside itself", async (t) => {
  const browser = await launch();
  t.after(() => browser.close());
  const server = await servePaused("queue-mm1.yaml", "--record", "off");
  t.after(server.stop);
  const view = await View.open(browser, server.url);
  const { page } = view;
  const cells = (table, name) =>
    page
      .getByRole("table", { name: table })
      .getByRole("row")
      .filter({ has: page.getByRole("rowheader", { name, exact: true }) })
      .getByRole("cell");
  const summaryOf = async (job) =>
    JSON.parse(
      (
        await (
          await page.request.post(`${server.url}simnode.v1.Cluster/Results`, {
            data: { job },
            headers: { Authorization: `Bearer ${token}` },
          })
        ).json()
      ).summary,
    );
  await view.click("Play");
  assert.equal(await cells("Results", "digest").textContent(), (await summaryOf("job-1")).digest);

  await view.enter("service", "<b>3</b>");
  await page
    .getByRole("alert")
    .filter({ hasText: /--set.*params.service.*<b>3<\/b>/ })
    .waitFor();
  await photograph(page, "results-parameters");
  await view.enter("service", "0.5 s");
  await cells("Results", "digest").getByText("differs").waitFor();
  assert.deepEqual(await cells("Changed parameters", "service").allTextContents(), [
    "1 s",
    "0.5 s",
  ]);
  const [a, b] = (await Promise.all(["job-1", "job-2"].map(summaryOf))).map(
    ({ results }) => results.wait_s,
  );
  assert.deepEqual(
    (await cells("Results", "Mean wait wait_s").allTextContents()).map(Number.parseFloat),
    [a.toPrecision(6), b.toPrecision(6), (b - a).toPrecision(4)].map(Number),
  );
  assert.match(
    await page.locator("code").last().textContent(),
    / --set 'params.service=0.5 s' --out out\/queue-mm1-job-2$/,
  );
  await photograph(page, "results");

  const [opened] = await Promise.all([page.waitForEvent("popup"), view.click("Open its view")]);
  await new View(opened).shows("ended");
  await opened.getByRole("heading", { name: "Parameters of job-2" }).waitFor();
  await opened.close();
  await view.click("Plot both");
  await page.getByRole("figure").getByText("(job-2").first().waitFor();

  await view.tab("Results");
  await view.enter("end", "50000 d");
  await view.click("Cancel it");
  await page
    .getByRole("combobox", { name: "Beside" })
    .getByText("job-3")
    .waitFor({ state: "detached" });
  await view.enter("end", "1 min"); // before the end of the warm-up
  await page.getByRole("list", { name: "Warnings of job-4" }).waitFor();
  await photograph(page, "results-warnings");

  await view.tab("Plots");
  await page.route(/\/parameters$/, (route) =>
    route.fulfill({ json: { parameters: [], fixed: "it is a cluster job" } }),
  );
  await view.tab("Results");
  await page.getByText("cannot be run again here: it is a cluster job").waitFor();
  assert.equal(await page.getByRole("button", { name: "Run again" }).count(), 0);

  await Promise.all([
    page.waitForRequest(/\/stay$/),
    page.evaluate(() => {
      Object.defineProperty(document, "hidden", { value: true });
      document.dispatchEvent(new Event("visibilitychange"));
    }),
  ]);
  assert.deepEqual(view.errors, []);
});

test("the results of platforms begin with the user's own, and have units", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "simnode-units-"));
  t.after(() => rmSync(dir, { recursive: true }));
  writeFileSync(
    join(dir, "s.yaml"),
    `model: platforms
end: 1 h
templates: {clock: {rules: [{at: 30 min, do: "observe(age, now, label=7)"}]}}
platforms: [{template: clock}]
results: {share: age.max / end in %, median: age.p50 in h}
`,
  );
  const browser = await launch();
  t.after(() => browser.close());
  const server = await serve("run", join(dir, "s.yaml"), "--paused", "--record", "off");
  t.after(server.stop);
  const view = await View.open(browser, server.url);
  await view.click("Play");
  const table = view.page.getByRole("table", { name: "Results" });
  await table.waitFor();
  const rows = (await table.locator("tbody tr").allTextContents()).map((row) =>
    row.replaceAll("\u00a0", " "),
  );
  assert.deepEqual(rows.slice(0, 3), [
    "Shareshare50 %",
    "Medianmedian0.5 h",
    "Age, countage.count1",
  ]);
  assert.ok(rows.includes("Age, 7, meanage.of.7.mean1,800 s (30 min)"), rows.join("\n"));
  await photograph(view.page, "results-units");
  assert.deepEqual(view.errors, []);
});
