import type { Box } from "../../answers";
import { type Drag, distance, Presses } from "../../map/gestures";
import type { Point } from "../../map/outlines";
import type { Mapping } from "../yaml/value";
import { add, hasChanged, move, type Original, originals, shifted } from "./actions";
import type { Board } from "./board";
import { cornerAt, type Handle, handlesOf } from "./handles";
import { Hits, reach } from "./hits";
import { type Drawing, type Form, type Item, onePerEntry, sketched } from "./layout";
import { Writer } from "./writer";

export const tools = ["select", "platform", "place", "route", "box", "circle", "polygon"] as const;
export type Tool = (typeof tools)[number];

const fewestPoints: Record<Form, number> = {
  platform: 1,
  place: 1,
  route: 2,
  box: 2,
  circle: 2,
  polygon: 3,
};
/** A click within samePointPixels of a point that was just drawn means that point. */
const samePointPixels = 5;

/** Pointer turns clicks and drags on the editor's map into selecting, moving and drawing. */
export class Pointer extends Presses<Board> {
  readonly hits = new Hits(this.scene);
  tool: Tool = "select";
  /** template and count say what the tool Platform places. */
  template = "";
  count = "1";
  /** copies are what Ctrl+V pastes. */
  copies: Original[] = [];
  /** sketch has the points of the shape that is being drawn. */
  private sketch: Point[] = [];
  /** takenBack has the points that undo has taken from the sketch, for redo. */
  private takenBack: Point[] = [];

  /** drawing is set while the tool of a shape is in hand, which finishing the shape puts down. */
  get drawing(): boolean {
    return this.tool !== "select" && this.tool !== "platform";
  }

  /**
   * sketching is set from the first point on, even if undo has taken all points back. So one undo
   * too many does not reach the file, where the next shape would make that undo final.
   */
  private get sketching(): boolean {
    return this.sketch.length > 0 || this.takenBack.length > 0;
  }

  get canUndo(): boolean {
    return this.sketching ? this.sketch.length > 0 : this.scene.editor.draft.history.canUndo;
  }

  get canRedo(): boolean {
    return this.sketching ? this.takenBack.length > 0 : this.scene.editor.draft.history.canRedo;
  }

  get templates(): string[] {
    const { draft, survey } = this.scene.editor;
    const included = survey?.templates.filter((template) => template.included) ?? [];
    return [...draft.keys(["templates"]), ...included.map(({ name }) => name)];
  }

  /** handles belong to the selected shape, if nothing else is selected. */
  get handles(): Handle[] {
    const { selected, projection } = this.scene;
    if (this.tool !== "select" || selected.length !== 1) return [];
    return handlesOf(selected[0], projection);
  }

  /** unfinished is the shape that is being drawn, with the pointer as its next point. */
  get unfinished(): Drawing | undefined {
    const { tool, sketch, pointer } = this;
    if (tool === "select" || !sketch.length) return undefined;
    const next = pointer ? this.positionFor(tool, pointer, sketch[0]) : sketch[0];
    return sketched(tool, [...sketch, next], this.scene.space);
  }

  /** choose takes up a tool, and cancels what is being drawn or dragged. */
  choose(tool: Tool): void {
    const [section, name] = this.scene.editor.selected[0] ?? [];
    if (section === "templates" && name !== this.template) this.chooseTemplate(String(name));
    this.tool = tool;
    this.sketch = [];
    this.takenBack = [];
    this.release("cancelled");
  }

  /** undo takes back the latest thing: a drag, a point of the sketch, or else an edit. */
  undo(): void {
    if (this.sketching || this.pressed) this.takeBack();
    else this.scene.editor.draft.undo();
  }

  /** takeBack cancels a drag and removes the last point of the sketch. The file stays as it is. */
  takeBack(): void {
    this.takenBack.push(...this.sketch.splice(-1));
    this.release("cancelled");
  }

  redo(): void {
    if (this.pressed) return;
    if (!this.sketching) this.scene.editor.draft.redo();
    this.sketch.push(...this.takenBack.splice(-1));
    this.scene.editor.page.changed();
  }

  chooseTemplate(name: string): void {
    this.template = name;
    this.count = "1";
  }

  click(pixel: Point, adding = false): void {
    if (this.tool === "platform") this.placePlatforms(pixel);
    else if (this.tool !== "select") this.addPoint(this.tool, pixel);
    else if (adding) this.toggleSelected(pixel);
    else this.selectNext(pixel);
    this.scene.keepLook();
  }

  /** finish ends the shape that is being drawn, if it has enough points. */
  finish(): void {
    const { scene: board, tool, sketch } = this;
    if (tool === "select" || sketch.length < fewestPoints[tool]) return;
    this.tool = "select";
    this.sketch = [];
    this.takenBack = [];
    const name = tool === "place" || tool === "route" ? tool : "area";
    const value = new Writer(board).value(tool, sketch);
    add(board, [{ section: `${name}s`, name, value }]);
  }

  protected doubleClick(pixel: Point): void {
    const handle = this.handleAt(pixel);
    if (this.tool !== "select") this.finish();
    else if (handle) this.removePoint(handle.at);
    else if (!this.hits.near(pixel).length) this.scene.zoom(2, ...pixel);
  }

  protected enclose(band: Box): void {
    this.select([...this.scene.selected, ...this.hits.inside(band)]);
  }

  /** grab returns what a drag from a pixel does, or nothing if the drag pans the map. */
  protected grab(start: Point): Drag | undefined {
    if (this.tool === "box" || this.tool === "circle") {
      if (!this.sketch.length) this.click(start);
      return (pixel, end) => {
        if (end === "dropped") this.click(pixel);
      };
    }
    if (this.tool !== "select") return undefined;
    const handle = this.handleAt(start);
    if (handle) return this.dragSelection(start, handle);

    // The inside of an area drags it only once the area is selected.
    const near = this.hits.near(start);
    const grabbed = near.length ? near : this.hits.nearOrAround(start);
    const selected = new Set(this.scene.selected);
    if (!grabbed.some((item) => selected.has(item))) {
      if (!near.length) return undefined;
      this.select([near[0]]);
    }
    return this.dragSelection(start);
  }

  private dragSelection(start: Point, handle?: Handle): Drag {
    const board = this.scene;
    const moved = originals(board);
    const { item } = moved[0];
    const isOnePlatform = item.form === "platform" && board.editor.selected.length === 1;
    return (pixel, end) => {
      board.held = !end;
      // Another program may have removed an item during the drag.
      const items = new Set(board.items);
      if (!moved.every((original) => items.has(original.item))) {
        board.editor.changed(hasChanged);
        return;
      }
      const { kx, ky } = board.projection;
      const offset: Point = [(pixel[0] - start[0]) / kx, (start[1] - pixel[1]) / ky];
      const place = isOnePlatform ? this.hits.placeNear(pixel) : undefined;
      const movement = (points: Point[]): Point[] => {
        if (handle) return handle.dragged(this.positionFor(item.form, pixel, handle.at));
        return place ? [place] : shifted(points, offset);
      };
      move(board, moved, movement, end !== "dropped");
    };
  }

  /**
   * positionFor returns the position that a pixel means for a point of an item. Where the file can
   * name a place, it snaps to a place nearby. "began" is the start of a drawing or drag.
   */
  private positionFor(form: Form, pixel: Point, began?: Point): Point {
    const p = this.scene.projection;
    if (form === "box") return cornerAt(p, pixel, began);
    const isRim = form === "circle" && began !== undefined;
    if (form === "place" || isRim) return p.unproject(...pixel);
    return this.hits.placeNear(pixel) ?? p.unproject(...pixel);
  }

  private handleAt(pixel: Point): Handle | undefined {
    const p = this.scene.projection;
    return this.handles.find((handle) => distance(p.point(...handle.at), pixel) < reach);
  }

  private select(items: Item[]): void {
    this.scene.editor.select(onePerEntry(items).map(({ path }) => path));
  }

  /** selectNext goes through the items at a pixel click by click, since one may hide another. */
  private selectNext(pixel: Point): void {
    if (this.handleAt(pixel)) return;
    const hits = onePerEntry(this.hits.nearOrAround(pixel));
    const selected = onePerEntry(this.scene.selected);
    const currentKey = selected.length === 1 ? selected[0].key : undefined;
    const current = hits.findIndex(({ key }) => key === currentKey);
    const next = hits[current + 1] ?? hits[0];
    this.select(next ? [next] : []);
  }

  private toggleSelected(pixel: Point): void {
    const [hit] = this.hits.nearOrAround(pixel);
    if (!hit) return;
    const { selected } = this.scene;
    const others = selected.filter(({ key }) => key !== hit.key);
    this.select(others.length < selected.length ? others : [...selected, hit]);
  }

  private addPoint(form: Form, pixel: Point): void {
    const { sketch } = this;
    const p = this.scene.projection;
    const isClicked = (point?: Point): boolean =>
      point !== undefined && distance(p.point(...point), pixel) < samePointPixels;
    if (isClicked(sketch.at(-1))) return;
    if (form === "polygon" && isClicked(sketch[0])) {
      this.finish();
      return;
    }
    sketch.push(this.positionFor(form, pixel, sketch[0]));
    this.takenBack = [];
    if (form !== "route" && form !== "polygon") this.finish();
  }

  private removePoint(point: Point): void {
    const board = this.scene;
    const [shape] = board.selected;
    if (shape.points.length <= fewestPoints[shape.form]) return;
    move(board, originals(board), (points) => points.filter((other) => other !== point));
  }

  /** placePlatforms adds an entry at a pixel. Several platforms are scattered in an area there. */
  private placePlatforms(pixel: Point): void {
    const { scene: board, templates, count } = this;
    const template = templates.includes(this.template) ? this.template : (templates[0] ?? "unit");
    const several = Number(count) > 1;
    const entry: Mapping = several ? { template, count } : { template, name: template };
    const area = this.hits.nearOrAround(pixel).find(({ path }) => path[0] === "areas");
    if (several && area) {
      entry.in = area.name;
    } else {
      const position = new Writer(board).position(this.positionFor("platform", pixel));
      entry.at = board.editor.forms?.raised(position, template) ?? position;
    }
    const firstTemplate = templates.length ? [] : [{ set: ["templates", template], to: {} }];
    add(board, [{ section: "platforms", name: template, value: entry }], firstTemplate);
  }
}
