// What the tests of YAML edits and of the draft share.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { parse, stringify } from "yaml";

const root = fileURLToPath(new URL("../..", import.meta.url));
const modules = [
  "client",
  "edit/draft",
  "edit/file/saver",
  "edit/forms/commas",
  "edit/notices",
  "edit/versions/pieces",
  "edit/yaml/edit",
  "edit/yaml/follow",
  "edit/yaml/fragment",
  "edit/yaml/source",
];
const { outputFiles } = await build({
  stdin: {
    contents: modules.map((name) => `export * from "./${name}";`).join(""),
    resolveDir: join(root, "web/src"),
  },
  bundle: true,
  format: "esm",
  write: false,
});
const bundle = Buffer.from(outputFiles[0].text).toString("base64");
export const {
  allFollowed,
  commaQuestion,
  Draft,
  edited,
  Notices,
  pieces,
  plainLines,
  Refusal,
  Saver,
  Source,
  written,
} = await import(`data:text/javascript;base64,${bundle}`);

/** read is the library's own reading of a text. */
export function read(text) {
  const isNull = {
    tag: "tag:yaml.org,2002:null",
    default: true,
    test: /^(~|null|Null|NULL)?$/,
    resolve: () => null,
  };
  return parse(text, { schema: "failsafe", customTags: [isNull], merge: true });
}

export const shipped = Object.fromEntries(
  ["scenarios", "examples"].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true })
      .filter((name) => name.endsWith(".yaml"))
      .map((name) => [name, readFileSync(join(root, folder, name), "utf8")]),
  ),
);

export const rescue = shipped["rescue.yaml"];

/** variants all mean what rescue means. */
export const variants = {
  "Windows line ends": rescue.replaceAll("\n", "\r\n"),
  "mixed line ends, and none at the end": `---\n${rescue.replaceAll("}\n", "}\r\n").trimEnd()}`,
  anchors: rescue
    .replace("north_half: {west: -73.9 deg,", "north_half: &half {west: *west,")
    .replace("box: {west:", "box: {west: &west")
    .replace("south_half: {west: -73.9 deg, east: -73.78 deg,", "south_half: {<<: *half,")
    .replace("    extends: unit\n    vars", "    <<: &heir\n      extends: unit\n    vars")
    .replace("    extends: unit\n    aboard", "    <<: *heir\n    aboard"),
  "flow style": stringify(read(rescue), {
    schema: "failsafe",
    collectionStyle: "flow",
    lineWidth: 120,
  }),
  "one line": JSON.stringify(read(rescue)),
  "block style": stringify(read(rescue), { schema: "failsafe", indentSeq: false, lineWidth: 0 }),
  "wide indentation": stringify(read(rescue), { schema: "failsafe", indent: 4, lineWidth: 0 }),
};

/** walk lists the paths to all values below a value. */
export function walk(value, path = []) {
  const members = value && typeof value === "object" ? Object.entries(value) : [];
  return members.flatMap(([name, below]) => {
    const next = [...path, Array.isArray(value) ? Number(name) : name];
    return [[next, below], ...walk(below, next)];
  });
}

/** hostile are texts that YAML would take for something else. */
export const hostile = [
  "a: b",
  "a #b",
  "#",
  "*x",
  "&x y",
  "!t",
  "null",
  "Null",
  "~",
  "a, b",
  "[",
  "}",
  "a]",
  "- a",
  "-",
  "--- a",
  "...",
  "? a",
  "|",
  ">",
  "%a",
  "@a",
  "`a",
  "<<",
  "<<: a",
  "'",
  '"',
  'it\'s "so"',
  "a\\nb",
  " a",
  "a ",
  "a:",
  "12:30",
  "2:00 pm",
  "a\tb",
  "\ta",
  "a\nb",
  "a\nb\n",
  "a\n\n  b\n# c\n---\n",
  "a \nb",
  "\na",
  " a\nb",
  "a\n\n",
  "a\r\nb",
  "\u0001\u001b\u007f\u0085",
  "a\u00a0b",
  "a\u2028b",
  "\ufeffa",
  "🚤 é 船",
  "1e3",
  "0x1F",
  "007",
  "1_000",
  "true",
  ".inf",
  "-.5",
  "=",
  "__proto__",
  "<b>&amp;</b>",
  "a - b",
  "a ? b",
  "a *b &c !d",
  "$&",
  "a\\",
];
