// What a node answers about its cluster. The API's JSON omits zeros, and has 64-bit integers as text.
import type { Title } from "../results/outcome";

/** Status mirrors StatusResponse of simnode.proto, as Job, Progress and Node do their messages. */
export interface Status {
  cluster?: string;
  node?: string;
  leader?: string;
  term?: string;
  old?: string;
  jobs?: Job[];
}

export interface Job {
  id: string;
  name?: string;
  state?: string;
  place?: number;
  owner?: string;
  epoch?: string;
  endOrder?: string;
  members?: string[];
  /** nodes are those that the job has now, also if it is a sweep. */
  nodes?: string[];
  /** foreign is set unless the job is one of the caller's. */
  foreign?: boolean;
  /** locked says why the caller may not change the job. */
  locked?: string;
  regions?: number;
  reason?: string;
  recoveries?: number;
  lastLoss?: string;
  archiveTrouble?: string;
  spec?: { sweep?: boolean; priority?: number; workers?: number };
  progress?: Progress;
}

export interface Progress {
  nowNs?: string;
  endNs?: string;
  /** done is the share of the run that has been computed, from 0 to 1. */
  done?: number;
  events?: string;
  eventsPerS?: number;
  wallS?: number;
  pace?: number;
  /** stretch is absent at full detail. */
  stretch?: number;
  reason?: string;
  checkpointTrouble?: string;
  load?: { measured?: boolean; imbalance?: number; regions?: { node?: string; busy?: number }[] };
  sweep?: { runs?: string; failed?: string; left?: string };
}

export interface Node {
  name: string;
  role?: string;
  state?: string;
  leader?: boolean;
  workers?: number;
  version?: string;
  labels?: string[];
  /** problem says why the node is unhealthy. */
  problem?: string;
  /** job has the node, and belongs to owner. */
  job?: string;
  owner?: string;
  /** lostMs is when the node was lost, if that is known. The page takes it from Details. */
  lostMs?: number;
}

/** Details mirrors overview in internal/server/overview.go. */
export interface Details {
  usage: Record<string, Usage>;
  lost?: { name: string; role: string; time_ms?: number }[];
  history?: Milestone[];
  sweep?: Trend;
  elapsed_ms?: number;
}

export interface Usage {
  time_ms: number;
  processor_s: number;
  processors: number;
  memory_bytes: number;
  memory_limit_bytes: number;
}

export interface Milestone {
  time_ms: number;
  kind: string;
  text: string;
  at_ns?: number;
}

export interface Trend {
  point: number;
  label?: string;
  confidence: number;
  outputs?: OutputTrend[];
  failures?: FailedRun[];
}

export interface OutputTrend {
  name: string;
  title?: Title;
  estimates: Estimate[];
  /** shown is the unit in which people see the output, and the factor that converts to it. */
  shown?: { unit: string; factor: number };
}

export interface Estimate {
  n: number;
  mean: number | null;
  interval: [number | null, number | null];
}

export interface FailedRun {
  point: number;
  label?: string;
  replication: number;
  error: string;
  command?: string;
}

/** SweepOutcome mirrors sweepOutcome in internal/server/overview_results.go. */
export interface SweepOutcome {
  decision: Decision;
  partial?: boolean;
  failures?: FailedRun[];
}

/** Decision mirrors sweep.Decision, whose texts are ready to show. */
export interface Decision {
  lead?: string[];
  row_heading?: string;
  columns: { output: string; title: string; unit?: string; doc?: string; better?: string }[];
  rows: DecisionRow[];
  notes?: string[];
  warnings?: string[];
}

export interface DecisionRow {
  point: number;
  name: string;
  baseline?: boolean;
  cells: DecisionCell[];
  warnings?: string[];
}

export interface DecisionCell {
  value: string;
  interval?: string;
  mark?: "best" | "tied" | "undecided" | "chosen" | "beaten" | "breaks limit";
  difference?: string;
  verdict?: string;
}
