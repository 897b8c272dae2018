/**
 * `lanekeeper unmix plan`: starts a runbook in a folder, with its journal, document and firewall rules. Runs
 * nothing. Exit codes: 0 written, 1 refused, 2 wrong use.
 */
import { t } from "../../../base/message.ts";
import { createRunbook, hasRunbook } from "../../../io/files/runbookFolder.ts";
import { hasSharedRaft } from "../../../remediate/runbook/state/case.ts";
import { RunbookDriver } from "../../../remediate/runbook/driver.ts";
import { addToLog, openJournal, withOffer, type Journal } from "../../../remediate/runbook/state/journal.ts";
import { isOnOneLoopbackAddress } from "../../../remediate/runbook/commands/practiceCommands.ts";
import { ruleSetOf, type CaseRuleSet } from "../../../remediate/runbook/commands/ruleSet.ts";
import { kindTitle } from "../../../remediate/runbook/screens/runbookText.ts";
import { actionKey } from "../../../remediate/runbook/state/step.ts";
import { runbookOf } from "../../../remediate/runbook/steps/index.ts";
import { openingText } from "../../../remediate/runbook/screens/stepText.ts";
import { withoutFallbacks } from "../../../service/watch/namedClusters.ts";
import { readCase, sourcesOf, withNamedSource, type CaseSourceOptions } from "../../input/rosterSource.ts";
import { warn } from "../../../io/log.ts";
import { exitWith, terminalOf } from "../../terminal.ts";
import { rememberAccess, typedAccess, withKubeContext } from "./access.ts";
import { FirstApi } from "./firstApi.ts";
import { isPasted } from "./pastedOutput.ts";
import { offerCommands, printScreen } from "./screen.ts";
import { withApiFlags } from "../../input/poolArguments.ts";

export interface PlanOptions extends CaseSourceOptions {
  readonly output: string;
}

export function unmixPlan(options: PlanOptions, nowMs = Date.now()): Promise<number> {
  return withNamedSource(options, (given) => plan(withoutFallbacks(given), nowMs));
}

async function plan(options: PlanOptions, nowMs: number): Promise<number> {
  const { output } = options;
  if (hasRunbook(output))
    return exitWith(
      2,
      `${output} already has a runbook. Lanekeeper never overwrites one; name another folder`,
    );
  const firstApi = new FirstApi();
  const opened = await readCase(options, nowMs, firstApi.readViews);
  if (!opened.ok) return exitWith(opened.error.code, opened.error.text);
  const runbookCase = opened.value;
  const hasRules = runbookOf(runbookCase).steps.some(
    ({ id, actions }) => id === "isolate" && actions !== undefined,
  );
  const ruleSet =
    hasRules && !isOnOneLoopbackAddress(runbookCase) ? ruleSetOf(runbookCase, "gossip") : undefined;
  if (ruleSet?.ok === false) return exitWith(1, ruleSet.error);
  const shortcoming = ruleSet?.value.format.shortcoming?.(ruleSet.value.policy);
  if (shortcoming !== undefined) warn(`note: ${shortcoming}`);
  // Where Raft may be shared, the rules are written by their step, after Raft was read.
  const rules = hasSharedRaft(runbookCase) ? undefined : ruleSet;

  // Here, `--assign` is about members.
  const { assign: _assign, ...access } = withApiFlags(sourcesOf(options), options);
  const gossip = access.from.filter((from) => !isPasted(from));
  const typed = await typedAccess(gossip, await withKubeContext(access));
  let journal = rememberAccess(
    openJournal(runbookCase, nowMs),
    firstApi.toRemember(runbookCase, typed, options),
  );
  if (rules !== undefined) journal = recordRules(journal, rules.value, nowMs);
  const screen = offerCommands(new RunbookDriver(journal, nowMs));
  const created = createRunbook(output, {
    ...screen,
    files: [...(rules?.value.files ?? []), ...screen.files],
  });
  if (!created.ok) return exitWith(2, created.error);

  // These two runbooks find out by themselves whether Raft has merged, before anything is blocked.
  const isSelfChecking = runbookCase.kind === "pools" || runbookCase.kind === "raft";
  if (runbookCase.certainty !== "certain" && options.kind === undefined && !isSelfChecking)
    warn(
      t`note: this kind of merge (${kindTitle(runbookCase)}) is ${runbookCase.certainty}, not certain; check with \`lanekeeper diagnose\`, or choose one with --kind`,
    );
  for (const warning of rules?.value.policy.warnings ?? []) warn(`note: ${warning}`);
  warn(`wrote ${output}; runbook.md in it records every step`);
  process.stdout.write(openingText(journal, terminalOf(process.stdout)));
  printScreen(output, screen);
  return 0;
}

/**
 * The rules are written at once, so that they can be reviewed. The journal records that they may be applied
 * from now on.
 */
function recordRules(journal: Journal, { policy }: CaseRuleSet, nowMs: number): Journal {
  const text = `Wrote firewall rules ${policy.id}, revision ${policy.revision}. Don't apply them before the step Isolate.`;
  return addToLog(withOffer(journal, actionKey({ kind: "block", ports: "gossip" }), nowMs), nowMs, text);
}
