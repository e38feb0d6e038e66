// Imports of types count too, although the bundle has no trace of them.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join, posix, sep } from "node:path";
import test from "node:test";
import { fileURLToPath } from "node:url";

/** importsOfSources maps each module of src, such as "map/scene", to the modules that it imports. */
function importsOfSources() {
  const src = fileURLToPath(new URL("../src", import.meta.url));
  const bare = (path) => path.replace(/\.tsx?$/, "");
  const files = readdirSync(src, { recursive: true }).filter((file) => /\.tsx?$/.test(file));
  return new Map(
    files.map((file) => {
      const name = bare(file.replaceAll(sep, "/"));
      const found = readFileSync(join(src, file), "utf8").matchAll(
        /\b(?:from|import)\s*\(?"(\.[^"]+)"/g,
      );
      return [name, [...found].map(([, path]) => bare(posix.join(posix.dirname(name), path)))];
    }),
  );
}

/** circles returns a circle for each import that closes one. */
function circles(imports) {
  const [found, done] = [[], new Set()];
  const visit = (name, way) => {
    if (way.includes(name)) found.push([...way.slice(way.indexOf(name)), name].join(" > "));
    if (done.has(name)) return;
    done.add(name);
    for (const next of imports.get(name) ?? []) visit(next, [...way, name]);
  };
  for (const name of imports.keys()) visit(name, []);
  return found;
}

test("no modules import each other in a circle", () => {
  const imports = importsOfSources();
  assert.deepEqual(circles(imports), []);
  imports.get("address").push("page");
  assert.notDeepEqual(circles(imports), [], "a circle that is added on purpose is found");
});
