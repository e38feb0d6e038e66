// Starts simnode and Chromium for the tests and the tools.
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { chromium } from "playwright-core";

export const scenarios = fileURLToPath(new URL("../../scenarios", import.meta.url));

/** patience is how long a condition may take, in milliseconds. Only a failing test waits for so long. */
const patience = 120_000;

/** token is the user's token of every server and command that this process starts. */
export const token = randomUUID();
const home = mkdtempSync(join(tmpdir(), "simnode-home-"));
process.on("exit", () => rmSync(home, { recursive: true, force: true }));
process.env.XDG_CONFIG_HOME = home;
mkdirSync(join(home, "simnode"));
writeFileSync(join(home, "simnode", "token"), token, { mode: 0o600 });

/** fetchAsUser is fetch with the user's token. */
export function fetchAsUser(url, options = {}) {
  return fetch(url, { ...options, headers: { ...options.headers, Authorization: `Bearer ${token}` } });
}

export function simnode() {
  if (!process.env.SIMNODE) throw new Error("set SIMNODE to the program: go build ./cmd/simnode");
  return resolve(process.env.SIMNODE);
}

/** launch starts a browser whose tabs are signed in, as if each had opened the printed address before. */
export async function launch() {
  const browser = await launchSignedOut();
  const newPage = browser.newPage.bind(browser);
  browser.newPage = async (options) => {
    const page = await newPage(options);
    await page.addInitScript((token) => {
      if (location.protocol === "http:" && !sessionStorage.getItem("simnode-token")) sessionStorage.setItem("simnode-token", token);
    }, token);
    return page;
  };
  return browser;
}

export function launchSignedOut() {
  const onPath = process.env.PATH.split(delimiter).flatMap((dir) => ["chromium", "chromium-browser"].map((name) => join(dir, name)));
  const executablePath = process.env.CHROMIUM ?? onPath.find((path) => existsSync(path));
  if (!executablePath) throw new Error("Chromium is not on PATH: install it, or set CHROMIUM");
  return chromium.launch({ executablePath, args: ["--disable-gpu"] });
}

/** serve starts simnode with a view on a free port, in a directory of its own for what it writes. Its url is the printed address without the token. */
export async function serve(...args) {
  const cwd = mkdtempSync(join(tmpdir(), "simnode-web-"));
  const listen = ["view", "edit", "docs"].includes(args[0]) ? "--listen=127.0.0.1:0" : "--view=127.0.0.1:0";
  const child = spawn(simnode(), [...args, listen], { cwd, env: { ...process.env, TMPDIR: cwd }, stdio: ["ignore", "ignore", "pipe"] });
  const closed = once(child, "close").finally(() => rmSync(cwd, { recursive: true, force: true }));
  let printed = "";
  const address = await new Promise((found, failed) => {
    child.stderr.on("data", (text) => {
      const match = (printed += text).match(/(http:\/\/\S+)\s/);
      if (match) found(match[1]);
    });
    closed.then(() => failed(new Error(`simnode ended without an address:\n${printed}`)), failed);
  });
  const url = address.replace(/[#&]token=.*/, "");
  return { url, address, stop: () => (child.kill("SIGKILL"), closed) };
}

export function servePaused(scenario, ...args) {
  return serve("run", join(scenarios, scenario), "--paused", ...args);
}

/** edit starts the editor on a file with a text, or without a text on one that does not exist. files lie beside it, by name. */
export async function edit(text, files = {}) {
  const folder = mkdtempSync(join(tmpdir(), "simnode-web-"));
  const path = join(folder, "scenario.yaml");
  if (text !== undefined) writeFileSync(path, text);
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  const server = await serve("edit", path);
  const stop = () => server.stop().finally(() => rmSync(folder, { recursive: true, force: true }));
  return { url: new URL("#edit", server.url).href, path, read: () => readFileSync(path, "utf8"), stop };
}

/** photograph leaves a picture of a part of the page in each theme, if SCREENSHOTS names a directory. */
export async function photograph(page, name, selector = "aside") {
  for (const colorScheme of process.env.SCREENSHOTS ? ["dark", "light"] : []) {
    await page.emulateMedia({ colorScheme });
    await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
    await page.locator(selector).screenshot({ path: join(process.env.SCREENSHOTS, `${name}-${colorScheme}.png`) });
  }
}

/** weight is in bytes: that of all of dist, or without the scripts and styles that the map of a run does not load. */
export function weight(all = false) {
  const assets = fileURLToPath(new URL("../dist/assets", import.meta.url));
  const read = (name) => (existsSync(join(assets, name)) ? readFileSync(join(assets, name)) : gunzipSync(readFileSync(join(assets, `${name}.gz`))));
  const served = readdirSync(assets).map((name) => name.replace(/\.gz$/, ""));
  const names = new Set(["../index.html", "page.js", "page.css", ...served.filter((name) => all || !/\.(js|css)$/.test(name))]);
  for (const name of names) {
    for (const [, imported] of read(name).toString().matchAll(/\b(?:from|import)"\.\/([^"]+)"/g)) names.add(imported);
  }
  return [...names].reduce((total, name) => total + read(name).length, 0);
}

/** View is a browser tab with the page, and what a user does in it. */
export class View {
  /** errors are exceptions and complaints of the browser, such as those of the Content-Security-Policy. */
  errors = [];

  static async open(browser, url, options = {}) {
    const view = new View(await browser.newPage({ viewport: { width: 1280, height: 760 }, ...options }));
    await view.page.goto(url);
    return view;
  }

  constructor(page) {
    this.page = page;
    page.setDefaultTimeout(patience);
    page.on("pageerror", (error) => this.errors.push(error.message));
    page.on("console", (message) => {
      // The browser also logs every call that the server refuses, which the page tells in words.
      const missing = message.location().url.includes("/assets/") && message.text().includes("404");
      const refusal = message.text().startsWith("Failed to load resource") && !missing;
      if (message.type() === "error" && !refusal) this.errors.push(message.text());
    });
  }

  click(name) {
    return this.page.getByRole("button", { name, exact: true }).click();
  }

  tab(name) {
    return this.page.getByRole("tab", { name }).click();
  }

  async enter(label, text) {
    const field = this.page.getByRole("textbox", { name: label, exact: true });
    await field.fill(text);
    await field.press("Enter");
  }

  choose(name, label) {
    return this.page.getByRole("combobox", { name, exact: true }).selectOption({ label });
  }

  /** shows waits until the page has a phase, and a time if one is given. */
  shows(phase, time) {
    return this.page.waitForFunction(([phase, time]) => {
      const text = (selector) => document.querySelector(selector)?.textContent ?? "";
      return text('[aria-label="Phase"]').startsWith(phase) && (!time || text('[role="timer"]') === time);
    }, [phase, time]);
  }

  async goTo(time) {
    await this.enter("Go to", time);
    await this.shows("paused", time);
  }

  /** drawn waits until the map has its frame, and has painted some entity. */
  drawn() {
    return this.page.waitForFunction(() => {
      const canvas = document.querySelector('.map[aria-busy="false"] canvas:last-child');
      if (!canvas) return false;
      // Reading a copy leaves the browser's way of drawing the map as it is.
      const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext("2d");
      copy.drawImage(canvas, 0, 0);
      return copy.getImageData(0, 0, canvas.width, canvas.height).data.some((value) => value);
    }, undefined, { polling: 50 });
  }

  /** settled waits until the editor has saved its edits, and shows what the server makes of them. */
  settled() {
    return this.page.waitForFunction(() => document.querySelector('.editor[aria-busy="false"]'));
  }

  /** address waits until the page's address has some text, and returns it. */
  async address(part) {
    await this.page.waitForFunction((part) => location.hash.includes(part), part);
    return this.page.evaluate(() => location.href);
  }
}
