// Paints the legend for a saved picture. It copies the page's own, so that the two cannot differ.

/** paintedLegend lays the keys of what is switched on side by side, as wide as the map's canvas. */
export function paintedLegend(legend: Element, map: HTMLCanvasElement): HTMLCanvasElement {
  const sheet = document.createElement("div");
  sheet.className = "legend-sheet";
  sheet.append(
    ...[...legend.querySelectorAll(":scope > :is(.key, .condition, .check:has(:checked))")].map(
      (key) => key.cloneNode(true),
    ),
  );
  for (const control of sheet.querySelectorAll("input, button")) control.remove();
  legend.after(sheet);

  const [box, ratio] = [sheet.getBoundingClientRect(), map.width / map.clientWidth];
  const canvas = Object.assign(document.createElement("canvas"), {
    width: map.width,
    height: Math.ceil(box.height * ratio),
  });
  const g = canvas.getContext("2d");
  if (g) {
    g.scale(ratio, ratio);
    g.translate(-box.left, -box.top);
    paint(g, sheet);
  }
  sheet.remove();
  return canvas;
}

function paint(g: CanvasRenderingContext2D, element: Element): void {
  for (const child of element.childNodes) {
    if (child instanceof Text) paintText(g, child, getComputedStyle(element));
    else if (child instanceof SVGGeometryElement) paintShape(g, child);
    else if (child instanceof Element) (child.matches(".ramp") ? paintRamp : paint)(g, child);
  }
}

/** paintText keeps the lines into which the browser has broken a text. */
function paintText(g: CanvasRenderingContext2D, text: Text, style: CSSStyleDeclaration): void {
  g.font = `${style.fontWeight} ${style.fontSize} ${style.fontFamily}`;
  g.fillStyle = style.color;
  const lines = new Map<number, { left: number; letters: string }>();
  const range = new Range();
  for (let i = 0; i < text.length; i++) {
    range.setStart(text, i);
    range.setEnd(text, i + 1);
    const box = range.getBoundingClientRect();
    const { left, letters } = lines.get(box.top) ?? { left: box.left, letters: "" };
    lines.set(box.top, { left, letters: letters + text.data[i] });
  }
  for (const [top, { left, letters }] of lines)
    g.fillText(letters, left, top + g.measureText(letters).fontBoundingBoxAscent);
}

function paintShape(g: CanvasRenderingContext2D, shape: SVGGeometryElement): void {
  const [style, m] = [getComputedStyle(shape), shape.getScreenCTM()];
  if (!m) return;
  const path = new Path2D(shape.getAttribute("d") ?? `M${shape.getAttribute("points")}z`);
  g.save();
  g.transform(m.a, m.b, m.c, m.d, m.e, m.f);
  if (style.stroke !== "none") {
    g.strokeStyle = style.stroke;
    g.lineWidth = Number.parseFloat(style.strokeWidth);
    g.setLineDash(style.strokeDasharray.match(/[\d.]+/g)?.map(Number) ?? []);
    g.stroke(path);
  }
  g.fillStyle = style.fill;
  g.globalAlpha = Number(style.fillOpacity);
  g.fill(path);
  g.restore();
}

function paintRamp(g: CanvasRenderingContext2D, ramp: Element): void {
  const { left, right, top, width, height } = ramp.getBoundingClientRect();
  const stops = getComputedStyle(ramp).backgroundImage.match(/rgb\(.*?\)/g) ?? [];
  const gradient = g.createLinearGradient(left, 0, right, 0);
  for (const [i, colour] of stops.entries()) gradient.addColorStop(i / (stops.length - 1), colour);
  g.fillStyle = gradient;
  g.fillRect(left, top, width, height);
}
