// The JSON of the server's calls. internal/view/answers.go explains each field.

export interface Moment { text: string; s: number }
export type Box = [number, number, number, number];
export interface Field { name: string; value: string; unit?: string; number?: number; entity?: boolean; label?: string; items?: Items }
export interface Items { named?: boolean; fields?: Field[]; more?: number }

export interface About {
  title: string;
  model: string;
  seed: string;
  end: Moment;
  start?: string;
  clock_changes?: { at_s: number; shift_s: number }[];
  iterations?: number;
  period_s?: number;
  lookahead: Moment;
  range_m: number;
  space: Space;
  kinds: Kind[];
  events: string[];
  series: SeriesInfo[];
  plots: Plot[];
  pictures: boolean;
  networks: Network[];
  figures: number;
  base: number;
  credit: string;
  roads?: Box;
  /** recording is set if the run is played from its file, without its model. */
  recording?: boolean;
  terrain?: Box;
  named: Named[];
}

export interface Space { kind: "plane" | "torus" | "earth" | "none"; bounds: Box; periodic: [boolean, boolean]; on_network: boolean }
export interface Network { name: string; nodes: number; edges: number; value: string; unit: string; doc?: string; max: number; details?: boolean }
export interface SeriesInfo { name: string; title: string; kind: "counter" | "gauge" | "sample" | "table"; unit: string; doc: string; answer_unit?: string; answer_factor?: number }
export interface Plot { title: string; series: string[] }

export interface Kind {
  name: string;
  doc: string;
  attributes: string[];
  units: Record<string, string>;
  docs?: Record<string, string>;
  turns?: Record<string, number>;
  internal?: boolean;
  texts?: string[];
  colour: string;
  size: string;
  side_m: number;
  ring_m: number;
  hidden: boolean;
  tiles: boolean;
  field?: { cells: number; side: number; categories: Category[] };
  figures: boolean;
  /** agent_kinds is set for a swarm, whose agents are drawn in place of its entities. */
  agent_kinds?: string[];
}

export interface Category { value: number; name: string; colour: string }
export interface Named { attribute: string; categories: Category[] }

export interface Figure {
  shape: "line" | "area" | "point" | "sector" | "link";
  layer: string;
  name?: string;
  colour?: string;
  tone?: "active" | "off" | "failed";
  dotted?: boolean;
  points: number[];
  holes?: number[][];
  from_entity?: boolean;
  radius_m?: number;
  angle_deg?: number;
  bearing_deg?: number;
  to?: string;
  heights?: number[];
  volume?: Volume;
}

export interface Volume { bearing_deg: number; angle_deg: number; distances_m: number[]; ceilings_m: number[]; floors_m: number[][] }
export interface Terrain { box: Box; columns: number; rows: number; heights_m: number[] }
export interface Figured { id: string; position: [number, number, number]; figures: Figure[] }

export interface State {
  phase: "running" | "moving" | "paused" | "ended";
  now: Moment;
  done: number;
  target?: Moment;
  reached: Moment;
  replay: boolean;
  live: boolean;
  pace: number;
  behind_s: number;
  waiting?: string;
  last?: Event;
  crossed?: Brief;
  hit?: number;
  breakpoints: Breakpoint[];
  problem?: string;
  failure?: string;
}

export type Command =
  | { action: "pause" | "continue" }
  | { action: "step"; by: string; count: number; entity?: string }
  | { action: "goto"; to: string }
  | { action: "pace"; pace: number }
  | { action: "break"; breakpoint: Breakpoint }
  | { action: "unbreak"; id: number };

export interface Breakpoint { id?: number; text?: string; time?: string; entity?: string; kind?: string; event?: string; when?: string; log?: string }
export interface Event { time: Moment; event: string; entity: string; kind: string; source: string; payload: Field[]; stamp: string; name?: string }
export interface Brief { id: string; kind: string; name: string; label?: string; position: [number, number, number] }

export interface Entity extends Brief {
  time: Moment;
  region?: number;
  node?: string;
  state: Field[];
  details?: { name: string; fields: Field[] }[];
  linked: Brief[];
  motion: Field[];
  public: Field[];
  pending: Event[];
  pending_count: number;
  sees: (Brief & { distance_m: number })[];
  sees_count: number;
}

export interface Trace { entity: string; from: Moment; to: Moment; count: number; events: Traced[]; linked?: Brief[]; earlier?: FieldHistory[]; curves?: FieldHistory[] }
export interface FieldHistory { name: string; times_s: number[]; values: number[] }
export interface Effect { text: string; fields?: Field[]; to?: string }
export interface Traced extends Event { done: number; did: Effect[]; effects: string[]; log: string[]; state: Field[]; failure?: string }
export interface Found { entities: Brief[]; count: number }
export interface Closest { time: Moment; pairs: Pair[] }
export interface Pair { a: Brief; b: Brief; distance_m: number; vertical_m: number; in_space_m: number }
export interface Series { times_s: number[]; values: Record<string, (number | null)[]>; unfinished?: boolean }
export interface Marks { checkpoints: { number: number; time: Moment }[]; tables: { name: string; count: number; rows: Row[] }[] }
export interface Row { time: Moment; entity: string; fields: Field[] }
export interface Load { wall_s: number; regions: Region[] }
export interface Pictures { time: Moment; pictures: Picture[] }
export interface Picture { title: string; caption: string; svg: string }

export interface Region {
  region: number;
  node: string;
  box?: Box;
  events: number;
  busy_s: number;
  entities: number;
  ghosts: number;
  queued: number;
  lead_s?: number;
}

export interface FrameHeader {
  time: Moment;
  texts?: Record<string, string>;
  count: number;
  links: number;
  kinds: number[];
  agents?: Record<string, number[]>;
  width: number;
  height: number;
  box: Box;
  strides: number[];
  filtered?: { tested: number; passed: number; hidden: string[] };
  edges?: { count: number; too_many: boolean }[];
  figures?: { entities: Figured[]; too_many: boolean };
  heights?: boolean;
}

/** Job is the part of a job of api/simnode.proto that the page uses. */
export interface Job { id: string; name?: string; owner?: string; phase?: string; place?: number; recoveries?: number; lastLoss?: string; spec?: { sweep?: boolean }; progress?: { events?: string; federates?: Federate[] } }

export interface Federate {
  name?: string;
  type?: string;
  regulating?: boolean;
  constrained?: boolean;
  time?: string;
  lookahead?: string;
  request?: string;
  waitsFor?: string[];
}
