import type { Closest, Pair } from "../answers";
import { query } from "../client";
import { useFeed } from "../feed";
import { formatDistance, nameOf } from "../format";
import { Pending } from "../parts/controls";
import type { Run } from "../run";
import { GoTo } from "../time/Transport";
import { EntityCard } from "./EntityCard";

const measureName = (inSpace: boolean) => (inSpace ? "in space" : "over the ground");
const closestCall = (kind: string, inSpace: boolean, limit: number) => query("closest", { kind, limit, in: inSpace ? "space" : "" });

/** ClosestPairs lists them at the time shown. The pair that is selected unfolds to show both. */
export function ClosestPairs({ run }: { run: Run }) {
  const { page, about } = run;
  const kind = page.address.pairs;
  const earth = about.space.kind === "earth";
  const inSpace = earth && page.address.inSpace;
  const spaceless = about.space.kind === "none";
  const feed = useFeed<Closest>(run, spaceless ? undefined : closestCall(kind, inSpace, 10), run.version, 2000);
  if (spaceless) return <p class="muted">This model has no space, so its entities have no distances.</p>;
  const closest = run.state.phase === "moving" || (run.still && feed.busy) ? undefined : feed.answer;
  return (
    <>
      <div class="row wrapping">
        <GoTo run={run} label="At time" />
        <select aria-label="Kind" value={kind} onChange={(e) => page.set({ pairs: e.currentTarget.value })}>
          <option value="" title="Entities that publish nothing are excluded">any kind that others can see</option>
          {about.kinds.map(({ name }) => <option value={name}>{name}</option>)}
        </select>
        {earth && (
          <select aria-label="Distance" value={inSpace ? "space" : ""} onChange={(e) => page.set({ inSpace: e.currentTarget.value === "space" })}>
            <option value="">{measureName(false)}</option>
            <option value="space">{measureName(true)}</option>
          </select>
        )}
      </div>
      {!closest && <Pending feed={feed} text={run.state.phase === "moving" ? "Going there…" : "Measuring…"} />}
      {closest && <h2>Closest at {run.time(closest.time.s)}</h2>}
      {closest && <p class="muted">{closest.pairs.length ? "Choose a pair to see what each is about to do." : "There is no pair at this time."}</p>}
      {earth && run.still && closest?.pairs[0] && <OtherMeasure run={run} first={closest.pairs[0]} inSpace={!inSpace} />}
      <ol class="pairs" aria-label="Closest pairs">
        {closest?.pairs.map((pair) => <PairItem key={pair.a.id + " " + pair.b.id} run={run} pair={pair} inSpace={inSpace} />)}
      </ol>
    </>
  );
}

/** OtherMeasure says whether the measure that is not chosen has the same first pair. It always takes a line, so the list stays put. */
function OtherMeasure({ run, first, inSpace }: { run: Run; first: Pair; inSpace: boolean }) {
  const feed = useFeed<Closest>(run, closestCall(run.page.address.pairs, inSpace, 1));
  const other = feed.busy ? undefined : feed.answer?.pairs[0];
  if (!other) return <Pending feed={feed} text={`Measuring ${measureName(inSpace)}…`} />;
  if (other.a.id === first.a.id && other.b.id === first.b.id) return <p class="muted">The first is also the closest {measureName(inSpace)}.</p>;
  return (
    <p>
      <button class="link" onClick={() => run.page.set({ inSpace })}>Another pair is closest {measureName(inSpace)}</button>
      : {formatDistance(inSpace ? other.in_space_m : other.distance_m)}.
    </p>
  );
}

function PairItem({ run, pair, inSpace }: { run: Run; pair: Pair; inSpace: boolean }) {
  const { a, b, vertical_m: vertical } = pair;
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
          <b>{formatDistance(inSpace ? pair.in_space_m : pair.distance_m)}</b> {run.about.space.kind === "earth" ? measureName(inSpace) : "apart"}
          {vertical !== 0 && <div class="muted">{formatDistance(Math.abs(vertical))} in height</div>}
        </span>
      </button>
      {chosen && [a, b].map(({ id }) => <EntityCard key={id} run={run} id={id} />)}
    </li>
  );
}
