import type { Theme } from "../colours";
import type { Backdrop } from "../map/backdrop";
import type { Density } from "../map/dots";
import type { EdgeLayer } from "../map/edges";
import type { Figures } from "../map/figures";
import type { Frame } from "../map/frame";
import type { Projection } from "../map/projection";
import type { Styling } from "../map/styling";
import type { Tracks } from "../map/tracks";
import type { Trails } from "../map/trails";
import type { Run } from "../run";
import type { Relief } from "./terrain";

type Paint = (g: CanvasRenderingContext2D, p: Projection) => void;

/** SceneParts is what the flat map's Scene shares with the map in three dimensions. */
export interface SceneParts {
  run: Run;
  frame?: Frame;
  density?: Density;
  relief?: Relief;
  styling: Styling;
  ground: Backdrop;
  edges: EdgeLayer;
  figures: Figures;
  tracks: Tracks;
  trails: Trails;
  networksShown: boolean[];
  /** covered is the width of the legend, in pixels. */
  covered: number;
  filteredOut(id: string): boolean;
  /** groundOf returns what the picture of the bare ground depends on, and how to paint it. */
  groundOf(p: Projection, theme: Theme): [content: unknown, paint: Paint];
}
