// The editor's map, with the tips, notices and hints around it.
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { Band, beside, ScaleBar, ZoomButtons } from "../../map/MapView";
import type { Point } from "../../map/outlines";
import type { Editor } from "../editor";
import { LackingEdits } from "../LackingEdits";
import type { Board } from "./board";
import type { Item } from "./layout";
import { draw } from "./paint";
import type { Pointer, Tool } from "./pointer";
import { Tools } from "./Tools";
import { Writer } from "./writer";

const maxProblemsInTip = 4;

export function MapPane({ pointer }: { pointer: Pointer }): JSX.Element {
  const { scene: board, pointer: at } = pointer;
  const surface = useRef<HTMLDivElement>(null);
  board.follow();
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([{ contentRect }]) => {
      board.resize(contentRect.width, contentRect.height);
    });
    surface.current?.replaceChildren(board.ground.canvas, board.canvas);
    observer.observe(board.canvas);
    return () => observer.disconnect();
  }, []);
  useLayoutEffect(() => draw(pointer));
  const hovered = at && !board.held ? pointer.hits.near(at)[0] : undefined;
  return (
    <section class="stage" aria-label="Map">
      <Tools pointer={pointer} />
      <div class="board">
        <div
          ref={surface}
          class={`surface ${cursorFor(pointer.tool, hovered)}`}
          // biome-ignore lint/a11y/noNoninteractiveTabindex: the map takes keys
          tabIndex={0}
          role="application"
          aria-label="Map. Arrow keys pan or nudge, and Space clicks in the middle."
        />
        {pointer.band && <Band box={pointer.band} />}
        {at && hovered && <Tip board={board} item={hovered} at={at} />}
        <div class="zoom">
          <ZoomButtons scene={board} />
        </div>
        <ScaleBar scene={board} />
        <div class="credit muted">
          <div>{at && coordinatesAt(board, at)}</div>
          <div>{board.editor.survey?.credit}</div>
        </div>
        <Alerts editor={board.editor} />
      </div>
      <p class="hint muted" role="status">
        {hintFor(pointer)}
      </p>
    </section>
  );
}

function cursorFor(tool: Tool, hovered?: Item): string {
  if (tool !== "select") return "drawing";
  return hovered ? "pointing" : "";
}

function Tip({ board, item, at }: { board: Board; item: Item; at: Point }): JSX.Element {
  const stacked = item.platform?.stacked ?? 1;
  const problems = board.problemsOf(item).slice(0, maxProblemsInTip);
  return (
    <div class="tip" role="tooltip" style={beside(board, at)}>
      <b>{item.name}</b> <span class="muted">{item.platform?.template ?? item.form}</span>
      {stacked > 1 && ` × ${stacked}`}
      {problems.map(({ field, text }) => (
        <div key={field + text}>
          {field}: {text}
        </div>
      ))}
    </div>
  );
}

function coordinatesAt(board: Board, at: Point): string {
  const p = board.projection;
  const writer = new Writer(board);
  const [x, y] = p.unproject(...at).map((value, axis) => writer.coordinate(value, axis));
  return p.earth ? `${y}, ${x}` : `${x}, ${y}`;
}

function Alerts({ editor }: { editor: Editor }): JSX.Element {
  const texts = new Set([...editor.notices.all, editor.feed.error?.message, editor.note]);
  if (editor.unmappable && !editor.busy && editor.draft.get(["model"]) === "platforms") {
    texts.add("The map is out of date, and cannot be edited. Fix what is listed under Problems.");
  }
  return (
    <div class="notices">
      <LackingEdits editor={editor} />
      {[...texts].filter(Boolean).map((text) => (
        <p key={text} class="notice alarm" role="alert">
          {text}
        </p>
      ))}
    </div>
  );
}

const pointByPoint =
  "Click each point. Backspace takes one back, Enter or a double click ends, and Esc cancels.";
const toolHints = {
  platform: "Click the map or a place. To scatter several, click an area. Press Esc to finish.",
  place: "Click the map. A place is a position with a name, for platforms, routes and rules.",
  box: "Drag from one corner to the other.",
  circle: "Drag from the centre to the rim.",
  route: pointByPoint,
  polygon: pointByPoint,
};

function hintFor({ tool, handles, scene: board }: Pointer): string {
  const { platforms, editor, projection: p } = board;
  if (editor.draft.get(["model"]) !== "platforms") {
    return "The map edits scenarios that have “model: platforms” and are valid YAML.";
  }
  if (tool !== "select") return toolHints[tool];
  if (handles.some((handle) => handle.between)) {
    return "Drag a point to move it, or a small one to add a point. A double click removes a point.";
  }
  if (board.selected.length) {
    return "Drag to move, or nudge with the arrow keys. The panel has the name and all settings.";
  }
  if (!platforms.length && p.earth && p.look.span > 90) {
    return "First zoom in with the wheel, or go to a latitude and longitude.";
  }
  if (!platforms.length) {
    return (
      "Choose Platform and click the map. " +
      "A platform is a ship, a drone, a radar: anything that takes part."
    );
  }
  const total = editor.survey?.platforms.total ?? 0;
  const isSample = total > platforms.length && !editor.unmappable;
  if (isSample) return `The map shows a sample of the ${total} platforms.`;
  return "Click to select, and drag to move. A selected platform shows what its sensors cover.";
}
