/** The memory of a runbook, as plain JSON. The caller saves it, so that the runbook can go on after a restart. */
import { t, textOf, type Message } from "../../base/message.ts";
import type { SideKey } from "../firewall/sides.ts";
import type { RunbookCase } from "./case.ts";
import type { IsolationRow, RaftMember } from "./observation.ts";
import { waitText } from "./windows.ts";
import {
  fromPublicKind,
  KIND_LETTERS,
  type KindLetter,
  fromPublicFields,
  toPublicFields,
  type WithPublicFields,
} from "../../view/publicNames.ts";

export const JOURNAL_VERSION = 1;

/** The steps of all runbooks. */
export const STEP_IDS = [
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

/** A person's statement about something that cannot be observed from here. */
export interface Said {
  readonly step: StepId;
  /** `done`, `kept` (the rules stay for good), or `down`: that member is stopped and stays so. */
  readonly what: "done" | "kept" | "down";
  readonly member?: number;
  readonly atMs: number;
}

/** Commands that were shown, so they may have been run. `action` is an `actionKey`. */
export interface Offered {
  readonly action: string;
  readonly atMs: number;
}

export interface LogEntry {
  readonly atMs: number;
  readonly text: string;
  /** Why earlier steps are open again, if this entry says so. */
  readonly reopenedFor?: string;
}

export interface KeptIsolation {
  readonly atMs: number;
  readonly rows: readonly IsolationRow[];
  /** The rules were confirmed on every host before, so no rollback timer was running. */
  readonly isConfirmed: boolean;
}

/** How to reach the pool: the options of `unmix next`. It says where a secret is, and never holds one. */
export interface Access {
  /** Gossip addresses, HOST:PORT. */
  readonly gossip?: readonly string[];
  /** IP ranges of members that may be contacted too. */
  readonly cidr?: readonly string[];
  readonly keyFile?: string;
  readonly label?: string;
  /** URLs of Consul's or Nomad's API, without a login. */
  readonly http?: readonly string[];
  /** Addresses of Serf's RPC. */
  readonly rpc?: readonly string[];
  readonly tokenFile?: string;
  readonly authFile?: string;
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
  readonly peers: readonly (Omit<RaftMember, "id"> & { readonly id?: number | undefined })[];
}

export interface Journal {
  readonly version: typeof JOURNAL_VERSION;
  readonly case: RunbookCase;
  /** When each step was verified last, ms since 1970; a step that is reopened is not in it. */
  readonly verified: Readonly<Partial<Record<StepId, number>>>;
  /** When the current step began. */
  readonly stepSinceMs: number;
  readonly said: readonly Said[];
  readonly offered: readonly Offered[];
  /** Since when every agent showed every foreign member failed or gone, without a break. */
  readonly failedSinceMs?: number | undefined;
  /** When every agent was last seen to show every foreign member left or gone. */
  readonly leftAtMs?: number | undefined;
  /** Since when no agent was missing or shown as failed by its own side. */
  readonly presentSinceMs?: number | undefined;
  /** When the commands that lift the rules were shown: from then on, the rules may be gone. */
  readonly liftedAtMs?: number | undefined;
  /** Kind `raft`: the side that keeps its Raft. */
  readonly survivor?: SideKey | undefined;
  /** Kind `raft`: the Raft id of each server, by member id, as read before anything was changed. */
  readonly raftIds: Readonly<Record<string, string>>;
  /** Rings: the names that members had after the last round of restarts. */
  readonly runningNames?: readonly string[] | undefined;
  readonly isolation?: KeptIsolation | undefined;
  /** Why only commands that mend or roll back are offered; "" when all is well. */
  readonly alarm: string;
  /** When the runbook was opened or resumed. Older readings no longer lead to offers. */
  readonly resumedAtMs: number;
  /** Since the clock was set back: when each file had changed last that may be from before.  */
  readonly oldFiles?: Readonly<Record<string, number>> | undefined;
  /** Contact its addresses only if this user has confirmed them: a journal may come from anywhere. */
  readonly access?: Access | undefined;
  /** What release 0.1.0 stored in place of `access`: options as they were typed. */
  readonly readBy?: { readonly gossip?: string; readonly api?: string } | undefined;
  readonly readings?:
    | { readonly lists: readonly StoredList[]; readonly raft: readonly StoredRaft[] }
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

export function logged(
  journal: Journal,
  atMs: number,
  text: Message,
  more: Pick<LogEntry, "reopenedFor"> = {},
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

/** Whether a person said it since the current step began. */
export function isSaid({ said, stepSinceMs }: Journal, step: StepId, what: Said["what"] = "done"): boolean {
  return said.some((each) => each.step === step && each.what === what && each.atMs >= stepSinceMs);
}

/** Ids of members that a person declared to be stopped for good. */
export function downMembers({ said }: Journal): ReadonlySet<number> {
  return new Set(
    said.flatMap(({ what, member }) => (what === "down" && member !== undefined ? [member] : [])),
  );
}

const READ_ONLY_STEPS: ReadonlySet<string> = new Set(["backup", "freeze", "evidence"]);
const READ_ONLY_ACTIONS: ReadonlySet<string> = new Set(["saveSnapshots", "readSnapshots"]);

/** When somebody last got or confirmed commands that change member lists or Raft; 0 for never. */
export function lastChangeMs({ offered, said }: Journal): number {
  const changes = [
    ...offered.filter(({ action }) => !READ_ONLY_ACTIONS.has(action)),
    ...said.filter(({ step, what }) => what !== "down" && !READ_ONLY_STEPS.has(step)),
  ];
  return Math.max(0, ...changes.map(({ atMs }) => atMs));
}

// Keeps a runbook going after the computer's clock was set back. Otherwise, no reading would be newer than the open step
// until the time has caught up.

/** A smaller step back, ms, is made up for within one reading. */
const SET_BACK_MS_MIN = 2_000;

/**
 * Moves all times of the journal back alike, so that the newest is now: their order and the waits between them stay, and
 * only what is read from now on proves anything. The record keeps the times as the clock showed them.
 */
export function inTime(journal: Journal, nowMs: number): Journal {
  const { case: runbookCase, verified, said, offered, isolation, readings } = journal;
  const times = [
    ...[journal.stepSinceMs, journal.resumedAtMs, runbookCase.openedAtMs],
    ...[journal.failedSinceMs, journal.leftAtMs, journal.presentSinceMs, journal.liftedAtMs, isolation?.atMs],
    ...[...Object.values(verified), ...said.map(({ atMs }) => atMs), ...offered.map(({ atMs }) => atMs)],
    ...[...(readings?.lists ?? []), ...(readings?.raft ?? [])].map(({ atMs }) => atMs),
  ];
  const aheadMs = Math.max(...times.map((atMs = 0) => atMs)) - nowMs;
  if (aheadMs < SET_BACK_MS_MIN) return journal;
  const back = (atMs: number): number => Math.max(0, atMs - aheadMs);
  const maybeBack = (atMs: number | undefined): number | undefined =>
    atMs === undefined ? undefined : back(atMs);
  const moved: Journal = {
    ...journal,
    case: { ...runbookCase, openedAtMs: back(runbookCase.openedAtMs) },
    verified: Object.fromEntries(Object.entries(verified).map(([step, atMs]) => [step, back(atMs)])),
    stepSinceMs: back(journal.stepSinceMs),
    said: said.map((each) => ({ ...each, atMs: back(each.atMs) })),
    offered: offered.map((each) => ({ ...each, atMs: back(each.atMs) })),
    failedSinceMs: maybeBack(journal.failedSinceMs),
    leftAtMs: maybeBack(journal.leftAtMs),
    presentSinceMs: maybeBack(journal.presentSinceMs),
    liftedAtMs: maybeBack(journal.liftedAtMs),
    isolation: isolation === undefined ? undefined : { ...isolation, atMs: back(isolation.atMs) },
    resumedAtMs: back(journal.resumedAtMs),
    oldFiles: {},
    readings: undefined,
  };
  const text = t`The computer's clock was set back, by ${waitText(aheadMs)} or more. Only what is read from now on counts.`;
  return logged(moved, nowMs, text);
}

/**
 * Whether the time of a file's last change can be compared with the steps. After the clock was set back, a file may be
 * from before, so it counts only once it was saved again.
 */
export function hasTrueTime({ oldFiles }: Journal, file: string, changedMs: number, nowMs: number): boolean {
  if (changedMs >= nowMs + SET_BACK_MS_MIN) return false;
  return oldFiles === undefined || (oldFiles[file] ?? changedMs) !== changedMs;
}

/** Remembers a file as it was when it was first read after the clock was set back. */
export function withFile(journal: Journal, file: string, changedMs: number): Journal {
  const { oldFiles } = journal;
  return oldFiles === undefined || oldFiles[file] !== undefined
    ? journal
    : { ...journal, oldFiles: { ...oldFiles, [file]: changedMs } };
}

/** A journal as it is stored, in a runbook's folder or by the editor. */
export type StoredJournal = Omit<Journal, "case"> & {
  readonly case: WithPublicFields<Omit<RunbookCase, "kind">> & { readonly kind: KindLetter };
};

export function toStoredJournal(journal: Journal): StoredJournal {
  return { ...journal, case: { ...toPublicFields(journal.case), kind: KIND_LETTERS[journal.case.kind] } };
}

export function fromStoredJournal(stored: StoredJournal): Journal {
  return { ...stored, case: { ...fromPublicFields(stored.case), kind: fromPublicKind(stored.case.kind) } };
}
