/** The folder of a runbook: its journal, its document, and the files that users copy to their hosts. */
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import * as v from "valibot";
import { asRecord, field, parseJson } from "../../base/foreignJson.ts";
import type { WithAllFields } from "../../base/droppedFields.ts";
import { newerFormat } from "../../base/newerFormat.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { FIREWALL_FORMAT_IDS, type RuleFile } from "../../remediate/firewall/format.ts";
import { t } from "../../base/message.ts";
import { POOL_KINDS } from "../../base/products.ts";
import { withLock } from "./fileLock.ts";
import { decodeText } from "./decodeText.ts";
import { reasonOf } from "./fileReason.ts";
import { generatedFile } from "./generatedFiles.ts";
import { writeFiles, type OutputFile } from "./writeFiles.ts";
import { isShortCure, otherSide } from "../../remediate/runbook/state/case.ts";
import { correctClockSetback } from "../../remediate/runbook/state/clockSetback.ts";
import {
  DATA_STATES,
  fromStoredJournal,
  JOURNAL_VERSION,
  STEP_IDS,
  toStoredJournal,
  type Access,
  type Journal,
  type StoredJournal,
} from "../../remediate/runbook/state/journal.ts";
import { RESTORE_SOURCES } from "../../remediate/runbook/state/serverReport.ts";
import { MEMBER_STATES } from "../../view/pool/poolView.ts";
import { KIND_LETTERS } from "../../view/kinds/publicNames.ts";

const JOURNAL_FILE = "journal.json";
const DOCUMENT_FILE = "runbook.md";
const LOCK = ".lock";

export interface RunbookContent {
  readonly journal: Journal;
  /** The text of runbook.md. */
  readonly document: string;
  /** Files of the commands that were just shown. */
  readonly files: readonly RuleFile[];
}

export function hasRunbook(folder: string): boolean {
  return existsSync(path.join(folder, JOURNAL_FILE));
}

export function readJournal(folder: string): Result<Journal, string> {
  const stored = readStored(folder);
  return stored.ok ? ok(stored.value.journal) : stored;
}

/** Fails if the folder has a runbook already. */
export function createRunbook(folder: string, content: RunbookContent): Result<undefined, string> {
  return writeRunbook(folder, content, undefined);
}

/**
 * Reads the journal, and writes what `change` makes of it. The folder is locked meanwhile, so that two
 * commands never lose each other's records. Whatever takes time, such as reading a pool, belongs before this
 * call.
 */
export async function updateRunbook<Content extends RunbookContent>(
  folder: string,
  change: (journal: Journal) => Result<Content, string>,
): Promise<Result<Content, string>> {
  const locked = await withLock(path.join(folder, LOCK), (): Result<Content, string> => {
    const stored = readStored(folder);
    if (!stored.ok) return stored;
    const changed = change(stored.value.journal);
    if (!changed.ok) return changed;
    const written = writeRunbook(folder, changed.value, stored.value.bytes);
    return written.ok ? changed : written;
  });
  return locked.ok ? locked.value : fail(t`cannot write to ${folder}: ${locked.error}`);
}

function readStored(folder: string): Result<{ readonly journal: Journal; readonly bytes: Buffer }, string> {
  const file = path.join(folder, JOURNAL_FILE);
  let bytes: Buffer;
  try {
    bytes = readFileSync(file);
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
    const hint = isMissing ? "; `lanekeeper unmix plan` makes such a folder" : "";
    return fail(`cannot read ${file}: ${reasonOf(error)}${hint}`);
  }
  const journal = parseJournal(decodeText(bytes));
  return journal.ok
    ? ok({ journal: correctClockSetback(journal.value, Date.now()), bytes })
    : fail(`${file}: ${journal.error}`);
}

/**
 * `replaced` is the journal as it was read. The journal is written first, so that it never lacks commands
 * that were shown.
 */
function writeRunbook(
  folder: string,
  { journal, document, files }: RunbookContent,
  replaced: Buffer | undefined,
): Result<undefined, string> {
  const journalFile: OutputFile = {
    path: path.join(folder, JOURNAL_FILE),
    content: `${JSON.stringify(toStoredJournal(journal), null, 2)}\n`,
    mode: 0o600,
    whyKeep: (existing) =>
      replaced?.equals(existing) === true ? undefined : t`another program changed it at the same time`,
  };
  const others = [...files, { name: DOCUMENT_FILE, text: document }].map(({ name, text }) =>
    generatedFile(path.join(folder, name), text),
  );
  const written = writeFiles([journalFile, ...others], { createFolders: true });
  return written.ok ? written : fail(written.error.message);
}

const whole = v.pipe(v.number(), v.integer(), v.minValue(0));
const side = v.picklist(["a", "b"]);
const steps = v.picklist(STEP_IDS);

const member = v.object({
  id: whole,
  name: v.string(),
  ip: v.string(),
  port: whole,
  datacenter: v.string(),
  isServer: v.boolean(),
  state: v.picklist(MEMBER_STATES),
  wanPort: whole,
  rpcPort: whole,
  build: v.string(),
  roles: v.exactOptional(v.string()),
  system: v.exactOptional(v.string()),
  partition: v.exactOptional(v.string()),
  nodeId: v.exactOptional(v.string()),
  release: v.exactOptional(v.string()),
  usesTls: v.exactOptional(v.literal(true)),
  isSerf: v.exactOptional(v.literal(true)),
  side: v.picklist(["a", "b", "apart"]),
  alsoAt: v.exactOptional(v.array(v.object({ ip: v.string(), port: whole }))),
});

const runbookCase = v.object({
  // The id becomes part of file names.
  id: v.pipe(v.string(), v.regex(/^[a-z0-9_]{1,40}$/)),
  hasForeignPeers: v.exactOptional(v.boolean()),
  coversWan: v.exactOptional(v.literal(true)),
  edition: v.exactOptional(v.picklist([2, 3])),
  stray: v.exactOptional(v.object({ side, hasRaftData: v.boolean(), replicas: v.array(whole) })),
  strayToRecover: v.exactOptional(side),
  firewallReason: v.exactOptional(v.string()),
  kind: v.picklist(Object.values(KIND_LETTERS)),
  certainty: v.picklist(["certain", "likely", "possible"]),
  pool: v.string(),
  poolKind: v.picklist(POOL_KINDS),
  plane: v.picklist(["lan", "wan"]),
  isEncrypted: v.exactOptional(v.boolean()),
  names: v.object({ a: v.string(), b: v.string() }),
  members: v.pipe(
    v.array(member),
    v.check((members) => members.every(({ id }, at) => id === at), "each id must be its member's position"),
  ),
  federated: v.exactOptional(v.array(member)),
  newcomers: v.exactOptional(v.array(member)),
  dialect: v.picklist(FIREWALL_FORMAT_IDS),
  findings: v.array(v.string()),
  openedAtMs: whole,
});

const row = v.object({
  helper: whole,
  target: whole,
  verdict: v.picklist(["blocked", "open", "unknown"]),
  reason: v.string(),
});

const text = v.exactOptional(v.string());
const texts = v.exactOptional(v.array(v.string()));

const access = v.object({
  via: text,
  gossip: texts,
  cidr: texts,
  keyFile: text,
  label: text,
  http: texts,
  rpc: texts,
  kube: texts,
  kubeContext: text,
  assign: texts,
  tokenFile: text,
  tokenFileB: text,
  authFile: text,
  authFileB: text,
  caFile: text,
  clientCertFile: text,
  clientKeyFile: text,
  tlsServerName: text,
} satisfies Record<keyof Access, unknown>);

const reading = { agent: whole, atMs: whole, source: v.string() };
const peer = v.object({
  id: v.optional(whole),
  raftId: v.string(),
  voter: v.boolean(),
  leader: v.boolean(),
  hasEntries: v.exactOptional(v.literal(true)),
});

const lists = v.array(
  v.object({ ...reading, states: v.string(), isPartial: v.boolean(), unknownMembers: v.array(v.string()) }),
);

const readings = v.object({
  lists,
  wan: v.exactOptional(lists),
  raft: v.array(v.object({ ...reading, peers: v.array(peer) })),
});

const savedFile = { path: v.string(), takenAtMs: whole };
const logPosition = { term: v.exactOptional(whole), index: whole };
const names = v.array(v.string());

const report = v.object({
  agent: whole,
  task: v.picklist(["save", "check"]),
  isRefused: v.boolean(),
  files: v.array(
    v.object({
      ...savedFile,
      ...logPosition,
      isCurrent: v.boolean(),
      marks: v.array(side),
      servers: v.array(side),
    }),
  ),
  peers: v.array(peer),
  logEnd: v.exactOptional(v.object(logPosition)),
  wasFrozen: v.exactOptional(v.literal(true)),
  alive: v.array(whole),
  listed: v.array(whole),
  unknownMembers: names,
  datacenters: names,
  hasNewKey: v.boolean(),
  isRestored: v.boolean(),
  restoredFrom: v.exactOptional(v.picklist(RESTORE_SOURCES)),
  needsRestart: v.exactOptional(v.boolean()),
  replicas: v.exactOptional(v.array(whole)),
  isAlsoClient: v.exactOptional(v.boolean()),
  isClientPaused: v.exactOptional(v.boolean()),
});

const snapshot = v.object({
  ...savedFile,
  agent: whole,
  dataAtMs: v.exactOptional(whole),
  isClean: v.boolean(),
  index: v.exactOptional(whole),
  hasOtherMark: v.exactOptional(v.boolean()),
});

const sideData = v.object({ state: v.picklist(DATA_STATES), cleanFile: v.exactOptional(snapshot) });

const decision = v.object({
  stays: side,
  file: snapshot,
  cleanFile: v.exactOptional(snapshot),
  spareFiles: v.exactOptional(v.array(snapshot)),
  isSavedAgain: v.exactOptional(v.boolean()),
  isOverwritten: v.boolean(),
  order: v.array(whole),
  cleanIndex: v.object({ a: whole, b: whole }),
  datacenters: names,
  replicas: v.exactOptional(v.array(whole)),
  alsoClients: v.exactOptional(v.array(whole)),
});

const journal = v.object({
  version: v.literal(JOURNAL_VERSION),
  case: runbookCase,
  verified: v.record(steps, whole),
  stepSinceMs: whole,
  said: v.array(
    v.object({
      step: steps,
      what: v.picklist(["done", "kept", "down", "unread"]),
      member: v.exactOptional(whole),
      atMs: whole,
    }),
  ),
  offered: v.array(v.object({ action: v.string(), atMs: whole })),
  failedSinceMs: v.optional(whole),
  leftAtMs: v.optional(whole),
  presentSinceMs: v.optional(whole),
  liftedAtMs: v.optional(whole),
  survivor: v.optional(side),
  wasTakenOver: v.optional(v.boolean()),
  ownLeaders: v.optional(v.array(v.object({ server: whole, leader: whole, atMs: whole }))),
  isWanApart: v.optional(v.boolean()),
  raftIds: v.record(v.string(), v.string()),
  runningNames: v.optional(v.array(v.string())),
  isolation: v.optional(
    v.object({ atMs: whole, rows: v.array(row), isConfirmed: v.optional(v.boolean(), false) }),
  ),
  reports: v.optional(v.array(report)),
  decision: v.optional(decision),
  data: v.optional(v.object({ a: sideData, b: sideData })),
  alarm: v.string(),
  doubt: v.optional(v.object({ sinceMs: whole, reason: v.string() })),
  resumedAtMs: whole,
  oldFiles: v.optional(v.record(v.string(), whole)),
  access: v.optional(access),
  apiProblems: v.optional(v.record(v.string(), v.string())),
  isApiUnreached: v.optional(v.boolean()),
  readBy: v.optional(v.object({ gossip: text, api: text })),
  readings: v.optional(readings),
  log: v.array(
    v.object({
      atMs: whole,
      text: v.string(),
      reopenedFor: text,
      isNewRunbook: v.exactOptional(v.literal(true)),
    }),
  ),
});

/**
 * `expect` and `origin` only help to find the sides, and only the editor has practice runbooks. `givenRules` must not be
 * read: a journal may come from anywhere, and these are scripts that the user runs as root.
 */
type Unneeded = "expect" | "origin" | "isPractice" | "givenRules";

type Whole<Read> = WithAllFields<Read, StoredJournal, Unneeded>;

/**
 * Reads a runbook's journal from disk, and checks all of it before anything is used.
 * The error says what is wrong and where in the journal, but never quotes the text itself.
 */
export function parseJournal(text: string): Result<Journal, string> {
  const parsed = parseJson(text);
  if (!parsed.ok) return fail("it isn't JSON, or it is incomplete");
  const json = parsed.value;
  const newer = newerFormat(field(asRecord(json), "version"), JOURNAL_VERSION);
  if (newer !== undefined) return fail(newer);
  const found = v.safeParse(journal, json);
  if (found.success)
    return checkReferences(fromStoredJournal(found.output satisfies Whole<typeof found.output>));
  const [issue] = found.issues;
  return fail(`${v.getDotPath(issue) ?? "the whole"}: ${issue.message.replace(/ but received.*/s, "")}`);
}

function checkReferences(read: Journal): Result<Journal, string> {
  const { decision: made, case: opened, verified } = read;
  if (opened.federated?.some(({ id }, at) => id !== opened.members.length + at))
    return fail("case.federated: its ids must follow those of the members");
  if (made === undefined)
    return isShortCure(opened) && opened.stray === undefined && verified.survivor !== undefined
      ? fail("decision: it is missing, although its step is done")
      : ok(read);
  const isOfLeavingSide = (id: number): boolean => opened.members[id]?.side === otherSide(made.stays);
  const files = [made.file, made.cleanFile ?? [], made.spareFiles ?? []].flat();
  return [...files.map(({ agent }) => agent), ...made.order].every(isOfLeavingSide)
    ? ok(read)
    : fail("decision: it names a server that isn't on the side that leaves");
}
