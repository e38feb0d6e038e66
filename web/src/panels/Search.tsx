import { useEffect, useState } from "preact/hooks";
import type { Brief, Found } from "../answers";
import { query } from "../client";
import { useFeed } from "../feed";
import { formatNumber, nameOf } from "../format";
import { Pending } from "../parts/controls";
import type { Run } from "../run";

/** best puts exact matches first, and then names that begin with the text. */
function best(entities: Brief[], text: string): Brief[] {
  const rank = ({ id, name }: Brief) => (id === text || name.toLowerCase() === text ? 0 : name.toLowerCase().startsWith(text) ? 1 : 2);
  return entities.toSorted((a, b) => rank(a) - rank(b) || nameOf(a).localeCompare(nameOf(b), "en", { numeric: true }));
}

/** Search finds entities by name, id or kind. Shift adds one to the selection. */
export function Search({ run }: { run: Run }) {
  const [text, setText] = useState("");
  const [open, setOpen] = useState(false);
  const [active, setActive] = useState(0);
  const asking = open && text.trim() !== "";
  const feed = useFeed<Found>(run, asking ? query("search", { text: text.trim() }) : undefined, run.still ? run.version : "");
  const found = feed.busy ? undefined : feed.answer;
  const entities = best(found?.entities ?? [], text.trim().toLowerCase()).slice(0, 12);

  const choose = (entity: Brief, adding: boolean) => {
    run.page.select([...(adding ? run.page.address.selected : []), entity.id], "inspect");
    run.reveal([entity], false);
    if (!adding) document.getElementById("search")!.blur();
  };
  // Enter may be pressed before the answer has come.
  const [entered, setEntered] = useState<{ adding: boolean }>();
  useEffect(() => {
    if (!entered || !found) return;
    setEntered(undefined);
    if (entities[active]) choose(entities[active], entered.adding);
  }, [entered, found]);
  const onKey = (e: KeyboardEvent) => {
    const step = { ArrowUp: entities.length - 1, ArrowDown: 1 }[e.key];
    if (step !== undefined && entities.length) setActive((active + step) % entities.length);
    else if (e.key === "Enter" && asking) setEntered({ adding: e.shiftKey });
    else return;
    e.preventDefault();
  };
  return (
    <div class="search">
      <input id="search" type="text" role="combobox" aria-label="Search" placeholder="Search by name or id" autocomplete="off" value={text}
        aria-expanded={asking} aria-controls="found" aria-activedescendant={entities[active] && `found-${active}`}
        onInput={(e) => (setText(e.currentTarget.value), setActive(0), setEntered(undefined))} onKeyDown={onKey}
        onFocus={(e) => (setOpen(true), e.currentTarget.select())} onBlur={() => setOpen(false)} />
      {asking && (
        <div class="found" onMouseDown={(e) => e.preventDefault()}>
          <ul id="found" role="listbox" aria-label="Found">
            {entities.map((entity, i) => (
              <li id={`found-${i}`} role="option" aria-selected={i === active} onClick={(e) => choose(entity, e.shiftKey)}>
                {nameOf(entity)} {!nameOf(entity).split(" ").includes(entity.kind) && <span class="muted">{entity.kind}</span>}
              </li>
            ))}
          </ul>
          {!found && <Pending feed={feed} text="Searching…" />}
          {found?.count === 0 && <p class="muted">No entity has that name, id or kind at this time. The Events tab also finds removed ones.</p>}
          {found && found.count > entities.length && <p class="muted">and {formatNumber(found.count - entities.length)} more</p>}
        </div>
      )}
    </div>
  );
}
