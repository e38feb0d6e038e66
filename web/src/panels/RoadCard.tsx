import type { JSX } from "preact";
import type { Scene } from "../map/scene";
import { Pending, Section } from "../parts/controls";
import { Fields } from "../parts/fields";
import { IconButton } from "../parts/Icon";

const bounds = [
  "Northbound",
  "North-eastbound",
  "Eastbound",
  "South-eastbound",
  "Southbound",
  "South-westbound",
  "Westbound",
  "North-westbound",
];

/** RoadCard shows each direction of the road that the user has clicked. */
export function RoadCard({ scene: { run, road } }: { scene: Scene }): JSX.Element {
  const { answer, busy } = road.feed;
  const names = new Set(answer?.directions.map(({ name }) => name));
  const title = [...names].join(" / ") || "Road";
  return (
    <article aria-label="Road" aria-busy={run.still && busy}>
      <div class="row">
        <h2 class="grow">{title}</h2>
        <IconButton icon="close" label="Deselect" onClick={() => run.page.select([])} />
      </div>
      {answer ? <p class="muted">{run.time(answer.time.s, 0)}</p> : <Pending feed={road.feed} />}
      {answer?.directions.map(({ fields, heading_deg }, i) => (
        <Section key={i} title={bounds[Math.round(heading_deg / 45) % bounds.length]} open>
          <Fields run={run} fields={fields} />
        </Section>
      ))}
      {run.about.recording && (
        <p class="muted">
          A recording has no flows or queues. For those, open it with <code>view --replay</code>.
        </p>
      )}
    </article>
  );
}
