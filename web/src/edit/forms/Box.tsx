// The text box of all forms.
import type { JSX } from "preact";
import { useReducer, useRef } from "preact/hooks";
import type { Path } from "../answers";
import { Picker } from "./controls";
import { toggled } from "./line";
import { type At, type Objection, type Outcome, overtaken, type Panel, type Typed } from "./panel";

export interface BoxProps extends At {
  label: string;
  /** saved is the text that the file has. */
  saved?: string;
  save: (text: string, path: Path) => Outcome;
  placeholder?: string;
  help?: string;
  suggestions?: string[];
  /** adds is set if a suggestion joins a list, rather than replacing the text. */
  adds?: boolean;
  /** yaml is set for a text of several lines. */
  yaml?: boolean;
  /** merge carries a typed text over to a saved text that has changed meanwhile, if it can. */
  merge?: (typed: Typed) => string | undefined;
}

/** Typing is the unsaved text of one box. The panel holds it, so that it outlives the box. */
interface Typing {
  typed?: Typed;
  type(text: string): void;
  commit(): void;
  /** choose types a text and commits it. */
  choose(text: string): void;
  /** insist commits the text although the file has changed there. */
  insist(): void;
  discard(): void;
}

export function useTyping(props: BoxProps): Typing {
  const { panel, path, label, saved = "", save, yaml, merge } = props;
  const [, render] = useReducer((n: number, _: undefined) => n + 1, 0);
  const held = useRef<Typed | undefined>(undefined);
  const root = panel.draft.get([]);
  const belongsHere = (typed: Typed) =>
    typed.label === label && String(panel.pathOf(typed)) === String(path);
  held.current = [...panel.typed].find((typed) => typed === held.current || belongsHere(typed));

  const hold = (typed?: Typed) => {
    if (held.current) panel.typed.delete(held.current);
    if (typed) panel.typed.add(typed);
    held.current = typed;
    render(undefined);
    // A keystroke renders the header, but not all forms.
    if (typed) panel.editor.page.changed();
    else panel.editor.changed();
  };
  const type = (text: string) => {
    const begun = held.current ?? { label, path, root, from: saved };
    hold({ ...begun, text, objection: undefined, waiting: false });
  };
  const commit = () => {
    const typed = held.current;
    if (typed?.waiting) return;
    if (!typed || typed.text === typed.from || typed.text === saved) return hold();
    const at = panel.pathOf(typed);
    const own = yaml ? typed.text : typed.text.trim();
    const text = typed.from === saved ? own : merge?.(typed);
    const outcome = at && text !== undefined ? save(text, at) : overtaken;
    if (outcome instanceof Promise) {
      typed.waiting = true;
      panel.editor.changed();
      void outcome.then((objection) => settle(panel, typed, objection));
    } else {
      if (!outcome) hold();
      settle(panel, typed, outcome);
    }
  };
  const choose = (text: string) => {
    type(text);
    commit();
  };
  const insist = () => {
    if (held.current) held.current.from = saved;
    commit();
  };
  return { typed: held.current, type, commit, choose, insist, discard: () => hold() };
}

/** settle drops a text that is saved, and keeps a refused text with its objection. */
function settle(panel: Panel, typed: Typed, objection?: Objection): void {
  typed.waiting = false;
  typed.objection = objection;
  // The box shows the objection, so the map need not.
  if (objection) panel.editor.notices.withdraw(objection.text);
  else panel.typed.delete(typed);
  panel.editor.changed();
}

/** Box saves on Enter or blur. No change of the file disturbs what is being typed. */
export function Box(props: BoxProps): JSX.Element {
  const { label, saved = "", placeholder, help, suggestions = [], adds, yaml } = props;
  const typing = useTyping(props);
  const { typed } = typing;
  const text = typed?.text ?? saved;
  const onKeyDown = (e: KeyboardEvent) => {
    const enterCommits = !yaml || e.ctrlKey || e.metaKey;
    if (e.key === "Enter" && enterCommits && !e.isComposing) typing.commit();
    if (e.key === "Escape" && !yaml) typing.discard();
  };
  const attributes = {
    value: text,
    placeholder,
    spellcheck: false,
    onInput: (e: Event) => typing.type((e.currentTarget as HTMLInputElement).value),
    onKeyDown,
    onBlur: typing.commit,
    "aria-label": label,
    "aria-description": help,
  };
  const pick = (name: string) => typing.choose(adds ? toggled(saved, name) : name);
  return (
    <div class="box">
      {yaml ? (
        <textarea {...attributes} rows={text.split("\n").length + 1} />
      ) : (
        <input {...attributes} />
      )}
      <Picker label={`Choose ${label}`} options={suggestions} pick={pick} />
      {yaml && <Apply typing={typing} />}
      <Refusal {...props} typing={typing} />
    </div>
  );
}

export function Apply({ typing }: { typing: Typing }): JSX.Element | null {
  if (!typing.typed || typing.typed.objection) return null;
  return (
    <button type="button" class="apply" onClick={typing.commit}>
      Apply
    </button>
  );
}

/** Refusal says why the text of a box is not saved, and offers ways to go on. */
export function Refusal(props: BoxProps & { typing: Typing }): JSX.Element | null {
  const { saved = "", yaml, typing } = props;
  const { objection, from } = typing.typed ?? {};
  if (!objection) return null;
  const fileHasChanged = from !== saved;
  const valueNow = saved ? `“${saved}”` : "no value";
  return (
    <p class="problem" role="alert">
      Not saved. {objection.text}
      {fileHasChanged && !yaml && ` It now has ${valueNow}.`}
      {objection.choices?.map((choice) => (
        <button key={choice} type="button" onClick={() => typing.choose(choice)}>
          {choice}
        </button>
      ))}
      {fileHasChanged && (
        <button type="button" onClick={typing.insist}>
          Save mine over it
        </button>
      )}
      <button type="button" onClick={typing.discard}>
        Discard mine
      </button>
    </p>
  );
}

/** Yaml edits a value as it is written. */
export function Yaml(props: At & { label: string; placeholder?: string }): JSX.Element {
  const { panel, path } = props;
  const save = (text: string, at: Path) =>
    panel.apply(text.trim() ? { source: at, to: text } : { remove: at });
  return <Box {...props} yaml saved={panel.draft.source(path)} save={save} />;
}

/** Name edits the last key of a path. */
export function Name({ panel, path }: At): JSX.Element {
  const from = String(path.at(-1));
  const save = (to: string, at: Path) => panel.rename({ path: at, isKey: true, from, to });
  return <Box panel={panel} path={path} label={`Name of ${from}`} saved={from} save={save} />;
}
