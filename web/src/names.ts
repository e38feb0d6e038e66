// Entities that the user gives by name. The server decides which entity a name means.
import { mostSelected } from "./address";
import type { Brief } from "./answers";
import { query, refusal } from "./client";
import type { Run } from "./run";

/** Named holds the names that an address has in place of ids. */
export interface Named {
  select: string[];
  follow: string;
}

function isName(text: string): boolean {
  return /\D/.test(text);
}

/** namesIn splits a selection at its commas, but not where a space follows, as in "ANC, FL350". */
export function namesIn(hash: string): Named {
  const keys = new URLSearchParams(hash.replace(/^#/, ""));
  const follow = keys.get("follow") ?? "";
  return {
    select: (keys.get("select") ?? "")
      .split(/,(?! )/)
      .filter(isName)
      .slice(0, mostSelected),
    follow: isName(follow) ? follow : "",
  };
}

/** entityNamed tells the user if a name means no entity, or several. */
async function entityNamed(run: Run, name: string): Promise<Brief | undefined> {
  try {
    const entity = await run.get<Brief>(query("named", { name }));
    run.remember(entity);
    return entity;
  } catch (error) {
    run.refused = refusal(error).message;
    run.page.changed();
    return undefined;
  }
}

/** idOf takes an id as it is, since its entity need not exist at this time. */
export async function idOf(run: Run, text: string): Promise<string | undefined> {
  return isName(text) ? (await entityNamed(run, text))?.id : text;
}

/** selectNamed adds the entities that an address names to its selection. */
export async function selectNamed(run: Run, { select, follow }: Named): Promise<void> {
  const { page } = run;
  const [followed, ...others] = await Promise.all(
    [follow, ...select].map((name) => (name ? idOf(run, name) : undefined)),
  );
  const ids = [...others, followed].filter((id) => id !== undefined);
  if (ids.length) page.select([...page.address.selected, ...ids]);
  if (followed) page.set({ follow: followed });
}
