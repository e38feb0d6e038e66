import type { Box, Space } from "../../answers";
import { theme } from "../../colours";
import { Feed } from "../../feed";
import { Backdrop } from "../../map/backdrop";
import { Base } from "../../map/base";
import { Earth } from "../../map/earth";
import { mostSelected } from "../../map/figures";
import { cut, drawGround } from "../../map/ground";
import { fit, type Look, Projection } from "../../map/projection";
import type { Coverage, Survey } from "../answers";
import type { Editor } from "../editor";
import { extentOf, type Item, itemOf, keyOf, platformsOf } from "./layout";

/** Board holds the items of the last survey, the look at them, and the ground below them. */
export class Board {
  readonly ground = new Backdrop();
  readonly canvas = document.createElement("canvas");
  readonly coverage: Feed<Coverage>;
  survey?: Survey;
  space: Space = { kind: "plane", bounds: [-1e11, -1e11, 1e11, 1e11], periodic: [false, false], on_network: false };
  platforms: Item[] = [];
  shapes: Item[] = [];
  /** touched is set once items were moved ahead of the survey, and held while they are being dragged. */
  touched = false;
  held = false;
  allCoverage = true;
  /** Without a look, the map fits the items. */
  look?: Look;
  size: [number, number] = [1, 1];
  private readonly endless = this.space;
  private extent: Box = [0, 0, 1, 1];
  private entries = 0;
  private base?: Base;
  private earth?: Earth;

  constructor(readonly editor: Editor) {
    const changed = () => editor.page.changed();
    this.look = editor.page.address.look;
    this.coverage = new Feed((call, signal) => editor.get(call, signal), changed, () => 0);
    editor.listen(() => this.follow());
  }

  get projection(): Projection {
    return new Projection(this.space, this.look ?? fit(this.space, this.extent, ...this.size), ...this.size);
  }

  /** items leaves out the platforms while their indexes are those of another list than the file's. */
  get items(): Item[] {
    return this.entries === this.editor.draft.keys(["platforms"]).length ? [...this.platforms, ...this.shapes] : this.shapes;
  }

  get selected(): Item[] {
    const keys = new Set(this.editor.selected.map(keyOf));
    return keys.size ? this.items.filter(({ key }) => keys.has(key)) : [];
  }

  get few(): boolean {
    return this.platforms.length > 0 && this.platforms.length <= mostSelected;
  }

  /** covered are the platforms whose coverage is drawn. */
  get covered(): Item[] {
    return this.few && this.allCoverage ? this.platforms : this.selected.filter(({ platform }) => platform).slice(0, mostSelected);
  }

  show(look: Look | undefined): void {
    this.look = look;
    this.editor.page.set({ look });
  }

  zoom(factor: number, left?: number, top?: number): void {
    this.show(this.projection.moved(0, 0, factor, left, top));
  }

  pan(right: number, down: number): void {
    this.show(this.projection.moved(right, down));
  }

  /** goTo takes a latitude and a longitude, or x and y in kilometres. */
  goTo(text: string): void {
    const found = [...text.toUpperCase().matchAll(/([-−]?\d+(?:\.\d+)?) *(?:°|DEG)? *([SW]?)/g)];
    const [a, b] = found.map(([, number, side]) => Number(number.replace("−", "-")) * (side ? -1 : 1));
    const { earth, look: { span } } = this.projection;
    const understood = found.length === 2 && (!earth || Math.abs(a) <= 90);
    this.editor.tell(understood ? "" : `Write ${earth ? "the latitude and the longitude in degrees, as in 40.5, -74" : "x and y in km, as in 20, 5"}.`);
    if (understood) this.show(earth ? { x: b, y: a, span: Math.min(span, 0.5) } : { x: 1000 * a, y: 1000 * b, span });
  }

  resize(width: number, height: number): void {
    this.size = [Math.max(1, width), Math.max(1, height)];
    for (const canvas of [this.ground.canvas, this.canvas]) {
      Object.assign(canvas, { width: width * devicePixelRatio, height: height * devicePixelRatio });
      canvas.getContext("2d")?.scale(devicePixelRatio, devicePixelRatio);
    }
    this.ground.invalidate();
    this.show(this.look);
  }

  follow(): void {
    const { survey, draft, busy } = this.editor;
    if (!survey || busy || draft.status !== "saved" || this.held) return;
    if (survey !== this.survey || this.touched) this.take(survey);
    const ids = this.covered.map(({ platform }) => platform?.id).filter((id) => id !== "0");
    this.coverage.want(ids.length ? `coverage?select=${ids}` : undefined, survey.revision + draft.file?.inputs);
  }

  private take(survey: Survey): void {
    const { editor, survey: before } = this;
    const { space, bounded, base } = survey;
    if (before && before.space.kind !== space.kind) this.show(undefined);
    [this.survey, this.touched, this.entries] = [survey, false, editor.draft.keys(["platforms"]).length];
    this.space = bounded || space.kind !== "plane" ? space : this.endless;
    this.platforms = platformsOf(survey);
    this.shapes = survey.shapes.map((shape) => itemOf(shape, space, editor.draft));
    this.extent = extentOf(this.items, survey);
    if (base !== before?.base || space.kind !== before.space.kind) {
      this.base?.close();
      this.base = new Base({ page: editor.page, about: survey, get: (call, signal) => editor.get(call, signal) });
    }
    // Without its coasts the map is still of use.
    if (space.kind === "earth" && before?.space.kind !== "earth") void Earth.load().then((earth) => this.showEarth(earth), () => {});
  }

  private showEarth(earth: Earth): void {
    this.earth = earth;
    this.editor.page.changed();
  }

  drawGround(p: Projection): void {
    const { survey, base, earth, editor: { dark } } = this;
    const local = p.earth && !!survey?.base && p.look.span < 1;
    this.ground.draw(p, [dark, !earth, local, base?.shown, survey?.revision], (g) => {
      drawGround(g, p, theme(dark), earth, local);
      base?.draw(g, p, dark);
      if (!p.earth || p.space.bounds[2] - p.space.bounds[0] >= 360) return;
      g.strokeStyle = theme(dark).muted;
      g.setLineDash([2, 4]);
      for (const [x0, y0, x1, y1] of p.rectangles(p.space.bounds).map((rectangle) => cut(rectangle, p))) {
        if (x0 < x1 && y0 < y1) g.strokeRect(x0, y0, x1 - x0, y1 - y0);
      }
      g.setLineDash([]);
    });
  }
}
