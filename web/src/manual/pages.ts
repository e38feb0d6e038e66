// The pages of the manual, which cli/internal/site puts into the script before this one.

interface Manual {
  version: string;
  /** pages are named by their paths in the repository. file is the path in the site. */
  pages: Record<string, { file: string; text: string }>;
}

export const { version, pages } = (globalThis as unknown as { manual: Manual }).manual;
export const front = "docs/README.md";

/** current is the page that is shown, and root leads from it to the root of the site. */
export const { page: current = front, root = "" } = document.body.dataset;

/** address returns the address of a page, or of one of its headings. */
export function address(page: string, anchor = ""): string {
  return root + pages[page].file + (anchor && `#${anchor}`);
}

/** resolve returns what a link on a page means in the repository, or nothing for another site. */
export function resolve(page: string, link: string) {
  if (/^([a-z]+:|\/\/)/i.test(link)) return undefined;
  const url = new URL(link, `file:///${page}`);
  const path = decodeURI(url.pathname).replace(/^\/|\/$/g, "");
  const readme = `${path}/README.md`;
  return { path: readme in pages ? readme : path, anchor: url.hash.slice(1) };
}
