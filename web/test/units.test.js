// The parts of the page that need no browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const modules = ["address", "format", "meter", "map/clock", "map/dots", "map/projection", "map/shapes", "panels/measure"];
const { outputFiles } = await build({
  stdin: { contents: modules.map((name) => `export * from "./${name}";`).join(""), resolveDir: fileURLToPath(new URL("../src", import.meta.url)) },
  bundle: true,
  format: "esm",
  write: false,
});
const { Clock, Dots, formatAddress, formatField, formatTime, measureOf, Meter, parseAddress, parseSeconds, Projection, shapeOf } =
  await import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);

const near = (got, want, within = 1e-6) => assert.ok(Math.abs(got - want) <= within, `got ${got}, want ${want}`);

test("an address is read back as it was written", () => {
  const hash = "#run=job-2&time=1d2h&done=3&look=-90.123,38.5,12.5&select=7,1251731770159841834&follow=7&colour=a+%26+b&flip=x,y" +
    "&layers=regions&tab=plots&plot=&compare=job-1&theme=dark";
  assert.equal(formatAddress(parseAddress(hash)), hash);
  assert.equal(formatAddress(parseAddress("")), "#");
});

test("times suit the length of the run", () => {
  assert.equal(formatTime(50400, 86400), "14:00:00");
  assert.equal(formatTime(59.9999, 86400), "00:01:00");
  assert.equal(formatTime(93610.25, 1e6), "1d 02:00:10.25");
  assert.equal(formatTime(0.0015, 10), "0.0015 s");
  near(parseSeconds("1d2h3m4.5s"), 93784.5);
  near(parseSeconds("80ms"), 0.08);
});

test("an angle loses the error of rounding, which other numbers keep", () => {
  const shown = (unit) => formatField({ value: "1.09678e-10", number: 1.09678e-10, unit });
  assert.deepEqual([shown("deg"), shown("m")], ["0 deg", "1.09678e-10 m"]);
});

test("six kinds differ by shape, moving or not", () => {
  assert.equal(new Set([0, 1, 2, 3, 4, 5].flatMap((rank) => [shapeOf(rank, false), shapeOf(rank, true)]).map(String)).size, 12);
});

test("the clock glides over uneven frames, not far beyond the last, and not while paused", () => {
  const [clock, running] = [new Clock(), { phase: "running", pace: 10 }];
  let [frame, shown] = [0, 0];
  for (let tick = 0; tick < 600; tick++) {
    const wall = 5 + tick / 60;
    if ([0, 11, 30].includes(tick % 45)) clock.arrived((frame = (10 * tick) / 60 - (tick % 2) * 0.3), wall);
    const next = frame + clock.ahead(running, wall);
    if (tick > 120) near(next - shown, 10 / 60, 0.05);
    shown = next;
  }
  assert.ok(clock.ahead(running, 100) < 10);
  assert.equal(clock.ahead({ phase: "paused", pace: 10 }, 101), 0);
});

test("entities move on until they stop, and come round on a torus", () => {
  const p = new Projection({ kind: "torus", bounds: [0, 0, 100, 100], periodic: [true, true] }, { x: 50, y: 50, span: 100 }, 100, 100);
  const dots = new Dots([{ side_m: 0 }]);
  dots.place({ count: 2, x: [10, 95], y: [10, 5], dx: [2, 2], dy: [0, -2], stop: [3, Infinity] }, 10, p);
  assert.deepEqual([dots.left[0], dots.top[0], dots.left[1], dots.top[1]], [16, 90, 15, 15]);
});

test("zooming keeps the place under the pointer, and a box can cross the antimeridian", () => {
  const earth = { kind: "earth", bounds: [-180, -90, 180, 90], periodic: [true, false] };
  const p = new Projection(earth, { x: 175, y: 50, span: 30 }, 800, 600);
  const [left, top] = new Projection(earth, p.moved(0, 0, 3, 700, 100), 800, 600).point(...p.unproject(700, 100));
  near(left, 700);
  near(top, 100);
  assert.ok(p.box()[0] > p.box()[2]);
});

test("rates come from two answers, and begin anew after a recovery", () => {
  const load = (wall, a, b) => ({
    wall_s: wall,
    regions: [a, b].map((events, region) => ({ region, events, busy_s: events / 100, lead_s: 1 - region })),
  });
  const meter = new Meter();
  const rates = () => meter.regions.map(({ rate, share, idle, waitedFor }) => [rate, share, idle, waitedFor]);
  meter.add(load(1, 100, 100));
  meter.add(load(3, 150, 250));
  assert.deepEqual(rates(), [[25, 0.25, 0.75, 0], [75, 0.75, 0.25, 1]]);
  meter.add(load(4, 10, 10));
  assert.deepEqual(rates(), [[0, 0.5, undefined, 0], [0, 0.5, undefined, 0]]);
});

test("a plot has the unit of its answer, or one that suits its values", () => {
  const of = (info, value, length = 86400, interval = length / 288) => measureOf([{ kind: "sample", unit: "", ...info }], [value], length, interval);
  assert.deepEqual(of({ unit: "s" }, 300_000), { text: "mean in d", factor: 1 / 86400 });
  assert.deepEqual(of({ unit: "s", answer_unit: "h", answer_factor: 1 / 3600 }, 300_000), { text: "mean in h", factor: 1 / 3600 });
  assert.deepEqual(of({ answer_unit: "%", answer_factor: 100 }, 0.7), { text: "%", factor: 100 });
  assert.deepEqual(of({ answer_unit: "%", answer_factor: 100 }, 7), { text: "mean", factor: 1 });
  assert.deepEqual(of({ kind: "counter", unit: "ships" }, 5, 86400, 7200), { text: "ships per hour", factor: 3600 });
  assert.deepEqual(of({ kind: "table" }, 5, 576 * 86400), { text: "per day", factor: 86400 });
  assert.equal(of({ kind: "table" }, 5, 360 * 86400).factor, 30 * 3600);
  // A count is not scaled up to a unit that is longer than its interval.
  assert.deepEqual(of({ kind: "counter", unit: "ships" }, 5), { text: "ships per 5 min", factor: 300 });
  assert.deepEqual(of({ kind: "table" }, 10, 60 * 86400), { text: "per 5 h", factor: 18000 });
  assert.deepEqual(of({ kind: "table" }, 10, 12 * 86400), { text: "per hour", factor: 3600 });
});
