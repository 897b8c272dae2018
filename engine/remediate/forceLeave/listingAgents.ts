/**
 * Finds the agents on which a force-leave of a given member will work, so that the advice can say where to run it. Not
 * every agent will do: Consul refuses a name that the agent doesn't list, and an agent that was restarted has forgotten
 * the failed members. A view is the current state of one gossip pool, and a `MemberRef` is one member in it. The view's
 * `reporters` are the agents that were asked for their lists.
 */
import { t } from "../../base/message.ts";
import { isServer } from "../../view/members/datacenters.ts";
import { isObserver } from "../../view/members/role.ts";
import {
  idsWith,
  memberName,
  memberRow,
  stateCode,
  stateOf,
  type MemberId,
  type PoolView,
} from "../../view/pool/poolView.ts";
import { stateAt, type MemberRef } from "../../view/cluster/wholeCluster.ts";
import { isDown } from "../../view/members/memberStates.ts";
import { lineText } from "../firewall/plainText.ts";

/** The running agents that list this failed member, each as `fra-1 (10.1.0.4)`. Servers come first. */
export function agentsThatList(place: MemberRef): string[] {
  return listersOf(place).map(({ member, address }) =>
    member === undefined ? t`the agent at ${address}` : agentText(place.view, member),
  );
}

/** Like `agentsThatList`, but bare names such as `fra-1`. Agents that are known only by an address are left out. */
export function membersThatList(place: MemberRef): string[] {
  return listersOf(place).flatMap(({ member }) =>
    member === undefined ? [] : memberName(place.view, member),
  );
}

function listersOf({
  view,
  id,
}: MemberRef): { readonly member?: MemberId | undefined; readonly address: string }[] {
  const answering = view.reporters.filter(
    ({ problem, answeredAtMs }) => problem === undefined && answeredAtMs > 0,
  );
  const lists = answering.filter(({ member }) => member === undefined || isAgent(view, member));

  // No agent was asked for its list. That happens in a local test cluster, and if Lanekeeper has joined the pool as a member
  // and so has its own list. Take any live agent.
  if (lists.length === 0) {
    const agent = idsWith(view, view.columns.state, stateCode("alive")).find((each) => isAgent(view, each));
    return agent === undefined ? [] : [{ member: agent, address: "" }];
  }

  return lists
    .filter(({ states }) => isDown(stateOf(states[id])))
    .sort((a, b) => Number(isServer(view, b.member ?? -1)) - Number(isServer(view, a.member ?? -1)));
}

/** Whether the member is alive, and isn't a Lanekeeper that has joined the pool to observe it. */
function isAgent(view: PoolView, id: MemberId): boolean {
  return stateAt({ view, id }) === "alive" && !isObserver(view, id);
}

function agentText(view: PoolView, id: MemberId): string {
  const { name, ip } = memberRow(view, id);
  return `${lineText(name, 128)} (${ip})`;
}
