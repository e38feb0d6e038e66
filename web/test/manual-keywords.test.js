// The keywords of the manual's search name their sections, so a new heading must reach them too.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

const read = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

const anchorOf = (heading) =>
  heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, "")
    .replaceAll(" ", "-");

test("all keywords belong to a section of the manual", () => {
  const keywords = JSON.parse(read("web/src/manual/keywords.json"));
  const stale = Object.entries(keywords).flatMap(([page, sections]) => {
    const anchors = [...read(page).matchAll(/^##+ (.*)/gm)].map(([, name]) => anchorOf(name));
    return Object.keys(sections)
      .filter((anchor) => anchor && !anchors.includes(anchor))
      .map((anchor) => `${page}#${anchor}`);
  });
  assert.deepEqual(stale, []);
});
