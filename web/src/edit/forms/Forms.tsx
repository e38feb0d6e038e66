// The editor's side panel: its tabs, and what each tab shows.
import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { refusal } from "../../client";
import type { Path, Reference } from "../answers";
import type { Editor, Located } from "../editor";
import { membersOf } from "../yaml/value";
import { Fold, Mark, Paged, Problem } from "./controls";
import { Field, Mapping } from "./Field";
import { Items } from "./Items";
import { lineOf, sentence, unique } from "./line";
import { Panel, shapeSections, tabOf, tabs } from "./panel";
import { isNested } from "./schema";
import { Slots } from "./Template";
import { WholeText } from "./WholeText";

export function Forms({ editor }: { editor: Editor }): JSX.Element {
  const [status, setStatus] = useState("Loading…");
  useLayoutEffect(() => {
    const begin = (answer: Reference) => {
      editor.forms = new Panel(editor, answer);
      setStatus("");
    };
    const fail = (error: unknown) => setStatus(refusal(error).message);
    if (!editor.forms) editor.get<Reference>("forms").then(begin, fail);
    addEventListener("pointerdown", leaveFieldForMap, true);
    return () => removeEventListener("pointerdown", leaveFieldForMap, true);
  }, [editor]);
  const panel = editor.forms;
  return (
    <aside class="forms" aria-label="Forms">
      {panel instanceof Panel ? <Tabs panel={panel} /> : <p role="status">{status}</p>}
    </aside>
  );
}

/** leaveFieldForMap saves the focused field before a selection on the map takes the field away. */
function leaveFieldForMap(e: Event): void {
  const isOnMap = (e.target as Element).closest(".stage");
  if (isOnMap) document.querySelector<HTMLElement>(".forms :focus")?.blur();
}

function Tabs({ panel }: { panel: Panel }): JSX.Element {
  const { broken } = panel.draft;
  const body = useRef<HTMLDivElement>(null);
  const content = useRef<JSX.Element | undefined>(undefined);
  panel.follow();
  // While the file is no YAML, only its text can be edited. A focused form stays as it is.
  const formHasFocus = panel.tab !== "text" && body.current?.contains(document.activeElement);
  if (broken && !formHasFocus && panel.tab !== "problems") panel.tab = "text";
  if (!broken || !formHasFocus) content.current = <Content panel={panel} />;
  useLayoutEffect(() => {
    if (panel.seeking && body.current) focusField(body.current, panel.sought);
    panel.seeking = false;
  });
  const { tab } = panel;
  const ignoresSelection = tab === "scenario" || tab === "text";
  const key = ignoresSelection ? tab : tab + panel.visits;
  const next = panel.guided && !broken && nextStep(panel);
  return (
    <>
      <TabList panel={panel} />
      <div key={key} ref={body} role="tabpanel" aria-labelledby={`tab-${tab}`}>
        {broken && (
          <p class="problem">The forms return when the file is valid YAML again. {broken}</p>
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

const refusedBox = '.box:has(> [role="alert"]) > :first-child';
const valueBox = 'input:not([aria-label^="Name of "]), textarea';

/** focusField focuses the field at a path, or else the nearest field above the path. */
function focusField(body: HTMLElement, path: Path): void {
  let field: Element | null = null;
  for (let length = path.length; length > 0 && !field; length--) {
    const attribute = CSS.escape(JSON.stringify(path.slice(0, length)));
    field = body.querySelector(`[data-path="${attribute}"]`);
  }
  const refused = (field ?? body).querySelector<HTMLElement>(refusedBox);
  const box = refused ?? field?.querySelector<HTMLElement>(valueBox);
  box?.focus();
  field?.scrollIntoView({ block: "nearest" });
}

function TabList({ panel }: { panel: Panel }): JSX.Element {
  const { problems } = panel.editor;
  const problemsOf = (tab: string) => {
    if (tab === "problems") return problems;
    return problems.filter(({ path }) => path.length > 0 && tabOf(path) === tab);
  };
  const onKeyDown = (e: KeyboardEvent) => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[e.key];
    if (!step) return;
    const index = (tabs.indexOf(panel.tab) + step) % tabs.length;
    panel.seek([], tabs.at(index));
    document.getElementById(`tab-${panel.tab}`)?.focus();
  };
  return (
    <div role="tablist" aria-label="Forms" onKeyDown={onKeyDown}>
      {tabs.map((tab) => (
        <button
          key={tab}
          type="button"
          role="tab"
          id={`tab-${tab}`}
          aria-selected={tab === panel.tab}
          tabIndex={tab === panel.tab ? 0 : -1}
          onClick={() => panel.seek([], tab)}
        >
          {sentence(tab)} <Mark problems={problemsOf(tab)} />
        </button>
      ))}
    </div>
  );
}

function nextStep({ book, draft, editor }: Panel): string {
  const templates = book.names("templates");
  const anyHas = (key: string) =>
    templates.some((name) => membersOf(book.written(name, key)).length > 0);
  if (!templates.length) return "add a template, under Templates.";
  if (!anyHas("parts")) return "add parts to a template, such as a mover and a sensor.";
  if (!draft.get(["platforms", 0])) {
    return "choose the Platform tool, and click on the map. Draw an area or a route too.";
  }
  if (!anyHas("rules") && !templates.some((name) => book.written(name, "process"))) {
    return "add a rule to a template, which says where it goes or what it counts.";
  }
  if (editor.problems.some(({ warning }) => !warning)) return "fix what is listed under Problems.";
  if (draft.get(["results"])) return "";
  return "press Run. The results include the rules' counters; define more under Scenario.";
}

function Content({ panel }: { panel: Panel }): JSX.Element {
  switch (panel.tab) {
    case "scenario":
      return <Scenario panel={panel} />;
    case "problems":
      return <AllProblems panel={panel} />;
    case "text":
      return <WholeText panel={panel} />;
    default:
      return <Items panel={panel} />;
  }
}

function AllProblems({ panel }: { panel: Panel }): JSX.Element {
  const { problems } = panel.editor;
  if (!problems.length) return <p class="muted">No problems: the scenario is ready to run.</p>;
  const row = (problem: Located) => (
    <button type="button" class="item stacked" onClick={() => panel.seek(problem.path)}>
      <Problem problem={problem} where={[problem.field, problem.file].filter(Boolean)} />
    </button>
  );
  return <Paged items={problems} row={row} />;
}

const firstFolds = ["space", "params", "sides", "messages", "results"];

function Scenario({ panel }: { panel: Panel }): JSX.Element {
  const { book, draft } = panel;
  const sections = Object.keys(book.schemaAt([]).properties ?? {});
  const nested = sections.filter((key) => isNested(book.schemaAt([key])));
  const folds = unique([...firstFolds, ...nested]).filter((key) => tabOf([key]) === "scenario");
  const except = ["templates", "platforms", ...shapeSections, ...folds];
  if (draft.get(["model"]) === "platforms") except.push("model");
  const noteOf = (key: string) =>
    key === "space" ? lineOf(draft.get([key, "kind"])) : book.names(key).join(", ");
  return (
    <>
      <Mapping panel={panel} path={[]} usual={["title", "end", "start", "seed"]} except={except} />
      {folds.map((key) => (
        <Fold key={key} panel={panel} path={[key]} note={noteOf(key)}>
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
