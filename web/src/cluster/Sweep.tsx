import type { JSX } from "preact";
import { formatNumber } from "../format";
import type { Estimate, FailedRun, Job, SweepSummary, Trend } from "./answers";
import { List } from "./parts";

function formatEstimate({ mean, interval: [low, high] }: Estimate): string {
  if (mean === null) return "–";
  if (low === null || high === null || low >= high) return formatNumber(mean, 6);
  // The mean gets as many digits as it takes to show two of the interval's width.
  const needed = Math.ceil(Math.log10(Math.abs(mean) / (high - low))) + 2;
  const digits = Math.min(Math.max(needed, 3), 12);
  const format = (value: number): string => formatNumber(value, digits);
  return `${format(mean)} [${format(low)}, ${format(high)}]`;
}

function describeConfidence(confidence: number): string {
  return `${formatNumber(100 * confidence)} % confidence intervals`;
}

/** Estimates shows how the intervals of a running sweep have narrowed. */
export function Estimates({ trend }: { trend: Trend }): JSX.Element {
  const row = ({ name, estimates }: { name: string; estimates: Estimate[] }): JSX.Element => {
    const last = estimates[estimates.length - 1];
    return (
      <tr key={name}>
        <th scope="row" class="text">
          {name}
        </th>
        <td>{formatEstimate(last)}</td>
        <td>{formatNumber(last.n)}</td>
        <td>
          <Band estimates={estimates} />
        </td>
      </tr>
    );
  };
  return (
    <List
      title="Estimates"
      note={`at point ${trend.point}, with ${describeConfidence(trend.confidence)}`}
      columns={["Output", "Mean", "Runs", "As the runs grow"]}
      items={trend.outputs ?? []}
      text={({ name }) => name}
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
  const row = ({ point, replication, error, command }: FailedRun): JSX.Element => (
    <tr key={`${point} ${replication}`}>
      <td>{point}</td>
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
      columns={["Point", "Replication", "Error"]}
      items={runs}
      text={({ error }) => error}
      row={row}
    />
  );
}

export function SweepResults({ job, summary }: { job: Job; summary: SweepSummary }): JSX.Element {
  const names = summary.shown_outputs ?? summary.output_names;
  const rows = (summary.points ?? []).flatMap(({ point, params, outputs }) => {
    const values = Object.entries(params ?? {}).map(([path, value]) => `${path}=${value}`);
    const label = [point, ...values].join(" ");
    return names.flatMap((name) =>
      outputs && Object.hasOwn(outputs, name) ? [{ label, name, estimate: outputs[name] }] : [],
    );
  });
  return (
    <>
      <List
        title="Results"
        note={`with ${describeConfidence(summary.confidence)}`}
        columns={["Point", "Output", "Mean", "Runs"]}
        items={rows}
        text={({ label, name }) => `${label} ${name}`}
        row={({ label, name, estimate }) => (
          <tr key={`${label} ${name}`}>
            <td class="text">{label}</td>
            <td class="text">{name}</td>
            <td>{formatEstimate(estimate)}</td>
            <td>{formatNumber(estimate.n)}</td>
          </tr>
        )}
        empty="No run has succeeded."
      />
      <FailedRuns job={job} runs={summary.failures ?? []} />
    </>
  );
}
