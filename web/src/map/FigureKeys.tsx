import type { JSX } from "preact";
import { toggled } from "../address";
import type { Figure } from "../answers";
import { grey } from "../colours";
import { Check } from "../parts/controls";
import { layerFlipName, penOf } from "./figures";
import type { Scene } from "./scene";

const samples: Record<Figure["shape"], string> = {
  line: "M1 13l5-9 4 7 5-8",
  link: "M1 13L15 3",
  area: "M2 4l10-2 3 10-12 2z",
  sector: "M8 15L1 5a11 11 0 0 1 14 0z",
  point: "M4 8l4-4 4 4-4 4z",
};
const tones = ["active", "off", "failed"] as const;

/** FigureKeys has the switch of each layer of figures, and explains the tones that the map shows. */
export function FigureKeys({
  scene: {
    figures,
    frame,
    run: { page },
  },
}: {
  scene: Scene;
}): JSX.Element {
  const shown = frame?.header.figures;
  const used = tones.filter((tone) =>
    shown?.entities.some((entity) => entity.figures.some((figure) => figure.tone === tone)),
  );
  return (
    <>
      {[...figures.layers]
        .sort(([a], [b]) => a.localeCompare(b))
        .map(([layer, figure]) => (
          <Check
            key={layer}
            checked={figures.shown(layer)}
            onChange={() =>
              page.set({ flipped: toggled(page.address.flipped, layerFlipName(layer)) })
            }
          >
            <Sample figure={{ ...figure, tone: undefined }} />
            <span class="grow">{layer}</span>
          </Check>
        ))}
      {used.length > 0 && (
        <div class="key categories">
          {used.map((tone) => (
            <span key={tone}>
              <Sample figure={{ shape: "link", tone }} />
              {tone}
            </span>
          ))}
        </div>
      )}
      {shown?.too_many && <p class="muted">Zoom in or select an entity to see its figures.</p>}
    </>
  );
}

function Sample({
  figure,
}: {
  figure: Pick<Figure, "shape" | "tone" | "colour" | "dotted">;
}): JSX.Element {
  const { colour, width, dashes, fill } = penOf(figure, grey);
  return (
    <svg class="swatch" viewBox="0 0 16 16" aria-hidden="true">
      <path
        d={samples[figure.shape]}
        stroke={colour}
        stroke-width={width}
        stroke-dasharray={dashes.join(" ")}
        fill={colour}
        fill-opacity={2 * fill}
      />
    </svg>
  );
}
