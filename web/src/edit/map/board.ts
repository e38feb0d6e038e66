import type { Box, Space } from "../../answers";
import { Feed } from "../../feed";
import { resize } from "../../map/backdrop";
import { mostSelected } from "../../map/figures";
import type { Point } from "../../map/outlines";
import { fit, type Look, Projection } from "../../map/projection";
import type { Coverage, Survey } from "../answers";
import type { Editor, Located } from "../editor";
import { follower } from "../yaml/follow";
import { type Value, valueAt } from "../yaml/value";
import { Ground } from "./ground";
import { extentOf, type Item, platformsOf, shapesOf, sketched } from "./layout";

const endlessPlane: Space = {
  kind: "plane",
  bounds: [-1e11, -1e11, 1e11, 1e11],
  periodic: [false, false],
  on_network: false,
};

/** Board holds the items of the last survey, and knows which part of the space the map shows. */
export class Board {
  readonly ground: Ground;
  readonly canvas = document.createElement("canvas");
  readonly coverage = new Feed<Coverage>(
    (call, signal) => this.editor.get(call, signal),
    () => this.editor.page.changed(),
    () => 0,
  );
  space = endlessPlane;
  platforms: Item[] = [];
  shapes: Item[] = [];
  /** held is set while items are being dragged. */
  held = false;
  allCoverage = true;
  size: [width: number, height: number] = [1, 1];
  /** look is missing while the map fits itself to the items. */
  private look?: Look;
  private survey?: Survey;
  private extent: Box = [0, 0, 1e4, 1e4];
  /** itemsIn is the value of the file to which the paths of the items refer. */
  private itemsIn?: Value;
  /** previewing is set once an item is shown elsewhere than the survey has it. */
  private previewing = false;

  constructor(readonly editor: Editor) {
    this.ground = new Ground(editor);
    this.look = editor.page.address.look;
    editor.onChange(() => this.followDraft());
  }

  get projection(): Projection {
    const look = this.look ?? fit(this.space, this.extent, ...this.size);
    return new Projection(this.space, look, ...this.size);
  }

  /** entryCount is the length of the draft's list of platforms. */
  get entryCount(): number {
    const entries = this.editor.draft.get(["platforms"]);
    return Array.isArray(entries) ? entries.length : 0;
  }

  get items(): Item[] {
    return this.platforms.concat(this.shapes);
  }

  get selected(): Item[] {
    const keys = new Set(this.editor.selected.map(String));
    return keys.size ? this.items.filter(({ key }) => keys.has(key)) : [];
  }

  /** canCoverAll says that there are few enough platforms to draw the coverage of each. */
  get canCoverAll(): boolean {
    return this.platforms.length > 0 && this.platforms.length <= mostSelected;
  }

  /** covered are the platforms whose coverage is drawn. */
  get covered(): Item[] {
    const wanted = this.canCoverAll && this.allCoverage ? this.platforms : this.selected;
    const withKnownTemplate = wanted.filter(({ platform }) => platform && platform.id !== "0");
    return withKnownTemplate.slice(0, mostSelected);
  }

  /** problemsOf returns the problems of an item, and for a platform also those of its template. */
  problemsOf({ path, platform }: Item): Located[] {
    const own = this.editor.problemsAt(path);
    return platform ? own.concat(this.editor.problemsAt(["templates", platform.template])) : own;
  }

  resize(width: number, height: number): void {
    this.size = [width || 1, height || 1];
    resize(this.canvas, ...this.size);
    this.ground.resize(...this.size);
    this.show(this.look);
  }

  show(look: Look | undefined): void {
    this.look = look;
    this.editor.page.set({ look });
  }

  /** keepLook stops the map from fitting itself, so that an edit does not make it jump. */
  keepLook(): void {
    this.show(this.projection.look);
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

  /** preview shows an item at other points until a survey is taken again. */
  preview(item: Item, points: Point[]): void {
    item.points = points;
    item.drawn = sketched(item.form, points, this.space, item.name);
    this.previewing = true;
  }

  /** follow takes the editor's survey only when it has all edits, so that no item jumps back. */
  follow(): void {
    const { survey, busy, saver } = this.editor;
    if (!survey || busy || this.held) return;
    if (survey !== this.survey || this.previewing) this.take(survey);
    const ids = this.covered.map(({ platform }) => platform?.id);
    const call = ids.length ? `coverage?select=${ids.join(",")}` : undefined;
    this.coverage.want(call, survey.revision + saver.file?.inputs);
  }

  private take(survey: Survey): void {
    if (this.survey && this.survey.space.kind !== survey.space.kind) this.look = undefined;
    this.survey = survey;
    this.previewing = false;
    this.space = survey.space.kind === "plane" && !survey.bounded ? endlessPlane : survey.space;
    this.platforms = platformsOf(survey);
    this.shapes = shapesOf(survey, this.editor.surveyedIn);
    this.itemsIn = this.editor.surveyedIn;
    this.followDraft();
    this.extent = extentOf(this.items, survey);
    this.ground.take(survey);
  }

  /**
   * followDraft keeps each item with its entry when the draft changes, and drops the items that the
   * draft has lost. The next survey can take long, and a mistake in the file can prevent it.
   */
  private followDraft(): void {
    const { itemsIn } = this;
    const root = this.editor.draft.get([]);
    if (!root || root === itemsIn) return; // The items outlast a moment in which the file is broken.
    const follow = follower(itemsIn, root);
    const platforms: Item[] = [];
    for (const item of this.platforms) {
      const path = follow(item.path);
      if (!path) continue;
      item.path = path;
      item.key = String(path);
      platforms.push(item);
    }
    this.platforms = platforms;
    const isIncluded = ({ path }: Item): boolean => valueAt(itemsIn, path) === undefined;
    this.shapes = this.shapes.filter((item) => isIncluded(item) || valueAt(root, item.path));
    this.itemsIn = root;
  }
}
