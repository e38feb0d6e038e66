import { formatDuration, formatNumber, formatOffset, parseSeconds } from "../format";
import { Entry, Presets } from "../parts/controls";
import { Icon, IconButton } from "../parts/Icon";
import type { Run } from "../run";
import { paces, roundDuration, steps } from "./presets";

/** Transport has the clock and what moves it. */
export function Transport({ run }: { run: Run }) {
  const { state } = run;
  const zone = run.about.start && formatOffset(run.about.start, run.shift(state.now.s));
  const play = !run.still ? "Pause" : state.phase === "ended" ? "Replay" : "Play";
  return (
    <div class="transport">
      <div class="row">
        <button class="primary" title={`${play} (Space)`} onClick={() => run.playOrPause()}><Icon icon={run.still ? "play" : "pause"} />{play}</button>
        <IconButton icon="back" label="Step back" shortcut="," onClick={() => run.step(-1)} />
        <IconButton icon="forwards" label="Step forwards" shortcut="." onClick={() => run.step(1)} />
      </div>
      <div class="clock grow">
        <b role="timer" title={`${state.now.text} since the start`}>{run.time(state.now.s, run.still ? 3 : 0, true)}</b>
        {zone && <span class="muted zone">{zone}</span>}
        <span class="muted" role="status" aria-label="Phase">{status(run)}</span>
      </div>
      <StepChoice run={run} />
      <PaceChoice run={run} />
      <GoTo run={run} label="Go to" id="go-to" />
    </div>
  );
}

function status(run: Run): string {
  const { phase, target, replay, failure, waiting, behind_s: behind } = run.state;
  const moving = target ? `going to ${run.time(target.s)}…` : "stepping…";
  const words = [{ running: run.about.recording ? "playing" : "running", paused: "paused", ended: failure ? "failed" : "ended", moving }[phase]];
  if (run.about.recording) words.push("from a recording");
  if (replay && phase !== "ended") words.push("replay");
  if (phase === "running" && behind >= 0.5) words.push(`behind real time by ${formatNumber(behind, 2)} s`);
  if (waiting && (phase === "running" || phase === "moving")) words.push(waiting);
  return words.join(" · ");
}

export function GoTo({ run, label, id }: { run: Run; label: string; id?: string }) {
  const step = roundDuration(run.length / 10);
  const example = run.time(Math.round((0.58 * run.length) / step) * step).replace(/(:\d\d):00$/, "$1").replace(/ of \d+,/, ",");
  return <Entry label={label} id={id} button="Go" placeholder={`e.g. ${example}`} onEnter={(text) => run.goTo(run.withDate(text))} />;
}

function StepChoice({ run }: { run: Run }) {
  const options: [string, string][] = [
    ["event", "one event"],
    ["lookahead", "lookahead"],
    ...steps(run.length).map((step): [string, string] => [formatDuration(step), formatDuration(step)]),
  ];
  const choose = (by: string) => {
    run.stepBy = by;
    run.page.changed();
  };
  return <Presets label="Step" value={run.stepBy} options={options.slice(run.about.recording ? 2 : 0)} example="90 s" onChoose={choose} />;
}

function PaceChoice({ run }: { run: Run }) {
  const { pace } = run.state;
  const name = (p: number) => (p === 0 ? "full speed" : p === 1 ? "real time" : `${formatDuration(p)} / s`);
  const options = [...new Set([0, ...paces(run.length), pace])].map((p): [string, string] => [String(p), name(p)]);
  const choose = (text: string) => {
    const chosen = Number.isNaN(Number(text)) ? parseSeconds(text) || NaN : Number(text);
    if (chosen >= 0 && chosen < Infinity) return void run.control({ action: "pace", pace: chosen });
    run.refused = `The pace "${text}" is not understood. Enter the simulated time per second, such as 30 or 5 min.`;
    run.page.changed();
  };
  return <Presets label="Pace" value={String(pace)} options={options.slice(run.about.recording && pace ? 1 : 0)} example="5 min" onChoose={choose} />;
}
