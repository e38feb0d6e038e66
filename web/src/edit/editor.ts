import { refusal } from "../client";
import { Feed } from "../feed";
import type { Page } from "../page";
import type { Path, Problem, Started, Survey, Version } from "./answers";
import { Draft, type Edit, type Value } from "./draft";
import { Saver } from "./file/saver";
import { Notices } from "./notices";
import { allFollowed } from "./yaml/follow";

export type Located = Problem & { path: Path };

/** SidePanel is what the header and the map need of the forms. */
export interface SidePanel {
  /** unsaved is the first field whose text is not saved. */
  readonly unsaved?: { label: string; refused: boolean; discard(): void };
  /** showTyped leads to that field, and says whether there is one. */
  showTyped(): boolean;
  /** renaming is set while new names wait for the server, and ends with the last of them. */
  readonly renaming?: Promise<unknown>;
  /** raised gives the position of a new platform the altitude at which its template moves. */
  raised(position: Value, template: string): Value;
}

/** within says whether a path equals the path above, or lies below it. */
export function within(path: Path, above: Path): boolean {
  return above.every((step, i) => path[i] === step);
}

/** Editor is the state that the map and the forms share. */
export class Editor {
  readonly notices = new Notices();
  readonly draft = new Draft(this.notices);
  readonly saver: Saver;
  readonly feed = new Feed<Survey>(
    (call, signal) => this.get(call, signal),
    () => this.follow(),
    () => 0,
  );
  /** survey is the last survey in which the scenario could be read. */
  survey?: Survey;
  /** surveyedIn is the value of the file to which the indexes of survey refer. */
  surveyedIn?: Value;
  /** problems belong to the file as it is, even if survey is older. */
  problems: Located[] = [];
  /** selected stays with the same entries when a change of the file shifts their indexes. */
  selected: Path[] = [];
  /** selections counts how often the user has selected something else. */
  selections = 0;
  /** note tells of a side effect of the last action, or says why the action did nothing. */
  note = "";
  /** starting is set while a run is being started. */
  starting = false;
  /** compared is the ID of the version that is shown beside the file. */
  compared?: number;
  /** forms is the state of the side panel, which outlives a visit to a run. */
  forms?: SidePanel;
  /** version counts the changes for which the forms must be rendered. */
  version = 0;
  private latestSurvey?: Survey;
  /** selectedIn is the value of the file to which the selected paths refer. */
  private selectedIn?: Value;
  private readonly listeners: (() => void)[] = [];

  constructor(readonly page: Page) {
    this.saver = new Saver(page.client, this.draft, this.notices, () => this.follow());
    this.draft.onEdit(() => this.follow());
    this.feed.want("survey", ""); // The server surveys a long file while the page reads it.
  }

  /** busy says that the last edit is not saved yet, or not surveyed. */
  get busy(): boolean {
    return this.saver.status !== "saved" || this.feed.busy;
  }

  /** lost has the versions with edits that the file lacks, newest first. */
  get lost(): Version[] {
    return this.saver.file?.history.lacking.filter(({ mark }) => mark === "lost") ?? [];
  }

  /** unmappable says that the file has a problem which keeps the survey from making a map. */
  get unmappable(): boolean {
    return this.latestSurvey !== this.survey;
  }

  async get<T>(call: string, signal?: AbortSignal, body?: object): Promise<T> {
    const response = await this.saver.remote.send(call, body, signal);
    return response.json();
  }

  /** onChange adds a function that is called as soon as the draft may have changed. */
  onChange(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** changed renders the editor, with a new note or none. */
  changed(note = ""): void {
    this.note = note;
    this.version++;
    this.page.changed();
  }

  select(paths: Path[]): void {
    if (JSON.stringify(paths) !== JSON.stringify(this.selected)) this.selections++;
    this.selected = paths;
    this.changed();
  }

  problemsAt(path: Path): Located[] {
    return this.problems.filter((problem) => within(problem.path, path));
  }

  /** removals returns edits that remove some paths, and emptied sections that have no comment. */
  removals(paths: Path[]): Edit[] {
    const { draft } = this;
    const removed = new Set(paths.map(String));
    const isEmptied = (section: string): boolean => {
      const keys = draft.keys([section]);
      return keys.length > 0 && keys.every((key) => removed.has(String([section, key])));
    };
    const sections = draft.keys([]).filter((key) => isEmptied(key) && !hasComment(draft, key));
    return [...paths, ...sections.map((key) => [key])].map((path) => ({ remove: path }));
  }

  /** compare shows a version beside the file, or without an ID ends that. */
  compare(id?: number): void {
    this.compared = id;
    this.changed();
  }

  /** dismiss stops pointing out some versions, in all tabs. They stay in the history. */
  dismiss(versions: Version[]): void {
    const ids = versions.map(({ id }) => id);
    this.get("dismiss", undefined, { ids }).catch((error) => this.changed(refusal(error).message));
  }

  /** run shows the saved file in the live view. */
  async run(): Promise<void> {
    await this.forms?.renaming;
    if (this.starting) return;
    if (this.forms?.showTyped()) {
      this.changed("Something that you typed is not saved. Fix or discard it, and then run.");
      return;
    }
    this.starting = true;
    this.changed();
    const answer = await this.startJob();
    this.starting = false;
    if ("job" in answer) this.page.turnTo(answer.job);
    else this.changed(answer.message);
  }

  private async startJob(): Promise<Started | Error> {
    await this.saver.saved();
    if (this.saver.status === "failed") {
      return new Error("The scenario cannot run until it is saved.");
    }
    return this.get<Started>("run", undefined, {}).catch(refusal);
  }

  /** follow catches up with a change of the draft, the file or the survey. */
  private follow(): void {
    for (const listener of this.listeners) listener();
    this.followSelection();
    this.followSurvey();
    this.changed(this.note);
  }

  private followSelection(): void {
    const root = this.draft.get([]);
    if (!root) return; // The selection outlasts a moment in which the file is empty or broken.
    this.selected = allFollowed(this.selected, this.selectedIn, root);
    this.selectedIn = root;
  }

  /** followSurvey takes only a survey of the draft's text: another's indexes would mislead. */
  private followSurvey(): void {
    const { file } = this.saver;
    if (!file) return;
    this.feed.want("survey", file.revision + file.inputs);
    const survey = this.feed.answer;
    if (this.busy || survey?.revision !== file.revision || survey === this.latestSurvey) return;
    this.latestSurvey = survey;
    this.problems = survey.problems.map((problem) => ({ ...problem, path: this.pathOf(problem) }));
    if (survey.space.kind === "none") return;
    this.survey = survey;
    this.surveyedIn = this.draft.get([]);
  }

  /**
   * pathOf prefers a problem's field to its line, because a field can also name a missing key.
   * The line decides where the field is ambiguous, as it is for keys with dots.
   */
  private pathOf({ file, line, column, field }: Problem): Path {
    const steps = [...field.matchAll(/\[(\d+)\]|[^.[]+/g)];
    const named = steps.map(([key, index]) => (index ? Number(index) : key));
    const exists = named.length > 0 && this.draft.get(named) !== undefined;
    if (exists || file || !line) return named;
    const pointed = this.draft.parsed.pathAt(line, column);
    return within(named, pointed) ? named : pointed;
  }
}

/** hasComment says whether there is a comment in a section, or above or beside its key. */
function hasComment(draft: Draft, section: string): boolean {
  const commentedKeys = [...draft.text.matchAll(/^#.*\r?\n(\w+):|^(\w+):.*#/gm)];
  const atKey = commentedKeys.some(([, below, beside]) => (below ?? beside) === section);
  return atKey || draft.source([section]).includes("#");
}
