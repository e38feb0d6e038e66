// The JSON Schema of scenarios, reduced to one plain schema for each value.
import type { Value } from "../yaml/value";
import { unique } from "./line";

export interface Schema {
  type?: string | string[];
  const?: string;
  enum?: string[];
  description?: string;
  default?: unknown;
  examples?: string[];
  properties?: Record<string, Schema | false>;
  additionalProperties?: Schema | false;
  required?: string[];
  items?: Schema;
  allOf?: Schema[];
  anyOf?: Schema[];
  oneOf?: Schema[];
  if?: Schema;
  then?: Schema;
  $ref?: string;
  $defs?: Record<string, Schema>;
}

/** Members returns the value of a key in the mapping that a schema describes. */
type Members = (key: string) => Value | undefined;

export function allows(schema: Schema, type: string): boolean {
  return !schema.type || [schema.type].flat().includes(type);
}

/** isNested says whether a missing value is begun as a mapping rather than as a text. */
export function isNested(schema: Schema): boolean {
  const hasFreeKeys = Boolean(schema.additionalProperties);
  return allows(schema, "object") && (hasFreeKeys || !allows(schema, "string"));
}

/** memberSchema returns the schema of a key or of an item. */
export function memberSchema(schema: Schema, step: string | number): Schema {
  if (typeof step === "number") return schema.items ?? {};
  const { properties = {}, additionalProperties } = schema;
  const member = Object.hasOwn(properties, step) ? properties[step] : additionalProperties;
  return member || {};
}

/** resolved joins a schema with its reference, its variants and the conditions that hold. */
export function resolved(schema: Schema, root: Schema, members: Members): Schema {
  const parts: Schema[] = [];
  const referenced = schema.$ref && root.$defs?.[schema.$ref.replace("#/$defs/", "")];
  if (referenced) parts.push(referenced);
  for (const rule of schema.allOf ?? []) {
    const holds = rule.if?.properties && unmetKeys(rule.if, members).length === 0;
    if (holds && rule.then) parts.push(rule.then);
  }
  for (const variant of schema.anyOf ?? schema.oneOf ?? []) {
    if (!variant.type && !variant.enum && !variant.const) continue;
    // A variant that needs another value of a key only adds that value as a choice.
    const unmet = unmetKeys(variant, members);
    const choice = { type: variant.type, properties: Object.fromEntries(unmet) };
    parts.push(unmet.length ? choice : variant);
  }
  return parts.map((part) => resolved(part, root, members)).reduce(joined, schema);
}

/** unmetKeys lists the keys for which a schema demands another value than they have. */
function unmetKeys({ properties = {} }: Schema, members: Members): [string, Schema | false][] {
  return Object.entries(properties).filter(([key, property]) => {
    return property !== false && property.const && property.const !== members(key);
  });
}

function joined(a: Schema, b: Schema): Schema {
  const properties = { ...a.properties };
  for (const [key, property] of Object.entries(b.properties ?? {})) {
    properties[key] = property && joined(properties[key] || {}, property);
  }
  return {
    ...a,
    ...b,
    properties,
    type: union(a.type, b.type),
    enum: union(a.enum, b.enum, b.const),
    examples: a.examples ?? b.examples,
  };
}

function union(...lists: (string | string[] | undefined)[]): string[] | undefined {
  return lists.some(Boolean) ? unique(lists.flatMap((list) => list ?? [])) : undefined;
}
