// The agents of swarms, which have addresses where entities have ids.
import type { About } from "./answers";

const firstAddress = 2n ** 61n;

/** isAgent is true of an agent of a swarm, which has no events, history or track of its own. */
export function isAgent(about: About, id: string): boolean {
  return about.kinds.some((kind) => kind.agent_kinds) && BigInt(id) >= firstAddress;
}

/** ownID is the ID by which the model knows an agent. */
export function ownID(address: string): string {
  return String(BigInt(address) % 2n ** 58n);
}
