// The bar above the editor's map.
import type { JSX } from "preact";
import { Check, Entry } from "../../parts/controls";
import { Icon, IconButton } from "../../parts/Icon";
import { paste, remove } from "./actions";
import type { Board } from "./board";
import { type Pointer, tools } from "./pointer";
import { readPosition } from "./position";

/** widestSpan is the most degrees that the map shows after going to a position on the earth. */
const widestSpan = 4;

export function Tools({ pointer }: { pointer: Pointer }): JSX.Element {
  const board = pointer.scene;
  const nothingSelected = !board.selected.length;
  const toggleCoverage = (): void => {
    board.allCoverage = !board.allCoverage;
    board.editor.changed();
  };
  return (
    <div class="tools row wrapping">
      {tools.map((tool) => (
        <button
          key={tool}
          type="button"
          class="row"
          aria-pressed={tool === pointer.tool}
          onClick={() => pointer.choose(tool)}
        >
          <Icon icon={tool} />
          {tool[0].toUpperCase() + tool.slice(1)}
        </button>
      ))}
      <IconButton
        icon="copy"
        label="Copy the selection"
        shortcut="Ctrl+D"
        disabled={nothingSelected}
        onClick={() => paste(board)}
      />
      <IconButton
        icon="bin"
        label="Delete the selection"
        shortcut="Delete"
        disabled={nothingSelected}
        onClick={() => remove(board)}
      />
      <div class="options row wrapping">
        <Entry
          label="Go to"
          button="Go"
          placeholder={board.projection.earth ? "lat, lon" : "x, y in km"}
          onEnter={(text) => goTo(board, text)}
        />
        {board.canCoverAll && (
          <Check checked={board.allCoverage} onChange={toggleCoverage}>
            Coverage of all
          </Check>
        )}
        {pointer.tool === "platform" && <PlatformOptions pointer={pointer} />}
      </div>
    </div>
  );
}

function PlatformOptions({ pointer }: { pointer: Pointer }): JSX.Element {
  const { templates } = pointer;
  const pick = (template: string): void => {
    pointer.chooseTemplate(template);
    pointer.scene.editor.changed();
  };
  return (
    <>
      <select
        aria-label="Platform's template"
        hidden={!templates.length}
        onChange={(event) => pick(event.currentTarget.value)}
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
          onInput={(event) => {
            pointer.count = event.currentTarget.value;
          }}
        />
      </label>
    </>
  );
}

function goTo(board: Board, text: string): void {
  const { earth, look } = board.projection;
  const position = readPosition(text, earth);
  if (!position) {
    const wanted = earth ? "latitude and longitude in degrees" : "x and y in km";
    board.editor.changed(`Write ${wanted}, as in 40.5, -74.`);
    return;
  }
  const [x, y] = position;
  board.show({ x, y, span: earth ? Math.min(look.span, widestSpan) : look.span });
  board.editor.changed();
}
