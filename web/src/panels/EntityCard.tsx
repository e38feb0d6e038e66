import { useEffect, useRef } from "preact/hooks";
import { toggled } from "../address";
import { isAgent, ownID } from "../agents";
import type { Entity } from "../answers";
import { query } from "../client";
import { useFeed } from "../feed";
import { formatDistance, formatNumber, nameOf } from "../format";
import type { Scene } from "../map/scene";
import { Pending, Section } from "../parts/controls";
import { EntityLink, EventItem, Fields } from "../parts/fields";
import { IconButton } from "../parts/Icon";
import type { Run } from "../run";
import { EntitySteps } from "../why/Traced";
import { History } from "./History";
import { Position } from "./Position";
import { TrackProfile } from "./TrackProfile";

/** EntityCard shows one entity: all of it, or as one of several only what it is about to do. */
export function EntityCard({ run, id, scene, whole = false }: { run: Run; id: string; scene?: Scene; whole?: boolean }) {
  const { page } = run;
  const feed = useFeed<Entity>(run, query("entity", { id }));
  const { answer: entity, error } = feed;
  useEffect(() => {
    if (entity) run.remember(...entity.linked, entity);
    else if (error) run.known.delete(id);
    page.changed();
  }, [entity, error?.status]);

  // It keeps its name after its removal.
  const agent = isAgent(run.about, id);
  const lastName = useRef(agent ? `Agent ${ownID(id)}` : `Entity ${id}`);
  if (entity) lastName.current = nameOf(entity);
  const name = lastName.current;
  const { recording } = run.about;
  const withEvents = whole && !recording && !agent;
  const following = page.address.follow === id;
  return (
    <article aria-label={name} aria-busy={run.still && feed.busy}>
      <div class="row">
        <h2 class="grow">{name}</h2>
        {entity && <button aria-pressed={following} onClick={() => page.set({ follow: following ? "" : id })}>Follow</button>}
        {withEvents && <button title="Pause after each of its events" onClick={() => breakAt(run, id)}>Break</button>}
        {!whole && <button onClick={() => run.inspect(id, "inspect")}>Inspect</button>}
        <IconButton icon="close" label="Deselect" onClick={() => page.select(toggled(page.address.selected, id))} />
      </div>
      {scene?.filteredOut(id) && <p class="muted">The filter hides it on the map.</p>}
      {withEvents && <EntitySteps run={run} id={id} />}
      {entity ? <Next run={run} entity={entity} /> : <Pending feed={feed} />}
      {scene && !agent && run.about.space.kind !== "none" && <Section title="Track" open><TrackProfile run={run} tracks={scene.tracks} id={id} /></Section>}
      {whole && entity && <Present run={run} entity={entity} />}
      {whole && recording && <p class="muted">A recording has no states or events. For those, open it with <code>view --replay</code>.</p>}
      {withEvents && <Section title="History" open><History run={run} id={id} /></Section>}
    </article>
  );
}

async function breakAt(run: Run, entity: string): Promise<void> {
  if (await run.control({ action: "break", breakpoint: { entity } })) run.page.set({ tab: "breakpoints" });
}

function some(shown: number, count: number): string {
  return (shown < count ? `${shown} of ` : "") + formatNumber(count);
}

function Next({ run, entity }: { run: Run; entity: Entity }) {
  const { pending, region, node } = entity;
  if (run.about.recording) return <p class="muted">{entity.kind}, ID {entity.id}</p>;
  const where = <>{region !== undefined && ` · region ${region}`}{node && ` on ${node}`}</>;
  if (isAgent(run.about, entity.id)) return <p class="muted">an agent of {entity.kind}{where}</p>;
  const why = ({ stamp, time, event }: Entity["pending"][number]) => (run.still ? [run.state.now.text, run.state.done, stamp, entity.id, time.s, event].join() : undefined);
  return (
    <>
      <p class="muted">{entity.kind}, ID {entity.id}{where}</p>
      <Section title="About to do" note={some(pending.length, entity.pending_count)} open>
        {!pending.length && <p class="muted">No event is pending.</p>}
        <ol class="events pending" aria-label="Pending events">{pending.map((event) => <EventItem run={run} event={event} now={entity.time.s} why={why(event)} />)}</ol>
      </Section>
    </>
  );
}

function Present({ run, entity }: { run: Run; entity: Entity }) {
  const { sees } = entity;
  return (
    <>
      <Position run={run} entity={entity} />
      {entity.details?.map(({ name, fields }) => <Section key={name} title={name || "State"} open><Fields run={run} fields={fields} /></Section>)}
      {!entity.details && entity.state.length > 0 && <Section title="State" open><Fields run={run} fields={entity.state} /></Section>}
      {entity.motion.length > 0 && <Section title="Motion" open={run.about.recording}><Fields run={run} fields={entity.motion} /></Section>}
      {entity.public.length > 0 && <Section title="Published" open={run.about.recording}><Fields run={run} fields={entity.public} /></Section>}
      {entity.sees_count > 0 && (
        <Section title="Sees" note={some(sees.length, entity.sees_count)}>
          {sees.map((other) => (
            <div class="row">
              <span class="grow"><EntityLink run={run} id={other.id}>{nameOf(other)}</EntityLink></span>
              {formatDistance(other.distance_m)}
            </div>
          ))}
        </Section>
      )}
    </>
  );
}
