// What belongs at a path of the scenario. The schema and the manual say which keys there are. The
// compiler's survey says what is inherited, and which names a value may be.
import type { Entry, Path, Reference, Survey, Template, Topic } from "../answers";
import type { Draft } from "../draft";
import { Source } from "../yaml/source";
import { changed, isMapping, membersOf, type Value, valueAt } from "../yaml/value";
import { texts, unique, unitIn } from "./line";
import { memberSchema, resolved, type Schema } from "./schema";

export const durationUnits = ["ms", "s", "min", "h", "d"];
/** customaryUnits are those among which a user who typed a bare number chooses. */
const customaryUnits = [
  ["m", "km", "NM", "ft"],
  durationUnits,
  ["m/s", "km/h", "kt"],
  ["W", "kW", "MW", "dBm"],
  ["Hz", "kHz", "MHz", "GHz"],
];
const sectionsWithPositions = ["places", "areas", "routes", "platforms"];
const horizontalKeys = ["x", "y", "lat", "lon", "west", "east", "south", "north"];
const lengthKeys = ["z", "2", "alt", "radius"];

function isSlot(path: Path): boolean {
  if (path[0] === "services") return path.length === 2;
  return path.length === 4 && path[2] === "parts";
}

/** isPosition says whether a path is that of a place, a point of a route or a platform's start. */
function isPosition(path: Path): boolean {
  const [section, , last] = path;
  if (section === "places") return path.length === 2;
  if (section === "routes") return path.length === 3 && typeof last === "number";
  return section === "platforms" && path.length === 3 && last === "at";
}

/** Reading is a text of the scenario, with the last survey of the file. */
interface Reading {
  readonly draft: Pick<Draft, "get" | "keys">;
  readonly survey?: Survey;
}

export class Book {
  /** formerNames finds a renamed template in the survey, until the next survey arrives. */
  readonly formerNames = new Map<string, string>();

  constructor(
    private readonly editor: Reading,
    readonly reference: Reference,
  ) {}

  /** names lists what a section declares, in this file and in included ones. */
  names(section: string): string[] {
    const { draft } = this.editor;
    const value = draft.get([section]);
    const own = isMapping(value) ? draft.keys([section]) : texts(value);
    const included = this.included(section).map(({ name }) => name);
    return unique([...own, ...included]);
  }

  private included(section: string): { name: string }[] {
    const { draft, survey } = this.editor;
    if (!survey || !draft.get(["include"])) return [];
    if (section === "sides") return survey.sides;
    if (section === "templates") return survey.templates.filter(({ included }) => included);
    return survey.shapes.filter((shape) => shape.included && shape.section === section);
  }

  template(name: string): Template | undefined {
    const templates = this.editor.survey?.templates ?? [];
    const called = (wanted?: string) => templates.find((template) => template.name === wanted);
    return called(name) ?? called(this.formerNames.get(name));
  }

  ancestors(template: string): string[] {
    return this.template(template)?.ancestors ?? [];
  }

  /** written is a value of a template, as this file or an included one has it. */
  written(template: string, ...path: Path): Value | undefined {
    const own = this.editor.draft.get(["templates", template]);
    return valueAt(own ?? this.template(template)?.value, path);
  }

  /** inherited is what a template has from its ancestors, or an entry from its template. */
  inherited([section, name, ...rest]: Path): Value | undefined {
    if (!rest.length) return undefined;
    if (section === "templates") return valueAt(this.template(String(name))?.inherited, rest);
    if (section !== "platforms") return undefined;
    const [template] = texts(this.editor.draft.get([section, name, "template"]));
    return valueAt(this.template(template)?.merged, rest);
  }

  /** slots names the parts of a template, or the services. */
  slots(path: Path): string[] {
    const inherited = Object.keys(this.inherited(path) ?? {});
    return unique([...inherited, ...this.editor.draft.keys(path)]);
  }

  /** kind is what a part or service is, and empty elsewhere. */
  kind(path: Path): string {
    if (!isSlot(path)) return "";
    const kindIn = (slot?: Value) => texts(isMapping(slot) ? slot.is : slot)[0];
    return kindIn(this.editor.draft.get(path)) ?? kindIn(this.inherited(path)) ?? "";
  }

  /** altitudeKey is the key or index of the altitude, if the value at a path is a position. */
  altitudeKey(path: Path, value = this.editor.draft.get(path)): string | number | undefined {
    const isFlat = this.editor.draft.get(["space", "max"])?.length === 2;
    if (isFlat || !isPosition(path)) return undefined;
    if (Array.isArray(value)) return 2;
    if (valueAt(value, ["lat"])) return "alt";
    return valueAt(value, ["x"]) ? "z" : undefined;
  }

  /** raised gives the position of a new platform the constant altitude of its mover, if any. */
  raised(at: Value, template: string): Value {
    const parts = membersOf(valueAt(this.template(template)?.merged, ["parts"]));
    const mover = parts.map(([, part]) => part).find((part) => valueAt(part, ["is"]) === "mover");
    const [altitude] = texts(valueAt(mover, ["altitude"]));
    const isConstant = unitIn(altitude) || /^params\.\w+$/.test(altitude);
    const key = this.altitudeKey(["platforms", 0, "at"], at);
    return key && isConstant ? changed(at, { set: [key], to: altitude }) : at;
  }

  topic(name: string): Topic | undefined {
    return this.reference.topics.find((topic) => topic.name === name);
  }

  /** example is the manual's example of the part or service at a path. */
  example(slot: Path): Value {
    return new Source(this.topic(this.kind(slot))?.example ?? "").root.value;
  }

  setting(path: Path): Entry | undefined {
    const own = this.topic(this.kind(path.slice(0, -1)))?.settings;
    if (!own) return undefined;
    const common = this.topic("every-part")?.settings ?? [];
    return [...own, ...common].find(({ name }) => name === path.at(-1));
  }

  schemaAt(path: Path): Schema {
    const root = this.reference.schema as Schema;
    const step = path.at(-1);
    const schema = step === undefined ? root : memberSchema(this.schemaAt(path.slice(0, -1)), step);
    const { draft } = this.editor;
    const members = (key: string) => (key === "is" ? this.kind(path) : draft.get([...path, key]));
    return resolved(schema, root, members);
  }

  /** suggestions lists the choices or the names that the value at a path may be. */
  suggestions(path: Path): string[] {
    const schema = this.schemaAt(path);
    const choices = schema.enum ?? schema.items?.enum;
    if (choices) return choices;
    const isFlag = schema.type === "boolean" || this.setting(path)?.type === "true or false";
    return isFlag ? ["true", "false"] : this.suggestedNames(path, false);
  }

  /** keySuggestions lists the names that the keys of the mapping at a path may be. */
  keySuggestions(path: Path): string[] {
    return this.suggestedNames(path, true);
  }

  private suggestedNames(path: Path, asKeys: boolean): string[] {
    const keys = path.filter((step) => typeof step === "string");
    const matches = (pattern: string[]) =>
      pattern.length === keys.length && pattern.every((key, i) => key === "*" || key === keys[i]);
    const found = this.editor.survey?.suggestions.find((suggestion) => matches(suggestion.path));
    return found && Boolean(found.as_keys) === asKeys ? unique(found.names) : [];
  }

  /** units are those that a bare number may mean at a path. A plain number has none. */
  units(path: Path): string[] {
    const ofSetting = this.setting(path)?.unit?.replace(/^1\/s$/, "Hz");
    const unit = ofSetting ?? unitIn(this.schemaAt(path).examples) ?? this.coordinateUnit(path);
    if (!unit || unit.includes("UNIT")) return [];
    return customaryUnits.find((units) => units.includes(unit)) ?? [unit];
  }

  private coordinateUnit(path: Path): string | undefined {
    if (!sectionsWithPositions.includes(String(path[0])) || path.includes("vars")) return undefined;
    const key = String(path.at(-1));
    if (lengthKeys.includes(key)) return "m";
    if (!horizontalKeys.includes(key)) return undefined;
    return this.editor.survey?.space.kind === "earth" ? "deg" : "m";
  }
}
