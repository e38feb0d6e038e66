// Lays out the editor: its header, the map beside the forms, and the help.
import { type ComponentType, Fragment, type JSX } from "preact";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { Help } from "../keys";
import type { Page } from "../page";
import { Editor } from "./editor";
import { Forms } from "./forms/Forms";
import { Header } from "./Header";
import { Board } from "./map/board";
import { MapPane } from "./map/MapPane";
import { Pointer } from "./map/pointer";
import { Start } from "./Start";
import { onKey, shortcuts } from "./shortcuts";
import { Versions } from "./versions/Versions";

/** editorOf returns the editor of a page. Its state lasts while the page shows a run instead. */
export function editorOf(page: Page): ComponentType {
  const board = new Board(new Editor(page));
  const pointer = new Pointer(board, () => page.changed());
  return () => <Shell pointer={pointer} />;
}

function Shell({ pointer }: { pointer: Pointer }): JSX.Element {
  const { editor } = pointer.scene;
  const name = editor.saver.file?.name ?? "Editor";
  useLayoutEffect(() => {
    document.title = `${name} – simnode`;
  }, [name]);
  useLayoutEffect(() => {
    const listener = (event: KeyboardEvent): void => onKey(event, pointer);
    addEventListener("keydown", listener);
    return () => removeEventListener("keydown", listener);
  }, [pointer]);
  // Each move of the pointer renders the shell, and need not render the forms.
  const forms = useMemo(() => <Forms editor={editor} />, [editor.version]);
  return (
    <div class="app editor" aria-busy={editor.busy || Boolean(editor.forms?.renaming)}>
      <Header pointer={pointer} />
      {editor.draft.parsed.blank ? (
        <Start editor={editor} />
      ) : (
        <main>
          <MapPane pointer={pointer} />
          {forms}
        </main>
      )}
      {editor.compared !== undefined && <Versions editor={editor} />}
      {editor.page.helping && <EditorHelp page={editor.page} />}
    </div>
  );
}

function EditorHelp({ page }: { page: Page }): JSX.Element {
  return (
    <Help page={page}>
      <dl class="fields">
        {shortcuts.map(({ label, help }) => (
          <Fragment key={label}>
            <dt>
              <kbd>{label}</kbd>
            </dt>
            <dd>{help}</dd>
          </Fragment>
        ))}
      </dl>
      <p>
        Drag the map to pan. Click again to select what lies below. With Shift, click or drag to
        select more.
      </p>
    </Help>
  );
}
