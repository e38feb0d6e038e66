import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { formatDuration, formatNumber, minute } from "../format";
import { answersFirst, byResult, flatten, type Outcome, shortName, type Title } from "./outcome";

/** mostRows keeps the page quick for a model with a result for each entity. */
const mostRows = 200;

/** The id of second is empty if no run stands beside the first. */
interface Pair {
  first: Outcome;
  second: Outcome;
}

function text(value: unknown, unit = ""): string {
  if (typeof value !== "number") return String(value ?? "–").replaceAll(" %", "\u00a0%");
  if (unit === "s" && Math.abs(value) >= 2 * minute)
    return `${formatNumber(value, 6)}\u00a0s (${formatDuration(value)})`;
  return `${formatNumber(value, 6)}\u00a0${unit}`.trim();
}

function difference(a: unknown, b: unknown): string {
  if (a === b) return "same";
  if (typeof a !== "number" || typeof b !== "number") return "differs";
  return (b > a ? "+" : "") + formatNumber(b - a);
}

/** ResultName shows the title of a result above its path, and its sentence as a tooltip. */
export function ResultName({ path, title }: { path: string; title?: Title }): JSX.Element {
  const steps = path.split(/(?=\.)/).flatMap((part, i) => (i ? [<wbr key={part} />, part] : part));
  const hasTitle = title?.title && title.title !== path;
  return (
    <div title={title?.doc}>
      {hasTitle && title.title}
      <div class={hasTitle ? "muted" : undefined}>{steps}</div>
    </div>
  );
}

export function ResultTable({ first, second }: Pair): JSX.Element {
  const [filter, setFilter] = useState("");
  const [a, b] = useMemo(
    () =>
      [first.summary, second.summary].map(
        (s) => new Map([...flatten(s?.results), ...flatten(s?.series_values)]),
      ),
    [first.summary, second.summary],
  );
  const own = (first.summary ?? second.summary)?.own_results;
  const listed = (first.summary ?? second.summary)?.titles;
  const titles = useMemo(() => byResult(listed), [listed]);
  const names = useMemo(
    () => answersFirst(titles, [...(own ?? []), ...a.keys(), ...b.keys()]),
    [titles, own, a, b],
  );
  const units = useMemo(
    () => [first.summary, second.summary].map((s) => new Map(Object.entries(s?.units ?? {}))),
    [first.summary, second.summary],
  );
  const found = names.filter((name) =>
    `${name} ${titles.get(name)?.title ?? ""}`.toLowerCase().includes(filter.toLowerCase()),
  );
  const spans = useMemo(
    () => [first.summary, second.summary].map((s) => new Map(Object.entries(s?.spans ?? {}))),
    [first.summary, second.summary],
  );
  const row = (name: string, x: unknown, y: unknown): JSX.Element => (
    <tr key={name}>
      <th scope="row">
        <ResultName path={name} title={titles.get(name)} />
      </th>
      {(second.id ? [x, y] : [x]).map((value, i) => (
        <td key={i ? "second" : "first"} class={typeof value} title={String(value ?? "")}>
          {text(value, units[i].get(name) ?? titles.get(name)?.unit)}
          {spans[i].has(name) && <div class="muted">{spans[i].get(name)}</div>}
        </td>
      ))}
      {second.id && (
        <td class={x === y ? "number muted" : "number changed"}>
          {first.summary && second.summary && difference(x, y)}
        </td>
      )}
    </tr>
  );
  return (
    <>
      {(names.length > 20 || filter) && (
        <input
          aria-label="Filter the results"
          placeholder="Filter by name"
          value={filter}
          onInput={(e) => setFilter(e.currentTarget.value)}
        />
      )}
      <table aria-label="Results" class={second.id ? "compared" : undefined}>
        <thead>
          <tr>
            <th>Result</th>
            <th>{first.id}</th>
            {second.id && (
              <>
                <th>{second.id}</th>
                <th>Difference</th>
              </>
            )}
          </tr>
        </thead>
        <tbody>{found.slice(0, mostRows).map((name) => row(name, a.get(name), b.get(name)))}</tbody>
        <tfoot class="muted">
          {row("events", first.summary?.events, second.summary?.events)}
          {row("digest", first.summary?.digest, second.summary?.digest)}
        </tfoot>
      </table>
      {found.length > mostRows && (
        <p class="muted">{formatNumber(found.length - mostRows)} more: filter them by name.</p>
      )}
    </>
  );
}

export function Changes({ first, second }: Pair): JSX.Element | null {
  if (!first.recipe || !second.recipe) return null;
  if (!first.recipe.parameters.length || !second.recipe.parameters.length) return null; // a recording has none
  const [a, b] = [first.recipe, second.recipe].map(
    ({ parameters }) => new Map(parameters.map((p) => [p.path, p.value])),
  );
  const paths = [...new Set([...a.keys(), ...b.keys()])].filter(
    (path) => a.get(path) !== b.get(path),
  );
  if (!paths.length) return <p class="muted">Both have the same parameters, seed and end.</p>;
  return (
    <table aria-label="Changed parameters">
      <thead>
        <tr>
          <th>Changed</th>
          <th>{first.id}</th>
          <th>{second.id}</th>
        </tr>
      </thead>
      <tbody>
        {paths.map((path) => (
          <tr key={path}>
            <th scope="row">{shortName(path)}</th>
            <td>{text(a.get(path))}</td>
            <td class="changed">{text(b.get(path))}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
