// The JSON of the editor's calls, which lie below "edit/".
import type { Box, Figure, Figured, Space } from "../answers";

/** Path leads from the top of the YAML to a value, by keys and by indexes of lists. */
export type Path = readonly (string | number)[];

/**
 * SavedFile answers "file?known=REVISION", which waits a while for another revision, and a post of
 * { text, base } to "save", which is refused with status 409 unless the file still has the revision base.
 */
export interface SavedFile {
  name: string;
  exists: boolean;
  /** text has the line ends of the file. The server keeps its encoding. */
  text: string;
  revision: string;
  /** inputs changes, and ends the wait, when an included file or a table changes: then ask for a new survey. */
  inputs: string;
  /** unreadable says why there is no text. */
  unreadable?: string;
}

/** Problem is an error or a warning of validate. */
export interface Problem {
  /** file is empty for the file that is edited. */
  file: string;
  line: number;
  column: number;
  /** field is as validate prints it, such as "platforms[2].at". */
  field: string;
  text: string;
  help: string;
  warning: boolean;
}

/** Survey answers "survey": what the saved file means. It holds all that can be placed in spite of problems, and the keys of About. */
export interface Survey {
  revision: string;
  problems: Problem[];
  space: Space;
  /** bounded is set if the scenario states the bounds of its space. */
  bounded: boolean;
  templates: Template[];
  sides: { name: string; colour: string }[];
  shapes: Shape[];
  platforms: Platforms;
  /** base counts the figures of the base map, which are the answer to "base". */
  base: number;
  credit: string;
  /** terrain is the box of the scenario's heights, which are the answer to "terrain", as in the live view. */
  terrain?: Box;
}

/** Template has, if it is included, its place as "file:line:column" and its YAML with every scalar as a text. */
export interface Template {
  name: string;
  doc: string;
  side: string;
  included: boolean;
  file?: string;
  value?: unknown;
}

/** Shape is a place, area or route. */
export interface Shape {
  section: "places" | "areas" | "routes";
  name: string;
  included: boolean;
  figures: Figure[];
  /** handles are its positions as they are written: a place, the points of a list, a centre, or the south-west and north-east corners. */
  handles: [number, number][];
}

/** Platforms has a column for each property of the platforms at the start. */
export interface Platforms {
  /** total may exceed the length of the columns, which then hold a sample. */
  total: number;
  /** id is "0", and template -1, for an entry whose template is unknown. */
  id: string[];
  /** entry is an index into the list "platforms", template one into templates, and side one into sides, or -1. */
  entry: number[];
  template: number[];
  side: number[];
  name: string[];
  x: number[];
  y: number[];
  z: number[];
}

/** Coverage answers "coverage?select=ID,ID": the figures that up to 20 platforms have once they have started. */
export type Coverage = Figured[];

/** Started answers a post to "run", which starts the saved file, paused, as a job of the live view. */
export interface Started {
  job: string;
}
