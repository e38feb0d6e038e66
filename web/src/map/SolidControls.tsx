import type { JSX } from "preact";
import { IconButton } from "../parts/Icon";
import type { Scene } from "./scene";

/** SolidButtons switch to three dimensions, and there turn and tilt the map. */
export function SolidButtons({ scene }: { scene: Scene }): JSX.Element | null {
  const { about, page } = scene.run;
  const angle = scene.camera?.angle;
  if (about.space.kind === "none") return null;
  return (
    <>
      <button
        type="button"
        class="square apart"
        aria-label="Three dimensions"
        title="Three dimensions (V)"
        aria-pressed={!!page.address.angle}
        onClick={() => scene.toggleSolid()}
      >
        3D
      </button>
      {angle && (
        <>
          <button
            type="button"
            class="square"
            aria-label="Face north"
            title="Face north (N)"
            onClick={() => scene.faceNorth()}
          >
            <svg class="compass" viewBox="-10 -10 20 20" aria-hidden="true">
              <g transform={`rotate(${-angle.heading})`}>
                <path d="M0-9l3.5 9h-7z" />
                <path d="M0 9l3.5-9h-7z" />
              </g>
            </svg>
          </button>
          <IconButton
            icon="undo"
            label="Turn left"
            shortcut="Shift ←"
            onClick={() => scene.turn(-15, 0)}
          />
          <IconButton
            icon="redo"
            label="Turn right"
            shortcut="Shift →"
            onClick={() => scene.turn(15, 0)}
          />
          <IconButton
            icon="level"
            label="Tilt towards the horizon"
            shortcut="Shift ↑"
            onClick={() => scene.turn(0, 10)}
          />
          <IconButton
            icon="plan"
            label="Tilt towards the ground"
            shortcut="Shift ↓"
            onClick={() => scene.turn(0, -10)}
          />
        </>
      )}
    </>
  );
}

/** Exaggeration says and chooses by how much heights are exaggerated. */
export function Exaggeration({ scene }: { scene: Scene }): JSX.Element | null {
  const { page } = scene.run;
  const [{ angle }, shown] = [page.address, scene.camera?.angle.exaggeration];
  if (!angle || !shown) return null;
  const choices = [...new Set([1, 2, 5, 10, 20, 50, 100, angle.exaggeration || 1])].sort(
    (a, b) => a - b,
  );
  return (
    <select
      class="heights"
      aria-label="Vertical exaggeration"
      title="Vertical exaggeration"
      value={angle.exaggeration}
      onChange={(e) =>
        page.set({ angle: { ...angle, exaggeration: Number(e.currentTarget.value) } })
      }
    >
      <option value={0}>
        {angle.exaggeration ? "Heights to fit" : `Heights × ${shown}, to fit`}
      </option>
      {choices.map((times) => (
        <option key={times} value={times}>
          Heights × {times}
        </option>
      ))}
    </select>
  );
}
