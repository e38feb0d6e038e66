// The marks of reduced detail, in Chromium.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { launch, photograph, serve, View } from "./harness.js";

const scenario = `model: platforms
end: 100 s
inputs: stretch.csv
templates:
  boat:
    parts:
      radar: {is: sensor, range: 2 km, every: 1 s, stretch: 8}
    rules:
      - {on: radar.scanned, do: count(scans)}
platforms:
  - {template: boat, count: 50, in: {centre: [0 m, 0 m], radius: 10 km}}
`;

/** tinted waits until a plot has the tint, and returns the share of the plot's width that has it. */
async function tinted(page) {
  const share = await page.waitForFunction(() => {
    const canvas = document.querySelector(".plot canvas");
    if (!canvas) return 0;
    const { data } = canvas.getContext("2d").getImageData(0, canvas.height / 2, canvas.width, 1);
    const isTint = (red, i) => i % 4 === 0 && red > 190 && data[i + 2] < 120 && data[i + 3] < 255;
    return data.filter(isTint).length / document.querySelector(".plot .u-over").clientWidth;
  });
  return share.jsonValue();
}

test("reduced detail is marked while it lasts, and noted at other times", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "simnode-web-"));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "boats.yaml"), scenario);
  writeFileSync(
    join(folder, "stretch.csv"),
    "time,entity,input,factor\n20 s,,stretch,4\n60 s,,stretch,1\n",
  );
  const server = await serve("run", join(folder, "boats.yaml"), "--paused");
  t.after(server.stop);
  const browser = await launch();
  t.after(() => browser.close());
  const view = await View.open(browser, `${server.url}#tab=plots`);
  const { page } = view;
  const mark = page.getByRole("alert").getByText("Detail reduced: periods ×4");
  const detail = page.getByRole("group", { name: "Detail" });

  await view.goTo("10 s");
  assert.equal(await detail.count(), 0);
  await view.goTo("40 s");
  await mark.waitFor();
  assert.match(await detail.locator("summary").textContent(), /radar/);

  await view.goTo("80 s");
  await detail.getByText("Detail was reduced for 50 % of the run so far").click();
  await detail.getByText(/^37.5 % of .*radar/).waitFor();
  const [track, shade] = await Promise.all(
    [".track", ".track .stretched"].map((selector) => page.locator(selector).boundingBox()),
  );
  assert.ok(Math.abs((shade.x - track.x) / track.width - 0.2) < 0.01, "the start of the shade");
  assert.ok(Math.abs(shade.width / track.width - 0.4) < 0.01, "the width of the shade");
  await page.waitForFunction(() => new Promise(requestAnimationFrame));
  assert.ok(Math.abs((await tinted(page)) - 0.4) < 0.03, "the width of a plot's tint");
  await photograph(page, "stretch-after", "body");

  await detail.locator("summary").click();
  await view.goTo("30 s");
  await mark.waitFor();
  await photograph(page, "stretch", "body");
  assert.deepEqual(view.errors, []);
});
