import { font, theme } from "../colours";

/** A Caption is a line of text below a picture. With a stroke, it is the key of a plotted line. */
export interface Caption {
  text: string;
  stroke?: string;
  dash?: number[];
}

const lineHeight = 20;
const margin = 10;
const keyWidth = 24;

/** savePicture downloads stacked canvases of one size as a PNG, named after the first caption. */
export function savePicture(
  layers: HTMLCanvasElement[],
  captions: Caption[],
  dark: boolean,
  footer?: HTMLCanvasElement,
): void {
  const [{ width, height, clientWidth }] = layers;
  const ratio = width / clientWidth;
  const canvas = document.createElement("canvas");
  canvas.width = width;
  canvas.height =
    height + Math.ceil((captions.length * lineHeight + margin) * ratio) + (footer?.height ?? 0);
  const g = canvas.getContext("2d");
  if (!g) return;
  g.fillStyle = theme(dark).inside;
  g.fillRect(0, 0, canvas.width, canvas.height);
  for (const layer of layers) g.drawImage(layer, 0, 0);
  if (footer) g.drawImage(footer, 0, canvas.height - footer.height);

  g.setTransform(ratio, 0, 0, ratio, 0, height);
  g.fillStyle = theme(dark).text;
  g.font = font;
  g.textBaseline = "middle";
  for (const [i, caption] of captions.entries())
    drawCaption(g, caption, margin / 2 + (i + 0.5) * lineHeight, clientWidth);

  const link = document.createElement("a");
  link.download = `${
    captions[0].text
      .replace(/[^\p{L}\p{N}]+/gu, "-")
      .slice(-100)
      .replace(/^-|-$/g, "") || "picture"
  }.png`;
  link.href = canvas.toDataURL();
  link.click();
}

function drawCaption(
  g: CanvasRenderingContext2D,
  { text, stroke, dash = [] }: Caption,
  top: number,
  width: number,
): void {
  const left = stroke ? 2 * margin + keyWidth : margin;
  g.fillText(text, left, top, width - left - margin);
  if (!stroke) return;
  g.strokeStyle = stroke;
  g.lineWidth = 2;
  g.setLineDash(dash);
  g.stroke(new Path2D(`M${margin} ${top}h${keyWidth}`));
}
