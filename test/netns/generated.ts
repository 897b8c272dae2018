/** Generates rules and commands from what agents print, puts them on the hosts of a lab and runs them unchanged. */
import { setTimeout as pause } from "node:timers/promises";
import { textOf } from "../../engine/base/message.ts";
import { firewallFormatOf } from "../../engine/remediate/firewall/formats/index.ts";
import type { FirewallFormatId } from "../../engine/remediate/firewall/format.ts";
import { joinEvidence } from "../../engine/diagnose/evidence/evidence.ts";
import { readPaste } from "../../engine/diagnose/input/paste.ts";
import { rosterOfEvidence, type Roster } from "../../engine/remediate/firewall/roster.ts";
import { buildPolicy, CAREFUL } from "../../engine/remediate/firewall/buildPolicy.ts";
import { clusterSides, splitMembers } from "../../engine/diagnose/census/sides.ts";
import { reportedLists } from "../../engine/remediate/forceLeave/agentLists.ts";
import {
  LEAVE_DEFAULTS,
  planForceLeave,
  type LeavePlan,
  type LeaveSet,
} from "../../engine/remediate/forceLeave/leavePlan.ts";
import { forceLeaveScript } from "../../engine/remediate/forceLeave/forceLeaveScript.ts";
import type { Outcome } from "./lab.ts";
import type { SerfLab } from "./serfLab.ts";

const SIDES = clusterSides(["dc1"], ["dc2"]);

/** What `serf members` shows on these hosts, as one roster and as single lists. */
async function seenBy(
  pools: SerfLab,
  hosts: readonly string[],
): Promise<NonNullable<ReturnType<typeof rosterOfEvidence>>> {
  const texts = await Promise.all(
    hosts.map(async (host) => (await pools.serf(host, "members", "-format=json")).stdout),
  );
  const evidence = joinEvidence(texts.map((text, at) => readPaste(text, hosts[at] ?? "").evidence));
  const found = rosterOfEvidence(evidence, hosts[0] ?? "");
  if (found === undefined) throw new Error(`no list in: ${texts.join("\n")}`);
  return found;
}

export async function fleetSeenBy(pools: SerfLab, ...hosts: string[]): Promise<Roster> {
  return (await seenBy(pools, hosts)).roster;
}

/**
 * Generates the rule set of dc1 against dc2 from the lists of `tellers`, and copies it to every host. Members in
 * `forgotten` are left out.
 */
export async function writeRules(
  pools: SerfLab,
  hosts: readonly string[],
  firewallFormat: FirewallFormatId,
  forgotten: readonly string[] = [],
  reporters: readonly string[] = hosts.slice(0, 1),
): Promise<void> {
  const seen = await fleetSeenBy(pools, ...reporters);
  const roster = { ...seen, members: seen.members.filter(({ name }) => !forgotten.includes(name)) };
  const policy = buildPolicy(roster, SIDES, CAREFUL);
  if (!policy.ok) throw new Error(textOf(policy.error.message));
  const files = firewallFormatOf(firewallFormat)?.render(policy.value) ?? [];
  for (const host of hosts) for (const { name, text } of files) pools.lab.write(host, name, text);
}

/** Runs `sh rules.sh TASK …` on each of the hosts. */
export function rules(
  { lab }: SerfLab,
  hosts: readonly string[],
  task: string,
  args: readonly string[] = [],
  env: Readonly<Record<string, string>> = {},
): Promise<Outcome[]> {
  return Promise.all(
    hosts.map((host) => lab.exec(host, "sh", [`${lab.folder}/${host}/rules.sh`, task, ...args], env)),
  );
}

/** The force-leave plan from the lists of one host or several. */
export async function leavePlan(pools: SerfLab, ...hosts: string[]): Promise<LeavePlan> {
  const { roster, lists } = await seenBy(pools, hosts);
  const split = splitMembers(roster.members, SIDES);
  const names = { a: "dc1", b: "dc2" };
  return planForceLeave(roster, split, names, { ...LEAVE_DEFAULTS, lists: reportedLists(lists, split) });
}

/** Runs the scripts of a plan at the same time, each on the named agent of its side. */
export function runLeave(
  { lab }: SerfLab,
  plan: Omit<LeavePlan, "sets"> & { readonly sets: readonly LeaveSet[] },
  on: { readonly a: string; readonly b: string },
  env: Readonly<Record<string, string>> = {},
): Promise<Outcome[]> {
  return Promise.all(
    plan.sets.map((set) => {
      const script = lab.write(on[set.on], "leave.sh", forceLeaveScript(plan, set, "serf"));
      return lab.exec(on[set.on], "sh", [script], env);
    }),
  );
}

/** Error output of the commands that failed; empty if none did. */
export function complaints(outcomes: readonly Outcome[]): string[] {
  return outcomes.filter(({ code }) => code !== 0).map(({ code, stderr }) => stderr || `exit code ${code}`);
}

/** Raft may delete a snapshot while it is copied. The runbook then asks for another copy, which a new second names. */
export async function withSecondCopy(run: () => Promise<Outcome>): Promise<Outcome> {
  const first = await run();
  if (!/^cp: .*raft\/snapshots\/.*No such file/.test(first.stderr)) return first;
  await pause(1_000);
  return run();
}
