// What the overview of a cluster shows after resumes, faults and a revoked token, with real nodes.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { launch, photograph, simnode, View } from "./harness.js";
import { row, startCluster, tokenOf, until } from "./nodes.js";

const limit = { timeout: 240_000 };

let browser;
before(async () => {
  browser = await launch();
});
after(() => browser.close());

async function open(t, url) {
  const view = await View.open(browser, url, { viewport: { width: 1280, height: 800 } });
  t.after(() => view.page.close());
  return view;
}

/** submit submits a run with so many counters that its results are longer than the window. */
function submit(cluster, ...flags) {
  const counts = Array.from({ length: 40 }, (_, i) => `count(calls_${i})`).join("; ");
  const scenario = `model: platforms
end: 10 h
templates: {desk: {rules: [{rate: 5/h, do: "${counts}"}]}}
platforms: [{template: desk}]
`;
  writeFileSync(join(cluster.dir, "helpdesk.yaml"), scenario);
  return cluster.client("a")("submit", "helpdesk.yaml", ...flags);
}

test("the results follow a job that is resumed to a later end", limit, async (t) => {
  const cluster = await startCluster(t, { a: "both" });
  const command = cluster.client("a");
  const digest = async () => JSON.parse((await command("watch", "--output=json")).stdout).digest;
  await submit(cluster);
  const first = await digest();
  const { page } = await open(t, cluster.url("a"));
  const details = page.getByRole("region", { name: "Details of job-1" });
  await details.getByText(first).waitFor();

  // The page must not see the job run, as when the job ends again between two of its polls.
  let release;
  const released = new Promise((resolve) => {
    release = resolve;
  });
  await page.route("**/Status", (route) => released.then(() => route.continue()));
  await command("resume", "job-1", "--end=20h");
  const second = await digest();
  assert.notEqual(second, first);
  release();
  await details.getByText("of 20:00:00").waitFor();
  assert.equal(await details.getByText(first).count(), 0);
  await details.getByText(second).waitFor();
});

for (const role of ["both", "worker"]) {
  test(`a restarted node still lists a lost node of role ${role}`, limit, async (t) => {
    const cluster = await startCluster(t, { a: "both", b: role, c: role });
    const view = await open(t, cluster.url("b"));
    const alert = view.page.getByRole("alert");
    await row(view, "Nodes", "alive").nth(2).waitFor();
    await cluster.kill("c");
    await until(t, async () => /^c +suspect/m.test((await cluster.client("a")("nodes")).stdout));
    await cluster.kill("b");
    await alert.getByText("The figures below are out of date").waitFor();
    cluster.start("b");
    await alert.getByText("The figures below are out of date").waitFor({ state: "detached" });
    await until(t, () => cluster.isReady("b"));

    await photograph(view.page, `overview-lost-${role}`, "body");
    const { stdout, stderr } = await cluster.client("b")("nodes");
    assert.match(stdout, /^c +suspect/m);
    assert.match(stderr, /not responding: .*c\n/);
    await alert.getByText(/Node c was lost at \d/).waitFor();
    await row(view, "Nodes", new RegExp(`^c ${role}lost`)).waitFor();

    cluster.start("c");
    await row(view, "Nodes", "alive").nth(2).waitFor();
    await alert.getByText("Node c").waitFor({ state: "detached" });
    assert.deepEqual(view.errors, []);
  });
}

test("a node that restarts alone lists the members that it has not heard", limit, async (t) => {
  const cluster = await startCluster(t, { a: "both", b: "both", c: "both" });
  await Promise.all(cluster.names.map((name) => cluster.kill(name)));
  cluster.start("b");
  const nodes = () => cluster.client("b")("nodes");
  await until(t, () => nodes().catch(() => false));
  assert.match((await nodes()).stdout, /^a +suspect.*\nb .*\nc +suspect/m);
  const view = await open(t, cluster.url("b"));
  await view.page.getByRole("alert").getByText("2 nodes were lost").waitFor();
  await row(view, "Nodes", /^c lost/).waitFor();
  await photograph(view.page, "overview-alone", "body");
});

test("the error of a failed download is in view", limit, async (t) => {
  const cluster = await startCluster(t, { a: "both" });
  await submit(cluster, "--watch");
  const view = await open(t, cluster.url("a"));
  const details = view.page.getByRole("region", { name: "Details of job-1" });
  const file = details.getByRole("button", { name: "summary.json" });
  // The worst place for the button is the window's lower edge.
  await file.evaluate((button) => button.scrollIntoView({ block: "end" }));
  await cluster.kill("a");
  await file.click();

  const error = details.getByText("The server is not responding.");
  const { y, height } = await error.boundingBox();
  await photograph(view.page, "overview-download", "body");
  assert.ok(y >= 0 && y + height <= 801, `the error is at ${y}`);
  assert.match(await error.textContent(), /summary\.json/);

  cluster.start("a");
  await until(t, () => cluster.isReady("a"));
  await Promise.all([view.page.waitForEvent("download"), file.click()]);
  assert.equal(await error.count(), 0);
});

test("no time left is shown without a majority", limit, async (t) => {
  const cluster = await startCluster(t, { a: "both", b: "coordinator", c: "coordinator" });
  const command = cluster.client("a");
  const status = async () => JSON.parse((await command("status", "--output=json")).stdout);
  await submit(cluster, "--pace=10", "--nodes=1");
  const view = await open(t, cluster.url("a"));
  const timeLeft = row(view, "Jobs", "job-1").getByRole("cell").nth(4);
  await timeLeft.getByText(/\d/).waitFor();
  await until(t, async () => (await status()).jobs[0].predicted);

  await Promise.all([cluster.kill("b"), cluster.kill("c")]);
  await view.page.getByRole("alert").getByText("The cluster has no coordinator.").waitFor();
  await photograph(view.page, "overview-minority", "body");
  assert.equal(await timeLeft.textContent(), "");
  assert.equal((await status()).jobs[0].predicted, undefined);

  cluster.start("b");
  await timeLeft.getByText(/\d/).waitFor();
});

for (const place of ["overview", "run"]) {
  test(`a revoked token leaves nothing of the ${place} on the sign-in page`, limit, async (t) => {
    const cluster = await startCluster(t, { a: "both" });
    await submit(cluster, "--watch");
    await submit(cluster, "--pace=1");
    const view = await open(t, cluster.url("a"));
    const { page } = view;
    await row(view, "Jobs", /job-2.*running/).waitFor();
    if (place === "run") {
      await page.getByRole("link", { name: "Open the view" }).click();
      await page.getByRole("timer").waitFor();
    }

    cluster.admit("bob");
    await page.getByText("The last token was not accepted.").waitFor();
    await photograph(page, `overview-revoked-${place}`, "body");
    assert.doesNotMatch(await page.locator("body").textContent(), /job-|alice|helpdesk/);
    assert.equal(await page.title(), "simnode");

    await page.getByLabel("Token").fill(tokenOf("bob"));
    await view.click("Sign in");
    await page.getByText("alice").first().waitFor({ state: "attached" });
  });
}

const shop = `model: platforms
end: 8 h
params: {tills: 1}
templates:
  shop:
    parts: {till: {is: resource, capacity: params.tills}}
    rules: [{rate: 50/h, do: "spawn(customer)"}]
  customer:
    parts: {turn: {is: ticket, for: till}}
    process: wait(turn.request(hold=exponential(2 min))); remove()
platforms: [{template: shop}]
results:
  mean_wait: shop.till.wait.mean in min
  wages: params.tills * 160
  busy: shop.till.busy.mean / params.tills in %
titles: {wages: {better: lower}}
sweep: {table: tills.csv, replications: 10, baseline: Today}
`;

/** cellsOf returns the words in each cell of a table of decision, apart from its warnings. */
function cellsOf(page) {
  return page
    .locator(".decision tr:not(.warned) :is(th, td)")
    .evaluateAll((cells) => cells.map((cell) => cell.textContent.trim().split(/\s+/).join(" ")));
}

test("a finished sweep shows the table of its report", limit, async (t) => {
  const cluster = await startCluster(t, { a: "both" });
  const markup = "<img src=x>";
  writeFileSync(join(cluster.dir, "shop.yaml"), shop);
  writeFileSync(join(cluster.dir, "tills.csv"), `name,tills\nOne,1\nToday,2\n${markup},3\n,20\n`);
  await cluster.client("a")("submit", "shop.yaml", "--watch", "--out=out");
  const view = await open(t, `${cluster.url("a")}&overview=job-1`);
  const { page } = view;
  await row(view, "Results", markup).waitFor();
  const report = await browser.newPage();
  t.after(() => report.close());
  await report.goto(pathToFileURL(join(cluster.dir, "out", "report.html")).href);
  const cells = await cellsOf(page);
  assert.deepEqual(cells, await cellsOf(report));
  assert.deepEqual(
    cells.filter((_, i) => i % 4 === 0),
    ["Alternative", "One", "Today baseline", markup, "tills = 20"],
  );
  assert.equal(cells[1], "Mean wait (min) lower is better");
  assert.equal(cells[6], "160 best lower -160");
  const lead = await page.locator(".decision .lead").innerText();
  assert.match(lead, /^“tills = 20” is the best in Mean wait/);
  assert.equal(lead, await report.locator(".lead").innerText());
  await report.setViewportSize({ width: 390, height: 660 });
  const { y, height } = await report.locator(".lead").boundingBox();
  assert.ok(y + height <= 660);
  const warned = page.locator(".decision tbody", { hasText: "Warning:" });
  assert.equal(await warned.first().getByRole("rowheader").innerText(), "One");
  assert.equal(await page.locator("main img").count(), 0);

  await page.setViewportSize({ width: 390, height: 800 });
  const pane = page.locator("main.overview");
  assert.ok(await pane.evaluate((main) => main.scrollWidth <= main.clientWidth));
  assert.deepEqual(view.errors, []);
});

test("sweeps show all their columns, and shares in percent while they run", limit, async (t) => {
  const cluster = await startCluster(t, { a: "both" });
  const model = shop.split("results:")[0].replace("tills: 1", "tills: 2");
  const submitWith = (results, sweep, ...flags) => {
    const scenario = `${model}results: {${results.join(", ")}}\nsweep: {${sweep}}\n`;
    writeFileSync(join(cluster.dir, "shop.yaml"), scenario);
    return cluster.client("a")("submit", "shop.yaml", ...flags);
  };
  for (const [i, count] of [4, 12].entries()) {
    const cost = (_, n) => `yearly_cost_of_waiting_${n}: shop.till.wait.sum / 1 s * 40`;
    const sweep = "vary: {params.tills: [2, 3]}, replications: 4, baseline: 0";
    await submitWith(Array.from({ length: count }, cost), sweep, "--watch", `--out=out${i}`);
    const view = await open(t, `${cluster.url("a")}&overview=job-${i + 1}`);
    await row(view, "Results", "tills = 3").waitFor();
    await photograph(view.page, `overview-answers-${count}`, "body");
    const table = view.page.locator(".decision .scrolling");
    assert.equal(await table.locator("tbody:first-of-type td[data-answer]").count(), count);
    // The width of the list of nodes depends on the machine.
    for (const each of [table, view.page.locator('[aria-label="Jobs"] .scrolling')]) {
      assert.ok(await each.evaluate((pane) => pane.scrollWidth <= pane.clientWidth));
    }
  }

  await submitWith(["calm: shop.till.wait.mean < 4 min"], "replications: 1000000");
  const view = await open(t, `${cluster.url("a")}&overview=job-3`);
  await row(view, "Estimates", /calm.*\d\d(\.\d+)? % \[/i).waitFor();
});

test("the command that the report of a job advises works", limit, async (t) => {
  const cluster = await startCluster(t, { a: "both" });
  await submit(cluster, "--name=night", "--end=1h", "--watch", "--out=out");
  const report = readFileSync(join(cluster.dir, "out", "report.html"), "utf8");
  const [, advised] = report.match(/run <code>simnode (.*?)<\/code>/);
  assert.equal(advised, "sweep helpdesk.yaml --end 1h");
  const { stdout } = await promisify(execFile)(simnode(), advised.split(" "), { cwd: cluster.dir });
  assert.match(stdout, /30 runs/);
});
