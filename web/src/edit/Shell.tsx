// The editor's shell: its header, the first choice for an empty file, and the places of the map and the forms.
import type { ComponentType, JSX } from "preact";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { Icon, IconButton } from "../parts/Icon";
import type { Page } from "../page";
import { Editor } from "./editor";
import { Forms } from "./forms/Forms";
import { Board } from "./map/board";
import { Help, onKey } from "./map/keys";
import { MapPane } from "./map/MapPane";
import { Pointer } from "./map/pointer";

export function editorOf(page: Page): ComponentType {
  const pointer = new Pointer(new Board(new Editor(page)));
  return () => <Shell pointer={pointer} />;
}

function Shell({ pointer }: { pointer: Pointer }): JSX.Element {
  const { editor, editor: { page, draft: { file, text } } } = pointer.board;
  useLayoutEffect(() => {
    const listener = (e: KeyboardEvent) => onKey(e, pointer);
    document.title = `${file?.name ?? "Editor"} – simnode`;
    addEventListener("keydown", listener);
    return () => removeEventListener("keydown", listener);
  }, [file?.name]);
  // Panning the map renders the shell, and need not render the forms.
  const side = useMemo(() => <Forms editor={editor} />, [editor.version, editor.dark]);
  let body = <main><MapPane pointer={pointer} />{side}</main>;
  if (!file || file.unreadable) body = <main class="waiting"><p role="status">{file?.unreadable || editor.draft.notice || "Loading…"}</p></main>;
  else if (!text.trim()) body = <Start editor={editor} />;
  return (
    <div class="app editor" aria-busy={editor.busy}>
      <Header editor={editor} />
      {body}
      {page.helping && <Help page={page} />}
    </div>
  );
}

function Header({ editor }: { editor: Editor }): JSX.Element {
  const { draft, page, problems } = editor;
  const status = { loading: "", saving: "Saving…", saved: draft.file?.exists ? "Saved" : "New file", failed: "Not saved" }[draft.status];
  return (
    <header>
      <img src="assets/icon.svg" alt="" width={18} height={18} />
      <h1>{draft.file?.name ?? "simnode"}</h1>
      <span class={`grow saving ${draft.status}`} role="status" aria-label="Saving">{status}</span>
      {problems.length > 0 && draft.text.trim() && (
        <button type="button" class="count" onClick={() => document.getElementById("tab-problems")?.click()}>
          {problems.length} {problems.length > 1 ? "problems" : "problem"}
        </button>
      )}
      <IconButton icon="undo" label="Undo" shortcut="Ctrl+Z" disabled={!draft.canUndo} onClick={() => draft.undo()} />
      <IconButton icon="redo" label="Redo" shortcut="Ctrl+Y" disabled={!draft.canRedo} onClick={() => draft.redo()} />
      <IconButton icon="theme" label={page.dark ? "Light theme" : "Dark theme"} shortcut="D" onClick={() => page.toggleTheme()} />
      <IconButton icon="help" label="Help" shortcut="?" onClick={() => page.help(true)} />
      <button type="button" class="primary" title="Run in the live view (Ctrl+Enter)" disabled={editor.starting || !draft.text.trim()}
        onClick={() => editor.run()}><Icon icon="play" />Run</button>
    </header>
  );
}

const starts = [
  ["On the earth", "Latitudes and longitudes, with coasts and borders", "{kind: earth}"],
  ["On a plane", "Flat ground of 100 by 100 km, with x and y", "{kind: plane, max: [100 km, 100 km, 20 km]}"],
];

function Start({ editor: { draft } }: { editor: Editor }): JSX.Element {
  const begin = (space: string) => draft.apply({ source: [], to: `model: platforms\nend: 1 h\nspace: ${space}\n` });
  return (
    <main class="waiting start">
      <h2>Where does the scenario take place?</h2>
      <div class="row wrapping">
        {starts.map(([name, text, space]) => (
          <button key={name} type="button" aria-label={name} onClick={() => begin(space)}>
            <b>{name}</b><span class="muted">{text}</span>
          </button>
        ))}
      </div>
      <p class="muted">Each edit is saved to {draft.file?.name} at once, and can be undone.</p>
      {draft.notice && <p role="alert">{draft.notice}</p>}
    </main>
  );
}
