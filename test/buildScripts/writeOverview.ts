/** Writes the extension's page. `vsce` runs this before it packs. The release workflow sets `LK_REPOSITORY`. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { VERSION } from "../../engine/base/version.ts";
import { overviewFor } from "./overview.ts";

const source = readFileSync("extension/overview.md", "utf8");
mkdirSync("dist", { recursive: true });
writeFileSync("dist/overview.md", overviewFor(source, `v${VERSION}`, process.env["LK_REPOSITORY"]));
