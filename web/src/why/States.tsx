import type { JSX } from "preact";
import { categories, grey } from "../colours";
import { formatField, formatNumber, nameOf } from "../format";
import { EntityLink } from "../parts/fields";
import type { Run } from "../run";
import type { Lane, Lanes, Span } from "./answers";
import { inquire, placeOf } from "./inquiry";
import { Link, Since } from "./parts";

/** States shows each field that has changed as a lane. All lanes share one axis of time. */
export function States({
  run,
  lanes: { from, to, entities },
}: {
  run: Run;
  lanes: Lanes;
}): JSX.Element {
  const share = (seconds: number): number => (100 * (seconds - from.s)) / (to.s - from.s || 1);
  return (
    <>
      <Since run={run} from={from} to={to}>
        Fields that changed
      </Since>
      <p class="muted">
        {entities.length
          ? "Click a value to see why it was set."
          : "The selected entities had no events."}
      </p>
      {entities.map((entity) => (
        <figure key={entity.id} class="states" aria-label={`States of ${nameOf(entity)}`}>
          <h2>
            <EntityLink run={run} id={entity.id}>
              {nameOf(entity)}
            </EntityLink>
          </h2>
          {entity.lanes.map((lane) => (
            <Values key={lane.name} run={run} lane={lane} until={entity.until.s} share={share} />
          ))}
          <div class="ends muted">
            {entity.lanes.length
              ? [0, 0.5, 1].map((part) => (
                  <span key={part}>{run.time(from.s + part * (to.s - from.s))}</span>
                ))
              : "Nothing has changed."}
          </div>
          {entity.more && (
            <p class="muted">These are the first {entity.lanes.length} fields that changed.</p>
          )}
        </figure>
      ))}
    </>
  );
}

function Values({
  run,
  lane: { name, count, spans },
  until,
  share,
}: {
  run: Run;
  lane: Lane;
  until: number;
  share: (seconds: number) => number;
}): JSX.Element {
  const paint = painter(spans);
  return (
    <>
      <div class="muted">
        {name}{" "}
        {count > spans.length && (
          <Link
            title="Show only this period"
            onClick={() => inquire(run, { from: spans[0].time.text })}
          >
            last {spans.length} of {formatNumber(count)} values
          </Link>
        )}
      </div>
      <div class="values">
        {spans.map((span, i) => {
          const [left, right] = [share(span.time.s), share(spans[i + 1]?.time.s ?? until)];
          const text = `${name}: ${formatField(span.field)} from ${run.time(span.time.s)}`;
          return (
            <button
              type="button"
              key={placeOf(span)}
              title={text}
              aria-label={text}
              disabled={!span.done}
              onClick={() => inquire(run, { why: placeOf(span) })}
              style={{ left: `${left}%`, width: `${right - left}%`, background: paint(span) }}
            >
              {right - left > 6 && formatField(span.field)}
            </button>
          );
        })}
      </div>
    </>
  );
}

/** painter fills a lane of numbers to their height, and gives each other value a colour. */
function painter(spans: Span[]): (span: Span) => string {
  const values = [...new Set(spans.map(({ field }) => field.value))];
  if (spans.every(({ field }) => field.number !== undefined && /^-?\d/.test(field.value))) {
    const numbers = spans.map(({ field }) => field.number ?? 0);
    const [least, most] = [Math.min(0, ...numbers), Math.max(...numbers)];
    return ({ field }) =>
      `linear-gradient(to top, var(--reached) ${6 + (94 * ((field.number ?? 0) - least)) / (most - least || 1)}%, var(--raised) 0)`;
  }
  return ({ field: { value } }) =>
    `${["false", ""].includes(value) ? grey : categories[values.indexOf(value) % categories.length]}66`;
}
