/** Handles the requests of the dashboard's page, one function per request. */
import * as vscode from "vscode";
import type { RecordingCommand } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import type { Handlers, MemberCommand, PoolCommand, RequestName } from "../../webview/protocol.ts";
import {
  CLUSTER_COMMANDS,
  COMMANDS,
  INCLUDE_MEMBERS,
  RECORDING_COMMANDS,
  REMEDY_COMMANDS,
  UNMIX_COMMANDS,
} from "../contributions.ts";
import type { ObserveArgument } from "../pools/poolPick.ts";
import { NOT_OBSERVED, type PoolSession } from "../pools/poolSession.ts";
import type { Services } from "../services.ts";
import { commandOfButton, commandOnAgents, isButton } from "../testClusters/buttons.ts";
import type { TestCluster } from "../testClusters/testCluster.ts";
import { sheetHandlers } from "../unmix/commandSheets.ts";
import { openLog } from "../testClusters/realAgents.ts";
import { rulesHandlers } from "../unmix/firewall.ts";
import { grantAccess } from "../unmix/grantAccess.ts";
import { openRecovery } from "./recovery.ts";

/** The part of a panel that the handlers need. */
export interface PanelPort {
  readonly poolId: string;
  readonly session: PoolSession | undefined;
  /** The API session that supplements this pool, or else `session`. */
  readonly apiSession: PoolSession | undefined;
  sendFirstSnapshot(): void;
  moveTo(atMs: number): void;
  goLive(): void;
  closeResult(): void;
  noteSelected(members: readonly number[]): void;
  /** Does nothing unless the panel shows a recording. */
  controlRecording(command: RecordingCommand): void;
}

const POOL_COMMAND_IDS: Readonly<Record<PoolCommand, string>> = {
  observe: COMMANDS.observePool,
  connectVia: COMMANDS.observePool,
  addGossip: COMMANDS.observePool,
  addApi: COMMANDS.observePool,
  join: COMMANDS.joinPool,
  leave: COMMANDS.leavePool,
  detach: COMMANDS.detachPool,
  setKey: COMMANDS.setKey,
  checkHealth: COMMANDS.checkHealth,
  includeMembers: INCLUDE_MEMBERS,
  saveReport: RECORDING_COMMANDS.report,
  compare: COMMANDS.lintAgainstPool,
};
const OBSERVE_ARGUMENTS: Readonly<Partial<Record<PoolCommand, Partial<ObserveArgument>>>> = {
  connectVia: { asksVia: true },
  addGossip: { adds: "gossip" },
  addApi: { adds: "api" },
};
const MEMBER_COMMAND_IDS: Readonly<Record<MemberCommand, string>> = {
  ping: COMMANDS.pingMember,
  pingFrom: COMMANDS.pingFrom,
};

export function dashboardHandlers(panel: PanelPort, services: Services): Handlers {
  const { log } = services;
  const { poolId } = panel;
  return {
    ...runbookHandlers(poolId, services),
    ...clusterHandlers(poolId, services),
    ...rulesHandlers(services, poolId),
    ...sheetHandlers(services, poolId),
    ...timeHandlers(panel),
    snapshot: () => Promise.resolve(panel.sendFirstSnapshot()),
    accept: ({ conditions, isAccepted }) => services.statuses.accept(poolId, conditions, isAccepted),
    includeRanges: ({ ranges }) => run(INCLUDE_MEMBERS, { poolId, ranges }),
    openPool: ({ pool, ...target }) => run(COMMANDS.openDashboard, { poolId: pool, ...target }),
    chooseRuleSides: ({ pool = poolId, datacenters }) =>
      run(REMEDY_COMMANDS.generateFirewall, { poolId: pool, datacenters }),
    forceLeaveCommands: ({ pool = poolId, members }) =>
      run(REMEDY_COMMANDS.generateForceLeave, { poolId: pool, members }),
    openRecovery: ({ pool, datacenter }) => openRecovery(services, pool, datacenter),
    copy: async ({ text }) => {
      await vscode.env.clipboard.writeText(text);
    },
    sayOnePool: ({ pool = poolId, finding, isMeant }) =>
      Promise.resolve(services.statuses.sayOnePool(pool, finding, isMeant)),
    acceptChange: ({ pool = poolId, change }) =>
      Promise.resolve(services.statuses.acceptChange(pool, change)),
    endMerge: ({ sinceMs, isClean }) => Promise.resolve(services.statuses.endMerge(poolId, sinceMs, isClean)),
    showLog: () => Promise.resolve(log.show()),
    closeResult: () => Promise.resolve(panel.closeResult()),
    noteSelected: ({ members }) => Promise.resolve(panel.noteSelected(members)),
    watchersJournal: () => services.statuses.watchersLogOf(poolId),
    keyring: async () => panel.apiSession?.keyring() ?? NOT_OBSERVED,
    wireMessages: async (request) => panel.session?.wireMessages(request) ?? NOT_OBSERVED,
    poolCommand: ({ command, pool = poolId }) =>
      run(POOL_COMMAND_IDS[command], { poolId: pool, ...OBSERVE_ARGUMENTS[command] }),
    memberCommand: ({ command, pool = poolId, member }) =>
      run(MEMBER_COMMAND_IDS[command], { poolId: pool, member }),
  };
}

async function run(command: string, argument?: object): Promise<void> {
  await vscode.commands.executeCommand(command, argument);
}

/** Requests that move in time, in a recording or in the history of a live pool. */
function timeHandlers(panel: PanelPort): Pick<Handlers, "moveTo" | "goLive" | "step" | "play"> {
  return {
    moveTo: ({ atMs }) => Promise.resolve(panel.moveTo(atMs)),
    goLive: () => Promise.resolve(panel.goLive()),
    step: ({ by }) => Promise.resolve(panel.controlRecording({ kind: "step", by })),
    play: ({ speed }) => Promise.resolve(panel.controlRecording({ kind: "play", speed })),
  };
}

/** Requests that also work on a recording, because they do not act on a pool. */
const READ_ONLY: ReadonlySet<string> = new Set<RequestName>([
  "snapshot",
  "copy",
  "noteSelected",
  "showLog",
  "watchersJournal",
  "moveTo",
  "goLive",
  "step",
  "play",
]);

/** The same handlers, but refusing requests that act on a pool: a recording's data is old and may be redacted. */
export function readOnlyHandlers(handlers: Handlers): Handlers {
  const refuse = (): Promise<never> =>
    Promise.reject(
      new Error(
        t`Not available in a recording: the data is old, and names and addresses may be pseudonyms. Observe the pool to do this.`,
      ),
    );
  const entries = Object.entries(handlers).map(([name, handler]) => [
    name,
    READ_ONLY.has(name) ? handler : refuse,
  ]);
  return Object.fromEntries(entries) as Handlers;
}

/** Requests of the Separate page. A page can act only on the runbooks of its own pool. */
function runbookHandlers(poolId: string, services: Services) {
  const { remediations } = services;
  const on = (runbook: string) => remediations.actionsOn(poolId, runbook);
  const assertOwn = (runbook: string): void => void on(runbook);
  return {
    openJoinLine: ({ removes, ...line }) => remediations.causes.open(poolId, line, removes),
    whoChanged: (line) => remediations.causes.whoChanged(poolId, line),
    startRunbook: (selected) => run(UNMIX_COMMANDS.start, { poolId, ...selected }),
    grantAccess: ({ runbook, kind }) => {
      assertOwn(runbook);
      return grantAccess(services, runbook, kind);
    },
    addOutput: ({ runbook, agent, text }) => on(runbook).addOutput(runbook, agent, text),
    verifyIsolation: ({ runbook }) =>
      runbook === undefined ? run(REMEDY_COMMANDS.verifyIsolation, { poolId }) : on(runbook).verify(runbook),
    runbookCommands: ({ runbook, action }) => on(runbook).showCommands(runbook, action),
    typeCommand: ({ runbook, line }) => on(runbook).typeLine(runbook, line),
    saveRunbookFiles: ({ runbook, commands }) => on(runbook).saveFiles(runbook, commands),
    rehearseRunbook: ({ runbook }) => {
      assertOwn(runbook);
      return run(UNMIX_COMMANDS.rehearse, { runbookId: runbook });
    },
    openRunbookFile: ({ runbook, commands, file }) => on(runbook).openFile(runbook, commands, file),
    sayOfStep: ({ runbook, step, what }) => on(runbook).answer(runbook, step, what),
    saySide: ({ runbook, datacenter, side }) => on(runbook).place(runbook, datacenter, side),
    sayStopped: ({ runbook }) => on(runbook).markStopped(runbook),
    openRunbook: ({ runbook }) => on(runbook).openRecord(runbook),
  } satisfies Partial<Handlers>;
}

/** Requests that control a test cluster. They are refused for any other pool. */
function clusterHandlers(
  poolId: string,
  { clusters, sessions, remediations }: Services,
): Pick<Handlers, "actOnAgents" | "forceLeave" | "undoFault" | "steerCluster" | "followGuide" | "practice"> {
  const cluster = (): TestCluster => {
    const found = clusters.ofPool(poolId);
    if (found === undefined) throw new Error(t`This pool isn't in a running test cluster.`);
    return found;
  };

  return {
    actOnAgents: async ({ action, agents }) => {
      if (action === "log") await openLog(cluster(), agents[0]);
      else await cluster().order(commandOnAgents(action, agents));
    },
    forceLeave: async (asked) => {
      await cluster().order({ kind: "forceLeave", ...asked, prune: false });
    },
    undoFault: async ({ id }) => {
      await cluster().order({ kind: "undo", id });
    },
    steerCluster: async ({ action }) => {
      const { name, status } = cluster();
      if (action === "end") await cluster().stop();
      else if (!isButton(action)) await run(CLUSTER_COMMANDS[action], { cluster: name });
      else await cluster().order(commandOfButton(action, status, sessions.get(poolId)?.view));
    },
    followGuide: ({ step }) => cluster().followGuide(step),
    practice: async ({ runbook, action: key }) => {
      const { action, journal } = await remediations.actionsOn(poolId, runbook).shownAction(runbook, key);
      await cluster().practice(journal.case, action);
    },
  };
}
