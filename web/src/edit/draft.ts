import type { Path } from "./answers";
import { History } from "./history";
import type { Notices } from "./notices";
import { type Edit, edited } from "./yaml/edit";
import { written } from "./yaml/fragment";
import { Source } from "./yaml/source";
import { membersOf, type Value, valueAt } from "./yaml/value";

export type { Edit, Value };

/** Draft is the file's text in the page, which the map and the forms read and edit. */
export class Draft {
  readonly history = new History();
  private current = new Source("");
  /** unavailable says why there is no text to edit. */
  private unavailable = "The file is not open yet.";
  private readonly listeners: (() => void)[] = [];

  constructor(private readonly notices: Notices) {}

  get parsed(): Source {
    return this.current;
  }

  get text(): string {
    return this.current.text;
  }

  /** broken says why the text cannot be read as YAML. Only the whole text can then be replaced. */
  get broken(): string {
    return this.unavailable || this.current.broken;
  }

  /** get returns the value at a path, with aliases and merge keys resolved. */
  get(path: Path): Value | undefined {
    return valueAt(this.current.root.value, path);
  }

  /** source returns the YAML of a value as it is written, with comments but without indentation. */
  source(path: Path): string {
    return written(this.current, path);
  }

  /** keys returns the keys or indexes of the collection at a path, in the file's order. */
  keys(path: Path): string[] {
    const members = this.current.nodeAt(path)?.members() ?? [];
    const ownKeys = members.map(({ key }) => String(key));
    if (ownKeys.length && !ownKeys.includes("<<")) return ownKeys;
    return membersOf(this.get(path)).map(([key]) => key);
  }

  /** onEdit adds a function that is called after each edit, undo or redo, even a refused one. */
  onEdit(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** apply makes edits as one step of undo. If it returns false, a notice says why. */
  apply(...edits: Edit[]): boolean {
    return this.attempt(() => {
      if (this.unavailable) throw new Error(this.unavailable);
      return this.history.record(this.current, edited(this.current, edits), edits);
    });
  }

  undo(): void {
    this.attempt(() => this.history.undo(this.current));
  }

  redo(): void {
    this.attempt(() => this.history.redo(this.current));
  }

  /** load takes a text that comes from the disk, or the reason why the file cannot be read. */
  load(source: Source, unreadable = ""): void {
    this.current = source;
    this.unavailable = unreadable;
  }

  private attempt(change: () => Source): boolean {
    let refusal = "";
    try {
      this.current = change();
    } catch (error) {
      refusal = (error as Error).message;
    }
    this.notices.edit = refusal;
    for (const listener of this.listeners) listener();
    return !refusal;
  }
}
