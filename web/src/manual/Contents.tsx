// The navigation, which is taken from the headings and links of the front page.
import { Marked } from "marked";
import { plain, sections, tokens } from "./markdown";
import { address, current, front, pages, resolve } from "./pages";

interface Group {
  title: string;
  /** labels holds the text of the link to each page. */
  labels: Map<string, string>;
}

/** groups lists each page under the first heading that has a link to the whole page. */
function groups(): Group[] {
  const found: Group[] = [];
  const listed = new Set([front]);
  new Marked().walkTokens(tokens(front), (token) => {
    if (token.type === "heading" && token.depth > 1) {
      found.push({ title: plain(token), labels: new Map() });
    }
    const to = token.type === "link" && found.length && resolve(front, token.href);
    if (!to || to.anchor || !(to.path in pages) || listed.has(to.path)) return;
    listed.add(to.path);
    found[found.length - 1].labels.set(to.path, plain(token));
  });
  return found.filter((group) => group.labels.size);
}

export function Contents() {
  return (
    <nav class="contents" aria-label="Contents">
      {groups().map(({ title, labels }, i) => (
        <details key={title} open={labels.has(current) || i === 0}>
          <summary>{title}</summary>
          {[...labels].map(([page, label]) => (
            <a key={page} href={address(page)} aria-current={page === current && "page"}>
              {label}
            </a>
          ))}
        </details>
      ))}
    </nav>
  );
}

export function Headings() {
  const headings = sections(current).filter((section) => section.depth === 2);
  return (
    <nav class="headings" aria-label="On this page">
      {headings.length > 0 && <b>On this page</b>}
      {headings.map(({ anchor, heading }) => (
        <a key={anchor} href={`#${anchor}`}>
          {heading}
        </a>
      ))}
    </nav>
  );
}
