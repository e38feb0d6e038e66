// Playing a recorded run, in Chromium.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { launch, photograph, scenarios, serve, simnode, View } from "./harness.js";

test("the folder of a run on two nodes plays elsewhere, without its scenario", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "simnode-web-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const [out, sent] = [join(folder, "out"), join(folder, "sent")];
  const run = [
    "run",
    join(scenarios, "exercise.yaml"),
    "--end",
    "20 min",
    "--nodes",
    "2",
    "--tracks",
    "play",
    "--out",
    out,
    "-o",
    "json",
  ];
  const { digest } = JSON.parse(execFileSync(simnode(), run, { cwd: folder, stdio: "pipe" }));
  mkdirSync(sent);
  for (const name of ["summary.json", "tracks.play"])
    copyFileSync(join(out, name), join(sent, name));
  rmSync(out, { recursive: true });

  const browser = await launch();
  t.after(() => browser.close());
  const server = await serve("view", sent);
  t.after(server.stop);
  const view = await View.open(browser, server.url);
  const { page } = view;
  await view.shows("paused · from a recording");
  await view.drawn();
  assert.deepEqual(await page.getByRole("tab").allTextContents(), [
    "Inspect",
    "Closest pairs",
    "Plots",
    "Results",
  ]);
  await photograph(page, "playing", "body");

  await view.goTo("600 s");
  await view.click("Step back");
  await view.shows("paused", "598 s");
  await page.getByRole("combobox", { name: "Search" }).fill("marl");
  await page.getByRole("option", { name: "Marlin" }).click();
  const card = page.getByRole("article");
  await card.getByText(/from 0 s to 598 s/).waitFor();
  await card.getByRole("definition").filter({ hasText: /^red$/ }).waitFor();
  await photograph(page, "playing-entity", "body");

  await view.choose("Pace", "1 min / s");
  await view.goTo("1180 s");
  await view.click("Play");
  await view.shows("ended");
  await view.tab("Results");
  await page.getByRole("cell", { name: digest }).waitFor();
  assert.deepEqual(view.errors, []);
});
