/** The settings and commands that steps name, which differ by product and by firewall format. */
import { either, msg, type Message } from "../../../base/message.ts";
import { agentProductOf, isWanPool } from "../../../base/products.ts";
import { listPeers } from "../../../diagnose/model/checks.ts";
import { firewallFormatOf } from "../../firewall/formats/index.ts";
import { sideKinds, type RunbookCase } from "../state/case.ts";
import { isOnOneLoopbackAddress } from "../commands/practiceCommands.ts";

function joinSettings({ poolKind, plane }: RunbookCase): string[] {
  const suffix = isWanPool(poolKind, plane) ? "_wan" : "";
  return [`retry_join${suffix}`, `start_join${suffix}`];
}

/** `retry_join or start_join`. */
export function joinSettingsText(runbookCase: RunbookCase): Message {
  return either(joinSettings(runbookCase));
}

/** Prints the join settings of a host whose configs are in the product's usual folder. */
export function findJoinsCommand(runbookCase: RunbookCase): string {
  const folders = Object.values(sideKinds(runbookCase)).map((kind) => agentProductOf(kind).configFolder);
  return `grep -rnE '${joinSettings(runbookCase).join("|")}' ${[...new Set(folders)].join(" ")}`;
}

export function listMembersCommand({ poolKind, plane }: RunbookCase): string {
  return isWanPool(poolKind, plane)
    ? "consul members -wan -detailed"
    : agentProductOf(poolKind).commands.membersWithTags;
}

export const WHICH_TOKEN = msg`With ACLs, each server needs its own side's token. A side that refuses its own token is already down, and takes the other side's until its data is restored.`;

export function readRaftText({ poolKind }: RunbookCase): Message {
  return msg`Let Lanekeeper read Raft on every server, or give it the output of \`${listPeers(poolKind)}\` from each.`;
}

/** Why sides that were apart usually meet again. */
export function rulesGoneText(runbookCase: RunbookCase): Message {
  return hasRuleScripts(runbookCase)
    ? msg`The rules are probably gone: an undo or a reboot removes them, and so does their timer if \`confirm\` wasn't run. Apply and confirm them again on every host.`
    : msg`The rules are probably gone. Apply them again.`;
}

/** Whether the rules are scripts with a rollback timer, and not a file for another tool. */
export function hasRuleScripts(runbookCase: RunbookCase): boolean {
  return (
    firewallFormatOf(runbookCase.firewallFormat)?.isScript === true && !isOnOneLoopbackAddress(runbookCase)
  );
}

export function undoRulesText(runbookCase: RunbookCase): Message {
  return hasRuleScripts(runbookCase)
    ? msg`Run \`sh undo.sh\` wherever you applied the rules.`
    : msg`Remove the rules again, for both sides.`;
}

/** Stopping a Nomad job would be a write itself, and the snapshot would keep it stopped. */
export function pauseText({ poolKind }: RunbookCase, side: Message): Message {
  return poolKind === "nomad"
    ? msg`Pause whatever changes jobs or variables in ${side}, but no agent or job.`
    : msg`Pause the applications of ${side}, not its agents.`;
}
