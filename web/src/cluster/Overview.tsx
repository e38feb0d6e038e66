import type { JSX } from "preact";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { formatDuration, formatNumber } from "../format";
import type { Host } from "../host";
import type { Job, Node } from "./answers";
import { JobDetails } from "./JobDetails";
import { Bar, formatBytes, formatWall, linkTo, List, StateBadge } from "./parts";
import { describeDetail, describeExtent, work } from "./progress";
import { Watcher } from "./watcher";

interface Props {
  page: Host;
  watcher: Watcher;
}

/** Overview shows a cluster's jobs, nodes and queue, beside the details of one job. */
export function Overview({ page }: { page: Host }): JSX.Element {
  const watcher = useMemo(() => new Watcher(page.client, () => page.changed()), [page]);
  useLayoutEffect(() => () => watcher.stop(), [watcher]);
  watcher.choose(page.address.overview ?? "");
  const { status, error, job } = watcher;
  useLayoutEffect(() => {
    document.title = `${status?.cluster ?? "Cluster"} – simnode`;
  }, [status?.cluster]);
  if (!status) {
    return (
      <main class="waiting">
        <p role="status">{error?.message ?? "Loading…"}</p>
      </main>
    );
  }
  return (
    <main class="overview">
      <div>
        <p class="muted">
          Cluster <b>{status.cluster}</b>, as node <b>{status.node}</b> sees it.
        </p>
        <Alerts watcher={watcher} />
        <Jobs page={page} watcher={watcher} />
        <Nodes page={page} watcher={watcher} />
        <Queue page={page} watcher={watcher} />
      </div>
      <div>
        {job && <JobDetails key={job.id} page={page} watcher={watcher} job={job} />}
        {!job && page.address.overview && (
          <p class="muted">The cluster does not list {page.address.overview}.</p>
        )}
      </div>
    </main>
  );
}

function Alerts({ watcher }: { watcher: Watcher }): JSX.Element {
  const { status, error, nodes } = watcher;
  const lost = nodes.filter((node) => node.state === "lost");
  const unhealthy = nodes.filter((node) => node.problem);
  const alerts = [
    error && `${error.message} The figures below are out of date. Trying again…`,
    !status?.leader && "The cluster has no coordinator.",
    status?.old && `The figures may be out of date: ${status.old}`,
    lost.length === 1 && describeLoss(lost[0]),
    lost.length > 1 && `${formatNumber(lost.length)} nodes were lost. They are listed first below.`,
    ...unhealthy.slice(0, 3).map((node) => `Node ${node.name} is unhealthy: ${node.problem}.`),
    unhealthy.length > 3 && `In all, ${formatNumber(unhealthy.length)} nodes are unhealthy.`,
  ];
  return (
    <div role="alert">
      {alerts.filter(Boolean).map((text) => (
        <p key={text} class="notice alarm">
          {text}
        </p>
      ))}
    </div>
  );
}

function describeLoss({ name, lostMs }: Node): string {
  return lostMs ? `Node ${name} was lost at ${formatWall(lostMs)}.` : `Node ${name} was lost.`;
}

function jobText(job: Job): string {
  return [job.id, job.name, job.state, job.owner].join(" ");
}

function nodeText(node: Node): string {
  const { name, role, state, job, owner, version, labels } = node;
  return [name, role, state, job, owner, version, labels].join(" ");
}

function JobName({ page, job }: { page: Host; job: Job }): JSX.Element {
  return (
    <th scope="row" class="text">
      <a href={linkTo(page, { overview: job.id })}>{job.id}</a> {job.name}
      {job.spec?.sweep && <span class="muted"> sweep</span>}
    </th>
  );
}

function Jobs({ page, watcher }: Props): JSX.Element {
  const chosen = watcher.job;
  const row = (job: Job): JSX.Element => {
    const { done, total } = work(job);
    const left = watcher.secondsLeft(job);
    const failed = Number(job.progress?.sweep?.failed ?? 0);
    return (
      <tr key={job.id} aria-current={job === chosen}>
        <JobName page={page} job={job} />
        <td>
          <StateBadge state={job.state} />
        </td>
        <td class="text">{job.owner}</td>
        <td title={job.nodes?.join(", ")}>{job.nodes?.length}</td>
        <td>
          {describeExtent(job)}
          {total > 0 && <Bar share={done / total} />}
        </td>
        <td>{left === undefined ? "" : formatDuration(Math.ceil(left))}</td>
        <td>
          {job.progress?.stretch && <div>detail {describeDetail(job)}</div>}
          {failed > 0 && `${formatNumber(failed)} failed`}
          {job.recoveries && `${job.recoveries} ${job.recoveries > 1 ? "recoveries" : "recovery"}`}
        </td>
      </tr>
    );
  };
  return (
    <List
      title="Jobs"
      columns={["Job", "State", "Owner", "Nodes", "Progress", "Time left", "Problems"]}
      items={watcher.started}
      text={jobText}
      row={row}
      empty="No job has started. Add a job or a sweep with simnode submit."
    />
  );
}

function Queue({ page, watcher }: Props): JSX.Element {
  const queue = watcher.jobs.filter((job) => job.place);
  queue.sort((a, b) => (a.place ?? 0) - (b.place ?? 0));
  const row = (job: Job): JSX.Element => (
    <tr key={job.id}>
      <JobName page={page} job={job} />
      <td>{job.place}</td>
      <td>{job.spec?.priority ?? 0}</td>
      <td class="text">{job.owner}</td>
      <td class="text">{job.progress?.reason}</td>
    </tr>
  );
  return (
    <List
      title="Queue"
      note={queue.length ? `${formatNumber(queue.length)} waiting` : ""}
      columns={["Job", "Place", "Priority", "Owner", "Reason"]}
      items={queue}
      text={jobText}
      row={row}
      empty="No job is waiting."
    />
  );
}

/** BuildCell shows a version such as "simnode v1.2.3, go1.26.8 linux/amd64" in two short lines. */
function BuildCell({ version }: { version: string | undefined }): JSX.Element {
  const [, release, platform] = version?.match(/^\S+ (.+), go\S+ (\S+)$/) ?? [];
  return (
    <td class="text" title={version}>
      {release ?? version}
      <div class="muted platform">{platform}</div>
    </td>
  );
}

function Nodes({ page, watcher }: Props): JSX.Element {
  const { nodes } = watcher;
  const counts = new Map<string | undefined, number>();
  for (const { state } of nodes) counts.set(state, (counts.get(state) ?? 0) + 1);
  const notes = [...counts].map(([state, count]) => `${formatNumber(count)} ${state}`);
  const builds = new Set(nodes.map((node) => node.version).filter(Boolean));
  if (builds.size > 1) notes.push(`${builds.size} different builds`);
  const row = (node: Node): JSX.Element => {
    const usage = watcher.usage.get(node.name);
    const cores = watcher.cores.get(node.name);
    return (
      <tr key={node.name}>
        <th scope="row" class="text">
          {node.name} <span class="muted">{node.labels?.join(", ")}</span>
        </th>
        <td>
          {node.role}
          {node.leader && <b>, leader</b>}
        </td>
        <td title={node.problem}>
          <StateBadge state={node.state} />
          {node.lostMs && <div class="muted"> at {formatWall(node.lostMs)}</div>}
        </td>
        <td class="text">
          {node.job ? <a href={linkTo(page, { overview: node.job })}>{node.job}</a> : "–"}
          <div class="muted">{node.owner}</div>
        </td>
        <BuildCell version={node.version} />
        <td>{node.workers}</td>
        <td>
          {usage && cores !== undefined ? `${cores.toFixed(2)} of ${usage.processors}` : "–"}
          {usage && <Bar share={(cores ?? 0) / usage.processors} />}
        </td>
        <td>
          {usage ? formatBytes(usage.memory_bytes) : "–"}
          {usage && usage.memory_limit_bytes > 0 && (
            <>
              {` of ${formatBytes(usage.memory_limit_bytes)}`}
              <Bar share={usage.memory_bytes / usage.memory_limit_bytes} />
            </>
          )}
        </td>
      </tr>
    );
  };
  return (
    <List
      title="Nodes"
      note={notes.join(", ")}
      columns={["Node", "Role", "Health", "Job", "Build", "Workers", "Processors", "Memory"]}
      items={nodes}
      text={nodeText}
      row={row}
      onShow={(shown) => watcher.showNodes(shown.map((node) => node.name))}
    />
  );
}
