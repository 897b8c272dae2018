/**
 * The commands and flags that advice mentions, in two wordings. The terminal and the editor show the same advice, but
 * the editor has no flags, and has commands of its own.
 *
 * So advice embeds an entry of `CLI`, and the editor swaps in its own wording (`editorWords`) as if that were a
 * translation. For example, `CLI.checkPool` reads `lanekeeper check-pool` in a terminal, and “Check Pool Health” in the
 * editor. The terminal's fragments stay English, because the user has to type them.
 */
import { msg, t, term, type Bundle, type Message, type Sentence } from "../../base/message.ts";
import type { PoolProblem } from "../pool/poolView.ts";

/** The fragments as a terminal shows them. They are never translated into another language. */
export const CLI = {
  checkPool: term("`lanekeeper check-pool`"),
  diagnose: term("`lanekeeper diagnose`"),
  observe: term("`lanekeeper observe`"),
  runbook: term("`lanekeeper unmix plan`"),
  checkNetwork: term("give `lanekeeper check-pool` a gossip address and --cidr"),
  addCidr: term("add --cidr {0}"),
  lane: term("--lane"),
  oneLane: term("--lane '*'"),
  laneExample: term("`lanekeeper diagnose --lane 10.1.0.0/16 --lane 'dev-*' FILE`"),
  diagnoseLanes: term("lanekeeper diagnose {0}"),
  observeRing: term("`lanekeeper observe --ring --once MEMBER:7946`"),
  checkKube: term("lanekeeper check-pool --kube NAMESPACE"),
  planRing: term("`lanekeeper unmix plan --ring --a RANGE --b RANGE --from MEMBER:7946 -o unmix`"),
  raftKind: term("`--kind=raft`"),
  withKind: term("with `--kind={0}`"),
  inWan: term("with --plane wan"),
  fromPool: term(" (--from HOST:PORT)"),
  writeBaseline: term("--write-baseline"),
  widen: term(" Or accept wider ranges (`--widen 24,64`)."),
  allowMember: term(" To admit one, add `--allow-from NAME`."),
  allowFrom: term("`--allow-from DC=RANGE`"),
  allowRange: term(" To admit a whole network, add `--allow-from DC=RANGE`."),
  orAllowRange: term(", or `--allow-from DC=RANGE`"),
  leaveOne: term("`lanekeeper force-leave NAME`"),
  memberRanges: term("`--cidr RANGES`"),
  seed: term(", --seed {0}"),
  otherSeed: term(" Try another --seed."),
  label: term(" (`--label`)"),
  ring: term(" (`--ring`, kind `ring`)"),
  kindPools: term(" (`--kind=pools`)"),
  kindRaft: term(" (`--kind=raft`)"),
  verbose: term(" with --verbose"),
  wholeFinding: term("`--verbose`"),
  onePool: term(" with --one-pool"),
  accept: term("To accept that, add `--accept {0}`."),
  acceptOne: term("add `--accept {0}`"),
  acceptId: term("run `lanekeeper accept CLUSTER new-id={0}`"),
  acceptMove: term("run `lanekeeper accept CLUSTER one-pool`"),
  endMerge: term(" If {0} is clean, or gone for good, run `lanekeeper accept CLUSTER both-clean`."),
  endAbsence: term("run `lanekeeper accept CLUSTER {0}`"),
  via: term(" Behind a bastion, use `--via ssh://BASTION`."),
  cidr: term("--cidr"),
  notCounted: term("They count only with --federation."),
  ringOrNot: term("Below, add --ring for Loki, Tempo, or Mimir, and --no-ring for Serf."),
  ringRunbook: term("`lanekeeper unmix plan --ring`"),
  noRing: term(": run the same command with --no-ring"),
  name: term(" with --name"),
  undoFaults: term(" with `lanekeeper cluster undo --name {0}`"),
  startReal: term("`lanekeeper cluster start --real`"),
} as const;

/** Gives a fragment the values for its `{0}` and `{1}`. Pass those of both wordings, since each may use different ones. */
export function withValues({ pattern }: Sentence, ...args: Sentence["args"]): Sentence {
  return { pattern, args };
}

/** Where nothing is stored of a cluster, `lanekeeper accept` can't reach its watcher, so a restart takes its place. */
const RESTART_WORDS = new Map([
  [CLI.acceptId.pattern, "restart this watch, which then forgets the old ID"],
  [CLI.acceptMove.pattern, "restart this watch, which then forgets the other cluster"],
  [CLI.endMerge.pattern, " If {0} is clean, or gone for good, restart this watch to end the alert."],
  [CLI.endAbsence.pattern, "restart Lanekeeper with `--accept {0}`"],
]);

const ACCEPT_PATTERNS = new Set([CLI.accept.pattern, CLI.acceptOne.pattern, ...RESTART_WORDS.keys()]);

/**
 * Puts a cluster's own command (`Hints.acceptCommand`) into advice. For example, "add `--accept web-7`" becomes "run
 * `lanekeeper accept prod web-7`".
 */
export function withAcceptCommand(advice: Message, command: string | undefined): Message {
  if (command === undefined || typeof advice === "string") return advice;

  const { pattern, args } = advice;
  if (!ACCEPT_PATTERNS.has(pattern))
    return {
      pattern,
      args: args.map((arg) => (typeof arg === "number" ? arg : withAcceptCommand(arg, command))),
    };
  if (command === "") return { pattern: RESTART_WORDS.get(pattern) ?? pattern, args };

  // The command stays an argument, so that a redacted recording hides the cluster's name.
  const withCommand = pattern.replace(/add `--accept|run `lanekeeper accept CLUSTER/, "run `{1}");
  return { pattern: withCommand, args: [args[0] ?? "", command] };
}

/**
 * The editor's wording for `CLI`, as a translation bundle. A fragment without an entry here becomes "". These texts are
 * translated themselves, so call this after the user's bundle is set, and add the result to that bundle.
 */
export function editorWords(): Bundle {
  const namePools = t`“Name the Pools and Diagnose Again”`;
  return {
    ...Object.fromEntries(Object.values(CLI).map(({ pattern }) => [pattern, ""])),
    [CLI.checkPool.pattern]: t`“Check Pool Health”`,
    [CLI.observe.pattern]: t`“Observe Pool”`,
    [CLI.checkNetwork.pattern]: t`observe a gossip address, and run “Check Pool Health”`,
    [CLI.addCidr.pattern]: t`add ${"{0}"} to the pool's IP ranges`,
    [CLI.acceptOne.pattern]: t`choose “Accept as Known”`,
    [CLI.endAbsence.pattern]: t`choose “Accept as Known”`,
    [CLI.acceptId.pattern]: t`choose “Accept the New ID”`,
    [CLI.acceptMove.pattern]: t`choose “They Belong Here”`,
    [CLI.lane.pattern]: namePools,
    [CLI.oneLane.pattern]: t`${namePools}, and enter ${"*"}`,
    [CLI.laneExample.pattern]: t`\`10.1.0.0/16 | dev-*\` in ${namePools}`,
    [CLI.diagnoseLanes.pattern]: t`${namePools}, and enter ${"{1}"}`,
    [CLI.observeRing.pattern]: t`“Observe Pool” with a member's gossip address`,
    [CLI.checkKube.pattern]: t`“Observe Pool”, through Kubernetes`,
    [CLI.planRing.pattern]: t`“Separate Pools”`,
    [CLI.raftKind.pattern]: t`the kind “Merged pools and Raft”`,
    [CLI.withKind.pattern]: t`of this kind`,
    [CLI.inWan.pattern]: t`at a server's WAN gossip address`,
    [CLI.writeBaseline.pattern]: t`“Create Baseline”`,
    [CLI.diagnose.pattern]: t`“Diagnose Pasted Output”`,
    [CLI.wholeFinding.pattern]: t`The failed check above`,
    [CLI.ringOrNot.pattern]: t`Serf agents need firewall rules, and Loki, Tempo, and Mimir need labels.`,
    [CLI.cidr.pattern]: t`the servers' IP ranges included`,
    [CLI.memberRanges.pattern]: t`the members' IP ranges included`,
    [CLI.leaveOne.pattern]: t`“Force-Leave…”`,
    [CLI.ringRunbook.pattern]: t`the runbook of “Separate Pools”`,
    [CLI.startReal.pattern]: t`“Start Test Cluster” with real Consul`,
    [CLI.runbook.pattern]: t`the runbook of “Separate Pools”`,
  };
}

/**
 * The advice for a connection error, for the command line. If an SSH bastion may help, it adds the flag for that,
 * `--via`. The editor offers a button instead.
 */
export function adviceWithFlags({ advice, mayNeedVia }: PoolProblem): Message {
  return mayNeedVia ? msg`${advice}${CLI.via}` : advice;
}
