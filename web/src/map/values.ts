// What a filter can say about an attribute. Only entities tell the names of its values.
import { useEffect, useState } from "preact/hooks";
import type { Entity } from "../answers";
import { query } from "../client";
import type { Run } from "../run";
import { Frame } from "./frame";
import { engineUnits, plain } from "./meaning";

/** names are those of the values that entities have at present, and of all categories. texts are those that entities have. */
export interface Values {
  unit: string;
  names: Map<number, string>;
  texts?: string[];
}

const mostNames = 12;

export const isText = (run: Run, attribute: string): boolean =>
  run.about.kinds.some((kind) => kind.texts?.includes(attribute));

/** useValues asks again at each pause. Numbers serve while it has no answer. */
export function useValues(run: Run, attribute: string): Values {
  const [learnt, setLearnt] = useState<Values & { attribute: string }>();
  const version = run.still ? run.version : "";
  useEffect(() => {
    const abort = new AbortController();
    if (attribute)
      learn(run, attribute, abort.signal).then(
        (values) => setLearnt({ ...values, attribute }),
        () => {},
      );
    return () => abort.abort();
  }, [run, attribute, version]);
  return learnt?.attribute === attribute ? learnt : { unit: "", names: new Map() };
}

async function learn(run: Run, attribute: string, signal: AbortSignal): Promise<Values> {
  const named = run.about.named.find((n) => plain(n.attribute) === plain(attribute));
  if (named)
    return { unit: "", names: new Map(named.categories.map(({ value, name }) => [value, name])) };
  const unit =
    run.about.kinds.find(({ units }) => Object.hasOwn(units, attribute))?.units[attribute] ??
    engineUnits.get(attribute) ??
    "";
  const values: Values = { unit: unit === "1" ? "" : unit, names: new Map() };
  if (values.unit) return values;
  const frame = new Frame(
    await (await run.send(query("frame", { colour: attribute }), signal)).arrayBuffer(),
  );
  if (isText(run, attribute)) return { ...values, texts: Object.values(frame.header.texts ?? {}) };
  for (const id of examples(run, frame)) {
    const entity = await run.get<Entity>(query("entity", { id }), signal);
    const field = (attribute.startsWith("public.") ? entity.public : entity.state).find(
      ({ name }) => name === attribute.replace(/^public\./, ""),
    );
    if (field?.number === undefined) break;
    if (/^(true|false)\b/.test(field.value))
      return {
        unit: "",
        names: new Map([
          [1, "true"],
          [0, "false"],
        ]),
      };
    if (Number.isFinite(Number(field.value))) return { ...values, unit: field.unit ?? "" };
    values.names.set(field.number, field.value);
  }
  return values;
}

/** examples returns an entity for each of the first colours of a frame. */
function examples(run: Run, frame: Frame): string[] {
  const ids = new Map<number, string>();
  for (let i = 0; i < frame.count && ids.size < mostNames; i++) {
    const value = frame.colour[i];
    if (Number.isFinite(value) && !ids.has(value) && !run.about.kinds[frame.kind[i]].tiles)
      ids.set(value, frame.id(i));
  }
  return [...ids.values()];
}
