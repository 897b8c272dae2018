/** What the page may ask for, one function per request. A missing one does not compile. */
import * as vscode from "vscode";
import type {
  AgentMetricsAnswer,
  KeyringAnswer,
  RecordingCommand,
  WireAnswer,
  WireWish,
} from "../../engine/index.ts";
import type {
  Handlers,
  MemberCommand,
  PoolCommand,
  RequestName,
  SidesRequest,
} from "../../webview/protocol.ts";
import { COMMANDS, RECORDING_COMMANDS, REMEDY_COMMANDS, UNMIX_COMMANDS } from "../contributions.ts";
import type { Log } from "../log.ts";
import type { Remediations } from "../unmix/remediations.ts";
import type { TestClusters } from "../testClusters/testClusters.ts";
import { clusterHandlers } from "./clusterHandlers.ts";

/** What `firewall.generate` and `forceLeave.generate` get from the dashboard. */
export interface RemedyRequest {
  readonly poolId: string;
  readonly edge?: string;
  readonly sides?: SidesRequest;
  readonly members?: readonly number[];
}

/** The part of a panel that the handlers need. */
export interface PanelPort {
  readonly poolId: string;
  sendFirstSnapshot(): void;
  agentMetrics(): Promise<AgentMetricsAnswer>;
  keyring(): Promise<KeyringAnswer>;
  wireMessages(wish: WireWish): Promise<WireAnswer>;
  moveTo(atMs: number): void;
  goLive(): void;
  noteSelected(member: number | undefined): void;
  /** Does nothing unless the panel shows a recording. */
  tellRecording(command: RecordingCommand): void;
}

const POOL_COMMAND_IDS: Readonly<Record<PoolCommand, string>> = {
  observe: COMMANDS.observePool,
  detach: COMMANDS.detachPool,
  setKey: COMMANDS.setKey,
  saveReport: RECORDING_COMMANDS.report,
};
const MEMBER_COMMAND_IDS: Readonly<Record<MemberCommand, string>> = {
  ping: COMMANDS.pingMember,
  pingFrom: COMMANDS.pingFrom,
};

export function dashboardHandlers(
  panel: PanelPort,
  remediations: Remediations,
  clusters: TestClusters,
  log: Log,
): Handlers {
  const { poolId } = panel;
  return {
    ...runbookHandlers(poolId, remediations),
    ...clusterHandlers(poolId, clusters, remediations),
    ...timeHandlers(panel),
    snapshot: () => Promise.resolve(panel.sendFirstSnapshot()),
    openPool: async ({ pool, page }) => {
      await vscode.commands.executeCommand(COMMANDS.openDashboard, {
        poolId: pool,
        ...(page === undefined ? {} : { page }),
      });
    },
    openFirewallRules: async ({ edge, sides }) => {
      const request: RemedyRequest = {
        poolId,
        ...(edge === undefined ? {} : { edge }),
        ...(sides === undefined ? {} : { sides }),
      };
      await vscode.commands.executeCommand(REMEDY_COMMANDS.generateFirewall, request);
    },
    forceLeaveCommands: async ({ members }) => {
      const request: RemedyRequest = { poolId, members };
      await vscode.commands.executeCommand(REMEDY_COMMANDS.generateForceLeave, request);
    },
    copy: async ({ text }) => {
      await vscode.env.clipboard.writeText(text);
    },
    showLog: () => {
      log.show();
      return Promise.resolve();
    },
    openCompatibility: async () => {
      await vscode.commands.executeCommand(COMMANDS.showCompatibility);
    },
    noteSelected: ({ member }) => Promise.resolve(panel.noteSelected(member)),
    agentMetrics: () => panel.agentMetrics(),
    keyring: () => panel.keyring(),
    wireMessages: (wish) => panel.wireMessages(wish),
    poolCommand: async ({ command }) => {
      await vscode.commands.executeCommand(POOL_COMMAND_IDS[command], { poolId });
    },
    memberCommand: async ({ command, member }) => {
      await vscode.commands.executeCommand(MEMBER_COMMAND_IDS[command], { poolId, member });
    },
  };
}

/** Requests that move in time, in a recording or in the history of a live pool. */
function timeHandlers(panel: PanelPort): Pick<Handlers, "moveTo" | "goLive" | "step" | "play"> {
  return {
    moveTo: ({ atMs }) => Promise.resolve(panel.moveTo(atMs)),
    goLive: () => Promise.resolve(panel.goLive()),
    step: ({ by }) => Promise.resolve(panel.tellRecording({ kind: "step", by })),
    play: ({ speed }) => Promise.resolve(panel.tellRecording({ kind: "play", speed })),
  };
}

/** Requests that also work on a recording, because they do not act on a pool. */
const LOOKING: ReadonlySet<string> = new Set<RequestName>([
  "snapshot",
  "copy",
  "noteSelected",
  "showLog",
  "openCompatibility",
  "agentMetrics",
  "moveTo",
  "goLive",
  "step",
  "play",
]);

/** The same handlers, but requests that act on a pool are refused: a recording is past, and may be redacted. */
export function onlyLooking(handlers: Handlers): Handlers {
  const refuse = (): Promise<never> =>
    Promise.reject(
      new Error(
        vscode.l10n.t(
          "Not available in a recording: the data is old, and names and addresses may be pseudonyms. Observe the pool to do this.",
        ),
      ),
    );
  const entries = Object.entries(handlers).map(([name, handler]) => [
    name,
    LOOKING.has(name) ? handler : refuse,
  ]);
  return Object.fromEntries(entries) as Handlers;
}

type RunbookRequest =
  | "openJoinLine"
  | "startRunbook"
  | "verifyIsolation"
  | "runbookCommands"
  | "typeCommand"
  | "saveRunbookFiles"
  | "rehearseRunbook"
  | "openRunbookFile"
  | "sayOfStep"
  | "sayStopped"
  | "openRunbook";

/** Requests of the Remediate page. A page can act only on the runbooks of its own pool. */
function runbookHandlers(poolId: string, remediations: Remediations): Pick<Handlers, RunbookRequest> {
  return {
    openJoinLine: ({ removes, ...line }) => remediations.causes.open(poolId, line, removes),
    startRunbook: async () => {
      await vscode.commands.executeCommand(UNMIX_COMMANDS.start, { poolId });
    },
    verifyIsolation: async ({ runbook }) => {
      if (runbook === undefined)
        await vscode.commands.executeCommand(REMEDY_COMMANDS.verifyIsolation, { poolId });
      else await remediations.actionsOn(poolId, runbook).verify(runbook, true);
    },
    runbookCommands: async ({ runbook, action }) => {
      await remediations.actionsOn(poolId, runbook).showCommands(runbook, action, true);
    },
    typeCommand: async ({ runbook, line }) => {
      await remediations.actionsOn(poolId, runbook).typeLine(runbook, line);
    },
    saveRunbookFiles: async ({ runbook, title }) => {
      await remediations.actionsOn(poolId, runbook).saveFiles(runbook, title);
    },
    rehearseRunbook: async ({ runbook }) => {
      remediations.actionsOn(poolId, runbook);
      await vscode.commands.executeCommand(UNMIX_COMMANDS.rehearse, { runbookId: runbook });
    },
    openRunbookFile: async ({ runbook, title, file }) => {
      await remediations.actionsOn(poolId, runbook).openFile(runbook, title, file);
    },
    sayOfStep: async ({ runbook, step, what }) => {
      await remediations.actionsOn(poolId, runbook).say(runbook, step, what);
    },
    sayStopped: async ({ runbook }) => {
      await remediations.actionsOn(poolId, runbook).sayStopped(runbook);
    },
    openRunbook: async ({ runbook }) => {
      await remediations.actionsOn(poolId, runbook).openRecord(runbook);
    },
  };
}
