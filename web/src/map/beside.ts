// Keeps the fitted map clear of the legend.
import type { Box, Space } from "../answers";
import type { Frame } from "./frame";
import { turnTowards } from "./longitudes";
import { fit, type Look, Projection } from "./projection";

/** uncovered widens a box on the earth to the remote entities that would lie behind the legend. */
export function uncovered(
  space: Space,
  box: Box,
  { x, y }: Frame,
  width: number,
  height: number,
  covered: number,
): Box {
  let wider = box;
  // A wider map may bring others there.
  for (let round = 0, found = true; found && round < 20; round++) {
    const p = new Projection(
      space,
      fitBeside(space, wider, width, height, covered),
      width,
      height,
      covered,
    );
    const middle = (wider[0] + wider[2]) / 2;
    found = false;
    for (let i = 0; i < x.length; i++) {
      const [left, top] = p.point(x[i], y[i]);
      if (left >= covered || !p.shows(left, top)) continue;
      const east = x[i] + turnTowards(x[i], middle);
      wider = [
        Math.min(wider[0], east),
        Math.min(wider[1], y[i]),
        Math.max(wider[2], east),
        Math.max(wider[3], y[i]),
      ];
      found = true;
    }
  }
  return wider;
}

/** fitBeside is fit for a map whose left is covered by so many pixels. */
export function fitBeside(
  space: Space,
  box: Box,
  width: number,
  height: number,
  covered: number,
): Look {
  const free = width - covered;
  const look = fit(space, box, free, height);
  look.span *= Math.min(width, height) / Math.min(free, height);
  const across = box[2] - box[0] + (box[2] < box[0] ? 360 : 0);
  const perUnit = () => new Projection(space, look, width, height).kx;
  // The width of a degree depends on the span, so fit can only estimate it.
  while (across * perUnit() > 0.96 * free) look.span *= 1.02;
  return { ...look, x: look.x - covered / 2 / perUnit() };
}
