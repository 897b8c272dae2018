/** What `unmix next` and `unmix status` read: lists of live agents, or files with pasted output. */
import { t } from "../../../base/message.ts";
import { reasonOf } from "../../../io/files/fileReason.ts";
import { existsSync } from "node:fs";
import { stat } from "node:fs/promises";
import path from "node:path";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { Evidence } from "../../../diagnose/evidence/evidence.ts";
import { readPaste } from "../../../diagnose/input/paste.ts";
import { missingRanges } from "../../../observe/client/admission.ts";
import { namesText } from "../../../remediate/firewall/refusal.ts";
import { agentsToRead } from "../../../remediate/runbook/checks.ts";
import { hasTrueTime, withFile, type Journal } from "../../../remediate/runbook/journal.ts";
import {
  combined,
  NOTHING_SEEN,
  observeEvidence,
  type Observation,
} from "../../../remediate/runbook/observation.ts";
import { isApiAsked, readLive, type LiveOptions } from "./liveLists.ts";
import { readWhole } from "../../input/rosterSource.ts";
import { warn } from "../../terminal.ts";

export interface ReadOptions extends LiveOptions {
  /** Files, `AGENT=FILE`, `-`, or HOST:PORT of a live member. */
  readonly from: readonly string[];
}

const WHAT_COUNTS =
  "a runbook needs the complete output of one agent's members command, pasted only once, and that agent's name: AGENT=FILE";

const WHAT_COUNTS_IN_RINGS =
  "this runbook needs the whole page /memberlist, or Alertmanager's /api/v2/status";

const UNDATED =
  "may be older than it looks, because this computer's clock was set back. Save the agent's output again, or give it as AGENT=-";

export function nothingRead(nowMs: number): Observation {
  return { atMs: nowMs, lists: [], raft: [], newcomers: [], returns: [] };
}

/** Reads all sources into one observation; each list keeps the time at which it was read. */
export async function readSources(
  journal: Journal,
  options: ReadOptions,
): Promise<Result<Observation, string>> {
  const parts: Observation[] = [];
  const addresses: string[] = [];
  for (const from of options.from) {
    const pasted = readFrom(journal, from);
    if (pasted === undefined) {
      addresses.push(from);
      continue;
    }
    const part = await pasted;
    if (!part.ok) return part;
    parts.push(part.value);
  }
  if (parts.length === 0 && addresses.length > 0 && journal.case.poolKind !== "ring")
    noteUnasked(journal, options.cidr);
  const live = await readLive(journal, addresses, options);
  if (!live.ok) return live;
  return ok(combined([...parts, ...live.value], Date.now()));
}

/** Notes which files were there when the clock had been set back. */
export async function noteFiles(journal: Journal, from: readonly string[]): Promise<Journal> {
  let noted = journal;
  for (const word of from) {
    const file = existsSync(word) ? word : word.slice(word.indexOf("=") + 1);
    if (existsSync(file)) noted = withFile(noted, path.resolve(file), await changedMs(file));
  }
  return noted;
}

/** ms since 1970. */
async function changedMs(file: string): Promise<number> {
  return Math.floor((await stat(file)).mtimeMs);
}

/** Whether there is any source to read. */
export function isAnythingRead(options: ReadOptions): boolean {
  return options.from.length > 0 || isApiAsked(options);
}

/** Whether a gossip address is among the sources. */
export function hasAddress({ from }: ReadOptions): boolean {
  return from.some((word) => !isPasted(word));
}

function isPasted(from: string): boolean {
  return from === "-" || existsSync(from) || from.indexOf("=") > 0;
}

/** Reads pasted output; undefined if `from` is neither a file nor `AGENT=FILE`. */
function readFrom(journal: Journal, from: string): Promise<Result<Observation, string>> | undefined {
  if (from === "-" || existsSync(from)) return readPasted(journal, from, "");
  const at = from.indexOf("=");
  return at > 0 ? readOf(journal, from.slice(0, at), from.slice(at + 1)) : undefined;
}

/** Reads a list that belongs to `agent`. An unknown name is an error, because its list would be ignored without a word. */
async function readOf(journal: Journal, agent: string, file: string): Promise<Result<Observation, string>> {
  const { members } = journal.case;
  const known = members.filter(({ name }) => name === agent).length;
  if (known === 1) return readPasted(journal, file, agent);
  if (known > 1)
    return fail(
      `several members of this runbook are named "${agent}", so it is unclear whose list this is. Read that agent live`,
    );
  return fail(
    t`no member of this runbook is named "${agent}"; write AGENT=FILE with one of ${namesText(members, 20)}`,
  );
}

/** A file counts as old as its last change, so that reading it twice proves nothing new. */
async function readPasted(
  journal: Journal,
  file: string,
  reporter: string,
): Promise<Result<Observation, string>> {
  try {
    const text = await readWhole(file);
    const atMs = file === "-" ? Date.now() : await changedMs(file);
    const name = file === "-" ? "standard input" : file;
    const { evidence } = readPaste(text, name);
    if (file !== "-" && !hasTrueTime(journal, path.resolve(file), atMs, Date.now())) {
      warn(`note: ${name} ${UNDATED}`);
      return ok(NOTHING_SEEN);
    }
    for (const line of unreadLines(evidence)) warn(`note: ${line}`);
    const seen = observeEvidence([{ evidence, reporter }], journal.case, atMs);
    if (seen.lists.length + seen.raft.length + (seen.rings?.length ?? 0) === 0)
      warn(
        `note: ${name} was not used: ${journal.case.poolKind === "ring" ? WHAT_COUNTS_IN_RINGS : WHAT_COUNTS}`,
      );
    return ok(seen);
  } catch (error) {
    return fail(`cannot read ${file}: ${reasonOf(error)}`);
  }
}

/** The first rows that were not understood. Without a word, people would take who is missing for gone. */
function unreadLines({ lists, raft }: Evidence): string[] {
  return [...lists, ...raft]
    .flatMap(({ coverage }) => coverage.unread)
    .slice(0, 3)
    .map(
      ({ from, line, text }) =>
        `${from}, line ${line}: Lanekeeper can't read this line, so the list doesn't prove that any member is gone: ${text}`,
    );
}

/** Warns of members outside the ranges: a step waits for every agent's list, and would never get theirs. */
function noteUnasked(journal: Journal, cidr: readonly string[]): void {
  const missing = missingRanges(
    agentsToRead(journal).map(({ ip }) => ip),
    cidr,
  );
  if (missing.length > 0)
    warn(
      `note: members outside of --cidr are not asked. To read all of them, add --cidr ${[...cidr, ...missing].join(",")}`,
    );
}
