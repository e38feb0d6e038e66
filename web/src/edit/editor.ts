import { type Client, type Refusal, refusal } from "../client";
import { Feed } from "../feed";
import type { Page } from "../page";
import type { Path, Problem, Started, Survey } from "./answers";
import { Draft } from "./draft";

export type Located = Problem & { path: Path };

/** within says whether a path is another, or lies below it. */
export const within = (path: Path, above: Path): boolean => above.every((step, i) => path[i] === step);

/** Editor is the state that the map and the forms share. */
export class Editor {
  readonly draft: Draft;
  readonly client: Client;
  /** survey is the last one in which the scenario could be read. problems are those of the file as it is. */
  survey?: Survey;
  problems: Located[] = [];
  selected: Path[] = [];
  /** note says what the last action did beside the obvious, or why it did nothing. */
  note = "";
  starting = false;
  /** version counts the changes. */
  version = 0;
  private readonly listeners = new Set<() => void>();
  private readonly feed: Feed<Survey>;
  private taken?: Survey;

  constructor(readonly page: Page) {
    this.client = page.client;
    this.feed = new Feed((call, signal) => this.get(call, signal), () => this.follow(), () => 0);
    this.draft = new Draft(this.client, () => this.follow());
  }

  get dark(): boolean {
    return this.page.dark;
  }

  /** busy says that an edit is not saved yet, or not surveyed. */
  get busy(): boolean {
    return this.draft.status === "loading" || this.draft.status === "saving" || this.feed.busy;
  }

  /** error is why there is no survey of the file as it is. */
  get error(): Refusal | undefined {
    return this.feed.error;
  }

  async get<T>(call: string, signal?: AbortSignal): Promise<T> {
    return (await this.client.send(`edit/${call}`, undefined, signal)).json();
  }

  /** listen returns what ends the listening. */
  listen(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  changed(): void {
    this.version++;
    for (const listener of this.listeners) listener();
    this.page.changed();
  }

  select(paths: Path[]): void {
    this.selected = paths;
    this.tell("");
  }

  tell(note: string): void {
    this.note = note;
    this.changed();
  }

  problemsAt(path: Path): Located[] {
    return this.problems.filter((problem) => within(problem.path, path));
  }

  /** run shows the saved file in the live view. */
  async run(): Promise<void> {
    if (this.starting) return;
    this.starting = true;
    this.tell("");
    try {
      await this.draft.saved();
      if (this.draft.status === "failed") this.note = "The scenario cannot run until it is saved.";
      else this.page.turnTo(((await (await this.client.send("edit/run", {})).json()) as Started).job);
    } catch (error) {
      this.note = refusal(error).message;
    }
    this.starting = false;
    this.changed();
  }

  /** follow takes only a survey of the text that the page has, since the indexes of another would mislead. */
  private follow(): void {
    const { file, status } = this.draft;
    if (file) this.feed.want("survey", file.revision + file.inputs);
    const survey = this.feed.answer;
    if (survey && survey !== this.taken && survey.revision === file?.revision && status === "saved") {
      this.taken = survey;
      this.problems = survey.problems.map((problem) => ({ ...problem, path: this.pathOf(problem) }));
      if (survey.space.kind !== "none") this.survey = survey;
    }
    this.changed();
  }

  /** pathOf prefers the field, which can also name a missing key, but is ambiguous for keys with dots. */
  private pathOf({ file, line, column, field }: Problem): Path {
    const named = [...field.matchAll(/\[(\d+)\]|[^.[]+/g)].map(([key, index]) => (index ? Number(index) : key));
    if (file || !line || (named.length && this.draft.get(named) !== undefined)) return named;
    const pointed = this.draft.pathAt(line, column);
    return within(named, pointed) ? named : pointed;
  }
}
