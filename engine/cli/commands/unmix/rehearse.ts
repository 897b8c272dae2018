/**
 * `lanekeeper unmix rehearse`: follows the runbook on a simulated copy of the pool. Sends nothing.
 * Exit codes: 0 it holds, 1 it would not hold or can't be rehearsed, 2 wrong use.
 */
import { jsonText } from "../../../base/json.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { splitList } from "../../../base/shell.ts";
import type { FirewallFormatId } from "../../../remediate/firewall/format.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import type { MergeKind } from "../../../view/kinds/findingKinds.ts";
import { FleetSession } from "../../../lint/session.ts";
import { rehearseUnmix } from "../../../simulate/rehearse/unmix/rehearseUnmix.ts";
import { unmixRehearsalJson, unmixRehearsalText } from "../../../simulate/rehearse/unmix/report.ts";
import {
  retryLoopsOf,
  ACTS,
  type Act,
  type RetryLoop,
  type WhatIf,
} from "../../../simulate/rehearse/unmix/selection.ts";
import type { RunbookCase } from "../../../remediate/runbook/state/case.ts";
import { ruleSetOf } from "../../../remediate/runbook/commands/ruleSet.ts";
import type { Plane } from "../../../view/pool/poolView.ts";
import { prepareReading } from "../lint/prepareRun.ts";
import { readJournal } from "../../../io/files/runbookFolder.ts";
import { oneCluster, withoutFallbacks } from "../../../service/watch/namedClusters.ts";
import { readCase } from "../../input/rosterSource.ts";
import { warn } from "../../../io/log.ts";
import { exitWith, type CommandProblem } from "../../terminal.ts";

export interface RehearseUnmixOptions {
  readonly from?: string;
  readonly a?: string;
  readonly b?: string;
  readonly assign: readonly string[];
  readonly keyFile?: string;
  readonly label?: string;
  readonly plane?: Plane;
  readonly firewallFormat: FirewallFormatId;
  readonly kind?: MergeKind;
  /** Folders with agent configs. */
  readonly configs: readonly string[];
  /** Names of members. */
  readonly forget: readonly string[];
  readonly returner: readonly string[];
  /** `FROM=TO`, two names. */
  readonly retryJoin: readonly string[];
  readonly onlySide?: SideKey;
  readonly dropOnly?: "tcp" | "udp";
  readonly order?: string;
  readonly seed: string;
  readonly format: "text" | "json";
}

export async function unmixRehearse(
  folder: string | undefined,
  options: RehearseUnmixOptions,
  print: (text: string) => void = (text) => void process.stdout.write(text),
): Promise<number> {
  if (!/^\d{1,9}$/.test(options.seed)) return exitWith(2, "--seed needs a number");
  const opened = await caseOf(folder, options);
  if (!opened.ok) return exitWith(opened.error.code, opened.error.text);

  // A rehearsal's firewall drops all that the policy names, whatever its format.
  const set = ruleSetOf(opened.value, "gossip");
  const shortcoming = set.ok ? set.value.format.shortcoming?.(set.value.policy) : undefined;
  if (shortcoming !== undefined) warn(`note: ${shortcoming}`);

  const whatIf = await whatIfOf(opened.value, options);
  if (!whatIf.ok) return exitWith(2, whatIf.error);
  const rehearsal = rehearseUnmix(opened.value, { seed: Number(options.seed), whatIf: whatIf.value });
  if (!rehearsal.ok) return exitWith(1, rehearsal.error);

  print(
    options.format === "json"
      ? `${jsonText(unmixRehearsalJson(rehearsal.value))}\n`
      : unmixRehearsalText(rehearsal.value),
  );
  return rehearsal.value.holds ? 0 : 1;
}

async function caseOf(
  folder: string | undefined,
  { from, a, b, ...rest }: RehearseUnmixOptions,
): Promise<Result<RunbookCase, CommandProblem>> {
  if (folder !== undefined) {
    const journal = readJournal(folder);
    return journal.ok ? ok(journal.value.case) : fail({ code: 2, text: journal.error });
  }
  if (from === undefined || a === undefined || b === undefined)
    return fail({ code: 2, text: "name a runbook's folder, or --from, --a and --b" });

  const cluster = await oneCluster([from].flat(), rest);
  if (!cluster.ok) return fail({ code: 2, text: cluster.error });
  return readCase(
    { ...withoutFallbacks(cluster.value.options), from: cluster.value.addresses, a, b },
    Date.now(),
  );
}

async function whatIfOf(
  runbookCase: RunbookCase,
  { forget, returner, retryJoin, onlySide, dropOnly, order, configs }: RehearseUnmixOptions,
): Promise<Result<WhatIf, string>> {
  const forgotten = idsOf(runbookCase, forget);
  if (!forgotten.ok) return forgotten;
  const returners = idsOf(runbookCase, returner);
  if (!returners.ok) return returners;
  const typed = parseRetryLoops(runbookCase, retryJoin);
  if (!typed.ok) return typed;
  const written = await findRetryLoops(runbookCase, configs);
  if (!written.ok) return written;
  const acts = order === undefined ? ok(undefined) : actsOf(order);
  if (!acts.ok) return acts;

  return ok({
    forgotten: forgotten.value,
    returners: returners.value,
    retryLoops: [...typed.value, ...written.value],
    onlySide,
    protocols: dropOnly === undefined ? ["tcp", "udp"] : [dropOnly],
    order: acts.value,
  });
}

function idsOf({ members }: RunbookCase, names: readonly string[]): Result<number[], string> {
  const ids: number[] = [];
  for (const name of names) {
    const found = members.filter((member) => member.name === name);
    const [only] = found;
    if (only === undefined || found.length > 1)
      return fail(`${found.length === 0 ? "no member" : "more than one member"} is called "${name}"`);
    ids.push(only.id);
  }
  return ok(ids);
}

function parseRetryLoops(runbookCase: RunbookCase, words: readonly string[]): Result<RetryLoop[], string> {
  const loops: RetryLoop[] = [];
  for (const word of words) {
    const ends = idsOf(runbookCase, word.split("="));
    if (!ends.ok) return ends;
    const [from, to] = ends.value;
    if (from === undefined || to === undefined || ends.value.length > 2)
      return fail(`"${word}" isn't FROM=TO with two names`);
    loops.push({ from, to, place: "" });
  }
  return ok(loops);
}

function actsOf(order: string): Result<Act[], string> {
  const words = splitList(order);
  const acts = words.flatMap((word) => ACTS.find((act) => act === word) ?? []);
  return acts.length === words.length
    ? ok(acts)
    : fail(`--order needs some of these, separated by commas: ${ACTS.join(", ")}`);
}

/** Finds agents in the config files whose join lists name a member of the other side. */
async function findRetryLoops(
  runbookCase: RunbookCase,
  places: readonly string[],
): Promise<Result<readonly RetryLoop[], string>> {
  if (places.length === 0) return ok([]);
  const run = await prepareReading(places);
  if (!run.ok) return run;
  for (const { path, reason } of run.value.workspace.unreadable)
    warn(`note: the join addresses in ${path} are unknown, because it was not read: ${reason}`);
  const session = new FleetSession(run.value.options);
  for (const [path, text] of run.value.workspace.texts) session.open(path, text);
  session.update();
  const { loops, strangers } = retryLoopsOf(session.fleet, runbookCase);
  if (strangers > 0)
    warn(`note: ${strangers} agents in these files aren't members of the pool, by name or address`);
  return ok(loops);
}
