// Turns the pointer on the map into panning, selecting, moving and drawing.
import type { Box } from "../../answers";
import { traced } from "../../map/figures";
import { enclosed, onScreen, type Point, shifts } from "../../map/outlines";
import { nearest } from "../../map/projection";
import { addPlatforms, addShape, type Copied, commit, type Moved, put, shifted } from "./actions";
import type { Board } from "./board";
import { boxOf, type Form, type Item, keyOf } from "./layout";

export type Tool = "select" | Form;

/** Handle is a point by which a shape is changed. One that is between two points adds a third. */
export interface Handle { at: Point; between?: boolean; dragged: (to: Point) => Point[] }

/** reach is how many pixels the pointer may miss by. */
const reach = 9;
const distance = (a: Point, b: Point) => Math.hypot(a[0] - b[0], a[1] - b[1]);

export class Pointer {
  tool: Tool = "select";
  template = "";
  count = "1";
  copies: Copied[] = [];
  /** at is where the pointer is, in pixels, and band the rectangle that is being dragged with Shift. */
  at?: Point;
  band?: Box;
  hovered?: Item;
  /** sketch has the points of the shape that is being drawn. */
  sketch: Point[] = [];
  private readonly pressed = new Map<number, Point>();
  private start: Point = [0, 0];
  private drag?: { move: (at: Point, before: Point) => void; end?: (cancelled: boolean) => void };
  private readonly probe = document.createElement("canvas").getContext("2d");

  constructor(readonly board: Board) {
    const { canvas } = board;
    canvas.onpointerdown = (e) => this.down(e);
    canvas.onpointermove = (e) => this.move(e);
    canvas.onpointerup = canvas.onpointercancel = (e) => this.up(e);
    canvas.onpointerleave = () => this.hover(undefined);
    canvas.ondblclick = (e) => this.doubleClick([e.offsetX, e.offsetY]);
    canvas.onwheel = (e) => {
      e.preventDefault();
      board.zoom(Math.exp(-e.deltaY / 400), e.offsetX, e.offsetY);
    };
  }

  /** changed is set by the component that shows the map. */
  changed = (): void => {};

  /** choose also cancels what is being drawn or dragged. */
  choose(tool: Tool): void {
    this.drag?.end?.(true);
    this.pressed.clear();
    [this.tool, this.sketch, this.drag] = [tool, [], undefined];
    const { editor, editor: { selected: [[section, name] = []] } } = this.board;
    if (section === "templates") this.template = String(name);
    editor.tell("");
  }

  get templates(): string[] {
    const { survey, draft } = this.board.editor;
    return [...new Set([...draft.keys(["templates"]), ...(survey?.templates ?? []).filter((t) => t.included).map(({ name }) => name)])];
  }

  get chosen(): string | undefined {
    return this.templates.includes(this.template) ? this.template : this.templates[0];
  }

  /** handles are those of the selected shape. */
  get handles(): Handle[] {
    const { editor, shapes, projection: { periodX } } = this.board;
    const item = editor.selected.length === 1 ? shapes.find(({ key }) => key === keyOf(editor.selected[0])) : undefined;
    if (!item || item.form === "place" || this.tool !== "select") return [];
    const { form, points } = item;
    if (form === "circle") return [{ at: points[1], dragged: (to) => [points[0], to] }];
    if (form === "box") {
      const corner = (i: number): Point => [points[i % 2][0], points[i >> 1][1]];
      return [0, 1, 2, 3].map((i) => ({ at: corner(i), dragged: (to) => [corner(3 - i), to] }));
    }
    const between = points.slice(0, form === "route" ? -1 : undefined).map(([x, y], i): Handle => {
      const next = points[(i + 1) % points.length];
      return { at: [x + nearest(next[0] - x, periodX) / 2, (y + next[1]) / 2], between: true, dragged: (to) => points.toSpliced(i + 1, 0, to) };
    });
    return [...points.map((at, i): Handle => ({ at, dragged: (to) => points.with(i, to) })), ...between];
  }

  /** pointed is the position under the pointer, in the same turn of the earth as near. It snaps to a place, where that can be named. */
  pointed(at: Point, form: Tool, near?: Point): Point {
    const { shapes, projection: p } = this.board;
    const snaps = form !== "place" && form !== "box";
    const place = shapes.find((item) => snaps && item.form === "place" && item.points[0] && distance(p.point(...item.points[0]), at) < reach);
    const [x, y] = p.unproject(...at);
    return place?.points[0] ?? [near && p.earth && form === "box" ? near[0] + nearest(x - near[0], 360) : x, y];
  }

  /** hits returns the items at a point, the nearest platform first, and with inside also the areas around the point, the smallest first. */
  private hits(at: Point, inside: boolean): Item[] {
    const { probe, board: { items, projection: p } } = this;
    if (!probe) return [];
    probe.lineWidth = 1.4 * reach;
    const miss = ({ form, points, drawn }: Item): number => {
      if (form === "platform") return distance(p.point(...points[0]), at) <= reach ? distance(p.point(...points[0]), at) : Infinity;
      return Math.min(...drawn.map(({ figure: { shape }, outline: { lines, box } }) => {
        if (shape === "point") return distance(p.point(box[0], box[1]), at) <= reach ? reach + 1 : Infinity;
        const closed = shape !== "line";
        const onMap = (shift: Point) => lines.map((line) => onScreen(closed ? enclosed(line, p.space) : line, shift, p, closed));
        const path = traced(new Path2D(), shifts(box, p).flatMap(onMap));
        if (probe.isPointInStroke(path, ...at)) return reach + 2;
        return inside && closed && probe.isPointInPath(path, ...at, "evenodd") ? reach + 3 + (box[2] - box[0]) * (box[3] - box[1]) : Infinity;
      }));
    };
    return items.filter((item) => miss(item) < Infinity).sort((a, b) => miss(a) - miss(b));
  }

  private handleAt(at: Point): Handle | undefined {
    const p = this.board.projection;
    return this.handles.find((handle) => distance(p.point(...handle.at), at) < (handle.between ? 6 : reach));
  }

  private down(e: PointerEvent): void {
    if (e.button > 1) return;
    this.board.canvas.setPointerCapture(e.pointerId);
    this.start = [e.offsetX, e.offsetY];
    this.pressed.set(e.pointerId, this.start);
    this.board.show(this.board.projection.look);
  }

  private move(e: PointerEvent): void {
    const [at, before] = [[e.offsetX, e.offsetY] as Point, this.pressed.get(e.pointerId)];
    const other = [...this.pressed].find(([id]) => id !== e.pointerId)?.[1];
    if (before && (this.drag || distance(at, this.start) > 4)) {
      this.drag ??= this.begin(e, !!other);
      this.pressed.set(e.pointerId, at);
      if (other) this.board.zoom((distance(at, other) || 1) / (distance(before, other) || 1), ...other);
      else this.drag?.move(at, before);
    }
    this.hover(at);
  }

  private hover(at: Point | undefined): void {
    this.at = at;
    this.hovered = at && !this.drag ? this.hits(at, false)[0] : undefined;
    this.changed();
  }

  private up(e: PointerEvent): void {
    if (!this.pressed.delete(e.pointerId) || this.pressed.size) return;
    const { drag } = this;
    this.drag = undefined;
    if (drag) drag.end?.(e.type === "pointercancel");
    else if (e.type === "pointerup" && e.button === 0) this.click(this.start, e.shiftKey);
    this.changed();
  }

  private begin(e: PointerEvent, pinching: boolean): Pointer["drag"] {
    const { board, start, tool } = this;
    const pan = { move: (at: Point, before: Point) => board.pan(at[0] - before[0], at[1] - before[1]) };
    if (pinching || e.buttons !== 1) return pan;
    if (tool === "box" || tool === "circle") {
      if (!this.sketch.length) this.click(start);
      return { move: () => {}, end: (cancelled) => !cancelled && this.at && this.click(this.at) };
    }
    if (tool !== "select") return pan;
    if (e.shiftKey) return { move: (at) => (this.band = boxOf([start, at])), end: (cancelled) => this.endBand(cancelled) };
    const [handle, chosen] = [this.handleAt(start), new Set(board.selected)];
    const [near] = this.hits(start, false).sort((a, b) => Number(chosen.has(b)) - Number(chosen.has(a)));
    const grabbed = handle ? board.selected[0] : (near ?? this.hits(start, true).find((item) => chosen.has(item)));
    if (!grabbed) return pan;
    if (!chosen.has(grabbed)) board.editor.select([grabbed.path]);
    return this.moving(grabbed, handle);
  }

  private moving(grabbed: Item, handle?: Handle): Pointer["drag"] {
    const { board, start } = this;
    const moved: Moved = new Map(board.selected.map((item) => [item, item.points]));
    const single = board.editor.selected.length === 1 && grabbed.platform;
    let allowed: boolean | undefined;
    const move = (at: Point) => {
      if (allowed === false) return;
      const p = board.projection;
      const by: Point = [(at[0] - start[0]) / p.kx, (start[1] - at[1]) / p.ky];
      const to = this.pointed(at, grabbed.form === "circle" ? "place" : grabbed.form, handle?.at);
      const snapped = single && board.shapes.some(({ points }) => points[0] === to);
      for (const [item, points] of moved) put(board, item, handle ? handle.dragged(to) : snapped ? [to] : shifted(points, by));
      allowed ??= commit(board, moved, true);
    };
    board.held = true;
    const end = (cancelled: boolean) => {
      board.held = false;
      if (cancelled) for (const [item, points] of moved) put(board, item, points);
      else if (allowed && board.items.includes(grabbed)) commit(board, moved);
      board.follow();
    };
    return { move, end };
  }

  private endBand(cancelled: boolean): void {
    const { board: { editor, items, projection: p }, band: [x0, y0, x1, y1] = [] } = this;
    this.band = undefined;
    const isIn = ([left, top]: Point) => left >= Number(x0) && left <= Number(x1) && top >= Number(y0) && top <= Number(y1);
    const paths = items.filter(({ points }) => points.length && points.every((point) => isIn(p.point(...point)))).map(({ path }) => path);
    if (!cancelled) editor.select([...new Map([...editor.selected, ...paths].map((path) => [keyOf(path), path])).values()]);
  }

  click(at: Point, adding = false): void {
    const { board, tool, sketch } = this;
    const [point, last] = [this.pointed(at, tool, sketch[0]), sketch.at(-1)];
    if (tool === "select") this.select(at, adding);
    else if (tool === "platform") {
      const area = this.hits(at, true).find(({ path }) => path[0] === "areas");
      addPlatforms(board, this.chosen, Math.floor(Number(this.count)), point, area);
    } else if (!last || distance(board.projection.point(...last), at) > 4) {
      sketch.push(point);
      if (tool === "place" || ((tool === "box" || tool === "circle") && last)) this.finish();
    }
    this.changed();
  }

  /** select goes on to the next item at a point with each click, since a platform may hide a place. */
  private select(at: Point, adding: boolean): void {
    const { editor } = this.board;
    if (this.handleAt(at) && !adding) return;
    const paths = [...new Map(this.hits(at, true).map(({ key, path }) => [key, path])).values()];
    const others = editor.selected.filter((path) => !paths.length || keyOf(path) !== keyOf(paths[0]));
    if (adding) editor.select(others.length < editor.selected.length ? others : [...others, ...paths.slice(0, 1)]);
    else {
      const now = editor.selected.length === 1 ? paths.findIndex((path) => keyOf(path) === keyOf(editor.selected[0])) : -1;
      editor.select(paths.length ? [paths[(now + 1) % paths.length]] : []);
    }
  }

  /** finish ends the shape that is being drawn, if it has enough points. */
  finish(): void {
    const { tool, sketch } = this;
    if (tool === "select" || tool === "platform" || sketch.length < (tool === "place" ? 1 : tool === "polygon" ? 3 : 2)) return;
    this.choose("select");
    addShape(this.board, tool, sketch);
  }

  private doubleClick(at: Point): void {
    const [handle, [item]] = [this.handleAt(at), this.board.selected];
    if (this.tool !== "select") this.finish();
    else if (!handle && !this.hits(at, false).length) this.board.zoom(2, ...at);
    else if (handle && !handle.between && item.points.length > (item.form === "route" ? 2 : 3)) {
      const moved: Moved = new Map([[item, item.points]]);
      put(this.board, item, item.points.filter((point) => point !== handle.at));
      commit(this.board, moved);
    }
  }
}
