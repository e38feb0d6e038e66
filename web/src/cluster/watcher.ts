import { type Client, type Refusal, refusal } from "../client";
import { Poll } from "../poll";
import type { Details, Job, Node, Status, Usage } from "./answers";
import { hasEnded, work } from "./progress";

const restMs = 1500;
/** A job's speed is its mean over this many of the latest answers. */
const speedSamples = 20;

interface Sample {
  wallS: number;
  done: number;
  epoch?: string;
}

/** Watcher polls a node for the state of its cluster, and derives rates from successive answers. */
export class Watcher {
  status?: Status;
  /** nodes includes the lost ones, and has those that need attention first. */
  nodes: Node[] = [];
  usage = new Map<string, Usage>();
  /** cores is how many processors each node has kept busy between its last two answers. */
  cores = new Map<string, number>();
  error?: Refusal;
  private details?: { job: string; answer: Details };
  private samples = new Map<string, Sample[]>();
  private chosen = "";
  private shownNodes: string[] = [];
  private readonly poll = new Poll(() => this.refresh());

  constructor(
    private readonly client: Client,
    private readonly changed: () => void,
  ) {}

  get jobs(): Job[] {
    return this.status?.jobs ?? [];
  }

  /** job is the chosen job, or else one under way, the caller's first, or the last to have ended. */
  get job(): Job | undefined {
    if (this.chosen) return this.jobs.find(({ id }) => id === this.chosen);
    const own = this.started.find((job) => job.nodes && !job.foreign);
    return own ?? this.started[0] ?? this.jobs[0];
  }

  /** started lists the jobs outside the queue: those under way first, then the latest to end. */
  get started(): Job[] {
    const rank = (job: Job): number => {
      if (hasEnded(job)) return Number(job.endOrder ?? 0);
      return Number.MAX_SAFE_INTEGER - (job.state === "suspended" ? 1 : 0);
    };
    return this.jobs.filter((job) => !job.place).sort((a, b) => rank(b) - rank(a));
  }

  detailsOf(job: Job): Details | undefined {
    return this.details?.job === job.id ? this.details.answer : undefined;
  }

  choose(job: string): void {
    if (job === this.chosen) return;
    this.chosen = job;
    this.poll.hurry();
  }

  /** showNodes names the nodes on the screen. Only these are asked for their usage. */
  showNodes(names: string[]): void {
    if (JSON.stringify(names) === JSON.stringify(this.shownNodes)) return;
    this.shownNodes = names;
    this.poll.hurry();
  }

  /** speed is the recent growth of a job's extent per second, if that is known. */
  speed(job: Job): number | undefined {
    return speedOf(this.samples.get(job.id) ?? []);
  }

  /** secondsLeft leaves out the time since the job last advanced, so a standstill adds nothing. */
  secondsLeft(job: Job): number | undefined {
    const { done, total } = work(job);
    const samples = this.samples.get(job.id) ?? [];
    const advanced = samples.findIndex((sample) => sample.done === done);
    const speed = speedOf(samples.slice(0, advanced + 1));
    return speed && total ? (total - done) / speed : undefined;
  }

  stop(): void {
    this.poll.stop();
  }

  private async refresh(): Promise<number> {
    try {
      const [status, { nodes = [] }] = await Promise.all([
        this.ask<Status>("simnode.v1.Cluster/Status", {}),
        this.ask<{ nodes?: Node[] }>("simnode.v1.Cluster/Nodes", {}),
      ]);
      this.status = status;
      this.sampleJobs();
      const job = this.job?.id ?? "";
      const query = new URLSearchParams([["job", job], ...this.shownNodes.map((n) => ["node", n])]);
      const answer = await this.ask<Details>(`overview?${query}`);
      this.details = { job, answer };
      this.nodes = withLost(nodes, answer);
      this.sampleUsage(answer);
      this.error = undefined;
    } catch (error) {
      this.error = refusal(error);
      this.samples.clear();
    }
    this.changed();
    return restMs;
  }

  private async ask<T>(path: string, body?: object): Promise<T> {
    // Without a limit, a node that hangs would leave old figures on the screen with no warning.
    return (await this.client.send(path, body, AbortSignal.timeout(20_000))).json();
  }

  private sampleJobs(): void {
    const before = this.samples;
    this.samples = new Map();
    // Without a coordinator no job advances, and old figures say nothing about a job's speed.
    if (!this.status?.leader || this.status.old) return;
    for (const job of this.jobs.filter(({ state }) => state === "running")) {
      const next = { wallS: performance.now() / 1000, done: work(job).done, epoch: job.epoch };
      const kept = (before.get(job.id) ?? []).filter(
        ({ done, epoch }) => epoch === next.epoch && done > 0 && done <= next.done,
      );
      this.samples.set(job.id, [...kept, next].slice(-speedSamples));
    }
  }

  private sampleUsage(answer: Details): void {
    const usage = new Map(Object.entries(answer.usage));
    const cores = new Map<string, number>();
    for (const [name, now] of usage) {
      const before = this.usage.get(name);
      if (!before || now.processor_s < before.processor_s) continue;
      const seconds = (now.time_ms - before.time_ms) / 1000;
      if (seconds >= 1) {
        cores.set(name, (now.processor_s - before.processor_s) / seconds);
        continue;
      }
      // Processor time grows in ticks, so a shorter interval would give a wrong rate.
      usage.set(name, before);
      const known = this.cores.get(name);
      if (known !== undefined) cores.set(name, known);
    }
    this.usage = usage;
    this.cores = cores;
  }
}

function speedOf(samples: Sample[]): number | undefined {
  const [first, last] = [samples[0], samples[samples.length - 1]];
  if (!first || last.wallS - first.wallS < 1) return undefined;
  return (last.done - first.done) / (last.wallS - first.wallS);
}

function withLost(nodes: Node[], { lost = [] }: Details): Node[] {
  const byName = new Map(nodes.map((node) => [node.name, node]));
  for (const { name, role, time_ms } of lost) {
    const known = byName.get(name);
    if (!known || known.state === "suspect")
      byName.set(name, { ...known, name, role, state: "lost", leader: false, lostMs: time_ms });
  }
  const rank = (node: Node): number => {
    if (node.state !== "alive") return node.state === "lost" ? 0 : 1;
    return node.leader ? 2 : 3;
  };
  const { compare } = new Intl.Collator("en", { numeric: true });
  return [...byName.values()].sort((a, b) => rank(a) - rank(b) || compare(a.name, b.name));
}
