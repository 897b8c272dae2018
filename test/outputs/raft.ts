/** What Consul would say about Raft, which a test cluster lacks. The first server leads while most servers run. */
import { leaderUnknown } from "../../engine/observe/client/connection/apiProblems.ts";
import type { AgentReading } from "../../engine/observe/client/members/answer.ts";
import type { RaftStatus } from "../../engine/protocol/products/statusCalls.ts";
import type { Cluster } from "../../engine/simulate/testCluster/cluster.ts";
import type { RaftPeer } from "../../engine/view/pool/raft.ts";
import { urlOf } from "./agentApi.ts";
import { agentOf } from "./testCluster.ts";

const TIMEOUT = { kind: "timeout", message: "The agent didn't answer in time.", advice: "" } as const;

/** The answers of the first server of `own`. No question is forwarded to or from the datacenter that is `cutOff`. */
export function raftAnswers(cluster: Cluster, own: string, cutOff?: string): Partial<AgentReading> {
  const agent = agentOf(cluster, `${own}-server-1`);
  const others = cluster.spec.datacenters.flatMap(({ name, servers }) =>
    name !== own && servers > 0 ? name : [],
  );
  const isReached = (name: string): boolean => own !== cutOff && name !== cutOff;

  return {
    apiHost: agent.plan.lan.ip,
    raft: peersIn(cluster, own),
    status: statusIn(cluster, own),
    otherReports: others.filter(isReached).map((name) => ({
      reporter: `${urlOf(agent)}, ${name}`,
      self: undefined,
      status: statusIn(cluster, name),
      forwardedTo: name,
    })),
    problems: others.filter((name) => !isReached(name)).map((name) => leaderUnknown(name, TIMEOUT)),
  };
}

function peersIn({ agents }: Cluster, datacenter: string): RaftPeer[] {
  const servers = agents.filter(({ plan }) => plan.datacenter === datacenter && plan.role === "server");
  const hasQuorum = 2 * servers.filter(({ state }) => state === "running").length > servers.length;
  return servers.map(({ plan }, at) => ({
    id: plan.id,
    node: plan.name,
    address: `${plan.lan.ip}:8300`,
    voter: true,
    leader: hasQuorum && at === 0,
  }));
}

function statusIn(cluster: Cluster, datacenter: string): RaftStatus {
  const peers = peersIn(cluster, datacenter);
  return {
    leader: peers.find(({ leader }) => leader)?.address ?? "",
    peers: peers.map(({ address }) => address),
  };
}
