import type { Path } from "../answers";
import type { Draft, Edit } from "../draft";
import { membersOf, type Value } from "../yaml/value";
import { type Book, isByTemplate } from "./book";

/** words passes over quoted texts, comments, units, and the names of series and of choices. It captures any other identifier. */
const words =
  /"(?:\\.|[^"\\])*"|'[^']*'|#.*|\d[\w.]* *[a-z][\w/]*|(?:\b(?:count|observe|gauge)\( *|repeat=)\w+|([\p{L}\w]+)/giu;
const bareSections = ["places", "areas", "routes", "templates", "sides"];

/** usesRenamed returns the edits that carry a new name for the key at a path to references, scripts, triggers and expressions. */
export function usesRenamed(book: Book, draft: Draft, path: Path, to: string): Edit[] {
  const [section, from, isPart] = [
    String(path[0]),
    String(path.at(-1)),
    path.length === 4 && path[2] === "parts",
  ];
  const lineage = (at: Path) => (at[0] === "templates" ? book.lineage(String(at[1])) : []);
  const hasPart = (at: Path) => isPart && lineage(at).includes(String(path[1]));
  const isAmbiguous = (at: Path, script: string) =>
    lineage(at).some(
      (name) => book.written(name, "vars", from) || book.written(name, "parts", from),
    ) ||
    bareSections.some((other) => other !== section && book.names(other).includes(from)) ||
    new RegExp(`(^|[;:\\n]) *${from} *=(?!=)|\\bfor ${from} in\\b`).test(script) ||
    (at[0] === "functions" && String(at[1]).split(/\W+/).includes(from)) ||
    (at[0] === "results" && new RegExp(`\\b(count|observe|gauge)\\( *${from}\\b`).test(draft.text));
  const isUse = (at: Path, before: string, after: string): boolean => {
    const [owner, isCall, isTrigger] = [
      /(\w*)\.$/.exec(before)?.[1],
      /^ *\(/.test(after),
      at[2] === "rules" && at[4] === "on",
    ];
    const isScript = at[2] === "rules" || at[0] === "functions" || at[0] === "results";
    if (
      !isScript &&
      owner !== "params" &&
      /^(title|doc|name|status|text|file|roads)$/.test(String(at.at(-1)))
    )
      return false;
    if (isPart) return owner === undefined && after.startsWith(".") && hasPart(at);
    if (section === "messages" && isTrigger)
      return !!owner && /^(radio)?$/.test(book.kind([...at.slice(0, 2), "parts", owner]));
    if (owner !== undefined)
      return section === { params: "params", platforms: "templates", strength: "sides" }[owner];
    if (section === "messages") return isCall || at[2] === "accepts";
    const isValue =
      (isScript || /\(|\.(lat|lon|alt|x|y|z)\b/.test(before + after)) &&
      !isCall &&
      !isTrigger &&
      !/^ *=(?!=)/.test(after);
    return (
      isValue &&
      at.at(-1) !== "record" &&
      bareSections.includes(section) &&
      !isAmbiguous(at, before + from + after)
    );
  };
  const rewritten = (text: string, at: Path): string => {
    const namesPart =
      at[2] === "parts" && /^(store|radios?|sensors|parts|for)$/.test(String(at[4]));
    if (text === from && (isPart ? namesPart && hasPart(at) : book.refersTo(at).includes(section)))
      return to;
    if (!/^[\p{L}_][\p{L}\w]*$/u.test(to)) return text; // A script could not be read with such a name.
    return text.replace(words, (all, word, i) =>
      word === from && isUse(at, text.slice(0, i), text.slice(i + from.length)) ? to : all,
    );
  };
  const editsIn = (value: Value | undefined, at: Path): Edit[] => {
    if (typeof value === "string")
      return rewritten(value, at) === value ? [] : [{ set: at, to: rewritten(value, at) }];
    const edits = membersOf(value).flatMap(([key, below]) =>
      editsIn(below, [...at, Array.isArray(value) ? Number(key) : key]),
    );
    const hasAsKey = isPart
      ? at.at(-1) === "parts" && hasPart(at)
      : section === "templates" && isByTemplate(at);
    if (hasAsKey && String([...at, from]) !== String(path))
      edits.push({ rename: [...at, from], to });
    const keys =
      at.at(-1) === "accepts" || at[0] === "sweep"
        ? draft.keys(at).filter((key) => rewritten(key, at) !== key)
        : [];
    return [...edits, ...keys.map((key) => ({ rename: [...at, key], to: rewritten(key, at) }))];
  };
  return path.length === 2 || isPart ? editsIn(draft.get([]), []) : [];
}
