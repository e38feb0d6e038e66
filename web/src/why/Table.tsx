import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { query } from "../client";
import { formatNumber } from "../format";
import { Check } from "../parts/controls";
import { EntityLink, Payload, Why } from "../parts/fields";
import type { Run } from "../run";
import type { Events, Occurrence } from "./answers";
import { inquire } from "./inquiry";
import { Log, Replayed, Since, useFolded, When } from "./parts";

/** Table lists the events that match some filters, newest first. */
export function Table({ run }: { run: Run }): JSX.Element {
  const {
    selected,
    inquiry: { text, kind, event, logged, own, from },
  } = run.page.address;
  const filters = { text, kind, event, logged, from, entity: own && selected.join(",") };
  return (
    <>
      <div class="row filters">
        <input
          class="grow"
          aria-label="Text"
          placeholder="name or log text"
          maxLength={200}
          value={text}
          onInput={(e) => inquire(run, { text: e.currentTarget.value })}
        />
        <Choice run={run} name="event" options={[...new Set([...run.about.events, "start"])]} />
        <Choice run={run} name="kind" options={run.about.kinds.map(({ name }) => name)} />
      </div>
      <div class="row wrapping">
        <Check checked={!!logged} onChange={() => inquire(run, { logged: logged ? "" : "1" })}>
          Only with log lines
        </Check>
        {selected.length > 0 && (
          <Check checked={!!own} onChange={() => inquire(run, { own: own ? "" : "1" })}>
            Only the selected
          </Check>
        )}
      </div>
      <Pages key={query(run.version, filters)} run={run} filters={filters} />
    </>
  );
}

function Choice({
  run,
  name,
  options,
}: {
  run: Run;
  name: "event" | "kind";
  options: string[];
}): JSX.Element {
  return (
    <select
      aria-label={`Only this ${name}`}
      value={run.page.address.inquiry[name]}
      onChange={(e) => inquire(run, { [name]: e.currentTarget.value })}
    >
      <option value="">any {name}</option>
      {options.map((option) => (
        <option key={option} value={option}>
          {option}
        </option>
      ))}
    </select>
  );
}

function Pages({ run, filters }: { run: Run; filters: Record<string, string> }): JSX.Element {
  // ends holds where each page after the first ends.
  const [ends, setEnds] = useState<{ time: string; done: number }[]>([]);
  return (
    <Replayed<Events> run={run} call={query("events", { ...filters, ...ends.at(-1) })}>
      {({ events, count, from, to }) => (
        <>
          <Since
            run={run}
            from={from}
            to={to}
          >{`${formatNumber(count)} ${count === 1 ? "event" : "events"}`}</Since>
          {ends.length > 0 && (
            <button type="button" onClick={() => setEnds(ends.slice(0, -1))}>
              Later events
            </button>
          )}
          {events.length > 0 && <Rows run={run} events={events} />}
          {events.length < count && (
            <button
              type="button"
              onClick={() =>
                setEnds([...ends, { time: events[0].time.text, done: events[0].done - 1 }])
              }
            >
              Earlier events
            </button>
          )}
        </>
      )}
    </Replayed>
  );
}

function Rows({ run, events }: { run: Run; events: Occurrence[] }): JSX.Element {
  return (
    <table class="happened" aria-label="Events">
      <thead>
        <tr>
          <th>Time</th>
          <th>Entity</th>
          <th colSpan={2}>Event</th>
        </tr>
      </thead>
      <tbody>
        {useFolded(run, events, true).map(({ key, event, unfold }) =>
          unfold ? (
            <tr key={key} class="folded">
              <td colSpan={4}>{unfold}</td>
            </tr>
          ) : (
            <tr key={key}>
              <td>
                <When run={run} event={event} />
              </td>
              <td class="owner">
                <EntityLink run={run} id={event.entity}>
                  {event.name}
                </EntityLink>
              </td>
              <td class="what">
                <b>{event.event}</b>
                {![event.entity, "0"].includes(event.source) && (
                  <span class="muted">
                    {" "}
                    from <EntityLink run={run} id={event.source} />
                  </span>
                )}
                <Payload run={run} fields={event.payload} />
                <Log event={event} />
              </td>
              <td>
                <Why run={run} why={key} />
              </td>
            </tr>
          ),
        )}
      </tbody>
    </table>
  );
}
