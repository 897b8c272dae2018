/**
 * The state of a runbook, as plain JSON. The caller saves it, so that the runbook can continue after a
 * restart.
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
   * stopped.
   */
  readonly what: "done" | "kept" | "down";
  readonly member?: number;
  readonly atMs: number;
}

/** Commands that were shown, so they may have been run. `action` is an `actionKey`. */
export interface Offer {
  readonly action: string;
  readonly atMs: number;
}

export interface LogEntry {
  readonly atMs: number;
  readonly text: string;
  /** If this entry reopened earlier steps, the reason. */
  readonly reopenedFor?: string;
  /** They are the steps of another runbook. */
  readonly isNewRunbook?: true;
}

export interface StoredVerification {
  readonly atMs: number;
  readonly rows: readonly IsolationRow[];
  /** Whether the rules had been confirmed on every host, so that no rollback timer was running. */
  readonly isConfirmed: boolean;
}

/** How to reach the pool: the options of `unmix next`. It says where a secret is, and never holds one. */
export interface Access {
  /** What all connections go through: `ssh://HOST` or `socks5://HOST:PORT`. */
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
  readonly isPartial: boolean;
  readonly unknownMembers: readonly string[];
}

export interface StoredRaft extends StoredReading {
  readonly peers: readonly RaftMember[];
}

/** The first reading in which a server had this leader, and only voters of its own side. */
export interface OwnLeader {
  readonly server: number;
  readonly leader: number;
  /** In the short cure, by the server's clock. */
  readonly atMs: number;
}

/** A file on a server, with the data of that server's side. */
export interface DataSnapshot {
  readonly agent: number;
  readonly path: string;
  readonly takenAtMs: number;
  /** When the first snapshot of the same data was taken. It has no later write. */
  readonly dataAtMs?: number;
  /** Whether it is from before the merge, and so holds nothing of the other side. */
  readonly isClean: boolean;
  /** The index of its last log entry. Earlier releases stored neither this nor `hasOtherMark`. */
  readonly index?: number;
  readonly hasOtherMark?: boolean;
}

/**
 * - `own`: it has its own mark, and no sign of the other side's log.
 * - `mixed`: it has data of both sides, and may lack some of its own.
 * - `frozen`: it has its own data, but has applied no write since the merge.
 * - `replaced`: it has the other side's data instead of its own.
 * - `unknown`: the reports don't show it.
 */
export const DATA_STATES = ["own", "mixed", "frozen", "replaced", "unknown"] as const;
export type DataState = (typeof DATA_STATES)[number];

/** What a side held before anything was changed. */
export interface SideData {
  readonly state: DataState;
  /** Its newest snapshot from before the merge. */
  readonly cleanFile?: DataSnapshot;
}

/** What the short cure has decided from the servers' reports. */
export interface Decision {
  readonly stays: SideKey;
  /** The newest snapshot with the leaving side's own data. */
  readonly file: DataSnapshot;
  /** If that one isn't clean, the newest that is. The user chooses between them. */
  readonly cleanFile?: DataSnapshot;
  /** Whether `file` is from a later save than the first, for which the side was to pause its applications. */
  readonly isSavedAgain?: boolean;
  /** Whether the leaving side's data is `replaced`. A journal of release 0.1.0 has only this, and no `data`. */
  readonly isOverwritten: boolean;
  /** The leaving servers in the order in which they leave: the leader last, so that there is one election. */
  readonly order: readonly number[];
  /** For each side, a Raft index from before the merge: no key below it was written by the other side. */
  readonly cleanIndex: Readonly<Record<SideKey, number>>;
  /** Other datacenters or regions. The leaving side's new key would cut it off from them. */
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
  /** When the current step began. It counts only readings that are newer. */
  readonly stepSinceMs: number;
  readonly said: readonly UserStatement[];
  readonly offered: readonly Offer[];
  /** Since when every agent has shown every member of the other side as failed or gone, without a break. */
  readonly failedSinceMs?: number | undefined;
  /** When every agent was last seen to show every member of the other side as left or gone. */
  readonly leftAtMs?: number | undefined;
  /** Since when no agent was missing or shown as failed by its own side. */
  readonly presentSinceMs?: number | undefined;
  /** When the commands that lift the rules were shown: from then on, the rules may be gone. */
  readonly liftedAtMs?: number | undefined;
  /** Kind `pools`: every server's WAN list was read, and none had the other side. */
  readonly isWanApart?: boolean | undefined;
  /** Kind `raft`: the side that keeps its Raft. */
  readonly survivor?: SideKey | undefined;
  /** Kind `raft`: the other side took Raft over, so each side may have the other's entries. */
  readonly wasTakenOver?: boolean | undefined;
  /** Kind `raft`: what a second reading must confirm, to show that each side has its own Raft. */
  readonly ownLeaders?: readonly OwnLeader[] | undefined;
  /** Kind `raft`: the Raft id of each server, by member id, as read before anything was changed. */
  readonly raftIds: Readonly<Record<string, string>>;
  /** The short cure: the newest report of each server, for the open step. */
  readonly reports?: readonly ServerReport[] | undefined;
  readonly decision?: Decision | undefined;
  /** Absent if no server has reported its data. */
  readonly data?: Readonly<Record<SideKey, SideData>> | undefined;
  /** Rings: the names that members had after the last round of restarts. */
  readonly runningNames?: readonly string[] | undefined;
  readonly isolation?: StoredVerification | undefined;
  /** The problem that must be fixed or rolled back before the steps continue; "" if there is none. */
  readonly alarm: string;
  /** A problem that one reading showed. No commands are offered until a later one confirms or refutes it. */
  readonly doubt?: { readonly sinceMs: number; readonly reason: string } | undefined;
  /** When the runbook was opened or resumed. Older readings no longer lead to offers. */
  readonly resumedAtMs: number;
  /**
   * Set once the clock was set back: the modification time of each file when it was first read after that.
   */
  readonly oldFiles?: Readonly<Record<string, number>> | undefined;
  /** Contact its addresses only if this user has confirmed them: a journal may come from anywhere. */
  readonly access?: Access | undefined;
  /** The kind of problem that each URL of `access` had on the last screen, which has shown it. */
  readonly apiProblems?: Readonly<Record<string, string>> | undefined;
  /** Whether no URL of `access` has ever been reached, so that its scheme and port may be a wrong guess. */
  readonly isApiUnreached?: boolean | undefined;
  /** What release 0.1.0 stored in place of `access`: options as they were typed. */
  readonly readBy?: { readonly gossip?: string; readonly api?: string } | undefined;
  readonly readings?:
    | {
        readonly lists: readonly StoredList[];
        readonly raft: readonly StoredRaft[];
        readonly wan?: readonly StoredList[];
      }
    | undefined;
  /** The record, oldest first. */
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
  for (let at = offered.length - 1; at >= 0; at -= 1)
    if (offered[at]?.action === action) return offered[at]?.atMs;
  return undefined;
}

/** Whether a person made this statement since the current step began. */
export function hasStatement(
  { said, stepSinceMs }: Journal,
  step: StepId,
  what: UserStatement["what"] = "done",
): boolean {
  return said.some((each) => each.step === step && each.what === what && each.atMs >= stepSinceMs);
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
    ...said.filter(({ step, what }) => what !== "down" && !READ_ONLY_STEPS.has(step)),
  ];
  return Math.max(0, ...changes.map(({ atMs }) => atMs));
}

/** A journal as it is stored, in a runbook's folder or by the editor. */
export type StoredJournal = Omit<Journal, "case"> & {
  readonly case: WithPublicFields<Omit<RunbookCase, "kind" | "members">> & {
    readonly kind: KindLetter;
    /** `isSerf` marks a plain Serf agent in the pool of another product. */
    readonly members: readonly (StoredMember & Pick<CaseMember, "side" | "alsoAt"> & { isSerf?: true })[];
  };
};

export function toStoredJournal(journal: Journal): StoredJournal {
  const kind = KIND_LETTERS[journal.case.kind];
  const { poolKind } = journal.case;
  const members = journal.case.members.map(({ side, alsoAt, ...member }) => ({
    ...toStoredMember(member),
    ...(kindOfSide(poolKind, [member]) !== poolKind && { isSerf: true as const }),
    side,
    ...(alsoAt && { alsoAt }),
  }));
  return { ...journal, case: { ...toPublicFields(journal.case), kind, members } };
}

export function fromStoredJournal(stored: StoredJournal): Journal {
  const kind = fromPublicKind(stored.case.kind);
  const members = stored.case.members.map(({ side, alsoAt, isSerf, ...member }) => ({
    ...fromStoredMember(member, isSerf ? "serf" : stored.case.poolKind),
    side,
    ...(alsoAt && { alsoAt }),
  }));
  return { ...stored, case: { ...fromPublicFields(stored.case), kind, members } };
}
