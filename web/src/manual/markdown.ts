// Turns a page into HTML, and into sections of plain text.
import { Marked, type MarkedToken, type Token } from "marked";
import { address, pages, resolve, root } from "./pages";

/** Section is a heading with the text up to the next heading. */
export interface Section {
  page: string;
  anchor: string;
  heading: string;
  depth: number;
  text: string;
}

const escaped = (text: string) => text.replace(/[&<>"]/g, (c) => `&#${c.charCodeAt(0)};`);

/** source returns a page as Markdown. Any other file becomes one block of code. */
function source(page: string): string {
  const { text } = pages[page];
  return page.endsWith(".md") ? text : `# ${page}\n~~~~~~\n${text}\n~~~~~~`;
}

export function tokens(page: string): MarkedToken[] {
  return new Marked().lexer(source(page)) as MarkedToken[];
}

/** plain returns the text of a heading or a link without its markup. */
export function plain(of: Token): string {
  const token = of as MarkedToken;
  if (token.type === "html") return " ";
  if ("tokens" in token && token.tokens) return token.tokens.map(plain).join("");
  return "text" in token ? token.text : " ";
}

/** unmarked removes the common markup. It is rougher than parsing, and many times as fast. */
function unmarked(markdown: string): string {
  return markdown
    .replace(/^```.*|^\|.*\n\|[-:| ]+$|<!--.*?-->|<br>/gm, " ") // fences, heads of tables, HTML
    .replace(/!?\[([^[\]]*)\]\([^\s)]*\)/g, "$1")
    .replace(/`|\*\*|^\| |^- |\\(?=[^\w\s])/gm, "")
    .replace(/\*(\w[\w -]*)\*/g, "$1")
    .replace(/ \|$/gm, ";")
    .replaceAll(" | ", " · ");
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
  const markdown = source(page);
  const blocksAndHeadings = /^(`{3,}|~{3,})[\s\S]*?^\1|^(#{1,6}) (.*)/gm;
  const headings = [...markdown.matchAll(blocksAndHeadings)].filter(([, fence]) => !fence);
  return headings.map(({ 0: line, 2: hashes, 3: name, index }, i) => {
    const heading = unmarked(name);
    const text = unmarked(markdown.slice(index + line.length, headings[i + 1]?.index));
    return { page, anchor: anchorOf(heading), heading, depth: hashes.length, text };
  });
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
