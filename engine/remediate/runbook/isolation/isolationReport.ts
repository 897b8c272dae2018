/**
 * Sums up a verification, the test of the firewall rules between two groups of gossip members, the sides. One member (the
 * helper) pings a member of the other side (the target). Such a pair is `open` if a ping gets through, and `blocked` if none
 * does. The report has a summary, the holes in the rules, and what pings can't prove:
 *
 *     summary  10 of 12 pairs are blocked, 2 open, 0 unknown.
 *     holes    web-7 is not blocked. It applies no rules, and the other side's rules don't have its address. ...
 *
 * This file also judges the rules by the agents' member lists (`judgeLists`), and converts results to and from
 * `IsolationRow`s. That is how the `Journal` stores them: the saved state of a runbook, the guided procedure that separates
 * the sides. The journal's `case` lists the members.
 */
import {
  literal,
  pageTitle,
  paragraph,
  section,
  table,
  title,
  type Document,
} from "../../../base/document.ts";
import { formatAddress } from "../../../base/address.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { t, textOf } from "../../../base/message.ts";
import { takesPart } from "../../../view/members/memberStates.ts";
import { firewallFormatOf } from "../../firewall/formats/index.ts";
import { lineText } from "../../firewall/plainText.ts";
import { namesText } from "../../firewall/refusal.ts";
import { agentCount } from "../../firewall/roster.ts";
import type { RosterMember } from "../../../diagnose/evidence/member.ts";
import type { SideKey, Split } from "../../../diagnose/census/sides.ts";
import { capital } from "../../../view/text/formatting.ts";
import type { Plane } from "../../../view/pool/poolView.ts";
import type { IsolationRow } from "../state/observation.ts";
import type { SidedList } from "../../forceLeave/agentLists.ts";
import {
  isolationFaults,
  forgottenMembers,
  type IsolationFault,
  type ListsSay,
  type SideSays,
} from "./isolationFaults.ts";
import { otherSide, type RunbookCase } from "../state/case.ts";
import { agentsToRead } from "../readings/listChecks.ts";
import type { PairResult } from "./isolation.ts";
import type { Journal } from "../state/journal.ts";
import { failureWindow } from "../../waitTimes.ts";

export interface IsolationReport {
  readonly blocked: number;
  readonly open: number;
  readonly unknown: number;
  /**
   * Whether the test has passed: every pair is blocked, and no agent still lists the other side as running after it
   * should have noticed the block.
   */
  readonly holds: boolean;
  /** One sentence. */
  readonly summary: string;
  /** What the open pairs show to be wrong with the rules; one sentence each. */
  readonly holes: readonly string[];
  /** What a ping can't prove, and which check can. */
  readonly unproven: readonly string[];
  /** The known ways in which rules look right but don't isolate, each judged by these results. */
  readonly faults: readonly IsolationFault[];
}

/** `lists` is the result of `judgeLists`, if the agents' member lists were read. */
export function reportIsolation(results: readonly PairResult[], lists?: ListsSay): IsolationReport {
  const faults = isolationFaults(results, lists);
  const count = (kind: PairResult["verdict"]["kind"]): number =>
    results.filter(({ verdict }) => verdict.kind === kind).length;
  const blocked = count("blocked");
  const open = count("open");
  const unknown = count("unknown");

  const isStillActive = lists?.a === "heard" || lists?.b === "heard";
  const holds = results.length > 0 && blocked === results.length && !isStillActive;
  return {
    blocked,
    open,
    unknown,
    holds,
    summary: t`${blocked} of ${results.length} pairs are blocked, ${open} open, ${unknown} unknown.`,
    holes: open === 0 && isStillActive ? [stillActiveText(faults)] : holesOf(results, faults),
    unproven: unprovenOf(results),
    faults,
  };
}

/** The result, with every pair in a table. */
export function isolationDocument(results: readonly PairResult[], lists?: ListsSay): Document {
  const { summary, holds, holes, unproven, faults } = reportIsolation(results, lists);
  const pairs = results.map(({ round: { helper, target }, verdict }) => {
    const why = verdict.kind === "unknown" ? verdict.reason : "";
    return [lineText(helper.name, 60), lineText(target.name, 60), verdict.kind, textOf(why)].map(literal);
  });

  return [
    pageTitle(holds ? t`Isolation: no pair reaches each other over UDP` : t`Isolation: NOT shown to hold`),
    paragraph(summary),
    section(title(t`What is wrong`), holes),
    section(title(t`What a ping can't show`), unproven),
    title(t`Firewall rules that look right but don't isolate`),
    table(
      [t`rules`, t`here`, t`why`],
      faults.map(({ name, standing, why }) => [literal(name), standing, why]),
    ),
    title(t`Pairs`),
    table([t`helper`, t`target`, t`verdict`, t`why`], pairs),
  ];
}

function stillActiveText(faults: readonly IsolationFault[]): string {
  return t`No ping passes, but members of the other side aren't marked as failed. This is one of: ${possibleNames(faults)}.`;
}

function possibleNames(faults: readonly IsolationFault[]): string {
  return faults
    .filter(({ standing }) => standing === "possible")
    .map(({ name }) => name)
    .join(", ");
}

function holesOf(results: readonly PairResult[], faults: readonly IsolationFault[]): string[] {
  const open = results.filter(({ verdict }) => verdict.kind === "open");
  if (open.length === 0) return [];
  if (open.length === results.filter(({ verdict }) => verdict.kind !== "unknown").length) {
    return [
      t`Nothing is blocked: every pair that answered reaches each other. The rules are not applied, or this is one of: ${possibleNames(faults)}.`,
    ];
  }

  const family = faults.find(({ id, standing }) => id === "ipv4Only" && standing === "shown");
  const forgotten = forgottenMembers(results);
  if (family !== undefined) return [`${capital(family.name)}: ${family.why}`];
  if (forgotten.length > 0)
    return forgotten.map(
      (member) =>
        t`${named(member)} is not blocked. It applies no rules, and the other side's rules don't have its address. It may have joined later.`,
    );
  return open.map(
    ({ round: { helper, target } }) => t`Open both ways: ${named(helper)} and ${named(target)}.`,
  );
}

/**
 * What the user still has to check after blocked pings. A ping is UDP and needs both directions, so it also fails if the
 * rules are on one side only, or for UDP only.
 */
function unprovenOf(results: readonly PairResult[]): string[] {
  const [first] = results.filter(({ verdict }) => verdict.kind === "blocked");
  if (first === undefined) return [];
  const { helper, target } = first.round;
  // The target's address as `nc` takes it: `10.2.0.4 8301`.
  const place =
    target.ip === ""
      ? ""
      : formatAddress(target)
          .replace(/:(\d+)$/, " $1")
          .replace(/[[\]]/g, "");
  return [
    t`That both sides drop, not one alone: run \`sh rules.sh verify\` on every host.`,
    t`That TCP is closed too: on ${named(helper)} run \`nc -z -w 3 ${place}\`; it must fail. So for each pair, or trust the counters of the rules.`,
    t`Anything while a rollback timer runs: confirm first, then verify again.`,
  ];
}

function named({ name }: RosterMember): string {
  return lineText(name, 40);
}

/**
 * The results of a finished verification, in the form that the journal stores. Every member must have been both helper and
 * target, because one forgotten member keeps the pools connected.
 */
export function rowsOf(journal: Journal, results: readonly PairResult[]): Result<IsolationRow[], string> {
  const rows = rowsSoFar(journal, results);
  if (rows.length < results.length)
    return fail(t`a pair that was asked doesn't belong to this runbook; verify with the same sides`);
  const helped = new Set(rows.map(({ helper }) => helper));
  const asked = new Set(rows.map(({ target }) => target));
  const missing = agentsToRead(journal).filter(({ id }) => !helped.has(id) || !asked.has(id));
  return missing.length === 0 ? ok(rows) : fail(t`not all members were asked: ${namesText(missing)}`);
}

/** Rows of a verification that may still be running. Pairs that are not of this runbook are left out. */
export function rowsSoFar(journal: Journal, results: readonly PairResult[]): IsolationRow[] {
  const ids = new Map(journal.case.members.map(({ name, ip, id }) => [`${name}\n${ip}`, id]));
  const idOf = ({ name, ip }: RosterMember): number | undefined => ids.get(`${name}\n${ip}`);
  return results.flatMap(({ round, verdict }): IsolationRow[] => {
    const helper = idOf(round.helper);
    const target = idOf(round.target);
    if (helper === undefined || target === undefined || !isAcross(journal, helper, target)) return [];
    return [
      { helper, target, verdict: verdict.kind, reason: verdict.kind === "unknown" ? verdict.reason : "" },
    ];
  });
}

/** Converts rows back for a report. Rows with a member that the case does not know are left out. */
export function pairsOf({ members }: RunbookCase, rows: readonly IsolationRow[]): PairResult[] {
  return rows.flatMap(({ helper: from, target: to, verdict, reason }): PairResult[] => {
    const helper = members[from];
    const target = members[to];
    if (helper === undefined || target === undefined) return [];
    return [
      {
        round: { helper, target },
        verdict: verdict === "unknown" ? { kind: verdict, reason } : { kind: verdict },
      },
    ];
  });
}

/** Whether the case's firewall rules come as a script, which removes them again unless the user confirms them in time. */
export function hasRollbackTimer({ firewallFormat }: RunbookCase): boolean {
  const found = firewallFormatOf(firewallFormat);
  return found?.isScript === true;
}

function isAcross({ case: { members } }: Journal, helper: number, target: number): boolean {
  const a = members[helper]?.side;
  const b = members[target]?.side;
  return a !== "apart" && b !== "apart" && a !== b;
}

/** The time by which a side's lists should show the other side as failed, if the rules were in place at `blockedAtMs`. */
export function conclusiveFromMs(
  split: Pick<Split, SideKey>,
  side: SideKey,
  plane: Plane,
  blockedAtMs: number,
): number {
  const own = agentCount(split[side]);
  const others = agentCount(split[otherSide(side)]);
  return blockedAtMs + failureWindow(own, others, plane).toMs;
}

/**
 * Judges the rules by member lists, which show holes that pings can't. The result for each side is:
 * - `failed` if all its agents were read since the rules were applied, and none shows the other side as running;
 * - `heard` if an agent still shows it as running, although there was enough time to detect the failure;
 * - otherwise undefined.
 */
export function judgeLists(
  lists: readonly SidedList[],
  split: Pick<Split, SideKey>,
  plane: Plane,
  blockedAtMs: number,
): ListsSay {
  const side = (key: SideKey): SideSays => {
    const conclusiveMs = conclusiveFromMs(split, key, plane, blockedAtMs);
    const own = new Set(split[key].filter(({ state }) => state !== "left").map(({ id }) => id));
    const others = split[otherSide(key)];
    const read = lists.filter(({ agent, atMs }) => own.has(agent) && atMs > blockedAtMs);
    const showsActive = ({ stateOf }: SidedList): boolean => others.some(({ id }) => takesPart(stateOf(id)));
    if (read.some((list) => list.atMs >= conclusiveMs && showsActive(list))) return "heard";

    const answered = new Set(read.map(({ agent }) => agent));
    const isWhole = own.isSubsetOf(answered);
    // A member that ACLs hide may still be active.
    const hides = ({ stateOf }: SidedList): boolean => others.some(({ id }) => stateOf(id) === "unknown");
    return own.size > 0 && isWhole && !read.some((list) => showsActive(list) || hides(list))
      ? "failed"
      : undefined;
  };

  return { a: side("a"), b: side("b") };
}
