// The editor's keys, and the help that lists them.
import type { JSX } from "preact";
import { HelpDialog } from "../../keys";
import type { Page } from "../../page";
import { copied, nudge, paste, remove } from "./actions";
import type { Pointer, Tool } from "./pointer";

export const tools: Tool[] = ["select", "platform", "place", "route", "box", "circle", "polygon"];

const arrows = ["arrowleft", "arrowright", "arrowup", "arrowdown"];

function arrow({ board }: Pointer, which: number, far: boolean): void {
  const [right, down] = [[-1, 0], [1, 0], [0, -1], [0, 1]][which];
  if (board.selected.length) nudge(board, right * (far ? 20 : 2), down * (far ? 20 : 2));
  else board.pan(-60 * right, -60 * down);
}

function cancel(pointer: Pointer): void {
  if (pointer.tool === "select" && !pointer.board.held) pointer.board.editor.select([]);
  pointer.choose("select");
}

const shortcuts: [shown: string, keys: string[], does: string, act: (pointer: Pointer, which: number, shift: boolean) => unknown][] = [
  ["1 … 7", [..."1234567"], "Choose a tool", (pointer, which) => pointer.choose(tools[which])],
  ["Enter", ["enter"], "End a route or polygon", (pointer) => pointer.finish()],
  ["Space", [" "], "Click in the middle of the map", (pointer) => pointer.click([pointer.board.size[0] / 2, pointer.board.size[1] / 2])],
  ["Esc", ["escape"], "Cancel, or select nothing", cancel],
  ["Arrows", arrows, "Nudge the selection, further with Shift; without one, pan", arrow],
  ["Delete", ["delete", "backspace"], "Delete the selection", ({ board }) => remove(board)],
  ["Ctrl+D", ["^d"], "Copy the selection beside itself", ({ board }) => paste(board, copied(board))],
  ["Ctrl+C", ["^c"], "Copy", (pointer) => (pointer.copies = copied(pointer.board))],
  ["Ctrl+V", ["^v"], "Paste at the pointer", ({ board, copies, at }) => paste(board, copies, at && board.projection.unproject(...at))],
  ["Ctrl+Z Y", ["^z", "^y"], "Undo, redo", ({ board }, which, shift) => board.editor.draft[which || shift ? "redo" : "undo"]()],
  ["Ctrl+Enter", ["^enter"], "Run", ({ board }) => board.editor.run()],
  ["- +", [..."-+="], "Zoom out, zoom in", ({ board }, which) => board.zoom(which ? 1.6 : 1 / 1.6)],
  ["F", ["f"], "Fit the map", ({ board }) => board.show(undefined)],
  ["D", ["d"], "Dark or light theme", ({ board }) => board.editor.page.toggleTheme()],
  ["?", ["?"], "This help", ({ board }) => board.editor.page.help(true)],
];

export function onKey(e: KeyboardEvent, pointer: Pointer): void {
  const [target, key] = [e.target as HTMLElement, (e.ctrlKey || e.metaKey ? "^" : "") + e.key?.toLowerCase()];
  const shortcut = shortcuts.find(([, keys]) => keys.includes(key));
  if (!shortcut || e.altKey || e.defaultPrevented || document.querySelector("dialog[open]")) return;
  if (key !== "^enter" && target.matches("input:not([type=checkbox]), select, textarea")) return;
  if ([...arrows, "enter", " "].includes(key) && !target.matches("body, .surface")) return;
  if (key === "^c" && String(getSelection())) return;
  e.preventDefault();
  shortcut[3](pointer, shortcut[1].indexOf(key), e.shiftKey);
}

export function Help({ page }: { page: Page }): JSX.Element {
  return (
    <HelpDialog page={page}>
      <dl class="fields">{shortcuts.map(([shown, , does]) => <><dt><kbd>{shown}</kbd></dt><dd>{does}</dd></>)}</dl>
      <p>Drag the map to pan. Click again to select what lies below. With Shift, click or drag to select more.</p>
      <p>Each edit is saved at once. You may also change the file in a text editor: the page follows.</p>
    </HelpDialog>
  );
}
