// Tracks, the filter, the legend's place and picture, and structured fields.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { launch, photograph, servePaused, View } from "./harness.js";

const contents = ["map/beside", "map/extent", "map/projection", "map/tracks", "parts/refs"]
  .map((name) => `export * from "./${name}";`)
  .join("");
const resolveDir = fileURLToPath(new URL("../src", import.meta.url));
const { outputFiles } = await build({
  stdin: { contents, resolveDir },
  bundle: true,
  format: "esm",
  write: false,
});
const { fitBeside, foldRefs, pieces, Projection, uncovered, withTrack } = await import(
  `data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`
);

const earth = { kind: "earth", bounds: [-180, -90, 180, 90] };
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

async function open(t, hash, ...args) {
  const server = await servePaused(...args);
  t.after(server.stop);
  const view = await View.open(browser, server.url + hash);
  t.after(async () => {
    await view.page.close();
    assert.deepEqual(view.errors, []);
  });
  return view;
}

async function submit(page, label, text) {
  await page.getByLabel(label, { exact: true }).fill(text);
  await page.keyboard.press("Enter");
}

/** inked waits until the map has from least to most pixels in the colour of tracks. */
function inked(page, least, most) {
  const count = ([least, most]) => {
    const source = document.querySelector('.map[aria-busy="false"] canvas:last-child');
    if (!source) return false;
    const copy = new OffscreenCanvas(source.width, source.height).getContext("2d");
    copy.drawImage(source, 0, 0);
    const n = new Uint32Array(
      copy.getImageData(0, 0, source.width, source.height).data.buffer,
    ).filter((pixel) => pixel === 0xff28211c).length;
    return n >= least && n <= most;
  };
  return page.waitForFunction(count, [least, most], { polling: 50 });
}

test("a track is cut where the map is, and nowhere else", () => {
  const cut = (space, x, ...places) =>
    pieces(places, new Projection(space, { x, y: 0, span: 100 }, 800, 600)).map((ends) =>
      ends.map(Math.round).join(),
    );
  assert.deepEqual(cut(earth, 175, [170, 0], [190, 10]), ["170,0,190,10"]);
  assert.deepEqual(cut(earth, 0, [170, 0], [190, 10]), ["-180,5,-170,10", "170,0,180,5"]);
  const torus = { kind: "torus", bounds: [0, 0, 10, 10], periodic: [true, true] };
  assert.deepEqual(cut(torus, 5, [5, 1], [-20, 1]), ["10,1,0,1", "10,1,0,1", "5,1,0,1"]);
  assert.equal(cut(torus, 5, [5, 1], [1e15, 1]).length, 10000);
});

test("what is fitted lies beside the legend, also a whole world", () => {
  for (const box of [
    [-179, -60, 179, 70],
    [-120, -40, 150, 60],
    [100, 60, 260, 75],
    [5, 50, 6, 51],
  ]) {
    for (const width of [430, 840, 1500]) {
      const p = new Projection(earth, fitBeside(earth, box, width, 600, 230), width, 600, 230);
      const [[west], [east]] = [p.point(box[0], box[1]), p.point(box[2], box[3])];
      assert.ok(
        230 < west && west < east && east < width,
        `${box} on ${width}: ${west} to ${east}`,
      );
    }
  }
});

test("a remote entity is brought out from behind the legend, and one out of sight is left there", () => {
  assert.deepEqual(
    uncovered(earth, [-125, 25, -65, 50], { x: [-100, -140, 145], y: [40, 55, 13] }, 840, 600, 230),
    [-140, 25, -65, 55],
  );
});

test("a fitted map takes in a track, the short way round", () => {
  assert.deepEqual(
    withTrack(
      [-175, 50, -170, 55],
      [
        [0, 160, 40],
        [9, 188, 52],
      ],
      "earth",
    ),
    [-200, 40, -170, 55],
  );
});

test("the three fields of a reference to an event become one", () => {
  const fields = Object.entries({ At: "1s", "Due.At": "5s", "Due.Key": "1", "Due.Seq": "2" }).map(
    ([name, value]) => ({ name, value }),
  );
  assert.deepEqual(foldRefs(fields), [fields[0], { name: "Due", value: "event at 5s" }]);
});

test("an aircraft that is selected late has its whole track, until a filter hides it", async (t) => {
  const view = await open(
    t,
    "#time=1h&look=-107.3,35,14",
    "airspace-us.yaml",
    "--set",
    "params.traffic=0.3",
    "--set",
    "params.profile=flat",
    "--end",
    "2h",
  );
  const { page } = view;
  await view.shows("paused", "01:00:00");
  await view.drawn();
  const map = page.getByRole("application");
  await page.getByText("Filter", { exact: true }).click();
  await view.choose("Attribute", "altitude");
  await submit(page, "Value", "high");
  await page.getByRole("alert").filter({ hasText: "altitude is in m" }).waitFor();
  await view.choose("Comparison", "between");
  await page.getByLabel("Least", { exact: true }).fill("9,000 m");
  await submit(page, "Most", "20000");
  const [passed, tested] = (await page.getByText(/^\d+ of \d+ shown/).textContent())
    .match(/\d+/g)
    .map(Number);
  assert.ok(passed > 0 && passed < tested);
  await view.address("where=altitude%3E%3D9000&where=altitude%3C%3D20000");

  await map.press("Enter");
  await page.getByText(/^On the map from 00:.* to 01:00:00/).waitFor();
  await page.getByRole("figure", { name: "Altitude over time" }).waitFor();
  await photograph(page, "track", "main");
  await view.address("select=");
  await page.reload();
  await page.getByText(`${passed} of ${tested} shown`).waitFor();
  await page.getByText(/^On the map from 00:.* to 01:00:00/).waitFor();
  await inked(page, 100, 1e4);

  const [download] = await Promise.all([
    page.waitForEvent("download"),
    view.click("Save the map as an image"),
  ]);
  if (process.env.SCREENSHOTS)
    await download.saveAs(join(process.env.SCREENSHOTS, "saved-map.png"));
  const below = await map.evaluate(
    async ({ clientHeight }, png) => {
      const picture = await createImageBitmap(
        new Blob([Uint8Array.from(atob(png), (letter) => letter.charCodeAt(0))]),
      );
      const g = new OffscreenCanvas(picture.width, picture.height).getContext("2d");
      g.drawImage(picture, 0, 0);
      const { data } = g.getImageData(
        0,
        clientHeight,
        picture.width,
        picture.height - clientHeight,
      );
      return data.filter(
        (red, i) => i % 4 === 0 && data[i + 1] > red + 60 && data[i + 1] > data[i + 2],
      ).length;
    },
    readFileSync(await download.path(), "base64"),
  );
  assert.ok(below > 200, `the picture has ${below} green pixels of the legend's scale`);

  await view.goTo("00:55:00");
  await page.getByText(/^On the map from 00:.* to 00:55:00/).waitFor();
  await page.getByText("Filter", { exact: true }).click();
  await view.choose("Attribute", "speed");
  await submit(page, "Value", "-1");
  await page.getByText("The filter hides it").waitFor();
  await page.getByText("No entity passes the filter.").waitFor();
  await inked(page, 0, 0);
  await view.click("Remove speed = -1 m/s");
  await view.click("Remove altitude >= 9000 m");
  await view.click("Play");
  await page.getByText(/^On the map from 00:.* to 0(1|2):/).waitFor();
  await view.shows("ended");
  await page
    .getByRole("article", { name: / to .*FL/ })
    .getByText(/removed/)
    .first()
    .waitFor();
});

test("a card shows lists as fields, and leads to the causes of a pending event", async (t) => {
  const view = await open(t, "#time=6s", "grid-fault.yaml");
  const { page } = view;
  await view.shows("paused", "6 s");
  await page.locator(".search input").fill("operator");
  await page.locator(".found li").first().click();
  await page.locator(".fields .items .payload").first().waitFor();
  await page.locator(".fields .items").getByText("80 MW").waitFor();
  await photograph(page, "lists");
  // The type of Open writes its own text.
  assert.deepEqual((await page.getByRole("article").textContent()).match(/.{4}[[{]/g), ["Open["]);
  await page
    .getByRole("list", { name: "Pending events" })
    .getByRole("button", { name: "Why?" })
    .first()
    .click();
  await page.getByText("roll_call at operator is due at 6.01 s").waitFor();
  await page.keyboard.press("7");
  await page.getByRole("tab", { name: "Results", selected: true }).waitFor();
});
