/** The step that applies the firewall rules, and the problems that show that they block too little or too much. */
import { joinMessages, msg, type Message } from "../../../base/message.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { takesPart } from "../../../view/members/memberStates.ts";
import { otherSide, type RunbookCase } from "../state/case.ts";
import {
  lackingRulesText,
  otherSideSightings,
  memberNames,
  ownSideSightings,
  sightingText,
} from "../readings/listChecks.ts";
import { hasStatement, offeredAt, type Journal } from "../state/journal.ts";
import { scriptOfStep } from "../commands/ruleSet.ts";
import {
  actionKey,
  type Action,
  type StepCheck,
  type RunbookContext,
  type Relapse,
  type RunbookStep,
} from "../state/step.ts";
import { hasRuleScripts, rulesGoneText, undoRulesText } from "./productText.ts";
import { allFailed, neverFailed } from "./waitFailed.ts";
import { isolationOutage } from "./outages.ts";

const BLOCK_GOSSIP: Action = { kind: "block", ports: "gossip" };

export function isolate(runbookCase: RunbookCase): RunbookStep {
  return {
    id: "isolate",
    title: msg`Isolate`,
    instruction: msg`Apply the firewall rules for both sides.`,
    outage: isolationOutage,
    why: msg`While the two sides can exchange packets, a member that you force-leave comes back at once. The rules drop incoming packets, on both sides. Don't drop outgoing packets instead: older agents whose sends are refused never suspect any member.`,
    doneWhen: msg`you confirm that the rules are in place for good on both sides, and no verification between the members found an open pair.`,
    otherwise: msg`The verification names the open pairs. Possible causes: a missing host, a rule behind an accept rule, rules for UDP or TCP only, IPv6, NAT, or rules on one side only.`,
    goBack: msg`${undoRulesText(runbookCase)} No member was force-left yet, so the pools merge again within 31 s.`,
    actions: () => [BLOCK_GOSSIP],
    check: (context) => {
      const check = isolationCheck(context.journal, actionKey(BLOCK_GOSSIP), "isolate");
      const isSeen = !check.isDone && context.journal.isolation === undefined;
      return { ...check, progress: (isSeen ? blockSeen(context) : undefined) ?? check.progress };
    },
  };
}

/**
 * What the lists show of the rules so far. One side's lists prove no block, since the other side may be down. Nor can the
 * lists replace the confirmation, because a timer may still undo the rules.
 */
function blockSeen(context: RunbookContext): Message | undefined {
  const { isDone, bySide = [] } = allFailed(context);
  if (isDone && bySide.length === 2) return msg`the block has worked: each side lists the other as failed`;

  const { side } = bySide.find(({ good, of }) => good === of) ?? {};
  const { names } = context.journal.case;
  return side && msg`${names[side]} lists ${names[otherSide(side)]} as failed`;
}

function confirmRulesText(runbookCase: RunbookCase, step: "isolate" | "cutRpc"): Message {
  const script = scriptOfStep(step);
  return hasRuleScripts(runbookCase)
    ? msg`Confirm that \`sh ${script} verify\` passed on every host. Pings don't show whether TCP is blocked, or whether only one side drops packets.`
    : msg`Confirm that the rules are in place for both sides. Pings don't show whether TCP is blocked, or whether only one side drops packets.`;
}

/**
 * Pings can only disprove isolation: they are UDP and need both directions, so rules for UDP only, or on one
 * side only, block them too. So a person has to confirm that the rules are in place everywhere.
 */
export function isolationCheck(journal: Journal, rulesKey: string, step: "isolate" | "cutRpc"): StepCheck {
  const rulesAtMs = offeredAt(journal, rulesKey);
  const { isolation } = journal;
  const confirm = confirmRulesText(journal.case, step);
  const rows = isolation !== undefined && isolation.atMs > journal.stepSinceMs ? isolation.rows : [];
  const count = (verdict: string): number => rows.filter((row) => row.verdict === verdict).length;
  const isConfirmed = hasStatement(journal, step) && count("open") === 0;
  const isDone = rulesAtMs !== undefined && isConfirmed;
  const isVoid = rows.length > 0 && isolation?.isConfirmed !== true;
  const needsConfirming = rulesAtMs !== undefined && !isConfirmed;

  const pairs = msg`${count("blocked")} of ${rows.length} pairs are blocked, ${count("open")} open, ${count("unknown")} unknown`;
  const pinged = isVoid ? msg`${pairs} (doesn't count: a rollback timer may have run)` : pairs;
  const stated = isConfirmed ? msg`you confirmed it for every host` : msg`not verified yet`;
  const progress = rows.length > 0 ? pinged : stated;
  if (isDone) return { isDone, progress, missing: [] };

  const missing: Message[] = [];
  if (rulesAtMs === undefined) missing.push(msg`The commands of this step were not shown yet.`);
  if (isVoid) missing.push(msg`Run \`confirm\` on every host, then verify the isolation.`);
  if (needsConfirming) missing.push(confirm);
  for (const { helper, target } of rows.filter(({ verdict }) => verdict === "open").slice(0, 10))
    missing.push(msg`Open: ${nameOf(journal, helper)} and ${nameOf(journal, target)}.`);
  return { isDone, progress, missing, ...(needsConfirming && { confirm }) };
}

function nameOf({ case: { members } }: Journal, id: number): Message {
  const member = members[id];
  return member === undefined ? "?" : memberNames([member]);
}

/**
 * Problems that show after the sides were isolated. Members of side `stopped` may fail, since it is down on
 * purpose.
 */
export function isolationRelapse(context: RunbookContext, stopped?: SideKey): Relapse | undefined {
  const { journal } = context;
  const { verified } = journal;
  if (verified.isolate === undefined) return undefined;

  const lost = ownSideSightings(context, verified.isolate, (state) => state === "failed").filter(
    ({ member }) => member.state === "alive" && member.side !== stopped,
  );
  if (lost.length > 0) {
    // One host without rules passes on the other side's gossip, in which all members of this side have failed.
    const isStillHeard = otherSideSightings(context, verified.isolate, takesPart).length > 0;
    const failed = msg`Some of your own members failed: ${joinMessages(sightingText(lost))} If they are down, start them, or record them as stopped.`;
    const reason = isStillHeard
      ? msg`${lackingRulesText(context, verified.isolate)} The sides still hear each other, which spreads false failures. ${failed} Only if they run and every host has the rules, those block too much: then undo them at once.`
      : msg`${failed} Only if they run, the rules block too much: then undo them at once.`;
    return { backTo: undefined, reason };
  }

  const hole = openPair(context) ?? neverFailed(context);
  if (hole !== undefined) return { backTo: "isolate", reason: hole };

  const sinceMs = journal.liftedAtMs ?? verified.waitFailed;
  if (sinceMs === undefined) return undefined;
  const alive = otherSideSightings(context, sinceMs, takesPart);
  return alive.length === 0
    ? undefined
    : {
        backTo: "isolate",
        reason: joinMessages([
          msg`The pools have merged again: ${joinMessages(sightingText(alive))}`,
          journal.liftedAtMs === undefined
            ? rulesGoneText(journal.case)
            : msg`If the rules were removed, an agent has probably joined through its config or its Serf snapshot.`,
          ...context.seen.returns.slice(0, 3),
        ]),
      };
}

/** A pair that a later verification found open. */
function openPair({ journal }: RunbookContext): Message | undefined {
  const { isolation, verified, liftedAtMs } = journal;
  if (isolation === undefined || isolation.atMs <= (verified.isolate ?? 0) || liftedAtMs !== undefined)
    return undefined;
  const open = isolation.rows.find(({ verdict }) => verdict === "open");
  return open === undefined
    ? undefined
    : msg`The rules don't isolate the sides: ${nameOf(journal, open.helper)} and ${nameOf(journal, open.target)} reach each other.`;
}
