import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { query } from "../client";
import { formatDuration } from "../format";
import { Section } from "../parts/controls";
import { EntityLink, Payload } from "../parts/fields";
import type { Run } from "../run";
import type { Causes, Occurrence } from "./answers";
import { inquire, placeOf } from "./inquiry";
import { Deeds, Link, Log, Replayed, useFolded, When } from "./parts";
import { Sequence } from "./Sequence";

const roots: Record<Causes["root"], string> = {
  setup: "The scenario scheduled that before the run began.",
  start: "That is how an entity of the scenario starts.",
  phase: "That is a turn in a step of the model, which is triggered by the clock.",
  input: "That is an input from outside the model.",
  fork: "That was sent before the checkpoint at which this run began.",
  more: "The chain continues.",
};

/** Chain shows an event, its cause, the cause of that, and so on. */
export function Chain({ run, why }: { run: Run; why: string }): JSX.Element {
  const [time, done, stamp, entity, due, ...name] = why.split(",");
  const back = useRef<HTMLButtonElement>(null);
  // The button that was pressed is gone, and the panel may be scrolled far down.
  useLayoutEffect(() => back.current?.focus(), []);
  // The causes never change, but a link may name an event that the run has yet to reach.
  const version = run.still ? run.state.reached.text : "";
  return (
    <>
      <div class="row">
        <h2 class="grow">{stamp ? "Why is this about to happen?" : "Why did this happen?"}</h2>
        <button type="button" ref={back} onClick={() => inquire(run, {})}>
          All events
        </button>
      </div>
      {due && (
        <p>
          <b>{name.join()}</b> at <EntityLink run={run} id={entity} /> is due at{" "}
          {run.time(Number(due))}
        </p>
      )}
      <Replayed<Causes> run={run} call={query("causes", { time, done, stamp })} version={version}>
        {(causes) => <Links run={run} causes={causes} pending={!!stamp} />}
      </Replayed>
    </>
  );
}

function Links({
  run,
  causes: { events, root },
  pending,
}: {
  run: Run;
  causes: Causes;
  pending: boolean;
}): JSX.Element {
  const entities = [...new Set(events.map(({ entity }) => entity))];
  const show = (view: string): void => {
    run.page.select(entities);
    inquire(run, { show: view });
  };
  const lead = (event: Occurrence): string => {
    const effect = events[events.indexOf(event) + 1];
    if (!effect) return pending ? "because of" : "";
    return effect.time.s > event.time.s
      ? `because, ${formatDuration(effect.time.s - event.time.s)} earlier`
      : "because, at the same time";
  };
  return (
    <>
      <ol class="chain" aria-label="Causes">
        {useFolded(run, events, true).map(({ key, event, unfold }) =>
          unfold ? (
            <li key={key}>{unfold}</li>
          ) : (
            <li key={key}>
              <div class="muted">{lead(event)}</div>
              <div class="row">
                <span class="grow">
                  <b>{event.event}</b> at{" "}
                  <EntityLink run={run} id={event.entity}>
                    {event.name}
                  </EntityLink>
                </span>
                <When run={run} event={event} />
              </div>
              <Payload run={run} fields={event.payload} />
              <Log event={event} />
              {event.did.length + event.changes.length > 0 && (
                <Section title="What it did">
                  <Deeds run={run} {...event} />
                </Section>
              )}
            </li>
          ),
        )}
      </ol>
      <p>
        {roots[root]}{" "}
        {root === "more" && (
          <Link onClick={() => inquire(run, { why: placeOf(events[0]) })}>Earlier causes</Link>
        )}
      </p>
      {entities.length > 1 && <Sequence run={run} events={events} chosen={[]} />}
      {entities.length > 0 && (
        <p class="muted">
          What a handler does also depends on its state. See{" "}
          <Link onClick={() => show("states")}>the states</Link> or{" "}
          <Link onClick={() => show("sequence")}>all messages</Link> of these entities.
        </p>
      )}
    </>
  );
}
