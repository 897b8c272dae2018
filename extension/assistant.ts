/** Offers `lanekeeper mcp` to the assistant of a VS Code that can take it; older ones do without. */
import * as vscode from "vscode";
import { seedText } from "./pools/pool.ts";
import type { Sessions } from "./pools/sessions.ts";

/** As in package.json. */
const PROVIDER = "lanekeeper";

/** VS Code has these from 1.101 on; the types are those of the oldest one that runs the extension. */
interface WithServers {
  readonly lm?: {
    registerMcpServerDefinitionProvider?: (id: string, provider: object) => vscode.Disposable;
  };
  readonly McpStdioServerDefinition?: new (
    label: string,
    command: string,
    args: string[],
    env: Readonly<Record<string, string>>,
    version: string,
  ) => object;
}

export function registerAssistant(
  { extensionUri, packageJSON }: vscode.Extension<unknown>,
  sessions: Sessions,
): vscode.Disposable {
  const { lm, McpStdioServerDefinition: Definition } = vscode as unknown as WithServers;
  // 1.100 has a draft under the same names, which throws.
  const isDraft = vscode.version.startsWith("1.100.");
  if (isDraft || lm?.registerMcpServerDefinitionProvider === undefined || Definition === undefined)
    return new vscode.Disposable(() => undefined);
  const program = vscode.Uri.joinPath(extensionUri, "dist", "lanekeeper.mjs").fsPath;
  const { version } = packageJSON as { readonly version: string };
  const changed = new vscode.EventEmitter<void>();
  const listening = sessions.onListChange(() => changed.fire());
  const provider = lm.registerMcpServerDefinitionProvider(PROVIDER, {
    onDidChangeMcpServerDefinitions: changed.event,
    provideMcpServerDefinitions: () => [
      new Definition(
        "Lanekeeper",
        process.execPath,
        [program, "mcp", ...openPools(sessions)],
        // On a desktop, VS Code's own program runs scripts only if it is told to.
        { ELECTRON_RUN_AS_NODE: "1" },
        version,
      ),
    ],
  });
  return vscode.Disposable.from(changed, listening, provider);
}

/** LAN pools that are observed without a key or label: secrets are never passed on. */
function openPools(sessions: Sessions): string[] {
  return sessions
    .list()
    .filter(({ pool, view }) => {
      const isPlain = view?.info.encrypted !== true && pool.label === "" && pool.kind !== "ring";
      return pool.api === undefined && pool.plane === "lan" && isPlain;
    })
    .map(({ pool }) => seedText(pool));
}
