// The small controls that all forms share.
import type { ComponentChildren, JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { type Located, within } from "../editor";
import { labelOf } from "./line";
import type { At } from "./panel";

const pageSize = 100;

interface PickerProps {
  label: string;
  options: string[];
  /** about describes an option. A picker that has descriptions also shows its label. */
  about?: (option: string) => string;
  pick: (option: string) => void;
}

export function Picker({ label, options, about, pick }: PickerProps): JSX.Element | null {
  if (!options.length) return null;
  return (
    <select
      class={about ? "more" : "picker"}
      aria-label={label}
      title={label}
      value=""
      onChange={(e) => pick(e.currentTarget.value)}
    >
      <option value="" hidden>
        {about && `${label}…`}
      </option>
      {options.map((option) => (
        <option key={option} value={option}>
          {option}
          {about?.(option)}
        </option>
      ))}
    </select>
  );
}

/** Problems shows the problems at and below a path, except for keys with their own form. */
export function Problems({ panel, path, except = [] }: At & { except?: string[] }): JSX.Element {
  const stepsBelow = (problem: Located) => problem.path.slice(path.length);
  const isShownHere = (problem: Located) => !except.includes(String(stepsBelow(problem)[0]));
  const row = (problem: Located) => (
    <Problem problem={problem} where={stepsBelow(problem).map(labelOf)} />
  );
  return <Paged items={panel.editor.problemsAt(path).filter(isShownHere)} row={row} />;
}

export function Problem({ problem, where }: { problem: Located; where: string[] }): JSX.Element {
  return (
    <p class={problem.warning ? "problem warning" : "problem"}>
      {where.length > 0 && <b>{where.join(", ")}: </b>}
      {problem.text}
      {problem.help && `; ${problem.help}`}
    </p>
  );
}

/** Mark shows the number of problems. */
export function Mark({ problems }: { problems: Located[] }): JSX.Element | null {
  if (!problems.length) return null;
  const look = problems.every(({ warning }) => warning) ? "mark warning" : "mark";
  return (
    <span class={look} role="img" aria-label={`${problems.length} to fix`}>
      {problems.length}
    </span>
  );
}

interface FoldProps extends At {
  note?: string;
  children: ComponentChildren;
}

/** Fold renders its children only while it is open. It opens for a field that is sought. */
export function Fold({ panel, path, note, children }: FoldProps): JSX.Element {
  const open = useRef(false);
  if (panel.seeking && within(panel.sought, path)) open.current = true;
  const onToggle = (e: Event) => {
    open.current = (e.currentTarget as HTMLDetailsElement).open;
    panel.editor.changed(panel.editor.note);
  };
  return (
    <details
      class="section"
      aria-label={labelOf(path.at(-1))}
      data-path={JSON.stringify(path)}
      open={open.current}
      onToggle={onToggle}
    >
      <summary>
        {path.at(-1)} <Mark problems={panel.editor.problemsAt(path)} />{" "}
        <span class="muted">{note}</span>
      </summary>
      {open.current && children}
    </details>
  );
}

interface PagedProps<T> {
  items: T[];
  row: (item: T, index: number) => JSX.Element;
}

export function Paged<T>({ items, row }: PagedProps<T>): JSX.Element {
  const [shown, setShown] = useState(pageSize);
  return (
    <>
      {items.slice(0, shown).map(row)}
      {items.length > shown && (
        <button type="button" class="link" onClick={() => setShown(shown + pageSize)}>
          Show more of the {items.length}
        </button>
      )}
    </>
  );
}
