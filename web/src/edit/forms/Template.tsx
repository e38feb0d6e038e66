// The form of a template: its keys, its parts and its rules.
import type { JSX } from "preact";
import { Section } from "../../parts/controls";
import type { Path } from "../answers";
import { membersOf, type Value } from "../yaml/value";
import { type Topic, unique } from "./book";
import { type At, Fold, lineOf, Mapping, Name, Problems, sentence, Yaml } from "./Field";
import type { Panel } from "./panel";

export function freeName(name: string, taken: string[]): string {
  let free = name;
  for (let n = 2; taken.includes(free); n++) free = name + n;
  return free;
}

/** facts sums a mapping up by its single values. */
export const facts = (value: Value | undefined, except: string): string[] =>
  membersOf(value).flatMap(([key, fact]) =>
    key !== except && typeof fact === "string" ? `${key} ${fact}` : [],
  );

const slotsAt = ({ book, draft }: Panel, path: Path): string[] =>
  unique([...Object.keys(book.inherited(path) ?? {}), ...draft.keys(path)]);

export function Template({ panel, path }: At): JSX.Element {
  return (
    <>
      <Mapping panel={panel} path={path} usual={["side", "extends"]} except={["parts", "rules"]} />
      <h2>Parts</h2>
      <small>
        Parts give it its abilities: with a mover it can move, and with a sensor it sees others.
      </small>
      <Slots panel={panel} path={[...path, "parts"]} kind="part" />
      <Rules panel={panel} path={[...path, "rules"]} />
    </>
  );
}

/** Slots are the parts of a template, or the services of the scenario. A slot is not keyed by its name, so a renamed one stays open. */
export function Slots({ panel, path, kind }: At & { kind: "part" | "service" }): JSX.Element {
  const names = slotsAt(panel, path);
  const add = (is: string, slot = [...path, freeName(is, names)]) =>
    panel.put(slot, { is }) ?? panel.seek(slot);
  return (
    <>
      <Problems panel={panel} path={path} except={names} />
      <div>
        {names.map((name, index) => (
          <Slot
            key={index + panel.book.kind([...path, name])}
            panel={panel}
            path={[...path, name]}
          />
        ))}
      </div>
      <Section key={names.length} title={<span class="action">Add a {kind}</span>}>
        {panel.book.reference.topics
          .filter((topic) => topic.kind === kind)
          .map(({ name, summary }) => (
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
  const [own, inherited, kind] = [draft.get(path), book.inherited(path), book.kind(path)];
  const origin =
    inherited &&
    `from ${book.lineage(String(path[1])).find((name) => book.written(name, ...path.slice(2)))}`;
  const note = [kind !== path.at(-1) && kind, origin, ...facts(own ?? inherited, "is")]
    .filter(Boolean)
    .join(" · ");
  return (
    <Fold panel={panel} path={path} note={note}>
      <div class="field">
        <span class="label">name</span>
        {origin ? (
          <span class="label">
            {path.at(-1)}, inherited {origin}
          </span>
        ) : (
          <Name panel={panel} path={path} />
        )}
        <button type="button" onClick={() => panel.put(path, own ? undefined : "none")}>
          {origin && own ? "Reset" : "Remove"}
        </button>
        <small>{book.topic(kind) && `${sentence(kind)}: ${book.topic(kind)?.summary}`}</small>
      </div>
      {kind !== "none" && (
        <Mapping panel={panel} path={path} except={book.topic(kind) ? ["is"] : []} />
      )}
    </Fold>
  );
}

/** A $word in an example stands for the template's first part of that kind, or for the first name of that section. */
const examples: [string, Record<string, string>][] = [
  ["Roam an area", { on: "start", do: "$mover.wander($areas)" }],
  ["Patrol a route", { on: "start", do: "$mover.follow($routes, repeat=back_and_forth)" }],
  ["Go to a place, later", { at: "10 min", do: "$mover.go($places)" }],
  ["Head east", { on: "start", do: "$mover.head(90 deg)" }],
  [
    "Count what it finds, and when",
    { on: "$sensor.found", do: "count(found); observe(found_after, now)" },
  ],
  [
    "Chase what it finds",
    { on: "$sensor.found", if: "$mover.idle", do: "$mover.intercept(it.id)" },
  ],
  ["Record its speed again and again", { every: "1 min", do: "observe(speeds, speed)" }],
];

function Rules({ panel, path }: At): JSX.Element {
  const { book } = panel;
  const parts = slotsAt(panel, [...path.slice(0, 2), "parts"]).map((name) => [
    name,
    book.kind([...path.slice(0, 2), "parts", name]),
  ]);
  const fill = (word: string, what: string) =>
    parts.find(([, kind]) => kind === what)?.[0] ?? book.names(what)[0] ?? word;
  return (
    <div data-path={JSON.stringify(path)}>
      <h2>Rules</h2>
      {book
        .lineage(String(path[1]))
        .slice(0, -1)
        .flatMap((name) =>
          membersOf(book.written(name, "rules")).map(([index, rule]) => (
            <small key={name + index}>
              From {name}: <code>{lineOf(rule)}</code>
            </small>
          )),
        )}
      <Yaml
        panel={panel}
        path={path}
        label="Rules"
        placeholder="Each rule says when to do what. Begin with an example from below."
      />
      <Problems panel={panel} path={path} />
      <Section title={<span class="action">Add an example</span>} open={!panel.draft.get(path)}>
        {examples.map(([title, rule]) => {
          const value = Object.fromEntries(
            Object.entries(rule).map(([key, text]) => [key, text.replace(/\$(\w+)/g, fill)]),
          );
          const lacks = /\$(\w+?)s?\b/.exec(lineOf(value))?.[1];
          return (
            <button
              key={title}
              type="button"
              class="item stacked"
              disabled={!!lacks}
              onClick={() => panel.apply({ append: path, value })}
            >
              {title}
              {lacks ? ` (no ${lacks} yet)` : <code class="muted">{lineOf(value)}</code>}
            </button>
          );
        })}
      </Section>
      <Section title="What rules can say">
        {parts.map(([name, kind]) => (
          <Words key={name} title={name} prefix={`${name}.`} topic={book.topic(kind)} />
        ))}
        {book.reference.topics
          .filter(({ name }) => /^(rules|every-.*|mathematics|distributions)$/.test(name))
          .map((topic) => (
            <Words key={topic.name} title={sentence(topic.name.replace("-", " "))} topic={topic} />
          ))}
      </Section>
    </div>
  );
}

function Words({
  title,
  prefix,
  topic,
}: {
  title: string;
  prefix?: string;
  topic?: Topic;
}): JSX.Element {
  const words = (["keys", "events", "commands", "attributes", "functions"] as const).flatMap(
    (sort) =>
      topic?.[sort]?.map((word) => (
        <p key={sort + word.name} class="word">
          <code>
            {sort === "events" && "on: "}
            {prefix}
            {word.call ?? word.name}
          </code>{" "}
          {word.doc}
          {sort === "events" && (
            <small>{word.fields?.map(({ name }) => `it.${name}`).join(", ")}</small>
          )}
        </p>
      )),
  );
  return <Section title={title}>{words}</Section>;
}
