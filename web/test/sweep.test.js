// The tables of a sweep in the overview of a cluster, without a browser.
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
const { Estimates, FailedRuns, SweepResults } = await import(
  `data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`
);

/** pointsIn returns the text in the first column of a List. */
function pointsIn({ props: { items, row } }) {
  return items.map((item) => row(item).props.children[0].props.children);
}

test("a running sweep names the values of its points", () => {
  const trend = { point: 3, label: "servers=2", confidence: 0.95 };
  assert.match(Estimates({ trend }).props.note, /^at point 3 \(servers=2\), /);
  const runs = [{ point: 3, label: "servers=2" }, { point: 0 }];
  assert.deepEqual(pointsIn(FailedRuns({ job: {}, runs })), ["3 (servers=2)", "0"]);
});

test("a finished sweep names the values of its points", () => {
  const outputs = { wait: { n: 2, mean: 1, interval: [0, 2] } };
  const summary = {
    confidence: 0.95,
    output_names: ["wait"],
    points: [
      { point: 0, params: { "params.servers": 1, "params.rate": "4/h" }, outputs },
      { point: 1, params: { "params.servers": 2, "params.rate": "4/h" }, outputs },
    ],
    failures: [{ point: 1, replication: 4, error: "it failed" }],
  };
  const [results, failures] = SweepResults({ job: {}, summary }).props.children;
  assert.deepEqual(pointsIn(results), ["0 (servers=1, rate=4/h)", "1 (servers=2, rate=4/h)"]);
  assert.deepEqual(pointsIn(FailedRuns(failures.props)), ["1 (servers=2, rate=4/h)"]);
});
