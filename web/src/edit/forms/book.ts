// What belongs at a path of the scenario, according to the schema, the manual of the parts and the file itself.
import type { Path } from "../answers";
import type { Editor } from "../editor";
import { changed, isMapping, membersOf, type Value, valueAt } from "../yaml/value";

/** Reference answers "edit/forms". Topic and Entry mirror internal/rules/manual. */
export interface Reference {
  schema: Schema;
  topics: Topic[];
}
export type Topic = { name: string; kind: string; summary: string; example?: string } & {
  [sort in Sort]?: Entry[];
};
type Sort = "keys" | "settings" | "attributes" | "functions" | "commands" | "events";
interface Entry {
  name: string;
  call?: string;
  type?: string;
  unit?: string;
  doc?: string;
  required?: boolean;
  fields?: Entry[];
}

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

export const allows = (schema: Schema, type: string): boolean =>
  !schema.type || [schema.type].flat().includes(type);
export const unique = <T>(items: T[]): T[] => [...new Set(items)];
export const texts = (value?: Value): string[] =>
  [value].flat().filter((item) => typeof item === "string");
export const unitIn = (value?: Value): string | undefined =>
  /^[-+]?[\d.]+(?:e[-+]?\d+)? *([^\d\s.,]+\d?)$/.exec(texts(value)[0])?.[1];
/** isByTemplate says whether the keys of a mapping are the names of templates. */
export const isByTemplate = (path: Path): boolean =>
  path.length === 3 && /^(aboard|room|carries)$/.test(String(path[2]));

/** referring has, for each section, the keys of the language and the types of settings that take its names. */
const referring = Object.entries({
  templates: /\b(templates?|extends|kinds|track_kinds|vars)\b/,
  sides: /\b(sides?|friendly|neutral|hostile|unknown|vars)\b/,
  places: /^(position|at|centre|vars|areas|routes)$/,
  areas: /^(area|in|vars)$/,
  routes: /^(route|vars)$/,
  messages: /\bmessages?\b|^list$/,
});
const fieldTypes =
  "number bool text position platform length time speed angle mass side template area route".split(
    " ",
  );

/** customary has the units among which a user who typed a bare number chooses. */
const customary = [
  "m km NM ft",
  "ms s min h d",
  "m/s km/h kt",
  "W kW MW dBm",
  "Hz kHz MHz GHz",
].map((units) => units.split(" "));

function joined(a: Schema, b: Schema): Schema {
  const both = (...lists: Schema["type"][]) =>
    lists.some(Boolean) ? unique(lists.flatMap((list) => list ?? [])) : undefined;
  const properties = { ...a.properties };
  for (const [key, of] of Object.entries(b.properties ?? {}))
    properties[key] = of && joined(properties[key] || {}, of);
  return {
    ...a,
    ...b,
    properties,
    type: both(a.type, b.type),
    enum: both(a.enum, b.enum, b.const),
    examples: a.examples ?? b.examples,
  };
}

/** overlaid changes what is inherited, as a template does. A part of another kind starts anew. */
function overlaid(base: Value | undefined, own: Value | undefined): Value | undefined {
  if (!isMapping(base) || !isMapping(own) || (own.is && base.is && own.is !== base.is))
    return own ?? base;
  return {
    ...base,
    ...Object.fromEntries(
      membersOf(own).map(([key, value]) => [key, overlaid(valueAt(base, [key]), value) ?? null]),
    ),
  };
}

export class Book {
  constructor(
    private readonly editor: Editor,
    readonly reference: Reference,
  ) {}

  /** names has those of included files too. */
  names(section: string): string[] {
    const { draft, survey } = this.editor;
    const all =
      section === "templates"
        ? survey?.templates
        : survey?.shapes.filter((shape) => shape.section === section);
    const included =
      section === "sides" && draft.get(["include"])
        ? survey?.sides
        : all?.filter((other) => other.included);
    const own = draft.get([section]);
    return unique([
      ...(isMapping(own) ? draft.keys([section]) : texts(own)),
      ...(included ?? []).map(({ name }) => name),
    ]);
  }

  /** written is a value of a template, as this file or an included one has it. */
  written(name: string, ...path: Path): Value | undefined {
    const { draft, survey } = this.editor;
    return valueAt(
      draft.get(["templates", name]) ??
        (survey?.templates.find((other) => other.name === name)?.value as Value),
      path,
    );
  }

  /** lineage lists a template after all those that it extends. */
  lineage(name: string, seen = new Set<string>()): string[] {
    return seen.has(name)
      ? []
      : [
          ...texts(this.written(name, "extends")).flatMap((above) =>
            this.lineage(above, seen.add(name)),
          ),
          name,
        ];
  }

  /** inherited is what a template has from its ancestors at a path, or an entry of platforms from its template. */
  inherited([section, name, ...rest]: Path): Value | undefined {
    let line = section === "templates" ? this.lineage(String(name)).slice(0, -1) : [];
    if (section === "platforms")
      line = this.lineage(texts(this.editor.draft.get([section, name, "template"]))[0]);
    if (!rest.length || rest[0] === "extends") return undefined;
    return valueAt(
      line.map((above) => this.written(above, ...rest.slice(0, 2))).reduce(overlaid, undefined),
      rest.slice(2),
    );
  }

  /** kind is what a part or service is, and empty elsewhere. The file may give the kind alone, or leave it to an ancestor. */
  kind(path: Path): string {
    if (path[0] === "services" ? path.length !== 2 : path[2] !== "parts" || path.length !== 4)
      return "";
    return (
      [this.editor.draft.get(path), this.inherited(path)].flatMap((value) =>
        texts(isMapping(value) ? value.is : value),
      )[0] ?? ""
    );
  }

  /** altitudeKey is the key or index of the altitude in the coordinates of a platform, a place or a point of a route. */
  altitudeKey(path: Path, value = this.editor.draft.get(path)): string | number | undefined {
    const isPosition = /^(places,[^,]+|routes,[^,]+,\d+|platforms,\d+,at)$/.test(String(path));
    if (!isPosition || this.editor.draft.get(["space", "max"])?.length === 2) return undefined;
    return Array.isArray(value)
      ? 2
      : valueAt(value, ["lat"])
        ? "alt"
        : valueAt(value, ["x"])
          ? "z"
          : undefined;
  }

  /** raised gives the coordinates of a new platform the altitude that the mover of its template holds, if that is constant. */
  raised(at: Value, template: string): Value {
    const parts = membersOf(
      this.lineage(template)
        .map((name) => this.written(name, "parts"))
        .reduce(overlaid, undefined),
    );
    const [to] = parts.flatMap(([, part]) =>
      valueAt(part, ["is"]) === "mover" ? texts(valueAt(part, ["altitude"])) : [],
    );
    const key = this.altitudeKey(["platforms", 0, "at"], at);
    return key && (unitIn(to) || /^params\.\w+$/.test(to)) ? changed(at, { set: [key], to }) : at;
  }

  topic(name: string): Topic | undefined {
    return this.reference.topics.find((topic) => topic.name === name);
  }

  setting(path: Path): Entry | undefined {
    const own = this.topic(this.kind(path.slice(0, -1)))?.settings;
    return (
      own &&
      [...own, ...(this.topic("every-part")?.settings ?? [])].find(
        ({ name }) => name === path.at(-1),
      )
    );
  }

  schemaAt(path: Path): Schema {
    if (!path.length) return this.resolved(this.reference.schema, path);
    const [{ properties = {}, additionalProperties, items }, key] = [
      this.schemaAt(path.slice(0, -1)),
      path[path.length - 1],
    ];
    const schema =
      typeof key === "number"
        ? items
        : Object.hasOwn(properties, key)
          ? properties[key]
          : additionalProperties;
    return this.resolved(schema || {}, path);
  }

  /** resolved joins references, conditions and variants. A variant that needs another value of a key only adds that as a choice. */
  private resolved(schema: Schema, path: Path): Schema {
    const value = (key: string) =>
      key === "is" ? this.kind(path) : this.editor.draft.get([...path, key]);
    const unmet = ({ properties = {} }: Schema) =>
      Object.entries(properties).filter(
        ([key, is]) => is !== false && is.const && is.const !== value(key),
      );
    const variants = (schema.anyOf ?? schema.oneOf ?? []).filter(
      (variant) => variant.type || variant.enum || variant.const,
    );
    return [
      this.reference.schema.$defs?.[schema.$ref?.replace("#/$defs/", "") ?? ""],
      ...(schema.allOf ?? []).map((rule) =>
        rule.if?.properties && !unmet(rule.if).length ? rule.then : undefined,
      ),
      ...variants.map((one) =>
        unmet(one).length ? { type: one.type, properties: Object.fromEntries(unmet(one)) } : one,
      ),
    ].reduce<Schema>((all, part) => (part ? joined(all, this.resolved(part, path)) : all), schema);
  }

  /** refersTo lists the sections whose names the value at a path may be. */
  refersTo(path: Path): string[] {
    const keys = path.filter((step) => typeof step === "string");
    if (/^(messages|params|results|functions|tables)$/.test(keys[0]) || path[2] === "rules")
      return [];
    const setting = this.setting(keys);
    let word =
      keys.at(-2) === "vars" || (keys.length === 2 && /^(areas|routes)$/.test(keys[0]))
        ? keys.at(-2)
        : keys.at(-1);
    if (setting) word = setting.type === "one or more texts" ? setting.doc : setting.type;
    return referring.flatMap(([section, words]) => (words.test(word ?? "") ? section : []));
  }

  suggestions(path: Path, schema: Schema): string[] {
    const [type, choices] = [this.setting(path)?.type, schema.enum ?? schema.items?.enum];
    if (choices || type === "true or false" || schema.type === "boolean")
      return choices ?? ["true", "false"];
    if (path[0] === "messages") return fieldTypes;
    const series =
      path[0] === "results"
        ? [...this.editor.draft.text.matchAll(/\b(count|observe|gauge)\((\w+)/g)]
        : [];
    const names = this.refersTo(path).flatMap((section) => this.names(section));
    if (path[2] === "extends")
      return names.filter((name) => !this.lineage(name).includes(String(path[1])));
    if (type?.includes("relations")) names.push("friendly", "neutral", "hostile", "unknown");
    const params =
      (type && !names.length) || path.at(-1) === "count"
        ? this.names("params").map((name) => `params.${name}`)
        : [];
    return unique([
      ...names,
      ...params,
      ...series.map(([, by, name]) => (by === "count" ? name : `${name}.mean`)),
    ]);
  }

  /** units are those that a bare number may mean at a path. A plain number has none. */
  units(path: Path, schema: Schema): string[] {
    const key =
      /^(places|areas|routes|platforms)$/.test(String(path[0])) && !path.includes("vars")
        ? String(path.at(-1))
        : "";
    const angular = this.editor.survey?.space.kind === "earth" && !/alt|radius/.test(key);
    const coordinate =
      /^(x|y|z|2|lat|lon|alt|radius|west|east|south|north)$/.test(key) && (angular ? "deg" : "m");
    const unit =
      this.setting(path)?.unit?.replace(/^1\/s$/, "Hz") ?? unitIn(schema.examples) ?? coordinate;
    return !unit || unit.includes("UNIT")
      ? []
      : (customary.find((units) => units.includes(unit)) ?? [unit]);
  }
}
