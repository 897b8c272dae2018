/**
 * Packs the npm package of the command line: `files` of package.json without those that only VS Code needs,
 * and a manifest without the extension. Needs a fresh `dist/`.
 *
 *   node test/buildScripts/packCli.mjs [FOLDER]     writes FOLDER/lanekeeper-VERSION.tgz, by default to dist/
 */
import { execSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import picomatch from "picomatch";

const EDITOR_ONLY = [
  "dist/{extension.cjs,tools.mjs,chunk-*,{pool,cluster,lint,recording}Worker.mjs}",
  "extension/{types.d.ts,media/{icon,demo,federation}.png,media/*.svg}",
  "extension/l10n/*",
  "syntaxes/*",
  "package.nls*.json",
];

/** The README's pictures of VS Code, which are larger than the manual's text. */
const PICTURES = /^!\[.*\]\(extension\/media\/\w+\.png\)\s+/gm;

/** Packs into the folder and returns the tarball's path. */
export function packCli(folder) {
  const { name, version, keywords, license, type, bin, man, engines, files } = readJson("package.json");
  const { description } = readJson("package.nls.json");
  const manifest = {
    name,
    version,
    description,
    keywords,
    license,
    type,
    bin,
    man,
    engines: { node: engines.node },
  };

  const stage = mkdtempSync(path.join(tmpdir(), "lk-pack-"));
  try {
    for (const pattern of files) copyMatches(pattern, stage);
    writeFileSync(path.join(stage, "README.md"), readFileSync("README.md", "utf8").replace(PICTURES, ""));
    writeFileSync(path.join(stage, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);

    mkdirSync(folder, { recursive: true });
    // On Windows npm is a script, which only a shell starts.
    execSync("npm pack --silent", { cwd: stage });
    const tarball = `${name}-${version}.tgz`;
    cpSync(path.join(stage, tarball), path.join(folder, tarball));
    return path.resolve(folder, tarball);
  } finally {
    rmSync(stage, { recursive: true });
  }
}

function copyMatches(pattern, stage) {
  if (EDITOR_ONLY.includes(pattern)) return;
  const { base, isGlob } = picomatch.scan(pattern);
  const isWanted = picomatch(pattern, { ignore: EDITOR_ONLY, windows: process.platform === "win32" });

  // The `filter` of cpSync won't do: on Windows, it gets absolute paths.
  const files = isGlob ? readdirSync(base, { recursive: true }).map((name) => path.join(base, name)) : [base];
  for (const file of files)
    if (isWanted(file) && statSync(file).isFile()) cpSync(file, path.join(stage, file));
}

function readJson(file) {
  return JSON.parse(readFileSync(file, "utf8"));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) console.log(packCli(process.argv[2] ?? "dist"));
