// Draws with WebGL, off the screen. Its pictures are copied to the map's own canvases, where they stay at no cost.
import { type Object3D, PerspectiveCamera, Scene, WebGLRenderer } from "three";
import { earthRadius } from "../map/outlines";
import type { Camera } from "./camera";

export class Renderer {
  /** share is that of the pixels, in each direction, that can be drawn for every picture. Without a GPU it is less than all. */
  readonly share: number;
  private readonly gl = new WebGLRenderer({ alpha: true });
  private readonly closed = new AbortController();

  /** The constructor throws if the browser has no WebGL. */
  constructor(lost: () => void) {
    const context = this.gl.getContext();
    const name = context.getParameter(
      context.getExtension("WEBGL_debug_renderer_info")?.UNMASKED_RENDERER_WEBGL ??
        context.RENDERER,
    );
    this.share = /swiftshader|llvmpipe|software|basic render/i.test(name) ? 0.5 : 1;
    this.gl.domElement.addEventListener("webglcontextlost", lost, { signal: this.closed.signal });
  }

  close(): void {
    this.closed.abort();
    this.gl.dispose();
    if (!this.gl.getContext().isContextLost()) this.gl.forceContextLoss();
  }

  /** draw adds objects to a canvas, with a share of its pixels in each direction. */
  draw(g: CanvasRenderingContext2D, camera: Camera, objects: Object3D[], share: number): void {
    const [width, height] = [g.canvas.width, g.canvas.height].map((side) =>
      Math.ceil(side * share),
    );
    if (this.gl.domElement.width !== width || this.gl.domElement.height !== height)
      this.gl.setSize(width, height, false);
    this.gl.render(new Scene().add(...objects), this.lensOf(camera));
    g.drawImage(this.gl.domElement, 0, 0, camera.flat.width, camera.flat.height);
  }

  private lensOf(camera: Camera): PerspectiveCamera {
    const {
      eye,
      right,
      up,
      forward,
      focal,
      distance,
      middle: [left, top],
      flat: { width, height },
    } = camera;
    const lens = new PerspectiveCamera();
    lens.position.copy(eye);
    lens.quaternion.setFromRotationMatrix(
      lens.matrix.makeBasis(right, up, forward.clone().negate()),
    );
    const altitude = camera.earth ? eye.length() - earthRadius : eye.z;
    const [near, far] = [
      Math.max(distance / 100, altitude / 1000),
      100 * distance + (camera.earth ? 2 * eye.length() : altitude),
    ];
    const pixel = near / focal;
    lens.projectionMatrix.makePerspective(
      -left * pixel,
      (width - left) * pixel,
      top * pixel,
      (top - height) * pixel,
      near,
      far,
    );
    return lens;
  }
}
