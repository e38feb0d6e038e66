import type { Load, Region } from "./answers";

/** RegionLoad is a region with its rates. */
export interface RegionLoad extends Region {
  /** rate is in events a second, and share is its part of all regions' events. */
  rate: number;
  share: number;
  /** idle is the part of the time in which it did not work; it is absent until the run has been seen going on. */
  idle?: number;
  /** waitedFor is the part of the samples in which others were ahead of it, and none behind. Regions that tie share a sample. */
  waitedFor: number;
}

const keptSamples = 240;
const averagedSamples = 4;

/** Meter turns the counts of successive answers to "load" into rates. */
export class Meter {
  regions: RegionLoad[] = [];
  /** history is the run's events a second, by the viewer's clock. */
  history: { wall: number; rate: number }[] = [];
  /** steps are the latest pairs of answers between which the run went on. */
  private steps: [Load, Load][] = [];
  private last?: Load;

  add(load: Load): void {
    const before = this.last;
    this.last = load;
    if (!before || !continues(before, load)) {
      this.steps = [];
    } else {
      const rate = (events(load) - events(before)) / (load.wall_s - before.wall_s);
      if (load.regions.length) this.history = [...this.history.slice(-keptSamples), { wall: load.wall_s, rate }];
      if (rate > 0) this.steps = [...this.steps.slice(-keptSamples), [before, load]];
    }
    this.regions = load.regions.map((region, i) => this.measure(region, i, load));
  }

  private measure(region: Region, i: number, load: Load): RegionLoad {
    const recent = this.steps.slice(-averagedSamples);
    const growth = (of: (l: Load) => number) => sum(recent.map(([before, after]) => of(after) - of(before)));
    const [wall, own] = [growth((l) => l.wall_s), growth((l) => l.regions[i].events)];
    if (!wall) return { ...region, rate: 0, share: region.events / (events(load) || 1), waitedFor: 0 };
    return {
      ...region,
      rate: own / wall,
      share: own / growth(events),
      idle: Math.max(0, 1 - growth((l) => l.regions[i].busy_s) / wall),
      waitedFor: sum(this.steps.map(([, after]) => blame(after, i))) / this.steps.length,
    };
  }
}

/** continues is false after a recovery, when counts begin anew. */
function continues(before: Load, after: Load): boolean {
  return after.wall_s > before.wall_s && before.regions.length === after.regions.length &&
    after.regions.every((r, i) => r.region === before.regions[i].region && r.events >= before.regions[i].events);
}

/** blame is a region's part in holding up others. It is 0 if all are level, as those of a model that goes by steps often are. */
function blame({ regions }: Load, i: number): number {
  const holdsUp = regions[i].lead_s === 0 && regions.some(({ lead_s: lead = 0 }) => lead > 0);
  return holdsUp ? 1 / regions.filter((region) => region.lead_s === 0).length : 0;
}

function events(load: Load): number {
  return sum(load.regions.map((region) => region.events));
}

export function sum(values: number[]): number {
  return values.reduce((a, b) => a + b, 0);
}
