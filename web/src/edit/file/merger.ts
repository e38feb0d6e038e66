import type { SavedFile } from "../answers";
import type { Draft } from "../draft";
import type { Notices } from "../notices";
import { merged } from "../yaml/merge";
import { Source } from "../yaml/source";
import type { Versions } from "./versions";

/**
 * Merger brings the file on the disk into the draft. The disk wins a conflict. Whenever that costs
 * the user an edit, there is a notice, and a step of undo that brings the edit back.
 */
export class Merger {
  constructor(
    private readonly draft: Draft,
    private readonly versions: Versions,
    private readonly notices: Notices,
  ) {}

  /** open takes the file as the page first finds it. */
  open(file: SavedFile): void {
    this.draft.load(new Source(file.text), file.unreadable);
    this.versions.restore(file);
  }

  /** merge takes the file as it is now, and keeps the edits made since the known version. */
  merge(known: SavedFile, file: SavedFile): void {
    if (file.revision === known.revision) return;
    const { draft } = this;
    const mine = draft.text;
    const unsaved = mine !== known.text;
    if (unsaved && draft.history.ledTo(known.text, file.text)) {
      // The change is the page's own save, whose answer was lost.
      this.versions.add(known.text, file);
      return;
    }

    const theirs = new Source(file.text, draft.parsed);
    const both = unsaved ? merged(known.text, mine, theirs) : theirs;
    draft.load(both ?? this.replaySteps(known.text, theirs), file.unreadable);
    if (!file.unreadable) this.reportOverwriting(known, file);
    this.versions.clear();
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

  /** reportOverwriting tells the user if the new file lacks edits that were already saved. */
  private reportOverwriting(known: SavedFile, file: SavedFile): void {
    const { draft } = this;
    const origin = file.text ? this.versions.originOf(file.text, known.text) : "";
    if (origin === known.text) return;
    const restored = merged(origin, known.text, draft.parsed)?.text ?? known.text;
    draft.history.add({ before: restored, after: draft.text });
    this.notices.edit = `Another program has ${damageTo(file)}. Undo reverts that.`;
  }
}

function damageTo(file: SavedFile): string {
  if (file.text) return "saved an older version over your edits";
  return file.exists ? "emptied the file" : "deleted the file";
}
