import { DoubleSide, Mesh, ShaderMaterial, Vector4 } from "three";
import type { Volume } from "../answers";
import { channels } from "../colours";
import type { Pen } from "../map/figures";
import { earthRadius, onEarth, radians } from "../map/outlines";
import type { Place } from "../map/projection";
import type { Camera } from "./camera";
import { gridOf } from "./ground";

// A shell is densest where it is seen edge on. It is drawn a little nearer than it is, or the ground would flicker through its floor.
const vertexShader = `
  varying float density;
  void main() {
    vec4 seen = modelViewMatrix * vec4(position, 1.0);
    density = 0.5 + pow(1.0 - min(1.0, abs(dot(normalize(seen.xyz), normalMatrix * normal))), 2.0);
    gl_Position = projectionMatrix * vec4(0.985 * seen.xyz, 1.0);
  }`;
const fragmentShader = `
  uniform vec4 ink;
  varying float density;
  void main() { gl_FragColor = vec4(ink.rgb, ink.a * density); }`;

interface Shell {
  volume: Volume;
  at: Place;
  pen: Pen;
}

/** Section is a volume along one bearing, outwards on the floor and back on the ceiling. open says where anything is covered. */
interface Section {
  places: Place[];
  open: boolean[];
}

export function sectionsOf(volume: Volume, [x, y]: Place, earth: boolean): Section[] {
  const { bearing_deg, angle_deg, distances_m, ceilings_m, floors_m } = volume;
  const rays = floors_m.length > 1 ? floors_m.length - 1 : Math.ceil(angle_deg / 6);
  return Array.from({ length: rays + 1 }, (_, ray) => {
    const [bearing, floors] = [
      (bearing_deg + angle_deg * (ray / rays - 0.5)) * radians,
      floors_m[ray] ?? floors_m[0],
    ];
    const [east, north] = [Math.sin(bearing), Math.cos(bearing)];
    const place = (d: number, z: number): Place => {
      return earth
        ? [...onEarth([x, y], bearing, d / earthRadius), z]
        : [x + d * east, y + d * north, z];
    };
    const open = floors.map((z, i) => z < ceilings_m[i]);
    const last = open.lastIndexOf(true);
    // Beyond the last open ring, the ceiling may sink far into a shadow. The section ends where it meets the floor.
    const tip = (): Place => {
      if (last < 0 || ceilings_m[last + 1] >= floors[last])
        return place(distances_m[last + 1], ceilings_m[last + 1]);
      const share = (ceilings_m[last] - floors[last]) / (ceilings_m[last] - ceilings_m[last + 1]);
      return place(
        distances_m[last] + share * (distances_m[last + 1] - distances_m[last]),
        floors[last],
      );
    };
    const [floor, ceiling] = [floors, ceilings_m].map((heights) =>
      heights.map((z, i) => (i > last ? tip() : place(distances_m[i], z))),
    );
    return { places: [...floor, ...ceiling.reverse()], open: [...open, ...open.toReversed()] };
  });
}

/** edgesOf returns the lines that outline a volume: its rims, where its floor leaves the ground, and the sides of a sector. */
export function edgesOf(volume: Volume, at: Place, camera: Camera): Place[][] {
  const sections = sectionsOf(volume, at, camera.earth);
  const [rings, rays] = [volume.distances_m.length, sections.length - 1];
  const ends = sections.map(({ open }) =>
    Math.min(open.lastIndexOf(true, rings - 1) + 1, rings - 1),
  );
  const outwards = (ray: number) =>
    sections[ray].places.filter((_, i) => Math.min(i, 2 * rings - 1 - i) <= ends[ray]);
  const top = (ray: number) =>
    2 * rings -
    1 -
    Math.min(ends[ray], volume.ceilings_m.lastIndexOf(Math.max(...volume.ceilings_m)));
  const rims = [
    sections.map(({ places }, ray) => places[ends[ray]]),
    sections.map(({ places }, ray) => places[top(ray)]),
  ];
  const foot = sections.map(
    ({ places }) =>
      places.slice(0, rings).findLast(([x, y, z]) => z < camera.ground(x, y) + 1) ?? places[0],
  );
  return [...rims, foot, ...(volume.angle_deg < 360 ? [0, rays] : []).map(outwards)];
}

export class Volumes {
  private readonly material = new ShaderMaterial({
    uniforms: { ink: { value: new Vector4() } },
    vertexShader,
    fragmentShader,
    transparent: true,
    side: DoubleSide,
    forceSinglePass: true,
    depthWrite: false,
  });

  /** meshesOf makes many shells paler, since they lie over each other and must not hide the map. */
  meshesOf(camera: Camera, shells: Shell[]): Mesh[] {
    return shells.map(({ volume, at, pen }) => {
      const sections = sectionsOf(volume, at, camera.earth);
      const corners = sections.flatMap(({ places }) =>
        places.flatMap((place) => camera.world(place).sub(camera.target).toArray()),
      );
      const open = sections.flatMap((section) => section.open);
      const mesh = new Mesh(
        gridOf(corners, sections[0].places.length, (cell) => cell.some((corner) => open[corner])),
        this.material,
      );
      mesh.geometry.computeVertexNormals();
      mesh.position.copy(camera.target);
      mesh.onBeforeRender = (): void => {
        this.material.uniforms.ink.value.set(
          ...channels(pen.colour).map((c) => c / 255),
          1.3 * pen.fill * shells.length ** -0.35,
        );
        this.material.uniformsNeedUpdate = true;
      };
      return mesh;
    });
  }
}
