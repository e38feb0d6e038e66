import { useEffect, useRef } from "preact/hooks";
import { type Layer, layers, toggled } from "../address";
import type { Entity } from "../answers";
import { query } from "../client";
import { alarm, categories, grey } from "../colours";
import { useFeed } from "../feed";
import { formatNumber, formatShort } from "../format";
import { Check } from "../parts/controls";
import type { Run } from "../run";
import { tints } from "../solid/terrain";
import { baseFlipName, baseInk } from "./base";
import { flipName } from "./edges";
import { FigureKeys } from "./FigureKeys";
import { Filter } from "./Filter";
import { loadInks } from "./loads";
import { docOf, type Meaning, noMeaning, plain, titleOf } from "./meaning";
import type { Scene } from "./scene";
import { shapeOf, square } from "./shapes";
import { attributesOf, evenShades, isEntity, isListed, palette, type Scale } from "./styling";
import { coloursOnMap, isShaped, shapeOfScale, shapeOnMap, Swatch } from "./Swatch";

const layerNames: Record<Layer, string> = {
  regions: "Regions and their load",
  trails: "Trails",
  rings: "Range rings",
  links: "Who sends to whom",
};

/** Legend explains the map, and has the switches for what it shows. */
export function Legend({ scene }: { scene: Scene }) {
  const { run, styling, frame } = scene;
  const { page, about } = run;
  const used = (scales: (Scale | undefined)[]) => [...new Set(scales.filter((s, k): s is Scale => !!s && !s.empty && !s.ofAgentKinds && scene.shown(k)))];
  const shape = (k: number) => shapeOnMap(scene, k);
  const stops = (k: number) => scene.moving[k] && scene.standing[k] && isShaped(scene, k);
  const colour = (k: number) => coloursOnMap(scene, k);
  const box = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    const legend = box.current!;
    const observer = new ResizeObserver(() => (scene.legendWidth = Math.max(scene.legendWidth, legend.offsetWidth + legend.offsetLeft)));
    observer.observe(legend);
    return () => observer.disconnect();
  }, [scene]);
  const offered = (layer: Layer) => (layer === "rings" ? about.kinds.some((kind) => kind.ring_m) : layer === "trails" || !about.recording);
  const dense = !!frame?.density.length;
  const dots = about.kinds.some((kind, k) => kind.agent_kinds && scene.shown(k)) ? "Agents" : "Entities";
  return (
    <details class="legend" ref={box} open={scene.legendOpen} onToggle={(e) => ((scene.legendOpen = e.currentTarget.open), page.changed())}>
      <summary>Legend{page.address.where.length > 0 && " (filtered)"}</summary>
      {about.kinds.map((kind, k) => isListed(kind) && !(about.recording && kind.hidden) && (
        <>
          <Check checked={scene.shown(k)} title={docOf(kind)} onChange={() => page.set({ flipped: toggled(page.address.flipped, kind.name) })}>
            <Swatch shape={shape(k)} colour={colour(k)} />
            <span class="grow">{kind.name}</span>
            <span class="muted">{frame && formatNumber(kind.field?.cells ?? frame.header.kinds[k])}</span>
          </Check>
          {stops(k) && scene.shown(k) && (
            <div class="key stopped muted"><Swatch shape={shapeOf(styling.ranks[k], false)} colour={colour(k)} /> when stopped</div>
          )}
          {kind.agent_kinds && scene.shown(k) && <AgentKinds scene={scene} k={k} shape={shape(k)} />}
        </>
      ))}
      {about.networks.map((network, n) => network.edges > 0 && <NetworkKey scene={scene} n={n} />)}
      <FigureKeys scene={scene} />
      {[...scene.base.layers.keys()].map((layer) => (
        <Check key={layer} checked={scene.base.shown.includes(layer)} onChange={() => page.set({ flipped: toggled(page.address.flipped, baseFlipName(layer)) })}>
          <Swatch shape={square} colour={baseInk(layer, page.dark)} size={1.6} />
          <span class="grow">{layer}</span>
        </Check>
      ))}
      {about.terrain && (
        <Check checked={scene.reliefShown} onChange={() => page.set({ flipped: toggled(page.address.flipped, baseFlipName("terrain")) })}>
          <Swatch shape={square} colour={tints[Number(page.dark)][1]} size={1.6} />
          <span class="grow">terrain</span>
        </Check>
      )}
      {dense && <Ramp name={`${dots} in a cell`} logarithmic least={1} most={scene.density?.most ?? 1} inks={inksAt(evenShades, page.dark)} />}
      {dense && <p class="muted">Zoom in to see single {dots.toLowerCase()}.</p>}
      {!dense && used(styling.colourScales).map((scale) => (
        <ColourKey key={`${scale.attribute} ${scale.meaning.unit}`} run={run} scale={scale} shape={shapeOfScale(scene, styling.colourScales, scale)} />
      ))}
      {!dense && used(styling.sizeScales).map((scale) => scale.least < scale.most && <SizeKey scale={scale} shape={shapeOfScale(scene, styling.sizeScales, scale)} />)}
      <Filter scene={scene} />
      <details>
        <summary>Colour, size and layers</summary>
        <AttributeChoice run={run} what="colour" label="Colour" alike="by kind" />
        <AttributeChoice run={run} what="size" label="Size" alike="all alike" />
        {layers.filter(offered).map((layer) => (
          <Check checked={page.address.layers.includes(layer)} onChange={() => page.set({ layers: toggled(page.address.layers, layer) })}>
            {layerNames[layer]}
          </Check>
        ))}
        {!scene.dots.few && <p class="muted">Zoom in for trails and rings.</p>}
      </details>
    </details>
  );
}

/** AgentKinds names and counts the kinds of a swarm's agents, with their colours if they are drawn in those. */
function AgentKinds({ scene, k, shape }: { scene: Scene; k: number; shape: number[] }) {
  const { run, styling, frame } = scene;
  const [names, scale] = [run.about.kinds[k].agent_kinds ?? [], styling.colourScales[k]];
  const coloured = scale?.ofAgentKinds && !frame?.density.length;
  if (names.length < 2 && !coloured) return null;
  return (
    <div class="key agent-kinds">
      {names.map((name, i) => (
        <div>
          <Swatch shape={shape} colour={coloured ? palette(run.page.dark)[scale.paletteIndex(i)] : coloursOnMap(scene, k)} />
          <span class="grow">{name}</span>
          <span class="muted">{frame?.header.agents && formatNumber(frame.header.agents[k][i])}</span>
        </div>
      ))}
    </div>
  );
}

/** NetworkKey has the switch of a network, and explains its edges. */
function NetworkKey({ scene, n }: { scene: Scene; n: number }) {
  const { page, about } = scene.run;
  const [network, scale, shown] = [about.networks[n], scene.edges.scales[n], scene.networksShown[n]];
  const inks = network.max ? loadInks(page.dark) : scale.empty ? [grey] : inksAt(scale.stops, page.dark);
  return (
    <>
      <Check checked={shown} title={`The edges of a network of ${formatNumber(network.nodes)} nodes`}
        onChange={() => page.set({ flipped: toggled(page.address.flipped, flipName(network)) })}>
        <Stroke colours={inks} />
        <span class="grow">{network.name}</span>
        <span class="muted">{formatNumber(network.edges)}</span>
      </Check>
      {shown && scene.frame?.header.edges?.[n].too_many && <p class="muted">Zoom in to see the edges.</p>}
      {shown && scene.edges.anyBroken[n] && <div class="key"><Stroke colours={[alarm]} dashes="6 4" /> {network.max ? "closed" : "broken"}</div>}
      {shown && network.max > 0 && <Ramp name={scale.attribute} meaning={scale.meaning} least={0} most={network.max} inks={inks.flatMap((ink) => Array<string>(8).fill(ink))} />}
      {shown && network.max > 0 && about.recording && scene.frame?.edges[n]?.forwards.every(Number.isNaN) && (
        <p class="muted">No load is recorded for this time.{about.iterations && " Only the last iteration has loads."}</p>
      )}
      {shown && !network.max && !scale.empty && <ScaleRamp scale={scale} dark={page.dark} />}
    </>
  );
}

function Stroke({ colours, dashes }: { colours: string[]; dashes?: string }) {
  const part = (colour: string, i: number) => <path d={`M${(16 * i) / colours.length} 8H16`} stroke={colour} stroke-width="3" stroke-dasharray={dashes} />;
  return <svg class="swatch" viewBox="0 0 16 16" aria-hidden="true">{colours.map(part)}</svg>;
}

function AttributeChoice({ run, what, label, alike }: { run: Run; what: "colour" | "size"; label: string; alike: string }) {
  const { kinds, named } = run.about;
  const isAmount = (name: string) => !kinds.some((kind) => kind.texts?.includes(name)) && !named.some((n) => plain(n.attribute) === plain(name));
  const attributes = attributesOf(kinds.filter(isEntity), run.about.recording).filter((name) => name !== "kind" && (what === "colour" || isAmount(name)));
  return (
    <label class="choice">
      <span>{label}</span>
      <select aria-label={label} value={run.page.address[what]} onChange={(e) => run.page.set({ [what]: e.currentTarget.value })}>
        <option value="style">model default</option>
        <option value="kind">{alike}</option>
        {attributes.map((name) => <option value={name}>{name}</option>)}
      </select>
    </label>
  );
}

function ColourKey({ run, scale, shape }: { run: Run; scale: Scale; shape: number[] }) {
  if (scale.named.length) {
    const colours = palette(run.page.dark);
    const entry = (value: number, name: string) => <span><Swatch shape={shape} colour={colours[scale.paletteIndex(Math.fround(value))]} size={1.1} />{name}</span>;
    const greys = scale.ofTexts ? scale.named.filter(({ colour }) => colour === "grey") : [];
    const listed = greys.length > 1 ? [...scale.named.filter((c) => !greys.includes(c)), { value: NaN, name: "(other)" }] : scale.named;
    return <div class="key">{scale.attribute}<div class="categories">{listed.map(({ value, name }) => entry(value, name))}</div></div>;
  }
  if (!scale.categorical) return <ScaleRamp scale={scale} dark={run.page.dark} />;
  return (
    <div class="key">
      <Title name={scale.attribute} meaning={scale.meaning} />
      <div class="categories">{scale.examples.map((_, value) => <Category key={value} run={run} scale={scale} shape={shape} value={value} />)}</div>
    </div>
  );
}

/** Category shows a value as the model writes it, such as "infected" for 2, which it learns from an entity that has it. */
function Category({ run, scale, shape, value }: { run: Run; scale: Scale; shape: number[]; value: number }) {
  const name = useRef<string | undefined>(undefined);
  const { answer } = useFeed<Entity>(run, name.current ? undefined : query("entity", { id: scale.examples[value] }), "", 2000);
  const wanted = plain(scale.attribute);
  const fields = answer ? [...answer.state, ...answer.public] : [];
  name.current ??= fields.find((field) => field.name.toLowerCase() === wanted && field.number === value)?.value;
  return <span><Swatch shape={shape} colour={categories[value]} size={1.1} />{name.current ?? value}</span>;
}

function inksAt(indices: number[], dark: boolean): string[] {
  const colours = palette(dark);
  return indices.map((i) => colours[i]);
}

/** Title names a scale, with its unit and its meaning. */
function Title({ name, meaning, logarithmic }: { name: string; meaning: Meaning; logarithmic?: boolean }) {
  return <>{titleOf(name, meaning, logarithmic)}{meaning.doc && <div class="meaning muted">{meaning.doc}</div>}</>;
}

/** ScaleRamp has a single colour while the scale has a single value. */
function ScaleRamp({ scale, dark }: { scale: Scale; dark: boolean }) {
  const { attribute, meaning, logarithmic, least, most } = scale;
  const stops = least === most && !meaning.turn ? [least, most].map((value) => scale.paletteIndex(value)) : scale.stops;
  return <Ramp name={attribute} meaning={meaning} logarithmic={logarithmic} least={least} most={most} inks={inksAt(stops, dark)} />;
}

/** Ramp shows inks from least to most, or round a full turn. */
function Ramp({ name, meaning = noMeaning, logarithmic, least, most, inks }: {
  name: string; meaning?: Meaning; logarithmic?: boolean; least: number; most: number; inks: string[];
}) {
  const ends = [Math.abs(least) < 1e-4 * most && !Number.isInteger(least) ? 0 : least, most].map(formatShort);
  const marks = meaning.turn ? ["0°", "90°", "180°", "270°", "360°"] : least === most ? [`all ${ends[0]}`] : ends;
  return (
    <div class="key">
      <Title name={name} meaning={meaning} logarithmic={logarithmic} />
      <div class="ramp" style={{ background: `linear-gradient(to right, ${inks})` }} />
      <div class={meaning.turn ? "ends quarters muted" : "ends muted"}>{marks.map((mark) => <span>{mark}</span>)}</div>
    </div>
  );
}

function SizeKey({ scale, shape }: { scale: Scale; shape: number[] }) {
  const end = (value: number) => <span><Swatch shape={shape} colour={grey} size={(0.8 * scale.sizeFactor(value)) / Math.max(...shape)} />{formatShort(value)}</span>;
  return <div class="key"><Title name={scale.attribute} meaning={{ ...scale.meaning, turn: 0 }} /><div class="ends muted">{end(scale.least)}{end(scale.most)}</div></div>;
}
