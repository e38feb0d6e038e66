import type { State } from "../answers";
import { clamp } from "../format";

/** Clock says how far to move entities on from their frame, so that they glide although frames come late and unevenly. */
export class Clock {
  /** arrivals are the simulated and wall seconds at which the latest new times were first seen. */
  private arrivals: { time: number; wall: number }[] = [];
  private shown = 0;
  private shownAt = 0;

  arrived(time: number, wall: number): void {
    const last = this.arrivals.at(-1);
    if (last?.time === time) return;
    if (last && time < last.time) this.arrivals = [];
    this.arrivals = [...this.arrivals.slice(-7), { time, wall }];
  }

  /** ahead returns simulated seconds after the last frame. */
  ahead(state: State, wall: number): number {
    if (state.phase !== "running") this.arrivals = [];
    const [first, last] = [this.arrivals[0], this.arrivals.at(-1)];
    if (!last || last.wall === first.wall) {
      this.shownAt = 0;
      return 0;
    }
    const seen = (last.time - first.time) / (last.wall - first.wall);
    const pace = state.pace ? Math.min(state.pace, seen) : seen;
    const gap = (last.wall - first.wall) / (this.arrivals.length - 1);
    const due = last.time + pace * (wall - last.wall);
    const passed = wall - this.shownAt;
    // The time shown goes on at the pace, and is drawn gently towards what the last frame says.
    const coasted = this.shown + pace * passed;
    const pulled = passed > 1 ? due : coasted + (due - coasted) * Math.min(1, passed / Math.max(0.3, gap));
    this.shown = clamp(pulled, last.time - pace * gap, last.time + pace * gap * 3);
    this.shownAt = wall;
    return this.shown - last.time;
  }
}
