/** blankCanvas clears a canvas, or makes a new one, and gives it a size in pixels. */
export function blankCanvas(
  width: number,
  height: number,
  canvas: HTMLCanvasElement = document.createElement("canvas"),
): HTMLCanvasElement {
  canvas.width = width;
  canvas.height = height;
  return canvas;
}
