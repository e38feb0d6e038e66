// The state of the side panel, and the edits that its forms share.
import type { Path } from "../answers";
import type { Edit, Value } from "../draft";
import { type Editor, type SidePanel, within } from "../editor";
import { followed } from "../yaml/follow";
import { Book, type Reference } from "./book";
import { usesRenamed } from "./rename";

export const tabs = ["templates", "platforms", "places", "scenario", "problems", "text"];
export const shapeSections = ["places", "areas", "routes"];
export const tabOf = ([section]: Path): string =>
  section === "templates" || section === "platforms"
    ? section
    : shapeSections.includes(String(section))
      ? "places"
      : "scenario";

/** Objection is why a text was not saved. Each of its choices would be. */
export interface Objection {
  text: string;
  choices?: string[];
}
/** Typed is a text that is not saved yet, with the field, the file and the saved text at which it was begun. */
export interface Typed {
  text: string;
  label: string;
  path: Path;
  root?: Value;
  from: string;
  objection?: Objection;
}

export class Panel implements SidePanel {
  readonly book: Book;
  /** typed has the texts that are not saved, which outlive their forms. */
  readonly typed = new Set<Typed>();
  /** guided is set for a scenario that is being begun, whose author is told the next step. */
  readonly guided: boolean;
  tab: string;
  /** sought is a field that is shown even if it is empty or folded away. seeking is set until that field has the focus. */
  sought: Path = [];
  seeking = false;
  /** visits counts the selections, of which each gets fresh forms. */
  visits = 0;

  constructor(
    readonly editor: Editor,
    reference: Reference,
    readonly draft = editor.draft,
  ) {
    this.book = new Book(editor, reference);
    this.guided = !draft.get(["platforms"]);
    this.tab = this.guided ? "templates" : "platforms";
    addEventListener("beforeunload", (event) => this.typed.size && event.preventDefault());
  }

  /** showTyped leads to the first text that is not saved, and says whether there is one. */
  showTyped(): boolean {
    const [first] = this.typed;
    const path = first && followed(first.path, first.root, this.draft.get([]));
    if (path) this.seek(path, path.length ? tabOf(path) : "text");
    return !!first;
  }

  get unsaved(): SidePanel["unsaved"] {
    const [first] = this.typed;
    if (!first) return undefined;
    const fieldIsGone = !followed(first.path, first.root, this.draft.get([]));
    const discard = (): void => {
      this.typed.delete(first);
      this.editor.changed();
    };
    return { label: first.label, refused: fieldIsGone || !!first.objection, discard };
  }

  raised(position: Value, template: string): Value {
    return this.book.raised(position, template);
  }

  /** follow turns to the tab of a new selection. */
  follow(): void {
    const { selected, selections } = this.editor;
    if (this.draft.broken || this.visits === selections) return;
    this.visits = selections;
    if (selected.length && this.tab !== "text") this.tab = tabOf(selected[0]);
  }

  seek(path: Path, tab = tabOf(path)): undefined {
    [this.tab, this.sought, this.seeking] = [tab, path, path.length > 0];
    if (tab === "scenario" || path.length < 2) this.editor.changed();
    else this.editor.select([path.slice(0, 2)]);
  }

  apply(...edits: Edit[]): Objection | undefined {
    this.sought = [];
    return this.draft.apply(...edits) ? undefined : { text: this.editor.notices.edit };
  }

  /** put sets or removes a value. A part that the file gives by its kind alone gets its long form. */
  put(path: Path, to?: Value): Objection | undefined {
    const [above, is] = [path.slice(0, -1), this.draft.get(path.slice(0, -1))];
    const long =
      typeof is === "string" && this.book.kind(above) ? [{ set: above, to: { is } }] : [];
    return this.apply(
      ...long,
      ...(to === undefined ? this.editor.removals([path]) : [{ set: path, to }]),
    );
  }

  rename(path: Path, to: string): Objection | undefined {
    const section = String(path[0]);
    if (!to || (path.length === 2 && this.book.names(section).includes(to)))
      return { text: "It needs a name that is not in use." };
    const objection = this.apply(...usesRenamed(this.book, this.draft, path, to), {
      rename: path,
      to,
    });
    for (const typed of objection ? [] : this.typed)
      if (within(typed.path, path)) typed.path = typed.path.with(path.length - 1, to);
    if (objection || JSON.stringify([path]) !== JSON.stringify(this.editor.selected))
      return objection;
    this.editor.selected = [[section, to]]; // Unlike select, this keeps the forms and the focus.
    this.editor.changed();
  }
}
