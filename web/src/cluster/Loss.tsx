import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { IconButton } from "../parts/Icon";
import type { Run } from "../run";
import { linkTo } from "./parts";

/** Loss tells those who watch a job's view that the job has recovered from a loss. */
export function Loss({ run }: { run: Run }): JSX.Element | null {
  const [dismissed, setDismissed] = useState(0);
  const { recoveries = 0, lastLoss } = run.page.jobs?.find(({ id }) => id === run.id) ?? {};
  if (recoveries <= dismissed) return null;
  return (
    <div class="notice alarm row" role="alert">
      <span class="grow">
        The run was rolled back {recoveries > 1 ? `${recoveries} times, last ` : ""}after a loss:{" "}
        {lastLoss}. <a href={linkTo(run.page, { overview: run.id })}>See its history</a>
      </span>
      <IconButton icon="close" label="Dismiss" onClick={() => setDismissed(recoveries)} />
    </div>
  );
}
