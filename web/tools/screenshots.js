// Makes the pictures of the live view in the manual. It needs pngquant, which makes them small.
// Its arguments are a directory and the names of some pictures; the default is all, in the manual.
// For harbour-live, AIS_INPUTS is the full path of a table of inputs with real reports.
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { edit, launch, scenarios, servePaused, View } from "../test/harness.js";

const directory = process.argv[2] ?? fileURLToPath(new URL("../../docs/images/view", import.meta.url));
const only = process.argv.slice(3);

async function askWhy(view) {
  await view.page.getByRole("button", { name: "Why?" }).first().click();
  await view.page.getByRole("list", { name: "Causes" }).waitFor();
}

/** Each is a name, an example with its flags, a time, the rest of the address, and what is done then. */
const pictures = [
  ["airspace", "airspace-us", "14:00:00", "tab=plots"],
  ["why", "grid-fault", "6 s", "tab=events&event=shed", askWhy],
  ["wolf-sheep", "wolf-sheep", "10 s", "tab=plots"],
  ["city", "city", "iteration 1 of 50, 01:40:00", ""],
  ["rescue", "rescue", "00:50:00", "select=1"],
  ["harbour", "harbour", "2024-06-01 08:20:00", "select=1"],
  ["harbour-live", `harbour-live --inputs ${process.env.AIS_INPUTS}`, "2020-06-30 00:15:00", "select=1"],
  ["harbour-surge", "harbour-surge", "200 s", "tab=plots"],
  ["exercise", "exercise", "00:10:00", "select=1"],
  ["pursuit", "pursuit", "21 s", "select=1"],
  ["survey", "survey", "840 s", "select=2"],
  ["lanchester", "lanchester --set params.split=true", "230 s", "tab=plots"],
  ["dispatch", "dispatch", "2025-03-05 11:00:00", "tab=plots"],
  ["job-shop", "job-shop --end 40d --set warm_up=0s", "39d 12:00:00", "tab=plots&plot=lead&plot=group.machines.waiting"],
  ["emergency", "emergency --end 14d", "2025-03-16 20:00:00", "tab=plots"],
  ["radar", "radar", "780 s", "select=1"],
  ["grid-chain", "grid-chain", "5.3 s", "select=3"],
  ["radar-3d", "radar", "720 s", "3d=68,-30,0&look=-68.6,42,4.5&theme=dark"],
];

async function photograph(view, name) {
  await view.page.evaluate(() => document.activeElement.blur());
  await view.page.waitForTimeout(1500); // for the panels
  execFileSync("pngquant", ["--force", "--nofs", "--output", `${directory}/${name}.png`, "-"], { input: await view.page.screenshot() });
  await view.page.close();
}

const viewport = { width: 1200, height: 720 };
mkdirSync(directory, { recursive: true });
const browser = await launch();
for (const [name, example, time, address, then] of pictures) {
  if (only.length > 0 && !only.includes(name)) continue;
  const [scenario, ...flags] = example.split(" ");
  const server = await servePaused(`${scenario}.yaml`, ...flags, "--regions", example === "wolf-sheep" ? "1" : "4");
  const view = await View.open(browser, `${server.url}#${address}`, { viewport });
  await view.goTo(time);
  await view.drawn();
  await then?.(view);
  await photograph(view, name);
  await server.stop();
}
if (only.length === 0 || only.includes("editor")) {
  const file = await edit(readFileSync(`${scenarios}/rescue.yaml`));
  const view = await View.open(browser, file.url, { viewport });
  await view.tab("Templates");
  await view.click("drone");
  await view.settled();
  await photograph(view, "editor");
  await file.stop();
}
await browser.close();
