// Builds dist and manual from src. The same sources and package-lock.json give the same bytes.
import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { build } from "esbuild";
import { gzipSync } from "three/addons/libs/fflate.module.js";
import { earth } from "./earth.js";

const notes = { "world-atlas": "Its data is Natural Earth, which is in the public domain.\n\n" };

/** licences covers each package that a build has read, so that none can be forgotten, and some further ones. */
function licences({ metafile }, ...further) {
  const read = Object.keys(metafile.inputs).flatMap((file) => file.match(/(?<=node_modules\/)(@[^/]+\/)?[^/]+/g)?.at(-1) ?? []);
  return [...new Set([...read, ...further])].sort().map(licence).join("\n");
}

function licence(name) {
  const { version } = JSON.parse(readFileSync(`node_modules/${name}/package.json`, "utf8"));
  const file = readdirSync(`node_modules/${name}`).find((file) => /^license/i.test(file));
  return `=== ${name} ${version}\n\n${notes[name] ?? ""}${readFileSync(`node_modules/${name}/${file}`, "utf8").trim()}\n`;
}

rmSync("dist", { recursive: true, force: true });
const page = await build({
  entryPoints: [{ in: "src/main.tsx", out: "page" }, { in: "src/page.css", out: "page" }, { in: "src/edit/edit.css", out: "edit" }],
  outdir: "dist/assets",
  bundle: true,
  metafile: true,
  splitting: true, // the editor and the view in three dimensions are loaded when they are asked for
  minify: true,
  format: "esm",
  target: "es2022",
  banner: { js: "// The libraries in these files are named in licences.txt." },
});
copyFileSync("src/index.html", "dist/index.html");
copyFileSync("src/icon.svg", "dist/assets/icon.svg");
writeFileSync("dist/assets/earth.json", JSON.stringify(earth()));
writeFileSync("dist/assets/licences.txt", licences(page, "world-atlas"));

// web.go unpacks these files. The zlib of Node.js would give other bytes in other versions.
for (const name of readdirSync("dist/assets")) {
  const content = readFileSync(`dist/assets/${name}`);
  if (content.length < 30_000) continue;
  writeFileSync(`dist/assets/${name}.gz`, gzipSync(content, { level: 9, mtime: 0 }));
  rmSync(`dist/assets/${name}`);
}

// The manual's files are apart from dist, which a light program embeds too.
rmSync("manual", { recursive: true, force: true });
const manual = await build({
  entryPoints: [{ in: "src/manual/main.tsx", out: "manual" }, { in: "src/manual/manual.css", out: "manual" }],
  outdir: "manual",
  bundle: true,
  metafile: true,
  minify: true,
  format: "iife", // browsers load no module from file://
  target: "es2022",
  banner: { js: "// The libraries in this file are named in licences.txt." },
});
copyFileSync("src/icon.svg", "manual/icon.svg");
writeFileSync("manual/licences.txt", licences(manual));
