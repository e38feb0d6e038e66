// The ground as one mesh, which is finest in the middle, with the flat map painted onto it at three scales.
import {
  BufferAttribute,
  BufferGeometry,
  CanvasTexture,
  Mesh,
  RepeatWrapping,
  ShaderMaterial,
  Vector3,
  Vector4,
} from "three";
import { channels } from "../colours";
import { clamp } from "../format";
import { radians } from "../map/outlines";
import { type Look, nearest, Projection } from "../map/projection";
import type { Camera } from "./camera";

/** sheets are the pictures of the map: how many spans of the look each covers, and its side in pixels. */
const sheets = [
  [2.5, 1536],
  [10, 1024],
  [40, 1024],
];

const vertexShader = `
  uniform vec4 sheets[3];
  uniform vec3 centre;
  uniform float globe;
  varying vec2 near, middle, far;
  varying float haze;
  void main() {
    vec4 seen = modelViewMatrix * vec4(position, 1.0);
    near = uv * sheets[0].xy + sheets[0].zw;
    middle = uv * sheets[1].xy + sheets[1].zw;
    far = uv * sheets[2].xy + sheets[2].zw;
    haze = globe * pow(1.0 - abs(dot(normalize(seen.xyz), normalize(seen.xyz - centre))), 4.0);
    gl_Position = projectionMatrix * seen;
  }`;

// Without a GPU each look-up is dear, so only the rim of a sheet takes two.
const fragmentShader = `
  uniform sampler2D maps[3];
  uniform vec3 air;
  varying vec2 near, middle, far;
  varying float haze;
  float inside(vec2 at) { return clamp(6.0 - 12.5 * max(abs(at.x - 0.5), abs(at.y - 0.5)), 0.0, 1.0); }
  void main() {
    float first = inside(near), second = (1.0 - first) * inside(middle), third = 1.0 - first - second;
    vec3 colour = vec3(0.0);
    if (inside((near - 0.5) * 0.98 + 0.5) > 0.0) colour += first * texture2D(maps[0], near).rgb;
    if (inside((near - 0.5) * 1.02 + 0.5) < 1.0) {
      colour += second * texture2D(maps[1], middle).rgb;
      if (inside((middle - 0.5) * 1.02 + 0.5) < 1.0) colour += third * texture2D(maps[2], far).rgb;
    }
    gl_FragColor = vec4(mix(colour, air, haze), 1.0);
  }`;

/** Painter draws the flat map. Besides the projection, ground decides the bare picture, and content the whole one. */
export interface Painter {
  ground: string;
  content: string;
  paint(g: CanvasRenderingContext2D, p: Projection, bare: boolean): void;
}

export class Ground {
  readonly mesh: Mesh<BufferGeometry, ShaderMaterial>;
  /** version counts the changes. */
  version = 0;
  private readonly maps = sheets.map(() => new CanvasTexture(document.createElement("canvas")));
  private readonly painted: string[] = [];
  /** anchor is the look for which the sheets and the mesh were made. */
  private anchor?: Look;
  private shaped = "";
  /** restUntil leaves time for other work after the sheets have been painted. */
  private restUntil = 0;

  constructor(anisotropy: number) {
    for (const map of this.maps) Object.assign(map, { flipY: false, anisotropy });
    const values = {
      maps: this.maps,
      sheets: sheets.map(() => new Vector4()),
      centre: new Vector3(),
      air: new Vector3(),
      globe: 0,
    };
    const uniforms = Object.fromEntries(
      Object.entries(values).map(([name, value]) => [name, { value }]),
    );
    this.mesh = new Mesh(
      new BufferGeometry(),
      new ShaderMaterial({ uniforms, vertexShader, fragmentShader }),
    );
    this.mesh.frustumCulled = false;
  }

  /** update takes the colour of the haze at the horizon. If painting has to wait, it returns for how many milliseconds. */
  update(camera: Camera, painter: Painter, air: string): number {
    const { look, periodX } = camera.flat;
    const { uniforms } = this.mesh.material;
    uniforms.air.value.fromArray(channels(air)).divideScalar(255);
    uniforms.centre.value.copy(camera.seen(new Vector3())).z *= -1;
    uniforms.globe.value = camera.earth ? clamp(look.span, 0.25, 0.7) : 0;

    let anchor = this.anchor ?? look;
    const away =
      Math.hypot(nearest(look.x - anchor.x, camera.earth ? periodX : 0), look.y - anchor.y) /
      look.span;
    const zoomed = Math.abs(Math.log2(look.span / anchor.span));
    if (away > 0.25 || zoomed > 0.35) anchor = look;
    const rest = away > 2 || zoomed > 2 ? 0 : this.restUntil - performance.now();
    if (rest <= 0) this.paint(camera, anchor, painter);
    this.shape(camera, this.anchor ?? look);
    return anchor === this.anchor && this.painted[0].startsWith(painter.content) ? 0 : rest;
  }

  private paint({ flat: { space }, earth }: Camera, anchor: Look, painter: Painter): void {
    const [start, before] = [performance.now(), this.version];
    this.anchor = anchor;
    sheets.forEach(([spans, side], i) => {
      const [map, span, whole] = [
        this.maps[i],
        spans * anchor.span,
        earth && i === sheets.length - 1,
      ];
      const look = whole ? { x: 0, y: 0, span: 180 } : { x: anchor.x, y: anchor.y, span };
      const p = new Projection(space, look, whole ? 2 * side : side, side);
      const place: Vector4 = this.mesh.material.uniforms.sheets.value[i];
      place.set(
        p.kx / p.width,
        -p.ky / p.height,
        p.left(anchor.x) / p.width,
        p.top(anchor.y) / p.height,
      );
      // A sheet that would be larger than the earth is left to the whole one.
      const unused = earth && !whole && span > 180;
      if (unused) place.set(0, 0, -1, -1);
      const bare = whole && anchor.span < 1; // or one pixel of a road would colour the horizon
      const wanted = (bare ? painter.ground : painter.content) + JSON.stringify(look);
      if (wanted === this.painted[i]) return;
      this.painted[i] = wanted;
      this.version++;
      const g = Object.assign(map.image, { width: p.width, height: p.height }).getContext("2d");
      if (g && !unused) painter.paint(g, p, bare);
      if (whole) map.wrapS = RepeatWrapping;
      map.needsUpdate = !unused;
    });
    if (this.version > before)
      this.restUntil = performance.now() + 200 + 5 * (performance.now() - start);
  }

  /** shape makes the mesh. Its corners count from the anchor, since single precision has only a metre on the earth. */
  private shape(camera: Camera, anchor: Look): void {
    const wanted = JSON.stringify([anchor, camera.angle.exaggeration, !camera.relief]);
    if (wanted === this.shaped) return;
    this.shaped = wanted;
    this.version++;
    const [xs, ys, origin] = [
      meshLines(camera, anchor, 0),
      meshLines(camera, anchor, 1),
      camera.world([anchor.x, anchor.y, 0]),
    ];
    const corners = ys.flatMap((y) =>
      xs.flatMap((x) =>
        camera
          .world([x, y, camera.ground(x, y)])
          .sub(origin)
          .toArray(),
      ),
    );
    const places = ys.flatMap((y) => xs.flatMap((x) => [x - anchor.x, y - anchor.y]));
    this.mesh.geometry.dispose();
    this.mesh.geometry = gridOf(corners, xs.length).setAttribute(
      "uv",
      new BufferAttribute(new Float32Array(places), 2),
    );
    this.mesh.position.copy(origin);
  }
}

/** gridOf joins rows of corners by triangles. keeps is asked with the four corners of each cell. */
export function gridOf(
  corners: number[],
  columns: number,
  keeps = (_: number[]): boolean => true,
): BufferGeometry {
  const triangles: number[] = [];
  for (let i = 0; i < corners.length / 3 - columns; i++) {
    const [right, above] = [i + 1, i + columns];
    if (right % columns && keeps([i, right, above, above + 1]))
      triangles.push(i, right, above + 1, i, above + 1, above);
  }
  return new BufferGeometry()
    .setAttribute("position", new BufferAttribute(new Float32Array(corners), 3))
    .setIndex(triangles);
}

/** meshLines returns the values of x or y at which the mesh has corners. On terrain they are some of its own. */
export function meshLines({ earth, relief }: Camera, anchor: Look, axis: number): number[] {
  const [middle, { span }] = [axis ? anchor.y : anchor.x, anchor];
  const [reach, lines] = [earth ? 180 : 20 * span, [] as number[]];
  // A chord of this many degrees is so flat that it stays within a pixel of the globe.
  const finest = earth ? Math.sqrt(span / radians / 200) : reach;
  for (let d = 0; d < reach; d += Math.min(Math.max(finest, d / 3), earth ? 4 : reach))
    lines.push(middle - d, middle + d);
  if (relief) {
    const [step, size] = [relief.steps[axis], relief.box[axis + 2] - relief.box[axis]];
    const first =
      earth && !axis
        ? middle + nearest(relief.box[0] + size / 2 - middle, 360) - size / 2
        : relief.box[axis];
    const stride = (at: number) =>
      Math.ceil(Math.max(span / 50, Math.abs(at - middle) / 25) / step) * step;
    for (let at = first; at < first + size - step / 2; at += stride(at)) lines.push(at);
    lines.push(first - step / 100, first + size, first + size + step / 100);
  }
  const [least, most] = earth && axis ? [-90, 90] : [middle - reach, middle + reach];
  return [...new Set([least, most, ...lines].map((at) => clamp(at, least, most)))].sort(
    (a, b) => a - b,
  );
}
