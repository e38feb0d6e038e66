// The translucent surfaces of the volumes that sensors cover.
import { DoubleSide, Mesh, ShaderMaterial, Vector4 } from "three";
import type { Volume } from "../answers";
import { channels } from "../colours";
import { type Pen, penOf } from "../map/figures";
import type { Place } from "../map/projection";
import type { Camera } from "./camera";
import type { Standing } from "./figures";
import { gridOf } from "./mesh";
import { sectionsOf } from "./volumes";

// A shell is densest where it is seen edge on. It is drawn a little nearer than it is, or the
// ground would flicker through its floor.
const vertexShader = `
  varying float density;
  void main() {
    vec4 seen = modelViewMatrix * vec4(position, 1.0);
    float facing = min(1.0, abs(dot(normalize(seen.xyz), normalMatrix * normal)));
    density = 0.5 + pow(1.0 - facing, 2.0);
    gl_Position = projectionMatrix * vec4(0.985 * seen.xyz, 1.0);
  }`;
const fragmentShader = `
  uniform vec4 ink;
  varying float density;
  void main() {
    gl_FragColor = vec4(ink.rgb, ink.a * density);
  }`;

export interface Shell {
  volume: Volume;
  at: Place;
  pen: Pen;
}

/** shellsOf returns a shell for each figure that has a volume and is filled. */
export function shellsOf(figures: Standing[]): Shell[] {
  return figures.flatMap(({ figure, colour, at }) => {
    const pen = penOf(figure, colour);
    return figure.volume && at && pen.fill ? [{ volume: figure.volume, at, pen }] : [];
  });
}

/** Shells makes meshes that share one material. */
export class Shells {
  private readonly ink = new Vector4();
  private readonly material = new ShaderMaterial({
    uniforms: { ink: { value: this.ink } },
    vertexShader,
    fragmentShader,
    transparent: true,
    side: DoubleSide,
    forceSinglePass: true,
    depthWrite: false,
  });

  /** meshesOf returns a mesh for each shell. The caller disposes of their geometries. */
  meshesOf(camera: Camera, shells: Shell[]): Mesh[] {
    // Many shells are paler, since they lie over each other and must not hide the map.
    const strength = 1.3 * shells.length ** -0.35;
    return shells.map((shell) => this.meshOf(camera, shell, strength));
  }

  private meshOf(camera: Camera, { volume, at, pen }: Shell, strength: number): Mesh {
    const sections = sectionsOf(volume, at, camera.earth);
    const places = sections.flatMap((section) => section.places);
    const open = sections.flatMap((section) => section.open);
    const corners = places.flatMap((place) => camera.world(place).sub(camera.target).toArray());
    const hasOpenCorner = (cell: number[]): boolean => cell.some((corner) => open[corner]);
    const geometry = gridOf(corners, sections[0].places.length, hasOpenCorner);
    geometry.computeVertexNormals();

    const mesh = new Mesh(geometry, this.material);
    mesh.position.copy(camera.target);
    const [red, green, blue] = channels(pen.colour).map((channel) => channel / 255);
    mesh.onBeforeRender = (): void => {
      this.ink.set(red, green, blue, pen.fill * strength);
      this.material.uniformsNeedUpdate = true;
    };
    return mesh;
  }
}
