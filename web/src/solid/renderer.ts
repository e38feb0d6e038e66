import { type Object3D, PerspectiveCamera, Scene, WebGLRenderer } from "three";
import { earthRadius } from "../map/outlines";
import type { Camera } from "./camera";

/** fineResolution renders more pixels than the canvas has, which smooths the edges. */
export const fineResolution = 1.5;

/** Renderer draws with WebGL off the screen, and copies its pictures to the map's canvases. */
export class Renderer {
  readonly hasGPU: boolean;
  private readonly gl = new WebGLRenderer({ alpha: true });
  private readonly closed = new AbortController();

  /** The constructor throws if the browser has no WebGL. */
  constructor(lost: () => void) {
    const context = this.gl.getContext();
    const debugInfo = context.getExtension("WEBGL_debug_renderer_info");
    const name = context.getParameter(debugInfo?.UNMASKED_RENDERER_WEBGL ?? context.RENDERER);
    this.hasGPU = !/swiftshader|llvmpipe|software|basic render/i.test(name);
    this.gl.domElement.addEventListener("webglcontextlost", lost, { signal: this.closed.signal });
  }

  /** quickResolution is low enough for pictures that move. */
  get quickResolution(): number {
    return this.hasGPU ? 1 : 0.5;
  }

  close(): void {
    this.closed.abort();
    this.gl.dispose();
    if (!this.gl.getContext().isContextLost()) this.gl.forceContextLoss();
  }

  /** draw adds objects to a canvas. The resolution is relative to the canvas's, along each side. */
  draw(g: CanvasRenderingContext2D, camera: Camera, objects: Object3D[], resolution: number): void {
    const picture = this.gl.domElement;
    const width = Math.ceil(g.canvas.width * resolution);
    const height = Math.ceil(g.canvas.height * resolution);
    if (picture.width !== width || picture.height !== height) this.gl.setSize(width, height, false);
    this.gl.render(new Scene().add(...objects), lensOf(camera));
    g.drawImage(picture, 0, 0, camera.flat.width, camera.flat.height);
  }
}

/** lensOf returns a camera of three.js that sees the same as the map's camera. */
function lensOf(camera: Camera): PerspectiveCamera {
  const { eye, distance, flat } = camera;
  const lens = new PerspectiveCamera();
  lens.position.copy(eye);
  lens.matrix.makeBasis(camera.right, camera.up, camera.forward.clone().negate());
  lens.quaternion.setFromRotationMatrix(lens.matrix);

  const altitude = camera.earth ? eye.length() - earthRadius : eye.z;
  const near = Math.max(distance / 100, altitude / 1000);
  const far = 100 * distance + (camera.earth ? 2 * eye.length() : altitude);
  // The edges of the map, in metres on the near plane.
  const pixel = near / camera.focal;
  const [middleX, middleY] = camera.middle;
  const left = -middleX * pixel;
  const right = (flat.width - middleX) * pixel;
  const top = middleY * pixel;
  const bottom = (middleY - flat.height) * pixel;
  lens.projectionMatrix.makePerspective(left, right, top, bottom, near, far);
  return lens;
}
