// The manual in the browser. Each page is a document of its own, and ?q= shows a search instead.
import { render } from "preact";
import { useState } from "preact/hooks";
import { Contents, Headings } from "./Contents";
import { copyCode } from "./code";
import { toHTML } from "./markdown";
import { address, current, front, root, version } from "./pages";
import { Results } from "./Results";

function Page() {
  return (
    <>
      <main dangerouslySetInnerHTML={{ __html: toHTML(current) }} />
      {current !== front && <Headings />}
    </>
  );
}

function Manual() {
  const [question, setQuestion] = useState(new URLSearchParams(location.search).get("q") ?? "");
  const ask = (text: string) => {
    setQuestion(text);
    scrollTo(0, 0);
    history.replaceState(null, "", text ? `?q=${encodeURIComponent(text)}` : location.pathname);
  };
  const searching = question.trim() !== "";
  return (
    <>
      <header>
        <a href={address(front)}>
          <img src={`${root}assets/icon.svg`} alt="" width={20} height={20} /> simnode manual
        </a>
        <input
          type="search"
          aria-label="Search the manual"
          placeholder="Search, or ask a question (press /)"
          value={question}
          onInput={(event) => ask(event.currentTarget.value)}
        />
        <small>{version}</small>
      </header>
      {/* The front page is itself the list of contents. */}
      {(current !== front || searching) && <Contents />}
      {searching ? <Results question={question} /> : <Page />}
    </>
  );
}

render(<Manual />, document.body);

addEventListener("click", copyCode);

addEventListener("keydown", (event) => {
  const field = document.querySelector("input");
  if (event.key === "/" && event.target !== field) {
    event.preventDefault();
    field?.focus();
  } else if (event.key === "Enter" && event.target === field) {
    event.preventDefault();
    document.querySelector<HTMLElement>(".results a")?.focus();
  }
});
