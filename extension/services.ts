/** The services that live as long as the window. Everything else gets them as one argument. */
import * as vscode from "vscode";
import { PoolHistories } from "./dashboard/histories.ts";
import { ReportPages } from "./workbench/documents.ts";
import { Linting } from "./linting/linting.ts";
import { PoolStatuses } from "./pools/poolStatuses.ts";
import { PoolSecrets } from "./pools/secrets.ts";
import { Sessions } from "./pools/sessions.ts";
import { recordingThreads } from "./recording/recording.ts";
import { OpenRecordings, RunningRecordings } from "./recording/recordings.ts";
import { messageOf } from "./workbench/log.ts";
import { readSettings } from "./workbench/settings.ts";
import { showWarning } from "./workbench/showMessage.ts";
import { StoredState } from "./workbench/storedState.ts";
import { TestClusters } from "./testClusters/testClusters.ts";
import { MergeCauses } from "./unmix/mergeCauses.ts";
import { Remediations } from "./unmix/remediations.ts";
import { RuleSets } from "./unmix/ruleSets.ts";
import { RunbookActions, RunbookPages } from "./unmix/runbookActions.ts";
import { Runbooks } from "./unmix/runbooks.ts";

export type Services = Readonly<ReturnType<typeof createServices>>;

export function createServices(context: vscode.ExtensionContext) {
  const { extension, extensionUri, subscriptions } = context;
  const own = <T extends vscode.Disposable>(service: T): T => (subscriptions.push(service), service);
  const script = (name: string): string => vscode.Uri.joinPath(extensionUri, "dist", name).fsPath;
  const warn = (message: string): void => void showWarning(message);

  const workspaceState = new StoredState(context.workspaceState, warn);
  const log = own(vscode.window.createOutputChannel("Lanekeeper", { log: true }));
  const { workspaceFile, workspaceFolders } = vscode.workspace;
  const workspace = workspaceFile ?? workspaceFolders?.[0]?.uri;
  const secrets = new PoolSecrets(context.secrets, workspaceState, workspace?.toString() ?? "");
  const reports = own(new ReportPages());
  const sessions = own(new Sessions(script("poolWorker.mjs"), workspaceState, secrets, log));
  const startThread = recordingThreads(script("recordingWorker.mjs"));
  const linting = own(new Linting(script("lintWorker.mjs"), log));
  const runbooks = own(new Runbooks(workspaceState, sessions, secrets));
  secrets
    .migrate(() => [...sessions.listedIds(), ...runbooks.tokenIds()])
    .catch((cause: unknown) => log.error(`Keys and tokens couldn't be read: ${messageOf(cause)}`));
  const ruleSets = own(new RuleSets(workspaceState));
  const actions = new RunbookActions(runbooks, sessions, own(new RunbookPages(runbooks)), reports);
  const statuses = own(new PoolStatuses(sessions, runbooks));

  return {
    ...{ extension, workspaceState, log, secrets, reports, sessions, linting, runbooks },
    /** The path of the command line. */
    program: script("lanekeeper.cjs"),
    /** `npm start` sets LANEKEEPER_DEMO. On desktop, global storage has its own URI scheme, but is still on disk. */
    demoFolder: vscode.Uri.file(
      process.env["LANEKEEPER_DEMO"] ??
        vscode.Uri.joinPath(context.globalStorageUri, "lanekeeper-demo").fsPath,
    ),
    globalState: new StoredState(context.globalState, warn),
    statuses,
    histories: new PoolHistories(() => readSettings().historyBytesMax),
    recordings: {
      running: own(new RunningRecordings(startThread, statuses)),
      open: own(new OpenRecordings(startThread)),
      startThread,
    },
    clusters: own(new TestClusters(script("clusterWorker.mjs"), sessions, workspaceState)),
    ruleSets,
    remediations: new Remediations(
      actions,
      own(new MergeCauses(sessions, runbooks, linting)),
      statuses,
      ruleSets,
    ),
  };
}
