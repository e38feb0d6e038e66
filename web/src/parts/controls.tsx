import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Feed } from "../feed";

export function Check(props: { checked: boolean; title?: string; onChange: () => void; children: ComponentChildren }) {
  return <label class="check" title={props.title}><input type="checkbox" checked={props.checked} onChange={props.onChange} />{props.children}</label>;
}

interface EntryProps {
  label: string;
  button: string;
  id?: string;
  type?: "text" | "password";
  placeholder?: string;
  focused?: boolean;
  onEnter: (text: string) => void;
}

/** Entry is a field with a button. */
export function Entry({ label, button, id, type = "text", placeholder, focused, onEnter }: EntryProps) {
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => void (focused && input.current!.focus()), []);
  const submit = (e: Event) => {
    e.preventDefault();
    const text = input.current!.value.trim();
    if (text) onEnter(text);
    else input.current!.focus();
  };
  return (
    <form class="entry" onSubmit={submit}>
      <label><span>{label}</span><input ref={input} id={id} type={type as "text"} placeholder={placeholder} autocomplete="off" /></label>
      <button>{button}</button>
    </form>
  );
}

interface PresetsProps { label: string; value: string; options: [value: string, text: string][]; example: string; onChoose: (value: string) => void }

/** Presets is a list of choices whose last lets the user type another. */
export function Presets({ label, value, options, example, onChoose }: PresetsProps) {
  const [typing, setTyping] = useState(false);
  const choose = (chosen: string) => {
    setTyping(chosen === "");
    if (chosen) onChoose(chosen);
  };
  return (
    <div class="row">
      <label class="row">
        <span>{label}</span>
        <select aria-label={label} value={typing ? "" : value} onChange={(e) => choose(e.currentTarget.value)}>
          {options.map(([option, text]) => <option key={option} value={option}>{text}</option>)}
          {!options.some(([option]) => option === value) && <option value={value}>{value}</option>}
          <option value="">other…</option>
        </select>
      </label>
      {typing && <div class="unlabelled"><Entry label={`Other ${label.toLowerCase()}`} button="Set" placeholder={example} focused onEnter={choose} /></div>}
    </div>
  );
}

/** Section renders what it holds only while it is open, so that a closed one asks the server nothing. */
export function Section(props: { title: ComponentChildren; note?: string; open?: boolean; children: ComponentChildren }) {
  const [open, setOpen] = useState(props.open ?? false);
  return (
    <details class="section" open={open} onToggle={(e) => setOpen(e.currentTarget.open)}>
      <summary>{props.title} {props.note && <span class="muted">{props.note}</span>}</summary>
      {open && props.children}
    </details>
  );
}

/** Pending stands in for an answer that a feed does not have. */
export function Pending({ feed, text = "Loading…" }: { feed: Feed<unknown>; text?: string }) {
  return <p class="muted" role="status">{feed.error?.message ?? text}</p>;
}
