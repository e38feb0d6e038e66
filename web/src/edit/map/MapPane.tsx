import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { resize } from "../../map/backdrop";
import { beside, ScaleBar, ZoomButtons } from "../../map/MapView";
import { Check, Entry } from "../../parts/controls";
import { Icon, IconButton } from "../../parts/Icon";
import { paste, remove } from "./actions";
import type { Board } from "./board";
import { draw, problemsOf } from "./paint";
import { type Pointer, tools } from "./pointer";
import { Writer } from "./writer";

export function MapPane({ pointer }: { pointer: Pointer }): JSX.Element {
  const {
    scene: board,
    scene: { editor, ground, canvas },
    pointer: at,
    band,
    tool,
  } = pointer;
  const surface = useRef<HTMLDivElement>(null);
  board.follow();
  useLayoutEffect(() => {
    const observer = new ResizeObserver(
      ([
        {
          contentRect: { width, height },
        },
      ]) => {
        board.size = [width || 1, height || 1];
        for (const each of [ground.canvas, canvas]) resize(each, ...board.size);
        ground.invalidate();
        board.show(board.look);
      },
    );
    surface.current?.replaceChildren(ground.canvas, canvas);
    observer.observe(canvas);
    return () => observer.disconnect();
  }, []);
  useLayoutEffect(() => draw(pointer));
  const [p, hovered] = [board.projection, at && !board.held && pointer.hits(at)[0]];
  const pointed =
    at &&
    (p.earth ? [1, 0] : [0, 1]).map((axis) =>
      new Writer(board).coordinate(p.unproject(...at)[axis], axis),
    );
  const notices = new Set(
    [...editor.notices.all, editor.feed.error?.message, editor.note].filter(Boolean),
  );
  return (
    <section class="stage" aria-label="Map">
      <Tools pointer={pointer} />
      <div class="board">
        <div
          ref={surface}
          class={`surface ${tool !== "select" ? "drawing" : hovered ? "pointing" : ""}`}
          // biome-ignore lint/a11y/noNoninteractiveTabindex: the map takes keys
          tabIndex={0}
          role="application"
          aria-label="Map. Arrow keys pan or nudge, and Space clicks in the middle."
        />
        {band && (
          <div
            class="band"
            style={{
              left: band[0],
              top: band[1],
              width: band[2] - band[0],
              height: band[3] - band[1],
            }}
          />
        )}
        {at && hovered && (
          <div class="tip" role="tooltip" style={beside(board, at)}>
            <b>{hovered.name}</b>{" "}
            <span class="muted">{hovered.platform?.template ?? hovered.form}</span>
            {Number(hovered.platform?.stacked) > 1 && ` × ${hovered.platform?.stacked}`}
            {problemsOf(editor, hovered)
              .slice(0, 4)
              .map(({ field, text }) => (
                <div key={field + text}>
                  {field}: {text}
                </div>
              ))}
          </div>
        )}
        <div class="zoom">
          <ZoomButtons scene={board} />
        </div>
        <ScaleBar scene={board} />
        <div class="credit muted">
          <div>{pointed?.join(", ")}</div>
          <div>{editor.survey?.credit}</div>
        </div>
        <div class="notices">
          {[...notices].map((text) => (
            <p key={text} class="notice alarm" role="alert">
              {text}
            </p>
          ))}
        </div>
      </div>
      <p class="hint muted" role="status">
        {hintOf(pointer)}
      </p>
    </section>
  );
}

function Tools({
  pointer,
  pointer: { scene: board, tool, templates },
}: {
  pointer: Pointer;
}): JSX.Element {
  const [none, { earth }] = [!board.selected.length, board.projection];
  const pick = (template: string) =>
    Object.assign(pointer, { template, count: "1" }).scene.editor.changed();
  const toggle = () => Object.assign(board, { allCoverage: !board.allCoverage }).editor.changed();
  return (
    <div class="tools row wrapping">
      {tools.map((each) => (
        <button
          key={each}
          type="button"
          class="row"
          aria-pressed={each === tool}
          onClick={() => pointer.choose(each)}
        >
          <Icon icon={each} />
          {each[0].toUpperCase() + each.slice(1)}
        </button>
      ))}
      <IconButton
        icon="copy"
        label="Copy the selection"
        shortcut="Ctrl+D"
        disabled={none}
        onClick={() => paste(board)}
      />
      <IconButton
        icon="bin"
        label="Delete the selection"
        shortcut="Delete"
        disabled={none}
        onClick={() => remove(board)}
      />
      <div class="options row wrapping">
        <Entry
          label="Go to"
          button="Go"
          placeholder={earth ? "lat, lon" : "x, y in km"}
          onEnter={(to) => goTo(board, to)}
        />
        {board.few && (
          <Check checked={board.allCoverage} onChange={toggle}>
            Coverage of all
          </Check>
        )}
        {tool === "platform" && (
          <>
            <select
              aria-label="Platform's template"
              hidden={!templates.length}
              onChange={(e) => pick(e.currentTarget.value)}
            >
              {templates.map((name) => (
                <option key={name} selected={name === pointer.template}>
                  {name}
                </option>
              ))}
            </select>
            <label class="row">
              How many{" "}
              <input
                type="number"
                min={1}
                value={pointer.count}
                onInput={(e) => (pointer.count = e.currentTarget.value)}
              />
            </label>
          </>
        )}
      </div>
    </div>
  );
}

function goTo(board: Board, text: string): void {
  const coordinate =
    /(-?)(\d+(?:\.\d+)?)(?:[:°] *([\d.]+)(?![\d.]*°)(?:[:'′’] *([\d.]+)(?![\d.]*°))?)?[ °'′’"″”]*([NSEW]?)/g;
  const found = [...text.toUpperCase().replaceAll("−", "-").matchAll(coordinate)];
  if (/[EW]/.test(found[0]?.[5] ?? "")) found.reverse();
  const [a, b] = found.map(
    ([, minus, whole, minutes = 0, seconds = 0, side]) =>
      (Number(whole) + Number(minutes) / 60 + Number(seconds) / 3600) *
      (minus || /[SW]/.test(side) ? -1 : 1),
  );
  const {
    earth,
    look: { span },
  } = board.projection;
  const understood = found.length === 2 && Number.isFinite(a + b) && (!earth || Math.abs(a) <= 90);
  if (understood)
    board.show(
      earth ? { x: b, y: a, span: Math.min(span, 4) } : { x: 1000 * a, y: 1000 * b, span },
    );
  board.editor.changed(
    understood
      ? ""
      : `Write ${earth ? "latitude and longitude in degrees" : "x and y in km"}, as in 40.5, -74.`,
  );
}

function hintOf({
  tool,
  handles,
  scene: {
    platforms,
    selected,
    editor: { survey, draft },
    projection: p,
  },
}: Pointer): string {
  if (draft.get(["model"]) !== "platforms")
    return "The map edits scenarios that have “model: platforms” and are valid YAML.";
  if (tool === "platform")
    return "Click the map or a place. With more than one, click an area to scatter them in it. Esc ends.";
  if (tool === "place")
    return "Click the map. A place is a position with a name, for platforms, routes and rules.";
  if (tool === "box" || tool === "circle")
    return `Drag from ${tool === "box" ? "one corner to the other" : "the centre to the rim"}.`;
  if (tool !== "select") return "Click each point. Enter or a double click ends, and Esc cancels.";
  if (handles.at(-1)?.between)
    return "Drag a point to move it, or a small one to add a point. A double click removes a point.";
  if (selected.length)
    return "Drag to move, or nudge with the arrow keys. The panel has the name and all settings.";
  if (!platforms.length && p.earth && p.look.span > 90)
    return "First zoom in with the wheel, or go to a latitude and longitude.";
  if (!platforms.length)
    return "Choose Platform and click the map. A platform is a ship, a drone, a radar: anything that takes part.";
  if (survey && survey.platforms.total > platforms.length)
    return `The map shows a sample of the ${survey.platforms.total} platforms.`;
  return "Click to select, and drag to move. A selected platform shows what its sensors cover.";
}
