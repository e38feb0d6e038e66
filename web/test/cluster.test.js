// The overview of a cluster, in Chromium: with real nodes, and with made-up answers of a large one.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { launch, photograph, servePaused, View } from "./harness.js";
import { row, startCluster } from "./nodes.js";

const markup = "<img src=x onerror=alert(1)>";

let browser;
before(async () => {
  browser = await launch();
});
after(() => browser.close());

const sweep = `model: platforms
end: 1 min
templates:
  die: {rules: [{on: start, do: "observe(throw, uniform(0, 1))"}]}
platforms: [{template: die}]
results: {mean_throw: throw.mean}
sweep: {replications: 1000000, outputs: [mean_throw], on_error: skip}
`;

test("the overview follows a sweep, and a job that loses a node", {
  timeout: 240_000,
}, async (t) => {
  const cluster = await startCluster(t, { a: "both", b: "worker", c: "worker" });
  const command = cluster.client("b");
  const viewport = { width: 1440, height: 860 };
  const view = await View.open(browser, cluster.url("b"), { viewport });
  t.after(() => view.page.close());
  const { page } = view;
  await row(view, "Nodes", "alive").nth(2).waitFor();

  writeFileSync(join(cluster.dir, "dice.yaml"), sweep);
  await command("submit", "dice.yaml");
  await command(
    "submit",
    "rescue",
    "--pace=20",
    "--nodes=3",
    "--checkpoint-every=2s",
    `--name=${markup}`,
  );
  await row(view, "Estimates", "mean_throw").getByRole("img").waitFor();
  await row(view, "Queue", "queued behind job-1").getByText(markup).waitFor();
  await row(view, "Nodes", "job-1").nth(2).waitFor();
  if (process.platform === "linux")
    await row(view, "Nodes", /\d\.\d\d of \d+.* MB/)
      .nth(2)
      .waitFor();
  await photograph(page, "cluster-sweep", "body");
  await command("stop", "job-1");

  await row(view, "History", /checkpoint \d+ stored/).waitFor();
  await page.getByText("Its pace of 20 simulated seconds per second.").waitFor();
  await row(view, "Jobs", /job-2.*\d min/).waitFor();
  await cluster.kill("c");
  await row(view, "History", /rolled back to checkpoint \d+, on a, b/).waitFor();
  await row(view, "Nodes", /^c .*lost/).waitFor();
  await page.getByRole("alert").getByText("Node c was lost").waitFor();
  await photograph(page, "cluster-loss", "body");

  await page.getByRole("link", { name: "Open the view" }).click();
  await page.getByRole("alert").getByText("rolled back after a loss").waitFor();
  await command("pause", "job-2");
  await view.tab("Performance");
  const { jobs } = JSON.parse((await command("status", "job-2", "--output=json")).stdout);
  await page.waitForFunction((events) => {
    const shown = document.body.textContent.match(/([\d,]+) in all/);
    return shown && Number(shown[1].replaceAll(",", "")) >= events;
  }, jobs[0].progress.events);
  await photograph(page, "cluster-view", "body");

  await page.getByRole("link", { name: "Cluster", exact: true }).click();
  await command("stop", "job-2");
  await page.getByRole("table", { name: "Results" }).getByText("digest").waitFor();
  await photograph(page, "cluster-job", "body");
  await page.getByRole("link", { name: "job-1", exact: true }).click();
  await row(view, "Results", /0\.\d+ +\[/).waitFor();
  const [download] = await Promise.all([page.waitForEvent("download"), view.click("summary.json")]);
  assert.equal(download.suggestedFilename(), "summary.json");
  await photograph(page, "cluster-results", "body");
  assert.equal(await page.locator("main img").count(), 0);
  assert.deepEqual(view.errors, []);
});

test("the overview pages through 1,000 nodes and a full queue", async (t) => {
  const server = await servePaused("queue-mm1.yaml");
  t.after(server.stop);
  const view = new View(await browser.newPage({ viewport: { width: 1440, height: 860 } }));
  const { page } = view;
  t.after(() => page.close());
  const nodes = Array.from({ length: 1000 }, (_, i) => ({
    name: `n${i}`,
    role: "worker",
    state: "alive",
    workers: 1,
    version: "v1.2.3",
  }));
  const queue = Array.from({ length: 1022 }, (_, i) => ({
    id: `job-${i + 3}`,
    state: "queued",
    place: i + 1,
  }));
  const regions = nodes.map(({ name }) => ({ node: name, busy: name === "n700" ? 0.95 : 0.3 }));
  const jobs = [
    {
      id: "job-1",
      state: "running",
      progress: { load: { measured: true, imbalance: 3.1, regions } },
    },
    {
      id: "job-2",
      state: "running",
      spec: { sweep: true },
      progress: { sweep: { runs: "9", failed: "1" } },
    },
    ...queue,
  ];
  const status = { cluster: "large", node: "n0", leader: "n0", term: "1", jobs };
  const failures = [{ point: 0, replication: 4, error: markup }];
  let mostAsked = 0;
  await page.route("**/simnode.v1.Cluster/Status", (route) => route.fulfill({ json: status }));
  await page.route("**/simnode.v1.Cluster/Nodes", (route) => route.fulfill({ json: { nodes } }));
  await page.route(/\/overview(\?|$)/, (route) => {
    const query = new URL(route.request().url()).searchParams;
    mostAsked = Math.max(mostAsked, query.getAll("node").length);
    const lost = [{ name: markup, role: "worker", time_ms: 1e12 }];
    const trend =
      query.get("job") === "job-2" ? { point: 0, confidence: 0.95, failures } : undefined;
    return route.fulfill({ json: { usage: {}, lost, sweep: trend } });
  });
  await page.goto(server.url);

  await page.getByText("1 lost, 1,000 alive").waitFor();
  await page.getByText("The workers of node n700, which are busy 95 % of the time.").waitFor();
  assert.ok((await row(view, "Nodes", "").first().textContent()).startsWith(markup));
  assert.equal(await page.locator("tbody tr").count(), 2 + 15 + 15);
  await photograph(page, "cluster-large", "body");
  await page.getByLabel("Filter nodes").fill("n999");
  await row(view, "Nodes", "n999").waitFor();
  await page.getByRole("region", { name: "Queue" }).getByRole("button", { name: "Next" }).click();
  await page.getByText("16–30 of 1,022").waitFor();
  await page.getByRole("link", { name: "job-2", exact: true }).click();
  await row(view, "Failed runs", markup).waitFor();
  assert.equal(mostAsked, 15);

  await page.route("**/simnode.v1.Cluster/Status", (route) => route.abort());
  await page.getByRole("alert").getByText("The figures below are out of date").waitFor();
  assert.equal(await page.locator("main img").count(), 0);
  assert.deepEqual(view.errors, []);
});
