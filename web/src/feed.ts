import { useEffect, useMemo, useReducer } from "preact/hooks";
import { type Refusal, refusal } from "./client";
import { Poll } from "./poll";
import type { Run } from "./run";

/** Feed keeps the answer to a call up to date. It asks only when the question or its version has changed. */
export class Feed<T> {
  answer?: T;
  error?: Refusal;
  private call?: string;
  private version = "";
  private answered?: string;
  private abort = new AbortController();
  private idle = false;
  private readonly poll = new Poll(() => this.ask());

  /** gap is the least time in milliseconds between two versions of the same call. */
  constructor(
    private readonly get: (call: string, signal: AbortSignal) => Promise<T>,
    private readonly changed: () => void,
    private readonly gap: () => number,
  ) {}

  /** busy says that the answer is not the one that is wanted. */
  get busy(): boolean {
    return this.call !== undefined && this.answered !== this.version + this.call;
  }

  /** want sets the question. Another call, or none, aborts the one under way; the last answer stays. */
  want(call: string | undefined, version: string): void {
    const other = call !== this.call;
    [this.call, this.version] = [call, version];
    if (other) this.abort.abort();
    if (this.busy && (other || this.idle || this.gap() === 0)) this.poll.hurry();
  }

  stop(): void {
    this.poll.stop();
    this.abort.abort();
  }

  private async ask(): Promise<number> {
    const { call, version } = this;
    this.idle = !this.busy;
    if (call === undefined || this.idle) return Infinity;
    const { signal } = (this.abort = new AbortController());
    const start = performance.now();
    try {
      const answer = await this.get(call, signal);
      if (signal.aborted) return 0;
      [this.answer, this.error] = [answer, undefined];
    } catch (error) {
      if (signal.aborted) return 0;
      this.error = refusal(error);
      if (this.error.passing) {
        this.changed();
        await new Promise((resolve) => setTimeout(resolve, 1000));
        return 0;
      }
      this.answer = undefined;
    }
    this.answered = version + call;
    this.changed();
    return Math.max(0, this.gap() - (performance.now() - start));
  }
}

/** useFeed asks a run whenever version changes, but only every gap milliseconds while it runs, and not while it seeks. */
export function useFeed<T>(run: Run, call: string | undefined, version = run.version, gap = 500): Feed<T> {
  const [, render] = useReducer((n: number, _: void) => n + 1, 0);
  const feed = useMemo(() => new Feed<T>((c, signal) => run.get(c, signal), render, () => (run.still ? 0 : gap)), [run]);
  useEffect(() => () => feed.stop(), [feed]);
  feed.want(run.state.phase === "moving" ? undefined : call, version);
  return feed;
}
