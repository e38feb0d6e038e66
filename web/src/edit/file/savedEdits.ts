import type { SavedFile } from "../answers";
import type { Source } from "../yaml/source";
import { afterSave, compared, restored, unedited, united, type Version } from "./version";

const storageKey = "simnode-saved-edits";

interface Stored {
  id: string;
  latest: Version;
  lacking: Version[];
}

/**
 * SavedEdits remembers the edits that the page has saved, and knows which of them the file lacks.
 * A text editor can save over them at any time, so the browser keeps them when the page is closed.
 */
export class SavedEdits {
  private id = "";
  /** latest is the file as it is, with the edits that it has. */
  private latest = unedited("");
  /** lacking has the versions that were saved over, each with the edits that it lost then. */
  private lacking: Version[] = [];

  get areLacking(): boolean {
    return this.lacking.length > 0;
  }

  /** open takes over what an earlier page has saved to the same file. */
  open(file: SavedFile): void {
    this.id = file.id;
    this.latest = unedited(file.text);
    try {
      const stored: Stored | null = JSON.parse(localStorage.getItem(storageKey) ?? "null");
      if (stored?.id !== file.id) return;
      this.latest = stored.latest;
      this.lacking = stored.lacking;
    } catch {
      // Storage is forbidden, so there is nothing to take over.
    }
  }

  /** add notes that the page has saved a text. */
  add(text: string): void {
    this.latest = afterSave(this.latest, text);
    this.forgetReturnedEdits();
    this.store();
  }

  /** compareWith takes a text that another program has saved. It says whether that costs edits. */
  compareWith(text: string): boolean {
    const { kept, lost } = compared(this.latest, text);
    this.latest = kept;
    this.forgetReturnedEdits();
    if (lost) this.lacking.push(lost);
    return lost !== undefined;
  }

  /** restoredIn returns a text with the lacking edits. Where they collide, the later edit wins. */
  restoredIn(source: Source): string {
    return this.lacking.reduce((current, version) => restored(version, current), source).text;
  }

  /** dismiss gives up the lacking edits. */
  dismiss(): void {
    this.lacking = [];
    this.store();
  }

  private forgetReturnedEdits(): void {
    const lacking: Version[] = [];
    for (const version of this.lacking) {
      const { kept, lost } = compared(version, this.latest.text);
      if (lost) lacking.push(version);
      else this.latest = united(this.latest, kept);
    }
    this.lacking = lacking;
  }

  /** store follows only the page's own actions, so that a tab which just watches erases nothing. */
  private store(): void {
    const stored: Stored = { id: this.id, latest: this.latest, lacking: this.lacking };
    try {
      localStorage.removeItem(storageKey); // If there is no room, an older record must not stay.
      localStorage.setItem(storageKey, JSON.stringify(stored));
    } catch {
      // Storage is forbidden or full, so the edits are remembered only as long as the page lasts.
    }
  }
}
