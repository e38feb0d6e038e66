import type { SavedFile } from "../answers";
import type { Draft } from "../draft";
import type { Notices } from "../notices";
import { merged } from "../yaml/merge";
import { Source } from "../yaml/source";

/** Merger brings the file on the disk into the draft. The disk wins a conflict. */
export class Merger {
  constructor(
    private readonly draft: Draft,
    private readonly notices: Notices,
  ) {}

  /** open takes the file as the page first finds it. */
  open(file: SavedFile): void {
    this.draft.load(new Source(file.text), file.unreadable);
  }

  /**
   * merge takes the file as it is now, and keeps the edits made since the known version. If one of
   * them conflicts, merge returns the text that had them all, which the caller must keep.
   */
  merge(known: SavedFile, file: SavedFile): string | undefined {
    if (file.revision === known.revision) return undefined;
    const { draft } = this;
    const mine = draft.text;
    const unsaved = mine !== known.text;
    const isOwnSaveWithoutAnswer = unsaved && draft.history.ledTo(known.text, file.text);
    if (isOwnSaveWithoutAnswer) return undefined;

    const theirs = new Source(file.text, draft.parsed);
    const both = unsaved ? merged(known.text, mine, theirs) : theirs;
    draft.load(both ?? this.replaySteps(known.text, theirs), file.unreadable);
    if (known.text && !file.text && !file.unreadable) this.reportEmptying(known, file);
    return both ? undefined : mine;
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

  private reportEmptying(known: SavedFile, file: SavedFile): void {
    this.draft.history.add({ before: known.text, after: this.draft.text });
    const damage = file.exists ? "emptied" : "deleted";
    this.notices.edit = `Another program has ${damage} the file. Undo reverts that.`;
  }
}
