/**
 * A runbook is the guided procedure that separates two merged gossip pools, the sides a and b; its `RunbookCase` lists their
 * members. This file has its commands for practice on a local test cluster whose members all have the address 127.0.0.1, as
 * on a Mac. No firewall rule can separate members that share an address, so `commands.ts` shows commands of the test cluster
 * instead:
 *
 *     lanekeeper cluster fault partition prod-1 prod-2 --to stage-1 stage-2
 */
import { t } from "../../../base/message.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { mayRun } from "../../firewall/roster.ts";
import type { CaseMember, RunbookCase } from "../state/case.ts";
import type { Action, ActionCommands } from "../state/step.ts";

export function isOnOneLoopbackAddress({ members }: RunbookCase): boolean {
  const ips = new Set(members.map(({ ip }) => ip).filter((ip) => ip !== ""));
  return ips.size === 1 && ips.has("127.0.0.1");
}

/**
 * Whether the editor can carry out the action on its own test cluster. `lift` and `rollBack` both remove the firewall rules
 * that `block` adds.
 */
export function canPractice({ isPractice, plane }: RunbookCase, { kind }: Action): boolean {
  return isPractice === true && plane === "lan" && ["block", "lift", "rollBack", "forceLeave"].includes(kind);
}

/** Undefined for an action that a test cluster can't do. */
export function practiceCommands(
  { members, names }: RunbookCase,
  action: Action,
): ActionCommands | undefined {
  const words = (some: readonly CaseMember[]): string =>
    some.map(({ name }) => quoteIfNeeded(name)).join(" ");
  const on = (key: CaseMember["side"]): CaseMember[] => members.filter(({ side }) => side === key);
  const commands = (title: string, line: string): ActionCommands => ({
    title,
    where: t`On this machine, if the members are a test cluster. Add --name if you started it with one.`,
    files: [],
    lines: [line],
    notes: [t`All members are at 127.0.0.1. If they are real agents, give each side its own address first.`],
  });

  if (action.kind === "block")
    return commands(
      t`Block ${names.a} from ${names.b}`,
      `lanekeeper cluster fault partition ${words(on("a"))} --to ${words(on("b"))}`,
    );
  if (action.kind === "lift" || action.kind === "rollBack")
    return commands(t`Remove the rules`, "lanekeeper cluster undo");
  if (action.kind !== "forceLeave") return undefined;

  const agent = mayRun(on(action.on)).slice(0, 1);
  const leaving = members.filter(({ id }) => action.members.includes(id));
  return commands(
    t`Force-leave the other side on ${names[action.on]}`,
    `lanekeeper cluster force-leave ${words([...agent, ...leaving])}${action.prune ? " --prune" : ""}`,
  );
}
