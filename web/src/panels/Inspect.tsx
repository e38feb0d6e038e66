import { mostSelected } from "../address";
import type { Entity } from "../answers";
import { query } from "../client";
import { useFeed } from "../feed";
import { formatDistance, formatDuration, nameOf } from "../format";
import { docOf } from "../map/meaning";
import type { Scene } from "../map/scene";
import { isListed } from "../map/styling";
import { Section } from "../parts/controls";
import type { Run } from "../run";
import { EntityCard } from "./EntityCard";
import { FirstPlot } from "./Plots";
import { RoadCard } from "./RoadCard";

/** Only so many in a list are asked for their labels. */
const mostLabelled = 20;

/** Inspect shows the selected entities, or without any what the run is about. */
export function Inspect({ scene }: { scene: Scene }) {
  const { run } = scene;
  const { selected } = run.page.address;
  if (run.page.address.road) return <RoadCard scene={scene} />;
  if (!selected.length) return <Overview run={run} />;
  if (selected.length === 1) return <EntityCard key={selected[0]} run={run} id={selected[0]} scene={scene} whole />;
  return (
    <>
      <div class="row">
        <h2 class="grow">{selected.length} selected{selected.length === mostSelected && " (the maximum)"}</h2>
        <button onClick={() => run.page.select([])}>Select none</button>
      </div>
      {selected.map((id, i) => selected.length === 2
        ? <EntityCard key={id} run={run} id={id} scene={scene} />
        : <Listed key={id} scene={scene} id={id} labelled={i < mostLabelled} />)}
    </>
  );
}

function Listed({ scene: { run, frame }, id, labelled }: { scene: Scene; id: string; labelled: boolean }) {
  const { answer } = useFeed<Entity>(run, labelled ? query("entity", { id }) : undefined, "");
  const kind = (frame && run.about.kinds[frame.kind[frame.indexOf(id)]]?.name) ?? "entity";
  return <Section title={nameOf(answer ?? run.known.get(id) ?? { id, kind })}><EntityCard run={run} id={id} /></Section>;
}

/** sightOf says how far the entities with the longest range can see. */
function sightOf({ about: { range_m, space } }: Run): string {
  // Half way round the earth, or the range by which platforms see the whole of a plane.
  const everywhere = space.kind === "earth" ? 2e7 : 1e12;
  return range_m >= everywhere ? "at any distance" : `up to ${formatDistance(range_m)}`;
}

function Overview({ run }: { run: Run }) {
  const { about, page } = run;
  const facts = [
    ["Model", about.model],
    ["Seed", about.seed],
    ["Length", about.end.text === "never" ? "no end" : formatDuration(about.end.s)],
    ...(about.iterations ? [["Iterations", `${about.iterations}, one every ${formatDuration(about.period_s ?? 0)}`]] : []),
    ["Lookahead", about.lookahead.text === "never" ? "unlimited" : formatDuration(about.lookahead.s)],
    ["Space", about.space.kind],
    ...(about.range_m && !about.recording ? [["Entities see", sightOf(run)]] : []),
  ];
  const seen = about.recording ? "its track and what it published" : "its state, what it did and what it is about to do";
  return (
    <>
      <h2>{about.recording ? "A recorded run" : "Ask the run"}</h2>
      <ul class="hints">
        <li>Click an entity on the map to see {seen}.</li>
        {about.networks.some((network) => network.details) && <li>Click a road to see its name and its traffic.</li>}
        <li>Click the timeline to go to any time, backwards too. The result stays the same.</li>
        {about.space.kind !== "none" && (
          <li><button class="link" onClick={() => page.set({ tab: "closest" })}>Find which two are closest</button> at a time.</li>
        )}
        {about.recording ? <li>For states, events, breakpoints and the coverage of sensors, open it with <code>view --replay</code>.</li> : (
          <>
            <li><button class="link" onClick={() => page.set({ tab: "events" })}>Find out why something happened</button>.</li>
            <li><button class="link" onClick={() => page.set({ tab: "breakpoints" })}>Stop when something happens</button>.</li>
          </>
        )}
      </ul>
      <FirstPlot run={run} />
      <h2>This run</h2>
      <dl class="fields">{facts.map(([name, value]) => <><dt>{name}</dt><dd>{value}</dd></>)}</dl>
      <h2>Kinds of entities</h2>
      <dl class="fields">{about.kinds.filter(isListed).map((kind) => <><dt>{kind.name}</dt><dd>{docOf(kind)}</dd></>)}</dl>
    </>
  );
}
