// What the values of an attribute stand for, and how the legend and the tips write them.
import type { Kind } from "../answers";
import { formatNumber } from "../format";

/** Meaning has the unit "1" for a plain quantity, and none if the unit is unknown. */
export interface Meaning {
  unit: string;
  doc: string;
  /** turn is a full turn in the unit if the values are angles, and otherwise 0. */
  turn: number;
}

export const noMeaning: Meaning = { unit: "", doc: "", turn: 0 };

/** engineUnits are those of the attributes that every kind with a position has. */
export const engineUnits = new Map(
  Object.entries({
    x: "m",
    y: "m",
    z: "m",
    altitude: "m",
    speed: "m/s",
    longitude: "deg",
    latitude: "deg",
  }),
);

/** plain is the name of an attribute without what the server ignores. */
export const plain = (attribute: string): string =>
  attribute.toLowerCase().replace(/^public\./, "");

/** meaningOf finds an attribute as the server does, which prefers the exact name. */
export function meaningOf(kind: Kind, attribute: string): Meaning {
  const names = Object.keys(kind.units);
  const name = names.includes(attribute)
    ? attribute
    : names.find((other) => plain(other) === plain(attribute));
  if (name === undefined) return { ...noMeaning, unit: engineUnits.get(plain(attribute)) ?? "" };
  const own = <T>(all: Record<string, T> = {}): T | undefined =>
    Object.hasOwn(all, name) ? all[name] : undefined;
  return { unit: kind.units[name], doc: own(kind.docs) ?? "", turn: own(kind.turns) ?? 0 };
}

/** docOf says what a kind is. The doc of a swarm is about its blocks, which the page does not show. */
export function docOf(kind: Kind): string {
  return kind.agent_kinds ? `a swarm of agents: ${kind.agent_kinds.join(", ")}` : kind.doc;
}

/** shareOfTurn places an angle on the cyclic scale, from 0 to below 1. */
export function shareOfTurn(angle: number, turn: number): number {
  return (((angle / turn) % 1) + 1) % 1;
}

/** titleOf names a scale. The marks of an angle's scale carry their own unit. */
export function titleOf(name: string, { unit, turn }: Meaning, logarithmic = false): string {
  const notes = [turn || unit === "1" ? "" : unit, logarithmic ? "log scale" : ""].filter(Boolean);
  return notes.length ? `${name} (${notes.join(", ")})` : name;
}

/** valueText writes a value as it is found on its scale. */
export function valueText(value: number, { unit, turn }: Meaning): string {
  if (turn) return `${Number((360 * shareOfTurn(value, turn)).toFixed(1)) % 360}°`;
  return unit && unit !== "1" ? `${formatNumber(value)} ${unit}` : formatNumber(value);
}
