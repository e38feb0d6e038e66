import type { Box, Space, Terrain } from "../../answers";
import { theme } from "../../colours";
import { Feed } from "../../feed";
import { Backdrop } from "../../map/backdrop";
import { Base } from "../../map/base";
import { Earth } from "../../map/earth";
import { mostSelected } from "../../map/figures";
import { drawGround } from "../../map/ground";
import { fit, type Look, Projection } from "../../map/projection";
import { Relief } from "../../solid/terrain";
import type { Coverage, Survey } from "../answers";
import type { Editor } from "../editor";
import { extentOf, type Item, platformsOf, shapesOf } from "./layout";

const endless: Space = {
  kind: "plane",
  bounds: [-1e11, -1e11, 1e11, 1e11],
  periodic: [false, false],
  on_network: false,
};

/** Board holds the items of the last survey, the look at them, and the ground below them. */
export class Board {
  readonly ground = new Backdrop();
  readonly canvas = document.createElement("canvas");
  readonly coverage = new Feed<Coverage>(
    (call, signal) => this.editor.get(call, signal),
    () => this.editor.page.changed(),
    () => 0,
  );
  space = endless;
  platforms: Item[] = [];
  shapes: Item[] = [];
  /** touched is set once items were moved ahead of the survey, and held while they are being dragged. */
  touched = false;
  held = false;
  allCoverage = true;
  size: [number, number] = [1, 1];
  private survey?: Survey;
  private extent: Box = [0, 0, 1e4, 1e4];
  private entries = 0;
  private base?: Base;
  private earth?: Earth;
  private readonly relief = new Feed(
    async (call) => new Relief(await this.editor.get<Terrain>(call), this.projection.earth),
    () => this.editor.page.changed(),
    () => 0,
  );

  /** Without a look, the map fits the items. Without its coasts it is still of use. */
  constructor(
    readonly editor: Editor,
    public look = editor.page.address.look,
  ) {
    Earth.load()
      .then(
        (earth) => (this.earth = earth),
        () => {},
      )
      .then(() => editor.page.changed());
  }

  get projection(): Projection {
    return new Projection(
      this.space,
      this.look ?? fit(this.space, this.extent, ...this.size),
      ...this.size,
    );
  }
  get listed(): number {
    return Number(this.editor.draft.get(["platforms"])?.length) || 0;
  }
  /** items leaves out the platforms while their indexes are those of another list than the file's. */
  get items(): Item[] {
    return this.entries === this.listed ? this.platforms.concat(this.shapes) : this.shapes;
  }
  get few(): boolean {
    return this.platforms.length > 0 && this.platforms.length <= mostSelected;
  }

  get selected(): Item[] {
    const keys = new Set(this.editor.selected.map(String));
    return keys.size ? this.items.filter(({ key }) => keys.has(key)) : [];
  }

  /** covered are the platforms whose coverage is drawn. One whose template is unknown has the ID 0. */
  get covered(): Item[] {
    return (this.few && this.allCoverage ? this.platforms : this.selected)
      .filter((it) => Number(it.platform?.id))
      .slice(0, mostSelected);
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
  fit(): void {
    this.show(undefined);
  }

  /** follow takes the survey once that has all edits, so that nothing jumps back in the meantime. */
  follow(): void {
    const {
      editor,
      editor: { survey, draft },
      survey: before,
    } = this;
    if (!survey || editor.busy || this.held) return;
    if (survey !== before || this.touched) {
      if (before && before.space.kind !== survey.space.kind) this.look = undefined;
      if (survey.base !== before?.base)
        this.base = new Base({ page: editor.page, about: survey, get: (call) => editor.get(call) });
      [this.survey, this.touched, this.entries] = [survey, false, this.listed];
      this.space = survey.bounded || survey.space.kind !== "plane" ? survey.space : endless;
      [this.platforms, this.shapes] = [platformsOf(survey), shapesOf(survey, draft)];
      this.extent = extentOf(this.items, survey);
      this.relief.want(
        survey.terrain && "terrain",
        JSON.stringify([survey.terrain, draft.get(["services"])]),
      );
    }
    const ids = this.covered.map(({ platform }) => platform?.id);
    this.coverage.want(
      ids.length ? `coverage?select=${ids}` : undefined,
      survey.revision + editor.saver.file?.inputs,
    );
  }

  drawGround(p: Projection): void {
    const {
      survey,
      base,
      earth,
      relief,
      editor: {
        page: { dark },
      },
    } = this;
    const local = p.earth && !!survey?.base && p.look.span < 1;
    this.ground.draw(p, [dark, !earth, local, base?.shown, survey?.revision, relief.busy], (g) => {
      drawGround(g, p, theme(dark), earth, local);
      if (survey?.terrain) relief.answer?.draw(g, p, dark);
      base?.draw(g, p, dark);
    });
  }
}
