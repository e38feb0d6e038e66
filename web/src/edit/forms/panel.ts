// The state of the side panel, and the edits that its forms share.
import { query, refusal } from "../../client";
import type { Path, Reference, Renamed } from "../answers";
import type { Edit, Value } from "../draft";
import { type Editor, type SidePanel, within } from "../editor";
import { followed } from "../yaml/follow";
import { Book } from "./book";
import { sentence } from "./line";
import { Press } from "./press";

export const tabs = ["templates", "platforms", "places", "scenario", "problems", "text"];
export const shapeSections = ["places", "areas", "routes"];

export function tabOf([section]: Path): string {
  if (section === "templates" || section === "platforms") return section;
  return shapeSections.includes(String(section)) ? "places" : "scenario";
}

/** At is what every form is given. */
export interface At {
  panel: Panel;
  path: Path;
}

/** Objection says why a text was not saved. */
export interface Objection {
  text: string;
  /** choices are texts that could be saved instead. */
  choices?: string[];
}

export const overtaken: Objection = {
  text: "The file has changed here since you started editing.",
};

/** Outcome is the result of saving a text. That of a new name must wait for the server. */
export type Outcome = Objection | undefined | Promise<Objection | undefined>;

/** Typed is a text that is not saved yet. */
export interface Typed {
  text: string;
  label: string;
  path: Path;
  /** root is the value of the file when the typing began. */
  root?: Value;
  /** from is the saved text of the field when the typing began. */
  from: string;
  objection?: Objection;
  /** waiting is set until the server has checked the text. */
  waiting?: boolean;
}

/** Renaming asks for a new name. */
interface Renaming {
  path: Path;
  /** isKey is set if the name is the last key of the path, rather than the value there. */
  isKey: boolean;
  from: string;
  to: string;
}

export class Panel implements SidePanel {
  readonly book: Book;
  readonly press = new Press();
  /** typed has the texts that are not saved, which outlive their forms. */
  readonly typed = new Set<Typed>();
  /** guided is set for a new scenario, whose author is told the next step. */
  readonly guided: boolean;
  tab: string;
  /** sought is a field that is shown even if it is empty or folded away. */
  sought: Path = [];
  /** seeking is set until the sought field has the focus. */
  seeking = false;
  /** visits counts the selections, of which each gets fresh forms. */
  visits = 0;
  /** renamings wait for the server, one after another. */
  private readonly renamings = new Set<Renaming>();
  private lastRenaming: Promise<unknown> = Promise.resolve();

  constructor(
    readonly editor: Editor,
    reference: Reference,
    readonly draft = editor.draft,
  ) {
    this.book = new Book(editor, reference);
    this.guided = !draft.get(["platforms"]);
    this.tab = this.guided ? "templates" : "platforms";
    addEventListener("beforeunload", (event) => {
      if (this.typed.size) event.preventDefault();
    });
  }

  get unsaved(): SidePanel["unsaved"] {
    const [first] = this.typed;
    if (!first) return undefined;
    const fieldIsGone = !this.pathOf(first);
    const discard = (): void => {
      this.typed.delete(first);
      this.editor.changed();
    };
    return { label: first.label, refused: fieldIsGone || Boolean(first.objection), discard };
  }

  get renaming(): Promise<unknown> | undefined {
    return this.renamings.size ? this.lastRenaming : undefined;
  }

  showTyped(): boolean {
    const [first] = this.typed;
    if (!first) return false;
    const path = this.pathOf(first);
    if (path) this.seek(path, path.length ? tabOf(path) : "text");
    return true;
  }

  raised(position: Value, template: string): Value {
    return this.book.raised(position, template);
  }

  /** pathOf finds the field of a typed text in the file as it is now. */
  pathOf(typed: Typed): Path | undefined {
    return followed(typed.path, typed.root, this.draft.get([]));
  }

  /** follow turns to the tab of a new selection. */
  follow(): void {
    const { selected, selections } = this.editor;
    if (this.draft.broken || this.visits === selections) return;
    this.visits = selections;
    if (selected.length && this.tab !== "text") this.tab = tabOf(selected[0]);
  }

  /** seek shows a field and gives it the focus. */
  seek(path: Path, tab = tabOf(path)): void {
    this.tab = tab;
    this.sought = path;
    this.seeking = path.length > 0;
    if (tab === "scenario" || path.length < 2) this.editor.changed();
    else this.editor.select([path.slice(0, 2)]);
  }

  apply(...edits: Edit[]): Objection | undefined {
    this.sought = [];
    return this.draft.apply(...edits) ? undefined : { text: this.editor.notices.edit };
  }

  /** put sets or removes a value. */
  put(path: Path, to?: Value): Objection | undefined {
    const edits = to === undefined ? this.editor.removals([path]) : [{ set: path, to }];
    const above = path.slice(0, -1);
    const kind = this.draft.get(above);
    // A part that is written as its kind alone needs the long form to take a setting.
    const isShortPart = typeof kind === "string" && this.book.kind(above);
    if (isShortPart) edits.unshift({ set: above, to: { is: kind } });
    return this.apply(...edits);
  }

  /** rename gives a new name to a declaration and to all its uses, as one step of undo. */
  rename(renaming: Renaming): Outcome {
    if (!renaming.to) return { text: "It needs a name." };
    if (renaming.to === renaming.from) return undefined;
    this.renamings.add(renaming);
    const outcome = this.lastRenaming
      .then(() => this.carryOut(renaming))
      .catch((error) => ({ text: refusal(error).message }))
      .finally(() => this.renamings.delete(renaming));
    // One step later than the outcome, so that the box has taken the outcome by then.
    this.lastRenaming = outcome.then(() => {});
    return outcome;
  }

  private async carryOut(renaming: Renaming): Promise<Objection | undefined> {
    const { editor, draft } = this;
    const { path, isKey, from, to } = renaming;
    await editor.saver.saved();
    const { file, status } = editor.saver;
    if (status === "failed") return { text: "Nothing can be renamed until the file is saved." };
    const isStillThere = isKey ? draft.get(path) !== undefined : draft.get(path) === from;
    if (!isStillThere) return overtaken;

    const call = query("rename", { path: JSON.stringify(path), from, to });
    const answer = await editor.get<Renamed>(call);
    if (draft.text !== file?.text) return this.carryOut(renaming); // The user has gone on editing.
    if (answer.revision !== file.revision) return overtaken;
    if (answer.refusal) return { text: `${sentence(answer.refusal)}.` };

    const plainEdit = isKey ? { rename: path, to } : { set: path, to };
    const edit = answer.text ? { source: [], to: answer.text } : plainEdit;
    if (!draft.apply(edit)) return { text: editor.notices.edit };
    if (isKey) this.followKey(renaming);
    return undefined;
  }

  /** followKey gives a key's new name to all paths that the panel holds. */
  private followKey({ path, from, to }: Renaming): void {
    const moved = (at: Path) => (within(at, path) ? at.with(path.length - 1, to) : at);
    for (const holder of [...this.typed, ...this.renamings]) holder.path = moved(holder.path);
    this.sought = moved(this.sought);
    // Unlike editor.select, this keeps the forms and the focus.
    this.editor.selected = this.editor.selected.map(moved);
    if (path[0] === "templates" && path.length === 2) this.book.formerNames.set(to, from);
  }
}
