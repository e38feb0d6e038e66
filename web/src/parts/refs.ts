import type { Field } from "../answers";

/** foldRefs makes one field of the three of each sim.Ref, as internal/view/changes.go does for changes. */
export function foldRefs(fields: Field[]): Field[] {
  const folded: Field[] = [];
  for (let i = 0; i < fields.length; i++) {
    const [at, key, serial] = fields.slice(i, i + 3);
    const prefix = at.name.match(/^(.*\.|)At$/)?.[1];
    if (prefix !== undefined && key?.name === `${prefix}Key` && serial?.name === `${prefix}Seq`) {
      folded.push({
        name: prefix.slice(0, -1),
        value: key.value === "0" && serial.value === "0" ? "no event" : `event at ${at.value}`,
      });
      i += 2;
    } else folded.push(at);
  }
  return folded;
}
