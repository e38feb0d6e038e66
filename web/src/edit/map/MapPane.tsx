import type { JSX } from "preact";
import { useLayoutEffect, useReducer, useRef } from "preact/hooks";
import { beside, ScaleBar } from "../../map/MapView";
import { Check, Entry } from "../../parts/controls";
import { Icon, IconButton } from "../../parts/Icon";
import { copied, paste, remove, writerOf } from "./actions";
import { tools } from "./keys";
import { draw, problemsOf } from "./paint";
import type { Pointer } from "./pointer";

export function MapPane({ pointer }: { pointer: Pointer }): JSX.Element {
  const [, render] = useReducer((n: number, _: unknown) => n + 1, 0);
  const surface = useRef<HTMLDivElement>(null);
  const { board, at, band, hovered } = pointer;
  const { editor, projection: p } = board;
  useLayoutEffect(() => {
    const element = surface.current as HTMLElement;
    pointer.changed = () => render(0);
    element.replaceChildren(board.ground.canvas, board.canvas);
    const observer = new ResizeObserver(() => board.resize(element.clientWidth, element.clientHeight));
    observer.observe(element);
    return () => observer.disconnect();
  }, [pointer]);
  useLayoutEffect(() => draw(pointer));
  const pointed = at && p.unproject(...at).map((value, axis) => writerOf(board).coordinate(value, axis));
  const alarm = editor.draft.notice || editor.error?.message || editor.draft.broken;
  return (
    <section class="stage" aria-label="Map">
      <Tools pointer={pointer} />
      <div class="board">
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the map takes keys */}
        <div ref={surface} class={`surface ${pointer.tool !== "select" ? "drawing" : hovered ? "pointing" : ""}`} tabIndex={0}
          role="application" aria-label="Map. Arrow keys pan or nudge, and Space clicks in the middle." />
        {band && <div class="band" style={{ left: band[0], top: band[1], width: band[2] - band[0], height: band[3] - band[1] }} />}
        {hovered && at && (
          <div class="tip" role="tooltip" style={beside(board, at)}>
            <b>{hovered.name}</b> <span class="muted">{hovered.platform?.template ?? hovered.form}</span>
            {problemsOf(editor, hovered).slice(0, 4).map(({ field, text }) => <div key={field + text}>{field}: {text}</div>)}
          </div>
        )}
        <div class="zoom">
          <IconButton icon="plus" label="Zoom in" shortcut="+" onClick={() => board.zoom(1.6)} />
          <IconButton icon="minus" label="Zoom out" shortcut="-" onClick={() => board.zoom(1 / 1.6)} />
          <IconButton icon="fit" label="Fit the map" shortcut="F" onClick={() => board.show(undefined)} />
        </div>
        <ScaleBar scene={board} />
        <div class="credit muted">{pointed ? (p.earth ? pointed.toReversed() : pointed).join(", ") : board.survey?.credit}</div>
        <div class="notices">{[alarm, editor.note].map((text) => text && <p key={text} class="notice alarm" role="alert">{text}</p>)}</div>
      </div>
      <p class="hint muted" role="status">{hintOf(pointer)}</p>
    </section>
  );
}

function Tools({ pointer }: { pointer: Pointer }): JSX.Element {
  const { board, templates } = pointer;
  const none = !board.selected.length;
  const toggle = () => {
    board.allCoverage = !board.allCoverage;
    board.editor.changed();
  };
  return (
    <div class="tools row wrapping">
      {tools.map((tool, i) => (
        <button key={tool} type="button" class="row" aria-pressed={tool === pointer.tool} title={`Key ${i + 1}`} onClick={() => pointer.choose(tool)}>
          <Icon icon={tool} />{tool[0].toUpperCase() + tool.slice(1)}
        </button>
      ))}
      <IconButton icon="copy" label="Copy the selection" shortcut="Ctrl+D" disabled={none} onClick={() => paste(board, copied(board))} />
      <IconButton icon="bin" label="Delete the selection" shortcut="Delete" disabled={none} onClick={() => remove(board)} />
      <div class="options row wrapping">
        <Entry label="Go to" button="Go" placeholder={board.projection.earth ? "lat, lon" : "x, y in km"} onEnter={(text) => board.goTo(text)} />
        {board.few && <Check checked={board.allCoverage} onChange={toggle}>Coverage of all</Check>}
        {pointer.tool === "platform" && (
          <>
            <select aria-label="Platform's template" value={pointer.chosen} onChange={(e) => (pointer.template = e.currentTarget.value)}>
              {templates.map((name) => <option key={name}>{name}</option>)}
            </select>
            <label class="row">How many
              <input type="number" min={1} value={pointer.count} onInput={(e) => (pointer.count = e.currentTarget.value)} />
            </label>
          </>
        )}
      </div>
    </div>
  );
}

function hintOf({ tool, handles, board: { platforms, shapes, selected, survey, projection } }: Pointer): string {
  if (tool === "platform") return "Click the map or a place. With more than one, click an area to scatter them in it. Esc ends.";
  if (tool === "place") return "Click the map. A place is a position with a name, for platforms, routes and rules.";
  if (tool === "box") return "Drag from one corner of the area to the other.";
  if (tool === "circle") return "Drag from the centre of the area to its rim.";
  if (tool !== "select") return "Click each point. Enter or a double click ends, and Esc cancels.";
  if (handles.some(({ between }) => between)) return "Drag a point to move it, or a small one to add a point. A double click removes a point.";
  if (selected.length) return "Drag to move, or nudge with the arrow keys. The panel has the name and all settings.";
  if (!platforms.length && !shapes.length && projection.earth) return "Zoom in, or go to a latitude and longitude. Then choose Platform and click the map.";
  if (!platforms.length) return "Choose Platform and click the map. A platform is a ship, a drone, a radar: anything that takes part.";
  if (survey && survey.platforms.total > platforms.length) return `The map shows ${platforms.length} of ${survey.platforms.total} platforms.`;
  return "Click to select, and drag to move. A platform's template gives it parts, such as a mover or a sensor, and rules.";
}
