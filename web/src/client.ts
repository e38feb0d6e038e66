// HTTP to the server that the page came from.
import type { Job } from "./answers";

/** Refusal is a call that failed. Its status is 0 if the server did not answer. */
export class Refusal extends Error {
  constructor(readonly status: number, message: string) {
    super(message);
  }

  /** passing says that the same call may succeed later. */
  get passing(): boolean {
    return [0, 429, 502, 503, 504].includes(this.status);
  }
}

export function refusal(error: unknown): Refusal {
  return error instanceof Refusal ? error : new Refusal(0, "The server is not responding.");
}

const tokenKey = "simnode-token";

export class Client {
  /** ofNode is set once the list of jobs has come from a node of a cluster. */
  ofNode = false;
  private token = "";

  constructor(private readonly onUnauthorised: () => void) {
    try {
      this.token = sessionStorage.getItem(tokenKey) ?? "";
    } catch {
      // The browser forbids storage: a token lasts until the page is reloaded.
    }
  }

  get hasToken(): boolean {
    return this.token !== "";
  }

  setToken(token: string): void {
    const bare = token.replace(/^.*[#&]token=/, ""); // the whole printed address may be pasted
    this.token = bare.replace(/[^ -~]/g, "?").trim(); // fetch throws on other characters in a header
    try {
      sessionStorage.setItem(tokenKey, this.token);
    } catch {
      // As in the constructor.
    }
  }

  /** send gets path, or posts body to it. */
  async send(path: string, body?: object, signal?: AbortSignal): Promise<Response> {
    const token = this.token;
    const headers: Record<string, string> = {};
    if (token) headers.Authorization = `Bearer ${token}`;
    if (body) headers["Content-Type"] = "application/json";
    const response = await fetch(path, { method: body ? "POST" : "GET", body: JSON.stringify(body), headers, signal, cache: "no-store" });
    if (response.ok) return response;
    if (response.status === 401 && token === this.token) this.onUnauthorised();
    throw new Refusal(response.status, reason(await response.text()) || `The server responded with status ${response.status}.`);
  }

  /** jobs lists those that have a view. */
  async jobs(): Promise<Job[]> {
    const status: { node?: string; term?: string; jobs?: Job[] } = await (await this.send("simnode.v1.Cluster/Status", {})).json();
    this.ofNode = status.node !== "local" || status.term !== undefined; // a single process has no Raft term
    return (status.jobs ?? []).filter((job) => !job.spec?.sweep);
  }
}

/** reason reads an error of the view, which is plain text, or of the cluster API, which is JSON. */
function reason(body: string): string {
  try {
    return String(JSON.parse(body).message ?? body);
  } catch {
    return body.trim();
  }
}

/** query makes a call with those of its parameters that are set. */
export function query(call: string, parameters: Record<string, string | number | undefined>): string {
  const set = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== "");
  return set.length ? `${call}?${new URLSearchParams(set.map(([name, value]) => [name, String(value)]))}` : call;
}
