// Starts real nodes for the tests of a cluster's overview.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { simnode } from "./harness.js";

/** tokenOf returns the token of a user. The cluster's commands run as alice. */
export function tokenOf(user) {
  return user.padEnd(32, "0");
}

/** host is a loopback address of this process, so no other test takes a restarting node's port. */
const host =
  process.platform === "linux"
    ? `127.${1 + (process.pid >> 16)}.${(process.pid >> 8) & 255}.${process.pid & 255}`
    : "127.0.0.1";

async function freeAddresses(count) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, host));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const addresses = servers.map((server) => `${host}:${server.address().port}`);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return addresses;
}

/** until waits for a condition of which no event tells. It gives up when the test has ended. */
export async function until(t, holds) {
  while (!(await holds())) {
    t.signal.throwIfAborted();
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

/** startCluster starts a node for each name in roles, and waits until the cluster is complete. */
export async function startCluster(t, roles) {
  const cluster = new Cluster(roles, await freeAddresses(2 * Object.keys(roles).length));
  t.after(() => cluster.remove());
  cluster.admit("alice");
  for (const name of cluster.names) cluster.start(name);
  for (const name of cluster.names) await until(t, () => cluster.isReady(name));
  await until(t, async () => {
    const { stdout } = await cluster.client(cluster.names[0])("nodes", "--output=json");
    return JSON.parse(stdout).nodes.every(({ role, voter }) => voter || role === "worker");
  });
  return cluster;
}

class Cluster {
  dir = mkdtempSync(join(tmpdir(), "simnode-web-"));
  #processes = new Map();

  constructor(roles, addresses) {
    this.roles = roles;
    this.names = Object.keys(roles);
    this.binds = addresses.slice(0, this.names.length);
    this.apis = addresses.slice(this.names.length);
  }

  #api(name) {
    return this.apis[this.names.indexOf(name)];
  }

  /** url is the address of a node's page, for alice. */
  url(name) {
    return `http://${this.#api(name)}/#token=${tokenOf("alice")}`;
  }

  /** admit replaces the nodes' tokens by that of one user. */
  admit(user) {
    const draft = join(this.dir, "tokens.new");
    writeFileSync(draft, `admin ${tokenOf(user)} name=${user}\n`, { mode: 0o600 });
    renameSync(draft, join(this.dir, "tokens"));
  }

  start(name) {
    const coordinators = Object.values(this.roles).filter((role) => role !== "worker");
    const args = [
      "node",
      `--name=${name}`,
      `--data=${name}`,
      `--role=${this.roles[name]}`,
      `--expect=${coordinators.length}`,
      `--bind=${this.binds[this.names.indexOf(name)]}`,
      `--api=${this.#api(name)}`,
      `--join=${this.binds[0]}`,
      "--workers=1",
      "--tokens=tokens",
    ];
    const child = spawn(simnode(), args, { cwd: this.dir, stdio: ["ignore", "ignore", "pipe"] });
    // The node under the monitor shares the pipe, so "close" tells that both have ended.
    child.stderr.resume();
    this.#processes.set(name, { child, closed: once(child, "close") });
  }

  kill(name) {
    const { child, closed } = this.#processes.get(name);
    child.kill("SIGKILL");
    return closed;
  }

  isReady(name) {
    return fetch(`http://${this.#api(name)}/readyz`).then(
      ({ ok }) => ok,
      () => false,
    );
  }

  /** client returns a function that runs a command against one node. */
  client(name) {
    const env = { ...process.env, SIMNODE_TOKEN: tokenOf("alice") };
    const address = `--cluster=${this.#api(name)}`;
    return (...args) => promisify(execFile)(simnode(), [...args, address], { cwd: this.dir, env });
  }

  async remove() {
    await Promise.all([...this.#processes.keys()].map((name) => this.kill(name)));
    rmSync(this.dir, { recursive: true, force: true });
  }
}

/** row finds the rows with some text in one of the overview's tables. */
export function row(view, region, text) {
  return view.page
    .getByRole("region", { name: region, exact: true })
    .locator("tbody tr", { hasText: text });
}
