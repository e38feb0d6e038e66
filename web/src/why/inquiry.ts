// What the tab Events asks, as a part of the page's address.
import type { Moment } from "../answers";
import type { Run } from "../run";

const keys = ["why", "show", "text", "kind", "event", "logged", "own", "from"] as const;

/** Inquiry is empty where nothing is chosen. why is "time,done"; a pending event adds ",stamp,entity,due,name". */
export type Inquiry = Record<(typeof keys)[number], string>;

export function parseInquiry(parameters: URLSearchParams): Inquiry {
  return Object.fromEntries(keys.map((key) => [key, parameters.get(key) ?? ""])) as Inquiry;
}

export function inquire({ page }: Run, change: Partial<Inquiry>): void {
  page.set({ tab: "events", inquiry: { ...page.address.inquiry, why: "", ...change } });
}

/** placeOf identifies a handled event. */
export function placeOf(event: { time: Moment; done: number }): string {
  return `${event.time.text},${event.done}`;
}
