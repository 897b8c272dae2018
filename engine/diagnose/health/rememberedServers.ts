/** Finds the servers of a monitor's list (`view/pool/serverList.ts`) among the members of a pool. */
import { fullName, withoutDatacenter } from "../../view/kinds/subject.ts";
import { isGone } from "../../view/members/memberStates.ts";
import { isPresent, memberByName } from "../evidence/member.ts";
import type { HealthMember, States } from "../evidence/signals.ts";

interface RememberedServers {
  /** How many should run. Undefined without a list. */
  readonly size?: number;
  /** Those that should run, and are gone. It includes those that the pool has forgotten. */
  readonly missing: readonly HealthMember[];
  readonly retired: readonly HealthMember[];
}

/** `members` are the datacenter's servers, and the members that may have been some. */
export function rememberedServers(
  datacenter: string,
  members: readonly HealthMember[],
  { expectedServers, isComplete, members: all }: States,
): RememberedServers {
  const list = expectedServers?.find((each) => each.datacenter === datacenter);
  const running = members.find(isPresent);
  if (list === undefined || running === undefined || !isComplete) return { missing: [], retired: [] };

  const hasWanNames = withoutDatacenter(running.name, [datacenter]) !== running.name;
  const nameInPool = (name: string): string => (hasWanNames ? fullName(name, datacenter) : name);
  const goneAs = (name: string): HealthMember[] =>
    members.filter((member) => withoutDatacenter(member.name, [datacenter]) === name && isGone(member.state));

  const missing = list.servers.flatMap(({ name, ip, isLongGone }): HealthMember[] => {
    const listed = all.find((member) => [name, nameInPool(name)].includes(member.name));
    const agent = { ...running.agent, nodeId: "" };
    // Consul's catalog still has a server that the asked agent has forgotten, but doesn't say that it is one.
    if (listed && isGone(listed.state) && goneAs(name).length === 0) return [{ ...listed, ip, agent }];
    // An agent that has just started lists no other server, so one that has only just vanished isn't named yet.
    if (listed || !isLongGone) return goneAs(name);
    return [{ ...memberByName(nameInPool(name)), ip, state: "reaped", agent }];
  });
  return { size: list.size, missing, retired: list.retired.flatMap(goneAs) };
}
