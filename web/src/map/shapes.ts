// Kinds differ by shape as well as colour. A shape is the corners of a polygon of about radius 1.

function polygon(corners: number, radius: number, turn = 0, inner = radius): number[] {
  return Array.from({ length: corners }, (_, i) => {
    const [angle, r] = [2 * Math.PI * (i / corners + turn), i % 2 ? inner : radius];
    return [r * Math.sin(angle), -r * Math.cos(angle)];
  }).flat();
}

export const circle = polygon(16, 1);
export const square = polygon(4, 1.25, 1 / 8);
const shapes = [circle, square, polygon(4, 1.3), polygon(3, 1.4), polygon(8, 1.5, 0, 0.6), polygon(3, 1.4, 1 / 2)];

/** Moving entities point to the right before they are turned to their heading. */
const arrows = [
  [1.7, 0, -1.2, 1.1, -0.6, 0, -1.2, -1.1],
  [1.8, 0, -1, 1, -1, -1],
  [1.7, 0, 0.3, 0.8, -1.2, 0.8, -1.2, -0.8, 0.3, -0.8],
  [1.7, 0, 0.1, 1.3, 0.1, 0.5, -1.4, 0.5, -1.4, -0.5, 0.1, -0.5, 0.1, -1.3],
  [1.8, 0, -0.6, 1, -1.5, 0, -0.6, -1],
  [1.8, 0, -0.5, 0.4, -0.5, 1.4, -1.3, 1.4, -1.3, -1.4, -0.5, -1.4, -0.5, -0.4],
];

export function shapeOf(rank: number, moving: boolean): number[] {
  return moving ? arrows[rank % arrows.length] : shapes[rank % shapes.length];
}

/** outline adds a shape to the path. cos and sin are those of its heading, times its radius. */
export function outline(g: CanvasRenderingContext2D, shape: number[], x: number, y: number, cos: number, sin: number): void {
  if (shape === circle) return g.arc(x, y, cos, 0, 2 * Math.PI);
  for (let i = 0; i < shape.length; i += 2) g.lineTo(x + shape[i] * cos - shape[i + 1] * sin, y + shape[i] * sin + shape[i + 1] * cos);
  g.closePath();
}
