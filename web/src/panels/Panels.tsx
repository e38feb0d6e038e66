import { tabs as allTabs, type Tab } from "../address";
import type { Scene } from "../map/scene";
import { Results } from "../results/Results";
import { Events } from "../why/Events";
import { Breakpoints } from "./Breakpoints";
import { ClosestPairs } from "./ClosestPairs";
import { Federates } from "./Federates";
import { Inspect } from "./Inspect";
import { Performance } from "./Performance";
import { Plots } from "./Plots";

const names: Record<Tab, string> = {
  inspect: "Inspect",
  closest: "Closest pairs",
  plots: "Plots",
  breakpoints: "Breakpoints",
  performance: "Performance",
  events: "Events",
  results: "Results",
  federates: "Federates",
};

const needModel: Tab[] = ["breakpoints", "performance", "events"];

export function Panels({ scene }: { scene: Scene }) {
  const { run } = scene;
  const offered = allTabs.filter((t) => !(run.about.recording && needModel.includes(t)));
  const tab = offered.find((t) => t === run.page.address.tab) ?? "inspect";
  const { federates } = run.page;
  const tabs = offered.filter((t) => t !== "federates" || t === tab || federates.length > 0);
  const onKey = (e: KeyboardEvent) => {
    const step = { ArrowLeft: tabs.length - 1, ArrowRight: 1 }[e.key];
    if (!step) return;
    const next = tabs[(tabs.indexOf(tab) + step) % tabs.length];
    run.page.set({ tab: next });
    document.getElementById(`tab-${next}`)!.focus();
  };
  return (
    <aside>
      <div role="tablist" aria-label="Panels" onKeyDown={onKey}>
        {tabs.map((t) => (
          <button role="tab" id={`tab-${t}`} aria-selected={t === tab} tabIndex={t === tab ? 0 : -1} onClick={() => run.page.set({ tab: t })}>
            {names[t]}
          </button>
        ))}
      </div>
      <div key={tab} role="tabpanel" aria-labelledby={`tab-${tab}`} class={run.state.phase === "moving" ? "stale" : ""}>
        {tab === "inspect" && <Inspect scene={scene} />}
        {tab === "closest" && <ClosestPairs run={run} />}
        {tab === "plots" && <Plots run={run} />}
        {tab === "breakpoints" && <Breakpoints run={run} />}
        {tab === "performance" && <Performance run={run} />}
        {tab === "events" && <Events run={run} />}
        {tab === "results" && <Results run={run} />}
        {tab === "federates" && <Federates federates={federates} />}
      </div>
    </aside>
  );
}
