// The editor's keys.
import type { Point } from "../map/outlines";
import { move, originals, paste, remove, shifted } from "./map/actions";
import { type Pointer, tools } from "./map/pointer";

interface Shortcut {
  /** label is how the help writes the keys. */
  label: string;
  help: string;
  /** keys are in lower case. A "^" in front stands for Ctrl or Command. */
  keys: string[];
  act(pointer: Pointer, key: string, shift: boolean): void;
}

/** arrows has the direction of each arrow key, to the east and to the north. */
const arrows: Record<string, Point> = {
  arrowleft: [-1, 0],
  arrowright: [1, 0],
  arrowup: [0, 1],
  arrowdown: [0, -1],
};
/** mapKeys act only on the map, since buttons and tabs have their own use for them. */
const mapKeys = [...Object.keys(arrows), "enter", " "];
const panPixels = 60;
const zoomFactor = 1.6;

export const shortcuts: Shortcut[] = [
  {
    label: "1 … 7",
    help: "Choose a tool",
    keys: [..."1234567"],
    act: (pointer, key) => pointer.choose(tools[Number(key) - 1]),
  },
  {
    label: "Enter",
    help: "End a route or polygon",
    keys: ["enter"],
    act: (pointer) => pointer.finish(),
  },
  { label: "Space", help: "Click in the middle of the map", keys: [" "], act: clickMiddle },
  { label: "Esc", help: "Cancel", keys: ["escape"], act: cancel },
  {
    label: "Arrows",
    help: "Nudge the selection, further with Shift; without one, pan",
    keys: Object.keys(arrows),
    act: nudgeOrPan,
  },
  {
    label: "Delete",
    help: "Delete the selection",
    keys: ["delete", "backspace"],
    act: ({ scene }) => remove(scene),
  },
  {
    label: "Ctrl+D",
    help: "Duplicate the selection",
    keys: ["^d"],
    act: ({ scene }) => paste(scene),
  },
  { label: "Ctrl+C", help: "Copy", keys: ["^c"], act: copy },
  {
    label: "Ctrl+V",
    help: "Paste at the pointer",
    keys: ["^v"],
    act: ({ scene, copies, pointer }) => paste(scene, copies, pointer),
  },
  { label: "Ctrl+Z Y", help: "Undo, redo", keys: ["^z", "^y"], act: undoOrRedo },
  { label: "Ctrl+Enter", help: "Run", keys: ["^enter"], act: ({ scene }) => scene.editor.run() },
  {
    label: "- +",
    help: "Zoom out, zoom in",
    keys: ["-", "+", "="],
    act: ({ scene }, key) => scene.zoom(key === "-" ? 1 / zoomFactor : zoomFactor),
  },
  { label: "F", help: "Fit the map", keys: ["f"], act: ({ scene }) => scene.fit() },
  {
    label: "D",
    help: "Dark or light theme",
    keys: ["d"],
    act: ({ scene }) => scene.editor.page.toggleTheme(),
  },
  { label: "?", help: "This help", keys: ["?"], act: ({ scene }) => scene.editor.page.help(true) },
];

export function onKey(event: KeyboardEvent, pointer: Pointer): void {
  const modifier = event.ctrlKey || event.metaKey ? "^" : "";
  const key = modifier + event.key?.toLowerCase(); // Autofill sends events without a key.
  const shortcut = shortcuts.find(({ keys }) => keys.includes(key));
  if (!shortcut || hasOtherUse(event, key)) return;
  event.preventDefault();
  shortcut.act(pointer, key, event.shiftKey);
}

/** hasOtherUse says whether a key is meant for the browser, a dialog or the focused control. */
function hasOtherUse(event: KeyboardEvent, key: string): boolean {
  const target = event.target as HTMLElement;
  if (event.altKey || event.defaultPrevented || document.querySelector("dialog[open]")) return true;
  if (key === "^c" && String(getSelection())) return true;
  if (target.matches("input:not([type=checkbox]), select, textarea")) return key !== "^enter";
  return mapKeys.includes(key) && !target.matches("body, .surface");
}

function clickMiddle(pointer: Pointer): void {
  const [width, height] = pointer.scene.size;
  pointer.click([width / 2, height / 2]);
}

function cancel(pointer: Pointer): void {
  if (pointer.tool !== "select" || pointer.scene.held) pointer.choose("select");
  else pointer.scene.editor.select([]);
}

function nudgeOrPan({ scene: board }: Pointer, key: string, far: boolean): void {
  const [east, north] = arrows[key];
  if (!board.selected.length) {
    board.pan(-panPixels * east, panPixels * north);
    return;
  }
  const { kx, ky } = board.projection;
  const pixels = far ? 20 : 2;
  const offset: Point = [(east * pixels) / kx, (north * pixels) / ky];
  move(board, originals(board), (points) => shifted(points, offset));
}

function copy(pointer: Pointer): void {
  // The map's own items change their paths with the file.
  pointer.copies = originals(pointer.scene).map((copy) => ({ ...copy, item: { ...copy.item } }));
}

function undoOrRedo({ scene }: Pointer, key: string, shift: boolean): void {
  if (key === "^y" || shift) scene.editor.draft.redo();
  else scene.editor.draft.undo();
}
