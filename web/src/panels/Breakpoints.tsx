import type { Breakpoint } from "../answers";
import { parseSeconds } from "../format";
import { attributesOf } from "../map/styling";
import { isText } from "../map/values";
import { idOf } from "../names";
import { Entry } from "../parts/controls";
import { IconButton } from "../parts/Icon";
import type { Run } from "../run";

export function Breakpoints({ run }: { run: Run }) {
  const { about, state: { breakpoints, hit } } = run;
  const add = (breakpoint: Breakpoint) => run.control({ action: "break", breakpoint });
  const submit = async (e: Event) => {
    e.preventDefault();
    const form = e.currentTarget as HTMLFormElement;
    const filled = [...new FormData(form)].map(([name, value]) => [name, String(value).trim()]).filter(([, value]) => value);
    const breakpoint: Breakpoint = Object.fromEntries(filled);
    if (breakpoint.entity) {
      breakpoint.entity = await idOf(run, breakpoint.entity);
      if (!breakpoint.entity) return;
    }
    if (await add(breakpoint)) form.reset();
  };
  const names = [...new Set([...about.series.map((series) => series.name), ...attributesOf(about.kinds)])];
  const example = about.series.find((series) => series.kind === "gauge")?.name ?? about.series[0]?.name ?? about.kinds[0]?.attributes[0] ?? "count";
  return (
    <>
      <h2>Breakpoints</h2>
      {!breakpoints.length && <p class="muted">There are none. Add one, then play.</p>}
      <ul class="events" aria-label="Breakpoints">
        {breakpoints.map(({ id = 0, text, time }) => (
          <li class="row">
            <span class="muted">{id}</span>
            <span class="grow">{time && (about.start || run.iterations) ? `at ${run.time(parseSeconds(time))}` : text} {id === hit && <b>(hit)</b>}</span>
            <IconButton icon="close" label={`Remove breakpoint ${id}`} onClick={() => run.control({ action: "unbreak", id })} />
          </li>
        ))}
      </ul>
      {breakpoints.length > 1 && <button onClick={() => run.control({ action: "unbreak", id: 0 })}>Remove all</button>}

      <h2>Pause at an event or a condition</h2>
      <form class="form" onSubmit={submit}>
        <Any label="Event" name="event" options={about.events} />
        <Any label="Kind" name="kind" options={about.kinds.map((kind) => kind.name)} />
        <label>
          <span>Entity</span>
          <input name="entity" list="selected" placeholder="any" title="The name or id of an entity" autocomplete="off" />
        </label>
        <label><span>Condition</span><input name="when" list="quantities" placeholder={`e.g. ${example} > 500`} autocomplete="off" /></label>
        <label><span>Log line</span><input name="log" placeholder="part of its text" autocomplete="off" /></label>
        <p class="muted">Every field that you fill in must match. A condition on a series or an attribute matches when it becomes true, also between events.</p>
        <button>Add breakpoint</button>
      </form>
      <datalist id="selected">{run.page.address.selected.map((id) => <option value={id}>{run.known.get(id)?.name}</option>)}</datalist>
      <datalist id="quantities">{names.map((name) => <option value={`${name} ${isText(run, name) ? "=" : ">"} `} />)}</datalist>

      <h2>Pause at a time</h2>
      <Entry label="Time" button="Add" placeholder={`e.g. ${run.time(run.length / 2)}`} onEnter={(time) => add({ time: run.withDate(time) })} />
    </>
  );
}

function Any({ label, name, options }: { label: string; name: string; options: string[] }) {
  return (
    <label>
      <span>{label}</span>
      <select name={name} aria-label={label}><option value="">any</option>{options.map((option) => <option value={option}>{option}</option>)}</select>
    </label>
  );
}
