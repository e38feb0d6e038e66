// The reports of all built-in scenarios and of each kind of sweep can be read whole, in Chromium.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { faultsOf } from "./clipped.js";
import { launch, scenarios, simnode } from "./harness.js";

/** shortened holds the flags that make the costly scenarios cheap. The others run as they are. */
const shortened = {
  "airspace-us": "--set params.traffic=0.01",
  city: "--set params.mornings=2 --set params.demand=0.05",
  crowd: "--end 5s --set params.people=500",
  "epidemic-world": "--end 40d",
  ising: "--set params.side=32",
  "life-r-pentomino": "--set params.generations=100 --set params.report=[0,100]",
  phold: "--set params.entities=256",
  traffic: "--set params.cells=500",
  vicsek: "--set params.birds=300",
  wildfire: "--end 30s",
};

const outbreak = "model: epidemic\nend: 8 d\nparams: {population: 200, infected: 10}\n";
const ranges = "{params.beta: {from: 0.5, to: 4}, params.gamma: {from: 0.1, to: 2}}";
const files = {
  "cases.csv": "day,infectious\n1,20\n2,35\n4,55\n8,20\n",
  "over-time.yaml": `${outbreak}sweep: {replications: 3, over_time: [infectious]}`,
  "sensitivity.yaml": `${outbreak}sweep: {design: saltelli, points: 8, replications: 1, vary: ${ranges}}`,
  "fit.yaml": `${outbreak}sweep: {replications: 2, vary: ${ranges}, fit: {observed: cases.csv, series: [infectious]}}`,
  "line.yaml": `model: platforms
end: 1 d
lookahead: 0
messages: {piece: {}}
templates:
  station:
    parts:
      stock: {is: buffer, item: piece, capacity: 1, level: inf if self == saw else 0}
      hand: {is: porter, for: stock}
      tool: tool
    rules:
      - {on: [start, hand.delivered], do: hand.get()}
      - {on: hand.got, do: tool.work(exponential(5 min))}
      - {on: tool.done, if: self == saw, do: hand.put(at=mill)}
      - {on: tool.done, if: self == mill, do: hand.get()}
platforms: [{template: station, name: saw}, {template: station, name: mill}]
`,
  "titled.yaml": `model: platforms
title: 港の待ち時間と、それが一年のあいだにどのように変わるかについての、とても長い題名のついた調査
end: 20 d
lookahead: 0
params: {berths_that_are_open_to_the_ships_of_all_lines_by_day_and_by_night: 3}
templates:
  port:
    parts:
      berths:
        is: resource
        capacity: params.berths_that_are_open_to_the_ships_of_all_lines_by_day_and_by_night
    rules: [{rate: 2/d, do: spawn(ship)}]
  ship:
    parts: {berth: {is: ticket, for: berths}}
    rules:
      - {on: start, do: berth.request(hold=exponential(1 d))}
      - {on: berth.released, do: remove()}
platforms: [{template: port}]
results: {wait: port.berths.wait.p90 in h, busy: port.berths.busy.mean}
titles:
  wait: {title: The time for which nine ships in ten wait at most at anchor before a berth is free}
  busy: {title: Среднее число причалов занятых судами ожидающими окончания выгрузки}
  port.berths.wait: {title: Ожидание свободного причала на внешнем рейде для всех судов}
  port.berths.busy: {title: 荷役が終わるのを待っている船が使っている岸壁の数を時間で平均したもの}
  port.berths.waiting: {title: Hafeneinfahrtswarteschlangenlängendurchschnittswert}
`,
};

const commands = {
  "long titles in other scripts": "run titled.yaml",
  "a production line": "run line.yaml",
  "a partition": "run boids --end 5s --regions 4 --set params.activation=all-at-once",
  "a sweep of one point": "sweep emergency --end 10d --replications 3",
  "a sweep of one factor": "sweep dispatch --end 2d --vary params.basic=2,4 --replications 3",
  "a sweep of two factors":
    "sweep queue-mm1 --end 20min --vary params.servers=1,2 --vary params.service=0.5s,1s --replications 3",
  "a sweep with a baseline":
    "sweep grid-rbts2 --vary params.plan=none,recloser,tie --set sweep.baseline=0 --replications 3",
  "a sweep over time": "sweep over-time.yaml --vary params.beta=1,2",
  "a sensitivity analysis": "sweep sensitivity.yaml",
  "a fit": "sweep fit.yaml",
  "a sweep with long titles":
    "sweep titled.yaml --replications 3 --vary params.berths_that_are_open_to_the_ships_of_all_lines_by_day_and_by_night=3,4",
};
for (const file of readdirSync(scenarios).filter((name) => name.endsWith(".yaml"))) {
  const name = file.replace(/\.yaml$/, "");
  commands[name] = `run ${name} ${shortened[name] ?? ""}`.trim();
}

const scratch = mkdtempSync(join(tmpdir(), "simnode-web-"));
let browser;
let page;

before(async () => {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(scratch, name), text);
  browser = await launch();
  // Without its script, a sweep's report shows all of its outputs at once.
  page = await browser.newPage({ javaScriptEnabled: false });
});
after(() => {
  rmSync(scratch, { recursive: true });
  return browser?.close();
});

for (const [name, command] of Object.entries(commands)) {
  test(`nothing is clipped in the report of ${name}`, async () => {
    const out = mkdtempSync(join(scratch, "out-"));
    const args = [...command.split(" "), "--workers", "1", "--out", out];
    await promisify(execFile)(simnode(), args, { cwd: scratch });
    await page.goto(pathToFileURL(join(out, "report.html")).href);
    assert.ok(await page.locator("figure svg text").count(), "the report has no plot");
    assert.deepEqual(await faultsOf(page), []);
  });
}

test("each way to clip a label is noticed", async () => {
  await page.setContent(`<!DOCTYPE html>
<figure style="width: 200px; white-space: nowrap"><h3>Plot</h3>
<svg width="200" height="100">
  <text x="180" y="20">too far</text>
  <text y="50">under</text><text x="10" y="54">over</text>
  <text y="90">Wait (…</text>
</svg>
<p style="margin-left: 400px">a legend</p>
<div style="overflow: hidden; height: 20px"><table><tr><td>${"cell ".repeat(20)}<tr><td>more</table></div>
</figure>`);
  assert.deepEqual(await faultsOf(page), [
    'Plot: "too far" leaves its drawing',
    'Plot: "over" lies over "under"',
    'Plot: "Wait (…" has an ellipsis',
    "Plot: a table is too wide",
    "Plot: a table is too tall",
    'Plot: "a legend" leaves its box',
    "the page: it is wider than the window on a phone",
  ]);
});
