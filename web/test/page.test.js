// The page in Chromium, against the program in $SIMNODE. Every test waits for conditions only.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { fetchAsUser, launch, scenarios, serve, servePaused, simnode, token, View, weight } from "./harness.js";

const fewFlights = ["--set", "params.traffic=0.03", "--set", "params.radars=2"];
const scratch = mkdtempSync(join(tmpdir(), "simnode-web-"));
let browser;

before(async () => (browser = await launch()));
after(async () => {
  await browser?.close();
  rmSync(scratch, { recursive: true, force: true });
});

/** open shows a server until the end of the test, which fails if the browser has complained. */
async function open(t, server, hash = "", options = {}) {
  t.after(server.stop);
  const view = await View.open(browser, server.url + hash, options);
  t.after(async () => {
    await view.page.close();
    assert.deepEqual(view.errors, []);
  });
  return view;
}

function run(...args) {
  return JSON.parse(execFileSync(simnode(), ["run", ...args, "-o", "json"], { cwd: scratch, stdio: "pipe" }));
}

/** ask makes a call of the view as any client would. */
async function ask(view, call) {
  const url = new URL(await view.address("run="));
  return (await fetchAsUser(new URL(`jobs/${new URLSearchParams(url.hash.slice(1)).get("run")}/view/${call}`, url))).json();
}

async function summaryOf(directory) {
  for (let tries = 0; ; tries++) {
    try {
      return JSON.parse(readFileSync(join(directory, "summary.json"), "utf8"));
    } catch (error) {
      if (tries > 2400) throw error;
      await sleep(50);
    }
  }
}

test("the page weighs less than 1 MB, and less than 3 MB with all that it loads on demand", () => {
  assert.ok(weight() < 1e6, `${weight()} bytes`);
  assert.ok(weight() < weight(true) && weight(true) < 3e6, `${weight(true)} bytes in all`);
});

test("a run that is paused, stepped, taken back and broken ends as an undisturbed one", async (t) => {
  const settings = [...fewFlights, "--regions", "3", "--end", "3h"];
  const view = await open(t, await servePaused("airspace-us.yaml", ...settings, "--out", join(scratch, "steered")));
  const { page } = view;
  await view.shows("paused", "00:00:00");
  await view.choose("Pace", "real time");
  await view.click("Play");
  await view.shows("running");
  await view.click("Pause");
  await view.shows("paused");

  await view.goTo("01:00:00");
  await view.choose("Step", "10 min");
  await view.click("Step forwards");
  await view.shows("paused", "01:10:00");
  // Space plays after a click on a button, and what is typed after G replaces the old time.
  await page.keyboard.press("Space");
  await view.shows("running");
  await page.keyboard.press("Space");
  await view.shows("paused");
  await page.keyboard.press("g");
  await page.keyboard.type("1:20\n");
  await view.shows("paused", "01:20:00");
  await view.click("Step back");
  await view.shows("paused · replay", "01:10:00");

  await view.choose("Step", "one event");
  await view.click("Step forwards");
  await page.getByRole("status", { name: "Last event" }).waitFor();
  await view.address(`select=${(await ask(view, "state")).last.entity}`);

  await view.tab("Breakpoints");
  await view.choose("Event", "arrive");
  await view.click("Add breakpoint");
  await page.getByRole("button", { name: "Remove breakpoint 1" }).waitFor();
  await view.choose("Pace", "full speed");
  await view.click("Play");
  await page.getByRole("status", { name: "Last event" }).filter({ hasText: /Breakpoint 1.*After arrive/ }).waitFor();
  await view.tab("Inspect");
  await page.getByRole("list", { name: "Last events" }).getByText("arrive", { exact: true }).waitFor();

  await page.getByTitle("flights at 00:00:00").first().waitFor();
  await page.getByRole("slider", { name: "Timeline" }).press("[");
  await page.getByRole("status", { name: "Last event" }).waitFor({ state: "detached" });
  await view.shows("paused · replay");

  await view.tab("Breakpoints");
  await view.click("Remove breakpoint 1");
  await view.tab("Performance");
  await page.getByRole("table", { name: "Load by region" }).getByRole("row").nth(3).waitFor();
  await view.click("Play");
  await view.shows("ended", "03:00:00");
  const { digest } = run(join(scenarios, "airspace-us.yaml"), ...settings);
  assert.ok(digest);
  assert.equal((await summaryOf(join(scratch, "steered"))).digest, digest);
});

test("the closest aircraft at 14:00 and what they are about to do can be found, and shared", async (t) => {
  const server = await servePaused("airspace-us.yaml", ...fewFlights, "--regions", "1", "--end", "15h");
  const view = await open(t, server);
  await view.click("Find which two are closest");
  await view.enter("At time", "14:00");
  await view.page.getByRole("heading", { name: "Closest at 14:00:00" }).waitFor();
  await view.page.getByRole("list", { name: "Closest pairs" }).getByRole("button").first().press("Enter");

  const [{ a, b }] = (await ask(view, "closest?kind=aircraft")).pairs;
  const showsBoth = async ({ page }) => {
    for (const { id } of [a, b]) {
      const card = page.getByRole("article").filter({ hasText: id });
      await card.getByRole("list", { name: "Pending events" }).getByText("arrive").waitFor();
    }
  };
  await showsBoth(view);

  await view.click("Dark theme");
  const { hash } = new URL(await view.address("theme=dark"));
  assert.match(hash, new RegExp(`time=14h&look=.*&select=${a.id},${b.id}&tab=closest`));
  await view.goTo("14:30:00");
  await view.page.close();
  const other = await open(t, server, hash);
  await other.shows("paused", "14:00:00");
  await showsBoth(other);
  await other.page.getByRole("button", { name: "Light theme" }).waitFor();
  await other.choose("Distance", "in space");
  await other.page.getByRole("list", { name: "Closest pairs" }).getByText(/\d k?m in space/).first().waitFor();
  await other.address("in=space");

  // A link does not interrupt a run that goes on.
  await other.choose("Pace", "real time");
  await other.click("Play");
  await other.shows("running");
  await other.page.waitForFunction(() => !location.hash.includes("time="));
  await other.page.evaluate((hash) => (location.hash = hash), hash);
  await other.click("Pause and go there");
  await other.shows("paused", "14:00:00");
});

test("entities are selected by search, keyboard and pointer", async (t) => {
  const view = await open(t, await servePaused("queue-network.yaml"));
  const { page } = view;
  await view.goTo("0d 06:00:00");
  await view.drawn();
  await page.keyboard.press("Escape");
  await page.keyboard.press("/");
  await page.keyboard.type("repair");
  await page.getByRole("option", { name: "repair station" }).waitFor();
  await page.keyboard.press("Enter");
  await page.getByRole("article", { name: "repair" }).getByText("queue_length").first().waitFor();
  await page.getByRole("figure", { name: /^History of/ }).waitFor();

  // The address holds where following has led.
  await view.click("Follow");
  await view.address("follow=");
  await page.keyboard.press("Escape");
  await view.address("look=");
  await page.keyboard.press("f");
  await page.getByText("Ask the run").waitFor();
  await page.keyboard.press("m");
  await page.keyboard.press("Enter");
  await page.getByRole("article").waitFor();

  const { x, y, width, height } = await page.getByRole("application").boundingBox();
  await page.keyboard.down("Shift");
  await page.mouse.move(x + width - 2, y + height - 2);
  await page.mouse.down();
  await page.mouse.move(x + 2, y + 2, { steps: 2 });
  await page.mouse.up();
  await page.keyboard.up("Shift");
  await page.getByRole("heading", { name: "4 selected" }).waitFor();

  await page.keyboard.press("?");
  await page.getByRole("dialog", { name: "Help" }).waitFor();
});

test("every example draws something", async (t) => {
  const examples = readdirSync(scenarios).filter((name) => name.endsWith(".yaml"));
  assert.ok(examples.length >= 10);
  for (const example of examples) {
    await t.test(example, async (t) => {
      const view = await open(t, await servePaused(example));
      await view.shows("paused");
      if (example === "vicsek.yaml") await view.goTo("1 s"); // the first events create a swarm's agents
      await view.drawn();
    });
  }
});

test("very many entities are a density until the map is zoomed in", async (t) => {
  const view = await open(t, await servePaused("phold.yaml", "--set", "params.entities=160000"));
  await view.page.getByText("Entities in a cell").waitFor();
  await view.drawn();
  await view.click("Zoom in");
  await view.click("Zoom in");
  await view.page.getByText("Entities in a cell").waitFor({ state: "detached" });
  await view.drawn();
});

test("stored runs are chosen, compared and replayed", async (t) => {
  const directories = ["1", "2"].map((seed) => join(scratch, `seed-${seed}`));
  directories.forEach((data, i) => run(join(scenarios, "airspace-us.yaml"), ...fewFlights, "--end", "2h", "--seed", String(i + 1), "--data", data));
  const view = await open(t, await serve("view", ...directories), "#tab=plots");
  const { page } = view;
  await view.shows("ended", "02:00:00");
  await page.getByRole("checkbox", { name: "Compare with" }).check();
  await page.getByRole("figure", { name: "Aircraft in the air" }).getByText("Aircraft in the air (").nth(1).waitFor();
  await view.click("Draw the model's pictures");
  await page.waitForFunction(() => document.querySelector('figure img[src^="blob:"]')?.naturalWidth > 0);
  await page.getByTitle("Enlarge").first().click();
  await page.getByRole("dialog").waitFor();
  await page.keyboard.press("Escape");
  await page.getByRole("dialog").waitFor({ state: "hidden" });

  const chooser = page.getByRole("combobox", { name: "Run", exact: true });
  await chooser.selectOption({ index: 1 });
  await view.address(`run=${await chooser.inputValue()}`);
  assert.equal((await ask(view, "about")).seed, "2");
  await view.click("Replay");
  await page.waitForFunction(() => document.querySelector('[aria-label="Pace"]').value !== "0");
});

test("hostile text stays text, mistakes are told, a narrow screen is enough, and a lost server is noticed", async (t) => {
  const title = `<img src=x onerror=alert(1)><script>alert(2)</script>`;
  const file = join(scratch, "hostile.yaml");
  writeFileSync(file, `model: phold\ntitle: ${JSON.stringify(title)}\nend: 5 s\nparams:\n  entities: 100\n`);
  const server = await serve("run", file, "--paused");
  const view = await open(t, server, "#look=1,NaN&select=x,,-1&tab=none&layers=%ff&plot=constructor&done=1e99", { viewport: { width: 360, height: 640 } });
  const { page } = view;
  await view.drawn();
  assert.equal(await page.getByRole("heading", { level: 1 }).textContent(), title);
  await view.enter("Go to", "<b>noon</b>");
  await page.getByRole("alert").filter({ hasText: "<b>noon</b>" }).waitFor();
  assert.equal(await page.locator("body img[src=x], body script, [role=alert] b").count(), 0);
  for (const tab of await page.getByRole("tab").all()) {
    await tab.click();
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  }
  await server.stop();
  await page.getByRole("alert").filter({ hasText: "is not responding" }).waitFor();
});

test("a failure of the run is told once", async (t) => {
  const view = await open(t, await servePaused("queue-mm1.yaml"));
  await view.shows("paused");
  const state = { ...(await ask(view, "state")), phase: "ended", failure: "out of luck", problem: "out of luck" };
  await view.page.route(/\/view\/state$/, (route) => route.fulfill({ json: state }));
  await view.shows("failed");
  assert.deepEqual(await view.page.getByRole("alert").allTextContents(), ["The run has failed: out of luck"]);
  await view.page.unrouteAll({ behavior: "ignoreErrors" });
});

test("a token is asked for, taken out of the address, and told to be too weak", async (t) => {
  const server = await servePaused("queue-mm1.yaml");
  const view = await open(t, server);
  const { page } = view;
  await view.shows("paused");
  // The browser stands in for a node that has one token, with the role read.
  await page.route(/\/view\/|\/Status$/, (route) => {
    if (route.request().headers().authorization !== "Bearer a+b/c=") return route.fulfill({ status: 401, body: "no token" });
    const headers = { ...route.request().headers(), authorization: `Bearer ${token}` };
    return route.request().url().endsWith("/control") ? route.fulfill({ status: 403, body: "needs operate" }) : route.continue({ headers });
  });
  await page.getByLabel("Token").fill("wrong");
  await view.click("Sign in");
  await page.getByText("was not accepted").waitFor();

  await page.evaluate(() => (location.hash = "token=a+b/c="));
  await view.shows("paused");
  assert.doesNotMatch(await view.address("run="), /token/);
  await page.reload();
  await view.click("Play");
  await page.getByRole("alert").filter({ hasText: "watch this run but not control it" }).waitFor();
  await page.unrouteAll({ behavior: "ignoreErrors" });
});
