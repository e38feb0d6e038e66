// The tab Text.
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { completions } from "../code/completion";
import { TextView } from "../code/textView";
import { merged } from "../yaml/merge";
import { Source } from "../yaml/source";
import { Apply, type BoxProps, Refusal, useTyping } from "./Box";
import type { Panel } from "./panel";

/** WholeText edits the file as it is written. Like every box, it saves when the focus leaves. */
export function WholeText({ panel }: { panel: Panel }): JSX.Element {
  const { draft, editor, book } = panel;
  // CodeMirror has one kind of line end. Saving gives each line its own again.
  const saved = draft.text.replace(/\r*\n|\r/g, "\n");
  const box: BoxProps = {
    panel,
    path: [],
    label: "The whole file",
    yaml: true,
    saved,
    save: (text) => panel.apply({ source: [], to: text }),
    merge: ({ from, text }) => merged(from, text, new Source(saved, draft.parsed))?.text,
  };
  const typing = useTyping(box);
  const latest = useRef(typing);
  latest.current = typing;
  const host = useRef<HTMLDivElement>(null);
  const view = useRef<TextView | undefined>(undefined);
  const text = typing.typed?.text ?? saved;

  useLayoutEffect(() => {
    const read = (text: string) => new Source(text, draft.parsed);
    view.current = new TextView(host.current as HTMLElement, text, {
      label: box.label,
      read,
      complete: (context) => completions(context, read, book.reference, editor.survey),
      typed: (text) => latest.current.type(text),
      save: () => latest.current.commit(),
      run: () => editor.run(),
    });
    if (draft.parsed.cause) view.current.goTo(draft.parsed.cause.line);
    return () => view.current?.destroy();
  }, []);
  useLayoutEffect(() => {
    view.current?.show(text);
    if (!editor.busy) view.current?.mark({ text: saved, problems: editor.problems });
  });
  return (
    <div class="box whole">
      <div ref={host} />
      <Apply typing={typing} />
      <Refusal {...box} typing={typing} />
    </div>
  );
}
