import type { JSX } from "preact";
import { toggled } from "../address";
import { query } from "../client";
import { formatNumber, nameOf } from "../format";
import type { Run } from "../run";
import type { Events as Answer, Lanes } from "./answers";
import { Chain } from "./Chain";
import { inquire } from "./inquiry";
import { Replayed, Since } from "./parts";
import { Sequence } from "./Sequence";
import { States } from "./States";
import { Table } from "./Table";

const views = [
  ["", "Table"],
  ["sequence", "Sequence"],
  ["states", "States"],
];
/** mostChosen is the server's limit for lanes. */
const mostChosen = 12;

/** Events is the tab that tells what has happened, and why. */
export function Events({ run }: { run: Run }): JSX.Element {
  const { inquiry } = run.page.address;
  if (inquiry.why) return <Chain key={inquiry.why} run={run} why={inquiry.why} />;
  const [shown] = views.find(([show]) => show === inquiry.show) ?? views[0];
  return (
    <>
      <div class="row">
        {views.map(([show, name]) => (
          <button
            type="button"
            key={show}
            aria-pressed={show === shown}
            onClick={() => inquire(run, { show })}
          >
            {name}
          </button>
        ))}
        <label class="row since">
          <span>From</span>
          <input
            key={inquiry.from}
            defaultValue={inquiry.from}
            placeholder="recently"
            onChange={(e) => inquire(run, { from: run.withDate(e.currentTarget.value.trim()) })}
          />
        </label>
      </div>
      {shown ? <OfSelected key={shown} run={run} /> : <Table run={run} />}
    </>
  );
}

function OfSelected({ run }: { run: Run }): JSX.Element {
  const {
    selected,
    inquiry: { show, from },
  } = run.page.address;
  if (!selected.length)
    return (
      <p class="muted">Select entities on the map, with Shift for several, or search for one.</p>
    );
  const chosen = selected.slice(0, mostChosen);
  const entity = chosen.join(",");
  return (
    <>
      {chosen.length < selected.length && (
        <p class="muted">
          These are the first {mostChosen} of the {selected.length} selected.
        </p>
      )}
      {show === "states" ? (
        <Replayed<Lanes> run={run} call={query("lanes", { entity, from })}>
          {(lanes) => <States run={run} lanes={lanes} />}
        </Replayed>
      ) : (
        <Replayed<Answer> run={run} call={query("events", { entity, from, sent: 1 })}>
          {({ events, count, from, to, linked }) => (
            <>
              <Since
                run={run}
                from={from}
                to={to}
              >{`${events.length < count ? `The last ${events.length} of ${formatNumber(count)} events` : "Events"}`}</Since>
              <p class="row wrapping">
                {linked
                  .filter(({ id }) => !selected.includes(id))
                  .slice(0, mostChosen - chosen.length)
                  .map((other) => (
                    <button
                      type="button"
                      key={other.id}
                      title="Select it too"
                      onClick={() => run.page.select(toggled(selected, other.id))}
                    >
                      + {nameOf(other)}
                    </button>
                  ))}
              </p>
              <Sequence run={run} events={events} chosen={chosen} />
            </>
          )}
        </Replayed>
      )}
    </>
  );
}
