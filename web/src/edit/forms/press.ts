import { options } from "preact";

/**
 * Press keeps the editor from being rendered between the press of a mouse button and its click.
 *
 * The press takes the focus from a field, which saves the field's text. The problems that then come
 * or go would move the button from under the pointer, and the browser would send no click.
 */
export class Press {
  private render?: () => void;

  constructor() {
    addEventListener("mousedown", (event) => this.hold(event), true);
    // The click has its target by now. Rendering before its handler runs gives the handler the
    // paths and names that the file has after the save.
    addEventListener("click", () => this.release(), true);
    // Not every press ends with a click, and the page is not told of every end.
    addEventListener("mouseup", () => setTimeout(() => this.release()), true);
    addEventListener("mousemove", (event) => event.buttons || this.release(), true);
    for (const type of ["keydown", "dragstart", "contextmenu"]) {
      addEventListener(type, () => this.release(), true);
    }
  }

  get isHeld(): boolean {
    return options.debounceRendering !== undefined;
  }

  private hold({ target, button }: MouseEvent): void {
    // The map shows a drag as it goes, and a list of choices opens without a click.
    const awaitsClick = (target as Element).matches(".editor :not(.surface, .surface *, select)");
    if (button !== 0 || !awaitsClick) return;
    options.debounceRendering = (render) => {
      this.render = render;
    };
  }

  private release(): void {
    const { render } = this;
    this.render = undefined;
    options.debounceRendering = undefined;
    render?.();
  }
}
