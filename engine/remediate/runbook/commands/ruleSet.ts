/**
 * Generates the firewall rules that separate two merged gossip pools, the sides, using `../../firewall`. They are for a
 * runbook, the guided procedure that undoes the merge. The input, a `RunbookCase`, has the members with their sides, and the
 * firewall format, such as iptables. The result is a rule set: files such as `rules.sh` and `undo.sh`, with a README, which
 * `setReadme` writes.
 *
 * Most runbooks have one rule set, for gossip. The one for a shared Raft later applies a second set that blocks the
 * servers' RPC port too (`rules-rpc.sh`). From then on, `rules.sh` is of that set, for a host that has rebooted.
 */
import {
  code,
  literal,
  pageTitle,
  paragraph,
  section,
  table,
  title,
  type Block,
} from "../../../base/document.ts";
import { toMarkdown } from "../../../base/markdown.ts";
import { utcText } from "../../../base/time.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { joinMessages, msg, t, textOf } from "../../../base/message.ts";
import { hasForceLeave } from "../../../base/products.ts";
import { buildPolicy, CAREFUL } from "../../firewall/buildPolicy.ts";
import { setWarnings, stepsToApply, type FirewallFormat, type RuleFile } from "../../firewall/format.ts";
import { firewallFormatOf } from "../../firewall/formats/index.ts";
import { lineText } from "../../firewall/plainText.ts";
import type { Policy, Side } from "../../firewall/policy.ts";
import { trafficText } from "../../firewall/ports.ts";
import { sideOfMembers, type SidesRule } from "../../../diagnose/census/sides.ts";
import { agentCount } from "../../firewall/roster.ts";
import {
  addressesOf,
  caseRoster,
  federatedServers,
  type CaseMember,
  type RunbookCase,
} from "../state/case.ts";
import { offeredAt, type Journal, type StepId } from "../state/journal.ts";
import { actionKey } from "../state/step.ts";
import { failureWindow, waitText } from "../../waitTimes.ts";

export type BlockedPorts = "gossip" | "gossipAndRpc";

export interface CaseRuleSet {
  readonly policy: Policy;
  readonly format: FirewallFormat;
  /** The rules, the undo script and the bare rules if the format has them, and a README. */
  readonly files: readonly RuleFile[];
}

export function ruleSetOf(runbookCase: RunbookCase, ports: BlockedPorts): Result<CaseRuleSet, string> {
  const format = firewallFormatOf(runbookCase.firewallFormat);
  if (format === undefined) return fail(t`"${runbookCase.firewallFormat}" isn't a known firewall format.`);

  const lines = coveredBy(runbookCase).flatMap((member) =>
    addressesOf(member).map((at) => ({ ...member, ...at })),
  );
  const policy = buildPolicy({ ...caseRoster(runbookCase), members: lines }, caseSides(runbookCase), {
    ...CAREFUL,
    // Block the WAN port too if both sides have servers of the same datacenter name, because those also share a WAN pool.
    ports: {
      wan: runbookCase.kind === "raft" || runbookCase.coversWan === true,
      serverRpc: blocksRpc(runbookCase, ports),
      everything: false,
    },
    hasExactPorts: true,
    // Every runbook checks Raft before it applies rules, except the one for datacenters that were federated by mistake.
    isRaftChecked: runbookCase.kind !== "federation",
    written: t`for the unmix runbook ${runbookCase.id}, opened ${utcText(runbookCase.openedAtMs)}`,
  });
  if (!policy.ok) return fail(t`${policy.error.message} ${policy.error.advice}`);

  const { kind, givenRules } = runbookCase;
  // If the user generated rules before opening the runbook, keep those files.
  if (kind === "pools" && givenRules !== undefined)
    return ok({ policy: policy.value, format, files: givenRules });

  const readme = {
    name: "README.md",
    languageId: "markdown",
    text: setReadme(policy.value, format),
  } as const;
  return ok({ policy: policy.value, format, files: [...format.render(policy.value), readme] });
}

/** The names that say which set a file is of, once there are two. `rules.sh` is always of the set that is to be in force. */
const SUFFIXES: Readonly<Record<BlockedPorts, string>> = { gossip: "-gossip", gossipAndRpc: "-rpc" };

/** Such as `rules-rpc.sh`. One undo.sh removes either set. */
export function ruleFileName(name: string, ports: BlockedPorts): string {
  return name === "undo.sh" ? name : name.replace(/(?=\.\w+$)/, SUFFIXES[ports]);
}

export function withSetNames(files: readonly RuleFile[], ports: BlockedPorts): RuleFile[] {
  return files.map((file) => ({
    ...file,
    name: ruleFileName(file.name, ports),
    text: file.text.replaceAll("sh rules.sh ", `sh ${ruleFileName("rules.sh", ports)} `),
  }));
}

/** The script that a step applies. The second set has its own, so that an old copy of `rules.sh` can't pass for it. */
export function scriptOfStep(step: StepId | undefined): string {
  return step === "cutRpc" ? ruleFileName("rules.sh", "gossipAndRpc") : "rules.sh";
}

/** Goes back from the second set to the first. */
export const REOPEN_RPC = `sh ${ruleFileName("rules.sh", "gossip")} apply --open-ports --confirm-within 0`;

/** Whether the second set may be in force: it was shown, and the rules weren't lifted since. */
export function isRpcBlocked(journal: Journal): boolean {
  const blockedAtMs = offeredAt(journal, actionKey({ kind: "block", ports: "gossipAndRpc" }));
  if (blockedAtMs === undefined) return false;
  const liftedAtMs = offeredAt(journal, actionKey({ kind: "lift" })) ?? -Infinity;
  const wereKept = journal.said.some(
    ({ step, what, atMs }) => step === "lift" && what === "kept" && atMs >= liftedAtMs,
  );
  return blockedAtMs > liftedAtMs || wereKept;
}

/**
 * Whether the rules block the servers' RPC port. Even the first rule set blocks it if the port connects two separate Rafts:
 * - in a federation, or with other datacenters, because they forward requests over it;
 * - if each Raft lists the other's servers (`hasForeignPeers`), because a leader keeps calling every server that it lists.
 */
export function blocksRpc(runbookCase: RunbookCase, ports: BlockedPorts): boolean {
  const { kind, hasForeignPeers = false } = runbookCase;
  const isFederated = kind === "federation" || federatedServers(runbookCase).length > 0;
  return ports === "gossipAndRpc" || isFederated || hasForeignPeers;
}

function coveredBy(runbookCase: RunbookCase): CaseMember[] {
  return [...runbookCase.members, ...federatedServers(runbookCase)];
}

/** Defines the sides by member ids, so that members aren't reassigned by datacenter or IP range. */
function caseSides(runbookCase: RunbookCase): SidesRule {
  const { names } = runbookCase;
  const on = (side: CaseMember["side"]): number[] =>
    coveredBy(runbookCase)
      .filter((member) => member.side === side)
      .map(({ id }) => id);
  return { a: sideOfMembers(names.a, on("a")), b: sideOfMembers(names.b, on("b")), apart: on("apart") };
}

/** The README that is saved with a rule set. */
export function setReadme(policy: Policy, format: FirewallFormat): string {
  const { a, b, id, revision, pool } = policy;
  const formatTitle = format.isTested ? format.title : msg`${format.title}, **not tested**`;
  const summary = msg`Keeps **${a.name}** (side A) and **${b.name}** (side B) of the pool ${pool} from gossiping with each other. Firewall format: ${formatTitle}. Revision ${code(revision)}.`;
  const statements = policy.statements.map(({ number, on, family, from, traffic, reason }) => [
    number,
    literal(policy[on].name),
    t`IPv${family} ${trafficText(traffic)} from ${from.length}{# range|# ranges}`,
    literal(textOf(reason)),
  ]);

  return toMarkdown([
    pageTitle(t`Rule set \`${id}\``),
    paragraph(literal(summary)),
    steps(policy, format),
    table(["#", t`on the hosts of`, t`incoming packets that are dropped`, t`why`], statements),
    section(
      title(t`Know before you apply`),
      setWarnings(policy, format).map((each) => literal(textOf(each))),
    ),
    title(t`How to know that the pools are isolated`),
    paragraph(
      literal(
        !hasForceLeave(policy.kind)
          ? msg`The pools are isolated when **no** member on either side lists a member of the other side any more. A ping from your machine or a firewall tool's exit code doesn't prove it.`
          : msg`The pools are isolated when **every** agent on both sides shows **every** member of the other side as \`failed\`. A ping from your machine or a firewall tool's exit code doesn't prove it.`,
      ),
      literal(failureText(policy)),
      t`If a member of the other side stays \`alive\` or comes back, the rules don't isolate the pools. If a member becomes \`failed\` on its own side, the rules block too much: undo them at once.`,
    ),
    sideTable(a),
    sideTable(b),
  ]);
}

/** Says how long each side takes to show the other as failed. The larger side is faster, so force-leaves begin there. */
function failureText({ a, b, kind, plane }: Policy): string {
  const sideA = { name: a.name, count: agentCount(a.members) };
  const sideB = { name: b.name, count: agentCount(b.members) };
  const [more, fewer] = sideB.count > sideA.count ? [sideB, sideA] : [sideA, sideB];
  const within = (own: number, others: number): string => waitText(failureWindow(own, others, plane).toMs);
  const next = hasForceLeave(kind) ? t`Begin a force-leave on ${more.name}.` : "";
  if (more.count === fewer.count) return t`That takes up to ${within(more.count, fewer.count)}.`;
  const times = t`That takes up to ${within(more.count, fewer.count)} on ${more.name}, and up to ${within(fewer.count, more.count)} on ${fewer.name}: the fewer agents a side has, the longer they need to find all others.`;
  return textOf(joinMessages([times, next]));
}

function steps(policy: Policy, format: FirewallFormat): Block[] {
  const numbered = paragraph(...stepsToApply(policy, format).map((step, index) => `${index + 1}. ${step}`));
  if (!format.isScript) return [numbered];
  return [
    numbered,
    paragraph(
      t`The \`.txt\` file beside the script has the bare rules that it loads, for a quick review. \`sh undo.sh\` removes them without the script.`,
    ),
    paragraph(
      t`With most tools, the rules are gone after a reboot (the header says which). Apply them again before the agent starts.`,
    ),
  ];
}

function sideTable({ key, name, members }: Side): Block[] {
  const body = members.map((member) => [
    literal(lineText(member.name, 60)),
    member.ip === "" ? t`unknown` : member.ip,
    member.port,
    member.state,
  ]);
  return [
    title(literal(t`Side ${key.toUpperCase()}: ${name}`)),
    table([t`member`, t`address`, t`port`, t`state`], body),
  ];
}
