// What follows from a job's progress: how far it is, and what limits it.
import { formatNumber, formatShare, formatTime } from "../format";
import type { Job, Node } from "./answers";

/** A worker that is busy for this share of the time counts as fully used. */
const fullyBusy = 0.8;
/** An end beyond this many seconds stands for a run without an end. */
const never = 9e9;

export function hasEnded(job: Job): boolean {
  return ["done", "stopped", "failed"].includes(job.state ?? "");
}

/** extent is in runs for a sweep, and otherwise in simulated seconds. total is 0 if unknown. */
export function extent({ spec, progress }: Job): { done: number; total: number } {
  if (spec?.sweep) {
    const done = Number(progress?.sweep?.runs ?? 0);
    return { done, total: done + Number(progress?.sweep?.left ?? 0) };
  }
  const end = Number(progress?.endNs ?? 0) / 1e9;
  return { done: Number(progress?.nowNs ?? 0) / 1e9, total: end < never ? end : 0 };
}

/** work is like extent, but also grows between the phases of a step, where time hardly moves. */
export function work(job: Job): { done: number; total: number } {
  const { done, total } = extent(job);
  if (job.spec?.sweep || !total) return { done, total };
  return { done: (job.progress?.done ?? 0) * total, total };
}

export function describeExtent(job: Job): string {
  const { done, total } = extent(job);
  const format = (value: number): string =>
    job.spec?.sweep ? formatNumber(value) : formatTime(value, total || done, 0);
  if (!total) return done ? format(done) : "";
  return `${format(done)} of ${format(total)}${job.spec?.sweep ? " runs" : ""}`;
}

/** describeDetail is empty unless the job stretches its periods now. */
export function describeDetail({ progress }: Job): string {
  return progress?.stretch ? `reduced: periods ×${progress.stretch}` : "";
}

/** limitOf says what keeps a job from going faster. speed is the growth of its extent per second. */
export function limitOf(job: Job, nodes: Node[], speed?: number): string {
  const { reason, pace, load } = job.progress ?? {};
  if (hasEnded(job)) return "";
  if (reason) return reason;
  if (job.state !== "running") return `It is ${job.state}.`;
  if (job.spec?.sweep) return "The number of workers: each computes one run at a time.";
  if (pace && (speed === undefined || speed >= fullyBusy * pace))
    return `Its pace of ${formatNumber(pace)} simulated seconds per second.`;
  const regions = load?.measured ? (load.regions ?? []) : [];
  if (!regions.length) return "Not measured yet.";

  const workers = new Map(nodes.map((node) => [node.name, job.spec?.workers || node.workers]));
  const byNode = new Map<string, number>();
  for (const { node = "", busy = 0 } of regions)
    byNode.set(node, (byNode.get(node) ?? 0) + busy / (workers.get(node) || 1));
  const [node, nodeBusy] = [...byNode].reduce((a, b) => (b[1] > a[1] ? b : a));
  const imbalance = load?.imbalance ?? 0;
  const uneven =
    imbalance > 1.25
      ? ` The busiest worker has ${formatNumber(imbalance, 2)} times the mean load.`
      : "";
  if (nodeBusy >= fullyBusy)
    return `The workers of node ${node}, which are busy ${formatShare(Math.min(nodeBusy, 1))} of the time.${uneven}`;
  const busiest = regions.reduce((a, b) => ((b.busy ?? 0) > (a.busy ?? 0) ? b : a));
  const share = formatShare(busiest.busy ?? 0);
  if ((busiest.busy ?? 0) >= fullyBusy)
    return `Region ${regions.indexOf(busiest)} on node ${busiest.node}, which keeps one worker busy ${share} of the time.${uneven}`;
  return `Waiting for other regions, the network or a processor: the busiest region works ${share} of the time.${uneven}`;
}
