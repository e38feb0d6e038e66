// The form of any value, made from its schema, and the controls of all forms.
import type { ComponentChildren, JSX } from "preact";
import { useReducer, useRef, useState } from "preact/hooks";
import { IconButton } from "../../parts/Icon";
import type { Path } from "../answers";
import { type Located, within } from "../editor";
import { followed } from "../yaml/follow";
import { flow } from "../yaml/print";
import { Source } from "../yaml/source";
import { isMapping, membersOf, same, type Value, valueAt } from "../yaml/value";
import { allows, isByTemplate, type Schema, texts, unique, unitIn } from "./book";
import { commaQuestion } from "./commas";
import type { Objection, Panel, Typed } from "./panel";

export interface At {
  panel: Panel;
  path: Path;
}

interface BoxProps extends At {
  label: string;
  saved?: string;
  save: (text: string, path: Path) => Objection | undefined;
  placeholder?: string;
  help?: string;
  suggestions?: string[];
  /** adds is set if a suggestion joins a list rather than replaces the text, and yaml for a text of several lines. */
  adds?: boolean;
  yaml?: boolean;
}

const [pageSize, maxSuggestions] = [100, 300];
export const sentence = (text = ""): string =>
  text.replace(/^\p{Ll}/u, (first) => first.toUpperCase());
export const labelOf = (step?: string | number): string =>
  typeof step === "number" ? `No. ${step + 1}` : (step ?? "");
/** isNested says whether a value that is missing is begun as a mapping rather than as a text. */
export const isNested = (of: Schema): boolean =>
  allows(of, "object") && (!allows(of, "string") || !!of.additionalProperties);
const split = (text: string): string[] =>
  /[([{]/.test(text) ? [text] : text.split(/\s*,\s*/).filter(Boolean);

/** toggled adds a name to a list, or takes it out. */
const toggled = (list: string, name: string): string =>
  (split(list).includes(name)
    ? split(list).filter((other) => other !== name)
    : [...split(list), name]
  ).join(", ");

/** Box saves on Enter or blur. What is being typed belongs to the box, so no change of the file disturbs it. */
export function Box({
  panel,
  path,
  label,
  saved = "",
  save,
  placeholder,
  help,
  suggestions = [],
  adds,
  yaml,
}: BoxProps): JSX.Element {
  const [, render] = useReducer((n: number, _: undefined) => n + 1, 0);
  const [held, root] = [useRef<Typed>(), panel.draft.get([])];
  const belongs = (typed: Typed) =>
    typed.label === label && String(followed(typed.path, typed.root, root)) === String(path);
  held.current = [...panel.typed].find((typed) => typed === held.current || belongs(typed));
  const hold = (typed?: Typed) => {
    if (held.current) panel.typed.delete(held.current);
    if (typed) panel.typed.add(typed);
    held.current = typed;
    render(undefined);
    (typed ? panel.editor.page : panel.editor).changed(); // A keystroke renders the header, but not all forms.
  };
  const begun = (text: string): Typed => ({
    label,
    path,
    root,
    from: saved,
    ...held.current,
    text,
    objection: undefined,
  });
  const commit = (typed = held.current) => {
    hold();
    if (!typed || typed.text === typed.from) return;
    const at = followed(typed.path, typed.root, panel.draft.get([]));
    const overtaken = !at || (typed.from !== saved && typed.text !== saved);
    const objection = overtaken
      ? { text: "The file has changed here since you began." }
      : save(yaml ? typed.text : typed.text.trim(), at);
    if (objection) panel.editor.notices.withdraw(objection.text); // The map need not repeat it.
    if (objection) hold({ ...typed, objection });
  };
  const onKeyDown = (e: KeyboardEvent) => {
    if (e.key === "Enter" && !e.isComposing && (!yaml || e.ctrlKey || e.metaKey)) commit();
    if (e.key === "Escape" && !yaml) hold();
  };
  const { text = saved, objection, from = saved } = held.current ?? {};
  const onInput = (e: Event) => hold(begun((e.currentTarget as HTMLInputElement).value));
  const shared = {
    value: text,
    placeholder,
    onInput,
    onKeyDown,
    onBlur: () => commit(),
    "aria-label": label,
    "aria-description": help,
  };
  return (
    <div class="box">
      {yaml ? (
        <textarea {...shared} spellcheck={false} rows={text.split("\n").length + 1} />
      ) : (
        <input {...shared} spellcheck={false} />
      )}
      <Picker
        label={`Choose ${label}`}
        options={suggestions}
        pick={(name) => commit(begun(adds ? toggled(saved, name) : name))}
      />
      {yaml && held.current && !objection && (
        <button type="button" class="apply" onClick={() => commit()}>
          Apply
        </button>
      )}
      {objection && (
        <p class="problem" role="alert">
          Not saved. {objection.text}
          {!yaml && from !== saved && ` It now has ${saved ? `“${saved}”` : "no value"}.`}
          {objection.choices?.map((choice) => (
            <button key={choice} type="button" onClick={() => commit(begun(choice))}>
              {choice}
            </button>
          ))}
          {from !== saved && (
            <button type="button" onClick={() => commit({ ...begun(text), from: saved })}>
              Save mine over it
            </button>
          )}
          <button type="button" onClick={() => hold()}>
            Discard mine
          </button>
        </p>
      )}
    </div>
  );
}

interface PickerProps {
  label: string;
  options: string[];
  about?: (option: string) => string;
  pick: (option: string) => void;
}

function Picker({ label, options, about, pick }: PickerProps): JSX.Element | null {
  return !options.length ? null : (
    <select
      class={about ? "more" : "picker"}
      aria-label={label}
      title={label}
      value=""
      onChange={(e) => pick(e.currentTarget.value)}
    >
      <option value="" hidden>
        {about && `${label}…`}
      </option>
      {options.slice(0, maxSuggestions).map((option) => (
        <option key={option} value={option}>
          {option}
          {about?.(option)}
        </option>
      ))}
    </select>
  );
}

/** Yaml edits a value as it is written. */
export function Yaml({
  panel,
  path,
  ...rest
}: At & { label: string; placeholder?: string }): JSX.Element {
  const save = (text: string, at: Path) =>
    panel.apply(text.trim() || !at.length ? { source: at, to: text } : { remove: at });
  return (
    <Box panel={panel} path={path} {...rest} yaml saved={panel.draft.source(path)} save={save} />
  );
}

export function Name({ panel, path }: At): JSX.Element {
  const name = String(path.at(-1));
  return (
    <Box
      panel={panel}
      path={path}
      label={`Name of ${name}`}
      saved={name}
      save={(to, at) => panel.rename(at, to)}
    />
  );
}

/** Problems shows those at and below a path, except for the keys that have a form of their own. */
export function Problems({ panel, path, except = [] }: At & { except?: string[] }): JSX.Element {
  const problems = panel.editor
    .problemsAt(path)
    .filter((problem) => !except.includes(String(problem.path[path.length])));
  return (
    <Paged
      items={problems}
      row={(problem) => (
        <Problem problem={problem} where={problem.path.slice(path.length).map(labelOf)} />
      )}
    />
  );
}

export function Problem({
  problem: { warning, text, help },
  where,
}: {
  problem: Located;
  where: string[];
}): JSX.Element {
  const place = where.length > 0 && <b>{where.join(", ")}: </b>;
  return (
    <p class={warning ? "problem warning" : "problem"}>
      {place}
      {text}
      {help && `; ${help}`}
    </p>
  );
}

export function Mark({ problems }: { problems: Located[] }): JSX.Element | null {
  const look = problems.every(({ warning }) => warning) ? "mark warning" : "mark";
  return problems.length ? (
    <span class={look} role="img" aria-label={`${problems.length} to mend`}>
      {problems.length}
    </span>
  ) : null;
}

/** Fold renders what it holds only while it is open. It opens for a field that is sought. */
export function Fold({
  panel,
  path,
  note,
  children,
}: At & { note?: string; children: ComponentChildren }): JSX.Element {
  const open = useRef(false);
  open.current ||= panel.seeking && within(panel.sought, path);
  const onToggle = (e: Event) => {
    open.current = (e.currentTarget as HTMLDetailsElement).open;
    panel.editor.changed(panel.editor.note);
  };
  return (
    <details
      class="section"
      aria-label={labelOf(path.at(-1))}
      data-path={JSON.stringify(path)}
      open={open.current}
      onToggle={onToggle}
    >
      <summary>
        {path.at(-1)} <Mark problems={panel.editor.problemsAt(path)} />{" "}
        <span class="muted">{note}</span>
      </summary>
      {open.current && children}
    </details>
  );
}

export function Paged<T>({
  items,
  row,
}: {
  items: T[];
  row: (item: T, index: number) => JSX.Element;
}): JSX.Element {
  const [shown, setShown] = useState(pageSize);
  const more = (
    <button type="button" class="link" onClick={() => setShown(shown + pageSize)}>
      Show more of the {items.length}
    </button>
  );
  return (
    <>
      {items.slice(0, shown).map(row)}
      {items.length > shown && more}
    </>
  );
}

/** lineOf writes a value on one line, and a plain list without its brackets. */
export function lineOf(value?: Value): string {
  if (!value || typeof value === "string") return value ?? "";
  return same(split(texts(value).join(", ")), value)
    ? texts(value).join(", ")
    : flow(new Source(""), value);
}

/** saveLine reads YAML only where a list or a mapping may stand. Elsewhere each character is the user's text. */
function saveLine(panel: Panel, text: string, path: Path): Objection | undefined {
  const [schema, old] = [panel.book.schemaAt(path), panel.draft.get(path)];
  const units = /^[-+]?[\d.]+(e[-+]?\d+)?$/.test(text) ? panel.book.units(path, schema) : [];
  const unit = units.length === 1 ? units[0] : unitIn(old);
  if (units.length && !unit)
    return { text: "In which unit?", choices: units.map((unit) => `${text} ${unit}`) };
  if (units.length || !text) return panel.put(path, text ? `${text} ${unit}` : undefined);
  const yaml = /^[[{]/.test(text) && allows(schema, "array") && new Source(text);
  const question = (yaml || Array.isArray(old) || schema.items) && commaQuestion(text);
  if (question) return question;
  if (yaml) return yaml.broken ? { text: yaml.broken } : panel.put(path, yaml.root.value);
  const items = Array.isArray(old) || schema.items ? split(text) : [];
  const plural =
    !allows(schema, "string") ||
    (Array.isArray(old) && old.length === 1) ||
    panel.book.setting(path);
  return panel.put(path, items.length > (plural ? 0 : 1) ? items : text);
}

const exampleAt = ({ book }: Panel, slot: Path): Value =>
  new Source(book.topic(book.kind(slot))?.example ?? "").root.value;

/** Field is the form of one key or item. A key that the user has named can be renamed, and a bare one has its title elsewhere. */
export function Field({
  panel,
  path,
  named,
  bare,
}: At & { named?: boolean; bare?: boolean }): JSX.Element {
  const { book, draft } = panel;
  const [schema, own, inherited, setting] = [
    book.schemaAt(path),
    draft.get(path),
    book.inherited(path),
    book.setting(path),
  ];
  const [isItem, isAltitude] = [
    typeof path.at(-1) === "number",
    book.altitudeKey(path.slice(0, -1)) === path.at(-1),
  ];
  const label = isAltitude && isItem ? "z" : labelOf(path.at(-1));
  const type =
    setting?.type === "number" && setting.unit
      ? `in ${setting.unit.replace("UNIT", "any unit")}`
      : setting?.type;
  const facts = [
    type,
    setting?.required && "required",
    schema.default && `${schema.default} by default`,
  ]
    .filter(Boolean)
    .join(", ");
  const doc = isAltitude
    ? "altitude, such as 300 m; 0 by default"
    : (setting?.doc ?? schema.description);
  const help = sentence(doc).replace(/\.$/, "") + (facts && ` (${facts})`);
  const title =
    named && own !== undefined ? (
      <Name panel={panel} path={path} />
    ) : (
      <span class="label">{!bare && label}</span>
    );
  const remove = own !== undefined && (
    <IconButton icon="close" label={`Remove ${label}`} onClick={() => panel.put(path)} />
  );
  const items = Array.isArray(own) && own.some((item) => typeof item !== "string") && own;
  if (
    items ||
    ((own ?? inherited)
      ? isMapping(own ?? inherited) && (!isItem || schema.type)
      : isNested(schema))
  ) {
    return (
      <fieldset
        class={bare ? "" : "group"}
        aria-label={bare ? undefined : label}
        data-path={JSON.stringify(path)}
      >
        {!bare && (
          <div class="row">
            {title}
            {remove}
          </div>
        )}
        <small>{help}</small>
        {items ? (
          <Problems panel={panel} path={path} except={Object.keys(items)} />
        ) : (
          <Mapping panel={panel} path={path} />
        )}
        {items && (
          <Paged
            items={items}
            row={(_, index) => <Field key={index} panel={panel} path={[...path, index]} />}
          />
        )}
        {items && (
          <button
            type="button"
            onClick={() => panel.apply({ append: path, value: items.at(-1) ?? null })}
          >
            Repeat the last
          </button>
        )}
      </fieldset>
    );
  }
  const example =
    lineOf(valueAt(exampleAt(panel, path.slice(0, -1)), [label])) ||
    (String(path) === "end" ? "6 h" : schema.examples?.[0]);
  const side =
    label === "side" &&
    book.refersTo(path).includes("sides") &&
    /^\w+$/.test(lineOf(own)) &&
    lineOf(own);
  const declaration =
    typeof side === "string" &&
    !book.names("sides").includes(side) &&
    !texts(draft.get(["sides"])).length;
  return (
    <div class={bare ? "field bare" : "field"} data-path={JSON.stringify(path)}>
      {title}
      {lineOf(own).includes("\n") ? (
        <Yaml panel={panel} path={path} label={label} />
      ) : (
        <Box
          panel={panel}
          path={path}
          label={label}
          saved={lineOf(own)}
          save={(text, at) => saveLine(panel, text, at)}
          help={help}
          placeholder={
            lineOf(inherited) || `${schema.default ?? (example ? `such as ${example}` : "")}`
          }
          suggestions={isAltitude ? [] : book.suggestions(path, schema)}
          adds={!!schema.items && !allows(schema, "object")}
        />
      )}
      {(named || isItem) && remove}
      <Problems panel={panel} path={path} except={book.altitudeKey(path) === 2 ? ["2"] : []} />
      {declaration && (
        <button type="button" class="link" onClick={() => panel.put(["sides", side], {})}>
          Declare the side {side}
        </button>
      )}
      <small>{help}</small>
      {book.altitudeKey(path) === 2 && <Field panel={panel} path={[...path, 2]} />}
    </div>
  );
}

/** Mapping shows the keys that are set, required or usual, or all of a few, and offers the others. Those in except are shown elsewhere. */
export function Mapping({
  panel,
  path,
  usual = [],
  except = [],
}: At & { usual?: string[]; except?: string[] }): JSX.Element {
  const { book, draft, editor, sought } = panel;
  const { properties = {}, additionalProperties: named, required = [] } = book.schemaAt(path);
  const known = Object.keys(properties).filter((key) => properties[key] && !except.includes(key));
  const present = [...draft.keys(path), ...membersOf(book.inherited(path)).map(([key]) => key)];
  const wanted = [
    sought,
    ...[...panel.typed].map((typed) => typed.path),
    [...path, book.altitudeKey(path) ?? []].flat(),
  ];
  for (const at of wanted)
    if (within(at, path) && at.length > path.length) present.push(String(at[path.length]));
  // A field keeps its place once it is shown, so that no edit moves the one that is being typed in.
  const shown = useRef<string[]>([]);
  shown.current = unique([
    ...shown.current,
    ...usual,
    ...required,
    ...known.filter((key) => book.setting([...path, key])?.required),
    ...present,
    ...Object.keys(exampleAt(panel, path) ?? {}),
    ...known.filter((key) => known.length <= 5 || editor.problemsAt([...path, key]).length),
  ]).filter((key) => known.includes(key));
  const keys = unique([...shown.current, ...present]).filter((key) => !except.includes(key));
  return (
    <>
      <Problems panel={panel} path={path} except={[...keys, ...except]} />
      <Paged
        items={keys}
        row={(key) => (
          <Field
            key={key}
            panel={panel}
            path={[...path, key]}
            named={!!named && !known.includes(key)}
          />
        )}
      />
      <Picker
        label="Add a setting"
        options={known.filter((key) => !keys.includes(key))}
        pick={(key) => panel.seek([...path, key])}
        about={(key) =>
          ` – ${(properties[key] as Schema).description ?? ""}`.slice(0, 70).replace(/ – $/, "")
        }
      />
      {named !== false && path[0] !== "areas" && <Adder panel={panel} path={path} />}
    </>
  );
}

/** Adder takes a new name. That of a single value reaches the file only with the value. */
export function Adder({ panel, path }: At): JSX.Element {
  const add = (name: string, above: Path) => {
    const at = [...above, name];
    const begins = panel.draft.get(at) === undefined && isNested(panel.book.schemaAt(at));
    return name ? ((begins ? panel.put(at, {}) : undefined) ?? panel.seek(at)) : undefined;
  };
  const names = isByTemplate(path) ? panel.book.names("templates") : [];
  const label = `Add to ${path.at(-1)}`;
  const placeholder = `${label}: type a name, and press Enter`;
  return (
    <Box
      panel={panel}
      path={path}
      label={label}
      placeholder={placeholder}
      save={add}
      suggestions={names}
    />
  );
}
