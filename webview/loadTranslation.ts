/**
 * Reads the translation that the extension wrote into the page's HTML. If there is none, all texts are
 * English.
 */
import { setBundle, type Bundle } from "./l10n.ts";

const bundle = document.getElementById("app")?.dataset["words"];
if (bundle !== undefined) setBundle(JSON.parse(bundle) as Bundle);
