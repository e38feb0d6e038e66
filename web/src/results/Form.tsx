import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { type Parameter, type Recipe, shortName } from "./outcome";

/** hindrance says why the run cannot be run again, and refused why the last try failed. */
interface Props {
  recipe: Recipe;
  hindrance: string;
  refused: string;
  busy: boolean;
  onRun: (set: string[]) => void;
}

/** Form shows the parameters of a run, and hands on those that the user has changed. */
export function Form({ recipe, hindrance, refused, busy, onRun }: Props): JSX.Element {
  const [typed, setTyped] = useState<Record<string, string>>({});
  const changed = recipe.parameters.filter(({ path, value }) => (typed[path] ?? value) !== value);
  // The refusal could cover the field that it is about.
  useLayoutEffect(() => {
    if (refused)
      document.querySelector(".parameter input:focus")?.scrollIntoView({ block: "center" });
  }, [refused]);
  const submit = (e: Event): void => {
    e.preventDefault();
    onRun(changed.map(({ path }) => `${path}=${typed[path]}`));
  };
  return (
    <form aria-label="Parameters" onSubmit={submit}>
      {recipe.parameters.map((p, i) => (
        <div key={p.path} class="parameter">
          <label class={changed.includes(p) ? "row changed" : "row"}>
            <span class="grow">{shortName(p.path)}</span>
            <input
              value={typed[p.path] ?? p.value}
              readOnly={p.file || !!recipe.fixed}
              autocomplete="off"
              spellcheck={false}
              aria-describedby={`parameter-${i}`}
              onInput={(e) => setTyped({ ...typed, [p.path]: e.currentTarget.value })}
            />
          </label>
          <div class="muted" id={`parameter-${i}`}>
            {help(p)}
          </div>
        </div>
      ))}
      <footer>
        {refused && (
          <p class="notice alarm" role="alert">
            {refused}
          </p>
        )}
        <div class="row">
          {!recipe.fixed && (
            <button type="submit" disabled={busy || !!hindrance}>
              Run again
            </button>
          )}
          {changed.length > 0 && (
            <button type="button" onClick={() => setTyped({})}>
              Reset
            </button>
          )}
          <span class="grow muted">
            {hindrance || (busy ? "Setting up…" : `${changed.length} changed`)}
          </span>
        </div>
      </footer>
    </form>
  );
}

function help(p: Parameter): string {
  const parts = [
    p.doc,
    p.unit ? `${p.type} (${p.unit})` : p.type,
    p.allowed,
    p.default && `default ${p.default}`,
    p.file && "only --set changes a file",
  ];
  return parts.filter(Boolean).join(" · ");
}
