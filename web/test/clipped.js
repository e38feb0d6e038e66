// Finds what a reader of a report cannot read whole.

/**
 * clipped runs in the page, unfolds it, and returns a line for each fault. If narrow is set, a
 * table may scroll sideways, since a phone has no room for a dozen columns.
 */
function clipped(narrow) {
  const faults = new Set();
  const note = (element, fault) => {
    const title = element.closest("figure, section")?.querySelector("h2, h3")?.textContent;
    faults.add(`${title ?? "the page"}: ${fault}`);
  };
  const visible = (selector, parent = document) =>
    [...parent.querySelectorAll(selector)].filter((element) => element.getClientRects().length);
  const leaves = (a, box) =>
    Math.max(box.left - a.left, a.right - box.right, box.top - a.top, a.bottom - box.bottom) > 0.5;
  const overlap = (a, b) =>
    Math.min(a.right, b.right) > Math.max(a.left, b.left) &&
    Math.min(a.bottom, b.bottom) > Math.max(a.top, b.top);

  /** ink leaves out the space that a typeface keeps above and below its letters. */
  function ink({ left, right, top, bottom, width, height }, turned = false) {
    const [x, y] = turned ? [0.12 * width, 0] : [0, 0.12 * height];
    return { left: left + x, right: right - x, top: top + y, bottom: bottom - y };
  }

  function checkDrawing(svg) {
    const canvas = svg.getBoundingClientRect();
    const earlier = [];
    for (const element of visible("text", svg)) {
      const text = element.textContent.trim();
      if (!text) continue;
      const area = ink(element.getBoundingClientRect(), element.getCTM().b !== 0);
      if (text.includes("…")) note(svg, `"${text}" has an ellipsis`);
      if (leaves(area, canvas)) note(svg, `"${text}" leaves its drawing`);
      const other = earlier.find((label) => overlap(label.area, area));
      if (other) note(svg, `"${text}" lies over "${other.text}"`);
      earlier.push({ text, area });
    }
  }

  function checkText(node) {
    const text = node.data.trim();
    const parent = node.parentElement;
    if (!text || parent.closest("svg, pre, select, script, style")) return;
    const range = new Range();
    range.selectNode(node);
    const box = parent.closest("td, th, figure, .facts > div, body").getBoundingClientRect();
    if (text.endsWith("…")) note(parent, `"${text}" has an ellipsis`);
    if ([...range.getClientRects()].some((line) => leaves(ink(line), box))) {
      note(parent, `"${text}" leaves its box`);
    }
  }

  function checkTable(table) {
    const frame = table.parentElement;
    const scrolls = narrow && getComputedStyle(frame).overflowX === "auto";
    if (frame.scrollWidth > frame.clientWidth + 1 && !scrolls) note(table, "a table is too wide");
    if (frame.scrollHeight > frame.clientHeight + 1) note(table, "a table is too tall");
  }

  for (const fold of document.querySelectorAll("details")) fold.open = true;
  visible("svg:not(svg svg)").forEach(checkDrawing);
  visible("table").forEach(checkTable);
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) checkText(texts.currentNode);
  const page = document.documentElement;
  if (page.scrollWidth > page.clientWidth) note(page, "it is wider than the window");
  return [...faults];
}

/** faultsOf returns the faults of an open page on a desktop and on a phone. */
export async function faultsOf(page) {
  await page.setViewportSize({ width: 1280, height: 800 });
  const wide = await page.evaluate(clipped, false);
  await page.setViewportSize({ width: 390, height: 800 });
  const narrow = (await page.evaluate(clipped, true)).filter((fault) => !wide.includes(fault));
  return [...wide, ...narrow.map((fault) => `${fault} on a phone`)];
}
