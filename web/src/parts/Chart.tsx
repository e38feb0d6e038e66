import { useLayoutEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { alarm, categories, font, theme } from "../colours";
import { formatNumber } from "../format";
import type { Span } from "../stretch/answer";
import { letterWidth, timeTicks, valueLabels } from "./axes";
import type { Caption } from "./picture";

/** The colour of a Line tells its series, and its dashes tell its run. Both count from 0. */
export interface Line { label: string; x: number[]; y: (number | null)[]; series?: number; run?: number }

interface Props {
  title: string;
  lines: Line[];
  dark: boolean;
  /** range is that of x, in seconds, and now is marked. */
  range: [number, number];
  now?: number;
  /** stretched are the times of reduced detail, which are tinted. */
  stretched?: Span[];
  formatX: (seconds: number) => string;
  origin?: number;
  stepped?: boolean;
  height?: number;
  /** onZoom gets the range that the user has dragged across, or none after a double click. */
  onZoom?: (range?: [number, number]) => void;
}

const rightPadding = 24;
const dashes = [[], [6, 3], [2, 2], [8, 3, 2, 3]];

/** Chart draws lines over time on one axis. */
export function Chart(props: Props) {
  const { lines, dark, range, now } = props;
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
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
  }, [labels, dark, props.height, props.stepped]);

  const drawn = useRef<unknown[]>([]);
  useLayoutEffect(() => {
    const wanted = [now, props.stretched, ...range, ...lines.map((line) => line.y)];
    if (wanted.some((value, i) => value !== drawn.current[i])) plot.current!.setData(joined(lines));
    drawn.current = wanted;
  });
  return <div ref={element} class="chart" role="figure" aria-label={props.title} onDblClick={() => props.onZoom?.()} />;
}

/** keyOf says how a line is drawn. */
export function keyOf({ label, series = 0, run = 0 }: Line): Required<Caption> {
  return { text: label, stroke: categories[series % categories.length] + (run ? "99" : ""), dash: dashes[run % dashes.length] };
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
    padding: [8, rightPadding, 0, 0],
    cursor: { drag: { x: !!props().onZoom, y: false, setScale: false, dist: 5 }, y: false },
    scales: { x: { time: false, range: () => props().range }, y: { range: (_, least, most) => valueRange(least, most) } },
    axes: [
      { ...axis, size: 28, gap: 9, splits: (chart, _, least, most) => splits(least, most, chart.bbox.width / uPlot.pxRatio, props()), values: (_, values) => values.map(props().formatX) },
      { ...axis, size: (_, labels) => Math.max(58, ...(labels ?? []).map((text) => Math.ceil(text.length * letterWidth) + 6)), space: 28, values: (_, values) => valueLabels(values) },
    ],
    series: [
      { label: "at", value: (_, v) => (v === null ? "" : props().formatX(v)) },
      ...lines.map(keyOf).map(({ text, stroke, dash }, i): uPlot.Series => ({
        label: text,
        stroke,
        dash: dash.map((length) => length * devicePixelRatio),
        width: 1.5,
        spanGaps: true,
        points: { show: () => props().lines[i].y.filter((v) => v !== null).length < 12 },
        paths: stepped ? uPlot.paths.stepped!({ align: 1 }) : undefined,
        value: (_, v) => (v === null ? "" : formatNumber(v)),
      })),
    ],
    legend: { markers: { dash: (_, i) => (["solid", "dashed", "dotted", "double"] as const)[(lines[i - 1]?.run ?? 0) % dashes.length] } },
    hooks: {
      drawAxes: [(chart) => tint(chart, props().stretched)],
      draw: [(chart) => markNow(chart, props().now)],
      setSelect: [(chart) => zoom(chart, props())],
    },
  };
}

/** valueRange begins at 0 unless that would flatten the lines. */
function valueRange(least: number | null, most: number | null): uPlot.Range.MinMax {
  if (least === null || most === null) return [0, 1];
  return uPlot.rangeNum(least > 0 && least < 0.7 * most ? 0 : least, most, 0.1, true);
}

/** splits leaves out a last label that the edge would cut. */
function splits(least: number, most: number, width: number, { formatX: format, origin }: Props): number[] {
  const fits = (t: number) => (format(t).length * letterWidth) / 2 <= rightPadding + (width * (most - t)) / (most - least);
  return timeTicks(least, most, width, format, origin).filter(fits);
}

/** zoom goes no closer than two intervals, between which there is nothing more to see. */
function zoom(chart: uPlot, { onZoom, range }: Props): void {
  const { left, width } = chart.select;
  if (!width) return;
  const [from, to] = [left, left + width].map((x) => chart.posToVal(x, "x"));
  const least = 2 * (chart.data[0][1] - chart.data[0][0]);
  chart.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
  const margin = Math.max(0, least - (to - from)) / 2;
  if (least > 0) onZoom?.([Math.max(range[0], from - margin), Math.min(range[1], to + margin)]);
}

function tint(chart: uPlot, spans: Span[] = []): void {
  const { left, top, width, height } = chart.bbox;
  chart.ctx.save();
  chart.ctx.fillStyle = `${alarm}33`;
  for (const span of spans) {
    const from = Math.max(chart.valToPos(span.from_s, "x", true), left);
    const to = Math.min(chart.valToPos(span.to_s, "x", true), left + width);
    if (from < to) chart.ctx.fillRect(from, top, Math.max(to - from, devicePixelRatio), height);
  }
  chart.ctx.restore();
}

function markNow(chart: uPlot, now: number | undefined): void {
  if (now === undefined || now < chart.scales.x.min! || now > chart.scales.x.max!) return;
  chart.ctx.save();
  chart.ctx.fillStyle = alarm;
  chart.ctx.fillRect(Math.round(chart.valToPos(now, "x", true)), chart.bbox.top, Math.ceil(devicePixelRatio), chart.bbox.height);
  chart.ctx.restore();
}
