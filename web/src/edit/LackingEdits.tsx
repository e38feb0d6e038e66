import type { JSX } from "preact";
import type { Version } from "./answers";
import type { Editor } from "./editor";

/** LackingEdits stays until the file has the page's edits again, or the user gives them up. */
export function LackingEdits({ editor }: { editor: Editor }): JSX.Element | null {
  const { lost } = editor;
  if (!lost.length) return null;
  return (
    <div class="notice alarm lacking" role="alert">
      The file lacks edits that you made here. {causeOf(lost[0])}
      {lost.length > 1 && ` ${lost.length} versions have such edits.`}
      <div class="row">
        <button type="button" onClick={() => editor.compare(lost[0].id)}>
          Compare and restore
        </button>
        <button type="button" onClick={() => editor.dismiss(lost)}>
          Keep the file as it is
        </button>
      </div>
    </div>
  );
}

function causeOf({ origin }: Version): string {
  if (origin === "unsaved")
    return "Another program or tab changed the same lines at the same time.";
  return "Another program has saved an older version, or has taken the edits back.";
}
