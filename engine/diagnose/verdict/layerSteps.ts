/** The words of the steps for a layer that fails, with the settings and commands of one program. */
import { msg, type Message } from "../../base/message.ts";
import {
  familyOf,
  hasRaft,
  PRODUCTS,
  raftProductOf,
  RING_PRODUCTS,
  type ProductId,
} from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { isServer } from "../evidence/member.ts";
import { askFor, listPeers } from "./checks.ts";
import type { Situation, StepWords } from "./finding.ts";

/** Old servers form a quorum of their own, and then rejoin without what was written since. */
export const NEVER_RETURN = msg`A server that is missing from peers.json must never return to that cluster with its old \`raft\` folder.`;

const UNNAMED_SETTINGS = {
  join: msg`the join addresses`,
  bind: msg`the bind address`,
  advertise: msg`the advertised address`,
  label: msg`the cluster label`,
};

export const RECOVERY = msg`\`lanekeeper peers-json\` prints the recovery. ${NEVER_RETURN}`;

/** A ring advertises one address for gossip and another for requests: `port` says which is meant. */
export function setting(program: ProductId, which: keyof typeof UNNAMED_SETTINGS, port = 0): Message {
  const { settings, gossipPort } = PRODUCTS[program];
  if (which === "advertise" && familyOf(program) === "ring" && port !== 0 && port !== gossipPort)
    return ringAddress(program);
  return settings[which] === undefined ? UNNAMED_SETTINGS[which] : msg`\`${settings[which]}\``;
}

/** Names the setting for the ring address. It must be the right product's, or the member may not start. */
export function ringAddress(program: ProductId): Message {
  const name = PRODUCTS[program].settings.ingesterAddress;
  const ofEach = RING_PRODUCTS.map(
    (id) => `${PRODUCTS[id].name}: \`${PRODUCTS[id].settings.ingesterAddress}\``,
  );
  return name === undefined
    ? msg`its ring address (for ingesters of ${ofEach.join(", ")})`
    : msg`its ring address (for ingesters: \`${name}\`)`;
}

export function ingestersPage(program: ProductId): Message {
  const { loki, mimir } = PRODUCTS;
  return (
    PRODUCTS[program].ingestersPage ?? msg`${mimir.ingestersPage ?? ""} (Loki: ${loki.ingestersPage ?? ""})`
  );
}

export function ownAddress(program: ProductId, port = 0): Message {
  return msg`On that member, set ${setting(program, "advertise", port)} to an address that the others can reach (in a container: the host's). Then restart it.`;
}

/** `POD.SERVICE.NAMESPACE.svc…`, `POD-0.SERVICE`, or `SERVICE`. */
const SERVICE = /^(?:[\w-]+\.)?([\w-]+)\.([\w-]+)\.svc\b|^(?:[\w-]+-\d+\.)?([\w-]+)$/;

function checkName({ program, host = "" }: Situation): Message {
  return msg`Run \`getent hosts ${quoteIfNeeded(host || "NAME")}\` where the agent runs. Correct the name in ${setting(program, "join")}, or the resolver.`;
}

function checkService(situation: Situation): Message {
  const [, long, namespace = situation.namespace ?? "NAMESPACE", service = long] =
    SERVICE.exec(situation.host ?? "") ?? [];
  if (service === undefined) return checkName(situation);
  return msg`Run \`kubectl -n ${namespace} get endpoints ${service}\`. A headless Service lists only ready pods: start them, correct its selector, or set \`publishNotReadyAddresses: true\`.`;
}

function readPeers(program: ProductId): Message {
  return hasRaft(program)
    ? msg`Run \`${listPeers(program)}\` on each server.`
    : msg`List Raft's peers on each server.`;
}

export const LAYER_STEPS = {
  describePod: ({ host = "", namespace = "NAMESPACE" }) =>
    msg`Run \`kubectl -n ${namespace} describe pod ${host}\`, and read its events. A pod that is pending lacks a node or a volume; one that crashes says why in its log.`,
  checkName,
  checkService,
  checkResolver: msg`Check the name servers in this host's /etc/resolv.conf, and that port 53 is open to them.`,
  checkClusterDns: msg`Run \`kubectl -n kube-system get pods -l k8s-app=kube-dns\`. If they run, check this pod's \`dnsPolicy\`, and that NetworkPolicies allow port 53.`,
  bindAddress: ({ program }) =>
    msg`Set ${setting(program, "bind")} to this host's address in the network. A development agent (\`-dev\`) binds loopback.`,
  ownAddress: ({ program, port, members }) => ownAddress(program, port ?? members?.[0]?.port),
  correctPort: ({ program, purpose }) => {
    const { gossipPort, raft } = PRODUCTS[program];
    return purpose === "rpc" && raft !== undefined
      ? msg`Use port ${raft.port} for the servers: in this agent's list of them, and in the RPC address that they advertise.`
      : msg`Use port ${gossipPort} in ${setting(program, "join")}.`;
  },
  exposePorts: msg`That looks like a pod's address. Set \`server.exposeGossipAndRPCPorts: true\` in the chart, or route the pods' network to this host.`,
  findPods: ({ host = "" }) =>
    msg`In Kubernetes, run \`kubectl get pods -A -o wide | grep -wF ${quoteIfNeeded(host)}\`. It shows whether a pod has that address now.`,
  testPort: ({ host = "", port = 0 }) =>
    msg`Run \`nc -vz -w 3 ${quoteIfNeeded(host)} ${port}\` where this agent runs. It shows whether the port answers now.`,
  correctJoin: ({ program, host = "" }) =>
    msg`Check ${setting(program, "join")}, and each name there with \`getent hosts NAME\` where the agent runs. If ${host} is meant, start the agent there or forward the port.`,
  checkCertificate: msg`Compare the TLS settings and clocks of both ends. \`openssl x509 -noout -text -in FILE\` shows a certificate's dates, names and issuer.`,
  readOtherLog: ({ host = "" }) =>
    msg`Read the log of ${host} for the same time. The end that cuts a connection logs why.`,
  reopenRpc: ({ program, port = 0 }) =>
    msg`${readPeers(program)} Open port ${port} between those that run. If none has a leader, start the others again. Don't force-leave or delete any data. If they are gone for good or have moved, ${RECOVERY}`,
  readPeers: ({ program }) =>
    msg`${readPeers(program)} That shows whether the others have a leader, and who votes. Don't delete any data.`,
  readRing: ({ program, ringPage }) =>
    msg`Open the page ${ringPage ?? ingestersPage(program)}. It shows which instances this member sees, and which are healthy.`,
  readMembers: ({ program }) =>
    msg`Run \`${askFor(program).members.command}\` for this agent. It shows which members the agent sees now.`,
  findCaller: ({ program }) =>
    msg`Run \`${askFor(program).members.command}${program === "consul" ? " -wan" : ""}\`. It shows whether the name that a client asks for has servers.`,
  chooseStore: msg`This member looks for a ring in Consul. Set \`kvstore.store: memberlist\` for each ring, or correct Consul's address.`,
  startConsul: ({ host = "", port = 0 }) =>
    msg`Start Consul's agent on ${host}, port ${port}, or correct \`consul { address }\` in Nomad's config. Without Consul, list Nomad's servers in \`server_join\`.`,
  findApi: ({ program, port = 0 }) => {
    const option = hasRaft(program)
      ? `\`${raftProductOf(program).api.addressVariable}\``
      : msg`the client's address`;
    return msg`Run \`ss -ltnp 'sport = :${port}'\` there. Start the agent, or set ${option} to where it listens. Then run \`${askFor(program).members.command}\`.`;
  },
  removeOldName: ({ program, members: [old] = [] }) => {
    const { commands } = PRODUCTS[program];
    return old === undefined || commands === undefined || isServer(old)
      ? msg`${readPeers(program)} Force-leave the old name only if the other voters are a majority without this host: that can take the host out of Raft.`
      : msg`Unless ${old.name} still runs on another host, run \`${commands.forceLeave} -prune ${quoteIfNeeded(old.name)}\`.`;
  },
  awaitMove: msg`Nothing, unless it lasts for minutes. In that case, check whether an agent with this name still runs at the old address.`,
} as const satisfies Readonly<Record<string, StepWords>>;
