import type { Terrain } from "../../answers";
import { theme } from "../../colours";
import { Feed } from "../../feed";
import { Backdrop, resize } from "../../map/backdrop";
import { Base } from "../../map/base";
import { Earth } from "../../map/earth";
import { drawGround } from "../../map/ground";
import type { Projection } from "../../map/projection";
import { Relief } from "../../solid/terrain";
import type { Survey } from "../answers";
import type { Editor } from "../editor";

/** Ground loads and draws what lies below the items: coasts, terrain and the base map. */
export class Ground {
  private readonly backdrop = new Backdrop();
  private readonly relief = new Feed<Relief>(
    (call) => this.loadRelief(call),
    () => this.editor.page.changed(),
    () => 0,
  );
  private survey?: Survey;
  private base?: Base;
  private earth?: Earth;

  constructor(private readonly editor: Editor) {
    void this.loadEarth();
  }

  get canvas(): HTMLCanvasElement {
    return this.backdrop.canvas;
  }

  resize(width: number, height: number): void {
    resize(this.canvas, width, height);
    this.backdrop.invalidate();
  }

  take(survey: Survey): void {
    const { editor } = this;
    if (survey.base !== this.survey?.base) {
      this.base = new Base({ page: editor.page, about: survey, get: (call) => editor.get(call) });
    }
    this.survey = survey;
    const version = JSON.stringify([survey.terrain, editor.draft.get(["services"])]);
    this.relief.want(survey.terrain ? "terrain" : undefined, version);
  }

  draw(p: Projection): void {
    const { survey, base, earth, relief } = this;
    const { dark } = this.editor.page;
    // From close by, the scenario's base map takes the place of the coarse coasts.
    const local = p.earth && Boolean(survey?.base) && p.look.span < 1;
    const content = [dark, !earth, local, base?.shown, survey?.revision, relief.busy];
    this.backdrop.draw(p, content, (g) => {
      drawGround(g, p, theme(dark), earth, local);
      if (survey?.terrain) relief.answer?.draw(g, p, dark);
      base?.draw(g, p, dark);
    });
  }

  private async loadEarth(): Promise<void> {
    this.earth = await Earth.load().catch(() => undefined); // The map is of use without coasts.
    this.editor.page.changed();
  }

  private async loadRelief(call: string): Promise<Relief> {
    const terrain = await this.editor.get<Terrain>(call);
    return new Relief(terrain, this.survey?.space.kind === "earth");
  }
}
