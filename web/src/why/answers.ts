// The JSON of the calls about past events. internal/view/answers_why.go explains each field.
import type { Brief, Effect, Event, Field, Moment } from "../answers";

export interface Occurrence extends Event {
  done: number;
  name: string;
  cause?: number;
  log: string[];
  did: Effect[];
  changes: { before: Field; after: Field }[];
  omitted?: number;
  failure?: string;
}

export interface Occurrences {
  events: Occurrence[];
  linked: Brief[];
}
export interface Causes extends Occurrences {
  root: "setup" | "start" | "phase" | "input" | "fork" | "more";
}
export interface Events extends Occurrences {
  from: Moment;
  to: Moment;
  count: number;
}
export interface Lanes {
  from: Moment;
  to: Moment;
  entities: EntityLanes[];
}
export interface EntityLanes {
  id: string;
  kind: string;
  name: string;
  until: Moment;
  lanes: Lane[];
  more: boolean;
}
export interface Lane {
  name: string;
  count: number;
  spans: Span[];
}
export interface Span {
  time: Moment;
  done: number;
  field: Field;
}
