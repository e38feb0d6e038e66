import { useLayoutEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { alarm, categories, font, theme } from "../colours";
import { formatNumber, formatShort } from "../format";
import { roundDuration } from "../time/presets";

/** The colour of a Line tells its series, and its dashes tell its run. Both count from 0. */
export interface Line { label: string; x: number[]; y: (number | null)[]; series?: number; run?: number }

interface Props {
  title: string;
  lines: Line[];
  dark: boolean;
  /** range is that of x, in seconds, and now is marked. */
  range: [number, number];
  now?: number;
  formatX: (seconds: number) => string;
  stepped?: boolean;
  height?: number;
}

const dashes = [[], [6, 3], [2, 2], [8, 3, 2, 3]];

/** Chart draws lines over time on one axis. */
export function Chart(props: Props) {
  const { lines, dark, range, now } = props;
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>();
  const latest = useRef(props);
  latest.current = props;

  const labels = JSON.stringify(lines.map((line) => line.label));
  useLayoutEffect(() => {
    const parent = element.current!;
    const chart = (plot.current = new uPlot(options(() => latest.current, parent.clientWidth), joined(lines), parent));
    const observer = new ResizeObserver(() => chart.width !== parent.clientWidth && chart.setSize({ width: parent.clientWidth, height: chart.height }));
    observer.observe(parent);
    return () => {
      observer.disconnect();
      chart.destroy();
    };
  }, [labels, dark]);

  const drawn = useRef<unknown[]>([]);
  useLayoutEffect(() => {
    const wanted = [now, ...range, ...lines.map((line) => line.y)];
    if (wanted.some((value, i) => value !== drawn.current[i])) plot.current!.setData(joined(lines));
    drawn.current = wanted;
  });
  return <div ref={element} class="chart" role="figure" aria-label={props.title} />;
}

function joined(lines: Line[]): uPlot.AlignedData {
  return uPlot.join(lines.map((line) => [line.x, line.y]));
}

function options(props: () => Props, width: number): uPlot.Options {
  const { lines, dark, stepped, height = 150 } = props();
  const colours = theme(dark);
  const axis: uPlot.Axis = { font, stroke: colours.muted, grid: { stroke: colours.grid, width: 1 }, ticks: { show: false }, gap: 4 };
  return {
    width,
    height,
    padding: [8, 22, 0, 0],
    cursor: { drag: { x: false, y: false }, y: false },
    scales: { x: { time: false, range: () => props().range }, y: { range: (_, least, most) => valueRange(least, most) } },
    axes: [
      { ...axis, size: 24, splits: (chart, _, least, most) => splits(least, most, chart.width, props().formatX), values: (_, values) => values.map(props().formatX) },
      { ...axis, size: 58, space: 28, values: (_, values) => values.map(formatShort) },
    ],
    series: [
      { label: "at", value: (_, v) => (v === null ? "" : props().formatX(v)) },
      ...lines.map(({ label, series = 0, run = 0 }, i): uPlot.Series => ({
        label,
        stroke: categories[series % categories.length] + (run ? "99" : ""),
        dash: dashes[run % dashes.length].map((length) => length * devicePixelRatio),
        width: 1.5,
        spanGaps: true,
        points: { show: () => props().lines[i].y.filter((v) => v !== null).length < 12 },
        paths: stepped ? uPlot.paths.stepped!({ align: 1 }) : undefined,
        value: (_, v) => (v === null ? "" : formatNumber(v)),
      })),
    ],
    legend: { markers: { dash: (_, i) => (["solid", "dashed", "dotted", "double"] as const)[(lines[i - 1]?.run ?? 0) % dashes.length] } },
    hooks: { draw: [(chart) => markNow(chart, props().now)] },
  };
}

/** valueRange begins at 0 unless that would flatten the lines. */
function valueRange(least: number | null, most: number | null): uPlot.Range.MinMax {
  if (least === null || most === null) return [0, 1];
  return uPlot.rangeNum(least > 0 && least < 0.7 * most ? 0 : least, most, 0.1, true);
}

/** splits returns as many round times as have room for their labels. */
function splits(least: number, most: number, width: number, format: (seconds: number) => string): number[] {
  for (let parts = 4; most > least && parts >= 1; parts--) {
    const step = roundDuration((most - least) / parts);
    const first = Math.ceil(least / step);
    const times = Array.from({ length: Math.floor(most / step + 1e-9) - first + 1 }, (_, i) => (first + i) * step);
    if (times.every((t) => (format(t).length + 1) * 8.5 * times.length < width)) return times;
  }
  return [];
}

function markNow(chart: uPlot, now: number | undefined): void {
  if (now === undefined) return;
  chart.ctx.save();
  chart.ctx.fillStyle = alarm;
  chart.ctx.fillRect(Math.round(chart.valToPos(now, "x", true)), chart.bbox.top, Math.ceil(devicePixelRatio), chart.bbox.height);
  chart.ctx.restore();
}
