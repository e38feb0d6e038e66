import { mostSelected, toggled } from "../address";
import type { Box } from "../answers";
import type { Scene } from "./scene";

type Point = [number, number];

/** Drag takes the moves of a press that does not pan, and its end. */
export type Drag = (at: Point, end?: "dropped" | "cancelled") => void;

/** Presses turns the pointer on a map into panning and zooming. The view and the editor say what else it does. */
export abstract class Presses<S extends Pick<Scene, "canvas" | "pan" | "zoom"> & Partial<Pick<Scene, "solid" | "turn">>> {
  /** band is the rectangle that is being dragged with Shift. */
  band?: Box;
  /** pointer is where the pointer rests on the map. */
  pointer?: Point;
  private readonly pointers = new Map<number, Point>();
  private start: Point = [0, 0];
  private dragged = false;
  private banding = false;
  private turning = false;
  private drag?: Drag;

  constructor(readonly scene: S, private readonly changed: () => void) {
    const { canvas } = scene;
    canvas.onpointerdown = (e) => this.down(e);
    canvas.onpointermove = (e) => this.move(e);
    canvas.onpointerup = canvas.onpointercancel = (e) => this.up(e);
    canvas.onpointerleave = () => this.hover(undefined);
    canvas.oncontextmenu = () => !scene.solid;
    canvas.ondblclick = (e) => this.doubleClick([e.offsetX, e.offsetY]);
    canvas.addEventListener("wheel", (e) => this.wheel(e), { passive: false });
  }

  /** pressed is set while a button or a finger is down on the map. */
  get pressed(): boolean { return this.pointers.size > 0; }

  private wheel(e: WheelEvent): void {
    e.preventDefault();
    // A pinch on a touchpad comes as a wheel with Ctrl, in small steps.
    const pixels = e.deltaY * (e.deltaMode ? 30 : 1) * (e.ctrlKey ? 5 : 1);
    this.scene.zoom(Math.exp(-Math.max(-300, Math.min(300, pixels)) / 400), e.offsetX, e.offsetY);
  }

  private down(e: PointerEvent): void {
    this.turning = !!this.scene.solid && (e.button !== 0 || e.ctrlKey || e.metaKey);
    if (e.button !== 0 && !this.turning) return;
    this.scene.canvas.setPointerCapture(e.pointerId);
    this.start = [e.offsetX, e.offsetY];
    this.pointers.set(e.pointerId, this.start);
    this.dragged = this.pointers.size > 1;
    this.banding = e.shiftKey;
  }

  private move(e: PointerEvent): void {
    const [at, before] = [[e.offsetX, e.offsetY] as Point, this.pointers.get(e.pointerId)];
    if (!before) return this.hover(at);
    if (!this.dragged && distance(at, this.start) <= 4) return;
    if (!this.dragged && !this.banding) this.drag = this.grab?.(this.start);
    this.dragged = true;
    this.pointers.set(e.pointerId, at);
    const other = [...this.pointers].find(([id]) => id !== e.pointerId)?.[1];
    const [x, y] = this.start;
    if (other) this.pinch(before, at, other);
    else if (this.drag) this.drag(at);
    else if (this.turning) this.scene.turn?.((at[0] - before[0]) / 3, (before[1] - at[1]) / 3);
    else if (this.banding) this.band = [Math.min(x, at[0]), Math.min(y, at[1]), Math.max(x, at[0]), Math.max(y, at[1])];
    else this.scene.pan(at[0] - before[0], at[1] - before[1]);
    this.hover(this.drag && at);
  }

  /** pinch takes the move of one finger. In three dimensions, a twist turns the map, and both fingers upwards tilt it. */
  private pinch(before: Point, at: Point, other: Point): void {
    const [from, to] = [before, at].map(([x, y]) => (Math.atan2(y - other[1], x - other[0]) * 180) / Math.PI);
    this.scene.zoom((distance(at, other) || 1) / (distance(before, other) || 1), ...(this.scene.solid ? [] : other));
    this.scene.turn?.(from - to, (before[1] - at[1]) / 6);
  }

  private up(e: PointerEvent): void {
    if (!this.pointers.delete(e.pointerId)) return;
    if (e.type === "pointerup" && this.band) this.enclose(this.band);
    else if (e.type === "pointerup" && !this.dragged && !this.turning) this.click([e.offsetX, e.offsetY], e.shiftKey);
    this.release(e.type === "pointerup" ? "dropped" : "cancelled");
  }

  protected release(end: "dropped" | "cancelled"): void {
    this.drag?.(this.pointer ?? this.start, end);
    if (end === "cancelled") this.pointers.clear();
    this.drag = this.band = undefined;
    this.changed();
  }

  protected hover(at: Point | undefined): void {
    this.pointer = at;
    this.changed();
  }

  protected doubleClick(at: Point): void { this.scene.zoom(2, ...at); }
  protected grab?(start: Point): Drag | undefined;
  protected abstract enclose(band: Box): void;
  protected abstract click(at: Point, adding: boolean): void;
}

/** Gestures selects entities on the map of a run, and takes its keys. */
export class Gestures extends Presses<Scene> {
  /** hovered is the entity under the pointer. */
  hovered?: { id: string; at: Point };

  key(e: KeyboardEvent): void {
    const { scene } = this;
    const arrows: Record<string, Point> = { ArrowLeft: [60, 0], ArrowRight: [-60, 0], ArrowUp: [0, 60], ArrowDown: [0, -60] };
    const { width, height } = scene.projection;
    if (e.altKey || e.ctrlKey || e.metaKey) return;
    if (e.key in arrows && e.shiftKey && scene.solid) scene.turn(-arrows[e.key][0] / 12, arrows[e.key][1] / 12);
    else if (e.key in arrows) scene.pan(...arrows[e.key]);
    else if (e.key === "Enter") this.click([width / 2, height / 2], e.shiftKey, Infinity);
    else return;
    e.preventDefault();
  }

  protected enclose(band: Box): void {
    const { scene, scene: { run: { page } } } = this;
    page.select([...page.address.selected, ...scene.within(band).slice(0, mostSelected).map((i) => scene.frame!.id(i))], "inspect");
  }

  protected click(at: Point, adding: boolean, reach?: number): void {
    const [{ frame, run: { page } }, index] = [this.scene, this.scene.at(...at, reach)];
    if (index >= 0) page.select(toggled(adding ? page.address.selected : [], frame!.id(index)), "inspect");
    if (index >= 0 || adding) return;
    const road = this.scene.roadAt(...at);
    page.select([]);
    if (road) page.set({ road, tab: "inspect" });
  }

  protected hover(at: Point | undefined): void {
    const index = at ? this.scene.at(...at) : -1;
    this.hovered = at && index >= 0 ? { id: this.scene.frame!.id(index), at } : undefined;
    super.hover(at);
  }
}

export function distance(a: Point, b: Point): number {
  return Math.hypot(a[0] - b[0], a[1] - b[1]);
}
