/** The sources that `unmix next` and `unmix status` read, and how their readings get into the journal. */
import { joinMessages, listed, msg, t, textOf } from "../../../base/message.ts";
import { hasRaft } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { readAgents, type AgentReadings } from "../../../io/network/readAgents.ts";
import { isInKubernetes, isLabelRunbook, isShortCure } from "../../../remediate/runbook/state/case.ts";
import { isFileTimeReliable, recordFileTime } from "../../../remediate/runbook/state/clockSetback.ts";
import { RunbookDriver } from "../../../remediate/runbook/driver.ts";
import type { Access, Journal } from "../../../remediate/runbook/state/journal.ts";
import { combineObservations, type Observation } from "../../../remediate/runbook/state/observation.ts";
import type { AttachRequest } from "../../../view/requests/poolProtocol.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import { warn } from "../../../io/log.ts";
import { describeProblem } from "../../../service/advice/problemText.ts";
import { confirmedAccess, poolRequests, typedAccess, withKubeContext, type AccessOptions } from "./access.ts";
import { isPasted, readPastedOutput, type PastedOutput } from "./pastedOutput.ts";
import { parseAssigned, sideSecretsHint, slipIn } from "./sideSecrets.ts";
import { withApiFlags } from "../../input/poolArguments.ts";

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
export async function openSources(journal: Journal, given: SourceOptions): Promise<Result<Sources, string>> {
  const assign = await parseAssigned(given.assign ?? []);
  if (!assign.ok) return assign;
  const options = await withKubeContext(
    { ...withApiFlags(given.from, given), assign: assign.value },
    journal,
  );
  if (!/^\d{1,4}$/.test(options.readFor)) return fail("--read-for needs a number of seconds");

  const gossip = options.from.filter((from) => !isPasted(from));
  const pasted = await readPastedOutput(journal.case, options.from.filter(isPasted));
  if (!pasted.ok) return pasted;
  const requests = await poolRequests(journal, gossip, options);
  if (!requests.ok) return requests;

  const typed = await typedAccess(gossip, options);
  const slip = slipIn(journal.case, typed, confirmedAccess(journal), requests.value);
  if (slip !== undefined) return fail(slip);

  if (given.kube !== undefined)
    warn(
      isLabelRunbook(journal.case)
        ? t`note: --kube shows the runbook no settings, ring instances or Kafka partitions. Check those yourself before you confirm a step.`
        : t`note: --kube reads only agents whose pod serves their API, and can't test firewall rules with pings.`,
    );

  return ok({
    pasted: pasted.value,
    // The short cure needs no access: its servers report through a script.
    requests: isShortCure(journal.case) ? [] : requests.value,
    typed,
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

/** Gives the runbook all that was read. `notes` say which files it couldn't use. */
export function applyReadings(
  stored: Journal,
  { pasted, requests }: Sources,
  live: AgentReadings,
): { readonly driver: RunbookDriver; readonly notes: readonly string[] } {
  const nowMs = Date.now();
  const timed = pasted.reduce(
    (journal, { file, atMs }) => (file === undefined ? journal : recordFileTime(journal, file, atMs)),
    stored,
  );
  const driver = new RunbookDriver(timed, nowMs);

  const notes = pasted.flatMap((output) => {
    const { file, name, atMs } = output;
    if (file !== undefined && !isFileTimeReliable(stored, file, atMs, nowMs)) return [`${name} ${UNDATED}`];
    const used = driver.paste(output);
    return used.ok ? used.value : [`${name} was not used: ${used.error}`];
  });

  driver.remember(
    live.readings,
    requests.map(({ poolId }) => poolId),
  );
  driver.advance();
  return { driver, notes };
}

const UNDATED =
  "may be older than it looks, because this computer's clock was set back. Save the agent's output again, or give it as AGENT=-";

const UNREACHED: ReadonlySet<PoolProblem["kind"]> = new Set(["noListener", "unreachable", "timeout"]);

/** Records how the APIs have answered. `before` is the journal without the options that were typed now. */
export function withApiProblems(
  journal: Journal,
  before: Journal,
  { problems, readings }: AgentReadings,
): Journal {
  const { http = [] } = journal.access ?? {};
  if (![...problems, ...readings].some(({ source }) => http.includes(source))) return journal;

  const failed = problems.filter(({ source }) => http.includes(source));
  const wasReached = before.access?.http !== undefined && before.isApiUnreached !== true;
  const isReached = failed.filter(({ problem }) => UNREACHED.has(problem.kind)).length < http.length;
  return {
    ...journal,
    apiProblems: Object.fromEntries(failed.map(({ source, problem }) => [source, problem.kind])),
    isApiUnreached: !wasReached && !isReached,
  };
}

/** Leaves out the problems of APIs that the screen before had too, unless the user has tried other options. */
export function withoutKnownProblems(
  answers: AgentReadings,
  { apiProblems = {} }: Journal,
  { typed }: Sources,
): AgentReadings {
  if (Object.keys(typed).length > 0) return answers;
  return {
    ...answers,
    problems: answers.problems.filter(({ source, problem }) => apiProblems[source] !== problem.kind),
  };
}

/** One note for each kind of problem and its advice, since all servers often have the same one. */
export function warnOfProblems(
  { case: runbookCase, access }: Journal,
  { problems }: AgentReadings,
  notes: readonly string[] = [],
): void {
  for (const note of notes) warn(`note: ${note}`);

  const way = hasRaft(runbookCase.poolKind) ? "http" : "rpc";
  const assigned =
    access?.assign && msg`Check also the sides that are remembered: --assign ${access.assign.join(" ")}`;
  const hints = {
    forbidden: joinMessages([msg`To give one, ${sideSecretsHint(runbookCase, way)}.`, assigned ?? ""]),
  };
  const groups = Map.groupBy(problems, ({ problem: { kind, cause, advice } }) =>
    cause === "withheld" ? textOf(advice) : kind,
  );
  for (const [first, ...others] of groups.values()) {
    if (first === undefined) continue;
    const { message, advice } = describeProblem(first.problem, isInKubernetes(runbookCase) ? {} : hints);
    const same = others.length === 0 ? "" : msg`The same at ${listed(others.map(({ source }) => source))}.`;
    warn(joinMessages([message, advice, same]));
  }
}
