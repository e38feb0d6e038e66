// The file that is being edited: its text, undo, and the exchange with the server, whose file is the truth.
import { type Client, query, refusal } from "../client";
import type { Path, SavedFile } from "./answers";
import { edited, written } from "./yaml/edit";
import { distance, merged } from "./yaml/merge";
import { Source } from "./yaml/source";
import { changed, type Edit, membersOf, same, type Value, valueAt } from "./yaml/value";

export type { Edit, Value };

/** Step is what undo takes back. It has the value of before, unless it may have changed comments. */
type Step = { before: string; after: string; value?: Value };

const maxSteps = 200;
const rest = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));

export class Draft {
  /** file is what the server is known to have. */
  file?: SavedFile;
  /** notice says why the last edit, undo or save did not happen. */
  notice = "";
  private now = new Source("");
  private done: Step[] = [];
  private undone: Step[] = [];
  /** versions are the texts that the file has had, or may have had, since it was last changed from outside. */
  private versions: string[] = [];
  private failure = "";
  private saving?: Promise<void>;
  private posted?: Promise<void>;
  private readonly closed = new AbortController();

  constructor(private readonly client: Client, private readonly changed: () => void) {
    const warn = (event: Event) => this.unsaved && event.preventDefault();
    globalThis.addEventListener?.("beforeunload", warn, { signal: this.closed.signal });
    void this.follow();
  }

  get text(): string { return this.now.text; }
  /** broken says why the text is no YAML. Only the whole text can then be replaced. */
  get broken(): string { return this.file?.unreadable || this.now.broken; }
  get canUndo(): boolean { return this.done.length > 0; }
  get canRedo(): boolean { return this.undone.length > 0; }
  private get unsaved(): boolean { return this.text !== (this.file?.text ?? ""); }

  get status(): "loading" | "saved" | "saving" | "failed" {
    if (this.failure) return "failed";
    return !this.file ? "loading" : this.saving ? "saving" : "saved";
  }

  /** get resolves aliases and merge keys. */
  get(path: Path): Value | undefined {
    return valueAt(this.now.root.value, path);
  }

  /** keys are in the file's order. */
  keys(path: Path): string[] {
    const own = (this.now.along(path)[path.length]?.members() ?? []).map(({ key }) => String(key));
    const all = membersOf(this.get(path)).map(([key]) => key);
    return own.length && !own.includes("<<") ? own : all;
  }

  /** source is the YAML of a value as it is written, with its comments and without its indentation. */
  source(path: Path): string {
    return written(this.now, path);
  }

  pathAt(line: number, column: number): Path {
    let at = 0;
    while (--line > 0) at = this.now.nextLine(at);
    at += Math.max([...this.now.match(/.*/y, at)].slice(0, column - 1).join("").length, this.now.match(/ */y, at).length);
    const path = [];
    for (let node = this.now.root; ; ) {
      const inner = node.members().findLast(({ start, end }) => start <= at && at <= end);
      if (!inner || inner.key === "<<") return path;
      path.push(inner.key);
      node = inner;
    }
  }

  /** apply makes one step of undo, which shows at once and is saved in the background. */
  apply(...edits: Edit[]): boolean {
    if (!this.file || this.file.unreadable) return this.tell(this.broken || "The file is not open yet.");
    try {
      const [before, typed] = [this.now, edits.some((edit) => "source" in edit)];
      let after = edited(before, edits);
      if (!typed && after !== before) after = this.asEarlier(after, edits);
      if (after.text !== before.text) {
        this.done = [...this.done.slice(1 - maxSteps), { before: before.text, after: after.text, value: typed ? undefined : before.root.value }];
        this.undone = [];
      }
      return this.show(after);
    } catch (error) {
      return this.tell((error as Error).message);
    }
  }

  undo(): void { this.retrace(this.done, this.undone, "after", "before"); }
  redo(): void { this.retrace(this.undone, this.done, "before", "after"); }

  /** saved waits until the file has all edits, however many attempts that takes. */
  async saved(): Promise<void> { await this.saving; }

  close(): void { this.closed.abort(); }

  /** asEarlier gives a value that is changed back its earlier text, with its quotes and aliases, and without parents that were made for it. */
  private asEarlier(after: Source, edits: Edit[]): Source {
    const values = [after.root.value];
    const last = edits[edits.length - 1];
    const removed = "remove" in last ? last.remove : [];
    for (let path = removed.slice(0, -1); typeof path.at(-1) === "string"; path = path.slice(0, -1)) {
      const value = values[values.length - 1];
      if (membersOf(valueAt(value, path)).length) break;
      values.push(changed(value, { set: path, to: null }), changed(value, { remove: path }));
    }
    let text = this.text;
    for (const step of this.done.toReversed()) {
      if (step.after !== text || step.value === undefined) break;
      text = step.before;
      if (values.some((value) => same(value, step.value))) return new Source(text, after);
    }
    return after;
  }

  private retrace(from: Step[], to: Step[], has: "before" | "after", gets: "before" | "after"): void {
    const step = from.pop();
    if (!step) return;
    const result = merged(step[has], step[gets], this.now);
    if (result) to.push(step[has] === this.text ? step : { ...step, value: undefined, [has]: this.text, [gets]: result.text });
    if (result) this.show(result);
    else this.tell("That step is left out, because the same lines have since been changed outside this page.");
  }

  private tell(notice: string): false {
    this.notice = notice;
    this.changed();
    return false;
  }

  private show(source: Source): true {
    this.now = source;
    if (this.unsaved) this.saving ??= this.save();
    this.tell(this.failure);
    return true;
  }

  private report(failure: string): void {
    if (failure || this.notice === this.failure) this.notice = failure;
    this.failure = failure;
    if (!this.closed.signal.aborted) this.changed();
  }

  private async save(): Promise<void> {
    do {
      this.posted = this.post();
      await this.posted;
      if (this.failure) await rest(1000);
    } while (this.unsaved && !(this.failure && this.closed.signal.aborted));
    this.saving = undefined;
    this.changed();
  }

  private async post(): Promise<void> {
    const [text, base] = [this.text, this.file?.revision];
    if (this.versions.at(-1) !== text) this.versions = [...this.versions.slice(-maxSteps), text];
    try {
      this.file = await (await this.client.send("edit/save", { text, base })).json();
      this.report("");
    } catch (error) {
      const theirs = refusal(error).status === 409 ? await this.read().catch(() => undefined) : undefined;
      if (theirs && theirs.revision !== base) this.take(theirs);
      this.report(this.file?.revision !== base ? "" : `Your edits are not saved yet. ${refusal(error).message}`);
    }
  }

  /** read asks again for an empty file, which a text editor may be about to fill. */
  private async read(known?: string): Promise<SavedFile> {
    const file = await (await this.client.send(query("edit/file", { known }), undefined, this.closed.signal)).json();
    return file.text || !this.file?.text || !known ? file : rest(300).then(() => this.read());
  }

  private async follow(): Promise<void> {
    while (!this.closed.signal.aborted) {
      try {
        const known = this.file;
        const theirs = await this.read(this.failure && !this.saving ? undefined : known?.revision);
        await this.posted;
        if (this.file === known && theirs.revision !== known?.revision) this.take(theirs);
        this.report(this.saving ? this.failure : "");
      } catch (error) {
        if (this.closed.signal.aborted) return;
        if (!this.saving) this.report(refusal(error).message);
        await rest(1000);
      }
    }
  }

  /** take accepts the file as it is on the disk, and carries unsaved edits over to it. */
  private take(file: SavedFile): void {
    const [base, theirs] = [this.file?.text ?? "", new Source(file.text, this.now)];
    const sent = this.versions.slice(this.versions.lastIndexOf(base) + 1);
    const [first, unsaved] = [!this.file, this.unsaved];
    this.file = file;
    if (sent.includes(file.text)) return; // A save arrived, but its answer did not.
    const kept = unsaved ? merged(base, this.text, theirs) : theirs;
    // A text editor that did not reload the file has started from the version that is most like its text.
    const versions = this.versions.slice(0, this.versions.length - sent.length);
    const distances = versions.map((text) => distance(text, file.text));
    const origin = versions[distances.lastIndexOf(Math.min(...distances))] ?? base;
    if (!kept) this.done.length = Math.max(this.done.findLastIndex((step) => step.before === base), 0);
    this.now = kept ?? theirs;
    this.versions = [file.text];
    if (!first && !file.unreadable && (origin !== base || (base && !file.text))) {
      this.done.push({ before: (file.text && merged(origin, base, this.now)?.text) || base, after: this.text });
      this.notice = `Another program has ${file.text ? "saved an older version over your edits" : "emptied the file"}. Undo brings them back.`;
    }
    if (!kept) this.notice = "Your last edit was dropped, because another program changed the same lines at the same time.";
  }
}
