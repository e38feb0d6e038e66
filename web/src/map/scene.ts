import { type Address, mostTilt } from "../address";
import type { Box, Brief, Terrain } from "../answers";
import { query } from "../client";
import { type Theme, theme } from "../colours";
import { Feed } from "../feed";
import { clamp, formatNumber, nameOf } from "../format";
import { sum } from "../meter";
import type { Run } from "../run";
import type { Camera } from "../solid/camera";
import type { Solid } from "../solid/solid";
import { Relief } from "../solid/terrain";
import { Backdrop, resize } from "./backdrop";
import { Base, baseFlipName } from "./base";
import { fitBeside, uncovered } from "./beside";
import { Clock } from "./clock";
import { Density, Dots } from "./dots";
import { Earth } from "./earth";
import { EdgeLayer, flipName } from "./edges";
import { grown, widened, withTrack } from "./extent";
import { Figures, mostSelected } from "./figures";
import { filtered, Frame } from "./frame";
import { drawGround } from "./ground";
import { Labels } from "./labels";
import { drawLinks, drawRegions, drawRing, drawSelected, type Marked } from "./marks";
import { fit, type Look, nearest, type Place, Projection } from "./projection";
import { ChosenRoad, hitsEdge } from "./road";
import { Styling } from "./styling";
import { Tracks } from "./tracks";
import { Trails } from "./trails";

/** With more entities, edges and cells than this, only those in sight are asked for. */
const many = 20000;
const legendWidth = 230;
const usualAngle = { tilt: 55, heading: 0, exaggeration: 0 };
const flatBecause = {
  unloaded: "The 3D view could not be loaded. Reload the page when the server is available.",
  refused: "The 3D view needs WebGL 2, which this browser does not support. Switch on graphics acceleration in its settings. "
    + "Without a graphics card, use Firefox, or start Chrome with --enable-unsafe-swiftshader.",
  lost: "This page has lost its WebGL context. Press 3D to try again.",
};

const wall = () => performance.now() / 1000;

/** Scene asks for frames and draws the map, on canvases for the ground, for edges and for all that moves. */
export class Scene {
  readonly ground = new Backdrop();
  readonly canvas = document.createElement("canvas");
  readonly feed: Feed<Frame>;
  readonly base: Base;
  readonly edges: EdgeLayer;
  readonly figures: Figures;
  readonly tracks: Tracks;
  readonly road: ChosenRoad;
  readonly trails = new Trails();
  /** solid is there while the map has three dimensions. */
  solid?: Solid;
  frame?: Frame;
  density?: Density;
  styling: Styling;
  /** moving says, by kind, whether any of it has been seen to move. */
  readonly moving: boolean[] = [];
  /** standing says, by kind, whether any of it has been seen to stand still. */
  readonly standing: boolean[] = [];
  /** legendWidth is the part of the map that the open legend covers, which long names widen. */
  legendWidth = legendWidth;
  legendOpen = innerWidth > 860;

  private width = 1;
  private height = 1;
  private earth?: Earth;
  private earthAsked = false;
  private extent?: Box;
  /** uncovering is set from when the user fits the map until a frame has all entities. */
  private uncovering = false;
  /** followed is where following has led, instead of the look of the address. */
  private followed?: { x: number; y: number; z: number; instead?: Look };
  private ahead = 0;
  private readonly clock = new Clock();
  private readonly flatDots: Dots;
  private solidAsked = false;
  private readonly labels: Labels;
  private readonly terrain: Feed<Relief>;
  private drawing = 0;
  /** box is the part of the space that is asked for. It follows the look once that has been steady for a moment. */
  private box = "";
  private boxTimer?: number;
  private boxAnswered = true;
  private figuresCrowded = false;
  private readonly unlisten: () => void;

  constructor(readonly run: Run) {
    const { about, page } = run;
    this.base = new Base(run);
    const earth = about.space.kind === "earth";
    this.terrain = new Feed(async (call, signal) => new Relief(await run.get<Terrain>(call, signal), earth), () => page.changed(), () => 0);
    if (about.terrain) this.terrain.want("terrain", "");
    this.flatDots = new Dots(about.kinds);
    this.edges = new EdgeLayer(about.networks);
    this.figures = new Figures(run, () => (this.widen(), page.changed()));
    this.tracks = new Tracks(run);
    this.road = new ChosenRoad(run);
    this.labels = new Labels(run);
    this.styling = new Styling(about.kinds, page.address.colour, page.address.size, about.named);
    const get = async (call: string, signal: AbortSignal) => new Frame(await (await run.send(call, signal)).arrayBuffer());
    this.feed = new Feed(get, () => this.take(), () => (run.still ? 0 : 100 + (this.frame?.count ?? 0) / 500 + (this.frame?.edgeCount ?? 0) / 50));
    this.unlisten = page.listen(() => this.update());
    run.reveal = (entities, zoom) => this.reveal(entities, zoom);
    this.update();
  }

  /** canvases are in the order in which they are stacked. */
  get canvases(): HTMLCanvasElement[] {
    return this.run.about.networks.length ? [this.ground.canvas, this.edges.backdrop.canvas, this.canvas] : [this.ground.canvas, this.canvas];
  }

  get dots(): Dots {
    return this.solid?.dots ?? this.flatDots;
  }

  get relief(): Relief | undefined {
    return this.terrain.answer;
  }

  get reliefShown(): boolean {
    return !this.run.page.address.flipped.includes(baseFlipName("terrain"));
  }

  close(): void {
    this.closeSolid();
    this.unlisten();
    this.feed.stop();
    this.terrain.stop();
    this.tracks.feed.stop();
    this.road.feed.stop();
    this.labels.close();
    for (const part of [this.figures, this.base, this.ground, this.edges.backdrop]) part.close();
    cancelAnimationFrame(this.drawing);
    clearTimeout(this.boxTimer);
  }

  resize(width: number, height: number): void {
    [this.width, this.height] = [Math.max(1, width), Math.max(1, height)];
    for (const canvas of this.canvases) resize(canvas, this.width, this.height);
    this.ground.invalidate();
    this.edges.backdrop.invalidate();
    this.draw();
    this.run.page.changed();
  }

  get projection(): Projection {
    const { about: { space }, page: { address } } = this.run;
    const look = address.look ?? this.fitted();
    const at = address.follow ? this.locate(address.follow) : undefined;
    if (at) {
      const [x, y] = space.kind === "earth" ? at : new Projection(space, look, 1, 1).wrap(at[0], at[1]);
      this.followed = { x, y, z: at[2], instead: address.look };
    }
    const { x, y, z } = this.followed && this.followed.instead === address.look ? this.followed : look;
    return new Projection(space, { x, y, span: look.span, ...(this.solid && { z }) }, this.width, this.height, this.covered);
  }

  get camera(): Camera | undefined {
    return this.solid?.camera(this.projection, this.run.page.address.angle ?? usualAngle);
  }

  /** fitted keeps clear of the legend. */
  private fitted(): Look {
    const { space, roads } = this.run.about;
    const box = roads ?? this.extent ?? space.bounds;
    return this.solid?.fitted(box, this.width, this.height) ?? fitBeside(space, box, this.width, this.height, this.covered);
  }

  get covered(): number {
    return this.legendOpen && this.width > this.legendWidth + 120 ? this.legendWidth : 0;
  }

  /** filteredOut is for a selected entity. The server names only the first that it has left out. */
  filteredOut(id: string): boolean {
    const hidden = this.frame?.header.filtered?.hidden;
    return !!hidden && (hidden.includes(id) || (this.run.page.address.selected.indexOf(id) >= mostSelected && this.frame!.indexOf(id) < 0));
  }

  shown(kind: number): boolean {
    const { name, hidden } = this.run.about.kinds[kind];
    return hidden === this.run.page.address.flipped.includes(name);
  }

  /** networksShown is by network. */
  get networksShown(): boolean[] {
    return this.run.about.networks.map((network) => !this.run.page.address.flipped.includes(flipName(network)));
  }

  /** roadsShown says whether a network with a load is switched on, which is worth a map without any entity. */
  get roadsShown(): boolean {
    return this.networksShown.some((shown, n) => shown && this.run.about.networks[n].max > 0);
  }

  /** pan ends following, and zoom does not. */
  pan(right: number, down: number): void {
    this.run.page.set({ ...this.moved(right, down), follow: "" });
  }

  zoom(factor: number, left?: number, top?: number): void {
    // An entity that is followed stays in the middle, whatever the pointer is on.
    this.run.page.set(this.solid && this.run.page.address.follow ? this.moved(0, 0, factor) : this.moved(0, 0, factor, left, top));
  }

  private moved(...by: Parameters<Projection["moved"]>): Partial<Address> {
    const [look, heading] = this.camera?.moved(...by) ?? [this.projection.moved(...by), 0];
    const { angle } = this.run.page.address;
    return { look, angle: angle && this.solid ? { ...angle, heading } : angle };
  }

  /** turn takes degrees, clockwise and towards the horizon. */
  turn(right: number, up: number): void {
    const { page, page: { address: { angle } } } = this.run;
    if (angle) page.set({ angle: { ...angle, heading: nearest(angle.heading + right, 360), tilt: clamp(angle.tilt + up, 0, mostTilt) } });
  }

  /** faceNorth also restores the usual tilt, and looks at the ground again. */
  faceNorth(): void {
    const { page, page: { address: { angle, look } } } = this.run;
    if (angle) page.set({ angle: { ...usualAngle, exaggeration: angle.exaggeration }, look: look && { ...look, z: undefined } });
  }

  toggleSolid(): void {
    this.run.page.set({ angle: this.run.page.address.angle ? undefined : usualAngle });
  }

  private stayFlat(because: string): void {
    this.run.refused = because;
    this.run.page.set({ angle: undefined });
  }

  /** openSolid loads three.js, which is larger than all the rest of the page. */
  private async openSolid(): Promise<void> {
    this.solidAsked = true;
    const loaded = await import("../solid/solid").catch(() => undefined);
    if (!this.solidAsked || this.solid) return;
    if (!loaded) return this.stayFlat(flatBecause.unloaded);
    try {
      this.solid = new loaded.Solid(this, () => this.stayFlat(flatBecause.lost));
    } catch {
      return this.stayFlat(flatBecause.refused);
    }
    if (this.frame) this.solid.take(this.frame);
    this.place();
    this.run.page.changed();
  }

  private closeSolid(): void {
    this.solid?.close();
    [this.solid, this.solidAsked] = [undefined, false];
  }

  fit(): void {
    this.followed = undefined;
    this.extent = undefined;
    this.uncovering = true;
    this.widen();
    this.run.page.set({ look: undefined, follow: "" });
  }

  private widen(): void {
    if (this.frame && !this.box) this.extent = widened(this.extent, this.frame, this.run.about, this.figures.box);
    const { space } = this.run.about;
    if (!this.uncovering || !this.frame || !this.extent) return;
    for (const id of this.run.page.address.selected) this.extent = withTrack(this.extent, this.tracks.of(id)?.points ?? [], space.kind);
    if (space.kind === "earth") this.extent = uncovered(space, this.extent, this.frame, this.width, this.height, this.covered);
    this.uncovering = false;
  }

  /** at returns the index in the frame of the entity at a point, or -1. */
  at(left: number, top: number, reach = 14): number {
    const p = this.projection;
    const cells = this.run.about.kinds.map((kind) => (kind.field || this.solid ? 0 : 0.7 * p.pixels(kind.side_m, p.look.y)[1]));
    return this.frame ? this.dots.nearest(this.frame, left, top, Math.max(reach, ...cells)) : -1;
  }

  /** roadAt returns Address.road for a point of the flat map, or "" if no road with details is there. */
  roadAt(left: number, top: number): string {
    const { projection: p, networksShown: shown, run: { about } } = this;
    const hit = !this.solid && this.frame?.edges.some((edges, n) => shown[n] && about.networks[n].details && hitsEdge(edges, p, [left, top]));
    return hit ? p.wrap(...p.unproject(left, top)).map((v) => Number(v.toFixed(7))).join(",") : "";
  }

  /** cellAt returns the name of the uppermost field that is drawn at a point, and its value there. */
  cellAt(left: number, top: number): [string, string] | undefined {
    const { frame } = this;
    const i = frame ? this.dots.cellAt(frame, left, top) : -1;
    if (!frame || i < 0) return undefined;
    const { name } = this.run.about.kinds[frame.kind[i]];
    return [name, this.styling.colourScales[frame.kind[i]]?.textOf(frame.colour[i]) ?? formatNumber(frame.colour[i])];
  }

  within([x0, y0, x1, y1]: Box): number[] {
    const { left, top, visible } = this.dots;
    const isEntity = (i: number) => !this.run.about.kinds[this.frame?.kind[i] ?? 0].field;
    return [...visible.filter((i) => isEntity(i) && left[i] >= x0 && left[i] <= x1 && top[i] >= y0 && top[i] <= y1)];
  }

  private reveal(entities: Brief[], zoom: boolean): void {
    const { run, projection: p } = this;
    run.remember(...entities);
    const points = entities.map(({ position }) => this.point(position, p));
    if (!zoom && points.every((at) => at && p.shows(...at, -10))) return run.page.changed();
    const [x, y] = entities[0].position;
    const xs = entities.map(({ position }) => x + nearest(position[0] - x, p.periodX));
    const ys = entities.map(({ position }) => y + nearest(position[1] - y, p.periodY));
    const box: Box = [Math.min(...xs), Math.min(...ys), Math.max(...xs), Math.max(...ys)];
    const range = p.pixels(run.about.kinds.find((kind) => kind.name === entities[0].kind)?.ring_m ?? 0, y)[1] / p.ky;
    // Their rings are shown too, if that leaves them apart.
    const apart = Math.max(box[2] - box[0], box[3] - box[1]);
    const margin = clamp(1.3 * range, 2 * apart, 6 * apart) || range || p.look.span / 8;
    const look: Look = fit(p.space, grown(box, margin), p.width, p.height);
    if (this.solid) {
      const zs = entities.map(({ position }) => position[2]);
      look.z = (Math.min(...zs) + Math.max(...zs)) / 2;
      look.span = Math.max(look.span, (2 * p.pixels(Math.max(...zs) - Math.min(...zs), y)[1]) / p.ky);
    }
    run.page.set({ look: zoom ? look : { ...look, span: p.look.span }, follow: "" });
  }

  /** point returns where a place is on the screen, unless it is hidden. */
  private point([x, y, z]: Place, p: Projection): [number, number] | undefined {
    return this.solid ? this.solid.dots.camera.point(...p.wrap(x, y), z) : p.point(x, y);
  }

  private locate(id: string): Place | undefined {
    const i = this.frame?.indexOf(id) ?? -1;
    if (i >= 0) return this.frame!.place(i, this.ahead);
    // If the frame would have had it, it is gone.
    const known = this.run.known.get(id);
    const k = this.run.about.kinds.findIndex((kind) => kind.name === known?.kind);
    const leftOut = k >= 0 && (!this.shown(k) || this.box || this.frame?.density.length || this.run.about.kinds[k].side_m);
    return known && leftOut && !this.filteredOut(id) ? known.position : undefined;
  }

  private update(): void {
    const { run } = this;
    const { colour, size, layers, follow, where, selected, angle } = run.page.address;
    const deep = angle && run.about.space.kind !== "none";
    if (!deep) this.closeSolid();
    else if (!this.solidAsked) void this.openSolid();
    if (this.followed && !(follow && this.locate(follow))) return this.stay();
    const kinds = run.about.kinds.filter((_, k) => this.shown(k)).map((kind) => kind.name);
    this.moveBox();
    this.tracks.want();
    this.road.want();
    this.labels.want(this.frame, (k) => this.shown(k));
    const call = query("frame", {
      kinds: kinds.length < run.about.kinds.length ? kinds.join(",") : "",
      colour: colour === "kind" ? "" : colour,
      size: size === "kind" ? "" : size,
      links: layers.includes("links") ? 1 : "",
      edges: this.networksShown.includes(true) ? 1 : "",
      box: this.box,
      heights: deep ? 1 : "",
      select: where.length ? selected.slice(0, mostSelected).join(",") : "",
      ...this.figures.question,
    });
    // While the run goes on, every frame that arrives makes the next one wanted.
    this.feed.want(kinds.length ? filtered(call, where) : this.roadsShown ? `${call}&kinds=` : undefined, run.version + (run.still ? "" : wall()));
    this.drawing ||= requestAnimationFrame(() => this.animate());
  }

  /** stay puts the place to which following has led into the address. */
  private stay(): void {
    const { page } = this.run;
    const look = this.followed?.instead === page.address.look ? this.projection.look : page.address.look;
    this.followed = undefined;
    page.set({ look });
  }

  private moveBox(): void {
    const wanted = () => {
      const { networks, kinds } = this.run.about;
      const others = sum([...networks.map((network) => network.edges), ...kinds.map((kind) => kind.field?.cells ?? 0)]);
      const counts = this.frame?.header.kinds ?? [];
      // Figures that are too many for the whole map may be few enough in sight.
      this.figuresCrowded ||= !!this.frame?.header.figures?.too_many;
      const crowded = this.run.page.address.look && (sum(counts) + others > many || this.figuresCrowded);
      const box = crowded ? (this.camera ?? this.projection).box() : undefined;
      return box?.map((v) => v.toPrecision(9)).join(",") ?? "";
    };
    if (wanted() === this.box) return;
    // Another box aborts the frame under way, so one that glides along waits for it.
    this.boxTimer ??= setTimeout(() => {
      this.boxTimer = undefined;
      if (!this.run.page.address.follow || this.boxAnswered) [this.box, this.boxAnswered] = [wanted(), false];
      this.update();
    }, 200);
  }

  private take(): void {
    const { run, feed: { answer: frame } } = this;
    const { colour, size } = run.page.address;
    this.boxAnswered = true;
    if (frame && frame !== this.frame) {
      // At time 0 no start event has run, so its values would stretch the scales for good.
      const started = this.frame?.header.time.s === 0 && frame.header.time.s > 0;
      if (started || colour !== this.styling.colour || size !== this.styling.size) this.styling = new Styling(run.about.kinds, colour, size, run.about.named);
      if (started) this.edges.resetScales();
      if (started) this.standing.length = 0;
      const jumped = run.state.phase === "moving" || frame.header.heights !== this.frame?.header.heights;
      this.frame = frame;
      this.edges.take(frame);
      this.figures.take(frame);
      this.solid?.take(frame);
      this.styling.take(frame);
      this.density = frame.density.length ? new Density(frame, run.page.dark) : undefined;
      this.clock.arrived(frame.header.time.s, wall());
      this.trails.take(frame, wall(), jumped);
      this.widen();
      for (let i = 0; i < Math.min(frame.count, many); i++) (frame.moves(i) ? this.moving : this.standing)[frame.kind[i]] = true;
      this.place();
    }
    run.page.changed();
  }

  private animate(): void {
    const gliding = this.run.state.phase === "running" && !this.run.lost && this.moving.includes(true) && this.frame?.count;
    this.drawing = gliding ? requestAnimationFrame(() => this.animate()) : 0;
    this.draw();
    if (!this.feed.busy || this.frame) this.loadEarth();
  }

  /** loadEarth comes after the first entities, which it would hold up. Without its coasts the map is still of use. */
  private loadEarth(): void {
    if (this.earthAsked || this.run.about.space.kind !== "earth") return;
    this.earthAsked = true;
    Earth.load().then((earth) => ((this.earth = earth), this.run.page.changed()), () => {});
  }

  private place(): Projection {
    this.ahead = this.clock.ahead(this.run.state, wall());
    const p = this.projection;
    if (this.solid) this.solid.dots.camera = this.camera!;
    const { few } = this.dots;
    if (this.frame) this.dots.place(this.frame, this.ahead, p);
    if (few !== this.dots.few) this.run.page.changed(); // the legend shows other symbols
    return p;
  }

  private draw(): void {
    if (this.frame) this.tracks.colour(this.frame, this.styling);
    const { frame, dots, solid, run: { page } } = this;
    const [p, colours, g] = [this.place(), theme(page.dark), this.canvas.getContext("2d")!];
    if (frame && this.density && this.density.dark !== page.dark) this.density = new Density(frame, page.dark);
    const [content, paint] = this.groundOf(p, colours);
    if (solid) solid.drawGround(colours);
    else this.ground.draw(p, content, (ground) => paint(ground, p));
    this.edges.draw(p, colours, solid ? [] : this.networksShown);
    g.clearRect(0, 0, p.width + 1, p.height + 1);
    if (!solid && this.roadsShown) this.road.draw(g, p);
    if (!frame || !this.run.about.kinds.some((_, k) => this.shown(k))) return;

    if (!dots.few) dots.drawPixels(g, frame, this.styling, p, colours);
    if (solid) solid.draw(g, frame, this.ahead, p, colours);
    else this.drawFlat(g, frame, p, colours);
    this.labels.draw(g, frame, dots, this.styling.sizes, p, colours);
    this.drawSelection(g, frame, p, colours);
  }

  private drawFlat(g: CanvasRenderingContext2D, frame: Frame, p: Projection, colours: Theme): void {
    const { dots, run: { meter, page } } = this;
    this.density?.draw(g, p);
    // Figures lie below the entities, unless cells would hide them.
    const cells = this.run.about.kinds.some((kind, k) => (kind.field || kind.side_m) && this.shown(k));
    if (!cells) this.figures.draw(g, frame, this.ahead, this.styling, p, colours);
    this.drawLayers(g, frame, p, colours);
    if (!cells) this.drawTracks(g, frame, p, colours);
    if (dots.few) dots.drawShapes(g, frame, this.styling, p, colours);
    if (cells) this.figures.draw(g, frame, this.ahead, this.styling, p, colours);
    if (cells) this.drawTracks(g, frame, p, colours);
    if (page.address.layers.includes("regions") && meter.regions.length > 1) drawRegions(g, meter.regions, p, colours);
  }

  /** groundOf returns what decides the picture of the ground besides the look, and what paints it. */
  groundOf({ earth, look, space }: Projection, colours: Theme): [unknown, (g: CanvasRenderingContext2D, p: Projection) => void] {
    const { base, roads } = this.run.about;
    // The built-in coasts are right only to some kilometres, and would run across a city's own map.
    const local = earth ? (base > 0 || !!roads) && look.span < 1 : !!roads && space.kind === "plane";
    const relief = this.reliefShown ? this.relief : undefined;
    return [[colours.dark, !this.earth, !relief, local, this.base.shown], (g, p) => {
      drawGround(g, p, colours, this.earth, local);
      relief?.draw(g, p, colours.dark);
      this.base.draw(g, p, colours.dark);
    }];
  }

  private drawLayers(g: CanvasRenderingContext2D, frame: Frame, p: Projection, colours: Theme): void {
    const { dots, run: { about, page: { address } } } = this;
    const selected = address.selected.filter((id) => !this.tracks.of(id) || this.tracks.of(id)?.reached).map((id) => frame.indexOf(id)).filter((i) => i >= 0);
    drawLinks(g, frame.links, p, colours);
    this.trails.draw(g, address.layers.includes("trails") && dots.few ? dots.visible : selected, dots, p, this.styling);
    if (!address.layers.includes("rings") || !dots.few) return;
    for (const i of dots.visible.filter((i) => !about.kinds[frame.kind[i]].field)) drawRing(g, dots.left[i], dots.top[i], p.pixels(about.kinds[frame.kind[i]].ring_m, frame.y[i]), false);
  }

  private drawTracks(g: CanvasRenderingContext2D, frame: Frame, p: Projection, colours: Theme): void {
    for (const id of this.run.page.address.selected) {
      const i = frame.indexOf(id);
      if (!this.filteredOut(id)) this.tracks.draw(g, id, frame.header.time.s + this.ahead, i < 0 ? undefined : frame.place(i, this.ahead), p, colours);
    }
  }

  private drawSelection(g: CanvasRenderingContext2D, frame: Frame, p: Projection, colours: Theme): void {
    const { about, known, page } = this.run;
    const marked: Marked[] = [];
    for (const id of page.address.selected) {
      const [i, at] = [frame.indexOf(id), this.locate(id)];
      const kind = i >= 0 ? about.kinds[frame.kind[i]] : about.kinds.find((k) => k.name === known.get(id)?.kind);
      const point = at && this.point(at, p);
      if (!at || !kind || !point) continue;
      const [left, top] = point;
      if (!this.solid && about.space.kind !== "none" && (!kind.figures || page.address.layers.includes("rings"))) drawRing(g, left, top, p.pixels(kind.ring_m, at[1]), true);
      const radius = Math.max(1.6 * this.dots.radius * (this.styling.sizes[i] ?? 1), 0.7 * p.pixels(kind.side_m, at[1])[1]) + 4;
      marked.push({ left, top, radius, label: nameOf(known.get(id) ?? { id, kind: kind.name }) });
    }
    drawSelected(g, marked, colours);
  }
}
