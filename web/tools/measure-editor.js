// Prints how long the editor takes to open 10,000 platforms, and to show each step of a drag among them.
import { edit, launch, View } from "../test/harness.js";

const count = 10_000;
const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];
const rows = (row) =>
  Array.from({ length: count }, (_, i) =>
    row(`p${i}`, 1 + (i % 100), 1 + Math.floor(i / 100)),
  ).join("\n");
const head = `model: platforms
end: 1 h
areas: {field: {west: 1 km, east: 100 km, south: 1 km, north: 100 km}}
templates: {boat: {parts: {move: {is: mover, speed: 20 kt}}}}
platforms:
  - {template: boat, name: leader, at: [-5 km, 50 km]}
`;
const table = `name,x (m),y (m)\n${rows((name, x, y) => `${name},${x}000,${y}000`)}\n`;
const cases = {
  count: [`${head}  - {template: boat, count: ${count}, in: field}\n`],
  table: [`${head}  - {template: boat, table: boats.csv}\n`, { "boats.csv": table }],
  listed: [
    `${head}${rows((name, x, y) => `  - {template: boat, name: ${name}, at: [${x} km, ${y} km]}`)}\n`,
  ],
};

/** measure counts the opening from the start of the program, with a browser that is already there. */
async function measure(browser, text, files) {
  const view = new View(await browser.newPage({ viewport: { width: 1280, height: 760 } }));
  const began = performance.now();
  const file = await edit(text, files);
  const { page } = view;
  const painted = () =>
    page.evaluate(
      () => new Promise((done) => requestAnimationFrame(() => done(performance.now()))),
    );
  await page.goto(`${file.url}&look=-5000,50000,260000`);
  await view.settled();
  await page.getByText("Click to select").waitFor();
  await painted();
  const opened = performance.now() - began;
  const { x, y, width, height } = await page.locator(".surface").boundingBox();
  await page.mouse.move(x + width / 2, y + height / 2);
  await page.mouse.down();
  await page.mouse.move(x + width / 2 - 10, y + height / 2);
  const start = await painted();
  await page.mouse.move(x + width / 2 - 130, y + height / 2, { steps: 60 });
  const dragged = await painted();
  await page.mouse.up();
  await view.settled();
  const saved = await painted();
  if (file.read() === text) throw new Error("the drag has changed nothing");
  await page.close();
  await file.stop();
  return [opened, (dragged - start) / 60, saved - dragged];
}

const browser = await launch();
for (const [name, [text, files]] of Object.entries(cases)) {
  const runs = [];
  while (runs.length < 3) runs.push(await measure(browser, text, files));
  const [opened, step, saved] = [0, 1, 2].map((i) => Math.round(median(runs.map((run) => run[i]))));
  console.log(
    `${name}, median of 3: opened in ${opened} ms; ${step} ms for a step of a drag; saved and surveyed in ${saved} ms`,
  );
}
await browser.close();
