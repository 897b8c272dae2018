/** One name has one meaning: fails if two files of the product export a type, an interface or a class of the same name. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";

const PRODUCT = ["engine", "extension", "webview"];
/** The formatter starts each export on a line of its own. `export type { Report } from …` declares nothing. */
const EXPORTED_TYPE = /^ *export (?:declare |abstract |const )*(?:interface|type|class|enum) (\w+)/gm;

const filesByName = new Map();
for (const file of PRODUCT.flatMap(sourcesIn))
  for (const [, name] of readFileSync(file, "utf8").matchAll(EXPORTED_TYPE))
    filesByName.set(name, [...(filesByName.get(name) ?? []), file]);

const shared = [...filesByName].filter(([, files]) => files.length > 1);
for (const [name, files] of shared)
  console.error(
    `${name} is exported by ${files.join(" and ")}. Rename one, with the word that tells them apart.`,
  );
process.exitCode = shared.length === 0 ? 0 : 1;

function sourcesIn(folder) {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.(?:ts|svelte)$/.test(name))
    .map((name) => path.join(folder, name));
}
