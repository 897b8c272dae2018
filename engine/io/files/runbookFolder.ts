/** The folder of a runbook: its journal, its document, and the files that people take to their hosts. */
import { mkdir, readFile, rename, writeFile } from "node:fs/promises";
import path from "node:path";
import * as v from "valibot";
import { newerFormat } from "../../base/newerFormat.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { FIREWALL_FORMAT_IDS, type RuleFile } from "../../remediate/firewall/format.ts";
import { reasonOf } from "./fileReason.ts";
import {
  fromStoredJournal,
  toStoredJournal,
  inTime,
  JOURNAL_VERSION,
  STEP_IDS,
  type Journal,
} from "../../remediate/runbook/journal.ts";
import { MEMBER_STATES, POOL_KINDS } from "../../view/view.ts";
import { KIND_LETTERS } from "../../view/publicNames.ts";

export const JOURNAL_FILE = "journal.json";
export const DOCUMENT_FILE = "runbook.md";

export async function readJournal(folder: string): Promise<Result<Journal, string>> {
  const file = path.join(folder, JOURNAL_FILE);
  const text = await readFile(file, "utf8").catch((error: unknown) => error);
  if (typeof text !== "string")
    return fail(`cannot read ${file}: ${reasonOf(text)}; \`lanekeeper unmix plan\` makes such a folder`);
  const journal = parseJournal(text);
  return journal.ok ? ok(inTime(journal.value, Date.now())) : fail(`${file}: ${journal.error}`);
}

/** Writes the journal first and atomically, because it must never forget a command that was shown. */
export async function writeFolder(
  folder: string,
  journal: Journal,
  document: string,
  files: readonly RuleFile[],
): Promise<void> {
  await mkdir(folder, { recursive: true });
  const file = path.join(folder, JOURNAL_FILE);
  await writeFile(`${file}.new`, `${JSON.stringify(toStoredJournal(journal), null, 2)}\n`, { mode: 0o600 });
  await rename(`${file}.new`, file);
  for (const { name, text } of files)
    await writeFile(path.join(folder, name), text, { mode: name.endsWith(".sh") ? 0o755 : 0o644 });
  await writeFile(path.join(folder, DOCUMENT_FILE), document);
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
  system: v.exactOptional(v.string()),
  partition: v.exactOptional(v.string()),
  side: v.picklist(["a", "b", "apart"]),
  alsoAt: v.exactOptional(v.array(v.object({ ip: v.string(), port: whole }))),
});

const runbookCase = v.object({
  // It becomes part of a file's name.
  id: v.pipe(v.string(), v.regex(/^[a-z0-9_]{1,40}$/)),
  kind: v.picklist(Object.values(KIND_LETTERS)),
  certainty: v.picklist(["certain", "likely", "possible"]),
  pool: v.string(),
  poolKind: v.picklist(POOL_KINDS),
  plane: v.picklist(["lan", "wan"]),
  names: v.object({ a: v.string(), b: v.string() }),
  members: v.pipe(
    v.array(member),
    v.check((members) => members.every(({ id }, at) => id === at), "each id must be its member's position"),
  ),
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

const journal = v.object({
  version: v.literal(JOURNAL_VERSION),
  case: runbookCase,
  verified: v.record(steps, whole),
  stepSinceMs: whole,
  said: v.array(
    v.object({
      step: steps,
      what: v.picklist(["done", "kept", "down"]),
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
  raftIds: v.record(v.string(), v.string()),
  runningNames: v.optional(v.array(v.string())),
  isolation: v.optional(
    v.object({ atMs: whole, rows: v.array(row), isConfirmed: v.optional(v.boolean(), false) }),
  ),
  alarm: v.string(),
  resumedAtMs: whole,
  oldFiles: v.optional(v.record(v.string(), whole)),
  readBy: v.optional(v.object({ gossip: v.exactOptional(v.string()), api: v.exactOptional(v.string()) })),
  log: v.array(v.object({ atMs: whole, text: v.string(), reopenedFor: v.exactOptional(v.string()) })),
});

/**
 * Reads a runbook's journal from disk, and checks all of it before anything is used.
 * The error says what is wrong and where in the journal, but never quotes the text itself.
 */
export function parseJournal(text: string): Result<Journal, string> {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return fail("it isn't JSON, or it is incomplete");
  }
  const version: unknown =
    typeof json === "object" && json !== null && "version" in json ? json.version : undefined;
  const newer = newerFormat(version, JOURNAL_VERSION);
  if (newer !== undefined) return fail(newer);
  const found = v.safeParse(journal, json);
  if (found.success) return ok(fromStoredJournal(found.output));
  const [issue] = found.issues;
  return fail(`${v.getDotPath(issue) ?? "the whole"}: ${issue.message.replace(/ but received.*/s, "")}`);
}
