// The editor's shell: its header and keys, the first choice for an empty file, and the places of the map and the forms.
import type { ComponentType, JSX } from "preact";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { Help } from "../keys";
import type { Page } from "../page";
import { Icon, IconButton } from "../parts/Icon";
import { Editor } from "./editor";
import { Forms } from "./forms/Forms";
import type { Panel } from "./forms/panel";
import { move, originals, paste, remove, shifted } from "./map/actions";
import { Board } from "./map/board";
import { MapPane } from "./map/MapPane";
import { Pointer, tools } from "./map/pointer";

export function editorOf(page: Page): ComponentType {
  const pointer = new Pointer(new Board(new Editor(page)), () => page.changed());
  return () => <Shell pointer={pointer} />;
}

function Shell({ pointer }: { pointer: Pointer }): JSX.Element {
  const { editor } = pointer.scene;
  const {
    page,
    problems,
    draft,
    draft: { file },
  } = editor;
  useLayoutEffect(() => {
    const listener = (e: KeyboardEvent) => onKey(e, pointer);
    document.title = `${file?.name ?? "Editor"} – simnode`;
    addEventListener("keydown", listener);
    return () => removeEventListener("keydown", listener);
  }, [file?.name]);
  // Each move of the pointer renders the shell, and need not render the forms.
  const forms = useMemo(() => <Forms editor={editor} />, [editor.version]);
  const status = {
    loading: "Loading…",
    saving: "Saving…",
    saved: file?.exists ? "Saved" : "New file",
    failed: "Not saved",
  };
  const unsaved = (editor.forms as Panel | undefined)?.typed ?? new Set();
  const [[typed], discard] = [unsaved, () => unsaved.delete(typed) && editor.changed()];
  const begun = /\S/.test(draft.text);
  return (
    <div class="app editor" aria-busy={editor.busy}>
      <header>
        <img src="assets/icon.svg" alt="" width={18} height={18} />
        <h1>{file?.name}</h1>
        <span
          class={`grow saving ${typed?.objection ? "failed" : draft.status}`}
          role="status"
          aria-label="Saving"
        >
          {typed
            ? `Not saved${typed.objection ? "" : " yet"}: ${typed.label}`
            : status[draft.status]}
          {typed?.objection && (
            <button type="button" class="link" onClick={discard}>
              Discard
            </button>
          )}
        </span>
        <button
          type="button"
          class="count"
          hidden={!begun || !problems.length}
          onClick={() => document.getElementById("tab-problems")?.click()}
        >
          {problems.length} problem{problems.length > 1 && "s"}
        </button>
        <IconButton
          icon="undo"
          label="Undo"
          shortcut="Ctrl+Z"
          disabled={!draft.canUndo}
          onClick={() => draft.undo()}
        />
        <IconButton
          icon="redo"
          label="Redo"
          shortcut="Ctrl+Y"
          disabled={!draft.canRedo}
          onClick={() => draft.redo()}
        />
        <IconButton
          icon="theme"
          label={page.dark ? "Light theme" : "Dark theme"}
          shortcut="D"
          onClick={() => page.toggleTheme()}
        />
        <IconButton icon="help" label="Help" shortcut="?" onClick={() => page.help(true)} />
        <button
          type="button"
          class="primary"
          disabled={editor.starting || !begun}
          onClick={() => editor.run()}
        >
          <Icon icon="play" />
          Run
        </button>
      </header>
      {begun ? (
        <main>
          <MapPane pointer={pointer} />
          {forms}
        </main>
      ) : (
        <Start editor={editor} />
      )}
      {page.helping && (
        <Help page={page}>
          <dl class="fields">
            {shortcuts.map(([shown, , does]) => (
              <>
                <dt>
                  <kbd>{shown}</kbd>
                </dt>
                <dd>{does}</dd>
              </>
            ))}
          </dl>
          <p>
            Drag the map to pan. Click again to select what lies below. With Shift, click or drag to
            select more.
          </p>
        </Help>
      )}
    </div>
  );
}

function Start({
  editor: {
    draft,
    draft: { file },
  },
}: {
  editor: Editor;
}): JSX.Element {
  if (!file || file.unreadable)
    return (
      <main class="waiting">
        <p role="status">{file?.unreadable ?? draft.notice}</p>
      </main>
    );
  const choice = (name: string, text: string, space: string) => (
    <button
      type="button"
      aria-label={name}
      onClick={() => draft.apply({ source: [], to: `model: platforms\nend: 1 h\n${space}\n` })}
    >
      <b>{name}</b>
      <span class="muted">{text}</span>
    </button>
  );
  return (
    <main class="waiting start">
      <h2>Where does the scenario take place?</h2>
      {choice(
        "On the earth",
        "Latitudes and longitudes, with coasts and borders",
        "space: {kind: earth}",
      )}
      {choice(
        "On a plane",
        "Flat ground with x and y, 100 km wide",
        "space: {kind: plane, max: [100 km, 100 km, 20 km]}",
      )}
      <p class="muted" role="status">
        {draft.notice || `Each edit is saved to ${file.name} at once, and can be undone.`}
      </p>
    </main>
  );
}

const arrows = ["arrowleft", "arrowright", "arrowup", "arrowdown"];

function arrow({ scene: board }: Pointer, which: number, far: boolean): void {
  const [[east, north], { kx, ky }, pixels] = [
    [
      [-1, 0],
      [1, 0],
      [0, 1],
      [0, -1],
    ][which],
    board.projection,
    far ? 20 : 2,
  ];
  if (board.selected.length)
    move(board, originals(board), (points) =>
      shifted(points, [(east * pixels) / kx, (north * pixels) / ky]),
    );
  else board.pan(-60 * east, 60 * north);
}

const shortcuts: [
  shown: string,
  keys: string[],
  does: string,
  act: (pointer: Pointer, which: number, shift: boolean) => unknown,
][] = [
  ["1 … 7", [..."1234567"], "Choose a tool", (pointer, which) => pointer.choose(tools[which])],
  ["Enter", ["enter"], "End a route or polygon", (pointer) => pointer.finish()],
  [
    "Space",
    [" "],
    "Click in the middle of the map",
    (pointer) => pointer.click([pointer.scene.size[0] / 2, pointer.scene.size[1] / 2]),
  ],
  [
    "Esc",
    ["escape"],
    "Cancel",
    (it) =>
      it.tool !== "select" || it.scene.held ? it.choose("select") : it.scene.editor.select([]),
  ],
  ["Arrows", arrows, "Nudge the selection, further with Shift; without one, pan", arrow],
  ["Delete", ["delete", "backspace"], "Delete the selection", ({ scene }) => remove(scene)],
  ["Ctrl+D", ["^d"], "Copy the selection beside itself", ({ scene }) => paste(scene)],
  ["Ctrl+C", ["^c"], "Copy", (pointer) => (pointer.copies = originals(pointer.scene))],
  [
    "Ctrl+V",
    ["^v"],
    "Paste at the pointer",
    ({ scene, copies, pointer }) => paste(scene, copies, pointer),
  ],
  [
    "Ctrl+Z Y",
    ["^z", "^y"],
    "Undo, redo",
    ({ scene }, which, shift) => scene.editor.draft[which || shift ? "redo" : "undo"](),
  ],
  ["Ctrl+Enter", ["^enter"], "Run", ({ scene }) => scene.editor.run()],
  ["- +", [..."-+="], "Zoom out, zoom in", ({ scene }, which) => scene.zoom(which ? 1.6 : 1 / 1.6)],
  ["F", ["f"], "Fit the map", ({ scene }) => scene.fit()],
  ["D", ["d"], "Dark or light theme", ({ scene }) => scene.editor.page.toggleTheme()],
  ["?", ["?"], "This help", ({ scene }) => scene.editor.page.help(true)],
];

function onKey(e: KeyboardEvent, pointer: Pointer): void {
  const [target, key] = [
    e.target as HTMLElement,
    (e.ctrlKey || e.metaKey ? "^" : "") + e.key?.toLowerCase(),
  ];
  const [, keys, , act] = shortcuts.find(([, keys]) => keys.includes(key)) ?? [];
  if (
    !keys ||
    e.altKey ||
    e.defaultPrevented ||
    document.querySelector("dialog[open]") ||
    (key === "^c" && String(getSelection()))
  )
    return;
  if (key !== "^enter" && target.matches("input:not([type=checkbox]), select, textarea")) return;
  if ([...arrows, "enter", " "].includes(key) && !target.matches("body, .surface")) return;
  e.preventDefault();
  act?.(pointer, keys.indexOf(key), e.shiftKey);
}
