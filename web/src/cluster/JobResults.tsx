import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { type Client, refusal } from "../client";
import type { Host } from "../host";
import { Poll } from "../poll";
import type { Summary } from "../results/outcome";
import { ResultTable } from "../results/Tables";
import type { Job, SweepOutcome } from "./answers";
import { formatBytes, Warnings } from "./parts";
import { SweepResults } from "./Sweep";

/** A summary of more bytes is only offered as a file. */
const mostSummaryBytes = 8e6;
/** A file of more bytes is not offered, because a download passes through the page's memory. */
const mostFileBytes = 500e6;

interface Results {
  summary?: Summary;
  files: { name: string; size?: string }[];
}

function filePath(job: string, name: string): string {
  return `jobs/${encodeURIComponent(job)}/files/${encodeURIComponent(name)}`;
}

async function fetchResults(client: Client, job: string, isSweep: boolean): Promise<Results> {
  const answer = await client.send("simnode.v1.Cluster/Results", { job });
  const { summary, files = [] }: { summary?: string; files?: Results["files"] } =
    await answer.json();
  if (isSweep) return { files };
  if (summary) return { summary: JSON.parse(summary), files };
  const file = files.find(({ name }) => name === "summary.json");
  if (!file || Number(file.size) > mostSummaryBytes) return { files };
  return { summary: await (await client.send(filePath(job, file.name))).json(), files };
}

async function fetchOutcome(client: Client, job: string): Promise<SweepOutcome> {
  return (await client.send(`overview/sweep?${new URLSearchParams({ job })}`)).json();
}

/** download saves a file. A plain link would not send the token. */
async function download(client: Client, job: string, name: string): Promise<void> {
  const content = await (await client.send(filePath(job, name))).blob();
  const href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** JobResults shows the results and files of a job that has ended. */
export function JobResults({ page: { client }, job }: { page: Host; job: Job }): JSX.Element {
  const [results, setResults] = useState<Results>();
  const [outcome, setOutcome] = useState<SweepOutcome>();
  const isSweep = job.spec?.sweep ?? false;
  const [problem, setProblem] = useState("");
  useEffect(() => {
    const poll = new Poll(async () => {
      try {
        setResults(await fetchResults(client, job.id, isSweep));
        if (isSweep) setOutcome(await fetchOutcome(client, job.id));
        setProblem("");
      } catch (error) {
        setProblem(refusal(error).message);
        if (refusal(error).passing) return 3000;
      }
      poll.stop();
      return Infinity;
    });
    return () => poll.stop();
  }, [client, job.id, isSweep]);
  const { summary, files = [] } = results ?? {};
  return (
    <>
      {problem && <p role="status">{problem}</p>}
      <Warnings list={summary?.warnings} />
      {outcome && <SweepResults job={job} outcome={outcome} />}
      {summary && (
        <section class="results">
          <ResultTable first={{ id: job.id, summary }} second={{ id: "" }} />
        </section>
      )}
      {files.length > 0 && <Files client={client} job={job.id} files={files} />}
    </>
  );
}

/** Files offers a job's files. The error of a download appears below them, and comes into view. */
function Files(props: { client: Client; job: string; files: Results["files"] }): JSX.Element {
  const { client, job, files } = props;
  const [problem, setProblem] = useState("");
  const notice = useRef<HTMLParagraphElement>(null);
  useLayoutEffect(() => {
    if (problem) notice.current?.scrollIntoView({ block: "nearest" });
  }, [problem]);
  const save = async (name: string): Promise<void> => {
    setProblem("");
    try {
      await download(client, job, name);
    } catch (error) {
      setProblem(`${name} could not be downloaded: ${refusal(error).message}`);
    }
  };
  return (
    <section aria-label="Files">
      <h2>Files</h2>
      <div class="payload">
        {files.map(({ name, size = "0" }) => (
          <span key={name}>
            {Number(size) > mostFileBytes ? (
              <span title="Fetch this file with simnode results">{name}</span>
            ) : (
              <button type="button" class="link" onClick={() => save(name)}>
                {name}
              </button>
            )}{" "}
            <span class="muted">{formatBytes(Number(size))}</span>
          </span>
        ))}
      </div>
      {problem && (
        <p ref={notice} role="alert" class="notice alarm">
          {problem}
        </p>
      )}
    </section>
  );
}
