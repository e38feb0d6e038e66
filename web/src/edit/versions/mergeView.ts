import { MergeView } from "@codemirror/merge";
import { EditorState, type Extension } from "@codemirror/state";
import { Decoration, EditorView, WidgetType } from "@codemirror/view";
import { mount, yamlView } from "../code/setup";
import { type Piece, pieces } from "./pieces";

type Accept = (file: string) => void;

/**
 * showBeside shows a version beside the file, with a button for each choice. Both are plainLines.
 * The merge view's own buttons stay off, since one of its chunks can span several entries.
 */
export function showBeside(
  host: HTMLElement,
  texts: { version: string; file: string },
  accept: Accept,
): MergeView {
  const all = pieces(texts.version, texts.file);
  const side = (name: Piece["side"], label: string): { doc: string; extensions: Extension } => {
    const buttons = all
      .filter((piece) => piece.side === name)
      .map((piece) =>
        Decoration.widget({ widget: new Buttons(piece, accept), side: 1 }).range(piece.at),
      );
    const extensions = [
      yamlView(label),
      EditorState.readOnly.of(true),
      EditorView.lineWrapping,
      EditorView.decorations.of(Decoration.set(buttons, true)),
      theme,
    ];
    return { doc: texts[name], extensions };
  };
  return new MergeView({
    ...mount(host),
    a: side("version", "The version"),
    b: side("file", "The file"),
    gutter: true,
    collapseUnchanged: {},
  });
}

class Buttons extends WidgetType {
  constructor(
    private readonly piece: Piece,
    private readonly accept: Accept,
  ) {
    super();
  }

  toDOM(): HTMLElement {
    const row = document.createElement("span");
    row.className = "choices";
    for (const { label, text } of this.piece.choices()) {
      const button = row.appendChild(document.createElement("button"));
      button.textContent = label;
      button.onclick = () => this.accept(text());
    }
    return row;
  }
}

const theme = EditorView.theme({
  // Many fonts lack the sign that the library puts there.
  ".cm-collapsedLines:before, .cm-collapsedLines:after": { display: "none" },
  ".choices button": {
    marginLeft: "8px",
    padding: "0 6px",
    font: "12px system-ui, sans-serif",
    color: "var(--link)",
    background: "var(--back)",
    border: "1px solid var(--link)",
    borderRadius: "4px",
    cursor: "pointer",
  },
});
