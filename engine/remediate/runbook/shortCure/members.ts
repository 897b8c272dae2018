/** Who takes part in the short cure. */
import type { SideKey } from "../../firewall/sides.ts";
import { sharedDatacenter, type CaseMember, type RunbookCase } from "../case.ts";
import { downMembers, type Journal } from "../journal.ts";

/** The members of both sides, without Nomad's servers of other regions. */
export function cureMembers(runbookCase: RunbookCase, side?: SideKey): CaseMember[] {
  const shared = sharedDatacenter(runbookCase);
  return runbookCase.members.filter(
    (member) =>
      (side === undefined ? member.side !== "apart" : member.side === side) &&
      (!member.isServer || member.datacenter === shared),
  );
}

/** Those that were up when the runbook was opened, and that the user hasn't declared stopped. */
export function runningMembers(journal: Journal, side?: SideKey): CaseMember[] {
  const down = downMembers(journal);
  return cureMembers(journal.case, side).filter(
    ({ id, state }) => state !== "failed" && state !== "left" && !down.has(id),
  );
}

export function runningServers(journal: Journal, side?: SideKey): CaseMember[] {
  return runningMembers(journal, side).filter(({ isServer }) => isServer);
}

/** Those that may start again, with the other side in their files. Autopilot marks a crashed server as left. */
export function stoppedMembers(journal: Journal, side: SideKey): CaseMember[] {
  const running = new Set(runningMembers(journal, side));
  return cureMembers(journal.case, side).filter((member) => !running.has(member));
}
