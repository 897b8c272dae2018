/** The sources that `unmix next` and `unmix status` read, and how their readings get into the journal. */
import { listed, t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { readAgents, type AgentReadings } from "../../../io/network/readAgents.ts";
import { recordFileTime } from "../../../remediate/runbook/clockSetback.ts";
import { hasStatement, type Access, type Journal } from "../../../remediate/runbook/journal.ts";
import { combineObservations, type Observation } from "../../../remediate/runbook/observation.ts";
import { forgetSources, recallReadings, rememberReadings } from "../../../remediate/runbook/readings.ts";
import { currentStep, observe, reconsider } from "../../../remediate/runbook/runbook.ts";
import type { Context } from "../../../remediate/runbook/step.ts";
import type { AttachRequest } from "../../../view/poolProtocol.ts";
import { problemText, warn } from "../../terminal.ts";
import { poolRequests, typedAccess, type AccessOptions } from "./access.ts";
import { isPasted, readPastedOutput, type PastedOutput } from "./pastedOutput.ts";

export interface SourceOptions extends AccessOptions {
  /** Files, folders, `AGENT=FILE`, `-`, or HOST:PORT of a live member. */
  readonly from: readonly string[];
  /** Longest time to read all live agents once, in seconds. */
  readonly readFor: string;
}

export interface Sources {
  readonly pasted: readonly PastedOutput[];
  /** The typed addresses, and the remembered ones that this user has confirmed. */
  readonly requests: readonly AttachRequest[];
  readonly typed: Access;
  readonly readForMs: number;
}

/** Reads the files, and prepares the requests. Nothing is contacted yet. */
export async function openSources(
  journal: Journal,
  options: SourceOptions,
): Promise<Result<Sources, string>> {
  if (!/^\d{1,4}$/.test(options.readFor)) return fail("--read-for needs a number of seconds");
  const gossip = options.from.filter((from) => !isPasted(from));
  const pasted = await readPastedOutput(journal, options.from.filter(isPasted));
  if (!pasted.ok) return pasted;
  const requests = await poolRequests(journal, gossip, options);
  if (!requests.ok) return requests;
  return ok({
    pasted: pasted.value,
    requests: requests.value,
    typed: await typedAccess(gossip, options),
    readForMs: Number(options.readFor) * 1_000,
  });
}

export function askAgents(journal: Journal, { requests, readForMs }: Sources): Promise<AgentReadings> {
  return readAgents(journal, requests, readForMs);
}

/** What the live agents answered, as one observation; undefined if none was asked. */
export function liveObservation({ requests }: Sources, { readings }: AgentReadings): Observation | undefined {
  if (requests.length === 0) return undefined;
  return combineObservations(
    readings.map(({ seen }) => seen),
    Date.now(),
  );
}

/** Remembers the new readings, and checks the steps against them and the remembered ones. */
export function applyReadings(stored: Journal, { pasted, requests }: Sources, live: AgentReadings): Context {
  const nowMs = Date.now();
  let journal = forgetSources(
    stored,
    requests.map(({ poolId }) => poolId),
  );
  for (const { file } of pasted)
    if (file !== undefined) journal = recordFileTime(journal, file.path, file.changedMs);
  const readings = [...pasted.map(({ seen }) => ({ source: "", seen })), ...live.readings];
  const parts = readings.map(({ seen }) => seen);
  journal = rememberReadings(journal, readings);
  const seen = combineObservations([recallReadings(journal, nowMs), ...parts], nowMs);
  const isAnythingNew = parts.some(
    ({ lists, raft, rings = [] }) => lists.length + raft.length + rings.length > 0,
  );
  if (isAnythingNew) return { journal: observe(journal, seen, nowMs), seen, nowMs };
  // Time alone closes no step, but a confirmation may.
  const step = currentStep(journal);
  const isConfirmed = step !== undefined && hasStatement(journal, step.id);
  return { journal: isConfirmed ? reconsider(journal, seen, nowMs) : journal, seen, nowMs };
}

/** One note for each kind of problem, since all servers often have the same one. */
export function warnOfProblems({ problems }: AgentReadings): void {
  for (const kind of new Set(problems.map(({ problem }) => problem.kind))) {
    const [first, ...others] = problems.filter(({ problem }) => problem.kind === kind);
    if (first === undefined) continue;
    const same = others.length === 0 ? "" : t` The same at ${listed(others.map(({ source }) => source))}.`;
    warn(`${problemText(first.problem)}${same}`);
  }
}
