import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { formatAddress, parseAddress } from "../address";
import { refusal } from "../client";
import { type Run, viewPath } from "../run";
import { Form } from "./Form";
import { type Outcome, useOutcome } from "./outcome";
import { Changes, ResultTable } from "./Tables";

/** Results shows what came of a run, beside the last of those with which its plots are compared. */
export function Results({ run }: { run: Run }): JSX.Element {
  const { page } = run;
  const others = (page.jobs ?? []).filter(({ id }) => id !== run.id);
  const first = useOutcome(page, run.id);
  const second = useOutcome(
    page,
    page.address.compare.findLast((id) => others.some((job) => job.id === id)) ?? "",
  );
  const shown = second.id ? [first, second] : [first];
  const top = useRef<HTMLDivElement>(null);
  const [busy, setBusy] = useState(false);
  const [refused, setRefused] = useState<{ again?: string; discard?: string }>({});
  const control = async (
    id: string,
    action: "again" | "discard",
    set?: string[],
  ): Promise<void> => {
    setBusy(action === "again");
    setRefused({});
    try {
      const { job }: { job: string } = await (
        await page.client.send(viewPath(id, "control"), { action, set })
      ).json();
      page.jobs = await page.client.jobs();
      page.set({ compare: action === "again" ? [job] : [] });
      top.current?.parentElement?.scrollTo(0, 0);
    } catch (error) {
      setRefused({ [action]: refusal(error).message });
    }
    setBusy(false);
  };
  const early = run.state.live ? "It can be run again when it has ended." : "";
  return (
    <div class="results" ref={top}>
      {shown.map((outcome) => (
        <Remarks key={outcome.id} run={run} outcome={outcome} named={!!second.id} />
      ))}
      {others.length > 0 && (
        <div class="row wrapping">
          <select
            aria-label="Beside"
            value={second.id}
            onChange={(e) => page.set({ compare: [e.currentTarget.value].filter(Boolean) })}
          >
            <option value="">No comparison</option>
            {others.map(({ id, name }) => (
              <option key={id} value={id}>
                Beside {id}: {name}
              </option>
            ))}
          </select>
          {second.id && (
            <Actions run={run} second={second} onDiscard={() => control(second.id, "discard")} />
          )}
        </div>
      )}
      {refused.discard && (
        <p class="notice alarm" role="alert">
          {refused.discard}
        </p>
      )}
      <Changes first={first} second={second} />
      {(first.summary || second.summary) && <ResultTable first={first} second={second} />}
      {shown.map(
        ({ id, recipe }) =>
          recipe?.command && (
            <section key={id} aria-label={`Command of ${id}`}>
              <span class="muted">The same run as {id}:</span>
              <code>{recipe.command}</code>
            </section>
          ),
      )}
      {first.recipe && !run.about.recording && (
        <>
          <h2>Parameters of {run.id}</h2>
          <Form
            recipe={first.recipe}
            busy={busy}
            refused={refused.again ?? ""}
            onRun={(set) => control(run.id, "again", set)}
            hindrance={
              first.recipe.fixed
                ? `This run cannot be run again here: ${first.recipe.fixed}.`
                : early
            }
          />
        </>
      )}
    </div>
  );
}

function Actions({
  run,
  second,
  onDiscard,
}: {
  run: Run;
  second: Outcome;
  onDiscard: () => void;
}): JSX.Element {
  const { theme, look } = run.page.address;
  // Unlike a link, window.open hands the token on to the new tab.
  const open = () =>
    window.open(
      formatAddress({ ...parseAddress(""), run: second.id, compare: [run.id], theme, look }),
    );
  return (
    <div class="row">
      <button type="button" onClick={open}>
        Open its view
      </button>
      {run.about.series.length > 0 && (
        <button type="button" onClick={() => run.page.set({ tab: "plots" })}>
          Plot both
        </button>
      )}
      {second.recipe?.origin && (
        <button type="button" onClick={onDiscard}>
          {second.state?.live ? "Cancel it" : "Discard it"}
        </button>
      )}
    </div>
  );
}

/** Remarks are the warnings of a run, or why it has no results. */
function Remarks({
  run,
  outcome: { id, state, summary, problem },
  named,
}: {
  run: Run;
  outcome: Outcome;
  named: boolean;
}): JSX.Element | null {
  if (!summary && !problem) {
    return (
      <p class="muted" role="status">
        {state
          ? `${id} is at ${run.time(state.reached.s, 0)}; its results will be available when it ends.`
          : "Loading…"}
      </p>
    );
  }
  const interrupted = summary?.interrupted
    ? `The run was interrupted at ${run.time(summary.end_time_s)}.`
    : "";
  const lines = [problem, interrupted, ...(summary?.warnings ?? [])].filter(Boolean);
  if (!lines.length) return null;
  return (
    <ul class="notice alarm" aria-label={`Warnings of ${id}`}>
      {lines.map((line) => (
        <li key={line}>
          {named && `${id}: `}
          {line}
        </li>
      ))}
    </ul>
  );
}
