// The editor's keys, and the help that lists them.
import type { JSX } from "preact";
import { Help as Dialog } from "../../keys";
import type { Page } from "../../page";
import { move, originals, paste, remove, shifted } from "./actions";
import type { Pointer, Tool } from "./pointer";

export const tools: Tool[] = ["select", "platform", "place", "route", "box", "circle", "polygon"];
const arrows = ["arrowleft", "arrowright", "arrowup", "arrowdown"];

function arrow({ scene: board }: Pointer, which: number, far: boolean): void {
  const [[east, north], { kx, ky }, pixels] = [[[-1, 0], [1, 0], [0, 1], [0, -1]][which], board.projection, far ? 20 : 2];
  if (board.selected.length) move(board, originals(board), (points) => shifted(points, [(east * pixels) / kx, (north * pixels) / ky]));
  else board.pan(-60 * east, 60 * north);
}

const shortcuts: [shown: string, keys: string[], does: string, act: (pointer: Pointer, which: number, shift: boolean) => unknown][] = [
  ["1 … 7", [..."1234567"], "Choose a tool", (pointer, which) => pointer.choose(tools[which])],
  ["Enter", ["enter"], "End a route or polygon", (pointer) => pointer.finish()],
  ["Space", [" "], "Click in the middle of the map", (pointer) => pointer.click([pointer.scene.size[0] / 2, pointer.scene.size[1] / 2])],
  ["Esc", ["escape"], "Cancel", (it) => (it.tool !== "select" || it.scene.held ? it.choose("select") : it.scene.editor.select([]))],
  ["Arrows", arrows, "Nudge the selection, further with Shift; without one, pan", arrow],
  ["Delete", ["delete", "backspace"], "Delete the selection", ({ scene }) => remove(scene)],
  ["Ctrl+D", ["^d"], "Copy the selection beside itself", ({ scene }) => paste(scene)],
  ["Ctrl+C", ["^c"], "Copy", (pointer) => (pointer.copies = originals(pointer.scene))],
  ["Ctrl+V", ["^v"], "Paste at the pointer", ({ scene, copies, pointer }) => paste(scene, copies, pointer)],
  ["Ctrl+Z Y", ["^z", "^y"], "Undo, redo", ({ scene }, which, shift) => scene.editor.draft[which || shift ? "redo" : "undo"]()],
  ["Ctrl+Enter", ["^enter"], "Run", ({ scene }) => scene.editor.run()],
  ["- +", [..."-+="], "Zoom out, zoom in", ({ scene }, which) => scene.zoom(which ? 1.6 : 1 / 1.6)],
  ["F", ["f"], "Fit the map", ({ scene }) => scene.fit()],
  ["D", ["d"], "Dark or light theme", ({ scene }) => scene.editor.page.toggleTheme()],
  ["?", ["?"], "This help", ({ scene }) => scene.editor.page.help(true)],
];

export function onKey(e: KeyboardEvent, pointer: Pointer): void {
  const [target, key] = [e.target as HTMLElement, (e.ctrlKey || e.metaKey ? "^" : "") + e.key?.toLowerCase()];
  const [, keys, , act] = shortcuts.find(([, keys]) => keys.includes(key)) ?? [];
  if (!keys || e.altKey || e.defaultPrevented || document.querySelector("dialog[open]") || (key === "^c" && String(getSelection()))) return;
  if (key !== "^enter" && target.matches("input:not([type=checkbox]), select, textarea")) return;
  if ([...arrows, "enter", " "].includes(key) && !target.matches("body, .surface")) return;
  e.preventDefault();
  act?.(pointer, keys.indexOf(key), e.shiftKey);
}

export const Help = ({ page }: { page: Page }): JSX.Element => (
  <Dialog page={page}>
    <dl class="fields">{shortcuts.map(([shown, , does]) => <><dt><kbd>{shown}</kbd></dt><dd>{does}</dd></>)}</dl>
    <p>Drag the map to pan. Click again to select what lies below. With Shift, click or drag to select more.</p>
    <p>Each edit is saved at once. You may also change the file in a text editor: the page follows.</p>
  </Dialog>
);
