import { useMemo } from "preact/hooks";
import { address } from "./pages";
import { Index, type Result } from "./search";
import { term } from "./terms";

/** excerptLength counts words and the gaps between them. */
const excerptLength = 80;

/** Excerpt shows the stretch of a section that has the most different words of the question. */
function Excerpt({ result }: { result: Result }) {
  const pieces = result.text.trim().split(/([\p{L}\p{N}_]+)/u);
  const matches = pieces.map(term).map((stem) => stem && result.terms.includes(stem) && stem);
  const count = (from: number) =>
    new Set(matches.slice(from, from + excerptLength).filter(Boolean)).size;
  let start = 0;
  for (const [i, match] of matches.entries()) {
    const from = Math.max(0, i - 12);
    if (match && count(from) > count(start)) start = from;
  }
  const end = start + excerptLength;
  return (
    <p>
      {start > 0 && "… "}
      {pieces
        .slice(start, end)
        .map((piece, i) => (matches[start + i] ? <mark>{piece}</mark> : piece))}
      {end < pieces.length && " …"}
    </p>
  );
}

let index: Index | undefined;

export function Results({ question }: { question: string }) {
  const { results, lacking } = useMemo(() => {
    index ??= new Index();
    return { results: index.search(question), lacking: index.lacking(question) };
  }, [question]);
  return (
    <main>
      <p role="status">
        {results.length
          ? `Results for “${question}”`
          : `Nothing matches “${question}”. Try other words, or the table of contents.`}
      </p>
      {results.length > 0 && lacking.length > 0 && (
        <p role="note">
          The manual does not mention {lacking.map((word) => `“${word}”`).join(" or ")}. These
          results match other or similar words.
        </p>
      )}
      <ol class="results">
        {results.map((result) => (
          <li key={address(result.page, result.anchor)}>
            <a href={address(result.page, result.anchor)}>{result.heading}</a>
            <small>
              {result.kind.label}
              {result.depth > 1 && ` · ${result.title}`}
            </small>
            <Excerpt result={result} />
          </li>
        ))}
      </ol>
    </main>
  );
}
