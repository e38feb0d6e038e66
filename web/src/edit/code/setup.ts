// What every CodeMirror view of the editor has: YAML, line numbers and the page's look.
import { yaml } from "@codemirror/lang-yaml";
import { HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import type { Extension } from "@codemirror/state";
import { EditorView, highlightSpecialChars, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";

/**
 * mount returns the options that place an EditorView or a MergeView in an element.
 *
 * The view lies in a shadow root. In the document, CodeMirror would add a style element, which the
 * page's Content-Security-Policy forbids. So the page's CSS reaches the view only through variables
 * and inherited properties, and listeners outside see the element as the target of its events.
 */
export function mount(host: HTMLElement): { parent: ShadowRoot; root: ShadowRoot } {
  host.classList.add("code");
  const root = host.shadowRoot ?? host.attachShadow({ mode: "open" });
  return { parent: root, root };
}

/** yamlView returns the extensions that all views share. The label is for screen readers. */
export function yamlView(label: string): Extension {
  return [
    yaml(),
    lineNumbers(),
    highlightSpecialChars(),
    syntaxHighlighting(colours),
    theme,
    EditorView.contentAttributes.of({ "aria-label": label }),
  ];
}

// All colours come from the page's variables, so a change of theme needs no new configuration.
const colours = HighlightStyle.define([
  { tag: tags.definition(tags.propertyName), color: "var(--link)" },
  { tag: tags.comment, color: "var(--muted)", fontStyle: "italic" },
  { tag: [tags.labelName, tags.typeName, tags.keyword, tags.meta], fontWeight: "600" },
]);

const raised = { color: "var(--text)", background: "var(--raised)" };
const line = "1px solid var(--line)";

const theme = EditorView.theme({
  "&": { color: "var(--text)", background: "var(--back)" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { font: "12px / 1.5 ui-monospace, monospace" },
  ".cm-content": { caretColor: "var(--text)" },
  ".cm-gutters": { ...raised, color: "var(--muted)", borderColor: "var(--line)" },
  ".cm-panels": { ...raised, borderColor: "var(--line)" },
  ".cm-tooltip": { ...raised, border: line, borderRadius: "4px" },
  ".cm-button, .cm-textfield": {
    font: "inherit",
    color: "inherit",
    background: "var(--back)",
    border: line,
    borderRadius: "4px",
  },
  ".cm-collapsedLines": { ...raised, color: "var(--muted)" },
});
