// From attributes to colours and sizes.
import type { Category, Kind, Named } from "../answers";
import { categories, colourNames, cyclic, grey, mix, theme, viridis } from "../colours";
import type { Frame } from "./frame";
import { type Meaning, meaningOf, noMeaning, plain, shareOfTurn, valueText } from "./meaning";

/** A palette has so many shades of viridis, then the categories, then grey, then as many pale shades, then the hues of angles, full and pale. */
export const shades = 64;
const noValue = shades + categories.length;
const firstPale = noValue + 1;
const hues = 48;
const firstHue = firstPale + shades;
const paletteSize = firstHue + 2 * hues;

/** evenShades span viridis. */
export const evenShades = Array.from({ length: 10 }, (_, i) => 7 * i);

export function palette(dark: boolean): string[] {
  const full = Array.from({ length: shades }, (_, i) => viridis(i / (shades - 1), dark));
  const round = Array.from({ length: hues }, (_, i) => cyclic(i / hues));
  const pale = (colour: string) => mix(colour, theme(dark).inside, 0.68);
  return [...full, ...categories, grey, ...full.map(pale), ...round, ...round.map(pale)];
}

/** Scale is the range of an attribute. It only grows, so that a colour keeps its meaning from frame to frame. */
export class Scale {
  least = Infinity;
  most = -Infinity;
  private whole: boolean;
  /** examples has an entity for each category that has been seen, from which the legend learns its name. */
  readonly examples: string[] = [];
  /** named are the categories that the model has given to a field or an attribute. */
  named: Category[] = [];
  /** pale is set for a field that lies behind entities, which must stand out from it. */
  pale = false;
  /** ofTexts is set if the values stand for texts, which become categories as they appear. */
  ofTexts = false;
  /** ofAgentKinds is set if the values are the kinds of the agents of one swarm. */
  ofAgentKinds = false;

  /** A continuous scale has no categories, even if all its values are whole numbers. */
  constructor(readonly attribute: string, public meaning: Meaning = noMeaning, continuous = false) {
    this.whole = !continuous;
  }

  get empty(): boolean {
    return this.least > this.most;
  }

  /** categorical is true of flags, sides, states and the like. What has a unit is a quantity. */
  get categorical(): boolean {
    return !this.pale && !this.meaning.unit && this.whole && this.least >= 0 && this.most < categories.length;
  }

  /** logarithmic is true of counts that span many powers of ten. */
  get logarithmic(): boolean {
    return !this.meaning.turn && this.whole && this.least >= 0 && this.most > 1e5 && this.most > 1e3 * this.least;
  }

  add(value: number): void {
    if (!Number.isFinite(value)) return;
    if (value < this.least) this.least = value;
    if (value > this.most) this.most = value;
    this.whole &&= Number.isInteger(value);
  }

  /** share places a value between 0 and 1. */
  private share(value: number): number {
    if (this.least === this.most) return 0.5;
    return (value - this.least) / (this.most - this.least);
  }

  /** sizeFactor lets area grow with the value. */
  sizeFactor(value: number): number {
    const zero = Math.min(0, this.least);
    return this.least === this.most ? 1 : Math.sqrt(0.5 + (5 * (value - zero)) / (this.most - zero));
  }

  /** nameOf returns what the model calls a value, if it is one of its categories. */
  nameOf(value: number): string | undefined {
    const unnamed = this.ofTexts ? "(other)" : this.named.length && !value ? "(none)" : undefined;
    return this.named.find((c) => Math.fround(c.value) === value)?.name ?? unnamed;
  }

  /** textOf writes a value as the legend does. */
  textOf(value: number): string {
    return this.nameOf(value) ?? valueText(value, this.meaning);
  }

  /** addTexts gives new texts the colours that are left, and then grey. */
  addTexts(texts: Record<string, string>): void {
    for (const [key, text] of Object.entries(texts)) {
      if (this.named.length >= 1000 || this.named.some(({ value }) => value === Number(key))) continue;
      const colour = (text && colourNames.find((name) => this.named.every((c) => c.colour !== name))) || "grey";
      this.named = [...this.named, { value: Number(key), name: text || "(none)", colour }];
    }
  }

  paletteIndex(value: number): number {
    if (!Number.isFinite(value)) return noValue;
    if (this.named.length) return shades + colourNames.indexOf(this.named.find((c) => Math.fround(c.value) === value)?.colour ?? "grey");
    if (this.meaning.turn) return this.firstShade + (Math.round(shareOfTurn(value, this.meaning.turn) * hues) % hues);
    if (this.categorical) return shades + value;
    const share = this.logarithmic ? Math.log1p(value - this.least) / Math.log1p(this.most - this.least) : this.share(value);
    return this.firstShade + Math.round(share * (shades - 1));
  }

  /** stops are palette indices, evenly spaced from one end of the scale to the other. */
  get stops(): number[] {
    const steps = this.meaning.turn ? Array.from({ length: 9 }, (_, i) => ((i * hues) / 8) % hues) : evenShades;
    return steps.map((step) => this.firstShade + step);
  }

  private get firstShade(): number {
    if (this.meaning.turn) return firstHue + (this.pale ? hues : 0);
    return this.pale ? firstPale : 0;
  }
}

/** Styling has the colour and size of each entity of the last frame. */
export class Styling {
  /** colourScales and sizeScales are by kind; kinds that show the same attribute in the same unit share a scale. */
  readonly colourScales: (Scale | undefined)[];
  readonly sizeScales: (Scale | undefined)[];
  /** kindColours are the palette indices of the kinds that show no attribute. */
  kindColours: number[] = [];
  /** ranks number the kinds for their shapes and colours, the hidden ones and fields last. */
  readonly ranks: number[];
  /** colours are palette indices, and sizes are factors. */
  colours = new Uint8Array();
  sizes = new Float32Array();
  /** inks has a flag for each kind and palette index that occur together in the last frame. */
  private inks = new Uint8Array();

  constructor(private readonly kinds: Kind[], readonly colour: string, readonly size: string, named: Named[]) {
    const ranked = kinds.toSorted((a, b) => Number(a.hidden || a.tiles) - Number(b.hidden || b.tiles));
    this.ranks = kinds.map((kind) => ranked.indexOf(kind));
    this.colourScales = scales(kinds, colour, (kind) => kind.colour, named).map((scale, k) => fieldScale(kinds[k]) ?? scale);
    this.sizeScales = scales(kinds, size, (kind) => kind.size);
  }

  take(frame: Frame): void {
    const { count, kind, colour, size } = frame;
    const { colourScales, sizeScales } = this;
    for (const scale of new Set(colourScales)) if (scale?.ofTexts) scale.addTexts(frame.header.texts ?? {});
    for (let i = 0; i < count; i++) {
      colourScales[kind[i]]?.add(colour[i]);
      sizeScales[kind[i]]?.add(size[i]);
    }
    const anyEntity = kind.some((k) => !this.kinds[k].field);
    for (const [k, scale] of colourScales.entries()) if (scale && this.kinds[k].field) scale.pale = anyEntity;
    // Beside an attribute, the colour of a kind would be read as a value.
    const byAttribute = colourScales.some((scale) => scale && !scale.empty && !scale.pale);
    this.kindColours = this.ranks.map((rank) => (byAttribute ? noValue : shades + (rank % categories.length)));
    const [colours, sizes] = [new Uint8Array(count), new Float32Array(count)];
    const inks = new Uint8Array(this.kinds.length * paletteSize);
    const noted = new Uint32Array(colourScales.length * categories.length);
    for (let i = 0; i < count; i++) {
      const byColour = colourScales[kind[i]];
      const bySize = sizeScales[kind[i]];
      colours[i] = byColour ? byColour.paletteIndex(colour[i]) : this.kindColours[kind[i]];
      inks[kind[i] * paletteSize + colours[i]] = 1;
      sizes[i] = bySize && Number.isFinite(size[i]) ? bySize.sizeFactor(size[i]) : 1;
      const category = colours[i] - shades;
      if (byColour && category >= 0 && colours[i] < noValue && !noted[kind[i] * categories.length + category]++) {
        byColour.examples[category] = frame.id(i);
      }
    }
    [this.colours, this.sizes] = [colours, sizes];
    this.inks = inks;
  }

  /** inksOf returns the palette indices that a kind has in the last frame, or would have if it shows no attribute. */
  inksOf(kind: number): number[] {
    if (!this.colourScales[kind]) return [this.kindColours[kind] ?? noValue];
    return [...this.inks.subarray(kind * paletteSize, (kind + 1) * paletteSize).entries()].filter(([, used]) => used).map(([ink]) => ink);
  }

  /** categoryColour is that of an entity of the frame, if it stands for a category that has a name, such as its side. */
  categoryColour(frame: Frame, index: number): string | undefined {
    return this.colourScales[frame.kind[index]]?.named.length ? categories[this.colours[index] - shades] : undefined;
  }
}

/** fieldScale is that of a field's values, which are shown whatever attribute has been chosen. */
function fieldScale(kind: Kind): Scale | undefined {
  return kind.field && Object.assign(new Scale(kind.name, meaningOf(kind, "value")), { named: kind.field.categories });
}

/** isEntity is false of the kinds that only the engine needs, and of fields. Their attributes are not offered. */
export const isEntity = (kind: Kind): boolean => !kind.tiles && !kind.internal;

/** isListed says whether the legend and the list of kinds have a kind. */
export const isListed = (kind: Kind): boolean => isEntity(kind) || !!kind.field;

/** attributesOf lists the numbers and texts of kinds, those of parts last. A recording has no regions. */
export function attributesOf(kinds: Kind[], recording = false): string[] {
  const all = new Set(kinds.flatMap((kind) => [...(kind.texts ?? []), ...kind.attributes]));
  if (recording) all.delete("region");
  return [...all].sort((a, b) => Number(a.includes(".")) - Number(b.includes(".")));
}

/** scales gives colours if it has the named attributes, and otherwise sizes. */
function scales(kinds: Kind[], choice: string, styled: (kind: Kind) => string, named?: Named[]): (Scale | undefined)[] {
  let agentKinds = 0;
  const byName = new Map<string, Scale>();
  return kinds.map((kind) => {
    const name = choice === "style" ? styled(kind) : choice !== "kind" && attributesOf([kind]).find((a) => a === choice);
    if (named && kind.agent_kinds && (name || choice) === "kind" && !named.some((n) => n.attribute === "kind")) {
      const categories = kind.agent_kinds.map((name, value) => ({ value, name, colour: colourNames[agentKinds++ % (colourNames.length - 1)] }));
      return Object.assign(new Scale("kind"), { named: categories, ofAgentKinds: true });
    }
    if (!name || !isEntity(kind)) return undefined;
    const { attribute = name, categories = [] } = named?.find((n) => plain(n.attribute) === plain(name)) ?? {};
    const meaning = meaningOf(kind, name);
    const key = JSON.stringify([attribute, categories.length ? "" : meaning.unit]);
    const scale = byName.get(key) ?? Object.assign(new Scale(attribute, meaning), { named: categories, ofTexts: !!kind.texts?.includes(name) });
    byName.set(key, scale);
    // What is true of only one kind would mislead about the others.
    if (scale.meaning.doc !== meaning.doc) scale.meaning = { ...meaning, doc: "" };
    return scale;
  });
}
