/**
 * The URI handler. `deepLinks.ts` reads and follows links; this file lets it show pools, open files and ask the
 * user.
 */
import { isAbsolute } from "node:path";
import * as vscode from "vscode";
import { escapeControlChars } from "../engine/index.ts";
import { t } from "../webview/l10n.ts";
import type { Dashboards } from "./dashboard/dashboards.ts";
import { followLink, readLink, type LinkGround } from "./deepLinks.ts";
import { messageOf } from "./workbench/log.ts";
import type { PoolSecrets } from "./pools/secrets.ts";
import type { Sessions } from "./pools/sessions.ts";
import { askInNotification } from "./workbench/quickInput.ts";
import type { Services } from "./services.ts";
import { showError } from "./workbench/showMessage.ts";

export function registerLinks(
  { sessions, secrets, log }: Services,
  dashboards: Dashboards,
): vscode.Disposable {
  return vscode.window.registerUriHandler({
    handleUri: async ({ path, query }) => {
      try {
        const link = readLink(path, query);
        if (!link.ok) throw new Error(link.error);
        await followLink(link.value, ground(sessions, secrets, dashboards));
      } catch (cause) {
        const message = messageOf(cause);
        log.warn(message);
        void showError(message);
      }
    },
  });
}

function ground(sessions: Sessions, secrets: PoolSecrets, dashboards: Dashboards): LinkGround {
  const attached = sessions.list().map(({ pool }) => ({ id: pool.id, name: pool.name, isAttached: true }));
  const detached = sessions.detachedPools();

  return {
    pools: [...attached, ...detached.map(({ id, name }) => ({ id, name, isAttached: false }))],
    showPool: (id) => void dashboards.open(id),
    mayObserve: (name) =>
      askInNotification(
        t`A link points to ${escapeControlChars(name)}, which isn't being observed.`,
        t`Observe…`,
      ),
    observe: async (id) => {
      const known = detached.find((pool) => pool.id === id);
      const { observePool } = await import("./commands.ts");
      if (known !== undefined) await observePool(sessions, secrets, [], known);
    },
    mayOpen: (file) =>
      askInNotification(t`Open the recording ${escapeControlChars(file)}? A link asks for it.`, t`Open`),
    openFile: async (file) => {
      await vscode.commands.executeCommand("vscode.open", inWorkspace(file));
    },
  };
}

function inWorkspace(file: string): vscode.Uri {
  const folder = vscode.workspace.workspaceFolders?.[0]?.uri;
  return folder === undefined || isAbsolute(file) ? vscode.Uri.file(file) : vscode.Uri.joinPath(folder, file);
}
