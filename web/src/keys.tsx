// The keys of the page, and the help that lists them.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { type Layer, tabs, toggled } from "./address";
import type { Scene } from "./map/scene";
import type { Page } from "./page";
import { IconButton } from "./parts/Icon";

interface Shortcut { keys: string[]; shown?: string; does: string; act: (scene: Scene, which: number) => void }

const toggleLayer = ({ run: { page } }: Scene, layer: Layer) => page.set({ layers: toggled(page.address.layers, layer) });

/** focus selects the text of a field, so that typing replaces it. */
function focus(id: string): void {
  const field = document.getElementById(id) as HTMLInputElement;
  field.focus();
  field.select();
}

function follow({ run: { page } }: Scene): void {
  page.set({ follow: page.address.follow ? "" : (page.address.selected[0] ?? "") });
}

const shortcuts: Shortcut[] = [
  { keys: [" "], shown: "Space", does: "Pause or play", act: ({ run }) => run.playOrPause() },
  { keys: [",", "."], does: "Step back, step forwards", act: ({ run }, which) => run.step(which ? 1 : -1) },
  { keys: ["g"], does: "Go to a time", act: () => focus("go-to") },
  { keys: ["/"], does: "Search for an entity", act: () => focus("search") },
  { keys: ["m"], does: "Go to the map: arrows pan, Enter selects", act: () => document.querySelector<HTMLElement>(".surface")?.focus() },
  { keys: ["-", "+", "="], shown: "- +", does: "Zoom out, zoom in", act: (scene, which) => scene.zoom(which ? 1.6 : 1 / 1.6) },
  { keys: ["f"], does: "Fit the map", act: (scene) => scene.fit() },
  { keys: ["v"], does: "Two or three dimensions", act: (scene) => scene.toggleSolid() },
  { keys: ["n"], does: "In 3D, face north", act: (scene) => scene.faceNorth() },
  { keys: ["l"], does: "Follow the selected entity", act: follow },
  { keys: ["t"], does: "Trails", act: (scene) => toggleLayer(scene, "trails") },
  { keys: ["r"], does: "Regions", act: (scene) => toggleLayer(scene, "regions") },
  { keys: ["w"], does: "Who sends to whom", act: (scene) => toggleLayer(scene, "links") },
  { keys: ["Escape"], shown: "Esc", does: "Clear the selection", act: ({ run }) => run.page.select([]) },
  { keys: ["1", "2", "3", "4", "5", "6", "7"], shown: "1 … 7", does: "Choose a tab", act: ({ run }, which) => run.page.set({ tab: tabs[which] }) },
  { keys: ["d"], does: "Dark or light theme", act: ({ run }) => run.page.toggleTheme() },
  { keys: ["?"], does: "This help", act: ({ run }) => run.page.help(true) },
];

/** pressable is what Space presses if it has the focus. */
const pressable = "button:not([role=tab]), summary, input[type=checkbox]";

/** onClick takes the focus from what the pointer has pressed, so that Space still pauses and plays. A key's click has no detail. */
export function onClick(e: MouseEvent): void {
  const focused = document.activeElement as HTMLElement | null;
  if (e.detail && focused?.matches(pressable) && !focused.closest("dialog")) focused.blur();
}

export function onKey(e: KeyboardEvent, scene: Scene): void {
  const target = e.target as HTMLElement;
  if (e.ctrlKey || e.metaKey || e.altKey || e.defaultPrevented || document.querySelector("dialog[open]")) return;
  if (target.matches("input:not([type=checkbox]), select")) return void (e.key === "Escape" && target.blur());
  if (e.key === " " && target.matches(pressable)) return;
  const key = e.key.length === 1 ? e.key.toLowerCase() : e.key;
  const shortcut = shortcuts.find(({ keys }) => keys.includes(key));
  if (!shortcut) return;
  e.preventDefault();
  shortcut.act(scene, shortcut.keys.indexOf(key));
}

const gestures = [
  ["Click", "Select an entity; with Shift, add to the selection"],
  ["Shift + drag", "Select all in a rectangle"],
  ["Drag, wheel, pinch", "Pan and zoom"],
  ["Right or Ctrl + drag", "In 3D, turn and tilt; also with two fingers, or Shift + arrows on the map"],
  ["On a plot", "Drag to zoom; double-click for the whole run"],
  ["On the timeline", "Click or ← → to go to a time; [ ] for the previous or next mark"],
];

export function Help({ page, children }: { page: Page; children?: ComponentChildren }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current!.showModal(), []);
  return (
    <dialog ref={dialog} aria-label="Help" onClose={() => page.help(false)}>
      <div class="row">
        <h2 class="grow">Keys and pointer</h2>
        <IconButton icon="close" label="Close" onClick={() => dialog.current!.close()} />
      </div>
      {children ?? <>
        <dl class="fields">
          {shortcuts.map(({ keys, shown, does }) => <><dt><kbd>{shown ?? keys.join(" ").toUpperCase()}</kbd></dt><dd>{does}</dd></>)}
          {gestures.map(([gesture, does]) => <><dt>{gesture}</dt><dd>{does}</dd></>)}
        </dl>
        <p>Pausing, stepping and going back never change the result of a run. All viewers see the same time.</p>
      </>}
      <p class="muted">Made with Preact, uPlot, three.js, CodeMirror, yaml and Natural Earth: <a href="assets/licences.txt" target="_blank">licences</a>.</p>
    </dialog>
  );
}
