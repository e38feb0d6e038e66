// The editor's shell: its header, the first choice for an empty file, and the places of the map and the forms.
import type { ComponentType, JSX } from "preact";
import { useLayoutEffect, useMemo } from "preact/hooks";
import type { Page } from "../page";
import { Icon, IconButton } from "../parts/Icon";
import { Editor } from "./editor";
import { Forms } from "./forms/Forms";
import { Board } from "./map/board";
import { Help, onKey } from "./map/keys";
import { MapPane } from "./map/MapPane";
import { Pointer } from "./map/pointer";

export function editorOf(page: Page): ComponentType {
  const pointer = new Pointer(new Board(new Editor(page)), () => page.changed());
  return () => <Shell pointer={pointer} />;
}

function Shell({ pointer }: { pointer: Pointer }): JSX.Element {
  const { editor } = pointer.scene;
  const { page, problems, draft, draft: { file } } = editor;
  useLayoutEffect(() => {
    const listener = (e: KeyboardEvent) => onKey(e, pointer);
    document.title = `${file?.name ?? "Editor"} – simnode`;
    addEventListener("keydown", listener);
    return () => removeEventListener("keydown", listener);
  }, [file?.name]);
  // Each move of the pointer renders the shell, and need not render the forms.
  const forms = useMemo(() => <Forms editor={editor} />, [editor.version]);
  const status = { loading: "Loading…", saving: "Saving…", saved: file?.exists ? "Saved" : "New file", failed: "Not saved" };
  const begun = /\S/.test(draft.text);
  return (
    <div class="app editor" aria-busy={editor.busy}>
      <header>
        <img src="assets/icon.svg" alt="" width={18} height={18} />
        <h1>{file?.name}</h1>
        <span class={`grow saving ${draft.status}`} role="status" aria-label="Saving">{status[draft.status]}</span>
        <button type="button" class="count" hidden={!begun || !problems.length}
          onClick={() => document.getElementById("tab-problems")?.click()}>{problems.length} problem{problems.length > 1 && "s"}</button>
        <IconButton icon="undo" label="Undo" shortcut="Ctrl+Z" disabled={!draft.canUndo} onClick={() => draft.undo()} />
        <IconButton icon="redo" label="Redo" shortcut="Ctrl+Y" disabled={!draft.canRedo} onClick={() => draft.redo()} />
        <IconButton icon="theme" label={page.dark ? "Light theme" : "Dark theme"} shortcut="D" onClick={() => page.toggleTheme()} />
        <IconButton icon="help" label="Help" shortcut="?" onClick={() => page.help(true)} />
        <button type="button" class="primary" disabled={editor.starting || !begun} onClick={() => editor.run()}>
          <Icon icon="play" />Run
        </button>
      </header>
      {begun ? <main><MapPane pointer={pointer} />{forms}</main> : <Start editor={editor} />}
      {page.helping && <Help page={page} />}
    </div>
  );
}

function Start({ editor: { draft, draft: { file } } }: { editor: Editor }): JSX.Element {
  if (!file || file.unreadable) return <main class="waiting"><p role="status">{file?.unreadable ?? draft.notice}</p></main>;
  const head = "model: platforms\nend: 1 h\n";
  const choice = (name: string, text: string, space: string) => (
    <button type="button" aria-label={name} onClick={() => draft.apply({ source: [], to: `${head}space: ${space}\n` })}>
      <b>{name}</b><span class="muted">{text}</span>
    </button>
  );
  return (
    <main class="waiting start">
      <h2>Where does the scenario take place?</h2>
      {choice("On the earth", "Latitudes and longitudes, with coasts and borders", "{kind: earth}")}
      {choice("On a plane", "Flat ground with x and y, 100 km wide", "{kind: plane, max: [100 km, 100 km, 20 km]}")}
      <p class="muted" role="status">{draft.notice || `Each edit is saved to ${file.name} at once, and can be undone.`}</p>
    </main>
  );
}
