// The process of a template.
import type { JSX } from "preact";
import type { Path } from "../answers";
import { Box, Yaml } from "./Box";
import { Problems } from "./controls";
import type { At } from "./panel";

/** Process edits one script as plain text, and a list of them as YAML. */
export function Process({ panel, path }: At): JSX.Element {
  const script = panel.draft.get(path) ?? "";
  const hasProcess = (ancestor: string) => panel.book.written(ancestor, "process");
  const ancestors = panel.book.ancestors(String(path[1])).filter(hasProcess);
  const save = (text: string, at: Path) =>
    panel.put(at, text.trim() ? `${text.trimEnd()}\n` : undefined);
  return (
    <div data-path={JSON.stringify(path)}>
      <h2>Process</h2>
      <small>
        A{" "}
        <a href="assets/manual/docs/reference/processes.md" target="manual">
          script that can wait
        </a>
        , for steps that follow each other.
        {ancestors.length > 0 && ` It runs beside those of ${ancestors.join(" and ")}.`}
      </small>
      {typeof script === "string" ? (
        <Box
          panel={panel}
          path={path}
          label="Process"
          yaml
          saved={script}
          save={save}
          placeholder="such as wait(5 min); remove()"
        />
      ) : (
        <Yaml panel={panel} path={path} label="Process" />
      )}
      <Problems panel={panel} path={path} />
    </div>
  );
}
