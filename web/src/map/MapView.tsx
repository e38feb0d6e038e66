import { useEffect, useLayoutEffect, useMemo, useReducer, useRef, useState } from "preact/hooks";
import { isAgent, ownID } from "../agents";
import type { Entity } from "../answers";
import { query } from "../client";
import { useFeed } from "../feed";
import { formatDistance, nameOf, roundDown } from "../format";
import { IconButton } from "../parts/Icon";
import { savePicture } from "../parts/picture";
import type { Run } from "../run";
import { Gestures } from "./gestures";
import { Legend } from "./Legend";
import { mostNamed } from "./marks";
import { paintedLegend } from "./paintedLegend";
import type { Scene } from "./scene";
import { Exaggeration, SolidButtons } from "./SolidControls";

export function MapView({ scene }: { scene: Scene }) {
  const [, render] = useReducer((n: number, _: void) => n + 1, 0);
  const gestures = useMemo(() => new Gestures(scene, render), [scene]);
  const surface = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const element = surface.current!;
    element.replaceChildren(...scene.canvases);
    const observer = new ResizeObserver(() => scene.resize(element.clientWidth, element.clientHeight));
    observer.observe(element);
    return () => observer.disconnect();
  }, [scene]);

  const { band, hovered, pointer } = gestures;
  const { selected } = scene.run.page.address;
  return (
    <section class="map" aria-label="Map" aria-busy={scene.run.still && scene.feed.busy}>
      <div ref={surface} class={hovered ? "surface pointing" : "surface"} tabIndex={0} role="application" onKeyDown={(e) => gestures.key(e)}
        aria-label="Map. Arrow keys pan, plus and minus zoom, Enter selects the entity nearest the middle." />
      {band && <Band box={band} />}
      {hovered && <Tip key={hovered.id} scene={scene} {...hovered} />}
      {!hovered && pointer && <CellTip scene={scene} at={pointer} />}
      {selected.length <= mostNamed && selected.map((id) => <Naming key={id} run={scene.run} id={id} />)}
      <Legend scene={scene} />
      <div class="zoom">
        <ZoomButtons scene={scene} />
        <IconButton icon="save" label="Save the map as an image" onClick={() => save(scene)} />
        <SolidButtons scene={scene} />
      </div>
      <Exaggeration scene={scene} />
      <ScaleBar scene={scene} />
      {scene.run.about.credit && <div class="credit muted">{scene.run.about.credit}</div>}
      <Emptiness scene={scene} />
    </section>
  );
}

export const ZoomButtons = ({ scene }: { scene: Pick<Scene, "zoom" | "fit"> }) => <>
  <IconButton icon="plus" label="Zoom in" shortcut="+" onClick={() => scene.zoom(1.6)} />
  <IconButton icon="minus" label="Zoom out" shortcut="-" onClick={() => scene.zoom(1 / 1.6)} />
  <IconButton icon="fit" label="Fit the map" shortcut="F" onClick={() => scene.fit()} />
</>;

function save({ canvases, frame, run }: Scene): void {
  const legend = paintedLegend(document.querySelector(".legend")!, canvases[0]);
  const lines = [`${run.title}, at ${run.time((frame?.header.time ?? run.state.now).s)}`, run.about.credit];
  savePicture(canvases, lines.filter(Boolean).map((text) => ({ text })), run.page.dark, legend);
}

/** Naming learns the label of a selected entity for the map, whichever tab is open. */
function Naming({ run, id }: { run: Run; id: string }) {
  const { answer } = useFeed<Entity>(run, query("entity", { id }), run.version, 3000);
  useEffect(() => {
    if (answer) run.remember(answer);
    run.page.changed();
  }, [answer]);
  return null;
}

function Tip({ scene, id, at }: { scene: Scene; id: string; at: [number, number] }) {
  const { run, frame, styling } = scene;
  // The label is asked for only if the pointer stays.
  const [stays, setStays] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setStays(true), 120);
    return () => clearTimeout(timer);
  }, []);
  const { answer } = useFeed<Entity>(run, stays ? query("entity", { id }) : undefined, "");
  const i = frame?.indexOf(id) ?? -1;
  if (!frame || i < 0) return null;
  const [k, cell] = [frame.kind[i], scene.cellAt(...at)];
  const [colour, size] = [styling.colourScales[k], styling.sizeScales[k]];
  const values = new Map([[colour, frame.colour[i]], [size?.attribute === colour?.attribute ? undefined : size, frame.size[i]]]);
  return (
    <div class="tip" role="tooltip" style={beside(scene, at)}>
      <b>{nameOf(answer ?? { id: isAgent(run.about, id) ? ownID(id) : id, kind: run.about.kinds[k].name })}</b>
      {cell && <div>{cell.join(" ")}</div>}
      {[...values].map(([scale, value]) => scale && Number.isFinite(value) && <div>{scale.attribute} {scale.textOf(value)}</div>)}
    </div>
  );
}

function CellTip({ scene, at }: { scene: Scene; at: [number, number] }) {
  const cell = scene.run.about.kinds.some((kind) => kind.field) && scene.cellAt(...at);
  return cell ? <div class="tip" role="tooltip" style={beside(scene, at)}><b>{cell[0]}</b> {cell[1]}</div> : null;
}

/** Band shows the rectangle that the pointer drags, given its edges in pixels. */
export function Band({ box: [left, top, right, bottom] }: { box: number[] }) {
  return <div class="band" style={{ left: `${left}px`, top: `${top}px`, width: `${right - left}px`, height: `${bottom - top}px` }} />;
}

/** beside places a tip next to the pointer, towards the middle of the map. */
export function beside({ projection: { width } }: Pick<Scene, "projection">, [left, top]: [number, number]) {
  return { top: `${top + 14}px`, ...(left < width / 2 ? { left: `${left + 14}px` } : { right: `${width - left + 14}px` }) };
}

export function ScaleBar({ scene }: { scene: Pick<Scene, "projection"> }) {
  const p = scene.projection;
  if (p.space.kind === "none") return <div class="scale muted">No space: laid out {p.space.on_network ? "along the network" : "by id"}</div>;
  const perMetre = p.pixels(1, p.look.y)[0];
  const metres = roundDown(140 / perMetre);
  return <div class="scale">{formatDistance(metres)}<div style={{ width: `${metres * perMetre}px` }} /></div>;
}

/** Emptiness says why there is nothing on the map. */
function Emptiness({ scene }: { scene: Scene }) {
  const { frame, feed, run } = scene;
  let text = "";
  if (feed.error && !run.lost) text = feed.error.message;
  else if (frame && scene.roadsShown) return null;
  else if (!scene.roadsShown && !run.about.kinds.some((_, k) => scene.shown(k))) text = "Every kind is switched off.";
  else if (!frame) text = "Loading…";
  else if (frame.header.filtered?.passed === 0) text = "No entity passes the filter.";
  else if (run.still && !frame.header.kinds.some((count, k) => count && scene.shown(k))) {
    const unborn = frame.header.agents && frame.header.time.s === 0;
    text = unborn ? "The agents appear with the first events. Step or play to see them." : "There is nothing to show at this time.";
  }
  return text ? <p class="emptiness">{text}</p> : null;
}
