import type { JSX } from "preact";
import type { Entity, Field } from "../answers";
import { Section } from "../parts/controls";
import { Fields } from "../parts/fields";
import type { Run } from "../run";

/** Position says where an entity is, unless it has no position, or its own details say so. */
export function Position({ run, entity }: { run: Run; entity: Entity }): JSX.Element | null {
  const told = [...(entity.details ? entity.state : []), ...entity.motion];
  if (told.some(({ name }) => name === "position")) return null;
  const [x, y, z] = entity.position;
  const fields =
    run.about.space.kind === "earth"
      ? [degrees("latitude", y), degrees("longitude", x), metres("altitude", z)]
      : [metres("x", x), metres("y", y), ...(z ? [metres("z", z)] : [])];
  return (
    <Section title="Position" open>
      <Fields run={run} fields={fields} />
    </Section>
  );
}

function degrees(name: string, value: number): Field {
  return { name, value: String(Number(value.toFixed(6))), unit: "deg" };
}

function metres(name: string, value: number): Field {
  return { name, value: String(value), number: value, unit: "m" };
}
