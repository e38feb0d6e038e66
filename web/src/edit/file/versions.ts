import type { SavedFile } from "../answers";
import { maxSteps } from "../history";
import { diff, distance, joined, type Splice } from "../yaml/diff";

const storageKey = "simnode-versions";

interface Stored {
  name: string;
  revision: string;
  reversals: Splice[][];
}

/**
 * Versions remembers the texts that the file has had since another program last changed it. A text
 * editor may still hold any of them, so the browser keeps them when the page is reloaded or closed.
 */
export class Versions {
  /** reversals has the splices that take each save back, beginning with the latest save. */
  private reversals: Splice[][] = [];

  /** add notes that the page has saved a file over the previous text. */
  add(previous: string, { name, revision, text }: SavedFile): void {
    this.reversals = [diff(text, previous), ...this.reversals.slice(0, maxSteps)];
    const stored: Stored = { name, revision, reversals: this.reversals };
    try {
      localStorage.setItem(storageKey, JSON.stringify(stored));
    } catch {
      // Storage is forbidden or full, so the versions last only as long as the page.
    }
  }

  /** restore takes over the versions of an earlier page, if the file is as that page left it. */
  restore({ name, revision }: SavedFile): void {
    try {
      const stored: Stored | null = JSON.parse(localStorage.getItem(storageKey) ?? "null");
      if (stored?.name === name && stored.revision === revision) this.reversals = stored.reversals;
    } catch {
      // Storage is forbidden, so there is nothing to restore.
    }
  }

  clear(): void {
    this.reversals = [];
  }

  /** originOf returns the version that is most like a text. In a tie, the later version wins. */
  originOf(text: string, latest: string): string {
    let origin = latest;
    let fewestLines = distance(latest, text);
    let version = latest;
    for (const reversal of this.reversals) {
      version = joined(version, reversal) ?? version;
      const lines = distance(version, text);
      if (lines < fewestLines) {
        origin = version;
        fewestLines = lines;
      }
    }
    return origin;
  }
}
