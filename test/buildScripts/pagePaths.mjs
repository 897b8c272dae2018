/**
 * Fails if a page, or a comment of the product, names a file or folder of this repository that isn't there.
 *
 * A path counts if it stands in backticks, and ends like a source file or starts in one of our folders. It may be whole
 * (`engine/judge/makeReport.ts`), relative to the page (`../view/pool`), or the end of a path (`rate/order.ts`).
 */
import { readdirSync, readFileSync } from "node:fs";
import { posix as path } from "node:path";

const FOLDERS = ["engine", "extension", "webview", "syntaxes", "test"];
const SOURCE_FILE = /\.(?:ts|mjs|svelte)$/;
/** What the build writes isn't there in a fresh clone. */
const BUILT = /^(?:dist|out|node_modules|extension\/l10n)\//;

const paths = [...readdirSync("."), ...FOLDERS.flatMap(pathsIn)];
const wholePaths = new Set(paths);
const endings = new Set(
  paths.flatMap((each) => each.split("/").map((_, at, parts) => parts.slice(at).join("/"))),
);

for (const file of paths.filter(isChecked)) {
  const lines = readFileSync(file, "utf8").split("\n");
  for (const [index, line] of lines.entries()) {
    if (!file.endsWith(".md") && !/^\s*(?:\/\/|\/?\*|<!--)/.test(line)) continue;

    for (const [, named] of line.matchAll(/`([\w.][\w./-]*)`/g)) {
      if (!isOurs(named, file) || exists(named, file)) continue;
      console.error(`${file}:${index + 1}: there is no ${named}`);
      process.exitCode = 1;
    }
  }
}

function pathsIn(folder) {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return names.map((name) => `${folder}/${name.replaceAll("\\", "/")}`);
}

/** Fixtures are other people's workspaces, except for the pages that describe their folders. */
function isChecked(file) {
  if (file.startsWith("test/fixtures/")) return /^test\/fixtures\/[^/]+\/README\.md$/.test(file);
  return file.endsWith(".md") || (SOURCE_FILE.test(file) && !file.startsWith("test/"));
}

/** The manual and the linter's rules name users' files too, such as `consul.d/`. A README of the code names only ours. */
function isOurs(named, file) {
  if (BUILT.test(named) || /^(?:\.\w+)+$/.test(named)) return false;
  if (SOURCE_FILE.test(named) || FOLDERS.some((folder) => named.startsWith(`${folder}/`))) return true;

  const isAboutCode = /^(?:ARCHITECTURE|CONTRIBUTING|(?:engine\/.*|extension\/|webview\/)README)\.md$/.test(
    file,
  );
  return isAboutCode && /^(?:\.\.\/)*[a-z]\w*\/(?:\w+\/?)*$|^\.\.\/\w+$/i.test(named);
}

function exists(named, file) {
  const bare = named.replace(/\/$/, "");
  return wholePaths.has(path.join(path.dirname(file), bare)) || endings.has(bare);
}
