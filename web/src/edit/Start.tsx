import type { JSX } from "preact";
import type { Draft } from "./draft";
import type { Editor } from "./editor";
import { LackingEdits } from "./LackingEdits";

const choices = [
  {
    name: "On the earth",
    description: "Latitudes and longitudes, with coasts and borders",
    space: "{kind: earth}",
  },
  {
    name: "On a plane",
    description: "Flat ground with x and y, 100 km wide",
    space: "{kind: plane, max: [100 km, 100 km, 20 km]}",
  },
];

/** Start stands in for the map and the forms until the file has a scenario. */
export function Start({ editor }: { editor: Editor }): JSX.Element {
  const { file } = editor.saver;
  const notice = editor.notices.all.join(" ");
  if (!file || file.unreadable) {
    return (
      <main class="waiting">
        <p role="status">{file?.unreadable ?? notice}</p>
        <LackingEdits editor={editor} />
      </main>
    );
  }
  return (
    <main class="waiting start">
      <h2>Where does the scenario take place?</h2>
      {choices.map(({ name, description, space }) => (
        <button
          key={name}
          type="button"
          aria-label={name}
          onClick={() => begin(editor.draft, space)}
        >
          <b>{name}</b>
          <span class="muted">{description}</span>
        </button>
      ))}
      <p class="muted" role="status">
        {notice || `Each edit is saved to ${file.name} at once, and can be undone.`}
      </p>
      <LackingEdits editor={editor} />
    </main>
  );
}

/** begin writes the first lines of a scenario, below any comments that the file has. */
function begin(draft: Draft, space: string): void {
  const comments = draft.text.trimEnd();
  const scenario = `model: platforms\nend: 1 h\nspace: ${space}\n`;
  draft.apply({ source: [], to: comments ? `${comments}\n${scenario}` : scenario });
}
