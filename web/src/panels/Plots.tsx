import { useEffect, useMemo, useReducer, useRef, useState } from "preact/hooks";
import { toggled } from "../address";
import type { Job, Picture, Pictures, Plot, Series } from "../answers";
import { refusal } from "../client";
import { Feed, useFeed } from "../feed";
import { Chart, keyOf, type Line } from "../parts/Chart";
import { Check, Pending } from "../parts/controls";
import { Enlarged } from "../parts/Enlarged";
import { IconButton } from "../parts/Icon";
import { savePicture } from "../parts/picture";
import { type Run, viewPath } from "../run";
import { isCount, measureOf } from "./measure";

/** Source is the series of one run, or why they are missing. */
interface Source { run: string; series?: Series; problem?: string }

export function Plots({ run }: { run: Run }) {
  const { about, page } = run;
  const others = (page.jobs ?? []).filter((job) => job.id !== run.id);
  const compared = page.address.compare.filter((id) => others.some((job) => job.id === id));
  const own = useFeed<Series>(run, "series", run.version + run.state.reached.text, 1000);
  const sources = [{ run: run.id, series: own.answer }, ...useOtherRuns(run, compared)];
  const names = about.series.map(({ name }) => name);
  const chosen = (page.address.plots ?? names.slice(0, about.plots.length ? 0 : 4)).filter((name) => names.includes(name));
  const toggle = (name: string) => page.set({ plots: toggled(chosen, name) });
  return (
    <>
      {!about.series.length ? <p class="muted">This model declares no series.</p> : (
        <select aria-label="Add a plot" value="" onChange={(e) => toggle(e.currentTarget.value)}>
          <option value="">Add a plot…</option>
          {about.series.map(({ name, title }) => !chosen.includes(name) && <option key={name} value={name}>{title}</option>)}
        </select>
      )}
      {others.map(({ id }) => (
        <Check checked={compared.includes(id)} onChange={() => page.set({ compare: toggled(compared, id) })}>
          <span class="grow">Compare with {runName(page.jobs, id)}</span>
        </Check>
      ))}
      {sources.map((source: Source) => source.problem && <p class="muted">{runName(page.jobs, source.run)}: {source.problem}</p>)}
      {!own.answer && <Pending feed={own} />}
      {own.answer && chosen.toReversed().map((name) => (
        <PlotView key={name} run={run} plot={{ title: about.series[names.indexOf(name)].title, series: [name] }} sources={sources} onRemove={() => toggle(name)} />
      ))}
      {own.answer && about.plots.map((plot) => <PlotView run={run} plot={plot} sources={sources} />)}
      {about.pictures && <ModelPictures run={run} />}
    </>
  );
}

/** runName has the id only if the name does not tell the run from the others. */
function runName(jobs: Job[] = [], id: string): string {
  const name = jobs.find((job) => job.id === id)?.name;
  if (!name) return id;
  return jobs.some((job) => job.id !== id && job.name === name) ? `${id}: ${name}` : name;
}

/** FirstPlot is the model's first plot, if it has one. */
export function FirstPlot({ run }: { run: Run }) {
  const [plot] = run.about.plots;
  const { answer } = useFeed<Series>(run, plot ? "series" : undefined, run.version + run.state.reached.text, 1000);
  return answer ? <PlotView run={run} plot={plot} sources={[{ run: run.id, series: answer }]} /> : null;
}

/** useOtherRuns asks for their series every few seconds. */
function useOtherRuns(run: Run, ids: string[]): Source[] {
  const [, render] = useReducer((n: number, _: void) => n + 1, 0);
  const feed = useMemo(() => {
    const get = (id: string, signal: AbortSignal): Promise<Source> => run.page.client.send(viewPath(id, "series"), undefined, signal)
      .then(async (response) => ({ run: id, series: await response.json() }), (error) => ({ run: id, problem: refusal(error).message }));
    return new Feed((list, signal) => Promise.all((JSON.parse(list) as string[]).map((id) => get(id, signal))), render, () => 0);
  }, [run]);
  useEffect(() => () => feed.stop(), [feed]);
  feed.want(ids.length ? JSON.stringify(ids) : undefined, String(Math.floor(performance.now() / 3000)));
  return (feed.answer ?? []).filter((source) => ids.includes(source.run));
}

function PlotView({ run, plot, sources, onRemove }: { run: Run; plot: Plot; sources: Source[]; onRemove?: () => void }) {
  const infos = plot.series.flatMap((name) => run.about.series.filter((info) => info.name === name));
  const interval = Math.min(...sources.map(({ series }) => intervalOf(series)));
  const shown = infos.map((info) => {
    const alike = infos.filter((other) => other.unit === info.unit && isCount(other) === isCount(info));
    const values = sources.flatMap(({ series }) => alike.flatMap(({ name }) => series?.values[name] ?? []));
    return measureOf(alike, values.filter((v) => v !== null), run.length, interval);
  });
  const measures = new Set(shown.map(({ text }) => text));
  const lines = useMemo(() => sources.flatMap(({ run: id, series }, r) => infos.flatMap((info, s): Line[] => {
    if (!series || !Object.hasOwn(series.values, info.name)) return [];
    const { text, factor } = shown[s];
    const y = (isCount(info) ? rates(series, info.name) : series.values[info.name]).map((v) => (v === null ? null : v * factor));
    const name = measures.size > 1 && text ? `${info.title}, ${text}` : info.title;
    return [{ label: sources.length > 1 ? `${name} (${runName(run.page.jobs, id)})` : name, x: series.times_s, y, series: s, run: r }];
  })), [...sources.map((source) => source.series), [...measures].join()]);
  const end = Math.max(run.length, ...lines.map((line) => line.x.at(-1) ?? 0));
  const [zoomed, setZoomed] = useState<[number, number]>();
  const [large, setLarge] = useState(false);
  const title = [plot.title, ...measures].filter(Boolean).join(", ");
  const save = (canvas: HTMLCanvasElement) => savePicture([canvas], [{ text: `${run.title}: ${title}` }, ...lines.map(keyOf)], run.page.dark);
  const chart = (height?: number) => (
    <>
      <Chart title={plot.title} lines={lines} dark={run.page.dark} range={zoomed ?? [0, end]} now={run.state.now.s} height={height}
        formatX={run.tick} origin={run.origin} stretched={run.stretch.account?.spans} onZoom={setZoomed} />
      {zoomed && (
        <p class="muted">
          {zoomed.map((t) => run.time(t, 0)).join(" to ")} · <button class="link" onClick={() => setZoomed(undefined)}>Show the whole run</button>
        </p>
      )}
    </>
  );
  return (
    <section class="plot">
      <div class="row">
        <h2 class="grow" title={infos.map(({ name, doc }) => `${name}: ${doc}`).join("\n")}>
          {plot.title} <span class="muted">{[...measures].filter(Boolean).join("; ")}</span>
        </h2>
        {lines.length > 0 && <IconButton icon="fit" label={`Show ${plot.title} large`} onClick={() => setLarge(true)} />}
        {onRemove && <IconButton icon="close" label={`Remove the plot of ${plot.title}`} onClick={onRemove} />}
      </div>
      {onRemove && infos[0].doc && <p class="muted">{infos[0].doc}</p>}
      {!lines.length ? <p class="muted">Nothing is recorded yet.</p> : chart()}
      {large && <Enlarged title={title} onSave={save} onClose={() => setLarge(false)}>{chart(Math.max(150, innerHeight - 220))}</Enlarged>}
    </section>
  );
}

/** intervalOf returns the seconds that each value covers, or Infinity until a second time tells that. */
function intervalOf(series?: Series): number {
  return series && series.times_s.length > 1 ? series.times_s[1] - series.times_s[0] : Infinity;
}

/**
 * rates are the counts per second. One that is still being counted is left out, since it would look like a fall, and so is a first one,
 * until a second time tells the length of the interval.
 */
function rates(series: Series, name: string): (number | null)[] {
  const values = series.values[name];
  const interval = intervalOf(series);
  const unfinished = series.unfinished ? values.length - 1 : -1;
  return values.map((count, i) => (count === null || i === unfinished || interval === Infinity ? null : count / interval));
}

function ModelPictures({ run }: { run: Run }) {
  const [asked, setAsked] = useState(0);
  const feed = useFeed<Pictures>(run, asked ? "pictures" : undefined, String(asked));
  const drawn = feed.busy ? undefined : feed.answer;
  return (
    <section class="plot">
      <div class="row">
        <h2 class="grow">Pictures {drawn && <span class="muted">at {run.time(drawn.time.s)}</span>}</h2>
        <button onClick={() => setAsked(asked + 1)}>Draw the model's pictures</button>
      </div>
      {asked > 0 && !drawn && <Pending feed={feed} text="Drawing…" />}
      {drawn?.pictures.length === 0 && <p class="muted">The model has none for this time.</p>}
      {drawn?.pictures.map((picture) => <PictureView picture={picture} />)}
    </section>
  );
}

/** PictureView shows SVG as an image, in which it can neither run scripts nor reach the page. */
function PictureView({ picture: { title, caption, svg } }: { picture: Picture }) {
  const large = useRef<HTMLDialogElement>(null);
  const enlarge = () => large.current!.showModal();
  const url = useMemo(() => {
    const standalone = /<svg[^>]*\sxmlns=/.test(svg) ? svg : svg.replace("<svg", '<svg xmlns="http://www.w3.org/2000/svg"');
    return URL.createObjectURL(new Blob([standalone], { type: "image/svg+xml" }));
  }, [svg]);
  useEffect(() => () => URL.revokeObjectURL(url), [url]);
  return (
    <figure>
      <button class="picture" title="Enlarge" onClick={enlarge}><img src={url} alt={title} /></button>
      <dialog ref={large} class="large" aria-label={title} onClick={() => large.current!.close()}>
        <div class="row"><h2 class="grow">{title}</h2><IconButton icon="close" label="Close" onClick={() => large.current!.close()} /></div>
        <img src={url} alt={title} />
      </dialog>
      <figcaption><b>{title}</b> <span class="muted">{caption}</span> <button class="link" onClick={enlarge}>Enlarge</button></figcaption>
    </figure>
  );
}
