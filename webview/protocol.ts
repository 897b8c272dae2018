/**
 * The contract between dashboard and extension: the types of all messages, in both directions. The extension
 * validates requests (`channel.ts`), because a webview's messages are untrusted.
 */
import * as v from "valibot";
import type { RoundTripSample } from "../engine/view/pool/roundTrips.ts";
import type { CheckResult } from "../engine/view/requests/checkResult.ts";
import type { ClusterStatus } from "../engine/view/testCluster/testCluster.ts";
import { ALLOW_FORMATS, type LeaveSheet, type PortsSheet } from "../engine/view/separation/commandSheet.ts";
import type { EventLog } from "../engine/view/pool/event.ts";
import type { KeyringAnswer } from "../engine/view/requests/keyring.ts";
import type { Playback } from "../engine/view/requests/playback.ts";
import type { PoolUpdate } from "../engine/view/pool/poolMirror.ts";
import type { Hints } from "../engine/view/report/inputs.ts";
import type { JournalLog } from "../engine/incidents/past/journalLog.ts";
import type { LogNews } from "../engine/incidents/past/logNews.ts";
import { RANGES_NAMED_MAX, type PoolStatus } from "../engine/incidents/poolStatus.ts";
import type { Remediation } from "../engine/view/separation/runbookPage.ts";
import { RULE_SCOPES, type RulesView } from "../engine/view/separation/firewallRules.ts";
import { AGENT_ACTIONS, type TestMembers } from "../engine/view/testCluster/testMembers.ts";
import type { PoolView } from "../engine/view/pool/poolView.ts";
import type { WireAnswer } from "../engine/view/requests/wireMessages.ts";
import type { ShownRow } from "./feeds/shownRow.ts";
import type { PackedCoordinates, PackedLists, PackedTexts } from "./packing.ts";
import { TRAFFIC, type ClosedPath } from "../engine/view/kinds/closedPath.ts";

/** The pages that have a tab, in the order of the tabs and of Alt+1, Alt+2, … */
export const PAGES = ["overview", "members", "timeline", "separate"] as const;
/** The pages in the menu beside the tabs. */
export const ADVANCED_PAGES = ["health", "messages", "keys"] as const;
export type Page = (typeof PAGES)[number] | (typeof ADVANCED_PAGES)[number];

/** The page that has this name. */
export function pageOf(name: unknown): Page | undefined {
  return [...PAGES, ...ADVANCED_PAGES].find((page) => page === name);
}

/** A page, and the runbook that the Separate page is to show. */
export interface PageTarget {
  readonly page: Page;
  readonly runbook?: string;
}

/** Commands that are shown above any page. */
export type SheetSubject =
  /** Force-leaves; by default for all members that have failed. */
  | ({ readonly kind: "cleanUp" } & Params<"cleanUpCommands">)
  /** Rules that block traffic between two sides. */
  | ({ readonly kind: "block" } & RulesSubject)
  /** Rules that open this path; by default all of the cluster's ports. */
  | { readonly kind: "allow"; readonly only?: ClosedPath | undefined };

/** In the place of a pool's id: the page that shows all observed pools. */
export const ALL_POOLS = "*";

export interface ShownResult extends CheckResult {
  readonly of: "health" | "isolation";
}

export type PoolChange = Exclude<PoolUpdate, { kind: "view" }>;

/** Another pool of the page's cluster: all of it, or what is new since the last push. */
export type RelatedPool = { readonly id: string; readonly samples: readonly RoundTripSample[] } & (
  | { readonly view: PostedView; readonly log: EventLog }
  | { readonly changes: readonly PoolChange[] }
);

/** What the extension sends to the page without a request. */
export type Push =
  | ({ readonly kind: "snapshot"; readonly view: PoolView } & WithSnapshot)
  | PoolChange
  /** For a recording: the moment that is shown. */
  | { readonly kind: "playback"; readonly playback: Playback }
  /** The pool is no longer watched. `isKeyWanted`: a gossip key would help. */
  | {
      readonly kind: "detached";
      readonly reason: string;
      /** Set if the user has ended it: by stopping its test cluster, or by detaching. */
      readonly stopped?: "cluster" | "observing";
      readonly isKeyWanted?: boolean;
      readonly mayNeedVia?: boolean;
      /** It is a recording that can't be read, so there is nothing to observe. */
      readonly isRecording?: boolean;
    }
  /** There is no view yet. `waitsFor` says why, such as `an answer of 10.1.0.4:8301`. */
  | { readonly kind: "waiting"; readonly waitsFor: string }
  | ({ readonly kind: "page" } & PageTarget)
  | { readonly kind: "sheet"; readonly sheet: SheetSubject }
  /**
   * The status of each observed pool, the worst first, so that every page can show trouble in another pool.
   */
  | { readonly kind: "pools"; readonly pools: readonly PoolStatus[] }
  /** For each of those statuses, the fields that have changed. */
  | { readonly kind: "poolChanges"; readonly changes: readonly Partial<PoolStatus>[] }
  /** The cluster's journal, and later what is new in it. */
  | { readonly kind: "journal"; readonly log: JournalLog }
  | { readonly kind: "journalNews"; readonly news: LogNews }
  /** The other observed pools of its cluster and federation, and those of them that changed. */
  | { readonly kind: "federation"; readonly ids: readonly string[]; readonly changed: readonly RelatedPool[] }
  | { readonly kind: "result"; readonly result: ShownResult }
  | { readonly kind: "remediation"; readonly remediation: Remediation }
  /** Only for a pool of a test cluster that this window started; undefined once it has stopped. */
  | { readonly kind: "cluster"; readonly cluster: ShownCluster | undefined }
  | { readonly kind: "select"; readonly pool?: string; readonly members: readonly number[] }
  /** What was selected before the page was hidden. Unlike `select`, it opens no page. */
  | { readonly kind: "selection"; readonly members: readonly number[] }
  | BrowserPush;

/** What only a browser gets. */
type BrowserPush =
  | {
      readonly kind: "clusters";
      readonly rows: readonly ShownRow[];
      readonly alerts: AlertStatus;
      readonly atMs: number;
    }
  /** The commands that stand in for VS Code's buttons, and who has accepted what. */
  | {
      readonly kind: "commands";
      readonly hints: Hints;
      readonly accepted: readonly AcceptedBy[];
    }
  /** `lanekeeper dashboard` doesn't answer, or a proxy in front of it wants a new sign-in. */
  | { readonly kind: "offline"; readonly isSignedOut?: true };

/** Whether the service's alerts arrive. */
export interface AlertStatus {
  /** Where they go, or that none are sent. */
  readonly route: string;
  /** The same in short, such as `Slack`. */
  readonly receivers: readonly string[];
  /** An alert waits for a receiver that has refused it. */
  readonly isFailing: boolean;
  /** When a receiver last took one from this process. */
  readonly deliveredAtMs?: number | undefined;
  /** A sentence for each trouble of the service itself, such as a receiver that refuses them. */
  readonly troubles: readonly string[];
}

export interface AcceptedBy {
  readonly condition: string;
  readonly by: string;
  readonly why: string | undefined;
  readonly untilMs: number | undefined;
}

export type ShownCluster = Pick<ClusterStatus, "name" | "state" | "speed" | "faults" | "scenario"> &
  TestMembers & {
    /** The datacenters that have a quorum to lose. */
    readonly withQuorum: readonly string[];
    /** Only for the demo. */
    readonly guide?: Guide | undefined;
  };

/** The demo's current step. */
export interface Guide {
  readonly id: number;
  readonly number: number | undefined;
  readonly count: number;
  /** What the step shows, such as "Lint configs". */
  readonly topic: string;
  readonly sentence: string;
  readonly button: string | undefined;
}

/** What a snapshot contains besides the view. */
interface WithSnapshot {
  /** The events since the pool was attached. */
  readonly log: EventLog;
  /** Round-trip times, one sample every few seconds. */
  readonly roundTrips: readonly RoundTripSample[];
  /** The past moment of a live pool that was asked for, ms since 1970. Absent if the view is live. */
  readonly pastMs?: number;
  /** The pool has a new reader, which numbers the members in its own way. */
  readonly hasNewIds?: boolean;
}

/** A push as it is posted: long lists are packed into typed arrays, which VS Code does not turn into JSON. */
export type PostedPush =
  | Exclude<Push, { kind: "snapshot" }>
  | ({ readonly kind: "snapshot"; readonly view: PostedView } & WithSnapshot);
export type PostedView = Omit<PoolView, "coordinates" | "strings" | "tagSets"> & {
  readonly strings: PackedTexts;
  readonly tagSets: PackedLists;
  readonly coordinates: PackedCoordinates;
};

/**
 * The two sides of firewall rules: those of an edge, these members against all others, or those that the user
 * chose in the command *Block Traffic…*.
 */
export type RulesSubject = Pick<Params<"previewRules">, "edge" | "members" | "choice">;

const POOL_COMMANDS = [
  "observe",
  "connectVia",
  "addGossip",
  "addApi",
  "join",
  "leave",
  "detach",
  "setKey",
  "saveReport",
  "compare",
  "checkHealth",
  "includeMembers",
] as const;
export type PoolCommand = (typeof POOL_COMMANDS)[number];
const MEMBER_COMMANDS = ["ping", "pingFrom"] as const;
export type MemberCommand = (typeof MEMBER_COMMANDS)[number];
const CLUSTER_ACTIONS = [
  "merge",
  "sicken",
  "loseQuorum",
  "terminal",
  "agentLog",
  "consulUi",
  "fault",
  "clearFaults",
  "pause",
  "resume",
  "step",
  "speed",
  "runUntil",
  "nextStep",
  "demo",
  "end",
] as const;

/** The limits of what a browser accepts. */
export const ACCEPTED_MS_MAX = 7 * 24 * 3_600_000;
export const REASON_LENGTH_MAX = 200;
export const NAME_LENGTH_MAX = 80;

/** Longest text that a page may ask to copy, characters. */
const COPY_LENGTH_MAX = 4_000_000;
/** A force-leave command can name many members, and still fits into a shell's line. */
const LINE_LENGTH_MAX = 100_000;
/** The most members that one request may name. */
const MEMBERS_MAX = 100_000;

/** The schemas of the page's requests. A function, so that only the side that validates builds them. */
export function requestSchemas() {
  const index = v.pipe(v.number(), v.integer(), v.minValue(0));
  const memberIds = v.pipe(v.array(index), v.maxLength(MEMBERS_MAX), v.readonly());
  const nothing = v.strictObject({});
  /** For ids, titles and addresses that the page has from the extension. */
  const shortText = v.pipe(v.string(), v.maxLength(400));
  /** Another pool of the page's cluster; by default its own. */
  const pool = v.exactOptional(shortText);

  return {
    snapshot: nothing,
    /** Shows another pool's dashboard, or with `ALL_POOLS` the page of all pools. */
    openPool: v.strictObject({
      pool: shortText,
      page: v.exactOptional(v.picklist(PAGES)),
      member: v.exactOptional(index),
    }),
    /** Accepts known conditions of the cluster, or takes that back. They are written as for `--accept`. */
    accept: acceptSchema(shortText),
    /** Allows IP ranges of the pool's `leftOut`. */
    includeRanges: v.strictObject({ ranges: v.pipe(v.array(shortText), v.maxLength(RANGES_NAMED_MAX)) }),
    ...rulesSchemas(shortText, memberIds),
    ...sheetSchemas(shortText, index),
    forceLeaveCommands: v.strictObject({ pool, members: memberIds }),
    /** Shows the recovery with peers.json. `datacenter` is "" if it is unknown. */
    openRecovery: v.strictObject({ pool: shortText, datacenter: shortText }),
    copy: v.strictObject({ text: v.pipe(v.string(), v.maxLength(COPY_LENGTH_MAX)) }),
    showLog: nothing,
    /** In VS Code: what a watcher on this machine has written of this named cluster. Null for any other cluster. */
    watchersJournal: nothing,
    /** Queries every member for its gossip keys, so it is sent only after a click. */
    keyring: nothing,
    /**
     * Messages on the network since the last such request. The source listens only while the page keeps
     * asking.
     */
    wireMessages: v.strictObject({
      after: v.exactOptional(index),
      only: v.exactOptional(shortText),
    }),
    /** Shows a line that joins the two sides in its file, and with `removes` deletes the address there. */
    openJoinLine: v.strictObject({ path: v.string(), line: index, address: shortText, removes: v.boolean() }),
    /** Who last changed such a line, by Git, in a sentence. */
    whoChanged: v.strictObject({ path: v.string(), line: index, address: shortText }),
    /** The two sides of a doubtful merge are meant to be one pool, or not after all. */
    sayOnePool: v.strictObject({ finding: v.string(), isMeant: v.boolean(), pool }),
    /** The ID or the members that a finding shows are right, although others are remembered. */
    acceptChange: v.strictObject({ change: v.string(), pool }),
    /** Ends the remembered merge that began at this time: its sides are clean, or else meant to be one pool. */
    endMerge: v.strictObject({ sinceMs: v.number(), isClean: v.boolean() }),
    ...runbookSchemas(shortText, memberIds),
    /** The same commands as in the Pools view; they may ask the user for more. */
    poolCommand: v.strictObject({ command: v.picklist(POOL_COMMANDS), pool }),
    memberCommand: v.strictObject({
      command: v.picklist(MEMBER_COMMANDS),
      pool,
      member: index,
    }),
    ...testClusterSchemas(shortText, index),
    /** The selected members, for commands from the palette and for the page's next load. */
    noteSelected: v.strictObject({ members: memberIds }),
    ...timeSchemas(),
  };
}

function acceptSchema(shortText: v.GenericSchema<string>) {
  return v.strictObject({
    conditions: v.array(shortText),
    isAccepted: v.boolean(),
    /** A browser has to give these two. */
    why: v.exactOptional(v.pipe(v.string(), v.maxLength(REASON_LENGTH_MAX))),
    forMs: v.exactOptional(v.number()),
    /** And the user's name, unless a proxy passes an account on. */
    name: v.exactOptional(v.pipe(v.string(), v.maxLength(NAME_LENGTH_MAX))),
  });
}

function rulesSchemas(shortText: v.GenericSchema<string>, memberIds: v.GenericSchema<readonly number[]>) {
  const placed = v.strictObject({ members: memberIds, to: v.picklist(["a", "b", "apart"]) });
  const rules = {
    edge: v.exactOptional(v.string()),
    members: v.exactOptional(memberIds),
    choice: v.exactOptional(v.number()),
    /** Without it, the format that was used last. */
    format: v.exactOptional(shortText),
    scope: v.exactOptional(v.picklist(RULE_SCOPES)),
    placed: v.exactOptional(v.pipe(v.array(placed), v.readonly())),
    raftIsApart: v.exactOptional(v.boolean()),
  };

  return {
    /** Asks the user for two sides, unless they are evident, and then shows their firewall rules. */
    chooseRuleSides: v.strictObject({
      pool: v.exactOptional(shortText),
      datacenters: v.exactOptional(v.strictTuple([shortText, shortText])),
    }),
    previewRules: v.strictObject(rules),
    /** Lists the previewed rules. It may also open them as a document, or save their files in a new folder of the workspace. */
    writeRules: v.strictObject({ ...rules, to: v.picklist(["document", "workspace", "list"]) }),
  };
}

function sheetSchemas(shortText: v.GenericSchema<string>, index: v.GenericSchema<number>) {
  const chosen = v.strictObject({ poolId: shortText, member: index });
  const names = v.pipe(v.array(shortText), v.maxLength(MEMBERS_MAX), v.readonly());
  return {
    cleanUpCommands: v.strictObject({
      members: v.exactOptional(v.pipe(v.array(chosen), v.maxLength(MEMBERS_MAX), v.readonly())),
      /** In place of `members`: the two sides that the user chose in the command. */
      choice: v.exactOptional(index),
    }),
    allowRules: v.strictObject({
      members: names,
      only: v.exactOptional(v.strictObject({ traffic: v.picklist(TRAFFIC), at: names, to: names })),
      format: v.exactOptional(v.picklist(ALLOW_FORMATS)),
    }),
  };
}

function testClusterSchemas(shortText: v.GenericSchema<string>, index: v.GenericSchema<number>) {
  const names = v.pipe(v.array(shortText), v.maxLength(MEMBERS_MAX), v.readonly());
  return {
    actOnAgents: v.strictObject({
      action: v.picklist([...AGENT_ACTIONS, "leave", "restart", "disconnect"]),
      agents: names,
    }),
    forceLeave: v.strictObject({ agent: shortText, members: names }),
    undoFault: v.strictObject({ id: index }),
    steerCluster: v.strictObject({ action: v.picklist(CLUSTER_ACTIONS) }),
    /** The button of the demo's step with this id. */
    followGuide: v.strictObject({ step: index }),
    /** Does to the test cluster what the commands of a runbook's action do to real hosts. */
    practice: v.strictObject({ runbook: shortText, action: shortText }),
  };
}

function timeSchemas() {
  return {
    /** Moves all pages to another moment of a recording, or of the kept past of a live pool. */
    moveTo: v.strictObject({ atMs: v.pipe(v.number(), v.finite()) }),
    /** A health check stops counting in the report once its result is closed. */
    closeResult: v.strictObject({}),
    /** Live pools only: back to now. */
    goLive: v.strictObject({}),
    /** Recordings only: `step` goes to the next or previous event, `play` runs at a speed; 0 pauses. */
    step: v.strictObject({ by: v.picklist([1, -1]) }),
    play: v.strictObject({ speed: v.pipe(v.number(), v.minValue(0), v.maxValue(1_000)) }),
  };
}

function runbookSchemas(shortText: v.GenericSchema<string>, memberIds: v.GenericSchema<readonly number[]>) {
  return {
    startRunbook: v.strictObject({ members: v.exactOptional(memberIds) }),
    /** Adds what an agent of a runbook printed to its readings. */
    addOutput: v.strictObject({
      runbook: shortText,
      agent: v.exactOptional(v.number()),
      text: v.pipe(v.string(), v.maxLength(COPY_LENGTH_MAX)),
    }),
    /** Gives the runbook the access that its `missingAccess` names. */
    grantAccess: v.strictObject({ runbook: shortText, kind: shortText }),
    /** Without `runbook`, the user chooses the two sides. The user must agree before anything is sent. */
    verifyIsolation: v.strictObject({ runbook: v.exactOptional(shortText) }),
    /**
     * Shows the commands of an action that the runbook allows now, and records that they may have been run.
     */
    runbookCommands: v.strictObject({ runbook: shortText, action: shortText }),
    /** Types a block of the shown commands into a terminal, where the user reads it and sends it, or not. */
    typeCommand: v.strictObject({
      runbook: shortText,
      line: v.pipe(v.string(), v.maxLength(LINE_LENGTH_MAX)),
    }),
    /** Plays the runbook on a simulated copy of the pool. */
    rehearseRunbook: v.strictObject({ runbook: shortText }),
    /** Saves all files of the shown commands in a new folder of the workspace. */
    saveRunbookFiles: v.strictObject({ runbook: shortText, commands: shortText }),
    openRunbookFile: v.strictObject({ runbook: shortText, commands: shortText, file: shortText }),
    /** Records what the user confirms about the open step. */
    sayOfStep: v.strictObject({
      runbook: shortText,
      step: shortText,
      what: v.picklist(["done", "kept", "firewall", "unwanted", "unread"]),
    }),
    /** Records which side another datacenter belongs to. */
    saySide: v.strictObject({ runbook: shortText, datacenter: shortText, side: v.picklist(["a", "b"]) }),
    sayStopped: v.strictObject({ runbook: shortText }),
    /** Shows the whole record as a document. */
    openRunbook: v.strictObject({ runbook: shortText }),
  };
}

/** The other requests have no result: the answer only says that it was done. */
interface Results {
  watchersJournal: JournalLog | null;
  keyring: KeyringAnswer;
  wireMessages: WireAnswer;
  whoChanged: string;
  previewRules: RulesView;
  cleanUpCommands: LeaveSheet;
  allowRules: PortsSheet;
}

type Schemas = ReturnType<typeof requestSchemas>;
export type RequestName = keyof Schemas;
export type Params<Name extends RequestName> = v.InferOutput<Schemas[Name]>;
export type Answered<Name extends RequestName> = Name extends keyof Results
  ? Promise<Results[Name]>
  : Promise<void>;

/** One function per request; the compiler reports a missing one. */
export type Handlers = { readonly [Name in RequestName]: (params: Params<Name>) => Answered<Name> };

/** From the page: a numbered request. */
export interface RequestMessage {
  readonly id: number;
  readonly request: RequestName;
  readonly params: unknown;
}

/** From the page: it has handled the update with this number. */
export interface Receipt {
  readonly received: number;
}

/** To the page: pushes, or the answer to a numbered request. */
export type FromExtension =
  /** From VS Code, which waits for a `Receipt`. `checksum` covers the typed arrays, which travel apart from the JSON. */
  | {
      readonly kind: "update";
      readonly number: number;
      readonly pushes: readonly PostedPush[];
      readonly checksum: number;
    }
  /** From `lanekeeper dashboard`, which waits for no receipt. */
  | { readonly kind: "push"; readonly push: PostedPush }
  | { readonly kind: "reply"; readonly id: number; readonly result: unknown }
  | { readonly kind: "error"; readonly id: number; readonly message: string };
