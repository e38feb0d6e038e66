// The tabs of templates, platforms and places: a list, or the form of the selected item.
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Path } from "../answers";
import type { Edit } from "../draft";
import { membersOf, valueAt } from "../yaml/value";
import { Name } from "./Box";
import { Mark, Paged, Problems } from "./controls";
import { Adder, Field, Mapping } from "./Field";
import { facts, freeName, labelOf, lineOf, sentence } from "./line";
import { type At, type Panel, shapeSections, tabOf } from "./panel";
import { Template } from "./Template";

const introductions: Record<string, string> = {
  templates:
    "A template is a kind of platform, such as a ship or a drone. " +
    "Its parts give it abilities, and its rules say what it does.",
  platforms:
    "These platforms exist at the start. " +
    "To add one of a template, choose the Platform tool and click on the map.",
  places:
    "Draw places, areas and routes with the tools on the map. " +
    "Platforms can start there, and rules use their names.",
};

const usualKeysOfEntry = ["template", "name", "count", "at", "in", "side"];

export function Items({ panel }: { panel: Panel }): JSX.Element {
  const { book, draft, editor, tab } = panel;
  const [path, ...others] = editor.selected;
  if (!path || others.length || tabOf(path) !== tab) return <Listing panel={panel} />;
  if (draft.get(path) !== undefined) return <Chosen panel={panel} path={path} />;
  const isIncluded = book.names(String(path[0])).includes(String(path[1]));
  return isIncluded ? <Included panel={panel} path={path} /> : <Listing panel={panel} />;
}

function pathsOfTab({ book, draft, tab }: Panel): Path[] {
  if (tab === "platforms") return Object.keys(draft.get([tab]) ?? []).map((_, i) => [tab, i]);
  const sections = tab === "places" ? shapeSections : [tab];
  return sections.flatMap((section) => book.names(section).map((name) => [section, name]));
}

function Listing({ panel }: { panel: Panel }): JSX.Element {
  const { draft, editor, tab } = panel;
  const [filter, setFilter] = useState("");
  const all = pathsOfTab(panel);
  const selected = editor.selected.filter((path) => tabOf(path) === tab);
  const showsSelection = selected.length > 1;
  const listed = showsSelection ? selected : all;
  const nameOf = (path: Path) => lineOf(draft.get([...path, "name"])) || labelOf(path[1]);
  const noteOf = (path: Path) => {
    const value = draft.get(path);
    if (value === undefined) return "included, read-only";
    if (tab === "places") return String(path[0]).replace(/s$/, "");
    const parts = Object.keys(valueAt(value, ["parts"]) ?? {});
    return [...facts(value, "name"), ...parts].join(" · ");
  };
  const matches = (path: Path) => `${nameOf(path)} ${noteOf(path)}`.toLowerCase().includes(filter);
  const row = (path: Path) => (
    <button
      key={String(path)}
      type="button"
      class="item"
      aria-label={nameOf(path)}
      onClick={() => editor.select([path])}
    >
      <b>{nameOf(path)}</b>
      <span class="muted grow">{noteOf(path)}</span>
      <Mark problems={editor.problemsAt(path)} />
    </button>
  );
  return (
    <>
      <p class="muted">
        {showsSelection
          ? `${selected.length} are selected. Choose one to edit it.`
          : introductions[tab]}
      </p>
      {tab === "templates" && <Adder panel={panel} path={[tab]} />}
      {all.length > 10 && (
        <input
          type="search"
          aria-label="Filter"
          placeholder="Filter"
          onInput={(e) => setFilter(e.currentTarget.value.toLowerCase())}
        />
      )}
      <Paged items={filter ? listed.filter(matches) : listed} row={row} />
    </>
  );
}

function Back({ panel }: { panel: Panel }): JSX.Element {
  return (
    <button type="button" class="link grow" onClick={() => panel.editor.select([])}>
      ‹ All {panel.tab}
    </button>
  );
}

/** derive adds and selects a template that is named after another. */
function derive(panel: Panel, original: string, editFor: (path: Path) => Edit): void {
  const path = ["templates", freeName(original, panel.book.names("templates"))];
  const objection = panel.apply(editFor(path));
  if (!objection) panel.editor.select([path]);
}

/** Included shows an item of another file. */
function Included({ panel, path }: At): JSX.Element {
  const name = String(path[1]);
  const template = panel.tab === "templates" ? panel.book.template(name) : undefined;
  const lines = membersOf(template?.value).map(([key, value]) => `${key}: ${lineOf(value)}\n`);
  const extend = () => derive(panel, name, (heir) => ({ source: heir, to: `extends: ${name}` }));
  return (
    <>
      <Back panel={panel} />
      <h2>{name}</h2>
      <p class="muted">Read-only: it is included from {template?.file ?? "another file"}.</p>
      <Problems panel={panel} path={path} />
      {lines.length > 0 && <pre>{lines}</pre>}
      {template && (
        <button type="button" onClick={extend}>
          Extend it with a new template
        </button>
      )}
    </>
  );
}

function Chosen({ panel, path }: At): JSX.Element {
  const { book, draft, editor, tab } = panel;
  const template = lineOf(draft.get([...path, "template"]));
  const copy = () => derive(panel, String(path[1]), (to) => ({ copy: path, to }));
  const remove = () => {
    const objection = panel.put(path);
    if (!objection) editor.select([]);
  };
  return (
    <>
      <div class="row">
        <Back panel={panel} />
        {template && (
          <button type="button" onClick={() => editor.select([["templates", template]])}>
            Open its template
          </button>
        )}
        {tab === "templates" && (
          <button type="button" onClick={copy}>
            Copy
          </button>
        )}
        <button type="button" onClick={remove}>
          Delete
        </button>
      </div>
      {tab !== "platforms" && (
        <div class="field heading">
          <span class="label">name</span>
          <Name panel={panel} path={path} />
        </div>
      )}
      {tab === "platforms" && <Mapping panel={panel} path={path} usual={usualKeysOfEntry} />}
      {tab === "places" && <Field panel={panel} path={path} bare />}
      {tab === "places" && <small>{sentence(book.schemaAt(path.slice(0, 1)).description)}</small>}
      {tab === "templates" && <Template panel={panel} path={path} />}
    </>
  );
}
