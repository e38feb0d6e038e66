import type { Value } from "./value";

/** Style is how a value is written: as a collection, an alias, or a plain, quoted or block text. */
export type Style = "block" | "flow" | "*" | "" | "'" | '"' | "|" | ">";

/** Head is what stands before a value: its key or its dash. */
export interface Head {
  key: string | number;
  /** start is the offset of the key or dash. */
  start: number;
  /** lead is the offset behind the colon or dash, or behind the anchor if there is one. */
  lead: number;
}

/** Node is a value as it is written in the text. */
export interface Node extends Head {
  /** from and end are the offsets that enclose the value. */
  from: number;
  end: number;
  style: Style;
  anchor?: string;
  value: Value;
  /** size counts the values in the node, including the values for which aliases stand. */
  size: number;
  members(): Node[];
}

export const rootHead: Head = { key: "", start: 0, lead: 0 };

/** emptyNode returns the node of a head that no value follows. */
export function emptyNode({ key, start, lead }: Head): Node {
  return {
    key,
    start,
    lead,
    from: lead,
    end: lead,
    style: "",
    value: null,
    size: 1,
    members: () => [],
  };
}

export function isBlockScalar(node: Node): boolean {
  return node.style === "|" || node.style === ">";
}

/** moved returns a node as it would be if it stood so many characters later. */
export function moved(node: Node, by: number): Node {
  return {
    ...node,
    start: node.start + by,
    lead: node.lead + by,
    from: node.from + by,
    end: node.end + by,
    members: () => node.members().map((member) => moved(member, by)),
  };
}
