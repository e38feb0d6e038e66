// Fields and events, as all panels show them.
import type { ComponentChildren } from "preact";
import type { Event, Field } from "../answers";
import { formatDuration, formatField, shortID } from "../format";
import type { Run } from "../run";
import { inquire } from "../why/inquiry";

export function EntityLink({ run, id, children }: { run: Run; id: string; children?: ComponentChildren }) {
  return <button class="link" title={`Inspect entity ${id}`} onClick={() => run.inspect(id, "inspect")}>{children ?? run.known.get(id)?.label ?? shortID(id)}</button>;
}

export function Why({ run, why }: { run: Run; why: string }) {
  return <button class="link" title="Show the chain of its causes" onClick={() => inquire(run, { why })}>Why?</button>;
}

export function Value({ run, field }: { run: Run; field: Field }) {
  return field.entity && /^[1-9]\d*$/.test(field.value) ? <EntityLink run={run} id={field.value} /> : <span title={field.value}>{formatField(field)}</span>;
}

export function Fields({ run, fields }: { run: Run; fields: Field[] }) {
  return <dl class="fields">{fields.map((field) => <><dt>{field.name}</dt><dd><Value run={run} field={field} /></dd></>)}</dl>;
}

export function Payload({ run, fields }: { run: Run; fields: Field[] }) {
  if (!fields.length) return null;
  return <div class="payload">{fields.map((field) => <span><span class="muted">{field.name}</span> <Value run={run} field={field} /></span>)}</div>;
}

/** EventItem is an event in a list. If now is given, it says how long until the event. */
export function EventItem({ run, event, now, why, children }: { run: Run; event: Event; now?: number; why?: string; children?: ComponentChildren }) {
  const { time, source } = event;
  return (
    <li>
      <div class="row">
        <span class="grow">
          <b>{event.event}</b>
          {source !== event.entity && source !== "0" && <span class="muted"> from <EntityLink run={run} id={source} /></span>}
        </span>
        {now !== undefined && <span class="muted">{time.s > now ? `in ${formatDuration(time.s - now)}` : "next"}</span>}
        <button class="link" title={`Go to ${time.text}`} onClick={() => run.goTo(time.text)}>{run.time(time.s)}</button>
        {why && <Why run={run} why={why} />}
      </div>
      <Payload run={run} fields={event.payload} />
      {children}
    </li>
  );
}
