// The manual: as files, served by simnode docs, and served by the editor.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { edit, launch, serve, simnode, View } from "./harness.js";

const site = mkdtempSync(join(tmpdir(), "simnode manual "));
execFileSync(simnode(), ["docs", "--out", site]);
const browser = await launch();
after(async () => {
  await browser.close();
  rmSync(site, { recursive: true });
});

const file = (name) => pathToFileURL(join(site, name)).href;

async function open(t, url) {
  const view = await View.open(browser, url);
  t.after(async () => {
    await view.page.close();
    assert.deepEqual(view.errors, []);
  });
  return view.page;
}

/** search returns the addresses of the results. */
async function search(page, question) {
  await page.getByRole("searchbox").fill(question);
  await page.getByRole("status").getByText(`“${question}”`).waitFor();
  return page.locator(".results a").evaluateAll((links) => links.map((link) => link.href));
}

test("one search answers a new user's question", async (t) => {
  const page = await open(t, file("index.html"));
  for (const [question, answer] of Object.entries({
    "How do I install it?": /install/,
    "how do I resume a run after a crash": /long-runs/,
    "why is my simulation slow?": /speed|troubleshooting/,
    "How many replications do I need?": /guides\/sweeps/,
    "compare two alternatives": /comparisons/,
    "import roads from OpenStreetMap": /guides\/(maps|traffic)/,
    "train an agent with reinforcement learning": /controllers/,
    "write my own model in Go": /go-model|tutorials\/go/,
    "run on kubernets": /guides\/kubernetes/,
    "get the same results every time": /concepts\.\w+#the-seed/,
    "export results to Excel": /guides\/results\.\w+#export/,
    "customers give up waiting": /guides\/queues\.\w+#customers/,
    "use my own data for service times": /guides\/tables\.\w+#use-your-own/,
    "wolves and sheep": /models\/wolfsheep/,
    simnode_gossip_health: /reference\/metrics/,
  })) {
    const best = (await search(page, question)).slice(0, 3);
    assert.match(best.join(" "), answer, `${question}: ${best}`);
  }
  await search(page, "<img src=x> (");
  assert.equal(await page.locator("main img").count(), 0);
  assert.deepEqual(await search(page, "qqqqqqqq"), []);
});

test("the search names the words that the manual lacks", async (t) => {
  const page = await open(t, file("index.html"));
  await search(page, "How do I install it on 987654 machines?");
  assert.equal(await page.getByRole("note").count(), 0);
  assert.notDeepEqual(await search(page, "export a chekpoint with qqqqqqqq"), []);
  assert.match(await page.getByRole("note").innerText(), /mention “chekpoint” or “qqqqqqqq”\./);
});

// Each question has the model-labelled sections that answer it, as pieces of "page#anchor". The
// keywords were written with these questions in view, so they show a regression, not the quality.
test("the best three results answer nine in ten known questions", async (t) => {
  const questions = JSON.parse(readFileSync(new URL("manual-questions.json", import.meta.url)));
  const page = await open(t, file("index.html"));
  const missed = [];
  for (const [question, answers] of Object.entries(questions)) {
    const best = (await search(page, question)).slice(0, 3).join(" ").replaceAll(".html", "");
    if (!answers.split(" ").some((answer) => best.includes(answer))) missed.push(question);
  }
  assert.ok(missed.length <= Object.keys(questions).length / 10, missed.join("\n"));
});

test("all keywords belong to a section of the manual", async (t) => {
  const page = await open(t, file("index.html"));
  const pages = await page.evaluate(() => globalThis.manual.pages);
  const keywords = JSON.parse(
    readFileSync(new URL("../src/manual/keywords.json", import.meta.url)),
  );
  const anchorOf = ([, heading]) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-");
  const stale = Object.entries(keywords).flatMap(([name, sections]) => {
    const anchors = [...pages[name].text.matchAll(/^##+ (.*)/gm)].map(anchorOf);
    return Object.keys(sections)
      .filter((anchor) => anchor && !anchors.includes(anchor))
      .map((anchor) => `${name}#${anchor}`);
  });
  assert.deepEqual(stale, []);
});

test("links and pictures lead to files of the site", async (t) => {
  const page = await open(t, file("index.html"));
  await page.getByRole("main").getByRole("link").first().click();
  await page.locator("[aria-current=page]").waitFor();
  const names = [
    "index",
    "docs/guides/editor",
    "models/grid/README",
    "CONTRIBUTING",
    "docs/internals/testing",
  ];
  for (const name of names) {
    await page.goto(file(`${name}.html`));
    const targets = await page
      .locator("a, img")
      .evaluateAll((all) => all.map((e) => e.href ?? e.src));
    assert.ok(targets.length > 40);
    const missing = targets.filter((url) => url.startsWith("file:") && !existsSync(new URL(url)));
    assert.deepEqual(missing, []);
  }
  await page.getByText("(internal/testing/hosttest/doc.go in the source)").first().waitFor();
});

test("the front page lists the contents once", async (t) => {
  const page = await open(t, file("index.html"));
  await page.getByRole("heading", { name: "Start here" }).waitFor();
  assert.equal(await page.getByText("Start here").count(), 1);
  assert.equal(await page.getByRole("link", { name: "Installation" }).count(), 1);
});

test("code is coloured, and a button copies it", async (t) => {
  const page = await open(t, file("docs/tutorials/go.html"));
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  const copy = async (language) => {
    const block = page.locator(`.code[data-language=${language}]`).first();
    await block.getByRole("button", { name: "Copy" }).click();
    await block.getByText("Copied").waitFor();
    return page.evaluate(() => navigator.clipboard.readText());
  };
  const source = await page.evaluate(() => manual.pages["docs/tutorials/go.md"].text);
  assert.ok(source.includes(`\`\`\`go\n${await copy("go")}\n\`\`\``));
  assert.match(await copy("console"), /^go mod init rumour\ngo mod edit[^$]+\$CHECKOUT[^$]+$/);

  for (const [name, language] of [
    ["go", "go"],
    ["yaml", "yaml"],
    ["yaml", "sh"],
    ["python", "python"],
  ]) {
    await page.goto(file(`docs/tutorials/${name}.html`));
    const colours = await page
      .locator(`.code[data-language=${language}] :is(code, span)`)
      .evaluateAll((all) => all.map((e) => getComputedStyle(e).color));
    assert.ok(new Set(colours).size >= 3, language);
  }
});

test("the command opens a search, to which Back returns", async (t) => {
  const server = await serve("docs", "wolves", "&", "sheep?");
  t.after(server.stop);
  const page = await open(t, server.url);
  await page.locator(".results a").first().click();
  await page.locator("h1").waitFor();
  await page.goBack();
  await page.getByText("Results for “wolves & sheep?”").waitFor();
});

test("the command opens a page at a heading", async (t) => {
  const server = await serve("docs", "docs/reference/commands.md#simnode-docs");
  t.after(server.stop);
  const page = await open(t, server.url);
  await page.waitForFunction(
    () => document.getElementById("simnode-docs").getBoundingClientRect().top < 100,
  );
});

test("the editor links to its guide", async (t) => {
  const editor = await edit();
  t.after(editor.stop);
  const page = await open(t, editor.url);
  const opened = page.waitForEvent("popup");
  await page.getByRole("link", { name: "Manual", exact: true }).click();
  const guide = await opened;
  await guide.locator("main h1").waitFor();
  assert.match(guide.url(), /guides\/editor\.html$/);
});
