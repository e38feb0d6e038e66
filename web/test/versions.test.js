// The editor's history in a real browser, beside a text editor and a second tab.
// SIMNODE_SEEDS=1-200 gives the random test other seeds.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fetchAsUser, launchSignedOut, photograph, serve, token, View } from "./harness.js";

let browser;
before(async () => {
  browser = await launchSignedOut();
});
after(() => browser.close());

const scenario = `model: platforms
end: 1 h
params: {far: 3}
areas:
  field: {west: 50 km, east: 60 km, south: 0 km, north: 10 km}
templates:
  boat:
    rules:
      - {on: start, do: count("start")}
platforms:
  - {template: boat, name: Ada, at: [50 km, 50 km]}
`;

/** Tab is a tab of the editor, whose map has ten pixels to a kilometre. */
class Tab extends View {
  constructor(page) {
    super(page);
    this.alarm = page.getByText("The file lacks edits that you made here");
    this.status = page.getByRole("status", { name: "Saving" });
    this.dialog = page.getByRole("dialog", { name: "Versions" });
  }

  async open(server) {
    await this.page.goto("about:blank");
    await this.page.goto(new URL(`#edit&look=0,0,60000&token=${token}`, server.url).href);
    await this.settled();
  }

  /** has waits until the last answer of the server to this tab has a text. */
  async has(text) {
    await this.page.waitForFunction((text) => window.lastText === text, text, { polling: 10 });
    await this.settled();
  }

  /** aim returns a function that places a platform, and returns how the file writes its position. */
  async aim(east, north) {
    await this.page.locator(".surface").focus();
    await this.page.keyboard.press("2");
    const { x, y, width, height } = await this.page.locator(".surface").boundingBox();
    return async () => {
      await this.page.mouse.click(x + width / 2 + 10 * east, y + height / 2 - 10 * north);
      return `at: [${east} km, ${north} km]`;
    };
  }

  async place(east, north) {
    const position = await (await this.aim(east, north))();
    await this.settled();
    return position;
  }

  async compare() {
    await this.click("Compare and restore");
    await this.dialog.locator(".cm-mergeView").waitFor();
  }

  async accept(name) {
    await this.dialog.getByRole("button", { name }).first().click();
    await this.settled();
  }
}

/** Desk has a file, its editor in two tabs of one window, and a text editor. */
class Desk {
  static async open(t) {
    const desk = new Desk();
    const folder = mkdtempSync(join(tmpdir(), "simnode-web-"));
    const window = await browser.newContext({ viewport: { width: 1280, height: 760 } });
    desk.path = join(folder, "scenario.yaml");
    writeFileSync(desk.path, scenario);
    desk.server = await serve("edit", desk.path);
    t.after(async () => {
      await window.close();
      await desk.server.stop();
      rmSync(folder, { recursive: true, force: true });
    });
    await window.addInitScript(prepareTab);
    desk.tabs = [new Tab(await window.newPage()), new Tab(await window.newPage())];
    await Promise.all(desk.tabs.map((tab) => tab.open(desk.server)));
    return desk;
  }

  get text() {
    return readFileSync(this.path, "utf8");
  }

  write(text, byRenaming = false) {
    writeFileSync(byRenaming ? `${this.path}~` : this.path, text);
    if (byRenaming) renameSync(`${this.path}~`, this.path);
  }

  agreed() {
    return Promise.all(this.tabs.map((tab) => tab.has(this.text)));
  }

  /** restart kills the server, lets something happen, and opens the tabs at a new server. */
  async restart(meanwhile = () => {}) {
    await this.server.stop();
    meanwhile();
    this.server = await serve("edit", this.path);
    await Promise.all(this.tabs.map((tab) => tab.open(this.server)));
  }

  async ask(call) {
    return (await fetchAsUser(new URL(`edit/${call}`, this.server.url))).json();
  }

  async history() {
    const versions = await this.ask("versions");
    return Promise.all(versions.map(async ({ id }) => (await this.ask(`version?id=${id}`)).text));
  }

  async lost() {
    return (await this.ask("versions")).filter(({ mark }) => mark === "lost").map(({ id }) => id);
  }
}

/** prepareTab fixes the size of the map, and notes what the page reads of the file. */
function prepareTab() {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(".board { flex: none !important; width: 800px; height: 600px; }");
  document.adoptedStyleSheets = [sheet];
  const { json } = Response.prototype;
  Response.prototype.json = async function () {
    const answer = await json.call(this);
    if (answer?.history) window.lastText = answer.text;
    return answer;
  };
}

test("a stale save is pointed out in all tabs and after a restart, and restoring keeps both sides", async (t) => {
  const desk = await Desk.open(t);
  const [first, second] = desk.tabs;
  await first.place(1, 2);
  await desk.agreed();
  await second.place(5, 6);
  await desk.agreed();
  const placed = desk.text;
  await first.open(desk.server);

  desk.write(placed.replace("5 km, 6 km", "7 km, 8 km"));
  await desk.agreed();
  await first.status.getByText("Saved").waitFor();
  await first.status.getByRole("button", { name: "Compare" }).waitFor();
  assert.deepEqual([await desk.lost(), await first.alarm.count()], [[], 0]);
  desk.write(placed);
  await desk.agreed();

  const appended = "  - {template: boat, name: Cy, at: [9 km, 9 km}\n";
  desk.write(scenario + appended, true);
  await Promise.all([first.alarm.waitFor(), second.alarm.waitFor()]);
  await desk.restart();
  await first.status.getByText("overwritten").waitFor();
  await first.compare();
  await photograph(first.page, "editor-versions", "dialog");
  await first.accept("Add boat2");
  await first.accept("Add boat1");
  assert.equal(desk.text, placed + appended);
  await second.alarm.waitFor({ state: "detached" });

  await first.accept("Take the whole version");
  assert.equal(desk.text, placed);
  await first.accept("Undo");
  assert.equal(desk.text, placed + appended);
  assert.deepEqual([...first.errors, ...second.errors], []);
});

/** additions are the changes of a text editor. Each writes its word once. */
const additions = [
  (text, word) => `${text}  - {template: boat, name: ${word}, at: [70 km, 70 km]}\n`,
  (text, word) => `${text}  - template: boat\n    name: ${word}\n    at: [80 km, 80 km]\n`,
  (text, word) => text.replace("\nplatforms:", `\n  ${word}: {}\nplatforms:`),
  (text, word) =>
    text.replace("areas:\n", `areas:\n  ${word}: {centre: [90 km, 0 km], radius: 1 km}\n`),
  (text, word) => text.replace("rules:\n", `rules:\n      - {every: 1 h, do: count("${word}")}\n`),
  (text, word) => text.replace("params: {", `params: {${word}: 1, `),
];
const typo = "title: {unclosed\n";
const editsIn = (text) => text.match(/\bown\d+x|at: \[-\d+ km, \d+ km\]|end: \d+ min/g) ?? [];

/** Sequence takes random steps at a desk. It knows which edits were made, and by whom. */
class Sequence {
  /** saved has each text that the file has had, and edits has each edit that was made. */
  saved = new Set([scenario]);
  edits = [];
  /** buffer is the text in the text editor. */
  buffer = scenario;
  count = 0;

  constructor(desk, seed) {
    this.desk = desk;
    this.state = seed * 7919;
  }

  pick(items) {
    this.state = (this.state * 48271) % 2147483647;
    return items[this.state % items.length];
  }

  async step() {
    const { desk } = this;
    const names = ["save", "save", "readAndSave", "undo", "reload"];
    if (!desk.text.includes(typo)) names.push("place", "place", "place", "type", "race");
    if ((await desk.lost()).length) names.push("restore", "restore", "restore", "dismiss");
    this.last = this.pick(names);
    await this[this.last](this.pick(desk.tabs));
    await desk.agreed();
    this.saved.add(desk.text);
    const state = (await desk.lost()).length ? "attached" : "detached";
    await Promise.all(desk.tabs.map((tab) => tab.alarm.waitFor({ state })));
  }

  position() {
    this.count++;
    return [-2 - 2 * (this.count % 15), 2 + 2 * Math.floor(this.count / 15)];
  }

  async place(tab) {
    this.edits.push(await tab.place(...this.position()));
    assert.ok(this.desk.text.includes(this.edits.at(-1)));
  }

  async type(tab) {
    await tab.tab("Scenario");
    await tab.enter("end", `${++this.count} min`);
    await tab.settled();
    this.edits.push(`end: ${this.count} min`);
  }

  /** write saves the buffer with a change. A typo is mended at the next save. */
  write(mayErr) {
    const word = `own${++this.count}x`;
    const changed = this.pick(additions)(this.buffer.replace(typo, ""), word);
    this.buffer = mayErr && this.pick([true, false, false]) ? typo + changed : changed;
    this.desk.write(this.buffer, this.pick([true, false]));
    this.edits.push(word);
    this.saved.add(this.buffer);
  }

  async save() {
    const { desk } = this;
    const [before, lost] = [desk.text, await desk.lost()];
    const isFresh = this.buffer === before;
    const costsEdit = editsIn(before).some((e) => !e.startsWith("own") && !this.buffer.includes(e));
    if (this.pick([...Array(7).keys()]) === 0) await desk.restart(() => this.write(true));
    else this.write(true);
    await desk.agreed();
    const now = await desk.lost();
    const story = `${desk.text}\nhas replaced\n${before}`;
    // The save that mends a typo is judged in the place of the save with the typo.
    if (isFresh && !before.includes(typo))
      assert.ok(
        now.every((id) => lost.includes(id)),
        story,
      );
    if (costsEdit) assert.ok(now.length > 0, story);
  }

  readAndSave() {
    this.buffer = this.desk.text;
    return this.save();
  }

  /** race edits in a tab that has most likely not heard of a save yet. */
  async race(tab) {
    const place = await tab.aim(...this.position());
    this.write(false);
    this.edits.push(await place());
    await tab.settled();
  }

  async undo(tab) {
    const own = editsIn(this.desk.text).filter((edit) => this.buffer.includes(edit));
    const before = this.desk.text;
    await tab.page.locator(".surface").focus();
    await tab.page.keyboard.press(this.pick(["Control+z", "Control+z", "Control+y"]));
    await tab.settled();
    const gone = own.filter((edit) => edit.startsWith("own") && !this.desk.text.includes(edit));
    assert.deepEqual(gone, [], `${this.desk.text}\nhas replaced\n${before}`);
  }

  reload(tab) {
    return tab.open(this.desk.server);
  }

  async restore(tab) {
    const { desk } = this;
    const [id] = await desk.lost();
    const { text } = await desk.ask(`version?id=${id}`);
    const before = desk.text;
    const wanted = editsIn(text + before.replace(/end: .*/, ""));
    await tab.compare();
    const name = /^(Add|Take end)/;
    while (await tab.dialog.getByRole("button", { name }).count()) {
      await tab.accept(name);
      this.saved.add(desk.text);
    }
    await tab.click("Close");
    // A name that the stale save has freed may have been given to another platform since.
    const hasNamesake = (edit) => {
      if (!edit.startsWith("at:") || !text.includes(edit)) return false;
      const [name] = text
        .split(edit)[0]
        .match(/name: \w+[,\n]/g)
        .slice(-1);
      return before.includes(`${name.slice(0, -1)},`) || before.includes(`${name.slice(0, -1)}\n`);
    };
    const missing = wanted.filter((edit) => !desk.text.includes(edit) && !hasNamesake(edit));
    assert.deepEqual(missing, [], desk.text);
  }

  async dismiss(tab) {
    const before = this.desk.text;
    await tab.click("Keep the file as it is");
    await tab.alarm.waitFor({ state: "detached" });
    assert.equal(this.desk.text, before);
  }
}

const [firstSeed, lastSeed = firstSeed] = (process.env.SIMNODE_SEEDS ?? "1").split("-").map(Number);
for (let seed = firstSeed; seed <= lastSeed; seed++) {
  test(`random steps leave every edit in the file or in the history, seed ${seed}`, async (t) => {
    const desk = await Desk.open(t);
    const sequence = new Sequence(desk, seed + 1);
    const steps = [];
    for (let i = 0; i < 16; i++) {
      await sequence.step().catch((error) => {
        t.diagnostic(`after ${steps.join(", ")}; in ${sequence.last}`);
        throw error;
      });
      steps.push(sequence.last);
    }
    const history = await desk.history();
    assert.deepEqual(
      [...sequence.saved].filter((text) => !history.includes(text)),
      [],
    );
    const everything = history.join("");
    assert.deepEqual(
      sequence.edits.filter((edit) => !everything.includes(edit)),
      [],
      String(steps),
    );
    assert.deepEqual(
      desk.tabs.flatMap((tab) => tab.errors),
      [],
    );
  });
}
