import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { About, Marks, Moment } from "../answers";
import { categories } from "../colours";
import { useFeed } from "../feed";
import { clamp, exactTime, formatField, formatNumber, parseSeconds } from "../format";
import { timeTicks } from "../parts/axes";
import type { Run } from "../run";
import { Shades } from "../stretch/Detail";
import { roundDuration } from "./presets";

interface Mark { time: Moment; text: string; entities?: string[] }
interface Lane { name: string; count: number; marks: Mark[] }

/** Timeline shows how far the run is, and below that a lane of marks for its checkpoints and for each table. */
export function Timeline({ run }: { run: Run }) {
  const { state, length, iterations } = run;
  const { answer } = useFeed<Marks>(run, "marks", run.version + state.reached.text, 2000);
  const lanes = useMemo(() => lanesOf(run.about, answer), [answer]);
  const drawnLanes = useMemo(() => lanes.map((lane, i) => <LaneView run={run} lane={lane} colour={categories[i % categories.length]} />), [lanes, length]);
  const [pointed, setPointed] = useState<number>();
  const track = useRef<HTMLDivElement>(null);
  const [trackWidth, setTrackWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([{ contentRect }]) => setTrackWidth(contentRect.width));
    observer.observe(track.current!);
    return () => observer.disconnect();
  }, []);
  const at = (seconds: number) => percent(seconds, length);
  const timeAt = (e: MouseEvent) => {
    const { left, width } = (e.currentTarget as HTMLElement).getBoundingClientRect();
    const step = roundDuration((4 * length) / width);
    return clamp(Math.round((((e.clientX - left) / width) * length + run.origin) / step) * step - run.origin, 0, length);
  };
  return (
    <div class={run.about.start ? "timeline dated" : "timeline"}>
      <div ref={track} class="track" role="slider" tabIndex={0} aria-label="Timeline"
        aria-valuemin={0} aria-valuemax={length} aria-valuenow={state.now.s} aria-valuetext={run.time(state.now.s, 0)}
        onPointerMove={(e) => setPointed(timeAt(e))} onPointerLeave={() => setPointed(undefined)}
        onClick={(e) => run.goTo(exactTime(timeAt(e), Math.max(run.about.end.s, run.length)))} onKeyDown={(e) => onKey(e, run, lanes)}>
        <div class="bar">
          <div class="reached" style={{ width: at(state.reached.s) }} />
          <div class="passed" style={{ width: at(state.now.s) }} />
        </div>
        <Shades run={run} />
        {iterations && <span class="name muted">iteration</span>}
        {iterations?.numbered(length, trackWidth).map((n) => <span class="iteration" style={{ left: at(iterations.startOf(n)) }}>{n}</span>)}
        {!iterations && timeTicks(0, length, trackWidth, run.tick, run.origin).map((t) => <span class="tick" style={{ left: at(t) }}>{run.tick(t)}</span>)}
        {state.breakpoints.map(({ time, text }) => time && <i class="breakpoint" title={text} style={{ left: at(parseSeconds(time)) }} />)}
        {state.target && <i class="now target" style={{ left: at(state.target.s) }} />}
        <i class="now" style={{ left: at(state.now.s) }} />
        {pointed !== undefined && <span class="tip pointed" style={{ left: at(pointed) }}>{iterations ? run.time(pointed, 0) : run.tick(pointed)}</span>}
      </div>
      <div class="lanes">{drawnLanes}</div>
    </div>
  );
}

function percent(seconds: number, length: number): string {
  return `${clamp((100 * seconds) / length, 0, 100)}%`;
}

/** lanesOf includes those without a mark, or the timeline would jump when the first appears. */
function lanesOf(about: About, { checkpoints, tables }: Marks = { checkpoints: [], tables: [] }): Lane[] {
  const declared = about.series.filter(({ kind }) => kind === "table");
  const all = declared.map(({ name }) => tables.find((table) => table.name === name) ?? { name, count: 0, rows: [] });
  const lanes = all.map(({ name, count, rows }): Lane => ({
    name,
    count,
    marks: rows.map(({ time, entity, fields }) => ({
      time,
      entities: [entity, ...fields.filter((f) => f.entity).map((f) => f.value)].filter((id) => id !== "0"),
      text: fields.map((f) => `${f.name}: ${formatField(f)}`).join("\n"),
    })),
  }));
  const saved = checkpoints.map(({ number, time }) => ({ time, text: `number ${number}` }));
  return about.recording ? lanes : [...lanes, { name: "checkpoints", count: saved.length, marks: saved }];
}

function LaneView({ run, lane, colour }: { run: Run; lane: Lane; colour: string }) {
  const some = lane.marks.length < lane.count ? `${lane.marks.length} of ` : "";
  return (
    <div class="lane" style={{ color: colour }}>
      <span class="name muted" title={`${lane.name}: ${some}${formatNumber(lane.count)}`}>{lane.name}</span>
      {!lane.marks.length && <span class="muted">none</span>}
      {lane.marks.map((mark) => (
        <button tabIndex={-1} title={`${lane.name} at ${run.time(mark.time.s)}\n${mark.text}`}
          style={{ left: percent(mark.time.s, run.length) }} onClick={() => goToMark(run, mark)} />
      ))}
    </div>
  );
}

async function goToMark(run: Run, { time, entities }: Mark): Promise<void> {
  if ((await run.goTo(time.text)) && entities?.length) await run.inspectAll(entities, "inspect");
}

function onKey(e: KeyboardEvent, run: Run, lanes: Lane[]): void {
  const now = (run.state.target ?? run.state.now).s;
  const step = roundDuration(run.length / 100);
  const times: Record<string, number> = {
    ArrowLeft: now - step, ArrowRight: now + step, PageDown: now - 10 * step, PageUp: now + 10 * step, Home: 0, End: run.length,
  };
  if (e.key in times && !e.altKey && !e.metaKey) {
    e.preventDefault();
    void run.goTo(exactTime(times[e.key], Math.max(run.about.end.s, run.length)));
  } else if (e.key === "[" || e.key === "]") {
    const marks = lanes.flatMap((lane) => lane.marks).sort((a, b) => a.time.s - b.time.s);
    const mark = e.key === "[" ? marks.findLast((m) => m.time.s < now) : marks.find((m) => m.time.s > now);
    if (mark) void goToMark(run, mark);
  }
}
