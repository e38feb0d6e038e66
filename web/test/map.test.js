// Networks and fields on the map, in Chromium. The tests read the pixels that the page has drawn.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { launch, servePaused, View } from "./harness.js";

const [red, green, blue, orange, grey] = ["#D55E00", "#009E73", "#0072B2", "#E69F00", "#8A8F98"];
const [edgeCanvas, entityCanvas] = [".surface canvas:nth-child(2)", ".surface canvas:last-child"];
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

async function open(t, ...args) {
  const server = await servePaused(...args);
  t.after(server.stop);
  const view = await View.open(browser, server.url);
  t.after(async () => {
    await view.page.close();
    assert.deepEqual(view.errors, []);
  });
  await view.shows("paused");
  return view;
}

/** paints waits until a canvas has all of some colours, and none of others. */
function paints({ page }, canvas, present, absent = []) {
  const check = ([selector, present, absent]) => {
    const source = document.querySelector(`.map[aria-busy="false"] ${selector}`);
    if (!source) return false;
    const copy = new OffscreenCanvas(source.width, source.height).getContext("2d");
    copy.drawImage(source, 0, 0);
    const pixels = new DataView(copy.getImageData(0, 0, source.width, source.height).data.buffer);
    const seen = new Set();
    for (let at = 0; at < pixels.byteLength; at += 4) seen.add(pixels.getUint32(at));
    const has = (colour) => seen.has(Number.parseInt(`${colour.slice(1)}FF`, 16));
    return present.every(has) && !absent.some(has);
  };
  return page.waitForFunction(check, [canvas, present, absent], { polling: 50 });
}

for (const layout of [
  ["--regions", "3"],
  ["--nodes", "2"],
]) {
  test(`the split of a grid is seen, and undone by going back, with ${layout.join(" ")}`, async (t) => {
    const view = await open(t, "grid-fault.yaml", ...layout);
    const broken = view.page.locator(".legend").getByText("broken");
    await view.goTo("5 s");
    await paints(view, edgeCanvas, [grey], [red]);
    await view.goTo("6 s");
    await paints(view, edgeCanvas, [grey, red]);
    await broken.waitFor();
    await view.goTo("3 s");
    await paints(view, edgeCanvas, [grey], [red]);
    await broken.waitFor({ state: "detached" });
    await view.page.getByRole("checkbox", { name: /^network/ }).uncheck();
    await paints(view, edgeCanvas, [], [grey]);
    await view.address("flip=network");
  });
}

test("routes are coloured by their flow, from one end of the scale to the other", async (t) => {
  const view = await open(t, "queue-network.yaml");
  await view.goTo("2d 00:00:00");
  // The scale covers every frame so far, and one on the way may have had a larger flow.
  // So load the page again, without the earlier time that its address may still have.
  await view.page.goto(new URL(view.page.url()).origin);
  await view.shows("paused", "2d 00:00:00");
  await view.page.getByText("expected flow (1/h)").waitFor();
  const ramp = await view.page
    .locator(".legend .ramp")
    .first()
    .evaluate((element) => element.style.background);
  const hex = (rgb) =>
    `#${rgb
      .match(/\d+/g)
      .map((channel) => Number(channel).toString(16).padStart(2, "0"))
      .join("")}`;
  const stops = ramp.match(/rgb\(.*?\)/g).map(hex);
  await paints(view, edgeCanvas, [stops[0], stops.at(-1)], [grey]);
});

test("animals keep their colours above their grass", async (t) => {
  const view = await open(t, "wolf-sheep.yaml");
  await paints(view, entityCanvas, [blue, orange], [grey]);
  await view.page.getByRole("checkbox", { name: /^grass 10,000/ }).waitFor();
});

test("a field too large for its cells has the model's colours, and the pointer names them", async (t) => {
  const view = await open(
    t,
    "wildfire.yaml",
    "--set",
    "params.side=500",
    "--set",
    "params.density=1",
  );
  await view.goTo("0d 00:06:00");
  await paints(view, entityCanvas, [green, red, grey]);
  await view.page.getByRole("application").hover();
  await view.page.getByRole("tooltip").filter({ hasText: "forest tree" }).waitFor();
});
