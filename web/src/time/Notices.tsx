import { Loss } from "../cluster/Loss";
import { parseSeconds } from "../format";
import { EntityLink, Payload, Why } from "../parts/fields";
import { IconButton } from "../parts/Icon";
import type { Run } from "../run";
import { Detail } from "../stretch/Detail";

/** Notices tell why the run has stopped, and of all that went wrong. */
export function Notices({ run }: { run: Run }) {
  const { lost, refused, offered, visited, state: { problem, failure } } = run;
  const dismiss = (change: Partial<Run>) => {
    Object.assign(run, change);
    run.page.changed();
  };
  return (
    <div class="notices">
      {lost && <div class="notice alarm" role="alert">{lost.message} Trying again…</div>}
      <Loss run={run} />
      {failure && <div class="notice alarm" role="alert"><b>The run has failed:</b> {failure}</div>}
      {problem && problem !== refused && problem !== failure && <div class="notice alarm" role="alert">{problem}</div>}
      {refused && refused !== failure && (
        <div class="notice alarm row" role="alert">
          <span class="grow">{refused}</span>
          <IconButton icon="close" label="Dismiss" onClick={() => dismiss({ refused: "" })} />
        </div>
      )}
      {offered && (
        <div class="notice row" role="status">
          <span class="grow">This link is to {run.time(parseSeconds(offered.time))}, but the run is in progress.</span>
          <button onClick={() => run.visit(offered, true)}>Pause and go there</button>
          <IconButton icon="close" label="Dismiss" onClick={() => dismiss({ offered: undefined })} />
        </div>
      )}
      {visited && <div class="notice" role="status">This link has moved the run to {run.time(parseSeconds(visited.time))}, for all viewers.</div>}
      {run.still && <Stop run={run} />}
      <Detail run={run} />
    </div>
  );
}

function Stop({ run }: { run: Run }) {
  const { last, crossed, hit, breakpoints } = run.state;
  if (!last && !hit) return null;
  return (
    <div class="notice" role="status" aria-label="Last event">
      {!!hit && <div><b>Breakpoint {hit}</b> {breakpoints.find(({ id }) => id === hit)?.text}</div>}
      {crossed && <div>Became true for <EntityLink run={run} id={crossed.id}>{crossed.name}</EntityLink>, between its events</div>}
      {last && <div>After <b>{last.event}</b> at <EntityLink run={run} id={last.entity}>{last.name}</EntityLink> · <Why run={run} why={`${last.time.text},${run.state.done}`} /></div>}
      {last && <Payload run={run} fields={last.payload} />}
    </div>
  );
}
