import type { Address, Tab } from "./address";
import type { Federate, Job } from "./answers";
import type { Client } from "./client";

/** Host is what a run and its panels use of the page that shows them. Page implements it. */
export interface Host {
  readonly address: Address;
  readonly client: Client;
  readonly needsToken: boolean;
  readonly dark: boolean;
  readonly federates: Federate[];
  jobs?: Job[];
  listen(listener: () => void): () => void;
  changed(): void;
  set(change: Partial<Address>): void;
  select(ids: string[], tab?: Tab): void;
  toggleTheme(): void;
  help(open: boolean): void;
}
