import type { JSX } from "preact";
import { formatField, nameOf } from "../format";
import type { Run } from "../run";
import type { Occurrence } from "./answers";
import { inquire } from "./inquiry";
import { useFolded } from "./parts";

const rowHeight = 30;
/** Entities that were not chosen get a column while there are fewer than this. The rest share one. */
const fewColumns = 4;
/** panelWidth is the room for the chart, which scrolls only if its names need more. */
const panelWidth = 396;

/** Sequence draws entities as columns and events as rows, with an arrow from each cause to its event. */
export function Sequence({
  run,
  events,
  chosen,
}: {
  run: Run;
  events: Occurrence[];
  chosen: string[];
}): JSX.Element {
  const rows = useFolded(run, events);
  const involved = [
    ...new Set([...chosen, ...events.flatMap((event) => [event.source, event.entity])]),
  ].filter((id) => id !== "0");
  const columns =
    involved.length <= fewColumns
      ? involved
      : involved.slice(0, Math.max(chosen.length, fewColumns - 1));
  const name = (id: string): string => {
    const own = events.findLast(({ entity }) => entity === id);
    return own?.name ?? nameOf(run.known.get(id) ?? { id, kind: "entity" });
  };
  const heads = columns.length < involved.length ? [...columns, "others"] : columns;
  const margin = 8 + widest(events.flatMap((event) => linesOf(run.time(event.time.s))));
  const room = Math.max(panelWidth - margin, widest(events.map(({ event }) => event)));
  const width = Math.max(72, 4 + widest(columns.map(name).flatMap(wordsOf)), room / heads.length);
  const x = (id: string): number =>
    margin + width * ((columns.includes(id) ? columns.indexOf(id) : columns.length) + 0.5);
  const y = (row: number): number => rowHeight * (row + 0.75);
  const size = { width: margin + width * heads.length, height: rowHeight * rows.length + 4 };

  const arrow = (event: Occurrence, row: number): string | undefined => {
    const cause = event.cause === undefined ? undefined : events[event.cause];
    const [source, from] = [
      cause?.entity ?? event.source,
      rows.findIndex((other) => !other.unfold && other.event === cause),
    ];
    const [x0, x1, y1] = [x(source), x(event.entity), y(row)];
    if (source === "0" || (x0 === x1 && from < 0)) return undefined;
    // A message whose sending is not among the rows is drawn level.
    return x0 === x1
      ? `M${x0},${y(from)}C${x0 - 34},${y(from)} ${x1 - 34},${y1} ${x1},${y1}`
      : `M${x0},${from < 0 ? y1 : y(from)}L${x1},${y1}`;
  };
  return (
    <figure class="sequence" aria-label="Sequence chart">
      <div class="heads" style={{ width: `${size.width}px`, paddingLeft: `${margin}px` }}>
        {heads.map((id) =>
          id === "others" ? (
            <b key={id}>others</b>
          ) : (
            <b key={id}>{wordsOf(name(id)).flatMap((word) => [word, <wbr key={word} />])}</b>
          ),
        )}
      </div>
      <div class="sheet" style={{ width: `${size.width}px` }}>
        <svg {...size} aria-hidden="true">
          <marker
            id="arrowhead"
            markerUnits="userSpaceOnUse"
            markerWidth="8"
            markerHeight="8"
            refX="11"
            refY="4"
            orient="auto"
          >
            <path d="M0,0L8,4L0,8z" />
          </marker>
          {heads.map((id) => (
            <path key={id} class="lifeline" d={`M${x(id)},0V${size.height}`} />
          ))}
          {rows.map(
            ({ key, event, unfold }, row) =>
              !unfold && (
                <g key={key}>
                  <path
                    class={event.source === event.entity ? "timer" : "message"}
                    d={arrow(event, row)}
                    marker-end="url(#arrowhead)"
                  />
                  <circle
                    class={event.log.length || event.failure ? "logged" : ""}
                    cx={x(event.entity)}
                    cy={y(row)}
                    r="3.5"
                  />
                </g>
              ),
          )}
        </svg>
        {rows.map(({ key, event, unfold }, row) => (
          <div
            key={key}
            class={unfold ? "moment folded" : "moment"}
            style={{ top: `${rowHeight * row}px` }}
          >
            {unfold ?? (
              <>
                <span class="muted">{linesOf(run.time(event.time.s)).join("\n")}</span>
                <button
                  type="button"
                  class="link named"
                  style={centred(x(event.entity), margin, size.width)}
                  title={summary(event)}
                  onClick={() => inquire(run, { why: key })}
                >
                  {event.event}
                </button>
              </>
            )}
          </div>
        ))}
      </div>
    </figure>
  );
}

/** widest estimates the width of the longest text in pixels. */
function widest(texts: string[]): number {
  return 8 * Math.max(0, ...texts.map((text) => text.trim().length));
}

/** wordsOf splits a name where a line may end. */
function wordsOf(name: string): string[] {
  return name.split(/(?<=[ _])/);
}

/** linesOf puts a date, day or iteration above the time of day. */
function linesOf(time: string): string[] {
  return time.split(/ (?=\d+:)/);
}

/** centred places a text over x, but moves it as far as needed to stay between two edges. */
function centred(x: number, left: number, right: number): Record<string, string> {
  return {
    left: `${x}px`,
    transform: `translateX(clamp(${left - x}px, -50%, ${right - x}px - 100%))`,
  };
}

function summary(event: Occurrence): string {
  const fields = event.payload.map((field) => `${field.name} ${formatField(field)}`);
  return [`${event.event} at ${event.name}`, ...fields, ...event.log, "Click to see why."].join(
    "\n",
  );
}
