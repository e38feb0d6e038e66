// The file that is being edited: its text, undo, and the exchange with the server, whose file is the truth.
import { type Client, query, refusal } from "../client";
import type { Path, SavedFile } from "./answers";
import { type Edit, edited, written } from "./yaml/edit";
import { distance, merged } from "./yaml/merge";
import { Source } from "./yaml/source";
import { changed, membersOf, same, type Value, valueAt } from "./yaml/value";

export type { Edit, Value };

/** Step is what undo takes back. It has the value of before, unless it may have changed comments. */
type Step = { before: string; after: string; value?: Value };
const maxSteps = 200;

export class Draft {
  /** file is what the server is known to have. */
  file?: SavedFile;
  /** notice says why the last edit, undo or save did not happen. */
  notice = "";
  private now = new Source("");
  private done: Step[] = [];
  private undone: Step[] = [];
  /** versions are the texts that the file has had since it was last changed from outside. */
  private versions: string[] = [];
  private failure = "";
  private readonly events = new EventTarget();
  private readonly open = new AbortController();

  constructor(
    private readonly client: Client,
    private readonly changed: () => void,
  ) {
    globalThis.addEventListener?.(
      "beforeunload",
      (event) => this.unsaved && event.preventDefault(),
      { signal: this.open.signal },
    );
    void this.exchange();
  }

  get text(): string {
    return this.now.text;
  }
  /** broken says why the text is no YAML. Only the whole text can then be replaced. */
  get broken(): string {
    return this.file?.unreadable || this.now.broken;
  }
  get status() {
    return this.failure ? "failed" : !this.file ? "loading" : this.unsaved ? "saving" : "saved";
  }
  get canUndo(): boolean {
    return this.done.length > 0;
  }
  get canRedo(): boolean {
    return this.undone.length > 0;
  }
  private get unsaved(): boolean {
    return this.text !== (this.file?.text ?? "");
  }

  /** get resolves aliases and merge keys. */
  get(path: Path): Value | undefined {
    return valueAt(this.now.root.value, path);
  }
  /** source is the YAML of a value as it is written, with its comments and without its indentation. */
  source(path: Path): string {
    return written(this.now, path);
  }
  undo(): void {
    this.retrace(this.done, this.undone);
  }
  redo(): void {
    this.retrace(this.undone, this.done);
  }
  close(): void {
    this.open.abort();
  }

  /** keys are in the file's order. */
  keys(path: Path): string[] {
    const own = (this.now.along(path)[path.length]?.members() ?? []).map(({ key }) => String(key));
    return own.length && !own.includes("<<") ? own : membersOf(this.get(path)).map(([key]) => key);
  }

  pathAt(line: number, column: number): Path {
    let at = 0;
    while (--line > 0) at = this.now.nextLine(at);
    at += [...this.now.match(/.*/y, at)].slice(0, column - 1).join("").length;
    const below = (node: Source["root"]): Path => {
      const inner = node.members().findLast(({ start, end }) => start <= at && at <= end);
      return inner && inner.key !== "<<" ? [inner.key, ...below(inner)] : [];
    };
    return below(this.now.root);
  }

  /** apply makes one step of undo, which shows at once and is saved in the background. */
  apply(...edits: Edit[]): boolean {
    try {
      if (!this.file || this.file.unreadable)
        throw new Error(this.broken || "The file is not open yet.");
      const [before, value] = [
        this.text,
        edits.some((edit) => "source" in edit) ? undefined : this.now.root.value,
      ];
      const after = edited(this.now, edits);
      this.now =
        value === undefined || after === this.now
          ? after
          : this.asEarlier(after, edits[edits.length - 1]);
      if (this.text !== before)
        [this.done, this.undone] = [
          [...this.done.slice(1 - maxSteps), { before, after: this.text, value }],
          [],
        ];
      this.tell(this.failure);
      return true;
    } catch (error) {
      this.tell((error as Error).message);
      return false;
    }
  }

  /** saved waits until the file has all edits, or an attempt has failed. */
  async saved(): Promise<void> {
    while (this.status === "loading" || this.status === "saving") await this.told();
  }

  /** asEarlier gives a value that is changed back its earlier text: with its quotes and aliases, and without new parents. */
  private asEarlier(after: Source, edit: Edit): Source {
    const values = [after.root.value];
    let parent = "remove" in edit ? edit.remove.slice(0, -1) : [];
    for (
      ;
      typeof parent.at(-1) === "string" && !membersOf(valueAt(values.at(-1), parent)).length;
      parent = parent.slice(0, -1)
    ) {
      values.push(
        changed(values.at(-1), { set: parent, to: null }),
        changed(values.at(-1), { remove: parent }),
      );
    }
    const gap = this.done.findLastIndex(
      (step, i) =>
        step.value === undefined || step.after !== (this.done[i + 1]?.before ?? this.text),
    );
    const earlier = this.done
      .slice(gap + 1)
      .findLast((step) => values.some((value) => same(value, step.value)));
    return earlier ? new Source(earlier.before, after) : after;
  }

  private retrace(from: Step[], to: Step[]): void {
    const step = from.pop();
    const result = step && merged(step.after, step.before, this.now);
    if (result)
      to.push({
        before: this.text,
        after: result.text,
        value: step.value === undefined ? undefined : this.now.root.value,
      });
    this.now = result ?? this.now;
    this.tell(
      step && !result
        ? "That step is left out, because its lines have since been changed outside this page."
        : this.failure,
    );
  }

  private tell(notice: string): void {
    this.notice = notice;
    this.events.dispatchEvent(new Event("told"));
    if (!this.open.signal.aborted) this.changed();
  }

  private told(): Promise<undefined> {
    return new Promise((resolve) =>
      this.events.addEventListener("told", () => resolve(undefined), { once: true }),
    );
  }

  private async call(path: string, body?: object): Promise<SavedFile> {
    return (
      await this.client.send(`edit/${path}`, body, body ? undefined : this.open.signal)
    ).json();
  }

  /** exchange makes one call at a time. It saves if there are edits, and else waits for a change of the file or for an edit. */
  private async exchange(): Promise<void> {
    let waiting: Promise<SavedFile> | undefined;
    while (!this.open.signal.aborted || (this.unsaved && !this.failure)) {
      const [known, failure] = [this.file, this.failure];
      try {
        if (this.unsaved) {
          waiting = undefined;
          await this.save(this.text);
        } else {
          waiting ??= this.call(query("file", { known: failure ? "" : known?.revision }));
          const answer = await Promise.race([waiting, this.told()]);
          if (!answer) continue;
          waiting = undefined;
          this.take(answer);
        }
        this.failure = "";
      } catch (error) {
        [waiting, this.failure] = [
          undefined,
          (this.unsaved ? "Your edits are not saved yet. " : "") + refusal(error).message,
        ];
      }
      this.tell(this.failure || (this.notice === failure ? "" : this.notice));
      if (this.failure) await new Promise((resolve) => setTimeout(resolve, 1000));
    }
  }

  private async save(text: string): Promise<void> {
    try {
      this.file = await this.call("save", { text, base: this.file?.revision });
      this.versions = [...this.versions.slice(-maxSteps), text];
    } catch (error) {
      if (refusal(error).status !== 409) throw error;
      this.take(await this.call("file"));
    }
  }

  /** take accepts the file as it is on the disk, and carries unsaved edits over to it. */
  private take(file: SavedFile): void {
    const [known, base, unsaved] = [this.file, this.file?.text ?? "", this.unsaved];
    this.file = file;
    const saved = this.done.findLastIndex((step) => step.before === base);
    // A save may have arrived although its answer did not.
    if (
      file.revision === known?.revision ||
      (unsaved && this.done.slice(saved).some((step) => step.after === file.text))
    )
      return;
    const theirs = new Source(file.text, this.now);
    const kept = unsaved ? merged(base, this.text, theirs) : theirs;
    const [mine, waiting] = [this.text, kept || saved < 0 ? [] : this.done.splice(saved)];
    // A text editor that did not reload the file has started from the version that is most like its text.
    const distances = this.versions.map((text) => distance(text, file.text));
    const origin = file.text
      ? (this.versions[distances.lastIndexOf(Math.min(...distances))] ?? base)
      : "";
    [this.now, this.versions] = [kept ?? theirs, [file.text]];
    for (const step of waiting) this.carryOver(step);
    if (origin !== base && known && !file.unreadable) {
      this.done.push({ before: merged(origin, base, this.now)?.text ?? base, after: this.text });
      const deed = file.text
        ? "saved an older version over your edits"
        : `${file.exists ? "emptied" : "deleted"} the file`;
      this.notice = `Another program has ${deed}. Undo reverts that.`;
    }
    if (kept) return;
    this.done.push({ before: mine, after: this.text });
    this.notice =
      "An edit was dropped, because another program changed the same lines at the same time. Undo brings back your version.";
  }

  /** carryOver repeats an unsaved step on a text that another program has changed, unless the two conflict. */
  private carryOver(step: Step): void {
    const result = merged(step.before, step.after, this.now);
    if (result) this.done.push({ before: this.text, after: result.text });
    this.now = result ?? this.now;
  }
}
