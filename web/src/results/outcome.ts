// What a run was given and what came of it.
import { useEffect, useState } from "preact/hooks";
import type { State } from "../answers";
import { refusal } from "../client";
import type { Host } from "../host";
import { Poll } from "../poll";
import { viewPath } from "../run";

/** Parameter mirrors scenario.Parameter. */
export interface Parameter {
  path: string;
  value: string;
  type: string;
  default?: string;
  unit?: string;
  allowed?: string;
  doc?: string;
  file?: boolean;
}

/** Recipe mirrors api.Parameters. */
export interface Recipe {
  parameters: Parameter[];
  fixed?: string;
  command?: string;
  origin?: string;
}

/** Title mirrors sim.ResultTitle. In a list of titles, the answers come first. */
export interface Title {
  result: string;
  title?: string;
  unit?: string;
  doc?: string;
  rank?: number;
}

export function byResult(titles: Title[] = []): Map<string, Title> {
  return new Map(titles.map((title) => [title.result, title]));
}

/** answersFirst returns the paths of the answers, followed by the other names. */
export function answersFirst(titles: Map<string, Title>, names: string[]): string[] {
  const answers = [...titles.values()].filter(({ rank }) => rank).map(({ result }) => result);
  return [...new Set([...answers, ...names])];
}

/** Summary is the part of summary.json that the page shows. */
export interface Summary {
  results: unknown;
  own_results?: string[];
  titles?: Title[];
  series_values?: Record<string, number | null>;
  units?: Record<string, string>;
  spans?: Record<string, string>;
  warnings?: string[];
  interrupted?: boolean;
  end_time_s: number;
  events: number;
  digest: string;
}

export interface Outcome {
  id: string;
  recipe?: Recipe;
  state?: State;
  summary?: Summary;
  problem?: string;
}

/** useOutcome follows a job until it has its summary. */
export function useOutcome(page: Host, id: string): Outcome {
  const [outcome, setOutcome] = useState<Outcome>({ id });
  useEffect(() => {
    if (!id) return;
    const known: Outcome = { id };
    const abort = new AbortController();
    const ask = async <T>(path: string, body?: object): Promise<T> =>
      (await page.client.send(path, body, abort.signal)).json();
    const poll = new Poll(async () => {
      try {
        known.recipe ??= await ask<Recipe>(viewPath(id, "parameters"));
        known.state = await ask<State>(viewPath(id, "state"));
        if (!known.state.live && !known.state.failure) {
          known.summary = JSON.parse(
            (await ask<{ summary: string }>("simnode.v1.Cluster/Results", { job: id })).summary,
          );
        }
        known.problem = known.state.failure && `The run has failed: ${known.state.failure}`;
      } catch (error) {
        known.problem = refusal(error).message;
      }
      if (!abort.signal.aborted) setOutcome({ ...known });
      if (known.summary) return Infinity;
      return known.problem ? 2000 : 400;
    });
    return () => {
      poll.stop();
      abort.abort();
    };
  }, [page, id]);
  return outcome.id === id ? outcome : { id };
}

/** flatten names each single value as a sweep does, such as queues.2.wait_s. */
export function flatten(value: unknown, path: string[] = []): [string, unknown][] {
  if (typeof value !== "object" || value === null)
    return path.length ? [[path.join("."), value]] : [];
  return Object.entries(value).flatMap(([key, inner]) => flatten(inner, [...path, key]));
}

export function shortName(path: string): string {
  return path.replace(/^params\./, "");
}
