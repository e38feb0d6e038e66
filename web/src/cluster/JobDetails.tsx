import { Fragment, type JSX } from "preact";
import { formatDuration, formatNumber, formatTime } from "../format";
import type { Host } from "../host";
import type { Job, Milestone } from "./answers";
import { Estimates, FailedRuns } from "./Sweep";
import { JobResults } from "./JobResults";
import { formatWall, linkTo, List, StateBadge } from "./parts";
import { describeDetail, describeExtent, extent, hasEnded, limitOf } from "./progress";
import type { Watcher } from "./watcher";

const mostNamedNodes = 8;

export function JobDetails(props: { page: Host; watcher: Watcher; job: Job }): JSX.Element {
  const { page, watcher, job } = props;
  const details = watcher.detailsOf(job);
  const { progress = {} } = job;
  const members = (hasEnded(job) ? job.members : job.nodes) ?? [];
  const nodes = members.length > mostNamedNodes ? formatNumber(members.length) : members.join(", ");
  const rate = Math.round(progress.eventsPerS ?? 0);
  const wallS = details?.elapsed_ms ? details.elapsed_ms / 1000 : progress.wallS;
  const facts = Object.entries({
    Progress: describeExtent(job),
    Detail: describeDetail(job),
    "Limited by": limitOf(job, watcher.nodes, watcher.speed(job)),
    Reason: job.reason,
    Events:
      progress.events &&
      `${formatNumber(Number(progress.events))} in all, ${formatNumber(rate)} per second`,
    "Wall time": wallS && formatDuration(wallS),
    Nodes: nodes,
    Regions: job.regions,
    Owner: job.owner,
    Protected: !hasEnded(job) && job.locked,
    "Last loss": job.lastLoss,
    "Checkpoint error": progress.checkpointTrouble,
    "Archive error": job.archiveTrouble,
  }).filter(([, value]) => value);
  return (
    <section aria-label={`Details of ${job.id}`}>
      <div class="row wrapping">
        <h2 class="grow">
          {job.id} {job.name} <StateBadge state={job.state} />
        </h2>
        {!job.spec?.sweep && !job.place && (
          <a href={linkTo(page, { run: job.id })}>Open the view</a>
        )}
      </div>
      <dl class="fields">
        {facts.map(([name, value]) => (
          <Fragment key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </Fragment>
        ))}
      </dl>
      {/* A job may be resumed and end again between two polls. Each end has its own results. */}
      {hasEnded(job) && <JobResults key={job.endOrder} page={page} job={job} />}
      {details?.sweep && !hasEnded(job) && (
        <>
          <Estimates trend={details.sweep} />
          <FailedRuns job={job} runs={details.sweep.failures ?? []} />
        </>
      )}
      {details && <History job={job} history={details.history ?? []} />}
    </section>
  );
}

function History({ job, history }: { job: Job; history: Milestone[] }): JSX.Element {
  const { done, total } = extent(job);
  const row = ({ time_ms, kind, text, at_ns }: Milestone): JSX.Element => (
    <tr>
      <td>{time_ms ? formatWall(time_ms) : "–"}</td>
      <td>{kind !== "state" && <StateBadge state={kind} />}</td>
      <td class="text">{text}</td>
      <td>{at_ns !== undefined && formatTime(at_ns / 1e9, total || done, 0)}</td>
    </tr>
  );
  return (
    <List
      title="History"
      columns={["Time", "Kind", "What happened", "Simulated time"]}
      items={[...history].reverse()}
      text={({ kind, text }) => `${kind} ${text}`}
      row={row}
    />
  );
}
