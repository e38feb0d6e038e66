import type { Closest, Pair } from "../answers";
import { query } from "../client";
import { useFeed } from "../feed";
import { formatDistance, nameOf } from "../format";
import { Pending } from "../parts/controls";
import type { Run } from "../run";
import { GoTo } from "../time/Transport";
import { EntityCard } from "./EntityCard";

/** ClosestPairs lists them at the time shown. The pair that is selected unfolds to show both. */
export function ClosestPairs({ run }: { run: Run }) {
  const { page, about } = run;
  const kind = page.address.pairs;
  const spaceless = about.space.kind === "none";
  const feed = useFeed<Closest>(run, spaceless ? undefined : query("closest", { kind, limit: 10 }), run.version, 2000);
  if (spaceless) return <p class="muted">This model has no space, so its entities have no distances.</p>;
  const closest = run.state.phase === "moving" || (run.still && feed.busy) ? undefined : feed.answer;
  return (
    <>
      <div class="row wrapping">
        <GoTo run={run} label="At time" />
        <select aria-label="Kind" value={kind} onChange={(e) => page.set({ pairs: e.currentTarget.value })}>
          <option value="">all that are seen</option>
          {about.kinds.map(({ name }) => <option value={name}>{name}</option>)}
        </select>
      </div>
      {!closest && <Pending feed={feed} text={run.state.phase === "moving" ? "Going there…" : "Measuring…"} />}
      {closest && <h2>Closest at {run.time(closest.time.s)}</h2>}
      {closest && <p class="muted">{closest.pairs.length ? "Choose a pair to see what each is about to do." : "There is no pair at this time."}</p>}
      <ol class="pairs" aria-label="Closest pairs">{closest?.pairs.map((pair) => <PairItem key={pair.a.id + " " + pair.b.id} run={run} pair={pair} />)}</ol>
    </>
  );
}

function PairItem({ run, pair: { a, b, distance_m: distance, vertical_m: vertical } }: { run: Run; pair: Pair }) {
  const { selected } = run.page.address;
  const chosen = selected.length === 2 && selected.includes(a.id) && selected.includes(b.id);
  const choose = () => {
    if (chosen) return run.page.select([]);
    // While the run goes on the pair soon leaves this list.
    run.page.select([a.id, b.id], run.still ? "closest" : "inspect");
    run.reveal([a, b], true);
  };
  return (
    <li>
      <button class="pair" aria-expanded={chosen} onClick={choose}>
        <span class="grow">{nameOf(a)}<br />{nameOf(b)}</span>
        <span>
          <b>{formatDistance(distance)}</b> {run.about.space.kind === "earth" ? "over the ground" : "apart"}
          {vertical !== 0 && <div class="muted">{formatDistance(Math.abs(vertical))} in height</div>}
        </span>
      </button>
      {chosen && [a, b].map(({ id }) => <EntityCard key={id} run={run} id={id} />)}
    </li>
  );
}
