// The draft beside a text editor: against a mock of the server, and against simnode edit.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { test } from "node:test";
import { edit, fetchAsUser, simnode } from "./harness.js";
import {
  Draft,
  hostile,
  Notices,
  Refusal,
  rescue,
  Saver,
  shipped,
  variants,
  walk,
} from "./yaml.js";

/** Disk is a server whose waiting calls learn of a change only from announce. */
class Disk {
  id = "s";
  waiting = [];
  /** kept has the texts that the page has put into the history. */
  kept = [];

  constructor(text) {
    this.text = text;
  }

  announce(text = this.text) {
    this.text = text;
    for (const wake of this.waiting.splice(0)) wake();
  }

  async send(path, body) {
    await null;
    if (this.fault === "gone") throw new TypeError("fetch failed");
    if (path.startsWith("edit/keep")) return Response.json(this.kept.push(body.text));
    if (body && body.base !== `r${this.text}`) throw new Refusal(409, "changed");
    if (body) {
      this.announce(body.text);
      if (this.fault === "no answer") throw new TypeError("fetch failed");
    } else if (new URLSearchParams(path.split("?")[1]).get("known") === `r${this.text}`) {
      await new Promise((wake) => this.waiting.push(wake));
    }
    return Response.json({
      id: this.id,
      name: "s.yaml",
      exists: true,
      text: this.text,
      revision: `r${this.text}`,
      history: { stamp: "s", current: 1, lacking: [] },
    });
  }
}

async function open(t, client) {
  let check = () => {};
  const notices = new Notices();
  const draft = new Draft(notices);
  const saver = new Saver(client, draft, notices, () => check());
  t.after(() => saver.close());
  const until = (holds) =>
    new Promise((resolve) => {
      check = () => holds() && resolve();
      check();
    });
  await saver.saved();
  return {
    draft,
    saver,
    notice: () => notices.all.join(" "),
    shows: (text) => until(() => draft.text === text && saver.status === "saved"),
  };
}

async function mocked(t, text) {
  const disk = new Disk(text);
  return { disk, ...(await open(t, disk)) };
}

async function served(t, text) {
  const server = await edit(text);
  t.after(server.stop);
  const send = async (path, body, signal) => {
    const post = body && {
      method: "POST",
      body: JSON.stringify(body),
      headers: { "Content-Type": "application/json" },
    };
    const response = await fetchAsUser(new URL(path, server.url), { ...post, signal });
    if (!response.ok) throw new Refusal(response.status, await response.text());
    return response;
  };
  return { server, ...(await open(t, { send })) };
}

const list = "end: 1 h\nplatforms:\n  - {name: a, at: 1}\n  - {name: b, at: 2}\n";
const moveB = { set: ["platforms", 1, "at"], to: "5" };
const moved = (text) => text.replace("b, at: 2", "b, at: 5");

test("keys, sources and places are those of the file", async (t) => {
  const { draft } = await mocked(
    t,
    "m: {10: a, 2: b, __proto__: c}\nt:\n  rules:\n    # why\n    - {do: 🚤, if: x} # so\n",
  );
  assert.deepEqual(draft.keys(["m"]), ["10", "2", "__proto__"]);
  assert.deepEqual(
    [draft.get(["m", "__proto__"]), draft.get(["m", "constructor"])],
    ["c", undefined],
  );
  assert.equal(draft.source(["t", "rules"]), "# why\n- {do: 🚤, if: x} # so");
  assert.deepEqual(
    [draft.parsed.pathAt(5, 15), draft.parsed.pathAt(3, 3)],
    [
      ["t", "rules", 0, "if"],
      ["t", "rules"],
    ],
  );
});

test("the inverse edit restores quotes, aliases, comments and missing sections", async (t) => {
  const text = "a: &x {k: 1}\nb: *x\nc: word # why\nd:\n";
  const { draft } = await mocked(t, text);
  for (const [edit, inverse] of [
    [
      { set: ["c"], to: "a: b" },
      { set: ["c"], to: "word" },
    ],
    [
      { set: ["b", "k"], to: "2" },
      { set: ["b", "k"], to: "1" },
    ],
    [{ remove: ["c"] }, { set: ["c"], to: "word" }],
    [{ set: ["d", "e"], to: "1" }, { remove: ["d", "e"] }],
    [{ append: ["routes", "r"], value: "1" }, { remove: ["routes", "r", 0] }],
  ]) {
    assert.ok(draft.apply(edit) && draft.text !== text && draft.apply(inverse));
    assert.equal(draft.text, text);
  }
});

test("an edit that meets another program's change follows its entry, or goes to the history", async (t) => {
  const first = list.replace("platforms:\n", "platforms:\n  - {name: c, at: 2}\n");
  for (const [theirs, want] of [
    [first, moved(first)],
    [
      list.replace("  - {name: a, at: 1}\n", "# gone\n"),
      moved(list.replace("  - {name: a, at: 1}\n", "# gone\n")),
    ],
    [list.replace("at: 2", "at: 3")],
    [list.replace("  - {name: b, at: 2}\n", "")],
    [list.replace("platforms", "others")],
    [list.replace("end: 1 h", "end: [")],
  ]) {
    const { disk, draft, saver } = await mocked(t, list);
    disk.text = theirs;
    draft.apply(moveB);
    await saver.saved();
    assert.deepEqual(
      [disk.text, draft.text, disk.kept, draft.history.canUndo],
      [want ?? theirs, want ?? theirs, want ? [] : [moved(list)], Boolean(want)],
    );
  }
});

test("a conflict holds back only the edit that conflicts, which the history gets", async (t) => {
  const { disk, draft, saver } = await mocked(t, list);
  draft.apply({ set: ["platforms", 0, "at"], to: "7" });
  await saver.saved();
  disk.text = disk.text.replace("at: 2", "at: 3");
  const theirs = disk.text;
  draft.apply(moveB);
  draft.apply({ set: ["end"], to: "2 h" });
  const mine = draft.text;
  await saver.saved();
  assert.equal(disk.text, theirs.replace("1 h", "2 h"));
  assert.deepEqual(disk.kept, [mine]);
  draft.undo();
  await saver.saved();
  assert.equal(disk.text, theirs);
});

test("undo and redo leave another program's changes alone", async (t) => {
  const { disk, draft, saver, notice, shows } = await mocked(t, list);
  draft.apply(moveB, { set: ["end"], to: "2 h" });
  await saver.saved();
  const theirs = (text) =>
    text
      .replace("platforms:\n", "platforms:\n  # new\n  - {name: c}\n")
      .replace("name: b", "name: d");
  const both = theirs(disk.text);
  disk.announce(both);
  await shows(both);
  assert.equal(notice(), "");
  draft.undo();
  await shows(theirs(list));
  draft.redo();
  await shows(both);
  disk.announce(both.replace("2 h", "3 h"));
  await shows(disk.text);
  draft.undo();
  assert.deepEqual([draft.text, /skipped/.test(notice())], [disk.text, true]);
});

test("an edit does not take an equal line of another entry for its own", async (t) => {
  const entry = (name, count) => `  - template: boat\n    count: ${count}\n    name: ${name}\n`;
  const { disk, draft, saver, shows } = await mocked(
    t,
    `platforms:\n${entry("a", 2)}${entry("b", 2)}`,
  );
  disk.text = `platforms:\n${entry("b", 2)}`;
  draft.apply({ set: ["platforms", 0, "count"], to: "7" });
  await saver.saved();
  assert.equal(disk.kept.length, 1);
  await shows(`platforms:\n${entry("b", 2)}`);
});

test("undo leaves a stale save as it is", async (t) => {
  for (const [edit, theirs] of [
    [{ append: ["platforms"], value: { name: "c" } }, `${list}  - {name: d}\n`],
    [{ remove: ["platforms", 0] }, list.replace("1 h", "2 h")],
  ]) {
    const { disk, draft, saver, notice, shows } = await mocked(t, list);
    draft.apply(edit);
    await saver.saved();
    disk.announce(theirs);
    await shows(theirs);
    draft.undo();
    assert.deepEqual([draft.text, /skipped/.test(notice())], [theirs, true]);
  }
});

test("a failed save is shown and tried again, and a lost answer makes no edit twice", async (t) => {
  await Promise.all(
    ["gone", "no answer"].map(async (fault) => {
      const { disk, draft, saver, notice, shows } = await mocked(t, list);
      disk.fault = fault;
      draft.apply({ append: ["platforms"], value: { name: "c" } });
      await saver.saved();
      assert.deepEqual(
        [saver.status, notice()],
        ["failed", "Your edits are not saved yet. The server is not responding."],
      );
      draft.apply({ append: ["platforms"], value: { name: "d" } });
      disk.fault = "";
      await shows(`${list}  - {name: c}\n  - {name: d}\n`);
      assert.deepEqual([disk.text, notice()], [draft.text, ""]);
    }),
  );
});

test("closing the tab warns only while an edit is not saved", async (t) => {
  const tab = new EventTarget();
  globalThis.addEventListener = tab.addEventListener.bind(tab);
  t.after(() => delete globalThis.addEventListener);
  const { draft, saver } = await mocked(t, list);
  const closes = () => tab.dispatchEvent(new Event("beforeunload", { cancelable: true }));
  draft.apply(moveB);
  assert.equal(closes(), false);
  await saver.saved();
  assert.equal(closes(), true);
});

test("every scenario is opened, changed and changed back, and is equal on the disk", async (t) => {
  const { server, draft, saver, notice, shows } = await served(t, "");
  for (const [name, text] of Object.entries({ ...shipped, ...variants })) {
    writeFileSync(server.path, text);
    await shows(text);
    const scalars = walk(draft.get([]))
      .filter(([, value]) => typeof value === "string")
      .filter((_, i, all) => i % 9 === 0 || !all[i + 1]);
    const [change, back] = ["a, b: c", undefined].map(
      (to) => () => draft.apply(...scalars.map(([set, old]) => ({ set, to: to ?? old }))),
    );
    for (const [step, equal] of [
      [change, false],
      [back, true],
      [() => draft.undo(), false],
      [() => draft.undo(), true],
    ]) {
      step();
      await saver.saved();
      assert.deepEqual([notice(), server.read() === text], ["", equal], name);
    }
  }
});

test("edits and a text editor's changes both reach the file", async (t) => {
  const { server, draft, saver } = await served(t, rescue);
  for (let i = 0; i < 5; i++) {
    writeFileSync(
      server.path,
      server
        .read()
        .replace("platforms:\n", `platforms:\n  - {template: raft, name: outside${i}}\n`),
    );
    draft.apply({ set: ["platforms", i, "name"], to: `inside${i}` });
    await saver.saved();
  }
  assert.deepEqual(server.read().match(/\w+side\d/g), [
    "outside4",
    "outside3",
    "outside2",
    "outside1",
    "outside0",
    "inside4",
  ]);
});

test("simnode reads hostile texts as they were typed", async (t) => {
  const { server, draft, saver } = await served(
    t,
    "model: platforms\nend: 1 s\ntemplates:\n  plain:\n    doc: x\n",
  );
  const texts = hostile.map((text, i) => [`t${i}`, text]);
  for (const style of ["{doc: x}", "doc: x", "doc: 'x'", "doc: |\n  x"]) {
    assert.ok(
      draft.apply(
        ...texts.map(([name], i) => ({
          source: ["templates", name],
          to: `${style}\n`.replace("x", `x${i}`),
        })),
      ),
    );
    assert.ok(draft.apply(...texts.map(([name, to]) => ({ set: ["templates", name, "doc"], to }))));
    await saver.saved();
    const { templates } = await (await fetchAsUser(new URL("edit/survey", server.url))).json();
    assert.deepEqual(
      templates.slice(1).map(({ name, doc }) => [name, doc]),
      texts,
      style,
    );
  }
});

test("the variants of the rescue have its digest", async (t) => {
  const { server } = await served(t, "");
  const digests = [rescue, variants.anchors, variants["flow style"]].map((text) => {
    writeFileSync(server.path, text);
    const options = { cwd: dirname(server.path), stdio: "pipe" };
    return JSON.parse(
      execFileSync(simnode(), ["run", server.path, "--end=20min", "-o", "json"], options),
    ).digest;
  });
  assert.ok(digests[0]);
  assert.equal(new Set(digests).size, 1);
});
