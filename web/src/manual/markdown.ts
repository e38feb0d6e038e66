// Turns a page into HTML, and into sections of plain text.
import { Marked, type MarkedToken, type Token } from "marked";
import { codeBlock, escaped } from "./code";
import { address, pages, resolve, root } from "./pages";

/** Section is a heading with the text up to the next heading. */
export interface Section {
  page: string;
  anchor: string;
  heading: string;
  depth: number;
  text: string;
}

/** tokens parses a page. A file that is not Markdown becomes one block of code. */
export function tokens(page: string): MarkedToken[] {
  const { text } = pages[page];
  const extension = page.split(".").at(-1);
  const source = extension === "md" ? text : `# ${page}\n~~~~~~${extension}\n${text}\n~~~~~~`;
  return new Marked().lexer(source) as MarkedToken[];
}

/** plain returns the text of a token without its markup. */
export function plain(of: Token): string {
  const token = of as MarkedToken;
  const all = (list: Token[]) => list.map(plain).join("");
  if (token.type === "html") return " ";
  if (token.type === "list") return ` ${token.items.map(plain).join(" ")}`;
  if (token.type === "table") {
    return token.rows.map((row) => row.map((cell) => all(cell.tokens)).join(" · ")).join("; ");
  }
  if ("tokens" in token && token.tokens) return all(token.tokens);
  return "text" in token ? token.text : " ";
}

/** anchors returns a function that names the headings of one page, in order, as GitHub does. */
function anchors() {
  const taken = new Set<string>();
  return (heading: string) => {
    const base = heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-");
    let anchor = base;
    for (let n = 1; taken.has(anchor); n++) anchor = `${base}-${n}`;
    taken.add(anchor);
    return anchor;
  };
}

export function sections(page: string): Section[] {
  const anchorOf = anchors();
  const found: Section[] = [];
  for (const token of tokens(page)) {
    const text = plain(token);
    if (token.type === "heading") {
      found.push({ page, anchor: anchorOf(text), heading: text, depth: token.depth, text: "" });
    } else if (found.length) {
      found[found.length - 1].text += `${text} `;
    }
  }
  return found;
}

export function toHTML(page: string): string {
  const anchorOf = anchors();
  const marked = new Marked({
    renderer: {
      heading(token) {
        const anchor = anchorOf(plain(token));
        const self = `<a class="anchor" href="#${anchor}" aria-hidden="true" tabindex="-1"></a>`;
        const text = this.parser.parseInline(token.tokens);
        return `<h${token.depth} id="${anchor}">${text}${self}</h${token.depth}>`;
      },
      code: ({ text, lang }) => codeBlock(text, lang),
      link(token) {
        const to = resolve(page, token.href);
        if (!to) return false;
        const text = this.parser.parseInline(token.tokens);
        if (to.path in pages) return `<a href="${address(to.path, to.anchor)}">${text}</a>`;
        if (to.path.startsWith("docs/images/")) return `<a href="${root + to.path}">${text}</a>`;
        const path = plain(token) === to.path ? "" : `${escaped(to.path)} `;
        return `${text} <small>(${path}in the source)</small>`;
      },
      image(token) {
        const to = resolve(page, token.href);
        if (!to) return escaped(token.text); // the manual loads nothing from other sites
        return `<img src="${root + to.path}" alt="${escaped(token.text)}">`;
      },
      // In prose, a word in angle brackets is a placeholder and not a tag.
      html: ({ text }) => (/^<(br>|!--)/.test(text) ? text : escaped(text)),
    },
  });
  return marked.parser(tokens(page));
}
