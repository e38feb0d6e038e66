// The state of the page, as the part of its address after "#".
import { clamp } from "./format";
import type { Look } from "./map/projection";

export const tabs = ["inspect", "closest", "plots", "breakpoints", "performance", "events", "results", "federates"] as const;
export const layers = ["regions", "trails", "rings", "links"] as const;
export type Tab = (typeof tabs)[number];
export type Layer = (typeof layers)[number];

/** mostSelected keeps the address short enough to share. */
export const mostSelected = 200;

const inquiryKeys = ["why", "show", "text", "kind", "event", "logged", "own", "from"] as const;

/** Inquiry is empty where nothing is chosen. why is "time,done"; a pending event adds ",stamp,entity,due,name". */
export type Inquiry = Record<(typeof inquiryKeys)[number], string>;

/** Angle is how the map is seen in three dimensions. The tilt is in degrees from straight down, and an exaggeration of 0 fits the heights. */
export interface Angle { tilt: number; heading: number; exaggeration: number }
export const mostTilt = 85;

export interface Address {
  run: string;
  /** time and done say where a paused run stands. */
  time: string;
  done: number;
  /** Without a look, the map fits the entities. */
  look?: Look;
  /** Without an angle, the map is flat. */
  angle?: Angle;
  selected: string[];
  /** road is "x,y" of a place on the chosen road. */
  road: string;
  follow: string;
  /** colour and size are an attribute, "style" or "kind". */
  colour: string;
  size: string;
  /** flipped are the kinds that are shown although their style hides them, or the reverse. */
  flipped: string[];
  layers: Layer[];
  /** where are the conditions that the entities on the map meet, such as "speed>5". */
  where: string[];
  tab: Tab;
  /** pairs is the kind whose closest pairs are listed. */
  pairs: string;
  /** inSpace measures them with their heights, and not over the ground. */
  inSpace: boolean;
  /** plots are the series plotted beside the model's own plots; without them the page chooses. */
  plots?: string[];
  compare: string[];
  inquiry: Inquiry;
  theme: "" | "light" | "dark";
  /** editor is "edit" while the editor is shown, and "editor" in a view that leads back to it. */
  editor?: "edit" | "editor";
  /** overview is set while the cluster is shown, and names the chosen job if there is one. */
  overview?: string;
}

export function parseAddress(hash: string): Address {
  const p = new URLSearchParams(hash.replace(/^#/, ""));
  const text = (key: string) => p.get(key) ?? "";
  const list = (key: string) => [...new Set(p.getAll(key).filter(Boolean))];
  const isID = (id: string) => /^\d{1,20}$/.test(id);
  const [x, y, span, z] = text("look").split(",").map(Number);
  const [tilt, heading = 0, exaggeration = 0] = text("3d").split(",").map((v) => (Math.abs(Number(v)) < 1e6 ? Number(v) : 0));
  return {
    run: text("run"),
    time: text("time"),
    done: /^\d{1,9}$/.test(text("done")) ? Number(text("done")) : 0,
    look: [x, y, span].every((v) => Math.abs(v) < 1e15) && span > 1e-9 ? { x, y, span, ...(Math.abs(z) < 1e15 && { z }) } : undefined,
    angle: p.has("3d") ? { tilt: clamp(tilt, 0, mostTilt), heading, exaggeration: exaggeration && clamp(exaggeration, 1, 100) } : undefined,
    selected: [...new Set(text("select").split(",").filter(isID))].slice(0, mostSelected),
    road: text("road"),
    follow: isID(text("follow")) ? text("follow") : "",
    colour: text("colour") || "style",
    size: text("size") || "style",
    flipped: list("flip"),
    where: list("where").slice(0, 20),
    layers: layers.filter((layer) => text("layers").split(",").includes(layer)),
    tab: tabs.find((tab) => tab === text("tab")) ?? "inspect",
    pairs: text("pairs"),
    inSpace: text("in") === "space",
    plots: p.has("plot") ? list("plot") : undefined,
    compare: list("compare"),
    inquiry: Object.fromEntries(inquiryKeys.map((key) => [key, text(key)])) as Inquiry,
    theme: (["light", "dark"] as const).find((theme) => theme === text("theme")) ?? "",
    editor: (["edit", "editor"] as const).find((word) => p.has(word)),
    ...(p.has("overview") && { overview: text("overview") }),
  };
}

/** formatAddress leaves out what is as parseAddress would assume. */
export function formatAddress(a: Address): string {
  const p = new URLSearchParams();
  const put = (key: string, value: string, usual = "") => value !== usual && p.append(key, value);
  put("overview", a.overview ?? "");
  put("run", a.run);
  put("time", a.time);
  put("done", String(a.done), "0");
  put("look", a.look ? formatLook(a.look) : "");
  put("3d", a.angle ? [a.angle.tilt, a.angle.heading, a.angle.exaggeration].map((v) => Number(v.toFixed(1))).join(",") : "");
  put("select", a.selected.join(","));
  put("road", a.road);
  put("follow", a.follow);
  put("colour", a.colour, "style");
  put("size", a.size, "style");
  for (const kind of a.flipped) put("flip", kind);
  put("layers", a.layers.join(","));
  for (const condition of a.where) put("where", condition);
  put("tab", a.tab, "inspect");
  put("pairs", a.pairs);
  put("in", a.inSpace ? "space" : "");
  for (const name of a.plots?.length === 0 ? [""] : (a.plots ?? [])) p.append("plot", name);
  for (const run of a.compare) put("compare", run);
  for (const [key, value] of Object.entries(a.inquiry)) put(key, value);
  put("theme", a.theme);
  return "#" + [a.editor, a.overview === "" && "overview", p.toString().replaceAll("%2C", ",")].filter(Boolean).join("&");
}

/** formatLook keeps the digits that make a difference on a screen. */
function formatLook({ x, y, span, z }: Look): string {
  const decimals = Math.max(0, 4 - Math.floor(Math.log10(span)));
  return [x, y, span, ...(z ? [z] : [])].map((v) => Number(v.toFixed(decimals))).join(",");
}

/** toggled returns list with item added or taken away. */
export function toggled<T>(list: T[], item: T): T[] {
  return list.includes(item) ? list.filter((other) => other !== item) : [...list, item];
}
