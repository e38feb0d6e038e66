// Fields and events, as all panels show them.
import type { ComponentChildren } from "preact";
import type { Event, Field, Items } from "../answers";
import { formatDuration, formatField, nameOf, shortID } from "../format";
import type { Run } from "../run";
import { inquire } from "../why/inquiry";
import { foldRefs } from "./refs";

export function EntityLink({ run, id, label, children }: { run: Run; id: string; label?: string; children?: ComponentChildren }) {
  const known = run.known.get(id);
  return <button class="link" title={`Inspect entity ${id}`} onClick={() => run.inspect(id, "inspect")}>{children ?? (known ? nameOf(known) : (label ?? shortID(id)))}</button>;
}

export function Why({ run, why }: { run: Run; why: string }) {
  return <button class="link" title="Show the chain of its causes" onClick={() => inquire(run, { why })}>Why?</button>;
}

export function Value({ run, field }: { run: Run; field: Field }) {
  if (field.items) return <ItemList run={run} {...field.items} />;
  if (field.entity && field.value === "0") return <span class="muted">nobody</span>;
  return field.entity && /^[1-9]\d*$/.test(field.value) ? <EntityLink run={run} id={field.value} label={field.label} /> : <span title={field.value}>{formatField(field)}</span>;
}

function ItemList({ run, named, fields = [], more = 0 }: { run: Run } & Items) {
  if (!fields.length) return <span class="muted">{more ? "…" : "empty"}</span>;
  const rest = more > 0 && <span class="muted"> and {more} more</span>;
  if (named) return <><Payload run={run} fields={fields} />{rest}</>;
  if (fields.some((item) => item.items)) return <><ol class="items" start={0}>{fields.map((item) => <li><Value run={run} field={item} /></li>)}</ol>{rest}</>;
  return <span>{fields.map((item, i) => <>{i > 0 && ", "}<Value run={run} field={item} /></>)}{rest}</span>;
}

export function Fields({ run, fields }: { run: Run; fields: Field[] }) {
  return <dl class="fields">{foldRefs(fields).map((field) => <><dt>{field.name}</dt><dd><Value run={run} field={field} /></dd></>)}</dl>;
}

export function Payload({ run, fields }: { run: Run; fields: Field[] }) {
  if (!fields.length) return null;
  return <div class="payload">{foldRefs(fields).map((field) => <span><span class="muted">{field.name}</span> <Value run={run} field={field} /></span>)}</div>;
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
