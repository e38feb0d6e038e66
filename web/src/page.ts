import { type Address, formatAddress, mostSelected, parseAddress } from "./address";
import type { Federate, Job } from "./answers";
import { Client, type Refusal, refusal } from "./client";
import type { Host } from "./host";
import { type Named, namesIn, selectNamed } from "./names";
import { Poll } from "./poll";
import { Run } from "./run";
import { watchablePace } from "./time/presets";

/** Page is all that the page knows. Components read it, and are rendered again when it has changed. */
export class Page implements Host {
  address = parseAddress("");
  jobs?: Job[];
  run?: Run;
  /** error is why there is no run to show. */
  error?: Refusal;
  needsToken = false;
  helping = false;
  readonly client = new Client(() => {
    this.needsToken = true;
    this.jobs = undefined;
    document.title = "simnode";
    this.changed();
  });
  private readonly listeners = new Set<() => void>();
  private readonly systemIsDark = matchMedia("(prefers-color-scheme: dark)");
  private readonly poll = new Poll(() => this.refresh());
  private writing?: number;
  /** starting is a job of the editor, which plays as soon as it is shown. */
  private starting = "";
  /** named waits for the run, which alone can tell what the names in the address mean. */
  private named?: Named;

  constructor() {
    this.readAddress(location.hash);
    // By the time of "hashchange", the page may have written its old address over that entry of the history.
    addEventListener("popstate", () => this.readAddress(location.hash));
    this.systemIsDark.addEventListener("change", () => this.changed());
  }

  get dark(): boolean {
    return this.address.theme ? this.address.theme === "dark" : this.systemIsDark.matches;
  }

  get federates(): Federate[] {
    return this.jobs?.find((job) => job.id === this.run?.id)?.progress?.federates ?? [];
  }

  /** link is the address of the page as it is. */
  get link(): string {
    return new URL(formatAddress({ ...this.address, ...this.run?.place }), location.href).href;
  }

  /** listen returns what ends the listening. */
  listen(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  changed(): void {
    document.documentElement.dataset.theme = this.dark ? "dark" : "light";
    for (const listener of this.listeners) listener();
    // Browsers limit how often a page may change its address.
    this.writing ??= setTimeout(() => this.writeAddress(), 350);
  }

  set(change: Partial<Address>): void {
    this.address = { ...this.address, ...change };
    if (change.tab === "federates") this.poll.hurry();
    this.changed();
  }

  select(ids: string[], tab = this.address.tab): void {
    const selected = [...new Set(ids)].slice(0, mostSelected);
    this.set({ selected, road: "", tab, follow: selected.includes(this.address.follow) ? this.address.follow : "" });
  }

  toggleTheme(): void {
    this.set({ theme: this.dark ? "light" : "dark" });
  }

  help(open: boolean): void {
    this.helping = open;
    this.changed();
  }

  chooseRun(run: string): void {
    const { theme, tab, editor } = this.address;
    this.open({ ...parseAddress(""), run, theme, tab, editor });
  }

  /** turnTo plays a job of the editor, or without one shows the editor. The browser's Back returns. */
  turnTo(job = ""): void {
    this.writeAddress();
    this.starting = job;
    history.pushState(null, "", formatAddress({ ...parseAddress(job ? "editor" : "edit"), run: job, theme: this.address.theme }));
    this.readAddress(location.hash);
  }

  signIn(token: string): void {
    this.client.setToken(token);
    this.needsToken = false;
    this.error = undefined;
    this.closeRun();
    this.open(this.address);
  }

  private readAddress(hash: string): void {
    const address = parseAddress(hash);
    this.named = namesIn(hash);
    // "+" is common in tokens, and would be read as a space.
    const token = new URLSearchParams(hash.slice(1).replaceAll("+", "%2B")).get("token");
    if (address.editor === "edit" || address.overview !== undefined) this.closeRun();
    if (token !== null) {
      history.replaceState(null, "", formatAddress(address));
      this.signIn(token);
    }
    this.open(address);
  }

  private writeAddress(): void {
    this.writing = undefined;
    if (this.link !== location.href) history.replaceState(null, "", this.link);
  }

  private open(address: Address): void {
    this.address = { ...address, run: address.run || (this.run?.id ?? "") };
    if (this.run?.id === this.address.run) this.visit(this.run);
    else this.closeRun();
    this.poll.hurry();
    this.changed();
  }

  private closeRun(): void {
    this.run?.close();
    this.run = undefined;
  }

  private async refresh(): Promise<number> {
    if (this.needsToken || this.address.editor === "edit" || this.address.overview !== undefined) return Infinity;
    try {
      const listed = this.client.jobs().then((jobs) => (this.jobs = jobs));
      // Both end before the next try, or a run could be opened twice.
      for (const result of await Promise.allSettled([listed, this.run ?? this.openRun(listed)])) {
        if (result.status === "rejected") throw result.reason;
      }
      this.error = undefined;
    } catch (error) {
      this.error = refusal(error);
    }
    this.changed();
    if (!this.run) return 1000;
    if (this.client.ofNode && this.address.tab === "performance") return 1500;
    return this.address.tab === "federates" ? 500 : 5000;
  }

  /** openRun waits for the list of jobs only if the address names none. */
  private async openRun(listed: Promise<Job[]>): Promise<void> {
    const jobs = this.address.run ? [] : await listed;
    if (!this.address.run && this.client.ofNode) {
      this.address.overview ??= "";
      return this.writeAddress();
    }
    const underWay = jobs.find((job) => !job.place && (job.phase === "PHASE_RUNNING" || job.phase === "PHASE_PAUSED"));
    const id = (this.address.run ||= (underWay ?? jobs[0])?.id ?? "");
    if (!id) return;
    const run = await Run.open(this, id);
    if (id !== this.address.run) return run.close();
    this.run = run;
    document.title = `${run.title} – simnode`;
    this.visit(run);
    if (id !== this.starting) return;
    this.starting = "";
    if (!run.state.pace) void run.control({ action: "pace", pace: watchablePace(run.length) });
    void run.control({ action: "continue" });
  }

  /** visit hands the time of the address over to the run, so that it is gone to only once. */
  private visit(run: Run): void {
    const { named } = this;
    this.named = undefined;
    void run.visit(this.address).then(() => named && selectNamed(run, named));
    this.set({ time: "", done: 0 });
  }
}
