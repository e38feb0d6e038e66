// The rules of a template, with examples and the words that rules can use.
import type { JSX } from "preact";
import { Section } from "../../parts/controls";
import type { Entry, Topic } from "../answers";
import { membersOf } from "../yaml/value";
import { Yaml } from "./Box";
import type { Book } from "./book";
import { Problems } from "./controls";
import { lineOf, sentence } from "./line";
import type { At } from "./panel";

type Rule = Record<string, string>;

/** A $word stands for the template's first part of that kind, or the first name of that section. */
const examples: Record<string, Rule> = {
  "Roam an area": { on: "start", do: "$mover.wander($areas)" },
  "Patrol a route": { on: "start", do: "$mover.follow($routes, repeat=back_and_forth)" },
  "Go to a place, later": { at: "10 min", do: "$mover.go($places)" },
  "Head east": { on: "start", do: "$mover.head(90 deg)" },
  "Count what it finds, and when": {
    on: "$sensor.found",
    do: "count(found); observe(found_after, now)",
  },
  "Chase what it finds": { on: "$sensor.found", if: "$mover.idle", do: "$mover.intercept(it.id)" },
  "Record its speed periodically": { every: "1 min", do: "observe(speeds, speed)" },
};

/** generalTopic matches the topics of the manual that apply to all rules. */
const generalTopic = /^(rules|every-.*|mathematics|distributions)$/;
const sorts = ["keys", "events", "commands", "attributes", "functions"] as const;

function partsOf(book: Book, template: string): { name: string; kind: string }[] {
  const path = ["templates", template, "parts"];
  return book.slots(path).map((name) => ({ name, kind: book.kind([...path, name]) }));
}

export function Rules({ panel, path }: At): JSX.Element {
  const { book } = panel;
  const template = String(path[1]);
  const topics = book.reference.topics.filter(({ name }) => generalTopic.test(name));
  const rulesOf = (ancestor: string) =>
    membersOf(book.written(ancestor, "rules")).map(([index, rule]) => (
      <small key={ancestor + index}>
        From {ancestor}: <code>{lineOf(rule)}</code>
      </small>
    ));
  return (
    <div data-path={JSON.stringify(path)}>
      <h2>Rules</h2>
      {book.ancestors(template).flatMap(rulesOf)}
      <Yaml
        panel={panel}
        path={path}
        label="Rules"
        placeholder="Each rule says when to do what. Start with one of the examples below."
      />
      <Problems panel={panel} path={path} />
      <Section title={<span class="action">Add an example</span>} open={!panel.draft.get(path)}>
        {Object.keys(examples).map((title) => (
          <Example key={title} panel={panel} path={path} title={title} />
        ))}
      </Section>
      <Section title="What rules can say">
        {partsOf(book, template).map(({ name, kind }) => (
          <Words key={name} title={name} prefix={`${name}.`} topic={book.topic(kind)} />
        ))}
        {topics.map((topic) => (
          <Words key={topic.name} title={sentence(topic.name.replace("-", " "))} topic={topic} />
        ))}
      </Section>
    </div>
  );
}

function Example({ panel, path, title }: At & { title: string }): JSX.Element {
  const parts = partsOf(panel.book, String(path[1]));
  const missing: string[] = [];
  const nameFor = (_: string, word: string) => {
    const name = parts.find(({ kind }) => kind === word)?.name ?? panel.book.names(word)[0];
    if (!name) missing.push(word.replace(/s$/, ""));
    return name;
  };
  const rule: Rule = {};
  for (const [key, text] of Object.entries(examples[title])) {
    rule[key] = text.replace(/\$(\w+)/g, nameFor);
  }
  const add = () => panel.apply({ append: path, value: rule });
  return (
    <button type="button" class="item stacked" disabled={missing.length > 0} onClick={add}>
      {title}
      {missing.length ? ` (no ${missing[0]} yet)` : <code class="muted">{lineOf(rule)}</code>}
    </button>
  );
}

interface WordsProps {
  title: string;
  prefix?: string;
  topic?: Topic;
}

function Words({ title, prefix = "", topic }: WordsProps): JSX.Element {
  const describe = (sort: string, word: Entry) => {
    const isEvent = sort === "events";
    const written = prefix + (word.call ?? word.name);
    const fields = word.fields?.map(({ name }) => `it.${name}`);
    return (
      <p key={sort + word.name} class="word">
        <code>{isEvent ? `on: ${written}` : written}</code> {word.doc}
        {isEvent && <small>{fields?.join(", ")}</small>}
      </p>
    );
  };
  const words = sorts.flatMap((sort) => topic?.[sort]?.map((word) => describe(sort, word)));
  return <Section title={title}>{words}</Section>;
}
