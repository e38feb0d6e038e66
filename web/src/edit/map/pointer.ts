// What the pointer does on the editor's map: selecting, moving and drawing.
import type { Box } from "../../answers";
import { traced } from "../../map/figures";
import { type Drag, distance, Presses } from "../../map/gestures";
import { enclosed, onScreen, type Point, shifts } from "../../map/outlines";
import { nearest } from "../../map/projection";
import type { Panel } from "../forms/panel";
import { add, move, type Original, originals, shifted } from "./actions";
import type { Board } from "./board";
import { type Item, onePerEntry } from "./layout";
import { Writer } from "./writer";

export const tools = ["select", "platform", "place", "route", "box", "circle", "polygon"] as const;
type Tool = (typeof tools)[number];

/** Handle is a point by which a shape is changed. One that is between two points adds a third. */
interface Handle {
  at: Point;
  between?: boolean;
  dragged: (to: Point) => Point[];
}

/** reach is how many pixels the pointer may miss by. */
const reach = 11;

export class Pointer extends Presses<Board> {
  tool: Tool = "select";
  template = "";
  count = "1";
  copies: Original[] = [];
  /** sketch has the points of the shape that is being drawn. */
  sketch: Point[] = [];
  private readonly probe = Object.assign(
    document.createElement("canvas").getContext("2d") as CanvasRenderingContext2D,
    { lineWidth: 16 },
  );

  get templates(): string[] {
    const { draft, survey } = this.scene.editor;
    return draft
      .keys(["templates"])
      .concat(survey?.templates.flatMap(({ name, included }) => (included ? name : [])) ?? []);
  }

  /** choose also cancels what is being drawn or dragged. */
  choose(tool: Tool): void {
    const [section, name] = this.scene.editor.selected[0] ?? [];
    if (section === "templates" && name !== this.template)
      [this.template, this.count] = [String(name), "1"];
    [this.tool, this.sketch] = [tool, []];
    this.release("cancelled");
  }

  get handles(): Handle[] {
    const {
      selected: [item, another],
      projection: { periodX },
    } = this.scene;
    if (!item?.points[1] || another || this.tool !== "select") return [];
    const { form, points } = item;
    const corner = (i: number): Point => [points[i % 2][0], points[i >> 1][1]];
    if (form === "box")
      return [0, 1, 2, 3].map((i) => ({ at: corner(i), dragged: (to) => [corner(3 - i), to] }));
    const own = points.map((at, i): Handle => ({ at, dragged: (to) => points.with(i, to) }));
    return form === "circle"
      ? [own[1]]
      : own.concat(
          points.slice(0, form === "route" ? -1 : undefined).map(([x, y], i) => {
            const [east, north] = points[(i + 1) % points.length];
            return {
              at: [x + nearest(east - x, periodX) / 2, (y + north) / 2],
              between: true,
              dragged: (to) => points.toSpliced(i + 1, 0, to),
            };
          }),
        );
  }

  /** pointed is the position at a pixel, or that of a place nearby. The corner of a box is in the same turn of the earth as near. */
  pointed(at: Point, form: Tool, near?: Point): Point {
    const [x, y] = this.scene.projection.unproject(...at);
    if (form === "box")
      return [near && this.scene.projection.earth ? near[0] + nearest(x - near[0], 360) : x, y];
    return (
      (form !== "place" && this.hits(at).find((item) => item.form === "place")?.points[0]) || [x, y]
    );
  }

  /** hits returns the items at a pixel: the nearest platforms, then lines and places, and then the smallest of the areas around it. */
  hits(at: Point, around = false): Item[] {
    const {
      probe,
      scene: { items, projection: p },
    } = this;
    const miss = ({ points, drawn }: Item): number => {
      const point = drawn ? drawn.figure.shape === "point" && drawn.outline.lines[0][0] : points[0];
      const away = point ? distance(p.point(...point), at) : NaN;
      if (!drawn || point) return away < reach ? (drawn ? reach : away) : NaN;
      const [{ lines, box }, closed] = [drawn.outline, drawn.figure.shape !== "line"];
      const onMap = (shift: Point) =>
        lines.map((line) => onScreen(closed ? enclosed(line, p.space) : line, shift, p, closed));
      const path = traced(new Path2D(), shifts(box, p).flatMap(onMap));
      if (probe.isPointInStroke(path, ...at)) return reach + 1;
      return around && closed && probe.isPointInPath(path, ...at, "evenodd")
        ? reach + 1 + (box[2] - box[0]) * (box[3] - box[1])
        : NaN;
    };
    return items.filter((item) => miss(item) >= 0).sort((a, b) => miss(a) - miss(b));
  }

  private handleAt(at: Point): Handle | undefined {
    const p = this.scene.projection;
    return this.handles.find((handle) => distance(p.point(...handle.at), at) < reach);
  }

  protected grab(start: Point): Drag | undefined {
    const { scene: board, tool } = this;
    if (tool === "box" || tool === "circle") {
      if (!this.sketch.length) this.click(start);
      return (at, end) => end === "dropped" && this.click(at);
    }
    const [handle, chosen, [near]] = [
      this.handleAt(start),
      new Set(board.selected),
      this.hits(start),
    ];
    const own = handle || this.hits(start, !near).some((item) => chosen.has(item));
    if (tool !== "select" || !(own || near)) return undefined;
    if (!own) board.editor.select([near.path]);
    const moved = originals(board);
    return (at, end) => {
      const [{ kx, ky }, { form }] = [board.projection, moved[0].item];
      const to = this.pointed(at, form === "circle" ? "place" : form, handle?.at);
      const snaps =
        board.editor.selected.length === 1 &&
        form === "platform" &&
        board.shapes.some(({ points }) => points[0] === to);
      const dragged = (points: Point[]) =>
        snaps ? [to] : shifted(points, [(at[0] - start[0]) / kx, (start[1] - at[1]) / ky]);
      board.held = !end;
      // Another program may have moved the entries in the meantime.
      if (board.items.includes(moved[0].item))
        move(board, moved, (points) => handle?.dragged(to) ?? dragged(points), end !== "dropped");
    };
  }

  protected enclose([x0, y0, x1, y1]: Box): void {
    const { editor, items, selected, projection: p } = this.scene;
    const isIn = ([left, top]: Point) => left >= x0 && left <= x1 && top >= y0 && top <= y1;
    const found = items.filter(
      ({ points }) => points.length && points.every((point) => isIn(p.point(...point))),
    );
    editor.select(onePerEntry(selected.concat(found)).map(({ path }) => path));
  }

  click(at: Point, adding = false): void {
    const { scene: board, tool, sketch } = this;
    const near = (point?: Point) => point && distance(board.projection.point(...point), at) < 5;
    if (tool === "select") this.select(at, adding);
    else if (tool === "platform") this.place(at);
    else if (!near(sketch.at(-1))) {
      const closes = tool === "polygon" && near(sketch[0]);
      if (!closes)
        sketch.push(this.pointed(at, tool === "circle" && sketch[0] ? "place" : tool, sketch[0]));
      if (closes || (tool !== "route" && tool !== "polygon")) this.finish();
    }
    board.show(board.projection.look);
  }

  /** select goes on to the next item at a pixel with each click, since a platform may hide a place. */
  private select(at: Point, adding: boolean): void {
    const [hits, selected] = [onePerEntry(this.hits(at, true)), onePerEntry(this.scene.selected)];
    const next =
      hits[
        adding
          ? 0
          : (hits.findIndex(({ key }) => key === selected[0]?.key && !selected[1]) + 1) %
            hits.length
      ];
    const keys = adding ? selected.filter(({ key }) => key !== next?.key) : [];
    if (next && (!adding || keys.length === selected.length)) keys.push(next);
    if (adding || !this.handleAt(at)) this.scene.editor.select(keys.map(({ path }) => path));
  }

  /** place scatters several platforms in the area at a pixel, if there is one. It makes the first template if there is none. */
  private place(at: Point): void {
    const { scene: board, templates, count, tool } = this;
    const template = templates.includes(this.template) ? this.template : (templates[0] ?? "unit");
    const [several, area] = [
      Number(count) > 1,
      this.hits(at, true).find(({ path }) => path[0] === "areas"),
    ];
    const entry = { template, ...(several ? { count } : { name: template }) };
    const [position, book] = [
      new Writer(board).position(this.pointed(at, tool)),
      (board.editor.forms as Panel | undefined)?.book,
    ];
    const value =
      several && area
        ? { ...entry, in: area.name }
        : { ...entry, at: book?.raised(position, template) ?? position };
    add(
      board,
      [["platforms", template, value]],
      ...(templates.length ? [] : [{ set: ["templates", template], to: {} }]),
    );
  }

  /** finish ends the shape that is being drawn, if it has enough points. */
  finish(): void {
    const { scene: board, tool, sketch } = this;
    if (tool === "select" || sketch.length < (tool === "place" ? 1 : tool === "polygon" ? 3 : 2))
      return;
    const name = tool === "place" || tool === "route" ? tool : "area";
    [this.tool, this.sketch] = ["select", []];
    add(board, [[`${name}s`, name, new Writer(board).value(tool, sketch)]]);
  }

  protected doubleClick(at: Point): void {
    const {
      scene: board,
      scene: {
        selected: [item],
      },
    } = this;
    const handle = this.handleAt(at);
    if (this.tool !== "select") this.finish();
    else if (!handle && !this.hits(at).length) board.zoom(2, ...at);
    else if (handle && item.points.length > (item.form === "route" ? 2 : 3)) {
      move(board, originals(board), (points) => points.filter((point) => point !== handle.at));
    }
  }
}
