import type { JSX } from "preact";
import { formatNumber } from "../format";
import { ResultName } from "../results/Tables";
import type { Estimate, FailedRun, Job, OutputTrend, SweepOutcome, Trend } from "./answers";
import { DecisionTable } from "./Decision";
import { List, Warnings } from "./parts";

function formatEstimate(
  { mean, interval: [low, high] }: Estimate,
  shown: OutputTrend["shown"],
): string {
  if (mean === null) return "–";
  const unit = shown ? ` ${shown.unit}` : "";
  const factor = shown?.factor ?? 1;
  if (low === null || high === null || low >= high) return formatNumber(factor * mean, 6) + unit;
  // The mean gets as many digits as it takes to show two of the interval's width.
  const needed = Math.ceil(Math.log10(Math.abs(mean) / (high - low))) + 2;
  const digits = Math.min(Math.max(needed, 3), 12);
  const format = (value: number): string => formatNumber(factor * value, digits);
  return `${format(mean)}${unit} [${format(low)}, ${format(high)}]`;
}

function describeConfidence(confidence: number): string {
  return `${formatNumber(100 * confidence)} % confidence intervals`;
}

/** Estimates shows how the intervals of a running sweep have narrowed. */
export function Estimates({ trend }: { trend: Trend }): JSX.Element {
  const row = ({ name, title, estimates, shown }: OutputTrend): JSX.Element => {
    const last = estimates[estimates.length - 1];
    return (
      <tr key={name}>
        <th scope="row" class="text">
          <ResultName path={name} title={title} />
        </th>
        <td>{formatEstimate(last, shown)}</td>
        <td>{formatNumber(last.n)}</td>
        <td>
          <Band estimates={estimates} />
        </td>
      </tr>
    );
  };
  const alternative = trend.label ? `for ${trend.label}, ` : "";
  return (
    <List
      title="Estimates"
      note={`${alternative}with ${describeConfidence(trend.confidence)}`}
      columns={["Output", "Mean", "Runs", "As the runs grow"]}
      items={trend.outputs ?? []}
      text={({ name, title }) => `${name} ${title?.title ?? ""}`}
      row={row}
      empty="There are no estimates yet."
    />
  );
}

/** Band draws a mean and its interval over the number of runs, which is on a logarithmic scale. */
function Band({ estimates }: { estimates: Estimate[] }): JSX.Element | null {
  const [width, height] = [160, 36];
  const points = estimates.flatMap(({ n, mean, interval: [low, high] }) =>
    mean === null || low === null || high === null ? [] : [{ n, mean, low, high }],
  );
  if (points.length < 2) return null;
  const [fewest, most] = [points[0].n, points[points.length - 1].n];
  const bottom = Math.min(...points.map(({ low }) => low));
  const top = Math.max(...points.map(({ high }) => high));
  const line = (key: "mean" | "low" | "high"): string[] =>
    points.map((point) => {
      const x = Math.log(point.n / fewest) / (Math.log(most / fewest) || 1);
      const y = top > bottom ? (top - point[key]) / (top - bottom) : 0.5;
      return `${x * width},${y * height}`;
    });
  return (
    <svg class="funnel" role="img" width={width} height={height}>
      <title>{`From ${formatNumber(fewest)} to ${formatNumber(most)} runs`}</title>
      <polygon points={[...line("high"), ...line("low").reverse()].join(" ")} />
      <polyline points={line("mean").join(" ")} />
    </svg>
  );
}

export function FailedRuns({ job, runs }: { job: Job; runs: FailedRun[] }): JSX.Element | null {
  if (!runs.length) return null;
  const failed = Number(job.progress?.sweep?.failed ?? 0);
  const row = ({ point, label, replication, error, command }: FailedRun): JSX.Element => (
    <tr key={`${point} ${replication}`}>
      <td class="text">{label ?? "-"}</td>
      <td>{replication}</td>
      <td class="text">
        {error}
        {command && <code>{command}</code>}
      </td>
    </tr>
  );
  return (
    <List
      title="Failed runs"
      note={failed > runs.length ? `${runs.length} of ${formatNumber(failed)}` : ""}
      columns={["Alternative", "Replication", "Error"]}
      items={runs}
      text={({ error }) => error}
      row={row}
    />
  );
}

export function SweepResults({ job, outcome }: { job: Job; outcome: SweepOutcome }): JSX.Element {
  return (
    <>
      <section aria-label="Results">
        <h2>Results {outcome.partial && <span class="muted">of the runs that finished</span>}</h2>
        <DecisionTable decision={outcome.decision} />
      </section>
      <Warnings list={outcome.decision.warnings} />
      <FailedRuns job={job} runs={outcome.failures ?? []} />
    </>
  );
}
