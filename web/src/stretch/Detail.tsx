import type { JSX } from "preact";
import { formatNumber } from "../format";
import type { Run } from "../run";
import type { Account } from "./answer";

/** Detail marks a run that is stretched at the time shown, and notes one that was at other times. */
export function Detail({ run }: { run: Run }): JSX.Element | null {
  const { factor, account } = run.stretch;
  if (!account) return null;
  const extent = `${percent(account.share)} of ${covered(run, account)}`;
  return (
    <details class={factor > 1 ? "notice detail reduced" : "notice detail"} aria-label="Detail">
      <summary>
        {factor > 1 ? (
          <b role="alert">Detail reduced: periods ×{factor}</b>
        ) : (
          `Detail was reduced for ${extent}`
        )}
        {factor > 1 && <div class="parts">{account.parts.map(({ name }) => name).join(", ")}</div>}
      </summary>
      <p>
        Periods were up to {account.largest} times as long during {extent}, which is tinted on the
        timeline. A paced run stretches its periods when it falls behind, and then has other
        results.
      </p>
      <p>Left out, estimated from the time alone:</p>
      <ul>
        {account.parts.map(({ name, estimated_share_given_up: share }) => (
          <li key={name}>
            {percent(share)} of {name}
          </li>
        ))}
      </ul>
    </details>
  );
}

/** Shades tints the stretched spans of the timeline. */
export function Shades({ run }: { run: Run }): JSX.Element {
  const along = (seconds: number): string => `${(100 * seconds) / run.length}%`;
  return (
    <>
      {run.stretch.account?.spans.map(({ from_s: from, to_s: to, factor }) => (
        <i
          key={from}
          class="stretched"
          title={`Detail reduced from ${run.time(from, 0)} to ${run.time(to, 0)}: periods up to ×${factor}`}
          style={{ left: along(from), width: along(to - from) }}
        />
      ))}
    </>
  );
}

function covered(run: Run, { known_from_s: known }: Account): string {
  if (known) return `the time since ${run.time(known, 0)} (earlier changes are no longer known)`;
  return run.state.live ? "the run so far" : "the run";
}

function percent(share: number): string {
  return share < 0.001 ? "under 0.1 %" : `${formatNumber(100 * share, 3)} %`;
}
