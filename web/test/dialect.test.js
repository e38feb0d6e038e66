// The page reads YAML as simnode does, also where that is not the standard.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { edited, Source } from "./yaml.js";

const examples = "../../internal/formats/yamltext/testdata/spellings.json";

test("the page reads the spellings with which simnode's own reader is tested", () => {
  const json = readFileSync(new URL(examples, import.meta.url), "utf8");
  const spellings = JSON.parse(json, (_, v) => (typeof v === "number" ? String(v) : v));
  for (const [text, value] of Object.entries(spellings)) {
    const source = new Source(text);
    assert.deepEqual([source.broken, source.root.value], ["", value], text);
  }
});

test("a mistake has its own line, and not that of a spelling above it", () => {
  const { broken } = new Source("a: {b:1}# c\nd: 'e'# f\ng: [h\ni: 1\n");
  assert.match(broken, /^Line 4: a \{ or \[ is not closed/);
});

test("joined files and line separators lose no entry", () => {
  const source = new Source("# a\u2028platforms:\n- b\n- c\n");
  assert.deepEqual(source.root.value, ["b", "c"]);
  assert.deepEqual(new Source("a: 1\n\ufeffb: 2\nc: 3\n").root.value, { a: "1", b: "2", c: "3" });
});

test("a plain text keeps its distance from a comment that touched the old value", () => {
  for (const old of ["{b: 1}", "'b'", "[b]"]) {
    assert.equal(
      edited(new Source(`a: ${old}# c\n`), [{ set: ["a"], to: "x" }]).text.replaceAll("'", ""),
      `a: x # c\n`,
    );
  }
});

test("random spellings mean the value that was spelled, and an edit changes only its word", () => {
  let state = 1;
  const pick = (...choices) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return choices[Math.floor((state / 2 ** 32) * choices.length)];
  };
  const gap = () => pick("", "", " ", "\n", "\n    ", "# note\n", " # note\r\n  ");
  for (let round = 0; round < (process.env.SIMNODE_SLOW_TESTS ? 5000 : 150); round++) {
    const words = [];
    /** spell returns a value and its text. */
    const spell = (path) => {
      const kind = path.length > 3 ? "word" : pick("word", "list", "mapping");
      if (kind === "word") {
        const word = `w${words.length}${pick("", " km", "é😀")}.`;
        words.push({ word, path });
        const quote = pick("", "", "'", '"');
        return [word, quote + word + quote + (quote && gap())];
      }
      const keys = (kind === "list" ? [0, 1, 2] : ["a", "b", "c"]).slice(0, pick(1, 2, 3));
      const members = keys.map((key) => [key, ...spell([...path, key])]);
      const head = (key) => (kind === "list" ? "" : key + pick(":", ": ", ": \t"));
      const inner = members.map(([key, , text]) => gap() + head(key) + text).join(",");
      if (kind === "list") return [members.map(([, value]) => value), `[${inner}]${gap()}`];
      return [Object.fromEntries(members), `{${inner}}${gap()}`];
    };
    const entries = [0, 1, 2].map((index) => spell(["platforms", index]));
    const text = `platforms:\n${entries.map(([, text]) => `  - ${text}\n`).join("")}end: 1 h\n`;
    const source = new Source(text);
    const value = { platforms: entries.map(([value]) => value), end: "1 h" };
    assert.deepEqual(source.root.value, value, text);
    const { word, path } = pick(...words);
    const result = edited(source, [{ set: path, to: "new" }]).text;
    assert.equal(result.replaceAll(" #", "#"), text.replace(word, "new").replaceAll(" #", "#"));
  }
});
