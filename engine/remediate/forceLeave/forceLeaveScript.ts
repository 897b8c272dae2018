/**
 * Writes a shell script of force-leaves. It is used after two gossip pools have merged by accident, and firewall rules have
 * separated them again into two sides: each side must then remove the other's members. The input is a plan from
 * `leavePlan.ts` and one of its sets, which holds the names to remove from one side. The user runs the script on one agent
 * of that side. Its main function looks like this:
 *
 *     check_nothing_is_hidden
 *     check_side
 *     wait_until_failed
 *     check_agent
 *     leave 'stage-1'
 *     leave 'stage-2'
 *     check_result
 *
 * The script waits until the agent shows all names as failed, and `settleSeconds` longer; `../waitTimes.ts` gives the
 * time limits. It then works in batches, and checks each name again just before removing it. A plan for routine cleanup
 * (`isCleanUp`) skips the wait. Tokens come from the environment, and are never written into the script.
 * The script stays English (it isn't translated), because it is shell code.
 */
import { chunks } from "../../base/collections.ts";
import { textOf } from "../../base/message.ts";
import { shellWord } from "../../base/shell.ts";
import type { RuleFile } from "../firewall/format.ts";
import { comments, commentText, lineText } from "../firewall/plainText.ts";
import type { LeavePlan, LeaveSet, LeaveTarget } from "./leavePlan.ts";
import { defaultFormat, forceLeaveLine, formatFunctions, type LeaveFormat } from "./leaveFormats.ts";
import { failureLimitMs, failureWindow, quietLimitMs, waitText } from "../waitTimes.ts";
import type { Plane } from "../../view/pool/poolView.ts";

export function forceLeaveScript(plan: Omit<LeavePlan, "sets">, set: LeaveSet, format: LeaveFormat): string {
  return `${[
    "#!/bin/sh",
    ...comments(header(plan, set)),
    "set -u",
    ...(set.targets.length === 0 ? nothingToDo(set) : commands(plan, set, format)),
  ].join("\n")}\n`;
}

/** Two files: the script (`force-leave-a.sh`), and its commands without waits and checks (`force-leave-a.txt`). */
export function forceLeaveFiles(
  plan: Omit<LeavePlan, "sets">,
  set: LeaveSet,
  format = defaultFormat(set.kind),
  name = `force-leave-${set.on}`,
): readonly [script: RuleFile, bare: RuleFile] {
  return [
    {
      name: `${name}.sh`,
      languageId: "shellscript",
      text: forceLeaveScript(plan, set, format),
      plain: [{ place: "", lines: plainLines(plan, set) }],
    },
    { name: `${name}.txt`, languageId: "plaintext", text: bareForceLeave(plan, set) },
  ];
}

/** The script's commands without its waits and checks: one line for each member. */
export function bareForceLeave(plan: Omit<LeavePlan, "sets">, set: LeaveSet): string {
  return `${[
    ...comments([
      plan.isCleanUp
        ? CLEAN_UP
        : `Lanekeeper force-leave commands for side ${set.on.toUpperCase()}, ${commentText(set.sideName)}. Run them on one of its agents, once it shows each name as failed or left.`,
    ]),
    ...plainLines(plan, set),
  ].join("\n")}\n`;
}

function plainLines(plan: Omit<LeavePlan, "sets">, { kind, targets }: LeaveSet): string[] {
  return targets.map(({ name, prune }) =>
    forceLeaveLine({ ...plan, kind }, name).replace(" force-leave", prune ? "$& -prune" : "$&"),
  );
}

function header(plan: Omit<LeavePlan, "sets">, set: LeaveSet): string[] {
  return [
    ...(plan.isCleanUp ? [CLEAN_UP] : aboutSides(plan, set)),
    // If the script is pasted into interactive zsh, comments are read as commands, and an apostrophe in one would flip
    // the quoting of the names below. So notes get typographic apostrophes.
    ...plan.notes.map((note) => note.replaceAll("'", "’")),
    ...(set.refused.length === 0 ? [] : ["", "Left out:"]),
    ...set.refused.map(({ name, reason, advice }) =>
      commentText(`  ${lineText(name, 60)}: ${textOf(reason)}. ${textOf(advice)}`),
    ),
  ];
}

const CLEAN_UP =
  "Lanekeeper force-leave commands for failed members. If they are gone for good, run this on one live agent of their pool.";

function aboutSides(plan: Omit<LeavePlan, "sets">, set: LeaveSet): string[] {
  const count = set.targets.length === 1 ? "one name" : `${set.targets.length} names`;
  return [
    `Lanekeeper force-leave commands for side ${set.on.toUpperCase()}, ${commentText(set.sideName)}: ${count} of the other side.`,
    `Run on ONE agent of ${commentText(set.sideName)} that shows another member of its own side as alive, while the firewall rules are in place.`,
    "Read ALL agents of both sides first: each must show every member of the other side as failed and its own side as alive.",
    plan.settleSeconds === 0
      ? "The script waits until this agent shows every name as failed or left."
      : `The script waits until this agent shows every name as failed or left, and ${plan.settleSeconds} s longer. Earlier commands are partly lost on failed members.`,
    `After gossip is blocked, that takes up to ${failureText(plan.plane, set)}.`,
    "Read all agents again afterwards, and run this again on each that still shows a name as failed.",
    "Keep the firewall rules for 20 s more: a connection attempt that is still in progress overrides a force-leave.",
  ];
}

/**
 * How long this side's agents can take to mark the whole other side as failed. The smaller side takes longer, so its text
 * explains why, and tells the user to begin on the larger side.
 */
function failureText(plane: Plane, { ownCount, otherCount }: LeaveSet): string {
  const text = waitText(failureWindow(ownCount, otherCount, plane).toMs);
  const agents = (count: number): string => (count === 1 ? "1 agent" : `${count} agents`);
  return ownCount < otherCount
    ? `${text}: this side has ${agents(ownCount)} to find ${agents(otherCount)}, one by one. Begin on the other side, which is done sooner`
    : text;
}

function nothingToDo({ refused }: LeaveSet): string[] {
  const why =
    refused.length === 0
      ? "the other side has no member here"
      : "every name was left out, for the reasons in this file";
  return [`echo ${shellWord(`lanekeeper: nothing to force-leave: ${why}`)} >&2`, "exit 1"];
}

/**
 * The script's body. `main`, with the steps and the names, comes first for reviewers; the functions that it calls follow.
 */
function commands(plan: Omit<LeavePlan, "sets">, set: LeaveSet, format: LeaveFormat): string[] {
  const paragraphs = [
    [
      `pause=\${LANEKEEPER_PAUSE:-${plan.pauseSeconds}}`,
      ...(plan.isCleanUp ? [] : [`settle=\${LANEKEEPER_SETTLE:-${plan.settleSeconds}}`]),
    ].join("\n"),
    mainFunction(plan, set),
    "# --- The steps.",
    CHECK_NOTHING_IS_HIDDEN,
    ...(plan.isCleanUp ? [] : [checkSide(set), waitUntilFailed(set, plan.plane)]),
    checkAgent(set, plan.isCleanUp ? "its pool" : "its own side"),
    LEAVE,
    CHECK_RESULT,
    "# --- Reading the member list.",
    allAre(set.targets),
    READING,
    "# --- Talking to you, and to the agent.",
    MESSAGES,
    formatFunctions(format, plan.plane === "wan", plan.partition).join("\n"),
    "main",
  ];
  return paragraphs.flatMap((paragraph) => ["", paragraph]);
}

function mainFunction({ isCleanUp, batchSize }: Omit<LeavePlan, "sets">, { targets }: LeaveSet): string {
  const checks = [
    "check_nothing_is_hidden",
    ...(isCleanUp ? [] : ["check_side", "wait_until_failed"]),
    "check_agent",
  ];
  const batches = inBatches(targets, batchSize).map((batch) =>
    batch.map(({ name, prune }) => `leave ${shellWord(name)}${prune ? " prune" : ""}`).join("\n  "),
  );
  return `main() {
  ${checks.join("\n  ")}

  ${batches.join('\n  sleep "$pause"\n  ')}

  check_result
}`;
}

// The comments in the script have no quotes or brackets, because interactive zsh would read them as commands.

const CHECK_NOTHING_IS_HIDDEN = `# A member that ACLs hide may still be alive.
check_nothing_is_hidden() {
  look
  all_are is_shown || whole ||
    refuse "this agent does not show $culprit, which does not prove that it left: ACLs may hide it." \\
      "No member was force-left. This needs $needs"
}`;

function checkSide({ on, sideName }: LeaveSet): string {
  const advice = `Run this on an agent of side ${on.toUpperCase()}, ${lineText(sideName, 40)}. No member was force-left.`;
  return `# An agent lists itself as alive. If all that are alive here are to be removed, it is one of them.
check_side() {
  [ "$(count alive)" -gt 0 ] || return 0
  staying=$(printf '%s\\n' "$listing" | sed -n 's/^alive //p')
  all_are strike_out
  [ -n "$staying" ] || refuse 'wrong side: this agent is one of those to remove.' \\
    ${shellWord(advice)}
}
strike_out() { [ "$1" != alive ] || staying=$(printf '%s\\n' "$staying" | grep -vxF -e "$each") || :; }`;
}

function waitUntilFailed({ ownCount, otherCount }: LeaveSet, plane: Plane): string {
  const { toMs } = failureWindow(ownCount, otherCount, plane);
  const limitMs = failureLimitMs(ownCount, otherCount, plane);
  const quietMs = quietLimitMs(ownCount + otherCount, plane);

  return `# Waits until all names have failed and settled. Gives up if one stays alive too long.
wait_until_failed() {
  hole='still answers here; gossip between the sides is not blocked everywhere'
  calm=0 waited=0 still=0 gone=''

  while :; do
    look
    before=$gone
    gone="$(count failed) failed, $(count left) left"

    if all_are is_out; then
      [ "$calm" -lt "$settle" ] || break
      calm=$((calm + 1)) still=0
    else
      calm=0 still=$((still + 1))
      [ "$gone" = "$before" ] || still=0
      [ $((waited % 60)) -ne 0 ] ||
        say "$gone, $culprit is not yet: after gossip is blocked, that takes up to ${waitText(toMs)} here"
      [ "$still" -lt ${Math.ceil(quietMs / 1_000)} ] ||
        refuse "gave up, because no further member failed for ${waitText(quietMs)}: $culprit $hole"
      [ "$waited" -lt $((${Math.ceil(limitMs / 1_000)} + settle)) ] ||
        refuse "gave up after ${waitText(limitMs)}: $culprit $hole"
    fi

    waited=$((waited + 1))
    sleep 1
  done
}`;
}

function checkAgent({ ownCount }: LeaveSet, home: string): string {
  return `# On an agent that is alone, or sees a member leaving, a force-leave passes but reaches no other agent.
check_agent() {
  [ "$(count alive)" -ge ${Math.min(2, ownCount)} ] ||
    refuse 'this agent shows no other member of ${home} as alive; choose another agent'
  [ "$(count leaving)" -eq 0 ] ||
    refuse 'a member is leaving here, so nothing would be broadcast;' \\
      'on its node, join another member of ${home} again, or choose another agent'
}`;
}

const LEAVE = `# Force-leaves one name, if it is still failed. Nothing else in this script changes the pool.
leave() {
  look
  case "$(state_of "$1")" in
    failed) ;;
    left) [ "\${2:-}" = prune ] || { say "left already: $1"; return; } ;;
    '') say "not in this agent's list: $1"; return ;;
    *) complain "REFUSED, it answers again: $1"; return ;;
  esac

  if force_leave "$@"; then
    say "force-left: $1"
  else
    complain "did not work: $1; this needs $needs"
  fi
}`;

const CHECK_RESULT = `check_result() {
  [ "$failures" -eq 0 ] || refuse "not all members left; fix the problems above, and run this again"

  tries=0
  until look && all_are has_left; do
    [ "$tries" -lt 60 ] || refuse "not left here after 60 s: $culprit; run this again on this agent"
    tries=$((tries + 1))
    sleep 1
  done
  say 'all of them are left on this agent; now read all the others'
}`;

function allAre(targets: readonly LeaveTarget[]): string {
  const names = targets.map(({ name }) => shellWord(name));
  return `# Tests the state of every name. One that fails becomes the culprit, and is tested first the next time.
culprit=${names[0] ?? "''"}
all_are() {
  for each in "$culprit" \\
    ${chunks(names, 4)
      .map((row) => row.join(" "))
      .join(" \\\n    ")}
  do
    "$1" "$(state_of "$each")" || { culprit=$each; return 1; }
  done
}`;
}

const READING = String.raw`is_shown() { [ -n "$1" ]; }
has_left() { [ -z "$1" ] || [ "$1" = left ]; }
is_out() { has_left "$1" || [ "$1" = failed ]; }

# Asks the agent once for many names. Each line of the listing has a state and a name.
look() {
  listing=$(list)
  [ -n "$listing" ] || refuse "this agent does not answer, or shows no members; this needs $needs"
}

state_of() {
  printf '%s\n' "$listing" |
    LANEKEEPER_NAME=$1 awk '{ state = $1; sub(/^[^ ]+ /, ""); if ($0 == ENVIRON["LANEKEEPER_NAME"]) print state }'
}

count() { printf '%s\n' "$listing" | grep -c "^$1 "; }`;

const MESSAGES = String.raw`failures=0
say() { printf 'lanekeeper: %s\n' "$*" >&2; }
complain() { say "$*"; failures=$((failures + 1)); }
refuse() { say "$*"; exit 1; }`;

/** Splits the targets into batches of at most `size`. A name that is pruned gets a batch of its own. */
function inBatches(targets: readonly LeaveTarget[], size: number): LeaveTarget[][] {
  const batches: LeaveTarget[][] = [];
  for (const target of targets) {
    const last = batches.at(-1);
    const isClosed = last === undefined || last[0]?.prune === true || last.length >= size;
    if (isClosed || target.prune) batches.push([target]);
    else last.push(target);
  }
  return batches;
}
