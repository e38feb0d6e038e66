import { BufferAttribute, BufferGeometry, Mesh, ShaderMaterial, Vector3 } from "three";
import { channels } from "../colours";
import { clamp } from "../format";
import { type Look, nearest } from "../map/projection";
import type { Camera } from "./camera";
import { gridOf, meshLines, xAxis, yAxis } from "./mesh";
import type { Painter } from "./painter";
import { Sheet, type SheetSize } from "./sheet";

/** sheetSizes are for the sheets that the shaders call near, middle and far. */
const sheetSizes: SheetSize[] = [
  { spans: 2.5, pixels: 1536 },
  { spans: 10, pixels: 1024 },
  { spans: 40, pixels: 1024, outermost: true },
];

const vertexShader = `
  uniform vec4 sheets[3];
  uniform vec3 centre;
  uniform float horizonHaze;
  varying vec2 near, middle, far;
  varying float haze;
  void main() {
    vec4 seen = modelViewMatrix * vec4(position, 1.0);
    near = uv * sheets[0].xy + sheets[0].zw;
    middle = uv * sheets[1].xy + sheets[1].zw;
    far = uv * sheets[2].xy + sheets[2].zw;
    float facing = abs(dot(normalize(seen.xyz), normalize(seen.xyz - centre)));
    haze = horizonHaze * pow(1.0 - facing, 4.0);
    gl_Position = projectionMatrix * seen;
  }`;

// Each sheet fades into the next at its rim. Reading a texture is slow without a GPU, so a sheet is
// read only where it shows.
const fragmentShader = `
  uniform sampler2D maps[3];
  uniform vec3 air;
  varying vec2 near, middle, far;
  varying float haze;
  float inside(vec2 at) {
    float fromMiddle = max(abs(at.x - 0.5), abs(at.y - 0.5));
    return clamp(6.0 - 12.5 * fromMiddle, 0.0, 1.0);
  }
  void main() {
    float first = inside(near);
    float second = (1.0 - first) * inside(middle);
    float third = 1.0 - first - second;
    vec3 colour = vec3(0.0);
    if (inside((near - 0.5) * 0.98 + 0.5) > 0.0) colour += first * texture2D(maps[0], near).rgb;
    if (inside((near - 0.5) * 1.02 + 0.5) < 1.0) {
      colour += second * texture2D(maps[1], middle).rgb;
      if (inside((middle - 0.5) * 1.02 + 0.5) < 1.0) colour += third * texture2D(maps[2], far).rgb;
    }
    gl_FragColor = vec4(mix(colour, air, haze), 1.0);
  }`;

/** Ground is one mesh, finest in the middle, with the flat map laid over it at three scales. */
export class Ground {
  readonly mesh: Mesh<BufferGeometry, ShaderMaterial>;
  /** version counts the changes of the mesh and the sheets. */
  version = 0;
  private readonly sheets: Sheet[];
  /** anchor is the look for which the sheets and the mesh were made. */
  private anchor?: Look;
  private paintedKey = "";
  private shapedKey = "";
  /** pauseUntil leaves time for other work after the sheets have been painted. */
  private pauseUntil = 0;

  constructor(anisotropy: number) {
    this.sheets = sheetSizes.map((size) => new Sheet(size, anisotropy));
    const uniforms = {
      maps: { value: this.sheets.map((sheet) => sheet.texture) },
      sheets: { value: this.sheets.map((sheet) => sheet.placement) },
      centre: { value: new Vector3() },
      air: { value: new Vector3() },
      horizonHaze: { value: 0 },
    };
    const material = new ShaderMaterial({ uniforms, vertexShader, fragmentShader });
    this.mesh = new Mesh(new BufferGeometry(), material);
    this.mesh.frustumCulled = false;
  }

  /**
   * update adapts the ground to a camera. air is the colour of the haze at the horizon. If painting
   * has to wait, update returns for how many milliseconds.
   */
  update(camera: Camera, painter: Painter, air: string): number {
    this.setHaze(camera, air);
    const { look } = camera.flat;
    const old = this.anchor ?? look;
    const dx = nearest(look.x - old.x, camera.earth ? 360 : 0);
    const spansAway = Math.hypot(dx, look.y - old.y) / look.span;
    const doublings = Math.abs(Math.log2(look.span / old.span));
    const hasDrifted = spansAway > 0.25 || doublings > 0.35;
    const hasJumped = spansAway > 2 || doublings > 2;

    const wanted = hasDrifted ? look : old;
    const pause = hasJumped ? 0 : this.pauseUntil - performance.now();
    if (pause <= 0) this.paint(camera, wanted, painter);
    this.shape(camera, this.anchor ?? look);
    const upToDate = this.anchor === wanted && this.paintedKey === painter.full.key;
    return upToDate ? 0 : pause;
  }

  private setHaze(camera: Camera, air: string): void {
    const { uniforms } = this.mesh.material;
    const centre = camera.seen(new Vector3());
    uniforms.centre.value.set(centre.x, centre.y, -centre.z); // In WebGL, z points backwards.
    uniforms.air.value.fromArray(channels(air)).divideScalar(255);
    uniforms.horizonHaze.value = camera.earth ? clamp(camera.flat.look.span, 0.25, 0.7) : 0;
  }

  private paint(camera: Camera, anchor: Look, painter: Painter): void {
    const start = performance.now();
    this.anchor = anchor;
    this.paintedKey = painter.full.key;
    const changed = this.sheets.map((sheet) => sheet.update(camera.flat.space, anchor, painter));
    if (!changed.includes(true)) return;
    this.version++;
    const end = performance.now();
    this.pauseUntil = end + 200 + 5 * (end - start);
  }

  private shape(camera: Camera, anchor: Look): void {
    const key = JSON.stringify([anchor, camera.angle.exaggeration, !camera.relief]);
    if (key === this.shapedKey) return;
    this.shapedKey = key;
    this.version++;

    // Corners count from the anchor, since single precision resolves only a metre on the earth.
    const origin = camera.world([anchor.x, anchor.y, 0]);
    const xs = meshLines(camera, anchor, xAxis);
    const corners: number[] = [];
    const uv: number[] = [];
    for (const y of meshLines(camera, anchor, yAxis)) {
      for (const x of xs) {
        const corner = camera.world([x, y, camera.ground(x, y)]).sub(origin);
        corners.push(corner.x, corner.y, corner.z);
        uv.push(x - anchor.x, y - anchor.y);
      }
    }
    this.mesh.geometry.dispose();
    this.mesh.geometry = gridOf(corners, xs.length);
    this.mesh.geometry.setAttribute("uv", new BufferAttribute(new Float32Array(uv), 2));
    this.mesh.position.copy(origin);
  }
}
