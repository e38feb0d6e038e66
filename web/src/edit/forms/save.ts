// Turns the line that a user has typed into an edit.
import type { Path } from "../answers";
import { Source } from "../yaml/source";
import { type Value, valueAt } from "../yaml/value";
import { durationUnits } from "./book";
import { commaQuestion } from "./commas";
import { isBareNumber, itemsOf, suffixOf, texts } from "./line";
import type { Outcome, Panel } from "./panel";
import { allows } from "./schema";

/** wordKeys hold words, so that the letters of "3D" or "7b" are no unit. */
const wordKeys = ["title", "doc", "name"];
/** combinedDuration matches a duration with several units, such as "1h30m". */
const combinedDuration = /^(?:[\d.]+ ?[a-zµ]+ ?){2,}$/;

/** saveLine reads YAML only where a list may stand. Elsewhere each character is the user's text. */
export function saveLine(panel: Panel, line: string, path: Path): Outcome {
  const { book, draft } = panel;
  if (!line) return panel.put(path);
  const old = draft.get(path);
  const holdsWords = wordKeys.includes(String(path.at(-1)));
  const replaced = holdsWords ? undefined : (old ?? book.inherited(path));
  const text = withUnitOf(line, replaced);
  const units = combinedDuration.test(String(replaced)) ? durationUnits : book.units(path);
  if (isBareNumber(text) && units.length) return saveNumber(panel, text, path, units);

  const schema = book.schemaAt(path);
  const isYaml = /^[[{]/.test(text) && allows(schema, "array");
  const mayBeList = Array.isArray(old) || Boolean(schema.items);
  if (!isYaml && !mayBeList) return saveValue(panel, path, text);
  const question = commaQuestion(text);
  if (question) return question;
  if (isYaml) {
    const yaml = new Source(text);
    if (yaml.broken) return { text: yaml.broken };
    return saveValue(panel, path, withUnitsOf(yaml.root.value, replaced));
  }
  const items = itemsOf(text);
  const wasListOfOne = Array.isArray(old) && old.length === 1;
  const prefersList = wasListOfOne || !allows(schema, "string") || book.setting(path);
  const fewestItems = prefersList ? 1 : 2;
  return saveValue(panel, path, items.length >= fewestItems ? withUnitsOf(items, replaced) : text);
}

/** withUnitOf gives a bare number the unit of the value that the number replaces. */
function withUnitOf(text: string, replaced?: Value): string {
  return isBareNumber(text) ? text + (suffixOf(texts(replaced)[0]) ?? "") : text;
}

/** withUnitsOf does the same for each item of a list. A further item follows the last old item. */
function withUnitsOf(value: Value, replaced?: Value): Value {
  if (typeof value === "string") return withUnitOf(value, replaced);
  if (!Array.isArray(value)) return value;
  const last = Array.isArray(replaced) ? replaced.at(-1) : replaced;
  return value.map((item, i) => withUnitsOf(item, valueAt(replaced, [i]) ?? last));
}

/** saveNumber gives a bare number the only unit that its field can have, or else asks. */
function saveNumber(panel: Panel, number: string, path: Path, units: string[]): Outcome {
  if (units.length === 1) return panel.put(path, `${number} ${units[0]}`);
  return { text: "In which unit?", choices: units.map((choice) => `${number} ${choice}`) };
}

/** saveValue renames if one name changes in a field that declares names, or sets the value. */
function saveValue(panel: Panel, path: Path, value: Value): Outcome {
  const old = panel.draft.get(path);
  const oldNames = texts(old);
  const newNames = texts(value);
  const changed = [...oldNames.keys()].filter((i) => oldNames[i] !== newNames[i]);
  const oneChanges = oldNames.length === newNames.length && changed.length === 1;
  const [index] = changed;
  if (!oneChanges || newNames[index].startsWith("params.")) return panel.put(path, value);
  const at = Array.isArray(old) ? [...path, index] : path;
  if (!declaresNames(path) && !declaresChoice(panel, at)) return panel.put(path, value);
  return panel.rename({ path: at, isKey: false, from: oldNames[index], to: newNames[index] });
}

/** declaresChoice reports whether a part declares a name at a path, such as a machine's state. */
function declaresChoice(panel: Panel, path: Path): boolean {
  const steps = path.map((step) => (typeof step === "number" ? `[${step}]` : `.${step}`));
  const field = steps.join("").slice(1);
  return panel.editor.survey?.choices?.includes(field) ?? false;
}

function declaresNames(path: Path): boolean {
  const [section, , key] = path;
  if (path.length === 1) return section === "sides" || section === "groups";
  return section === "platforms" && key === "name";
}
