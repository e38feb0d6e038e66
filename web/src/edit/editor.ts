import { refusal } from "../client";
import { Feed } from "../feed";
import type { Page } from "../page";
import type { Path, Problem, Started, Survey } from "./answers";
import { Draft, type Edit } from "./draft";

export type Located = Problem & { path: Path };

/** within says whether a path is another, or lies below it. */
export const within = (path: Path, above: Path): boolean =>
  above.every((step, i) => path[i] === step);

/** Editor is the state that the map and the forms share. */
export class Editor {
  readonly draft: Draft;
  readonly feed = new Feed<Survey>(
    (call, signal) => this.get(call, signal),
    () => this.follow(),
    () => 0,
  );
  /** survey is the last one in which the scenario could be read. problems are those of the file as it is. */
  survey?: Survey;
  problems: Located[] = [];
  selected: Path[] = [];
  /** note says what the last action did beside the obvious, or why it did nothing. */
  note = "";
  starting = false;
  /** forms is the state of the side panel, which outlives a visit to a run. */
  forms?: { showTyped(): boolean };
  version = 0;
  private taken?: Survey;

  constructor(readonly page: Page) {
    this.draft = new Draft(page.client, () => this.follow());
    this.feed.want("survey", ""); // The server surveys a long file while the page reads it.
  }

  /** busy says that the last edit is not saved yet, or not surveyed. */
  get busy(): boolean {
    return this.draft.status !== "saved" || this.feed.busy;
  }

  async get<T>(call: string, signal?: AbortSignal, body?: object): Promise<T> {
    return (await this.page.client.send(`edit/${call}`, body, signal)).json();
  }

  changed(note = ""): void {
    this.note = note;
    this.version++;
    this.page.changed();
  }

  select(paths: Path[]): void {
    this.selected = paths;
    this.changed();
  }

  problemsAt(path: Path): Located[] {
    return this.problems.filter((problem) => within(problem.path, path));
  }

  /** removals also take out a section of which nothing is left, unless it has a comment. */
  removals(paths: Path[]): Edit[] {
    const [{ draft }, going] = [this, new Set(paths.map(String))];
    const commented = [...draft.text.matchAll(/^#.*\r?\n(\w+):|^(\w+):.*#/gm)].map(
      ([, below, beside]) => below ?? beside,
    );
    const isEmptied = (key: string) =>
      draft.keys([key]).length &&
      draft.keys([key]).every((member) => going.has(`${key},${member}`));
    const gone = draft
      .keys([])
      .filter(
        (key) => isEmptied(key) && !commented.includes(key) && !draft.source([key]).includes("#"),
      );
    return [...paths, ...gone.map((key) => [key])].map((remove) => ({ remove }));
  }

  /** run shows the saved file in the live view. */
  async run(): Promise<void> {
    if (this.starting) return;
    if (this.forms?.showTyped())
      return this.changed(
        "Something that you typed is not saved. Mend or discard it, and then run.",
      );
    this.starting = true;
    this.changed();
    await this.draft.saved();
    const unsaved = this.draft.status === "failed" && {
      message: "The scenario cannot run until it is saved.",
    };
    const answer = unsaved || (await this.get<Started>("run", undefined, {}).catch(refusal));
    this.starting = false;
    if ("job" in answer) this.page.turnTo(answer.job);
    else this.changed(answer.message);
  }

  /** follow takes only a survey of the text that the page has, since the indexes of another would mislead. */
  private follow(): void {
    const {
      draft: { file },
      feed: { answer: survey },
    } = this;
    if (file) this.feed.want("survey", file.revision + file.inputs);
    if (survey && survey !== this.taken && survey.revision === file?.revision && !this.busy) {
      this.taken = survey;
      this.problems = survey.problems.map((problem) => ({
        ...problem,
        path: this.pathOf(problem),
      }));
      if (survey.space.kind !== "none") this.survey = survey;
    }
    this.changed(this.note);
  }

  /** pathOf prefers the field, which can also name a missing key, but is ambiguous for keys with dots. */
  private pathOf({ file, line, column, field }: Problem): Path {
    const named = [...field.matchAll(/\[(\d+)\]|[^.[]+/g)].map(([key, index]) =>
      index ? Number(index) : key,
    );
    const pointed =
      file || !line || (named.length && this.draft.get(named) !== undefined)
        ? []
        : this.draft.pathAt(line, column);
    return within(named, pointed) ? named : pointed;
  }
}
