import { CanvasTexture, RepeatWrapping, Vector4 } from "three";
import type { Space } from "../answers";
import { type Look, Projection } from "../map/projection";
import { blankCanvas } from "./canvas";
import type { Painter } from "./painter";

const wholeEarth: Look = { x: 0, y: 0, span: 180 };

export interface SheetSize {
  /** spans is how many spans of the look the sheet covers. */
  spans: number;
  pixels: number;
  /** outermost marks the sheet that covers all of the globe, if the space is the earth. */
  outermost?: boolean;
}

/** Sheet is a picture of the flat map that is laid over the ground. */
export class Sheet {
  readonly texture = new CanvasTexture(document.createElement("canvas"));
  /** placement has the scale and the offset that lead from the mesh's uv to the texture. */
  readonly placement = new Vector4();
  private paintedKey = "";

  constructor(
    private readonly size: SheetSize,
    anisotropy: number,
  ) {
    this.texture.flipY = false;
    this.texture.anisotropy = anisotropy;
  }

  /** update lays the sheet around an anchor, and says whether its picture has changed. */
  update(space: Space, anchor: Look, painter: Painter): boolean {
    const { spans, pixels, outermost } = this.size;
    const isGlobal = space.kind === "earth" && outermost;
    const look = isGlobal ? wholeEarth : { x: anchor.x, y: anchor.y, span: spans * anchor.span };
    const p = new Projection(space, look, isGlobal ? 2 * pixels : pixels, pixels);
    // A sheet that would be larger than the earth leaves the ground to the outermost sheet.
    const unused = p.earth && look.span > wholeEarth.span;
    const left = p.left(anchor.x) / p.width;
    const top = p.top(anchor.y) / p.height;
    if (unused) this.placement.set(0, 0, -1, -1);
    else this.placement.set(p.kx / p.width, -p.ky / p.height, left, top);

    // From close by, one pixel of a road on the global sheet would colour the whole horizon.
    const layer = isGlobal && anchor.span < 1 ? painter.bare : painter.full;
    const key = layer.key + JSON.stringify(look);
    if (key === this.paintedKey) return false;
    this.paintedKey = key;
    const g = blankCanvas(p.width, p.height, this.texture.image).getContext("2d");
    if (g && !unused) layer.paint(g, p);
    if (isGlobal) this.texture.wrapS = RepeatWrapping;
    this.texture.needsUpdate = !unused;
    return true;
  }
}
