// The colours that the page shares with the report and the docs.

/** categories are those of Okabe and Ito, which can be told apart without colour vision. */
export const categories = ["#0072B2", "#E69F00", "#009E73", "#CC79A7", "#56B4E9", "#D55E00"];
export const grey = "#8A8F98";
/** colourNames are what a model calls the categories, and grey. */
export const colourNames = ["blue", "orange", "green", "pink", "sky", "red", "grey"];
export const alarm = "#D55E00";
export const font = "13px system-ui, sans-serif";

const viridisStops = ["#440154", "#472D7B", "#3B528B", "#2C728E", "#21918C", "#28AE80", "#5EC962", "#ADDC30", "#FDE725"];

const cyclicStops = ["#0072B2", "#7B5EA7", "#CC79A7", "#D55E00", "#E69F00", "#9AB03A", "#009E73", "#35B0D0"];

export function channels(colour: string): number[] {
  return [1, 3, 5].map((i) => parseInt(colour.slice(i, i + 2), 16));
}

/** viridis is the colour of a quantity from 0 to 1, without the end that would be lost against the background. */
export function viridis(quantity: number, dark: boolean): string {
  const at = (dark ? 0.2 + 0.8 * quantity : 0.93 * quantity) * (viridisStops.length - 1);
  const i = Math.min(Math.floor(at), viridisStops.length - 2);
  return mix(viridisStops[i], viridisStops[i + 1], at - i);
}

/** cyclic is the colour of a share of a full turn, from 0 to below 1. It is picture.Angle. */
export function cyclic(share: number): string {
  const at = share * cyclicStops.length;
  return mix(cyclicStops[Math.floor(at)], cyclicStops[Math.ceil(at) % cyclicStops.length], at % 1);
}

/** mix returns the colour that lies a share of the way from one to another. */
export function mix(one: string, another: string, share: number): string {
  const to = channels(another);
  return "#" + channels(one).map((v, c) => Math.round(v + (to[c] - v) * share).toString(16).padStart(2, "0")).join("");
}

/** Theme has the colours of what is drawn on a canvas; page.css has the others. */
export interface Theme { dark: boolean; text: string; muted: string; outside: string; inside: string; coast: string; grid: string; edge: string }

export function theme(dark: boolean): Theme {
  return dark
    ? { dark, text: "#E6E8EB", muted: "#A0A7B1", outside: "#101317", inside: "#1D2229", coast: "#414A56", grid: "#2A3038", edge: "#101317" }
    : { dark, text: "#1C2128", muted: "#59616C", outside: "#E9EEF3", inside: "#FFFFFF", coast: "#BCC5CF", grid: "#EBEEF1", edge: "#1C212899" };
}
