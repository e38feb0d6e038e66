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
  /** duringPress lets the keys act while the map is pressed. Other keys would disturb a drag. */
  duringPress?: boolean;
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
/** fields take all keys. Events from within CodeMirror have its host, ".code", as their target. */
const fields = "input:not([type=checkbox]), select, textarea, .code";
const panPixels = 60;
const zoomFactor = 1.6;

export const shortcuts: Shortcut[] = [
  {
    label: "1 … 7",
    help: "Choose a tool",
    keys: [..."1234567"],
    act: (pointer, key) => pointer.choose(tools[Number(key) - 1]),
    duringPress: true,
  },
  {
    label: "Enter",
    help: "End a route or polygon",
    keys: ["enter"],
    act: (pointer) => pointer.finish(),
  },
  { label: "Space", help: "Click in the middle of the map", keys: [" "], act: clickMiddle },
  { label: "Esc", help: "Cancel", keys: ["escape"], act: cancel, duringPress: true },
  {
    label: "Arrows",
    help: "Nudge the selection, further with Shift; without one or while drawing, pan",
    keys: Object.keys(arrows),
    act: nudgeOrPan,
  },
  {
    label: "Delete",
    help: "Delete the selection; while drawing, the last point",
    keys: ["delete", "backspace"],
    act: (pointer) => (pointer.drawing ? pointer.takeBack() : remove(pointer.scene)),
  },
  {
    label: "Ctrl+D",
    help: "Duplicate the selection",
    keys: ["^d"],
    act: ({ scene, drawing }) => drawing || paste(scene),
  },
  { label: "Ctrl+C", help: "Copy", keys: ["^c"], act: copy },
  {
    label: "Ctrl+V",
    help: "Paste at the pointer",
    keys: ["^v"],
    act: ({ scene, drawing, copies, pointer }) => drawing || paste(scene, copies, pointer),
  },
  {
    label: "Ctrl+Z Y",
    help: "Undo, redo; while drawing, point by point",
    keys: ["^z", "^y"],
    act: (pointer, key, shift) => (key === "^y" || shift ? pointer.redo() : pointer.undo()),
    duringPress: true,
  },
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
  if (pointer.pressed && !shortcut.duringPress) return;
  shortcut.act(pointer, key, event.shiftKey);
}

/** hasOtherUse says whether a key is meant for the browser, a dialog or the focused control. */
function hasOtherUse(event: KeyboardEvent, key: string): boolean {
  const target = event.target as HTMLElement;
  if (event.altKey || event.defaultPrevented || document.querySelector("dialog[open]")) return true;
  if (key === "^c" && String(getSelection())) return true;
  if (target.matches(fields)) return key !== "^enter";
  return mapKeys.includes(key) && !target.matches("body, .surface");
}

function clickMiddle(pointer: Pointer): void {
  const [width, height] = pointer.scene.size;
  pointer.click([width / 2, height / 2]);
}

function cancel(pointer: Pointer): void {
  if (pointer.tool !== "select" || pointer.pressed) pointer.choose("select");
  else pointer.scene.editor.select([]);
}

function nudgeOrPan({ scene: board, drawing }: Pointer, key: string, far: boolean): void {
  const [east, north] = arrows[key];
  if (drawing || !board.selected.length) {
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
