import type { JSX } from "preact";
import { Icon, IconButton } from "../parts/Icon";
import type { Editor } from "./editor";
import type { Status } from "./file/saver";
import type { Pointer } from "./map/pointer";

/** Header names the file, says whether it is saved, and has the buttons for the whole scenario. */
export function Header({ pointer }: { pointer: Pointer }): JSX.Element {
  const { editor } = pointer.scene;
  const { page, problems, draft, saver } = editor;
  const { blank } = draft.parsed;
  const history = saver.file?.history;
  return (
    <header>
      <img src="assets/icon.svg" alt="" width={18} height={18} />
      <h1>{saver.file?.name}</h1>
      <SavingStatus editor={editor} />
      <button
        type="button"
        class="count"
        hidden={blank || !problems.length}
        onClick={() => document.getElementById("tab-problems")?.click()}
      >
        {problems.length} problem{problems.length > 1 && "s"}
      </button>
      <button
        type="button"
        disabled={!history?.current}
        onClick={() => editor.compare(history?.lacking[0]?.id ?? history?.current)}
      >
        Versions
      </button>
      <IconButton
        icon="undo"
        label="Undo"
        shortcut="Ctrl+Z"
        disabled={!pointer.canUndo}
        onClick={() => pointer.undo()}
      />
      <IconButton
        icon="redo"
        label="Redo"
        shortcut="Ctrl+Y"
        disabled={!pointer.canRedo}
        onClick={() => pointer.redo()}
      />
      <IconButton
        icon="theme"
        label={page.dark ? "Light theme" : "Dark theme"}
        shortcut="D"
        onClick={() => page.toggleTheme()}
      />
      <a href="assets/manual/docs/guides/editor.md" target="manual">
        Manual
      </a>
      <IconButton icon="help" label="Help" shortcut="?" onClick={() => page.help(true)} />
      <button
        type="button"
        class="primary"
        disabled={editor.starting || blank}
        onClick={() => editor.run()}
      >
        <Icon icon="play" />
        Run
      </button>
    </header>
  );
}

function SavingStatus({ editor }: { editor: Editor }): JSX.Element {
  const field = editor.forms?.unsaved;
  const status = field?.refused || editor.lost.length ? "failed" : editor.saver.status;
  return (
    <span class={`grow saving ${status}`} role="status" aria-label="Saving">
      {statusText(editor)}
      {field?.refused && (
        <button type="button" class="link" onClick={field.discard}>
          Discard
        </button>
      )}
      {!field && !editor.lost.length && <HistoryNote editor={editor} />}
    </span>
  );
}

/** HistoryNote tells quietly of what is most likely fine, such as a deliberate change of an edit. */
function HistoryNote({ editor }: { editor: Editor }): JSX.Element | null {
  const { lacking = [], problem, current } = editor.saver.file?.history ?? {};
  if (!lacking.length && !problem) return null;
  return (
    <button type="button" class="link" onClick={() => editor.compare(lacking[0]?.id ?? current)}>
      {lacking.length
        ? "Another program changed your last edit. Compare"
        : "Versions are not stored"}
    </button>
  );
}

function statusText({ forms, saver, lost }: Editor): string {
  const field = forms?.unsaved;
  if (field) return field.refused ? `Not saved: ${field.label}` : `Not saved yet: ${field.label}`;
  if (saver.status === "saved" && lost.length) return "Edits were overwritten";
  const texts: Record<Status, string> = {
    loading: "Loading…",
    saving: "Saving…",
    saved: saver.file?.exists ? "Saved" : "New file",
    failed: "Not saved",
  };
  return texts[saver.status];
}
