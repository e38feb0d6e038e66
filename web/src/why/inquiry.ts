// What the tab Events asks, as a part of the page's address.
import type { Inquiry } from "../address";
import type { Moment } from "../answers";
import type { Run } from "../run";

export function inquire({ page }: Run, change: Partial<Inquiry>): void {
  page.set({ tab: "events", inquiry: { ...page.address.inquiry, why: "", ...change } });
}

/** placeOf identifies a handled event. */
export function placeOf(event: { time: Moment; done: number }): string {
  return `${event.time.text},${event.done}`;
}
