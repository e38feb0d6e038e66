// What the panels about past events share.
import type { ComponentChildren, JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { Brief, Moment } from "../answers";
import { useFeed } from "../feed";
import { Pending } from "../parts/controls";
import { EntityLink, Payload, Value } from "../parts/fields";
import type { Run } from "../run";
import type { Occurrence } from "./answers";
import { type Foldable, fold, foldText, type Stretch } from "./fold";
import { inquire, placeOf } from "./inquiry";

interface ReplayedProps<T> {
  run: Run;
  call: string;
  version?: string;
  children: (answer: T) => JSX.Element;
}

/** Replayed shows the answer to a call that takes a replay. Without a version, it needs a pause. */
export function Replayed<T extends object>({
  run,
  call,
  version,
  children,
}: ReplayedProps<T>): JSX.Element {
  const asks = run.still || version !== undefined;
  const feed = useFeed<T & { linked?: Brief[] }>(run, asks ? call : undefined, version);
  const { answer } = feed;
  useMemo(() => run.remember(...(answer?.linked ?? [])), [run, answer]);
  if (!asks && run.state.phase === "running") {
    return (
      <p>
        <button type="button" onClick={() => run.playOrPause()}>
          Pause to see what has happened
        </button>
      </p>
    );
  }
  return answer && asks && !feed.busy ? (
    children(answer)
  ) : (
    <Pending feed={feed} text="Running the events again…" />
  );
}

export function Link(props: {
  title?: string;
  onClick: () => void;
  children: ComponentChildren;
}): JSX.Element {
  return <button type="button" class="link" {...props} />;
}

/** Since says what an answer covers, and offers the rest of the run. */
export function Since({
  run,
  from,
  to,
  children,
}: {
  run: Run;
  from: Moment;
  to: Moment;
  children: string;
}): JSX.Element {
  return (
    <p class="muted">
      {children} from {run.time(from.s)} to {run.time(to.s)}.{" "}
      {from.s > 0 && !run.page.address.inquiry.from && (
        <Link onClick={() => inquire(run, { from: "start" })}>Look from the start</Link>
      )}{" "}
      {run.state.phase !== "ended" && run.about.end.text !== "never" && (
        <Link onClick={() => run.goTo("end")}>Run to the end</Link>
      )}
    </p>
  );
}

/** When moves the view to just after an event. */
export function When({ run, event }: { run: Run; event: Occurrence }): JSX.Element {
  const go = async (): Promise<void> => {
    if (await run.goTo(event.time.text))
      await run.control({ action: "step", by: "event", count: event.done });
  };
  return (
    <Link title="Go to just after this event" onClick={go}>
      {run.time(event.time.s)}
    </Link>
  );
}

export function Log({ event }: { event: Foldable }): JSX.Element {
  return (
    <>
      {event.failure && (
        <div class="log failure" role="alert">
          <b>Failed:</b> {event.failure}
        </div>
      )}
      {event.log.length > 0 && <div class="log">{event.log.join("\n")}</div>}
    </>
  );
}

/** Deeds shows what a handler did, and how that changed its entity. */
export function Deeds({
  run,
  did,
  changes = [],
  omitted = 0,
}: { run: Run } & Partial<Pick<Occurrence, "did" | "changes" | "omitted">>): JSX.Element {
  return (
    <>
      {changes.map(({ before, after }) => (
        <div key={after} class="effect">
          <span class="muted">{after.name}</span> <Value run={run} field={before} /> →{" "}
          <Value run={run} field={after} />
        </div>
      ))}
      {did?.map((effect) => (
        <div key={effect} class="effect deed">
          <span class="muted">
            {effect.text}
            {effect.to && (
              <>
                {" "}
                to <EntityLink run={run} id={effect.to} />
              </>
            )}
          </span>
          <Payload run={run} fields={effect.fields ?? []} />
        </div>
      ))}
      {omitted > 0 && <div class="effect muted">and {omitted} more</div>}
    </>
  );
}

export interface Folded<T> {
  key: string;
  event: T;
  unfold?: JSX.Element;
}

/** useFolded lists events. Repeats become one item, with a button that unfolds them. */
export function useFolded<T extends Foldable>(
  run: Run,
  events: T[],
  newestFirst = false,
): Folded<T>[] {
  const stretches = useMemo(
    () => fold(newestFirst ? events.toReversed() : events),
    [events, newestFirst],
  );
  const [opened, setOpened] = useState<Stretch<T>[]>([]);
  return stretches.flatMap((stretch): Folded<T>[] => {
    if (!stretch.period || opened.includes(stretch))
      return stretch.rows.map((event) => ({ key: placeOf(event), event }));
    const event = stretch.rows[stretch.rows.length - 1];
    const text = `${foldText(stretch)}, ${newestFirst ? "back" : "up"} to ${run.time(event.time.s)}`;
    return [
      {
        key: placeOf(event),
        event,
        unfold: (
          <Link title="Unfold" onClick={() => setOpened([...opened, stretch])}>
            ⋯ {text}
          </Link>
        ),
      },
    ];
  });
}
