import type { JSX } from "preact";
import type { Traced } from "../answers";
import { EventItem } from "../parts/fields";
import type { Run } from "../run";
import { inquire } from "./inquiry";
import { Deeds, Link, Log, useFolded } from "./parts";

/** TracedList shows the last rows of an entity's history, newest first. */
export function TracedList({
  run,
  events,
  rows,
  onMore,
}: {
  run: Run;
  events: Traced[];
  rows: number;
  onMore: () => void;
}): JSX.Element {
  const items = useFolded(run, events, true);
  return (
    <>
      <ol class="events" aria-label="Last events">
        {items.slice(0, rows).map(({ key, event, unfold }) =>
          unfold ? (
            <li key={key}>{unfold}</li>
          ) : (
            <EventItem key={key} run={run} event={event} why={key}>
              <Log event={event} />
              <Deeds run={run} did={event.did} omitted={event.effects.length - event.did.length} />
            </EventItem>
          ),
        )}
      </ol>
      {rows < items.length && (
        <button type="button" onClick={onMore}>
          Earlier events
        </button>
      )}
    </>
  );
}

/** EntitySteps moves the view along the events of the selected entity. */
export function EntitySteps({ run, id }: { run: Run; id: string }): JSX.Element {
  const step = (count: number): void =>
    void run.control({ action: "step", by: "event", count, entity: id });
  return (
    <div class="row wrapping entity-steps">
      <button type="button" onClick={() => step(-1)}>
        Its previous event
      </button>
      <button type="button" onClick={() => step(1)}>
        Its next event
      </button>
      <Link onClick={() => inquire(run, { show: "sequence" })}>Sequence</Link>
      <Link onClick={() => inquire(run, { show: "states" })}>States</Link>
    </div>
  );
}
