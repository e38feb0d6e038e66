import { useMemo, useState } from "preact/hooks";
import type { Trace } from "../answers";
import { query } from "../client";
import { useFeed } from "../feed";
import { formatNumber } from "../format";
import { Chart } from "../parts/Chart";
import { Pending } from "../parts/controls";
import { foldRefs } from "../parts/refs";
import type { Run } from "../run";
import { TracedList } from "../why/Traced";

const mostEvents = 200;
const listedAtFirst = 8;

/** History shows an entity's last events. The server runs them again to find them, so it is asked only while the run is still. */
export function History({ run, id }: { run: Run; id: string }) {
  const [fromStart, setFromStart] = useState(false);
  const [listed, setListed] = useState(listedAtFirst);
  const feed = useFeed<Trace>(run, run.still ? query("trace", { id, linked: 1, curves: 1, limit: mostEvents, from: fromStart ? "0s" : "", earlier: fromStart ? 1 : "" }) : undefined);
  useMemo(() => run.remember(...(feed.answer?.linked ?? [])), [feed.answer]);
  if (run.state.phase === "running") return <p><button onClick={() => run.playOrPause()}>Pause to see its history</button></p>;
  const trace = run.still && !feed.busy ? feed.answer : undefined;
  if (!trace) return <Pending feed={feed} text="Running its events again…" />;

  const { events, count, from } = trace;
  const cut = events.length < count && !fromStart;
  return (
    <>
      <p class="muted">
        {cut && `The last ${events.length} of `}{formatNumber(count)} {count === 1 ? "event" : "events"} since {run.time(from.s)}.{" "}
        {(cut || from.s > 0) && <button class="link" onClick={() => setFromStart(true)}>Look from the start</button>}
      </p>
      <StatePlot run={run} trace={trace} />
      <TracedList run={run} events={events} rows={listed} onMore={() => setListed(listed + 40)} />
    </>
  );
}

/** StatePlot plots one of the numeric fields that have changed. */
function StatePlot({ run, trace }: { run: Run; trace: Trace }) {
  const [chosen, setChosen] = useState("");
  const changing = useMemo(() => changingFields(trace), [trace]);
  if (!changing.size) return null;
  const name = changing.has(chosen) ? chosen : [...changing.keys()][0];
  const { x, y, stepped } = changing.get(name)!;
  return (
    <>
      <label class="row">
        <span>Plot</span>
        <select aria-label="Field to plot" value={name} onChange={(e) => setChosen(e.currentTarget.value)}>
          {[...changing.keys()].map((field) => <option value={field}>{field}</option>)}
        </select>
      </label>
      <Chart title={`History of ${name}`} lines={[{ label: name, x, y }]} dark={run.page.dark} stepped={stepped} height={120}
        range={[x[0], Math.max(x.at(-1)!, x[0] + 1e-6)]} formatX={run.tick} origin={run.origin}
        stretched={run.stretch.account?.spans} />
    </>
  );
}

function changingFields({ events, earlier = [], curves = [] }: Trace): Map<string, { x: number[]; y: (number | null)[]; stepped: boolean }> {
  const names = new Set(events.flatMap((event) => foldRefs(event.state).map((field) => field.name)));
  const values = (name: string) => {
    const curve = curves.find((field) => field.name === name);
    if (curve) return { x: curve.times_s, y: curve.values, stepped: false };
    const before = earlier.find((field) => field.name === name);
    return {
      x: [...(before?.times_s ?? []), ...events.map((event) => event.time.s)],
      y: [...(before?.values ?? []), ...events.map((event) => event.state.find((field) => field.name === name)?.number ?? null)],
      stepped: true,
    };
  };
  return new Map([...names].map((name) => [name, values(name)] as const).filter(([, { y }]) => new Set(y.filter((v) => v !== null)).size > 1));
}
