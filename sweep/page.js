// Choosing an output, sorting and filtering. Without this script, the page shows all outputs one after another.
"use strict";

function chooseOutput(sections) {
  const menu = document.querySelector("nav select");
  const show = () => {
    const name = location.hash.slice(1);
    if (sections.some(s => s.dataset.name === name)) {
      menu.value = name;
      menu.closest("details").open = true;
    }
    for (const s of sections) s.hidden = s.dataset.name !== menu.value;
  };
  menu.closest("nav").hidden = false;
  menu.onchange = () => { location.hash = menu.value; };
  for (const link of document.querySelectorAll("td a")) {
    link.onclick = () => {
      menu.closest("details").open = true;
      menu.closest("main").scrollIntoView();
    };
  }
  addEventListener("hashchange", show);
  show();
}

function sortOnClick(table) {
  const heads = [...table.tHead.rows[0].cells], body = table.tBodies[0];
  heads.forEach((head, column) => head.onclick = () => {
    const sign = head.getAttribute("aria-sort") === "ascending" ? -1 : 1;
    const key = ({cells}) => parseFloat(cells[column].dataset.key ?? cells[column].textContent.replaceAll(",", ""));
    for (const h of heads) h.removeAttribute("aria-sort");
    head.setAttribute("aria-sort", sign > 0 ? "ascending" : "descending");
    // Missing values come last in both directions.
    body.append(...[...body.rows].sort((a, b) => isNaN(key(a)) - isNaN(key(b)) || sign * (key(a) - key(b)) || 0));
  });
}

function filterOnDrag(figure, rows) {
  const lines = new Map([...figure.querySelectorAll("polyline")].map(line => [line.dataset.point, line]));
  const ranges = new Map(); // by axis
  const filter = () => {
    for (const row of rows) {
      const line = lines.get(row.dataset.point);
      row.hidden = [...ranges].some(([axis, [top, bottom]]) => !line || line.points[axis].y < top || line.points[axis].y > bottom);
      line?.classList.toggle("out", row.hidden);
    }
    figure.querySelector("output").value = ranges.size ? `${rows.filter(row => !row.hidden).length} of ${rows.length} selected.` : "";
  };
  figure.querySelectorAll(".handle").forEach((handle, axis) => {
    const y = event => new DOMPoint(event.clientX, event.clientY).matrixTransform(handle.getScreenCTM().inverse()).y;
    const select = (from, to) => {
      const top = Math.min(from, to), height = Math.abs(to - from) < 3 ? 0 : Math.abs(to - from);
      const mark = handle.parentNode.querySelector(".range");
      mark.setAttribute("y", top);
      mark.setAttribute("height", height);
      if (height) ranges.set(axis, [top, top + height]);
      else ranges.delete(axis);
      filter();
    };
    handle.onpointerdown = down => {
      const from = y(down);
      handle.onpointermove = handle.onpointerup = event => select(from, y(event));
      handle.setPointerCapture(down.pointerId);
    };
    handle.onlostpointercapture = () => { handle.onpointermove = handle.onpointerup = null; };
  });
  for (const row of rows) {
    row.onpointerenter = row.onpointerleave = event => lines.get(row.dataset.point)?.classList.toggle("lit", event.type === "pointerenter");
  }
}

function completeCommand(box) {
  const inputs = [...box.querySelectorAll("select, input")];
  box.oninput = () => { box.querySelector(".run").textContent = inputs.map(input => input.value || 0).join(":"); };
  box.oninput();
  box.querySelector("p").hidden = false;
  for (const link of document.querySelectorAll("a[data-run]")) {
    link.onclick = () => {
      link.dataset.run.split(":").forEach((value, i) => { inputs[i].value = value; });
      box.oninput();
    };
  }
  if (location.protocol !== "file:" || location.host) return;
  // On Windows a slash precedes the drive. Only names that every shell leaves alone in quotes are filled in.
  const dir = decodeURIComponent(location.pathname).replace(/\/[^/]*$/, "").replace(/^\/(?=\w:)/, "");
  if (/^[\p{L}\p{N} _.:/+,@()-]+$/u.test(dir)) box.querySelector(".dir").textContent = `"${dir}"`;
}

const sections = [...document.querySelectorAll(".output")];
if (sections.length) chooseOutput(sections);
for (const section of sections) {
  const table = section.querySelector(".sortable"), figure = section.querySelector(".parallel");
  if (table) sortOnClick(table);
  if (figure) filterOnDrag(figure, [...table.tBodies[0].rows]);
}
document.querySelectorAll("#open").forEach(completeCommand);
for (const link of document.querySelectorAll('a[href="#open"], a[href="#failures"]')) {
  link.addEventListener("click", () => { document.querySelector(link.hash).open = true; });
}
