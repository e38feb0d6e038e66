import type { FrameHeader } from "../answers";
import type { Place } from "./projection";

/** Edges are those of one network. */
export interface Edges {
  x0: Float32Array;
  y0: Float32Array;
  x1: Float32Array;
  y1: Float32Array;
  bend: Float32Array;
  forwards: Float32Array;
  backwards: Float32Array;
  flags: Uint8Array;
}

/** Frame is the binary answer to "frame", which internal/view/answers.go describes. Its arrays are views of the answer, not copies. */
export class Frame {
  readonly header: FrameHeader;
  readonly count: number;
  readonly ids: BigUint64Array;
  readonly x: Float32Array;
  readonly y: Float32Array;
  readonly dx: Float32Array;
  readonly dy: Float32Array;
  readonly stop: Float32Array;
  readonly colour: Float32Array;
  readonly size: Float32Array;
  readonly links: Float32Array;
  /** z, dz and linkHeights are empty unless heights were asked for. */
  readonly z: Float32Array;
  readonly dz: Float32Array;
  readonly linkHeights: Float32Array;
  readonly density: Uint32Array;
  readonly kind: Uint8Array;
  /** edges are by network, and edgeCount counts those of all. */
  readonly edges: Edges[] = [];
  readonly edgeCount: number;

  constructor(buffer: ArrayBuffer) {
    const length = new DataView(buffer).getUint32(0, true);
    this.header = JSON.parse(new TextDecoder().decode(new Uint8Array(buffer, 4, length)));
    // The page counts what it draws, and so the agents of a swarm instead of its blocks.
    for (const [k, counts] of Object.entries(this.header.agents ?? {})) this.header.kinds[Number(k)] = counts.reduce((a, b) => a + b);
    const { count, links, width, height } = this.header;
    let offset = 4 + length;
    const next = <T extends { byteLength: number }>(type: new (b: ArrayBuffer, offset: number, n: number) => T, n: number) => {
      const array = new type(buffer, offset, n);
      offset += array.byteLength;
      return array;
    };
    this.count = count;
    this.ids = next(BigUint64Array, count);
    [this.x, this.y, this.dx, this.dy, this.stop, this.colour, this.size] = Array.from({ length: 7 }, () => next(Float32Array, count));
    this.links = next(Float32Array, 4 * links);
    [this.z, this.dz, this.linkHeights] = [count, count, 2 * links].map((n) => next(Float32Array, this.header.heights ? n : 0));
    this.density = next(Uint32Array, width * height);
    this.kind = next(Uint8Array, count);

    const networks = this.header.edges ?? [];
    this.edgeCount = networks.reduce((total, network) => total + network.count, 0);
    if (!networks.length) return;
    offset += -offset & 3;
    const columns = Array.from({ length: 7 }, () => next(Float32Array, this.edgeCount));
    const flags = next(Uint8Array, this.edgeCount);
    let from = 0;
    for (const network of networks) {
      const to = from + network.count;
      const [x0, y0, x1, y1, bend, forwards, backwards] = columns.map((column) => column.subarray(from, to));
      this.edges.push({ x0, y0, x1, y1, bend, forwards, backwards, flags: flags.subarray(from, to) });
      from = to;
    }
  }

  id(index: number): string {
    return this.ids[index].toString();
  }

  /** indexOf returns -1 for an entity that is not in the frame. */
  indexOf(id: string | bigint): number {
    const wanted = BigInt(id);
    let [low, high] = [0, this.count];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.ids[middle] < wanted) low = middle + 1;
      else high = middle;
    }
    return this.ids[low] === wanted ? low : -1;
  }

  moves(index: number): boolean {
    return this.dx[index] !== 0 || this.dy[index] !== 0;
  }

  /** position is where an entity is so many seconds after the frame. */
  position(index: number, ahead: number): [number, number] {
    const t = Math.min(ahead, this.stop[index]);
    return [this.x[index] + this.dx[index] * t, this.y[index] + this.dy[index] * t];
  }

  /** place is position with the altitude, which is 0 without heights. */
  place(index: number, ahead: number): Place {
    const t = Math.min(ahead, this.stop[index]);
    return [this.x[index] + this.dx[index] * t, this.y[index] + this.dy[index] * t, this.z.length ? this.z[index] + this.dz[index] * t : 0];
  }
}

/** filtered adds conditions to the call for a frame. */
export function filtered(call: string, where: string[]): string {
  return where.length ? `${call}${call.includes("?") ? "&" : "?"}${new URLSearchParams(where.map((text) => ["where", text]))}` : call;
}
