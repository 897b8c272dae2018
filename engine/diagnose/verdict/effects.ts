/** Says what an agent saw, without guessing why. Findings and "can't tell" use the same words. */
import { formatAddress } from "../../base/address.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import type { FindingKind } from "../../view/findingKinds.ts";
import type { LoggedWarning } from "../evidence/evidence.ts";
import type { Failure } from "../evidence/failure.ts";
import { factsOf } from "../evidence/memberEvents.ts";
import { failuresByCase, type FailureCase } from "./failureCases.ts";
import { quoted, QUOTES_MAX } from "./finding.ts";
import type { Pools } from "./pools.ts";

export interface Effect {
  readonly kind: FindingKind;
  readonly sentence: Message;
  /** The most frequent of its failures. */
  readonly failure: Failure;
}

/** A missing leader stops all writes, so it comes first. The others are in the order of their layers. */
const EFFECTS: readonly (readonly [FailureCase, FindingKind, (targets: Message) => Message])[] = [
  ["noPeers", "noLeader", () => msg`This server held no election, because Raft didn't have it as a voter.`],
  ["noLeader", "noLeader", () => msg`This agent knew no leader.`],
  ["notSent", "cutOffHost", (targets) => msg`This agent's own host didn't let it send to ${targets}.`],
  ["noAnswer", "noAnswer", (targets) => msg`This agent got no answer from ${targets}.`],
  ["refused", "nothingListens", (targets) => msg`This agent's connections to ${targets} were refused.`],
  [
    "cut",
    "connectionCut",
    (targets) => msg`This agent's connections to ${targets} were accepted, and then cut.`,
  ],
  ["notJoined", "joinFailed", () => msg`This agent didn't find its cluster.`],
  ["emptyRing", "ringUnusable", () => msg`This member saw no instances in a ring.`],
  ["tooFewInstances", "ringUnusable", () => msg`This member saw too few healthy instances in a ring.`],
  ["noPath", "noPath", (targets) => msg`This agent knew no live server of ${targets}.`],
];

/** The effects that are known to go on, or all that aren't known to be over. */
export function effectsIn(all: Pools, which: "current" | "open"): Effect[] {
  return EFFECTS.flatMap(([of, kind, says]) => {
    const failures =
      failuresByCase(all)
        .get(of)
        ?.filter(({ isCurrent }) => isCurrent || which === "open") ?? [];
    const [failure] = failures;
    if (failure === undefined) return [];

    const targets = new Set(
      failures.map(({ to: ip, port }) => (port === 0 ? ip : formatAddress({ ip, port }))),
    );
    targets.delete("");
    const sentence = says(targets.size > 0 ? listed([...targets]) : msg`a datacenter or region`);
    return {
      kind: of === "noAnswer" && reachesNoHost(failures, all) ? "cutOffHost" : kind,
      sentence,
      failure,
    };
  });
}

/** Three hosts or more are silent. A list, or a join that worked, would show that others answer. */
function reachesNoHost(failures: readonly Failure[], { evidence: { lists, logs } }: Pools): boolean {
  const hasJoined = logs.some((log) => factsOf(log, "joinSucceeded", "ringJoined").length > 0);
  return new Set(failures.map(({ to }) => to)).size >= 3 && lists.length === 0 && !hasJoined;
}

/** Quotes a line after the other open warnings of its text that say the most. The clue is often in one of those. */
export function quotesBeside(own: Failure | LoggedWarning, { evidence }: Pools): Message[] {
  const ownTopic = "error" in own ? own.error : own.topic;
  const byTopic = new Map<string, LoggedWarning>();
  for (const warning of evidence.warnings) {
    const { first, end, topic, level } = warning;
    if (end !== undefined || level === "INFO" || isAboutSetting(warning)) continue;

    const isBeside = first.from === own.first.from && first.line !== own.first.line;
    if (isBeside && topic !== ownTopic && !byTopic.has(topic)) byTopic.set(topic, warning);
  }

  const others = [...byTopic.values()].sort(effectsLast).slice(0, QUOTES_MAX - 1);
  return ("error" in own ? [...others, own] : [own, ...others].sort(effectsLast)).map(quoted);
}

/** "BootstrapExpect is set to 1" comes with each start. Nothing has failed, so it is no clue. */
function isAboutSetting({ severity, shows, topic, key }: LoggedWarning): boolean {
  return severity === "notice" && shows === "cause" && topic === key;
}

function effectsLast(a: LoggedWarning, b: LoggedWarning): number {
  return Number(a.shows === "effect") - Number(b.shows === "effect");
}

/** A message without its fields: "failed to heartbeat to". */
export function wordsOf({ first }: LoggedWarning): string {
  return first.text.replace(/:? [\w-]+=.*/, "");
}
