/**
 * Implements the API for other extensions (`types.d.ts`), and offers the MCP server to VS Code's assistant.
 */
import * as vscode from "vscode";
import { PRODUCTS } from "../engine/base/products.ts";
import { toDiagnostic } from "./linting/inEditor.ts";
import { pathOf, uriOf } from "./linting/linting.ts";
import { messageOf, type Log } from "./workbench/log.ts";
import { declaredPools } from "./pools/declaredPools.ts";
import { seedText } from "./pools/pool.ts";
import type { Sessions } from "./pools/sessions.ts";
import type { Services } from "./services.ts";
import type { LanekeeperApi, PoolProvider } from "./types.d.ts";

export function createApi({ sessions, linting, log }: Services): LanekeeperApi {
  return {
    version: 1,
    registerPoolProvider: (id, provider) => provide(sessions, log, id, provider),
    onDidChangeFindings: (listener, self, disposables) => {
      const emit = (paths: readonly string[]): unknown =>
        listener.call(
          self,
          paths.flatMap((path) => uriOf(path) ?? []),
        );
      return linting.onFindings(emit, undefined, disposables);
    },
    lint: async (uri) => {
      linting.start();
      if (linting.state === "reading") await linting.whenRead();
      return linting.findingsOf(pathOf(uri) ?? "")?.findings.map(toDiagnostic) ?? [];
    },
  };
}

function provide(sessions: Sessions, log: Log, id: string, provider: PoolProvider): vscode.Disposable {
  let isOver = false;
  const ask = async (): Promise<void> => {
    try {
      const { pools, problems } = declaredPools((await provider.providePools()) ?? []);
      for (const problem of problems) log.warn(`${id}: ${problem}`);
      if (!isOver) sessions.provide(id, pools);
    } catch (cause) {
      log.error(`${id} could not list its pools: ${messageOf(cause)}`);
    }
  };
  void ask();
  const listening = provider.onDidChangePools?.(() => void ask());
  return new vscode.Disposable(() => {
    isOver = true;
    listening?.dispose();
    sessions.provide(id, []);
  });
}

/** As in package.json. */
const PROVIDER = "lanekeeper";

/** Offers `lanekeeper mcp` to the assistant. */
export function registerAssistant({ extension, sessions, program }: Services): vscode.Disposable {
  const { version } = extension.packageJSON as { readonly version: string };
  const changed = new vscode.EventEmitter<void>();
  const listening = sessions.onListChange(() => changed.fire());
  const provider = vscode.lm.registerMcpServerDefinitionProvider(PROVIDER, {
    onDidChangeMcpServerDefinitions: changed.event,
    provideMcpServerDefinitions: () => [
      new vscode.McpStdioServerDefinition(
        "Lanekeeper",
        process.execPath,
        [program, "mcp", ...openPools(sessions)],
        // Makes VS Code's executable run the script as Node.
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
      const isPlain = view?.info.encrypted !== true && pool.label === "" && !PRODUCTS[pool.kind].isTcpOnly;
      return pool.api === undefined && pool.via === undefined && pool.plane === "lan" && isPlain;
    })
    .map(({ pool }) => seedText(pool));
}
