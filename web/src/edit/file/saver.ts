import { type Client, refusal } from "../../client";
import type { SavedFile } from "../answers";
import type { Draft } from "../draft";
import type { Notices } from "../notices";
import { Merger } from "./merger";
import { RemoteFile } from "./remote";

export type Status = "loading" | "saving" | "saved" | "failed";

const retryMilliseconds = 1000;

/** Saver keeps the draft and the file equal: it saves each edit, and otherwise watches the file. */
export class Saver {
  /** file is what the server is known to have. */
  file?: SavedFile;
  readonly remote: RemoteFile;
  /** unkept has drafts that have lost a conflict, until the server has them in its history. */
  private readonly unkept: { text: string; base: number }[] = [];
  private readonly closing = new AbortController();
  private readonly merger: Merger;
  private readonly waiters: (() => void)[] = [];

  /** changed is called after each answer or failure of the server. */
  constructor(
    client: Client,
    private readonly draft: Draft,
    private readonly notices: Notices,
    private readonly changed: () => void,
  ) {
    const { signal } = this.closing;
    this.remote = new RemoteFile(client, signal);
    this.merger = new Merger(draft, notices);
    draft.onEdit(() => this.wake());
    const warnIfUnsaved = (event: Event): void => {
      if (this.unsaved) event.preventDefault();
    };
    globalThis.addEventListener?.("beforeunload", warnIfUnsaved, { signal });
    void this.run();
  }

  get status(): Status {
    if (this.notices.connection) return "failed";
    if (!this.file) return "loading";
    return this.unsaved ? "saving" : "saved";
  }

  /** saved waits until the file has all edits, or an attempt has failed. */
  async saved(): Promise<void> {
    while (this.status === "loading" || this.status === "saving") await this.nextEditOrAnswer();
  }

  /** close stops watching the file. Edits that are waiting are still saved. */
  close(): void {
    this.closing.abort();
  }

  private get unsaved(): boolean {
    return this.draft.text !== (this.file?.text ?? "") || this.unkept.length > 0;
  }

  private async run(): Promise<void> {
    const { signal } = this.closing;
    while (!signal.aborted || this.status === "saving") {
      try {
        await this.exchange();
        this.notices.connection = "";
      } catch (error) {
        const consequence = this.unsaved ? "Your edits are not saved yet. " : "";
        this.notices.connection = consequence + refusal(error).message;
      }
      this.wake();
      if (!signal.aborted) this.changed();
      if (this.status === "failed") {
        await new Promise((resolve) => setTimeout(resolve, retryMilliseconds));
      }
    }
  }

  private async exchange(): Promise<void> {
    if (this.unkept.length) {
      await this.remote.send("keep", this.unkept[0]);
      const file = await this.remote.read(); // It has the mark, so "Saved" is never shown.
      this.unkept.shift();
      this.accept(file);
    } else if (this.file && this.unsaved) {
      await this.save(this.file);
    } else if (this.file && this.status === "saved") {
      const file = await this.remote.poll(this.file, this.nextEditOrAnswer());
      if (file) this.accept(file);
    } else {
      this.accept(await this.remote.read());
    }
  }

  private async save(known: SavedFile): Promise<void> {
    const file = await this.remote.write(this.draft.text, known.revision);
    if (file) this.file = file;
    else this.accept(await this.remote.read());
  }

  private accept(file: SavedFile): void {
    const known = this.file;
    if (known) {
      const text = this.merger.merge(known, file);
      if (text !== undefined) this.unkept.push({ text, base: known.history.current });
    } else {
      this.merger.open(file);
    }
    this.file = file;
  }

  private nextEditOrAnswer(): Promise<void> {
    return new Promise((resolve) => this.waiters.push(resolve));
  }

  private wake(): void {
    for (const waiter of this.waiters.splice(0)) waiter();
  }
}
