// Draws the edges of networks, on a canvas of their own below the entities.
import type { Network } from "../answers";
import { alarm, grey, type Theme } from "../colours";
import { Backdrop } from "./backdrop";
import type { Edges, Frame } from "./frame";
import { drawLoads } from "./loads";
import { nearest, type Projection } from "./projection";
import { palette, Scale, shades } from "./styling";

const [oneWay, brokenForwards, brokenBackwards] = [1, 2, 4];
/** An ink is a shade of viridis, or one of these. */
const [plain, broken] = [shades, shades + 1];
/** An edge needs so many pixels for an arrowhead. */
const shortestArrow = 22;

/** flipName is the name of a network among the kinds that the user has switched. */
export const flipName = (network: Network): string => `network:${network.name}`;

/** Curve is an edge on the screen: where it starts, the way to its end, and its bend. */
interface Curve {
  left: number;
  top: number;
  right: number;
  down: number;
  bend: number;
}

export class EdgeLayer {
  /** backdrop stays while entities glide over it. */
  readonly backdrop = new Backdrop();
  /** scales and anyBroken are by network. */
  scales: Scale[] = [];
  anyBroken: boolean[] = [];
  private frame?: Frame;

  constructor(private readonly networks: Network[]) {
    this.resetScales();
  }

  resetScales(): void {
    this.scales = this.networks.map(
      ({ value, unit, doc = "" }) => new Scale(value, { unit: unit || "1", doc, turn: 0 }, true),
    );
  }

  take(frame: Frame): void {
    this.frame = frame;
    this.anyBroken = frame.edges.map(({ flags }) =>
      flags.some((flag) => flag & (brokenForwards | brokenBackwards)),
    );
    frame.edges.forEach(({ forwards, backwards }, n) => {
      for (const value of forwards) this.scales[n].add(value);
      for (const value of backwards) this.scales[n].add(value);
    });
    this.backdrop.invalidate();
  }

  draw(p: Projection, theme: Theme, shown: boolean[]): void {
    if (!this.networks.length) return;
    this.backdrop.draw(p, [theme.dark, shown], (g) => {
      g.clearRect(0, 0, p.width + 1, p.height + 1);
      this.paint(g, p, theme, shown);
    });
  }

  paint(g: CanvasRenderingContext2D, p: Projection, theme: Theme, shown: boolean[]): void {
    this.frame?.edges.forEach((edges, n) => {
      const { max } = this.networks[n];
      if (shown[n] && max) drawLoads(g, edges, max, p, theme.dark, alarm);
      else if (shown[n]) drawNetwork(g, edges, this.scales[n], p, theme);
    });
  }
}

/** curvesOf returns an edge where it is in sight. One that crosses a seam is drawn from both of its ends. */
function curvesOf(edges: Edges, i: number, p: Projection): Curve[] {
  const [left, top] = p.point(edges.x0[i], edges.y0[i]);
  const [endLeft, endTop] = p.point(edges.x1[i], edges.y1[i]);
  const right = nearest(edges.x1[i] - edges.x0[i], p.periodX) * p.kx;
  const down = -nearest(edges.y1[i] - edges.y0[i], p.periodY) * p.ky;
  const curves = [{ left, top, right, down, bend: edges.bend[i] }];
  if (Math.abs(left + right - endLeft) + Math.abs(top + down - endTop) > 1) {
    curves.push({ ...curves[0], left: endLeft - right, top: endTop - down });
  }
  const margin = 40 + (Math.abs(right) + Math.abs(down)) * (0.5 + Math.abs(edges.bend[i]));
  return curves.filter((c) => p.shows(c.left + right / 2, c.top + down / 2, margin));
}

function reversed({ left, top, right, down, bend }: Curve): Curve {
  return { left: left + right, top: top + down, right: -right, down: -down, bend: -bend };
}

/** pointAt returns the point at a share of the way along a curve. */
function pointAt({ left, top, right, down, bend }: Curve, along: number): [number, number] {
  const aside = 4 * along * (1 - along) * bend;
  return [left + along * right + aside * down, top + along * down - aside * right];
}

/** pointsAlong returns points of the edges on the screen, closer together than a line of text is high. */
export function pointsAlong(edges: Edges, p: Projection): [number, number][] {
  return Array.from(edges.flags, (_, i) => curvesOf(edges, i, p))
    .flat()
    .flatMap((curve) => {
      const count = Math.min(Math.ceil(Math.hypot(curve.right, curve.down) / 8), 200);
      return Array.from({ length: count }, (_, i) => pointAt(curve, i / count));
    });
}

function drawNetwork(
  g: CanvasRenderingContext2D,
  edges: Edges,
  scale: Scale,
  p: Projection,
  theme: Theme,
): void {
  const curves = Array.from(edges.flags, (_, i) => curvesOf(edges, i, p));
  const inSight = curves.reduce((count, list) => count + list.length, 0);
  const width = inSight > 5000 ? 1 : inSight > 300 ? 1.5 : inSight > 60 || scale.empty ? 2 : 3;
  const inkOf = (value: number, isBroken: number) =>
    isBroken ? broken : Number.isFinite(value) ? scale.paletteIndex(value) : plain;
  // A canvas is quickest with one path for each colour.
  const lines = Array.from({ length: broken + 1 }, () => new Path2D());
  const heads = lines.map(() => new Path2D());
  edges.flags.forEach((flags, i) => {
    const forwards = inkOf(edges.forwards[i], flags & brokenForwards);
    const backwards =
      flags & oneWay ? forwards : inkOf(edges.backwards[i], flags & brokenBackwards);
    for (const curve of curves[i]) {
      if (edges.x0[i] === edges.x1[i] && edges.y0[i] === edges.y1[i]) {
        addLoop(lines[forwards], curve, width);
      } else if (
        flags & oneWay ||
        (forwards === backwards && (forwards === broken || forwards === plain))
      ) {
        addCurve(lines[forwards], curve, 0);
        if (flags & oneWay) addHead(heads[forwards], curve, width);
      } else {
        addCurve(lines[forwards], curve, width / 2);
        addCurve(lines[backwards], curve, -width / 2);
        // Where only one direction has a quantity, an arrowhead says which.
        if (backwards === plain && forwards < shades) addHead(heads[forwards], curve, width);
        if (forwards === plain && backwards < shades)
          addHead(heads[backwards], reversed(curve), width);
      }
    }
  });
  const inks = [...palette(theme.dark).slice(0, shades), grey, alarm];
  // What is broken lies on top, and stays visible among thousands of thin lines.
  for (const ink of [plain, ...inks.slice(0, shades).keys(), broken]) {
    g.strokeStyle = g.fillStyle = inks[ink];
    g.lineWidth = ink === broken ? Math.max(width, 3) : width;
    g.setLineDash(ink === broken ? [7, 5] : []);
    g.stroke(lines[ink]);
    g.fill(heads[ink]);
  }
}

/** addCurve adds an edge to a path, shifted by so many pixels to its right, as traffic keeps to the right. */
function addCurve(path: Path2D, { left, top, right, down, bend }: Curve, shift: number): void {
  const share = shift && shift / Math.hypot(right, down);
  const [x, y] = [left - down * share, top + right * share];
  path.moveTo(x, y);
  if (bend)
    path.quadraticCurveTo(
      x + right / 2 + 2 * bend * down,
      y + down / 2 - 2 * bend * right,
      x + right,
      y + down,
    );
  else path.lineTo(x + right, y + down);
}

/** addHead adds an arrowhead beyond the middle of an edge, where an entity may be. */
function addHead(path: Path2D, curve: Curve, width: number): void {
  const { right, down, bend } = curve;
  const length = Math.hypot(right, down);
  if (length < shortestArrow) return;
  const along = 0.65;
  const turn = 4 * (1 - 2 * along) * bend;
  const [x, y] = pointAt(curve, along);
  const size = (2 + 1.3 * width) / (length * Math.hypot(1, turn));
  const [u, v] = [(right + turn * down) * size, (down - turn * right) * size];
  path.moveTo(x + 1.3 * u, y + 1.3 * v);
  path.lineTo(x - u - v, y - v + u);
  path.lineTo(x - u + v, y - v - u);
  path.closePath();
}

/** addLoop adds an edge that returns to its node, as a circle above it. */
function addLoop(path: Path2D, { left, top, bend }: Curve, width: number): void {
  const radius = width * (5 + 2 * Math.min(bend, 4));
  path.moveTo(left, top);
  path.arc(left, top - radius, radius, Math.PI / 2, 2.5 * Math.PI);
}
