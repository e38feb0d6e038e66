// The tables of a running sweep in the overview of a cluster, without a browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const { outputFiles } = await build({
  entryPoints: [fileURLToPath(new URL("../src/cluster/Sweep.tsx", import.meta.url))],
  bundle: true,
  format: "esm",
  write: false,
});
const { Estimates, FailedRuns } = await import(
  `data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`
);

/** pointsIn returns the text in the first column of a List. */
function pointsIn({ props: { items, row } }) {
  return items.map((item) => row(item).props.children[0].props.children);
}

test("a running sweep names the values of its points", () => {
  const trend = { point: 3, label: "servers=2", confidence: 0.95 };
  assert.match(Estimates({ trend }).props.note, /^for servers=2, with 95 %/);
  const runs = [{ point: 3, label: "servers=2" }, { point: 0 }];
  assert.deepEqual(pointsIn(FailedRuns({ job: {}, runs })), ["servers=2", "-"]);
});
