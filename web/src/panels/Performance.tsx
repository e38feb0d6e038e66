import { useMemo } from "preact/hooks";
import type { Marks } from "../answers";
import { viridis } from "../colours";
import { useFeed } from "../feed";
import { formatDuration, formatNumber, formatShare, formatShort } from "../format";
import { type RegionLoad, sum } from "../meter";
import { Chart } from "../parts/Chart";
import type { Run } from "../run";

export function Performance({ run }: { run: Run }) {
  const { regions } = run.meter;
  const nodes = [...new Set(regions.map((region) => region.node))].filter(Boolean).sort();
  const { replay, now, reached } = run.state;
  const waits = regions.length > 0 && replay && now.s < reached.s;
  return (
    <>
      {waits && <p>The map shows a replay. These figures are those of the run itself, which waits at {run.time(reached.s, 0)}.</p>}
      {!regions.length && <p class="muted">The run is not under way, so there is no load to measure.</p>}
      {run.meter.history.length > 0 && <Rate run={run} />}
      {regions.length > 0 && <LoadTable run={run} by="Region" groups={regions.map((r) => [`${r.region} ${r.node}`, [r]])} />}
      {nodes.length > 0 && <LoadTable run={run} by="Node" groups={nodes.map((node) => [node, regions.filter((r) => r.node === node)])} />}
      {regions.length > 0 && (
        <dl class="fields muted">
          <dt>Load</dt><dd>its share of the events in the last few seconds of the run</dd>
          <dt>Idle</dt><dd>its time waiting for others, a core or the pace</dd>
          <dt>Slowest</dt><dd>how often the others were found waiting for it</dd>
          <dt>Ghosts</dt><dd>its copies of other regions' entities</dd>
        </dl>
      )}
      <Checkpoints run={run} />
    </>
  );
}

function Rate({ run }: { run: Run }) {
  const { history, regions } = run.meter;
  const last = history.at(-1)!;
  // Regions count from the last recovery. The job's count is older, but covers the whole run.
  const events = Math.max(sum(regions.map((r) => r.events)), Number(run.page.jobs?.find(({ id }) => id === run.id)?.progress?.events ?? 0));
  const line = useMemo(() => ({ label: "events per second", x: history.map((h) => h.wall - last.wall), y: history.map((h) => h.rate) }), [history]);
  return (
    <>
      {regions.length > 0 && (
        <h2>{formatNumber(Math.round(last.rate))} events per second <span class="muted">{formatNumber(events)} in all</span></h2>
      )}
      <Chart title="Events per second" lines={[line]} dark={run.page.dark} height={120} range={[Math.min(-10, line.x[0]), 0]}
        formatX={(t) => (t < 0 ? formatDuration(t) : regions.length ? "now" : "end")} />
    </>
  );
}

function LoadTable({ run, by, groups }: { run: Run; by: string; groups: [name: string, regions: RegionLoad[]][] }) {
  const total = (regions: RegionLoad[], of: (r: RegionLoad) => number) => sum(regions.map(of));
  const most = Math.max(1e-9, ...groups.map(([, regions]) => total(regions, (r) => r.share)));
  const row = ([name, regions]: [string, RegionLoad[]]) => {
    const share = total(regions, (r) => r.share);
    const measured = regions[0].idle !== undefined;
    return (
      <tr>
        <th scope="row">{name}</th>
        <td title={`${formatNumber(total(regions, (r) => r.rate))} events per second`}>
          {formatShare(share)}
          <div class="load" style={{ width: `${(100 * share) / most}%`, background: viridis(share / most, run.page.dark) }} />
        </td>
        <td>{measured ? formatShare(total(regions, (r) => r.idle!) / regions.length) : "–"}</td>
        <td>{measured ? formatShare(total(regions, (r) => r.waitedFor)) : "–"}</td>
        <td>{formatShort(total(regions, (r) => r.entities))}</td>
        <td>{formatShort(total(regions, (r) => r.ghosts))}</td>
        <td>{formatShort(total(regions, (r) => r.queued))}</td>
      </tr>
    );
  };
  return (
    <div class="scrolling">
      <table aria-label={`Load by ${by.toLowerCase()}`}>
        <thead><tr>{[by, "Load", "Idle", "Slowest", "Entities", "Ghosts", "Queue"].map((name) => <th scope="col">{name}</th>)}</tr></thead>
        <tbody>{groups.map(row)}</tbody>
      </table>
    </div>
  );
}

function Checkpoints({ run }: { run: Run }) {
  const checkpoints = useFeed<Marks>(run, "marks", run.version, 3000).answer?.checkpoints;
  return (
    <>
      <h2>Checkpoints</h2>
      {checkpoints?.length === 0 && <p class="muted">None is stored, so going back may replay from the start.</p>}
      <div class="payload">
        {checkpoints?.map(({ number, time }) => (
          <button class="link" title={`Go to checkpoint ${number}`} onClick={() => run.goTo(time.text)}>{run.time(time.s, 0)}</button>
        ))}
      </div>
    </>
  );
}
