import type { About, Brief, Command, Entity, Load, State } from "./answers";
import { query, type Refusal, refusal } from "./client";
import { day, formatDate, formatDuration, formatTick, formatTime, secondOfDay } from "./format";
import type { Host } from "./host";
import { Meter } from "./meter";
import { Poll } from "./poll";
import type { Stretch } from "./stretch/answer";
import { Iterations } from "./time/iterations";
import { roundDuration, watchablePace } from "./time/presets";

/** Place is a moment between two events. */
export interface Place { time: string; done: number }

export function viewPath(job: string, call: string): string {
  return `jobs/${encodeURIComponent(job)}/view/${call}`;
}

/** Run follows the state of one run and steers it. */
export class Run {
  /** lost is why the state could not be read, and refused why the last command was not taken. */
  lost?: Refusal;
  refused = "";
  /** offered is the place in the address, if going there would have interrupted the run. */
  offered?: Place;
  /** visited is the place to which the address has just moved the run. */
  visited?: Place;
  stepBy = "event";
  /** known has what was last heard of some entities, for their labels and for those that no frame has. */
  readonly known = new Map<string, Brief>();
  readonly meter = new Meter();
  stretch: Stretch = { possible: false, factor: 1 };
  /** iterations is absent unless the run has several. */
  readonly iterations?: Iterations;
  /** reveal is set by the map, which brings entities into sight. */
  reveal: (entities: Brief[], zoom: boolean) => void = () => {};

  private readonly statePoll = new Poll(() => this.readState());
  private readonly loadPoll = new Poll(() => this.readLoad());
  private readonly stretchPoll = new Poll(() => this.readStretch());
  private commands: Promise<unknown> = Promise.resolve();
  /** turn is odd while a command is under way. A state that was read during one is stale. */
  private turn = 0;
  private visiting?: Place;
  /** eventSelection is the selection that the last event made, as opposed to one of the user. */
  private eventSelection?: string[];
  private endSeen = false;
  private waiters: (() => void)[] = [];

  static async open(page: Host, id: string): Promise<Run> {
    const get = async (call: string) => (await page.client.send(viewPath(id, call))).json();
    const [about, state] = await Promise.all([get("about"), get("state")]);
    return new Run(page, id, about, state);
  }

  private constructor(readonly page: Host, readonly id: string, readonly about: About, public state: State) {
    if (about.iterations) this.iterations = new Iterations(about);
    if (about.recording) this.stepBy = formatDuration(roundDuration(this.length / 500));
  }

  close(): void {
    this.statePoll.stop();
    this.loadPoll.stop();
    this.stretchPoll.stop();
  }

  get title(): string {
    return this.about.title || this.about.model;
  }

  get still(): boolean {
    return this.state.phase === "paused" || this.state.phase === "ended";
  }

  /** version changes whenever what is shown may have. */
  get version(): string {
    return `${this.state.phase} ${this.state.now.text} ${this.state.done} `;
  }

  /** length is that of the timeline in seconds. It grows if the run has no end, or outlasts it. */
  get length(): number {
    const { about, state } = this;
    if (about.end.text !== "never") return Math.max(about.end.s, state.reached.s, state.now.s) || 1;
    return 2 ** Math.ceil(Math.log2(Math.max(state.reached.s, state.now.s, 1)));
  }

  /** place is what the address says about time. */
  get place(): Place {
    const { now, done } = this.state;
    return this.visiting ?? (this.still ? { time: now.text, done } : { time: "", done: 0 });
  }

  /** origin is the time of day at time 0, in seconds. */
  get origin(): number {
    return this.about.start && !this.iterations ? secondOfDay(this.about.start) : 0;
  }

  /** shift is how far the clocks have been put forward between the start and a time, in seconds. */
  shift(seconds: number): number {
    return this.about.clock_changes?.findLast((change) => change.at_s <= seconds)?.shift_s ?? 0;
  }

  /** time writes seconds as suits the run: by the calendar if it has a start, and then with the date if it passes a midnight. */
  time(seconds: number, decimals?: number, dated = this.origin + this.length >= day): string {
    const { start } = this.about;
    if (this.iterations) return this.iterations.format(seconds, decimals);
    if (!start) return formatTime(seconds, this.length, decimals);
    return formatDate(start, seconds + this.shift(seconds), this.length, decimals).slice(dated ? 0 : "2025-03-03 ".length);
  }

  /** tick is time without what an axis can do without: zeros, and in a run of up to a day all dates but that of midnight. */
  readonly tick = (seconds: number): string => {
    if (!this.about.start || this.iterations) return formatTick(seconds, this.length);
    const text = this.time(seconds).replace(/(:\d\d):00$/, "$1").replace(/ 00:00$/, "");
    return this.length > day ? text : text.replace(/.* /, "");
  };

  /** withDate makes a typed 14:00 mean what the clock shows: on the day shown, or on the one beside it if only that is in the run. */
  withDate(text: string): string {
    if (this.iterations) {
      const seconds = this.iterations.parse(text, this.state.now.s);
      return seconds === undefined ? text : `${seconds.toFixed(6)}s`;
    }
    if (!this.about.start || !/^([01]?\d|2[0-3]):\d\d(:[\d.]+)?$/.test(text)) return text;
    const { origin, state, length } = this;
    const midnight = origin + this.shift(state.now.s);
    const today = Math.floor((midnight + state.now.s) / day) * day + secondOfDay(text) - midnight;
    const seconds = [today, today + day, today - day].find((t) => t >= 0 && t <= length) ?? state.now.s;
    return `${this.time(seconds, 9, true).split(" ")[0]} ${text}`;
  }

  send(call: string, signal?: AbortSignal): Promise<Response> {
    return this.page.client.send(viewPath(this.id, call), undefined, signal);
  }

  async get<T>(call: string, signal?: AbortSignal): Promise<T> {
    return (await this.send(call, signal)).json();
  }

  remember(...entities: Brief[]): void {
    for (const { id, kind, name, position } of entities) {
      this.known.delete(id);
      this.known.set(id, { id, kind, name, position });
      if (this.known.size > 1000) this.known.delete(this.known.keys().next().value!);
    }
  }

  /** turnToResults shows them the first time that the run is at its end, unless the user looks at something else. */
  turnToResults(): void {
    if (this.endSeen || this.visiting || this.state.phase !== "ended") return;
    this.endSeen = true;
    const { tab, selected, road } = this.page.address;
    if (tab === "inspect" && !selected.length && !road && !this.state.failure) this.page.set({ tab: "results" });
  }

  /** control sends commands in the order given, and says whether this one was taken. */
  control(command: Command): Promise<boolean> {
    const taken = this.commands.then(() => this.post(command));
    this.commands = taken;
    return taken;
  }

  async playOrPause(): Promise<void> {
    if (!this.still) return void (await this.control({ action: "pause" }));
    if (this.state.phase === "ended") {
      if (!(await this.goTo("0s"))) return;
      if (!this.state.pace) await this.control({ action: "pace", pace: watchablePace(this.length) });
    }
    await this.control({ action: "continue" });
  }

  step(count: number): void {
    void this.control({ action: "step", by: this.stepBy, count });
  }

  goTo(time: string): Promise<boolean> {
    return this.move({ action: "goto", to: time });
  }

  /** move says, once the view is still again, whether the command was taken. */
  private async move(command: Command): Promise<boolean> {
    if (!(await this.control(command))) return false;
    if (!this.still) await new Promise<void>((resolve) => this.waiters.push(resolve));
    return true;
  }

  /** visit goes to the place of an address. Unless it insists, a run that is going on is left alone. */
  async visit({ time, done }: Place, insist = false): Promise<void> {
    this.offered = undefined;
    if (!time || (time === this.place.time && done === this.place.done)) return;
    if (this.still || insist) {
      this.visiting = { time, done };
      const taken = await this.goTo(time);
      if (taken && done) await this.move({ action: "step", by: "event", count: done });
      if (taken && !this.state.problem) this.tellOfVisit({ time: this.state.now.text, done });
      this.visiting = undefined;
    } else {
      this.offered = { time, done };
    }
    this.page.changed();
  }

  private tellOfVisit(place: Place): void {
    this.visited = place;
    setTimeout(() => {
      if (this.visited === place) this.visited = undefined;
      this.page.changed();
    }, 6000);
  }

  /** inspect selects an entity and brings it into sight. */
  inspect(id: string, tab = this.page.address.tab): Promise<void> {
    return this.inspectAll([id], tab);
  }

  async inspectAll(ids: string[], tab = this.page.address.tab): Promise<void> {
    this.page.select(ids, tab);
    // The entity's card tells of a failure.
    const answers = await Promise.all(this.page.address.selected.map((id) => this.get<Entity>(query("entity", { id })).catch(() => [])));
    const entities = answers.flat().filter(({ id }) => this.page.address.selected.includes(id));
    if (entities.length) this.reveal(entities, false);
  }

  private async post(command: Command): Promise<boolean> {
    this.turn++;
    try {
      const state = await (await this.page.client.send(viewPath(this.id, "control"), command)).json();
      this.refused = "";
      this.take(state);
    } catch (error) {
      const { status, message } = refusal(error);
      this.refused = status === 403 ? `You may watch this run but not control it: ${message}` : message;
      this.page.changed();
    }
    this.turn++;
    this.statePoll.hurry();
    return !this.refused;
  }

  private async readState(): Promise<number> {
    if (this.page.needsToken) return Infinity;
    const turn = this.turn;
    try {
      // A server that comes back may have another run under the same name.
      if (this.lost && JSON.stringify(await this.get("about")) !== JSON.stringify(this.about)) {
        location.replace(location.pathname);
        return Infinity;
      }
      const state = await this.get<State>("state");
      if (turn === this.turn && turn % 2 === 0) this.take(state);
      return { moving: 80, running: 250, paused: 1000, ended: 1000 }[state.phase];
    } catch (error) {
      this.lost = refusal(error);
      this.page.changed();
      return 1500;
    }
  }

  private take(state: State): void {
    const [version, before] = [this.version, this.state];
    this.state = state;
    this.lost = undefined;
    if (state.phase !== before.phase) this.loadPoll.hurry();
    const hasMoved = state.phase !== before.phase || (this.still && version !== this.version);
    if (this.stretch.possible && hasMoved) this.stretchPoll.hurry();
    if (this.still) for (const resolve of this.waiters.splice(0)) resolve();
    // An address has its own selection.
    const cause = state.last?.entity ?? state.crossed?.id;
    if (this.still && cause && version !== this.version && !this.visiting) this.selectEvent(cause);
    this.page.changed();
  }

  /** selectEvent selects the entity of an event, unless a step would take away what the user has chosen. */
  private selectEvent(id: string): void {
    const { selected, follow } = this.page.address;
    if (!this.state.hit && selected.length && (follow || selected !== this.eventSelection)) return;
    void this.inspect(id);
    this.eventSelection = this.page.address.selected;
  }

  private async readStretch(): Promise<number> {
    if (this.page.needsToken) return Infinity;
    // readState tells of a failure.
    const stretch = await this.get<Stretch>("stretch").catch(() => undefined);
    if (!stretch) return 2000;
    this.stretch = stretch;
    if (!stretch.possible) return Infinity;
    this.page.changed();
    return this.still ? 5000 : 400;
  }

  private async readLoad(): Promise<number> {
    if (this.page.needsToken) return Infinity;
    // readState tells of a failure.
    const load = await this.get<Load>("load").catch(() => undefined);
    if (!load) return 2000;
    this.meter.add(load);
    this.page.changed();
    if (this.still) return 5000;
    return this.page.address.tab === "performance" ? 500 : 1000;
  }
}
