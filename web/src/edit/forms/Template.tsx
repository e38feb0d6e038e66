// The form of a template and of its parts.
import type { JSX } from "preact";
import { Section } from "../../parts/controls";
import { Name } from "./Box";
import { Fold, Problems } from "./controls";
import { Mapping } from "./Field";
import { facts, freeName, sentence } from "./line";
import { Process } from "./Process";
import type { At } from "./panel";
import { Rules } from "./Rules";

export function Template({ panel, path }: At): JSX.Element {
  return (
    <>
      <Mapping
        panel={panel}
        path={path}
        usual={["side", "extends"]}
        except={["parts", "rules", "process"]}
      />
      <h2>Parts</h2>
      <small>
        Parts give it its abilities: with a mover it can move, and with a sensor it sees others.
      </small>
      <Slots panel={panel} path={[...path, "parts"]} kind="part" />
      <Rules panel={panel} path={[...path, "rules"]} />
      <Process panel={panel} path={[...path, "process"]} />
    </>
  );
}

/** Slots are the parts of a template, or the services of the scenario. */
export function Slots({ panel, path, kind }: At & { kind: "part" | "service" }): JSX.Element {
  const { book } = panel;
  const names = book.slots(path);
  const topics = book.reference.topics.filter((topic) => topic.kind === kind);
  const add = (is: string) => {
    const slot = [...path, freeName(is, names)];
    const objection = panel.put(slot, { is });
    if (!objection) panel.seek(slot);
  };
  const slots = names.map((name, index) => {
    const slot = [...path, name];
    // The name is not in the key, so that a renamed slot stays open.
    const key = index + book.kind(slot);
    return <Slot key={key} panel={panel} path={slot} />;
  });
  return (
    <>
      <Problems panel={panel} path={path} except={names} />
      <div>{slots}</div>
      <Section key={names.length} title={<span class="action">Add a {kind}</span>}>
        {topics.map(({ name, summary }) => (
          <button
            key={name}
            type="button"
            class="item"
            aria-label={`Add ${name}`}
            onClick={() => add(name)}
          >
            <b>{name}</b>
            <span class="muted grow">{summary}</span>
          </button>
        ))}
      </Section>
    </>
  );
}

function Slot({ panel, path }: At): JSX.Element {
  const { book, draft } = panel;
  const name = String(path.at(-1));
  const own = draft.get(path);
  const inherited = book.inherited(path);
  const kind = book.kind(path);
  const topic = book.topic(kind);
  const hasPart = (template: string) => book.written(template, "parts", name);
  const origin = inherited && `from ${book.ancestors(String(path[1])).find(hasPart)}`;
  const notes = [kind !== name && kind, origin, ...facts(own ?? inherited, "is")];
  const remove = () => panel.put(path, own ? undefined : "none");
  return (
    <Fold panel={panel} path={path} note={notes.filter(Boolean).join(" · ")}>
      <div class="field">
        <span class="label">name</span>
        {origin ? (
          <span class="label">
            {name}, inherited {origin}
          </span>
        ) : (
          <Name panel={panel} path={path} />
        )}
        <button type="button" onClick={remove}>
          {origin && own ? "Reset" : "Remove"}
        </button>
        <small>
          {topic && (
            <>
              <a href={`assets/manual/docs/reference/parts.md#${kind}`} target="manual">
                {sentence(kind)}
              </a>
              : {topic.summary}
            </>
          )}
        </small>
      </div>
      {kind !== "none" && <Mapping panel={panel} path={path} except={topic ? ["is"] : []} />}
    </Fold>
  );
}
