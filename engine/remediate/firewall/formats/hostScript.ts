/**
 * The shell script that every host format is wrapped into: one file for all hosts of both sides, or for all
 * routers between them. It finds its side by the host's own addresses and refuses elsewhere; `undo` needs
 * nothing that `apply` left behind. POSIX sh, so that it runs where bash is not.
 */
import { formatCidr } from "../../../base/address.ts";
import { t } from "../../../base/message.ts";
import type { PlainLines } from "../../../view/separation/commandSheet.ts";
import { familyOf } from "../cidrs.ts";
import type { RuleFile } from "../format.ts";
import { shellWord } from "../../../base/shell.ts";
import { comments, lineText } from "../plainText.ts";
import { closedPorts, type Policy, type DropRule, type RuleTarget } from "../policy.ts";
import { caseOf, fn, header, wordList } from "./header.ts";
import { hostFrame } from "./hostFrame.ts";

/**
 * What a format adds to the frame: bodies of shell functions, each a list of lines. `$side` is the key of a
 * target.
 */
export interface HostParts {
  readonly title: string;
  readonly isTested: boolean;
  readonly targets: readonly RuleTarget[];
  /** Programs that must be installed. */
  readonly needs: readonly string[];
  /** What to know about this format, for the header. */
  readonly notes: readonly string[];
  /** Functions and variables that `unload` needs. */
  readonly names: readonly string[];
  /** Functions and variables of the rules themselves. */
  readonly rules: readonly string[];
  /** The rules of a target as its firewall's own config has them. `place` is such as `/etc/ufw/before.rules`. */
  readonly plain: (target: RuleTarget) => readonly PlainLines[];
  /** For `rules.txt`: the plain commands that load the same rules on a target, and those that remove them. */
  readonly bare: (target: RuleTarget) => readonly string[];
  readonly bareUndo: readonly string[];
  /** Checks the rules of `$side` without loading them. */
  readonly dryRun: readonly string[];
  /** Loads them; a second time changes nothing. */
  readonly load: readonly string[];
  /**
   * Removes all that `load` may have left, of this or an older version of the set; silent when there is
   * nothing.
   */
  readonly unload: readonly string[];
  /** Prints each rule of this set that is in place, with its counters; nothing when there is none. */
  readonly list: readonly string[];
  /** Prints the rules that `load` would replace, of any revision, one per line, as `nft list` or `iptables -S` does. */
  readonly loaded: readonly string[];
  /** Prints the packets that were dropped so far, as one number. */
  readonly dropped: readonly string[];
  /** How many lines `list` prints on a target when all rules are in place. */
  readonly rulesOn: (target: RuleTarget) => number;
}

/**
 * Maximum number of flows to delete one by one. If there are more, none is deleted: the drop does not depend
 * on it.
 */
const FLUSHES_MAX = 128;

export function hostFiles(policy: Policy, parts: HostParts): RuleFile[] {
  return [
    {
      name: "rules.sh",
      languageId: "shellscript",
      text: rulesScript(policy, parts),
      plain: plainRules(policy, parts),
    },
    {
      name: "undo.sh",
      languageId: "shellscript",
      text: undoScript(policy, parts),
      plain: [{ place: "", lines: parts.bareUndo }],
    },
    { name: "rules.txt", languageId: "plaintext", text: bareRules(policy, parts) },
  ];
}

function plainRules({ a, b }: Policy, parts: HostParts): PlainLines[] {
  const hosts = {
    A: t`the hosts of ${lineText(a.name, 40)}`,
    B: t`the hosts of ${lineText(b.name, 40)}`,
    R: t`the routers`,
  };
  return parts.targets.flatMap((target) =>
    parts.plain(target).map((each) => ({ ...each, place: t`For ${each.place} on ${hosts[target.key]}` })),
  );
}

function bareRules({ id, revision, a, b }: Policy, parts: HostParts): string {
  const places = {
    A: `On every host of side A, ${a.name}:`,
    B: `On every host of side B, ${b.name}:`,
    R: "On every router between the two sides:",
  };
  return lines([
    ...comments([
      `Lanekeeper rule set ${id}, revision ${revision}, ${parts.title}: the bare rules`,
      "The script loads exactly these. By hand, they have no rollback timer, and nothing checks where they run.",
    ]),
    ...parts.targets.flatMap((target) => ["", ...comments([places[target.key]]), ...parts.bare(target)]),
    "",
    "# To remove them:",
    ...parts.bareUndo,
  ]);
}

function rulesScript(policy: Policy, parts: HostParts): string {
  const isRouter = parts.targets.some(({ key }) => key === "R");
  return lines([
    "#!/bin/sh",
    ...header(policy, { ...parts, runsOn: isRouter ? "routers" : "hosts" }),
    "#",
    `#   sh rules.sh check                        dry run: ${isRouter ? "" : "finds this host's side, "}loads nothing`,
    `#   sh rules.sh apply [--confirm-within N]   loads the rules; removes them after N seconds (default ${policy.confirmWithinSeconds}, 0 is never) unless confirmed`,
    "#   sh rules.sh confirm                      keeps the rules",
    "#   sh rules.sh verify                       shows whether the rules are in place, and how much they dropped",
    "#   sh rules.sh undo                         removes the rules",
    "#   … --open-ports                           also replaces a revision that blocks more ports, which opens them",
    ...(isRouter
      ? []
      : [
          "#   … --side A|B                             side of this host, if it advertises an address that it doesn't have (NAT)",
        ]),
    "set -eu",
    'PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin"',
    `set_id=${shellWord(policy.id)}`,
    `revision=${shellWord(policy.revision)}`,
    ...parts.names,
    "",
    "# ---- The rules",
    ...parts.rules,
    "",
    "# ---- The rest checks, loads and removes them",
    `pending="\${LANEKEEPER_RUN:-/run}/lanekeeper-$set_id.pending"`,
    `kept="\${LANEKEEPER_RUN:-/run}/lanekeeper-$set_id.kept"`,
    `applied="\${LANEKEEPER_RUN:-/run}/lanekeeper-$set_id.applied"`,
    ...(isRouter
      ? ["side=R"]
      : [...wordList("addresses_A", policy.a.ips), ...wordList("addresses_B", policy.b.ips), "side=''"]),
    `within=${policy.confirmWithinSeconds}`,
    ...fn("dry_run", parts.dryRun),
    ...fn("load", parts.load),
    ...fn("unload", parts.unload),
    ...fn("list_rules", parts.list),
    ...fn("loaded_rules", parts.loaded),
    ...fn("dropped", parts.dropped),
    ...fn("own_ports", caseOf(parts.targets.map((target) => [target.key, `echo '${portWords(target)}'`]))),
    ...fn("expected", caseOf(parts.targets.map((target) => [target.key, `echo ${parts.rulesOn(target)}`]))),
    ...flushFlows(parts.targets),
    ...hostFrame(policy, parts.needs, isRouter),
  ]);
}

/** `8300 8301`, or `all`. */
function portWords({ statements }: RuleTarget): string {
  const closed = closedPorts(statements);
  return closed === "all" ? closed : [...new Set([...closed.tcp, ...closed.udp])].join(" ");
}

function undoScript(policy: Policy, parts: HostParts): string {
  return lines([
    "#!/bin/sh",
    ...comments([
      `Removes the Lanekeeper rule set ${policy.id} (${parts.title}) from this host. Where it isn't loaded, this does nothing.`,
      "If the pools had merged, they merge again, unless each side has first force-left the other.",
    ]),
    "set -eu",
    'PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin"',
    `set_id=${shellWord(policy.id)}`,
    ...parts.names,
    ...fn("unload", parts.unload),
    'for note in pending kept applied; do rm -f "${LANEKEEPER_RUN:-/run}/lanekeeper-$set_id.$note"; done',
    "unload",
    `echo ${shellWord(`lanekeeper: set ${policy.id} is removed from this host`)}`,
  ]);
}

function lines(all: readonly string[]): string {
  return `${all.join("\n")}\n`;
}

/**
 * Removes the other side's flows from the kernel's connection tracking. Our drop rules work without this (they come
 * before connection tracking, or in their own chain), but a later stateful accept would still match those flows.
 */
function flushFlows(targets: readonly RuleTarget[]): string[] {
  const flows = targets.map(({ key, statements }) => ({ key, words: statements.flatMap(flowWords) }));
  if (flows.some(({ words }) => words.length > FLUSHES_MAX)) {
    return fn("flush_flows", [": # too many ranges; the drop does not depend on it"]);
  }
  return [
    ...flows.flatMap(({ key, words }) => wordList(`flows_${key}`, words)),
    ...fn("flush_flows", [
      "command -v conntrack >/dev/null 2>&1 || return 0",
      ...caseOf(flows.map(({ key }) => [key, `flows=$flows_${key}`])),
      "for flow in $flows; do",
      "  range=${flow%%,*}; rest=${flow#*,}; family=${rest%%,*}; rest=${rest#*,}",
      '  set -- -D -f "ipv$family" -s "$range"',
      '  [ "$rest" = everything ] || set -- "$@" -p "${rest%%,*}" --dport "${rest#*,}"',
      '  conntrack "$@" >/dev/null 2>&1 || :',
      "done",
    ]),
  ];
}

/** `10.2.0.10/31,4,tcp,8301`, or `10.2.0.10/31,4,everything`. */
function flowWords({ from, traffic }: DropRule): string[] {
  const what =
    traffic === "everything"
      ? [traffic]
      : traffic.ports.flatMap((port) => traffic.protocols.map((protocol) => `${protocol},${port}`));
  return from.flatMap((range) => what.map((word) => `${formatCidr(range)},${familyOf(range)},${word}`));
}
