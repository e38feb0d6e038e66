import type { ComponentType } from "preact";
import { useEffect, useLayoutEffect, useMemo, useReducer, useState } from "preact/hooks";
import { Overview } from "./cluster/Overview";
import { linkTo } from "./cluster/parts";
import { Help, onClick, onKey } from "./keys";
import { MapView } from "./map/MapView";
import { Scene } from "./map/scene";
import type { Page } from "./page";
import { Panels } from "./panels/Panels";
import { Search } from "./panels/Search";
import { Entry } from "./parts/controls";
import { IconButton } from "./parts/Icon";
import { stayWhileHidden } from "./results/stay";
import type { Run } from "./run";
import { Notices } from "./time/Notices";
import { Timeline } from "./time/Timeline";
import { Transport } from "./time/Transport";

export function App({ page }: { page: Page }) {
  const [, render] = useReducer((n: number, _: void) => n + 1, 0);
  useLayoutEffect(() => page.listen(render), [page]);
  const run = page.needsToken ? undefined : page.run;
  const editing = page.address.editor === "edit" && !page.needsToken;
  const overview = page.address.overview !== undefined && !page.needsToken;
  const [Editing, setEditing] = useState<ComponentType>();
  useEffect(() => void (editing && !Editing && loadEditor(page).then((loaded) => setEditing(() => loaded))), [editing]);
  if (editing && Editing) return <Editing />;
  return (
    <div class="app">
      <header>
        <img src="assets/icon.svg" alt="" width={18} height={18} />
        <h1>{run?.title ?? "simnode"}</h1>
        {page.address.editor === "editor" && <button onClick={() => page.turnTo()}>Back to the editor</button>}
        {page.client.ofNode && page.address.run && <a href={linkTo(page, { overview: page.address.run })}>Cluster</a>}
        {!overview && !page.needsToken && <RunChoice page={page} />}
        {run && <Search key={run.id} run={run} />}
        <CopyLink page={page} />
        <IconButton icon="theme" label={page.dark ? "Light theme" : "Dark theme"} shortcut="D" onClick={() => page.toggleTheme()} />
        <IconButton icon="help" label="Help" shortcut="?" onClick={() => page.help(true)} />
      </header>
      {overview ? <Overview page={page} /> : run ? <RunView key={run.id} run={run} /> : <Waiting page={page} />}
      {page.helping && <Help page={page} />}
    </div>
  );
}

/** loadEditor returns a component that keeps its state while a run is shown instead. */
async function loadEditor(page: Page): Promise<ComponentType> {
  const link = document.head.appendChild(Object.assign(document.createElement("link"), { rel: "stylesheet", href: "assets/edit.css" }));
  const [shell] = await Promise.all([import("./edit/Shell").catch(() => {}), new Promise((done) => (link.onload = link.onerror = done))]);
  return shell?.editorOf(page) ?? (() => <p role="alert">The editor could not be loaded. Reload the page when the server is available.</p>);
}

function RunView({ run }: { run: Run }) {
  const scene = useMemo(() => new Scene(run), [run]);
  useLayoutEffect(() => {
    const listener = (e: KeyboardEvent) => onKey(e, scene);
    addEventListener("keydown", listener);
    addEventListener("click", onClick);
    return () => {
      removeEventListener("keydown", listener);
      removeEventListener("click", onClick);
      scene.close();
    };
  }, [scene]);
  useLayoutEffect(() => stayWhileHidden(run), [run]);
  useLayoutEffect(() => run.turnToResults(), [run, run.state.phase]);
  return (
    <main>
      <div class="stage">
        <MapView scene={scene} />
        <Notices run={run} />
      </div>
      <section class="time" aria-label="Time">
        <Transport run={run} />
        <Timeline run={run} />
      </section>
      <Panels scene={scene} />
    </main>
  );
}

function RunChoice({ page }: { page: Page }) {
  const { jobs = [], address } = page;
  if (jobs.every((job) => job.id === address.run)) return null;
  return (
    <select aria-label="Run" value={address.run} onChange={(e) => page.chooseRun(e.currentTarget.value)}>
      {jobs.map((job) => <option value={job.id}>{job.name && job.name !== job.id ? `${job.id}: ${job.name}` : job.id}{job.owner && ` (${job.owner})`}</option>)}
    </select>
  );
}

function CopyLink({ page }: { page: Page }) {
  const [copied, setCopied] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setCopied(false), 1500);
    return () => clearTimeout(timer);
  }, [copied]);
  // Only pages on loopback or HTTPS have a clipboard. The address bar has the same link.
  if (!navigator.clipboard) return null;
  const copy = () => navigator.clipboard.writeText(page.link).then(() => setCopied(true), () => prompt("Copy this link:", page.link));
  return <IconButton icon={copied ? "tick" : "link"} label={copied ? "Copied" : "Copy a link to this view"} onClick={copy} />;
}

/** Waiting stands in for a run that cannot be shown yet. */
function Waiting({ page }: { page: Page }) {
  const empty = page.jobs?.length === 0 && !page.address.editor && !page.client.ofNode; // Only the editor's server has the call below.
  useEffect(() => void (empty && page.client.send("edit/file").then(() => location.replace("#edit"), () => {})), [empty]);
  if (page.needsToken) {
    return (
      <main class="waiting">
        <h2>This server needs a token</h2>
        <p role="alert">{page.client.hasToken ? "The last token was not accepted." : "It is kept until you close this tab."}</p>
        <p>Enter the address that simnode has printed, or the token that you were given.</p>
        <Entry label="Token" type="password" button="Sign in" onEnter={(token) => page.signIn(token)} />
      </main>
    );
  }
  const idle = page.jobs?.length === 0 ? "This server has no run yet. One will be shown as soon as it is submitted." : "Loading…";
  return <main class="waiting"><p role="status">{page.error ? page.error.message + (page.error.passing ? " Trying again…" : "") : idle}</p></main>;
}
