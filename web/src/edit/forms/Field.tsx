// The form of any value, made from its schema.
import type { ComponentChildren, JSX } from "preact";
import { useRef } from "preact/hooks";
import { IconButton } from "../../parts/Icon";
import type { Path } from "../answers";
import { within } from "../editor";
import { isMapping, membersOf, type Value, valueAt } from "../yaml/value";
import { Box, Name, Yaml } from "./Box";
import type { Book } from "./book";
import { Paged, Picker, Problems } from "./controls";
import { labelOf, lineOf, sentence, texts, unique } from "./line";
import type { At, Panel } from "./panel";
import { saveLine } from "./save";
import { allows, isNested, memberSchema } from "./schema";

/** A mapping with at most this many keys shows all of them. */
const fewKeys = 5;

interface FieldProps extends At {
  /** named is set for a key that the user has chosen, and can rename. */
  named?: boolean;
  /** bare is set for a field whose title stands elsewhere. */
  bare?: boolean;
}

interface BodyProps extends FieldProps {
  label: string;
  title: ComponentChildren;
  remove: ComponentChildren;
}

const isItem = (path: Path) => typeof path.at(-1) === "number";
const isAltitude = (book: Book, path: Path) => book.altitudeKey(path.slice(0, -1)) === path.at(-1);

function hasNestedItems(value?: Value): value is Value[] {
  return Array.isArray(value) && value.some((item) => typeof item !== "string");
}

/** Field is the form of one key or item. */
export function Field(props: FieldProps): JSX.Element {
  const { panel, path, named, bare } = props;
  const isWritten = panel.draft.get(path) !== undefined;
  const label = isItem(path) && isAltitude(panel.book, path) ? "z" : labelOf(path.at(-1));
  const plainTitle = <span class="label">{!bare && label}</span>;
  const title = named && isWritten ? <Name panel={panel} path={path} /> : plainTitle;
  const remove = isWritten && (
    <IconButton icon="close" label={`Remove ${label}`} onClick={() => panel.put(path)} />
  );
  const Body = isGroup(panel, path) ? Group : Line;
  return <Body {...props} label={label} title={title} remove={remove} />;
}

/** isGroup says whether a value gets a field for each of its members, rather than one line. */
function isGroup({ book, draft }: Panel, path: Path): boolean {
  const own = draft.get(path);
  if (hasNestedItems(own)) return true;
  const value = own ?? book.inherited(path);
  const schema = book.schemaAt(path);
  if (!value) return isNested(schema);
  const isFreeItem = isItem(path) && !schema.type;
  return isMapping(value) && !isFreeItem;
}

function helpAt(book: Book, path: Path): string {
  const schema = book.schemaAt(path);
  const setting = book.setting(path);
  const unit = setting?.type === "number" && setting.unit?.replace("UNIT", "any unit");
  const facts = [
    unit ? `in ${unit}` : setting?.type,
    setting?.required && "required",
    schema.default && `${schema.default} by default`,
  ].filter(Boolean);
  let doc = setting?.doc ?? schema.description;
  if (isAltitude(book, path)) doc = "altitude, such as 300 m; 0 by default";
  const help = sentence(doc).replace(/\.$/, "");
  return facts.length ? `${help} (${facts.join(", ")})` : help;
}

/** placeholderAt is the value that applies while a field is empty, or else an example. */
function placeholderAt(book: Book, path: Path): string {
  const inherited = lineOf(book.inherited(path));
  if (inherited) return inherited;
  const schema = book.schemaAt(path);
  if (schema.default !== undefined) return String(schema.default);
  const ofPart = lineOf(valueAt(book.example(path.slice(0, -1)), path.slice(-1)));
  const ofSchema = String(path) === "end" ? "6 h" : schema.examples?.[0];
  const example = ofPart || ofSchema;
  return example ? `such as ${example}` : "";
}

function Group({ panel, path, bare, label, title, remove }: BodyProps): JSX.Element {
  const own = panel.draft.get(path);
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
      <small>{helpAt(panel.book, path)}</small>
      {hasNestedItems(own) ? (
        <List panel={panel} path={path} items={own} />
      ) : (
        <Mapping panel={panel} path={path} />
      )}
    </fieldset>
  );
}

function List({ panel, path, items }: At & { items: Value[] }): JSX.Element {
  const row = (_: Value, i: number) => <Field key={i} panel={panel} path={[...path, i]} />;
  const repeatLast = () => panel.apply({ append: path, value: items.at(-1) ?? null });
  return (
    <>
      <Problems panel={panel} path={path} except={Object.keys(items)} />
      <Paged items={items} row={row} />
      <button type="button" onClick={repeatLast}>
        Repeat the last
      </button>
    </>
  );
}

function Line({ panel, path, named, bare, label, title, remove }: BodyProps): JSX.Element {
  const { book, draft } = panel;
  const schema = book.schemaAt(path);
  const line = lineOf(draft.get(path));
  const help = helpAt(book, path);
  const hasAltitudeItem = book.altitudeKey(path) === 2;
  const box = (
    <Box
      panel={panel}
      path={path}
      label={label}
      saved={line}
      save={(text, at) => saveLine(panel, text, at)}
      help={help}
      placeholder={placeholderAt(book, path)}
      suggestions={isAltitude(book, path) ? [] : book.suggestions(path)}
      adds={Boolean(schema.items) && !allows(schema, "object")}
    />
  );
  return (
    <div class={bare ? "field bare" : "field"} data-path={JSON.stringify(path)}>
      {title}
      {line.includes("\n") ? <Yaml panel={panel} path={path} label={label} /> : box}
      {(named || isItem(path)) && remove}
      <Problems panel={panel} path={path} except={hasAltitudeItem ? ["2"] : []} />
      {label === "side" && !named && <SideDeclaration panel={panel} side={line} />}
      <small>{help}</small>
      {hasAltitudeItem && <Field panel={panel} path={[...path, 2]} />}
    </div>
  );
}

/** SideDeclaration offers to declare a side that the scenario lacks. */
function SideDeclaration({ panel, side }: { panel: Panel; side: string }): JSX.Element | null {
  const isMissing = /^\w+$/.test(side) && !panel.book.names("sides").includes(side);
  const sidesAreListed = texts(panel.draft.get(["sides"])).length > 0;
  if (!isMissing || sidesAreListed) return null;
  return (
    <button type="button" class="link" onClick={() => panel.put(["sides", side], {})}>
      Declare the side {side}
    </button>
  );
}

interface MappingProps extends At {
  /** usual are keys that are shown even if they are not set. */
  usual?: string[];
  /** except are keys that are shown elsewhere. */
  except?: string[];
}

/** Mapping shows the keys that matter, and offers the others. */
export function Mapping({ panel, path, usual = [], except = [] }: MappingProps): JSX.Element {
  const { book, editor } = panel;
  const schema = book.schemaAt(path);
  const { properties = {}, additionalProperties, required = [] } = schema;
  const known = Object.keys(properties).filter((key) => properties[key] && !except.includes(key));
  const present = presentKeys(panel, path);
  const isRequired = (key: string) => book.setting([...path, key])?.required;
  const hasProblems = (key: string) => editor.problemsAt([...path, key]).length > 0;
  // A field keeps its place once it is shown, so that no edit moves the field that has the focus.
  const shown = useRef<string[]>([]);
  shown.current = unique([
    ...shown.current,
    ...usual,
    ...required,
    ...known.filter(isRequired),
    ...present,
    ...Object.keys(book.example(path) ?? {}),
    ...(known.length <= fewKeys ? known : known.filter(hasProblems)),
  ]).filter((key) => known.includes(key));
  const keys = unique([...shown.current, ...present]).filter((key) => !except.includes(key));
  const offered = known.filter((key) => !keys.includes(key));
  const takesNewKeys = additionalProperties !== false && path[0] !== "areas";
  const row = (key: string) => {
    const named = Boolean(additionalProperties) && !known.includes(key);
    return <Field key={key} panel={panel} path={[...path, key]} named={named} />;
  };
  const about = (key: string) => {
    const { description } = memberSchema(schema, key);
    return description ? ` – ${description}`.slice(0, 70) : "";
  };
  return (
    <>
      <Problems panel={panel} path={path} except={[...keys, ...except]} />
      <Paged items={keys} row={row} />
      <Picker
        label="Add a setting"
        options={offered}
        pick={(key) => panel.seek([...path, key])}
        about={about}
      />
      {takesNewKeys && <Adder panel={panel} path={path} />}
    </>
  );
}

/** presentKeys lists the keys of a mapping that are written, inherited, sought or being typed. */
function presentKeys({ book, draft, sought, typed }: Panel, path: Path): string[] {
  const inherited = membersOf(book.inherited(path)).map(([key]) => key);
  const keys = [...draft.keys(path), ...inherited];
  const typedPaths = [...typed].map((text) => text.path);
  for (const at of [sought, ...typedPaths]) {
    if (within(at, path) && at.length > path.length) keys.push(String(at[path.length]));
  }
  const altitude = book.altitudeKey(path);
  if (altitude) keys.push(String(altitude));
  return keys;
}

/** Adder takes a new key. The key of a single value reaches the file only with its value. */
export function Adder({ panel, path }: At): JSX.Element {
  const add = (name: string, above: Path) => {
    if (!name) return undefined;
    const at = [...above, name];
    const beginsMapping = panel.draft.get(at) === undefined && isNested(panel.book.schemaAt(at));
    const objection = beginsMapping ? panel.put(at, {}) : undefined;
    if (objection) return objection;
    // If a click has ended the typing, the click says where the user goes next.
    if (panel.press.isHeld) panel.sought = at;
    else panel.seek(at);
    return undefined;
  };
  const label = `Add to ${path.at(-1)}`;
  return (
    <Box
      panel={panel}
      path={path}
      label={label}
      placeholder={`${label}: type a name, and press Enter`}
      save={add}
      suggestions={panel.book.keySuggestions(path)}
    />
  );
}
