/** Installs the VS Code that the end-to-end tests run in. */
import { installServer } from "../../buildScripts/vscodeServer.mjs";

await installServer(console.log);
