import type { SavedFile } from "../answers";
import type { Draft } from "../draft";
import type { Notices } from "../notices";
import { merged } from "../yaml/merge";
import { Source } from "../yaml/source";
import type { SavedEdits } from "./savedEdits";

/**
 * Merger brings the file on the disk into the draft. The disk wins a conflict. Whenever that costs
 * the user an edit, there is a notice, and a step of undo that brings the edit back.
 */
export class Merger {
  constructor(
    private readonly draft: Draft,
    private readonly edits: SavedEdits,
    private readonly notices: Notices,
  ) {}

  /** open takes the file as the page first finds it. */
  open(file: SavedFile): void {
    this.draft.load(new Source(file.text), file.unreadable);
    this.edits.open(file);
    this.offerLackingEdits(file);
  }

  /** merge takes the file as it is now, and keeps the edits made since the known version. */
  merge(known: SavedFile, file: SavedFile): void {
    if (file.revision === known.revision) return;
    const { draft } = this;
    const mine = draft.text;
    const unsaved = mine !== known.text;
    if (unsaved && draft.history.ledTo(known.text, file.text)) {
      // The change is the page's own save, whose answer was lost.
      this.edits.add(file.text);
      return;
    }

    const theirs = new Source(file.text, draft.parsed);
    const both = unsaved ? merged(known.text, mine, theirs) : theirs;
    draft.load(both ?? this.replaySteps(known.text, theirs), file.unreadable);
    const isEmptied = known.text && !file.text && !file.unreadable;
    if (!this.offerLackingEdits(file) && isEmptied) this.reportEmptying(known, file);
    if (!both) {
      draft.history.add({ before: mine, after: draft.text });
      this.notices.edit =
        "An edit was dropped, because another program changed the same lines at the same time. " +
        "Undo restores your version.";
    }
  }

  /** replaySteps repeats the steps since base on another text, except for steps that conflict. */
  private replaySteps(base: string, theirs: Source): Source {
    const { history } = this.draft;
    let current = theirs;
    for (const step of history.takeSince(base)) {
      const next = merged(step.before, step.after, current);
      if (!next) continue;
      history.add({ before: current.text, after: next.text });
      current = next;
    }
    return current;
  }

  /** offerLackingEdits says whether the file has just lost saved edits, which undo then restores. */
  private offerLackingEdits(file: SavedFile): boolean {
    if (file.unreadable || !this.edits.compareWith(file.text)) return false;
    const { draft } = this;
    draft.history.add({ before: this.edits.restoredIn(draft.parsed), after: draft.text });
    return true;
  }

  private reportEmptying(known: SavedFile, file: SavedFile): void {
    this.draft.history.add({ before: known.text, after: this.draft.text });
    const damage = file.exists ? "emptied" : "deleted";
    this.notices.edit = `Another program has ${damage} the file. Undo reverts that.`;
  }
}
