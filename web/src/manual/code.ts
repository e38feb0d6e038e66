// Colours the blocks of code, and copies them.
import hljs from "highlight.js/lib/core";
import bash from "highlight.js/lib/languages/bash";
import go from "highlight.js/lib/languages/go";
import java from "highlight.js/lib/languages/java";
import json from "highlight.js/lib/languages/json";
import python from "highlight.js/lib/languages/python";
import shell from "highlight.js/lib/languages/shell";
import yaml from "highlight.js/lib/languages/yaml";

for (const [name, language] of Object.entries({ bash, go, java, json, python, shell, yaml })) {
  hljs.registerLanguage(name, language);
}

// The grammar of the shell does not know programs or their flags.
const flags = { scope: "attr", match: /(?<=\s)--?[a-z][\w-]*/ };
hljs.getLanguage("bash")?.contains.unshift({ scope: "built_in", match: /^simnode\b/ }, flags);

const command =
  /^(\w+=\S+ )*(simnode|go|make|kubectl|helm|docker|curl|sbatch|pip|python3?|export|echo|tar) /;

/** languageOf tells commands from their output in a block that names no language. */
function languageOf(text: string, named: string | undefined): string {
  if (named) return named;
  if (text.startsWith("$ ")) return "console";
  return command.test(text) ? "sh" : "";
}

export const escaped = (text: string): string =>
  text.replace(/[&<>"]/g, (c) => `&#${c.charCodeAt(0)};`);

/** codeBlock returns the HTML of a block, with its button. */
export function codeBlock(text: string, named: string | undefined): string {
  const language = languageOf(text, named);
  const html = hljs.getLanguage(language)
    ? hljs.highlight(text, { language, ignoreIllegals: true }).value
    : escaped(text);
  return `<div class="code" data-language="${escaped(language)}">
<pre><code>${html}</code></pre><button type="button">Copy</button></div>`;
}

/** commandsOf leaves out the prompts and the output of a dialogue with a shell. */
function commandsOf(dialogue: string): string {
  const commands = dialogue.match(/^\$ (.*\\\n)*.*/gm) ?? [];
  return commands.map((line) => line.slice(2)).join("\n");
}

/** copyCode copies the block whose button was clicked. */
export async function copyCode({ target: button }: Event): Promise<void> {
  if (!(button instanceof HTMLButtonElement)) return;
  const block = button.closest<HTMLElement>(".code");
  const code = block?.querySelector("code");
  if (!block || !code) return;
  const text = code.textContent;
  try {
    await navigator.clipboard.writeText(
      block.dataset.language === "console" ? commandsOf(text) : text,
    );
    button.textContent = "Copied";
  } catch {
    // A page that comes from another machine without TLS may not write to the clipboard.
    getSelection()?.selectAllChildren(code);
    button.textContent = "Selected: press Ctrl-C";
  }
  setTimeout(() => {
    button.textContent = "Copy";
  }, 2000);
}
