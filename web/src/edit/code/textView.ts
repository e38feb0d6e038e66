import {
  autocompletion,
  type CompletionSource,
  closeBrackets,
  closeBracketsKeymap,
} from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { bracketMatching } from "@codemirror/language";
import { linter, lintGutter, lintKeymap } from "@codemirror/lint";
import { searchKeymap } from "@codemirror/search";
import { type Extension, StateEffect, Transaction } from "@codemirror/state";
import { EditorView, keymap, type ViewUpdate } from "@codemirror/view";
import type { Source } from "../yaml/source";
import { changesBetween, diagnostics, type Surveyed } from "./diagnostics";
import { mount, yamlView } from "./setup";

/** Owner is what a TextView needs of the page. */
interface Owner {
  label: string;
  read(text: string): Source;
  complete: CompletionSource;
  /** typed is told of each change that the user makes. */
  typed(text: string): void;
  save(): void;
  run(): void;
}

/** markingMilliseconds is the pause in typing after which mistakes are marked. */
const markingMilliseconds = 400;
const newSurvey = StateEffect.define();

/** TextView is CodeMirror for the text of a scenario. */
export class TextView {
  private readonly view: EditorView;
  private surveyed?: Surveyed;

  constructor(
    host: HTMLElement,
    private text: string,
    private readonly owner: Owner,
  ) {
    this.view = new EditorView({ ...mount(host), doc: text, extensions: this.extensions() });
    // The host is not told when the focus only moves between the text and the field for searching.
    host.addEventListener("focusout", () => owner.save());
  }

  /** show changes only what differs, so that the cursor stays and typing can still be undone. */
  show(text: string): void {
    if (text === this.text) return;
    const changes = changesBetween(this.text, text);
    const annotations = [Transaction.remote.of(true), Transaction.addToHistory.of(false)];
    this.text = text;
    this.view.dispatch({ changes, annotations });
  }

  mark(surveyed: Surveyed): void {
    if (surveyed.problems === this.surveyed?.problems) return;
    this.surveyed = surveyed;
    this.view.dispatch({ effects: newSurvey.of(null) });
  }

  goTo(line: number): void {
    const { doc } = this.view.state;
    const { from } = doc.line(Math.min(line, doc.lines));
    const effects = EditorView.scrollIntoView(from, { y: "center" });
    this.view.dispatch({ selection: { anchor: from }, effects });
  }

  destroy(): void {
    this.view.destroy();
  }

  private extensions(): Extension {
    const { owner } = this;
    const save = (): boolean => {
      owner.save();
      return true;
    };
    const saveAndRun = (): boolean => {
      owner.save();
      owner.run();
      return true;
    };
    return [
      yamlView(owner.label),
      EditorView.theme({ "&": { height: "100%" }, ".cm-tooltip-lint": { maxWidth: "400px" } }),
      history(),
      bracketMatching(),
      closeBrackets(),
      autocompletion({ override: [owner.complete], icons: false }),
      linter(({ state }) => diagnostics(state.doc, this.surveyed, owner.read), {
        delay: markingMilliseconds,
        needsRefresh: ({ transactions }) =>
          transactions.some(({ effects }) => effects.some((effect) => effect.is(newSurvey))),
      }),
      lintGutter(),
      keymap.of([
        { key: "Mod-s", run: save },
        { key: "Mod-Enter", run: saveAndRun },
        ...closeBracketsKeymap,
        ...defaultKeymap,
        ...historyKeymap,
        ...searchKeymap,
        ...lintKeymap,
      ]),
      EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
      EditorView.updateListener.of((update) => this.updated(update)),
    ];
  }

  private updated({ transactions, state }: ViewUpdate): void {
    const isTyped = (t: Transaction) => t.docChanged && !t.annotation(Transaction.remote);
    if (!transactions.some(isTyped)) return;
    this.text = state.doc.toString();
    this.owner.typed(this.text);
  }
}

/**
 * typeOverSelection does what Chromium would do with an inline style for the colour of the old
 * text, which the page's Content-Security-Policy reports as a violation.
 */
function typeOverSelection({ inputType, data }: InputEvent, view: EditorView): boolean {
  const { state } = view;
  const { from, to } = state.selection.main;
  if (inputType !== "insertText" || !data || from === to) return false;
  const insert = () =>
    state.update(state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
  const handlers = state.facet(EditorView.inputHandler); // such as that for brackets
  if (!handlers.some((handler) => handler(view, from, to, data, insert))) view.dispatch(insert());
  return true;
}
