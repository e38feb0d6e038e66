// Turns the line that a user has typed into an edit.
import type { Path } from "../answers";
import { Source } from "../yaml/source";
import type { Value } from "../yaml/value";
import { commaQuestion } from "./commas";
import { itemsOf, texts, unitIn } from "./line";
import type { Outcome, Panel } from "./panel";
import { allows } from "./schema";

const bareNumber = /^[-+]?[\d.]+(e[-+]?\d+)?$/;

/** saveLine reads YAML only where a list may stand. Elsewhere each character is the user's text. */
export function saveLine(panel: Panel, text: string, path: Path): Outcome {
  const { book, draft } = panel;
  if (!text) return panel.put(path);
  const units = bareNumber.test(text) ? book.units(path) : [];
  if (units.length) return saveNumber(panel, text, path, units);

  const schema = book.schemaAt(path);
  const old = draft.get(path);
  const isYaml = /^[[{]/.test(text) && allows(schema, "array");
  const mayBeList = Array.isArray(old) || Boolean(schema.items);
  if (!isYaml && !mayBeList) return saveValue(panel, path, text);
  const question = commaQuestion(text);
  if (question) return question;
  if (isYaml) {
    const yaml = new Source(text);
    return yaml.broken ? { text: yaml.broken } : saveValue(panel, path, yaml.root.value);
  }
  const items = itemsOf(text);
  const wasListOfOne = Array.isArray(old) && old.length === 1;
  const prefersList = wasListOfOne || !allows(schema, "string") || book.setting(path);
  const fewestItems = prefersList ? 1 : 2;
  return saveValue(panel, path, items.length >= fewestItems ? items : text);
}

/** saveNumber gives a bare number the only unit or the one that the field had, or else asks. */
function saveNumber(panel: Panel, number: string, path: Path, units: string[]): Outcome {
  const unit = units.length === 1 ? units[0] : unitIn(panel.draft.get(path));
  if (unit) return panel.put(path, `${number} ${unit}`);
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
