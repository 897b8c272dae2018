/** `lanekeeper force-leave NAME`: prints the one command that removes a failed member. */
import { t } from "../../base/message.ts";
import { hasWanPool } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { isServer, type RosterMember } from "../../diagnose/evidence/member.ts";
import { examine } from "../../diagnose/verdict/examine.ts";
import { RING_WAY } from "../../diagnose/verdict/steps.ts";
import { namesText } from "../../remediate/firewall/refusal.ts";
import type { Roster } from "../../remediate/firewall/roster.ts";
import { leaveOne, leavePasted } from "../../remediate/runbook/leaveOne.ts";
import { PoolWords } from "../input/accessArguments.ts";
import { readRoster, sourcesOf, type RosterOptions, type RosterSource } from "../input/rosterSource.ts";
import { verbatim } from "../secretGuard.ts";
import { exitWith, warn } from "../terminal.ts";

export async function forceLeaveMember(name: string, options: RosterOptions): Promise<number> {
  const source = await readRoster(options);
  if (!source.ok) return exitWith(2, source.error);
  const { roster, view, evidence } = source.value;
  if (roster.kind === "ring") return exitWith(1, RING_WAY);
  const member = roster.members.find((each) => each.name === name);
  if (member === undefined) {
    if (await isInWanPool(name, source.value, options))
      return forceLeaveMember(name, { ...options, poolType: "wan" });

    // Nomad and Consul's WAN pool add the region or datacenter to a name.
    const longer = roster.members.filter((each) => each.name.startsWith(`${name}.`));
    const hint = longer.length === 0 ? failedText(roster) : t`Did you mean ${namesText(longer)}?`;
    return exitWith(1, t`${roster.name} lists no member named ${name}. ${hint}`);
  }
  if (member.state !== "failed") return exitWith(1, notFailedText(roster, member));

  const leave =
    view === undefined
      ? leavePasted(source.value, member, examine(evidence).findings)
      : leaveOne(view, member.id);
  if (!leave.ok) {
    const from = sourcesOf(options);
    const check =
      view === undefined
        ? `diagnose ${from.map((file) => quoteIfNeeded(file)).join(" ")}`
        : `check-pool ${new PoolWords(from[0], { poolType: "lan", ...options, cidr: [] }).checking(view)}`;
    return exitWith(1, t`${leave.error.text} To see what is wrong, run \`lanekeeper ${check}\`.`);
  }
  warn(leave.value.advice);
  process.stdout.write(verbatim(`${leave.value.line}\n`));
  return 0;
}

/** A stray server may have taken over Raft, so only a runbook can say that it is safe to stop. */
function notFailedText(roster: Roster, member: RosterMember): string {
  const { name, state } = member;
  const plan = `lanekeeper unmix plan --from URL --a OTHER_MEMBERS --b ${quoteIfNeeded(name)} -o unmix`;

  if (state === "left") {
    const left = t`${name} has already left, and needs no force-leave. It can still rejoin when it starts.`;
    return isServer(member)
      ? t`${left} If it had joined by mistake, it may have changed or copied Raft's data. A runbook checks that: \`${plan}\``
      : t`${left} To prevent that, remove its join and set its data folder aside, or rotate the gossip key.`;
  }

  const runs = t`${name} is ${state}, not failed, and a member that runs comes back at once.`;
  return isServer(member)
    ? t`${runs} It is a server, so stopping it can cost the quorum or data: first run \`lanekeeper check-pool\`. If it joined by mistake, a runbook removes it: \`${plan}\`. ${failedText(roster)}`
    : t`${runs} Stop its agent, and run this again when it is listed as failed. ${failedText(roster)}`;
}

/** A server's API has the WAN pool's list too, in which names end with the datacenter. */
async function isInWanPool(
  name: string,
  { roster, view }: RosterSource,
  options: RosterOptions,
): Promise<boolean> {
  const mayBeThere = hasWanPool(roster.kind) && options.poolType === undefined && name.includes(".");
  if (!mayBeThere || view?.info.attach !== "api") return false;

  const wan = await readRoster({ ...options, poolType: "wan" });
  return wan.ok && wan.value.roster.members.some((member) => member.name === name);
}

function failedText({ members, isPartial }: Roster): string {
  const failed = members.filter(({ state }) => state === "failed");
  const listed =
    failed.length === 0 ? t`No member is listed as failed.` : t`Listed as failed: ${namesText(failed)}.`;
  return isPartial === true ? t`${listed} ACLs may hide others: see --token-file.` : listed;
}
