/**
 * Joins the files of `tasks/` into `cure.sh`, which does the short cure on an agent's host. Writes `cure.txt` with its bare
 * commands. Tokens and the new gossip key come from the host's environment, and are never printed. The script
 * stays English, like all commands. test/netns/shortCure.ts runs it on real agents.
 *
 * Invariant: the decision and the current step are written into the script. No argument overrides either.
 * Invariant: a task checks all that it needs before it changes anything, and a refusal says what to run instead.
 * Invariant: the printed commands and the files in `$work` also fit the scripts of earlier releases.
 */
import { formatAddress } from "../../../base/address.ts";
import { raftProductOf, rpcPortOf, type RaftProduct } from "../../../base/products.ts";
import { shellWord } from "../../../base/shell.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import type { RuleFile } from "../../firewall/format.ts";
import { serverFolder } from "../commands/agentText.ts";
import { otherSide, type CaseMember, type RunbookCase } from "../state/case.ts";
import type { Journal, DataSnapshot } from "../state/journal.ts";
import { cureMembers, holderOf, skipsLeave, stayingSide } from "./members.ts";
import check from "./tasks/check.sh?raw" with { type: "text" };
import consul from "./tasks/consul.sh?raw" with { type: "text" };
import guards from "./tasks/guards.sh?raw" with { type: "text" };
import leave from "./tasks/leave.sh?raw" with { type: "text" };
import main from "./tasks/main.sh?raw" with { type: "text" };
import nomad from "./tasks/nomad.sh?raw" with { type: "text" };
import nomadClient from "./tasks/nomadClient.sh?raw" with { type: "text" };
import raft from "./tasks/raft.sh?raw" with { type: "text" };
import reset from "./tasks/reset.sh?raw" with { type: "text" };
import restore from "./tasks/restore.sh?raw" with { type: "text" };
import save from "./tasks/save.sh?raw" with { type: "text" };
import usage from "./tasks/usage.sh?raw" with { type: "text" };

/** The config files that the script writes. They sort last in their folder, so they override the others. */
export const KEY_FILE = "zz-gossip-key.hcl";
export const PAUSE_FILE = "zz-paused-client.hcl";

const PRODUCT_PARTS = { consul: [consul], nomad: [nomad, nomadClient] };
const SHARED_PARTS = [guards, raft, save, leave, reset, restore, check, main];

export function cureFiles(journal: Journal): RuleFile[] {
  const product = raftProductOf(journal.case.poolKind);
  const parts = [heading(journal), usage, ...PRODUCT_PARTS[product.program], ...SHARED_PARTS];
  // A checkout on Windows may have CRLF, which no shell reads.
  const script = parts.join("\n").replaceAll("\r\n", "\n");
  return [
    { name: "cure.sh", languageId: "shellscript", text: script },
    { name: "cure.txt", languageId: "plaintext", text: bareCommands(journal.case, product) },
  ];
}

/** The only part that differs between the runbooks of a product. */
function heading(journal: Journal): string {
  return `#!/bin/sh
# Lanekeeper cure commands of runbook ${journal.case.id}. cure.txt has them without the checks.
runbook=${journal.case.id}

# The hosts: side, number, IP address, gossip address, RPC address, name.
hosts='
${memberTable(journal.case)}
'

${decisionLines(journal)}
`;
}

function decisionLines(journal: Journal): string {
  const { decision } = journal;
  const holder = (file?: DataSnapshot): string =>
    shellWord(file ? holderOf(journal, file).map(safeName).join("") : "");
  const files = `# The newest snapshot of the side that leaves, and an older one if only that is from before the merge.
holder=${holder(decision?.file)} snapshot=${shellWord(decision?.file.path ?? "")}
clean_holder=${holder(decision?.cleanFile)} clean_snapshot=${shellWord(decision?.cleanFile?.path ?? "")}`;

  const stays = stayingSide(journal);
  if (stays === undefined)
    return `# Nothing is decided yet.
step=2 stays='?' leaves='?' skips_leave=false recovers_stray=false
${files}`;

  return `# The decision, and the step that the runbook had reached.
step=${reachedStep(journal)} stays=${stays} leaves=${otherSide(stays)} skips_leave=${skipsLeave(journal, { stays })} recovers_stray=${journal.case.strayToRecover !== undefined}
${files}`;
}

function reachedStep({ decision, verified }: Journal): number {
  if (decision !== undefined && verified.forceLeave !== undefined) return 6;
  return verified.stopAll === undefined ? 4 : 5;
}

function bareCommands({ id, strayToRecover }: RunbookCase, product: RaftProduct): string {
  const { program, configFolder, commands, files } = product;
  const { snapshot, removePeer } = product.raft;
  const isNomad = program === "nomad";
  const pause = `# If it is a client too, ${PAUSE_FILE} gives it empty folders and no drivers. resume deletes that file.\n`;
  const leave = `# leave, on each server that leaves
${isNomad ? removePeer : "consul leave"}`;
  const recover = `# recover, on the stray server, while all servers are stopped
echo '[{"id": "NODE_ID", "address": "IP:RPC_PORT"}]' >"${serverFolder(program)}/raft/peers.json"`;

  return `# Lanekeeper cure commands of runbook ${id}: what cure.sh changes, without its checks.

# save, on every server
${snapshot} save -stale FILE

${strayToRecover === undefined ? leave : recover}

# drop and remove, on a server that stays, for each member of the other side that has failed
${commands.forceLeave} NAME
${removePeer}    # if all have left, and Raft still has one

# reset, on each stopped agent that leaves
cd "${serverFolder(program)}" && mv raft serf* OLD/
printf '${isNomad ? 'server { encrypt = "%s" }' : 'encrypt = "%s"'}\\n' "$NEW_KEY" >${configFolder}/${KEY_FILE}
echo "alive: NAME ADDRESS" >>${files.serfSnapshot}    # for each server of its own side
${isNomad ? pause : ""}
# restore, on the server with the file
${program} acl bootstrap    # only with ACLs
${snapshot} restore FILE    # restart no server until its applied_index has passed last_snapshot_index, and grows
`;
}

/** The member's name, or a placeholder if a shell or URL could misread it. Names come from the network. */
function safeName({ id, name }: CaseMember): string {
  return /^\w[\w.-]*$/.test(name) ? name : `member-${id}?`;
}

function memberTable(runbookCase: RunbookCase): string {
  const members = cureMembers(runbookCase);
  const inUse = new Set(members.filter(({ state }) => state === "alive").map(({ ip }) => ip));
  return members
    .map((member) => {
      const { side, id } = member;
      const ip = /^[\da-f.:]+$/i.test(member.ip) ? member.ip : "?";
      const rpc = isServer(member)
        ? formatAddress({ ip, port: rpcPortOf(member, runbookCase.poolKind) })
        : "-";
      // A host finds its row by IP address, so hide the IP of a member that is gone if a live member now has it.
      const own = member.state !== "alive" && inUse.has(ip) ? "?" : ip;
      return [side, id, own, formatAddress({ ip, port: member.port }), rpc, safeName(member)].join(" ");
    })
    .join("\n");
}
