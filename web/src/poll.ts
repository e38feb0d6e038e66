/** Poll repeats a task, one at a time and only while the tab can be seen. The task returns how many milliseconds to rest. */
export class Poll {
  private stopped = false;
  private hurried = false;
  private wake = () => {};

  constructor(private readonly task: () => Promise<number>) {
    document.addEventListener("visibilitychange", this.hurry);
    queueMicrotask(() => this.loop());
  }

  /** hurry ends the present rest, or leaves out the next. */
  readonly hurry = (): void => {
    this.hurried = true;
    this.wake();
  };

  stop(): void {
    this.stopped = true;
    document.removeEventListener("visibilitychange", this.hurry);
    this.wake();
  }

  private async loop(): Promise<void> {
    while (!this.stopped) {
      this.hurried = false;
      const rest = document.hidden ? Infinity : await this.task();
      if (this.hurried || this.stopped) continue;
      let timer: number | undefined;
      await new Promise<void>((resolve) => {
        this.wake = resolve;
        if (rest < Infinity) timer = setTimeout(resolve, rest);
      });
      clearTimeout(timer);
    }
  }
}
