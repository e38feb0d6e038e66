// The dialog that shows the file's history, and restores pieces of a version.
import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { query, refusal } from "../../client";
import { IconButton } from "../../parts/Icon";
import type { Versions as Listed, Version, VersionText } from "../answers";
import type { Draft } from "../draft";
import type { Editor } from "../editor";
import { showBeside } from "./mergeView";
import { plainLines } from "./pieces";

export function Versions({ editor }: { editor: Editor }): JSX.Element {
  const { draft, saver, compared } = editor;
  const history = saver.file?.history;
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const list = useAnswer<Listed>(editor, query("versions", { stamp: history?.stamp }));
  const chosen = useAnswer<VersionText>(editor, query("version", { id: compared }));
  const text = chosen.isCurrent ? chosen.answer?.text : undefined;
  const problems = [list.error, chosen.error, ...editor.notices.all].filter(Boolean);
  return (
    <dialog ref={dialog} class="versions" aria-label="Versions" onClose={() => editor.compare()}>
      <div class="row">
        <h2 class="grow">Versions</h2>
        <button
          type="button"
          disabled={text === undefined || text === draft.text}
          onClick={() => text !== undefined && draft.apply({ source: [], to: text })}
        >
          Take the whole version
        </button>
        <IconButton
          icon="undo"
          label="Undo"
          disabled={!draft.history.canUndo}
          onClick={() => draft.undo()}
        />
        <IconButton icon="close" label="Close" onClick={() => dialog.current?.close()} />
      </div>
      <p class="muted">
        The version is on the left, and the file on the right. Each button changes only what it
        names, and is saved at once.
      </p>
      {history?.problem && <p>Versions are kept only until the editor stops: {history.problem}</p>}
      {problems.map((problem) => (
        <p key={problem} class="notice alarm" role="alert">
          {problem}
        </p>
      ))}
      <div class="panes">
        <ol aria-label="Versions">
          {list.answer?.map((version) => (
            <li key={version.id}>
              <button
                type="button"
                aria-pressed={version.id === compared}
                onClick={() => editor.compare(version.id)}
              >
                {new Date(version.seconds * 1000).toLocaleString()}
                <small>{described(version, history?.current)}</small>
              </button>
            </li>
          ))}
        </ol>
        {text !== undefined && <Beside key={compared} version={text} draft={draft} />}
      </div>
    </dialog>
  );
}

const origins: Record<string, string> = {
  page: "Saved here",
  outside: "From another program",
  unsaved: "Edited here, not saved",
};

function described({ id, origin, mark }: Version, current?: number): string {
  if (id === current) return `${origins[origin]}; the file now`;
  return mark ? `${origins[origin]}; has edits that the file lacks` : origins[origin];
}

function Beside({ version, draft }: { version: string; draft: Draft }): JSX.Element {
  const host = useRef<HTMLDivElement>(null);
  const scrolled = useRef(0);
  const file = draft.text;
  useLayoutEffect(() => {
    const element = host.current;
    if (!element) return undefined;
    const accept = (to: string): void => {
      // A choice is a whole text, which would undo a change that has come in since it was offered.
      if (draft.text === file) draft.apply({ source: [], to });
    };
    const texts = { version: plainLines(version), file: plainLines(file) };
    const view = showBeside(element, texts, accept);
    element.scrollTop = scrolled.current;
    return () => {
      scrolled.current = element.scrollTop;
      view.destroy();
    };
  }, [version, file]);
  return <div ref={host} />;
}

interface Answered<T> {
  answer?: T;
  error?: string;
  /** isCurrent is false while the answer is still that to an earlier call. */
  isCurrent: boolean;
}

function useAnswer<T>(editor: Editor, call: string): Answered<T> {
  const [last, setLast] = useState<{ call?: string; answer?: T; error?: string }>({});
  useLayoutEffect(() => {
    const abort = new AbortController();
    editor.get<T>(call, abort.signal).then(
      (answer) => abort.signal.aborted || setLast({ call, answer }),
      (error) => abort.signal.aborted || setLast({ call, error: refusal(error).message }),
    );
    return () => abort.abort();
  }, [call]);
  return { ...last, isCurrent: last.call === call };
}
