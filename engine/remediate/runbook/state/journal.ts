/**
 * A runbook is the guided procedure that separates two gossip pools which have merged by accident. The journal is its whole
 * state, as plain JSON: the merge to undo (`case.ts`), the steps that are done, the commands that were shown, and what the
 * user confirmed. The command line and the editor save it, so that a runbook survives a restart. `../runbook.ts` advances
 * it. For example, this journal is at its second step:
 *
 *     { verified: { freeze: 1718000060000 }, said: [{ step: "freeze", what: "done", atMs: 1718000060000 }], ... }
 *
 * A side is one of the two groups of members to separate, and "the rules" are the firewall rules between them. A reading
 * is one agent's member list or Raft configuration at one moment. The short recovery (`../shortCure`) separates a shared
 * Raft without a firewall: one side leaves, and is restored from a snapshot. Members are referred to by their index in
 * `case.members`, and times are in ms since 1970.
 */
import { t, textOf, type Message } from "../../../base/message.ts";
import { fromStoredMember, toStoredMember, type StoredMember } from "../../firewall/storedMember.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import type { CaseMember, RunbookCase } from "./case.ts";
import type { IsolationRow, RaftMember } from "./observation.ts";
import type { ServerReport } from "./serverReport.ts";
import {
  fromPublicKind,
  KIND_LETTERS,
  type KindLetter,
  fromPublicFields,
  toPublicFields,
  type WithPublicFields,
} from "../../../view/kinds/publicNames.ts";
import { memoize } from "../../../base/collections.ts";
import { kindOfSide } from "../../../diagnose/evidence/member.ts";

export const JOURNAL_VERSION = 1;

/** The steps of all runbooks. */
export const STEP_IDS = [
  "copy",
  "backup",
  "freeze",
  "evidence",
  "lanes",
  "survivor",
  "isolate",
  "waitFailed",
  "forceLeave",
  "leaveServers",
  "leaveClients",
  "cutRpc",
  "recover",
  "restore",
  "leaveOther",
  "raftPeers",
  "leaveWan",
  "stopAll",
  "clean",
  "startServers",
  "startClients",
  "rollingRestart",
  "stopBridge",
  "fixListing",
  "cause",
  "lift",
  "watch",
  "acceptLabels",
  "setLabels",
  "verifyLabels",
  "forget",
  "silences",
] as const;
export type StepId = (typeof STEP_IDS)[number];

/** What a person confirmed, because Lanekeeper can't observe it. */
export interface UserStatement {
  readonly step: StepId;
  /**
   * `done`: the step is done. `kept`: the rules stay permanently. `down`: the member is stopped and stays
   * stopped. `unread`: Lanekeeper can't reach any agent of that member's side, so the runbook goes on without their
   * lists.
   */
  readonly what: "done" | "kept" | "down" | "unread";
  /** For `down` and `unread`: the id of the member. */
  readonly member?: number;
  readonly atMs: number;
}

/** A record that commands were shown to the user, so they may have been run. `action` is an `actionKey` (`step.ts`). */
export interface Offer {
  readonly action: string;
  readonly atMs: number;
}

export interface LogEntry {
  readonly atMs: number;
  readonly text: string;
  /** If this entry reopened earlier steps, the reason. */
  readonly reopenedFor?: string;
  /** Set if the steps were reopened because the case switched to another runbook. */
  readonly isNewRunbook?: true;
}

/** The result of the last test of the firewall rules, in which members pinged each other across the sides. */
export interface StoredVerification {
  readonly atMs: number;
  readonly rows: readonly IsolationRow[];
  /**
   * Whether the rules had been confirmed on every host. Until then, a timer may remove them, so the result doesn't count.
   */
  readonly isConfirmed: boolean;
}

/** How to reach the pool: the options of `unmix next`. It says where a secret is, and never holds one. */
export interface Access {
  /** The SSH host or proxy that all connections go through: `ssh://HOST` or `socks5://HOST:PORT`. */
  readonly via?: string;
  /** Gossip addresses: HOST:PORT, or AGENT=HOST:PORT for a tunnel. */
  readonly gossip?: readonly string[];
  /** IP ranges of members that may be contacted too. */
  readonly cidr?: readonly string[];
  readonly keyFile?: string;
  readonly label?: string;
  /** URLs of Consul's or Nomad's API, without a login. */
  readonly http?: readonly string[];
  /** Addresses of Serf's RPC. */
  readonly rpc?: readonly string[];
  /** Installations in Kubernetes, as `--kube` names them. */
  readonly kube?: readonly string[];
  readonly kubeContext?: string;
  /** `ADDRESS=a` or `ADDRESS=b`: the side of an address in `http` or `rpc`, where nothing else shows it. */
  readonly assign?: readonly string[];
  /** For side A, or the first installation. */
  readonly tokenFile?: string;
  /** For side B, or the second installation. */
  readonly tokenFileB?: string;
  readonly authFile?: string;
  readonly authFileB?: string;
  readonly caFile?: string;
  readonly clientCertFile?: string;
  readonly clientKeyFile?: string;
  readonly tlsServerName?: string;
}

interface StoredReading {
  /** Id of the member that answered. */
  readonly agent: number;
  readonly atMs: number;
  /** The address that was asked; "" for pasted output. */
  readonly source: string;
}

export interface StoredList extends StoredReading {
  /** One character for each member of the case: the code of its state, or "-" if the list doesn't name it. */
  readonly states: string;
  /** Whether ACLs may hide members from this list. */
  readonly isPartial: boolean;
  /** Names of running members that aren't in the case. */
  readonly unknownMembers: readonly string[];
}

export interface StoredRaft extends StoredReading {
  readonly peers: readonly RaftMember[];
}

/**
 * A first sign that each side has a Raft of its own: `server` named `leader` as the leader of a Raft in which only the
 * server's own side takes part. `../twoRafts.ts` waits for a second reading to confirm it.
 */
export interface OwnLeader {
  readonly server: number;
  readonly leader: number;
  /** When the reading was taken. In the short recovery, this comes from the server's clock. */
  readonly atMs: number;
}

/** A Raft snapshot file on the server `agent`, with the data of that server's side. */
export interface DataSnapshot {
  readonly agent: number;
  readonly path: string;
  readonly takenAtMs: number;
  /** When the earliest snapshot with the same last log entry was taken. The file holds no write after that time. */
  readonly dataAtMs?: number;
  /** Whether it is from before the merge, and so holds nothing of the other side. */
  readonly isClean: boolean;
  /** The index of its last log entry. Journals of earlier releases have neither this nor `hasOtherMark`. */
  readonly index?: number;
  /** Whether it contains the other side's mark (see `DATA_STATES`). */
  readonly hasOtherMark?: boolean;
}

/**
 * Whose data a side holds after its Raft has merged with another. To tell, the user names a mark for each side: a KV key
 * or job that only this side had. `../shortCure/sideData.ts` judges the state.
 *
 * - `own`: the side has its own mark, and no sign of the other side's log.
 * - `mixed`: it has data of both sides, and may lack some of its own.
 * - `frozen`: it has its own data, but has applied no write since the merge.
 * - `replaced`: it has the other side's data instead of its own.
 * - `unknown`: the servers' reports don't show it.
 */
export const DATA_STATES = ["own", "mixed", "frozen", "replaced", "unknown"] as const;
export type DataState = (typeof DATA_STATES)[number];

/** What data a side held before the runbook changed anything. */
export interface SideData {
  readonly state: DataState;
  /** Its newest snapshot from before the merge. */
  readonly cleanFile?: DataSnapshot;
}

/** What the short recovery has decided from the servers' reports. */
export interface SurvivorChoice {
  /** The side that keeps running. The other one is the leaving side. */
  readonly stays: SideKey;
  /** The newest snapshot with the leaving side's own data. */
  readonly file: DataSnapshot;
  /** If `file` may hold the other side's data: the newest snapshot from before the merge. The user chooses between them. */
  readonly cleanFile?: DataSnapshot;
  /** Each server's own best snapshots, in case the server with `file` is lost. Absent in what 0.6.0 has stored. */
  readonly spareFiles?: readonly DataSnapshot[];
  /** Whether `file` comes from a second save, before which the user was asked to pause the side's writes. */
  readonly isSavedAgain?: boolean;
  /** Whether the leaving side's data is `replaced`. A journal of release 0.1.0 has only this, and no `data`. */
  readonly isOverwritten: boolean;
  /** The leaving servers in the order in which they leave: the leader last, so that there is one election. */
  readonly order: readonly number[];
  /** For each side, a Raft index from before the merge: no key below it was written by the other side. */
  readonly cleanIndex: Readonly<Record<SideKey, number>>;
  /** Other datacenters or regions in the federation. The leaving side's new gossip key would cut it off from them. */
  readonly datacenters: readonly string[];
  /** Servers that never vote. */
  readonly replicas?: readonly number[];
  /** Leaving servers that are Nomad clients too. */
  readonly alsoClients?: readonly number[];
}

export interface Journal {
  readonly version: typeof JOURNAL_VERSION;
  readonly case: RunbookCase;
  /** When each step was verified last, ms since 1970; a step that is reopened is not in it. */
  readonly verified: Readonly<Partial<Record<StepId, number>>>;
  /** When the current step began. Its check counts only readings that are newer. */
  readonly stepSinceMs: number;
  /** What the user has confirmed, oldest first. */
  readonly said: readonly UserStatement[];
  /** The commands that were shown, oldest first. */
  readonly offered: readonly Offer[];
  /** Since when every agent has shown every member of the other side as failed or gone, without a break. */
  readonly failedSinceMs?: number | undefined;
  /** When every agent was last seen to show every member of the other side as left or gone. */
  readonly leftAtMs?: number | undefined;
  /** Since when, without a break, every agent has answered and has been shown as running by its own side. */
  readonly presentSinceMs?: number | undefined;
  /** When the commands that lift the rules were shown: from then on, the rules may be gone. */
  readonly liftedAtMs?: number | undefined;
  /** If only the gossip pools have merged (kind `pools`): every server's WAN list was read, and none had the other side. */
  readonly isWanApart?: boolean | undefined;
  /** If the sides share a Raft (kind `raft`): the side that keeps it. */
  readonly survivor?: SideKey | undefined;
  /** Kind `raft`: the lead passed from one side to the other during the runbook, so both sides need a restore. */
  readonly wasTakenOver?: boolean | undefined;
  /** Kind `raft`: the first readings that showed a separate Raft on each side. A second reading must confirm them. */
  readonly ownLeaders?: readonly OwnLeader[] | undefined;
  /** Kind `raft`: the Raft id of each server, by member id, as read before anything was changed. */
  readonly raftIds: Readonly<Record<string, string>>;
  /** The short recovery: each server's newest output of `cure.sh`, for the current step. */
  readonly reports?: readonly ServerReport[] | undefined;
  readonly decision?: SurvivorChoice | undefined;
  /** Whose data each side holds. Absent if no server has reported its data. */
  readonly data?: Readonly<Record<SideKey, SideData>> | undefined;
  /** For Loki, Tempo, Mimir and Alertmanager: the names of the members after the last round of restarts. */
  readonly runningNames?: readonly string[] | undefined;
  readonly isolation?: StoredVerification | undefined;
  /** The problem that must be fixed or rolled back before the steps continue; "" if there is none. */
  readonly alarm: string;
  /** A problem that one reading showed. No commands are offered until a later one confirms or refutes it. */
  readonly doubt?: { readonly sinceMs: number; readonly reason: string } | undefined;
  /** When the runbook was opened or resumed. No force-leave is offered on the basis of older readings. */
  readonly resumedAtMs: number;
  /**
   * Undefined until the clock is set back. From then on, it maps each input file to the modification time that it had
   * when it was next read. That time isn't trusted until it changes (see `clockSetback.ts`).
   */
  readonly oldFiles?: Readonly<Record<string, number>> | undefined;
  /**
   * How to reach the pool. Contact these addresses only if this user has confirmed them: a journal may come from
   * anywhere.
   */
  readonly access?: Access | undefined;
  /** For each URL in `access`, the kind of problem that the last run has already shown, so that it isn't repeated. */
  readonly apiProblems?: Readonly<Record<string, string>> | undefined;
  /** Whether no URL of `access` has ever been reached, so that its scheme and port may be a wrong guess. */
  readonly isApiUnreached?: boolean | undefined;
  /** What release 0.1.0 stored in place of `access`: options as they were typed. */
  readonly readBy?: { readonly gossip?: string; readonly api?: string } | undefined;
  /** The newest readings of each agent, kept between runs by `../readings/readings.ts`. */
  readonly readings?:
    | {
        readonly lists: readonly StoredList[];
        readonly raft: readonly StoredRaft[];
        readonly wan?: readonly StoredList[];
      }
    | undefined;
  /** What has happened so far, oldest first. Screens show it as the "Record". */
  readonly log: readonly LogEntry[];
}

const LOG_MAX = 1_000;
const OFFERED_MAX = 1_000;

export function openJournal(runbookCase: RunbookCase, nowMs: number): Journal {
  return {
    version: JOURNAL_VERSION,
    case: runbookCase,
    verified: {},
    stepSinceMs: nowMs,
    said: [],
    offered: [],
    raftIds: {},
    alarm: "",
    resumedAtMs: nowMs,
    log: [{ atMs: nowMs, text: t`Runbook opened for ${runbookCase.pool}.` }],
  };
}

export function addToLog(
  journal: Journal,
  atMs: number,
  text: Message,
  more: Pick<LogEntry, "reopenedFor" | "isNewRunbook"> = {},
): Journal {
  return { ...journal, log: [...journal.log, { atMs, text: textOf(text), ...more }].slice(-LOG_MAX) };
}

export function withOffer(journal: Journal, action: string, atMs: number): Journal {
  return { ...journal, offered: [...journal.offered, { action, atMs }].slice(-OFFERED_MAX) };
}

/** When the commands of an action were last shown; undefined for never. */
export function offeredAt({ offered }: Journal, action: string): number | undefined {
  return offered.findLast((each) => each.action === action)?.atMs;
}

/** Whether commands that apply firewall rules were shown, so that rules may be in place. */
export function wereRulesShown({ offered }: Journal): boolean {
  return offered.some(({ action }) => action.startsWith("cut"));
}

/** Whether a person made this statement since the current step began. */
export function hasStatement(
  { said, stepSinceMs }: Journal,
  step: StepId,
  what: UserStatement["what"] = "done",
): boolean {
  return said.some((each) => each.step === step && each.what === what && each.atMs >= stepSinceMs);
}

/**
 * What the user has said of the firewall rules; undefined until they are in place. That their undo was shown
 * (`liftedAtMs`) doesn't mean that it was run.
 */
export function rulesState({ verified, said }: Journal): "applied" | "kept" | "removed" | undefined {
  if (verified.isolate === undefined) return undefined;
  if (verified.lift === undefined) return "applied";
  const answer = said.findLast(({ step, what }) => step === "lift" && (what === "kept" || what === "done"));
  return answer?.what === "kept" ? "kept" : "removed";
}

/** Ids of the members that a person declared permanently stopped. */
export function downMembers({ said }: Journal): ReadonlySet<number> {
  return downIn(said);
}

const downIn = memoize(
  (said: Journal["said"]) =>
    new Set(said.flatMap(({ what, member }) => (what === "down" && member !== undefined ? [member] : []))),
);

const READ_ONLY_STEPS: ReadonlySet<string> = new Set(["backup", "freeze", "evidence"]);
const READ_ONLY_ACTIONS: ReadonlySet<string> = new Set(["saveSnapshots", "saveAgain", "readSnapshots"]);

/** When commands that change member lists or Raft were last shown or confirmed; 0 for never. */
export function lastChangeMs({ offered, said }: Journal): number {
  const changes = [
    ...offered.filter(({ action }) => !READ_ONLY_ACTIONS.has(action)),
    ...said.filter(({ step, what }) => what !== "down" && what !== "unread" && !READ_ONLY_STEPS.has(step)),
  ];
  return Math.max(0, ...changes.map(({ atMs }) => atMs));
}

/** `isSerf` marks a plain Serf agent in the pool of another product. */
type StoredCaseMember = StoredMember & Pick<CaseMember, "side" | "alsoAt"> & { isSerf?: true };

/** A journal as it is stored, in a runbook's folder or by the editor. */
export type StoredJournal = Omit<Journal, "case"> & {
  readonly case: WithPublicFields<Omit<RunbookCase, "kind" | "members" | "federated" | "newcomers">> & {
    readonly kind: KindLetter;
    readonly members: readonly StoredCaseMember[];
    readonly federated?: readonly StoredCaseMember[];
    readonly newcomers?: readonly StoredCaseMember[];
  };
};

export function toStoredJournal(journal: Journal): StoredJournal {
  const { federated, newcomers, ...rest } = journal.case;
  const store = ({ side, alsoAt, ...member }: CaseMember): StoredCaseMember => ({
    ...toStoredMember(member),
    ...(kindOfSide(rest.poolKind, [member]) !== rest.poolKind && { isSerf: true as const }),
    side,
    ...(alsoAt && { alsoAt }),
  });
  const agents = {
    members: rest.members.map(store),
    ...(federated && { federated: federated.map(store) }),
    ...(newcomers && { newcomers: newcomers.map(store) }),
  };
  return { ...journal, case: { ...toPublicFields(rest), kind: KIND_LETTERS[rest.kind], ...agents } };
}

export function fromStoredJournal(stored: StoredJournal): Journal {
  const { federated, newcomers, ...rest } = stored.case;
  const read = ({ side, alsoAt, isSerf, ...member }: StoredCaseMember): CaseMember => ({
    ...fromStoredMember(member, isSerf ? "serf" : rest.poolKind),
    side,
    ...(alsoAt && { alsoAt }),
  });
  const agents = {
    members: rest.members.map(read),
    ...(federated && { federated: federated.map(read) }),
    ...(newcomers && { newcomers: newcomers.map(read) }),
  };
  return { ...stored, case: { ...fromPublicFields(rest), kind: fromPublicKind(rest.kind), ...agents } };
}

/** The entry that says why the runbook went back to the current step, or changed to another runbook. */
export function reopeningOf({ log, stepSinceMs, verified }: Journal): LogEntry | undefined {
  const isStillOpen = Object.values(verified).every((atMs) => atMs <= stepSinceMs);
  return isStillOpen
    ? log.find(({ atMs, reopenedFor }) => reopenedFor !== undefined && atMs === stepSinceMs)
    : undefined;
}
