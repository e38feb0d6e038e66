// The geometry of the volume that a sensor covers. A volume is sampled along rays from the sensor,
// and has a floor and a ceiling where a ray meets each ring of distance.
import type { Volume } from "../answers";
import { earthRadius, onEarth, radians } from "../map/outlines";
import type { Place } from "../map/projection";
import type { Camera } from "./camera";

/** Section is a cut through a volume along one ray. */
interface Section {
  /** places run outwards on the floor, and back on the ceiling. */
  places: Place[];
  /** open says for each place whether there is room between floor and ceiling. */
  open: boolean[];
}

/** degreesPerRay is the spacing of rays in a volume whose floor is the same all round. */
const degreesPerRay = 6;

export function sectionsOf(volume: Volume, [x, y]: Place, earth: boolean): Section[] {
  const { bearing_deg, angle_deg, floors_m } = volume;
  const lastRay = floors_m.length > 1 ? floors_m.length - 1 : Math.ceil(angle_deg / degreesPerRay);
  return Array.from({ length: lastRay + 1 }, (_, ray) => {
    const bearing = (bearing_deg + angle_deg * (ray / lastRay - 0.5)) * radians;
    const placeAt = (distance: number, z: number): Place => {
      if (earth) return [...onEarth([x, y], bearing, distance / earthRadius), z];
      return [x + distance * Math.sin(bearing), y + distance * Math.cos(bearing), z];
    };
    return sectionOf(volume, floors_m[ray] ?? floors_m[0], placeAt);
  });
}

function sectionOf(
  volume: Volume,
  floors: number[],
  placeAt: (distance: number, z: number) => Place,
): Section {
  const open = floors.map((floor, ring) => floor < volume.ceilings_m[ring]);
  const lastOpen = open.lastIndexOf(true);
  const placeOnRing = (z: number, ring: number): Place => {
    if (ring > lastOpen) return placeAt(...tipOf(volume, floors, lastOpen));
    return placeAt(volume.distances_m[ring], z);
  };
  const floor = floors.map(placeOnRing);
  const ceiling = volume.ceilings_m.map(placeOnRing);
  return { places: [...floor, ...ceiling.reverse()], open: [...open, ...open.toReversed()] };
}

/**
 * tipOf returns where a section ends. Beyond the last open ring, the ceiling may sink far into a
 * shadow, so the section ends where the ceiling meets the floor.
 */
function tipOf(volume: Volume, floors: number[], lastOpen: number): [distance: number, z: number] {
  const { distances_m: distances, ceilings_m: ceilings } = volume;
  const next = lastOpen + 1;
  if (lastOpen < 0 || ceilings[next] >= floors[lastOpen]) return [distances[next], ceilings[next]];
  const share = (ceilings[lastOpen] - floors[lastOpen]) / (ceilings[lastOpen] - ceilings[next]);
  const distance = distances[lastOpen] + share * (distances[next] - distances[lastOpen]);
  return [distance, floors[lastOpen]];
}

/**
 * edgesOf returns the lines that outline a volume: its outer rim, its top rim, the line where its
 * floor leaves the ground, and the sides of a sector.
 */
export function edgesOf(volume: Volume, at: Place, camera: Camera): Place[][] {
  const sections = sectionsOf(volume, at, camera.earth);
  const rings = volume.distances_m.length;
  const highestRing = volume.ceilings_m.lastIndexOf(Math.max(...volume.ceilings_m));
  const outerRim: Place[] = [];
  const topRim: Place[] = [];
  const foot: Place[] = [];
  const sides: Place[][] = [];
  for (const [ray, { places, open }] of sections.entries()) {
    const floor = places.slice(0, rings);
    const ceiling = places.slice(rings).reverse();
    const lastRing = Math.min(open.lastIndexOf(true, rings - 1) + 1, rings - 1);
    outerRim.push(floor[lastRing]);
    topRim.push(ceiling[Math.min(lastRing, highestRing)]);
    foot.push(floor.findLast((place) => camera.isGrounded(place)) ?? floor[0]);
    const isSide = volume.angle_deg < 360 && (ray === 0 || ray === sections.length - 1);
    if (isSide) {
      sides.push([...floor.slice(0, lastRing + 1), ...ceiling.slice(0, lastRing + 1).reverse()]);
    }
  }
  return [outerRim, topRim, foot, ...sides];
}
