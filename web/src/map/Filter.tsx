import type { JSX, TargetedSubmitEvent } from "preact";
import { useState } from "preact/hooks";
import { toggled } from "../address";
import { refusal } from "../client";
import { formatNumber } from "../format";
import { IconButton } from "../parts/Icon";
import type { Run } from "../run";
import { filtered } from "./frame";
import type { Scene } from "./scene";
import { attributesOf, isEntity } from "./styling";
import { isText, useValues } from "./values";

const operators = {
  "=": "is",
  "!=": "is not",
  ">=": "at least",
  "<=": "at most",
  ">": "above",
  "<": "below",
  between: "between",
};

/** Filter lists the conditions that the entities on the map meet, and adds others. */
export function Filter({ scene: { run, frame, feed } }: { scene: Scene }): JSX.Element {
  const [open, setOpen] = useState(false);
  const { where } = run.page.address;
  const counts = where.length > 0 && !feed.error && frame?.header.filtered;
  return (
    <>
      {counts && (
        <div class="key">
          <b>{`${formatNumber(counts.passed)} of ${formatNumber(counts.tested)} shown`}</b>
        </div>
      )}
      {where.map((text) => (
        <Condition key={text} run={run} text={text} />
      ))}
      <details onToggle={(e) => setOpen(e.currentTarget.open)}>
        <summary>Filter</summary>
        {open && <ConditionForm run={run} />}
      </details>
    </>
  );
}

function Condition({ run, text }: { run: Run; text: string }): JSX.Element {
  const [, attribute = "", operator, value] = text.match(/^(.*?) *([<>=!]+) *(.*)$/) ?? [];
  const { unit, names } = useValues(run, attribute);
  const missingUnit = Number.isNaN(Number(value)) ? "" : unit;
  const shown = attribute
    ? `${attribute} ${operator} ${names.get(Number(value)) ?? value} ${missingUnit}`.trim()
    : text;
  return (
    <div class="row condition">
      <span class="grow">{shown}</span>
      <IconButton
        icon="close"
        label={`Remove ${shown}`}
        onClick={() => run.page.set({ where: toggled(run.page.address.where, text) })}
      />
    </div>
  );
}

function ConditionForm({ run }: { run: Run }): JSX.Element {
  const attributes = attributesOf(run.about.kinds.filter(isEntity), run.about.recording);
  const [attribute, setAttribute] = useState(attributes[0] ?? "");
  const [chosen, setOperator] = useState("=");
  const [problem, setProblem] = useState("");
  const { unit, names, texts = [] } = useValues(run, attribute);
  const comparisons = Object.entries(operators).slice(0, isText(run, attribute) ? 2 : undefined);
  const operator = comparisons.some(([sign]) => sign === chosen) ? chosen : "=";
  const offered = [...names.values(), ...texts.map((text) => text || '""')];
  const read = (typed: FormDataEntryValue): string => {
    const text = texts.includes(String(typed)) ? String(typed) : String(typed).trim();
    if (isText(run, attribute))
      return /^(["']).*\1$/.test(text) && !texts.includes(text) ? text : `"${text}"`;
    const named = [...names].find(([, name]) => name.toLowerCase() === text.toLowerCase());
    if (named) return String(named[0]);
    const ungrouped = text.replace(/^-?[1-9]\d{0,2}(,\d{3})+(?![\d,])/, (digits) =>
      digits.replaceAll(",", ""),
    );
    // The server converts any other unit.
    const bare = unit && ungrouped.endsWith(unit) ? ungrouped.slice(0, -unit.length).trim() : "";
    return bare && !Number.isNaN(Number(bare)) ? bare : ungrouped;
  };
  const add = async (e: TargetedSubmitEvent<HTMLFormElement>): Promise<void> => {
    e.preventDefault();
    const [first, second] = new FormData(e.currentTarget)
      .getAll("value")
      .map(read)
      .sort((a, b) => Number(a) - Number(b));
    const added = operator === "between" ? [`>=${first}`, `<=${second}`] : [operator + first];
    const where = [
      ...new Set([...run.page.address.where, ...added.map((test) => attribute + test)]),
    ];
    try {
      // A frame of no kinds has the server check the conditions before the map depends on them.
      await run.send(filtered("frame?kinds=", where));
      run.page.set({ where });
      setProblem("");
    } catch (error) {
      setProblem(refusal(error).message);
    }
  };
  return (
    <form class="conditions" onSubmit={add}>
      <select
        aria-label="Attribute"
        value={attribute}
        onChange={(e) => setAttribute(e.currentTarget.value)}
      >
        {attributes.map((name) => (
          <option key={name} value={name}>
            {name}
          </option>
        ))}
      </select>
      <select
        aria-label="Comparison"
        value={operator}
        onChange={(e) => setOperator(e.currentTarget.value)}
      >
        {comparisons.map(([sign, words]) => (
          <option key={sign} value={sign}>
            {words}
          </option>
        ))}
      </select>
      <div class="row" key={attribute}>
        {(operator === "between" ? ["Least", "Most"] : ["Value"]).map((label) => (
          <input
            key={label}
            class="grow"
            name="value"
            aria-label={label}
            placeholder={offered.join(", ")}
            list="value-names"
            autocomplete="off"
            required
          />
        ))}
        {unit}
      </div>
      <datalist id="value-names">
        {offered.map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      <button type="submit">Add condition</button>
      {problem && <p role="alert">{problem}</p>}
    </form>
  );
}
