// The editor's side panel: its tabs, their lists, and the forms of the scenario, of templates and of what is selected.
import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { refusal } from "../../client";
import type { Path } from "../answers";
import type { Edit } from "../draft";
import type { Editor } from "../editor";
import { membersOf, valueAt } from "../yaml/value";
import { type Reference, unique } from "./book";
import {
  Adder,
  type At,
  Field,
  Fold,
  isNested,
  labelOf,
  lineOf,
  Mapping,
  Mark,
  Name,
  Paged,
  Problem,
  Problems,
  sentence,
  Yaml,
} from "./Field";
import { Panel, shapeSections, tabOf, tabs } from "./panel";
import { facts, freeName, Slots, Template } from "./Template";

export function Forms({ editor }: { editor: Editor }): JSX.Element {
  const [panel, setPanel] = useState<object | string>(editor.forms ?? "Loading…");
  useLayoutEffect(() => {
    const begin = (answer: Reference) => {
      editor.forms = new Panel(editor, answer);
      setPanel(editor.forms);
    };
    if (!editor.forms)
      editor.get<Reference>("forms").then(begin, (error) => setPanel(refusal(error).message));
    // The map selects before the browser moves the focus, which would take a field away with its text unsaved.
    const leave = (e: Event) =>
      (e.target as Element).closest(".stage") &&
      document.querySelector<HTMLElement>(".forms :focus")?.blur();
    addEventListener("pointerdown", leave, true);
    return () => removeEventListener("pointerdown", leave, true);
  }, [editor]);
  return (
    <aside class="forms" aria-label="Forms">
      {panel instanceof Panel ? <Tabs panel={panel} /> : <p role="status">{panel}</p>}
    </aside>
  );
}

function Tabs({ panel }: { panel: Panel }): JSX.Element {
  const { editor, draft } = panel;
  const [body, content] = [useRef<HTMLDivElement>(null), useRef<JSX.Element>()];
  panel.follow();
  // While the file is no YAML, only its text can be edited. A form in which the user types waits as it is.
  const waits =
    draft.broken && panel.tab !== "text" && body.current?.contains(document.activeElement);
  if (draft.broken && !waits && panel.tab !== "problems") panel.tab = "text";
  if (!waits) content.current = <Content panel={panel} />;
  useLayoutEffect(() => {
    const fields = panel.sought.map(
      (_, i) => `[data-path="${CSS.escape(JSON.stringify(panel.sought.slice(0, i + 1)))}"]`,
    );
    const field = panel.seeking
      ? fields.map((selector) => body.current?.querySelector(selector)).findLast(Boolean)
      : undefined;
    const refused =
      panel.seeking &&
      (field ?? body.current)?.querySelector<HTMLElement>(
        '.box:has(> [role="alert"]) > :first-child',
      );
    (
      refused || field?.querySelector<HTMLElement>('input:not([aria-label^="Name of "]), textarea')
    )?.focus();
    field?.scrollIntoView({ block: "nearest" });
    panel.seeking = false;
  });
  const [{ tab }, next] = [panel, panel.guided && !draft.broken && nextStep(panel)];
  const problemsOf = (name: string) =>
    editor.problems.filter(
      ({ path }) => name === "problems" || (path.length && tabOf(path) === name),
    );
  const onKey = (e: KeyboardEvent) => {
    const step = { ArrowLeft: tabs.length - 1, ArrowRight: 1 }[e.key];
    if (step) panel.seek([], tabs[(tabs.indexOf(tab) + step) % tabs.length]);
    if (step) document.getElementById(`tab-${panel.tab}`)?.focus();
  };
  return (
    <>
      <div role="tablist" aria-label="Forms" onKeyDown={onKey}>
        {tabs.map((name) => (
          <button
            key={name}
            type="button"
            role="tab"
            id={`tab-${name}`}
            aria-selected={name === tab}
            tabIndex={name === tab ? 0 : -1}
            onClick={() => panel.seek([], name)}
          >
            {sentence(name)} <Mark problems={problemsOf(name)} />
          </button>
        ))}
      </div>
      <div
        key={/scenario|text/.test(tab) ? tab : tab + panel.visits}
        ref={body}
        role="tabpanel"
        aria-labelledby={`tab-${tab}`}
      >
        {draft.broken && (
          <p class="problem">The forms return when the file is YAML again. {draft.broken}</p>
        )}
        {content.current}
      </div>
      {next && (
        <p class="next">
          <b>Next:</b> {next}
        </p>
      )}
    </>
  );
}

function nextStep({ book, draft, editor }: Panel): string {
  const some = (key: string) =>
    book.names("templates").some((name) => membersOf(book.written(name, key)).length);
  if (!book.names("templates").length) return "add a template, under Templates.";
  if (!some("parts")) return "add parts to a template, such as a mover and a sensor.";
  if (!draft.get(["platforms", 0]))
    return "choose the tool Platform, and click on the map. Draw an area or a route too.";
  if (!some("rules"))
    return "add a rule to a template, which says where it goes or what it counts.";
  if (editor.problems.some(({ warning }) => !warning)) return "mend what is listed under Problems.";
  return draft.get(["results"])
    ? ""
    : "press Run. What rules count is in the results; name your own under Scenario.";
}

function Content({ panel }: { panel: Panel }): JSX.Element {
  const {
    book,
    draft,
    tab,
    editor: { selected, problems },
  } = panel;
  if (tab === "scenario") return <Scenario panel={panel} />;
  if (tab === "text")
    return (
      <div class="whole">
        <Yaml panel={panel} path={[]} label="The whole file" />
      </div>
    );
  if (tab === "problems" && !problems.length)
    return <p class="muted">No problems: the scenario is ready to run.</p>;
  if (tab === "problems") {
    return (
      <Paged
        items={problems}
        row={(problem) => (
          <button type="button" class="item stacked" onClick={() => panel.seek(problem.path)}>
            <Problem problem={problem} where={[problem.field, problem.file].filter(Boolean)} />
          </button>
        )}
      />
    );
  }
  const path = selected.length === 1 && tabOf(selected[0]) === tab && selected[0];
  const exists =
    path &&
    (draft.get(path) !== undefined || book.names(String(path[0])).includes(String(path[1])));
  return exists ? <Chosen panel={panel} path={path} /> : <Listing panel={panel} />;
}

function Scenario({ panel }: { panel: Panel }): JSX.Element {
  const { book, draft } = panel;
  const nested = Object.keys(book.schemaAt([]).properties ?? {}).filter((key) =>
    isNested(book.schemaAt([key])),
  );
  const folds = unique(["space", "params", "sides", "messages", "results", ...nested]).filter(
    (key) => tabOf([key]) === "scenario",
  );
  const except = [
    ...(draft.get(["model"]) === "platforms" ? ["model"] : []),
    "templates",
    "platforms",
    ...shapeSections,
    ...folds,
  ];
  return (
    <>
      <Mapping panel={panel} path={[]} usual={["title", "end", "start", "seed"]} except={except} />
      {folds.map((key) => (
        <Fold
          key={key}
          panel={panel}
          path={[key]}
          note={key === "space" ? lineOf(draft.get([key, "kind"])) : book.names(key).join(", ")}
        >
          {key === "services" ? (
            <Slots panel={panel} path={[key]} kind="service" />
          ) : (
            <Field panel={panel} path={[key]} bare />
          )}
        </Fold>
      ))}
    </>
  );
}

const introductions: Record<string, string> = {
  templates:
    "A template is a kind of platform, such as a ship or a drone. Its parts give it abilities, and its rules say what it does.",
  platforms:
    "These platforms are there at the start. To add one of a template, choose the tool Platform and click on the map.",
  places:
    "Draw places, areas and routes with the tools on the map. Platforms can start there, and rules use their names.",
};

function Listing({ panel }: { panel: Panel }): JSX.Element {
  const { book, draft, editor, tab } = panel;
  const [filter, setFilter] = useState("");
  const sections = tab === "places" ? shapeSections : [tab];
  const entries: Path[] = Object.keys(draft.get([tab]) ?? []).map((_, index) => [tab, index]);
  const paths =
    tab === "platforms"
      ? entries
      : sections.flatMap((section) => book.names(section).map((name) => [section, name]));
  const chosen = editor.selected.filter((path) => tabOf(path) === tab);
  const nameOf = (path: Path) => lineOf(draft.get([...path, "name"])) || labelOf(path[1]);
  const noteOf = (path: Path) => {
    const value = draft.get(path);
    const notes = tab === "places" ? [String(path[0]).slice(0, -1)] : facts(value, "name");
    return value === undefined
      ? "included, read-only"
      : [...notes, ...Object.keys(valueAt(value, ["parts"]) ?? {})].join(" · ");
  };
  const matches = (path: Path) =>
    !filter || `${nameOf(path)} ${noteOf(path)}`.toLowerCase().includes(filter);
  return (
    <>
      <p class="muted">
        {chosen.length > 1
          ? `${chosen.length} are selected. Choose one to edit it.`
          : introductions[tab]}
      </p>
      {tab === "templates" && <Adder panel={panel} path={[tab]} />}
      {paths.length > 10 && (
        <input
          type="search"
          aria-label="Filter"
          placeholder="Filter"
          onInput={(e) => setFilter(e.currentTarget.value.toLowerCase())}
        />
      )}
      <Paged
        items={(chosen.length > 1 ? chosen : paths).filter(matches)}
        row={(path) => (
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
        )}
      />
    </>
  );
}

function Chosen({ panel, path }: At): JSX.Element {
  const { book, draft, editor, tab } = panel;
  const [name, template] = [String(path[1]), lineOf(draft.get([...path, "template"]))];
  const back = (
    <button type="button" class="link grow" onClick={() => editor.select([])}>
      ‹ All {tab}
    </button>
  );
  const copy = [tab, freeName(name, book.names(tab))];
  const derive = (edit: Edit) => panel.apply(edit) ?? editor.select([copy]);
  if (draft.get(path) === undefined) {
    const file =
      editor.survey?.templates.find((other) => tab === "templates" && other.name === name)?.file ??
      "another file";
    const lines = membersOf(tab === "templates" ? book.written(name) : null).map(
      ([key, value]) => `${key}: ${lineOf(value)}\n`,
    );
    return (
      <>
        {back}
        <h2>{name}</h2>
        <p class="muted">Read-only: it is included from {file}.</p>
        <Problems panel={panel} path={path} />
        {lines.length > 0 && <pre>{lines}</pre>}
        {tab === "templates" && (
          <button type="button" onClick={() => derive({ source: copy, to: `extends: ${name}` })}>
            Extend it with a new template
          </button>
        )}
      </>
    );
  }
  return (
    <>
      <div class="row">
        {back}
        {template && (
          <button type="button" onClick={() => editor.select([["templates", template]])}>
            Open its template
          </button>
        )}
        {tab === "templates" && (
          <button type="button" onClick={() => derive({ copy: path, to: copy })}>
            Copy
          </button>
        )}
        <button type="button" onClick={() => panel.put(path) ?? editor.select([])}>
          Delete
        </button>
      </div>
      {tab !== "platforms" && (
        <div class="field heading">
          <span class="label">name</span>
          <Name panel={panel} path={path} />
        </div>
      )}
      {tab === "platforms" && (
        <Mapping
          panel={panel}
          path={path}
          usual={["template", "name", "count", "at", "in", "side"]}
        />
      )}
      {tab === "places" && <Field panel={panel} path={path} bare />}
      {tab === "places" && <small>{sentence(book.schemaAt(path.slice(0, 1)).description)}</small>}
      {tab === "templates" && <Template panel={panel} path={path} />}
    </>
  );
}
