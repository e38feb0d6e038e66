import type { JSX } from "preact";
import type { Editor } from "./editor";

/** LackingEdits stays until the file has the page's edits again, or the user gives them up. */
export function LackingEdits({ editor }: { editor: Editor }): JSX.Element | null {
  if (!editor.saver.edits.areLacking) return null;
  return (
    <div class="notice alarm lacking" role="alert">
      The file lacks edits that you made here. Another program has changed them, or has saved an
      older version.
      <div class="row">
        <button type="button" onClick={() => editor.restoreEdits()}>
          Restore my edits
        </button>
        <button type="button" onClick={() => editor.dismissLackingEdits()}>
          Keep the file as it is
        </button>
      </div>
    </div>
  );
}
