import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { IconButton } from "./Icon";

interface Props {
  title: string;
  onSave: (canvas: HTMLCanvasElement) => void;
  onClose: () => void;
  children: ComponentChildren;
}

/** Enlarged shows a chart across the window. */
export function Enlarged({ title, onSave, onClose, children }: Props): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  // A chart measures its place, which a closed dialog does not have.
  const [open, setOpen] = useState(false);
  useLayoutEffect(() => {
    dialog.current?.showModal();
    setOpen(true);
  }, []);
  const save = (): void => {
    const canvas = dialog.current?.querySelector("canvas");
    if (canvas) onSave(canvas);
  };
  return (
    <dialog ref={dialog} class="enlarged" aria-label={title} onClose={onClose}>
      <div class="row">
        <h2 class="grow">{title}</h2>
        <span class="muted">Drag to zoom</span>
        <IconButton icon="save" label="Save the plot as an image" onClick={save} />
        <IconButton icon="close" label="Close" onClick={() => dialog.current?.close()} />
      </div>
      {open && children}
    </dialog>
  );
}
