/** `npm run l10n`: writes the English texts into the file that a translator copies. `vsce` runs it before it packs. */
import { mkdirSync, writeFileSync } from "node:fs";
import { allPatterns } from "./words.ts";

const english = Object.fromEntries(allPatterns().map((pattern) => [pattern, pattern]));
mkdirSync("extension/l10n", { recursive: true });
writeFileSync("extension/l10n/bundle.l10n.json", `${JSON.stringify(english, undefined, 2)}\n`);
