/** Asks more members of a LAN pool for their lists. An agent that has restarted no longer lists the dead, but others do. */
import { isServer, type RosterMember } from "../../diagnose/evidence/member.ts";
import { CHECKED_MAX } from "../../observe/check/plan.ts";
import { contactable } from "../../observe/client/connection/ranges.ts";
import { rosterOfView } from "../../remediate/firewall/roster.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import { findMember, memberRow, type PoolView } from "../../view/pool/poolView.ts";
import { stateAt, type WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { askAddress } from "./askOnce.ts";
import type { LocalSession } from "../../service/watch/localSession.ts";

/** Asks as many as a check does, clients first. It tries failed members too, which answer if the pool is only split. */
export async function listsOfMembers(
  { view, request }: LocalSession,
  whole: WholeCluster,
): Promise<PoolView[]> {
  if (view === undefined || request.api !== undefined || request.plane !== "lan") return [];

  // An API may still have an address that gossip has forgotten.
  const members = rosterOfView(view)
    .members.map((member) => {
      const { ip, port } =
        member.ip === "" ? memberRow(whole.view, whole.rowOf({ view, id: member.id }) ?? -1) : member;
      return { ...member, ip, port };
    })
    .filter(({ id, ip }) => ip !== "" && !view.reporters.some(({ member }) => member === id))
    .filter(contactable(request.seed.host, request.confirmedCidrs))
    .sort((a, b) => Number(isServer(a)) - Number(isServer(b)));

  const asked = ["alive", "failed"].flatMap((wanted) =>
    members.filter(({ state }) => state === wanted).slice(0, CHECKED_MAX),
  );
  const lists = await Promise.all(asked.map((member) => listOf(member, request)));
  return lists.filter((list) => list !== undefined);
}

/** Undefined if the member doesn't answer, or another agent has its address now. */
async function listOf(
  { name, ip, port }: RosterMember,
  request: AttachRequest,
): Promise<PoolView | undefined> {
  const { view } = await askAddress({
    ...request,
    poolId: `${request.poolId}/${name}`,
    seed: { host: ip, port },
    seedMember: undefined,
    fallbacks: undefined,
    confirmedCidrs: [],
    asksServers: false,
  });
  if (view === undefined) return undefined;

  const id = findMember(view, name);
  return id !== undefined && stateAt({ view, id }) === "alive" ? view : undefined;
}
