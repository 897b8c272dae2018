/**
 * The wording of the first steps for a failure in one layer of an agent's communication: DNS, the connection, TLS, the
 * join, the election or ring, or a request. Most of these findings come from errors in logs. It also has the helpers
 * that name a setting as the user's product (`program`) spells it.
 *
 * Each key of `LAYER_STEPS` is a step that the table in `view/kinds/findingKinds.ts` can choose. Its value is the text,
 * or a function of the finding's facts (`StepSituation`). For example, if a Consul agent can't resolve
 * consul.example.net, `checkName` says to run `getent hosts consul.example.net`, and to correct `retry_join` or the
 * resolver. `stepParts.ts` explains `say`, `caution` and `detail`. A "ring" is the hash ring of Loki, Mimir or Tempo.
 */
import { msg, term, type Message } from "../../base/message.ts";
import {
  familyOf,
  hasRaft,
  hasWanPool,
  poolKindOf,
  PRODUCTS,
  raftProductOf,
  RING_PRODUCTS,
  type Plane,
  type ProductId,
} from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import { urlPlaceholder } from "../../view/kinds/subject.ts";
import { clusterName, isServer } from "../evidence/member.ts";
import { askFor, listPeers } from "../model/checks.ts";
import type { StepSituation } from "../model/finding.ts";
import { removeOldClient, removeOldServer } from "./identitySteps.ts";
import {
  caution,
  detail,
  say,
  targetOf,
  whereToRun,
  withTarget,
  type ScopedStepPart,
  type Parts,
  type StepWords,
} from "./stepParts.ts";

/**
 * The warning after a recovery. The servers that were left out could form a quorum of their own, and would then rejoin
 * without the data that was written since.
 */
export const NEVER_RETURN = msg`A server that is missing from peers.json must never return to that cluster with its old \`raft\` folder.`;

/** What to call a setting if its name in the user's product isn't known. */
const UNNAMED_SETTINGS = {
  join: msg`the join addresses`,
  bind: msg`the bind address`,
  advertise: msg`the advertised address`,
  label: msg`the cluster label`,
};

export const KEEP_SERVERS = caution(msg`Don't force-leave a server or delete its data.`);

/**
 * The last resort for a cluster without a leader: recovery with peers.json. `condition` introduces the command, as in
 * "Only if they are lost for good:".
 *
 * The command must be told which cluster to read. Normally `needsSource` makes the report append the address or files
 * that the user gave. But if the user gave an agent in fra and the trouble is in ams (`isReadFromAfar`), the command
 * gets a placeholder for the URL of a server in ams.
 */
export function recover(condition: Message, situation: StepSituation): Parts {
  // peers.json needs a server that is left.
  if (situation.isNoneLeft)
    return [KEEP_SERVERS, say(msg`${condition} start new servers, and restore a snapshot.`)];

  const target = situation.isReadFromAfar ? targetOf(situation) : undefined;
  return [
    KEEP_SERVERS,
    target === undefined
      ? { ...say(condition, term("lanekeeper peers-json")), needsSource: true }
      : say(condition, `lanekeeper peers-json ${urlPlaceholder(target)}`),
    detail(NEVER_RETURN),
  ];
}

/**
 * The name of a setting in the user's product: "join" is `retry_join` for Consul. A member of a ring advertises one
 * address for gossip and another for requests. For "advertise", a `port` other than the gossip port selects the latter.
 */
export function setting(program: ProductId, which: keyof typeof UNNAMED_SETTINGS, port = 0): Message {
  const { settings, gossipPort } = PRODUCTS[program];
  if (which === "advertise" && familyOf(program) === "ring" && port !== 0 && port !== gossipPort)
    return ringAddress(program);
  return settings[which] === undefined ? UNNAMED_SETTINGS[which] : msg`\`${settings[which]}\``;
}

/** Consul's servers have a second address, for the WAN pool. */
export function advertiseSetting(program: ProductId, port?: number, plane?: Plane): Message {
  return hasWanPool(poolKindOf(program)) && plane === "wan"
    ? term("`advertise_addr_wan`")
    : setting(program, "advertise", port);
}

/**
 * Names the setting for the address that an instance registers in the ring. With another product's setting the member
 * may not start, so if the product isn't known, the text lists the setting of each.
 */
export function ringAddress(program: ProductId): Message {
  const name = PRODUCTS[program].settings.ingesterAddress;
  const ofEach = RING_PRODUCTS.map(
    (id) => `${PRODUCTS[id].name}: \`${PRODUCTS[id].settings.ingesterAddress}\``,
  );
  return name === undefined
    ? msg`its ring address (for ingesters of ${ofEach.join(", ")})`
    : msg`its ring address (for ingesters: \`${name}\`)`;
}

/** The path of the status page of the ingesters' ring. If the product isn't known, it gives both Mimir's and Loki's. */
export function ingestersPage(program: ProductId): Message {
  const { loki, mimir } = PRODUCTS;
  return (
    PRODUCTS[program].ingestersPage ?? msg`${mimir.ingestersPage ?? ""} (Loki: ${loki.ingestersPage ?? ""})`
  );
}

export function ownAddress(program: ProductId, port = 0, plane?: Plane): Message {
  return msg`On that member, set ${advertiseSetting(program, port, plane)} to an address that the others can reach (in a container: the host's). Then restart it.`;
}

/**
 * Extracts the Service and the namespace from a DNS name in Kubernetes: `POD.SERVICE.NAMESPACE.svc…` (the pod is
 * optional), `POD-0.SERVICE`, or `SERVICE`. The last two forms have no namespace.
 */
const SERVICE = /^(?:[\w-]+\.)?([\w-]+)\.([\w-]+)\.svc\b|^(?:[\w-]+-\d+\.)?(\w[\w-]*)$/;

function checkName({ program, host = "" }: StepSituation): Parts {
  if (host.startsWith("-"))
    return [say(msg`Put ${host} before the addresses. After them, it counts as one.`)];

  // Stays English, since a shell command must not be translated.
  return [
    say(msg`Run this where the agent runs:`, `getent hosts ${quoteIfNeeded(host || "NAME")}`),
    say(msg`Correct the name in ${setting(program, "join")}, or the resolver.`),
  ];
}

function checkService(situation: StepSituation): Parts {
  const [, long, namespace = situation.namespace ?? "NAMESPACE", service = long] =
    SERVICE.exec(situation.host ?? "") ?? [];
  if (service === undefined) return checkName(situation);

  return [
    say(msg`List the Service's pods:`, `kubectl -n ${namespace} get endpoints ${service}`),
    say(
      msg`A headless Service lists only ready pods: start them, correct its selector, or set \`publishNotReadyAddresses: true\`.`,
    ),
  ];
}

/** If the failed call was a join, asks whether its address belongs in the join list at all. */
function checkJoinAddress({ program, purpose, host = "", port }: StepSituation): Parts {
  if (purpose !== "join") return [];

  const list = port === PRODUCTS[program].wanPort ? term("`retry_join_wan`") : setting(program, "join");
  return [say(msg`Check that ${host} belongs in ${list}.`)];
}

/** Explains the word MEMBER in a command such as `curl http://MEMBER/ring`. Returns "" if the command doesn't have it. */
export function aboutPlaceholder(command: string): Message {
  if (command.includes("//MEMBER:")) return msg`Replace MEMBER with the member's host.`;
  return command.includes("//MEMBER/") ? msg`Replace MEMBER with the member's host and HTTP port.` : "";
}

export function seeWhoListens(host: string, port: number): ScopedStepPart {
  // Stays English, since a shell command must not be translated.
  return say(
    msg`On ${host}, see whether an agent listens, and at which address:`,
    `ss -ltnp 'sport = :${port}'`,
  );
}

function curlPage(path: string): string {
  // Stays English, since a shell command must not be translated.
  return `curl http://MEMBER${path}`;
}

function readPage(text: Message, ...commands: readonly string[]): Parts {
  const note = aboutPlaceholder(commands.join());
  return [say(text, ...commands), ...(note === "" ? [] : [say(note)])];
}

function readPeers(situation: StepSituation): ScopedStepPart {
  const { program } = situation;
  return hasRaft(program)
    ? say(msg`Run this on each server:`, withTarget(listPeers(program), situation))
    : say(msg`List Raft's peers on each server, with \`-stale\`.`);
}

function removeOldName(situation: StepSituation): Parts {
  const { program, members: [old] = [], successor = "" } = situation;
  const { commands } = PRODUCTS[program];
  if (old === undefined || commands === undefined) return [say(msg`Force-leave the old name.`)];

  if (isServer(old)) {
    // Consul's command takes the name that the server has in its LAN pool.
    const inOwnPool = (name: string): string =>
      (hasWanPool(poolKindOf(program)) &&
        situation.plane === "wan" &&
        nodeOfWanName(name, clusterName(old))) ||
      name;
    const server = { name: inOwnPool(old.name), successor: inOwnPool(successor) };
    const where = msg`a server of ${whereToRun(situation)}`;
    const { advice, line } = removeOldServer(server, poolKindOf(program), where);
    return [say(advice, line)];
  }

  const { advice, line } = removeOldClient(
    old.name,
    poolKindOf(program),
    msg`an agent of ${whereToRun(situation)}`,
  );
  return [say(advice, line)];
}

export const LAYER_STEPS = {
  describePod: ({ host = "", namespace = "NAMESPACE" }) => [
    say(
      msg`Read the pod's events:`,
      `kubectl -n ${quoteIfNeeded(namespace)} describe pod ${quoteIfNeeded(host)}`,
    ),
    detail(msg`A pod that is pending lacks a node or a volume; one that crashes says why in its log.`),
  ],
  checkName,
  checkService,
  checkResolver: msg`Check the name servers in this host's /etc/resolv.conf, and that port 53 is open to them.`,
  checkClusterDns: [
    say(msg`List the cluster's DNS pods:`, "kubectl -n kube-system get pods -l k8s-app=kube-dns"),
    say(msg`If they run, check this pod's \`dnsPolicy\`, and that NetworkPolicies allow port 53.`),
  ],
  bindAddress: ({ program }) =>
    msg`Set ${setting(program, "bind")} to this host's address in the network. A development agent (\`-dev\`) binds loopback.`,
  ownAddress: ({ program, port, members, plane }) => ownAddress(program, port ?? members?.[0]?.port, plane),
  correctRingAddress: ({ program, members = [] }) => [
    say(
      msg`Unless the distributors reach ${members.length}{it|them} there, correct ${ringAddress(program)}.`,
    ),
    caution(msg`Restart only one instance at a time.`),
  ],
  advertiseRpc: msg`On those servers, set \`advertise.rpc\` to an address that clients can reach, with the same port. Restart them one at a time.`,
  correctPort: ({ program, purpose }) => {
    const { gossipPort, raft } = PRODUCTS[program];
    return purpose === "rpc" && raft !== undefined
      ? msg`Use port ${raft.port} for the servers: in this agent's list of them, and in the RPC address that they advertise.`
      : msg`Use port ${gossipPort} in ${setting(program, "join")}.`;
  },
  exposePorts: msg`That looks like a pod's address. Set \`server.exposeGossipAndRPCPorts: true\` in the chart, or route the pods' network to this host.`,
  findPods: (situation) => [
    ...checkJoinAddress(situation),
    say(
      msg`In Kubernetes, see whether a pod has that address now:`,
      `kubectl get pods -A -o wide | grep -wF ${quoteIfNeeded(situation.host ?? "")}`,
    ),
  ],
  testPort: (situation) => {
    const { kind, host = "", port = 0 } = situation;
    // Stays English, since a shell command must not be translated.
    return [
      ...checkJoinAddress(situation),
      kind === "cutOffHost"
        ? say(
            msg`On this agent's host, check the firewall and the route:`,
            `ip route get ${quoteIfNeeded(host)}`,
          )
        : seeWhoListens(host, port),
    ];
  },
  correctJoin: ({ program, host = "" }) => [
    say(
      msg`Check ${setting(program, "join")}. If ${host} is meant, start the agent there or forward the port.`,
    ),
    // Stays English, since a shell command must not be translated.
    detail(msg`Check each name in that list where the agent runs:`, term("getent hosts NAME")),
  ],
  checkCertificate: [
    // Stays English, since a shell command must not be translated.
    say(
      msg`Compare the TLS settings and clocks of both ends. This shows a certificate's dates, names and issuer:`,
      term("openssl x509 -noout -text -in FILE"),
    ),
  ],
  readOtherLog: ({ host = "" }) =>
    msg`Read the log of ${host} for the same time. The end that cuts a connection logs why.`,
  reopenRpc: (situation) => [
    { ...readPeers(situation), only: "inFull" },
    say(
      msg`Open port ${situation.port ?? 0} between the servers that run. If none has a leader, start the others again.`,
    ),
    ...recover(msg`Only if they are lost for good:`, situation),
  ],
  readPeers: (situation) => [
    readPeers(situation),
    say(msg`That shows whether the others have a leader, and who votes.`),
    caution(msg`Don't delete any data.`),
  ],
  readRing: ({ program, ringPage = PRODUCTS[program].ingestersPage }) =>
    ringPage === undefined
      ? readPage(
          msg`See which instances are healthy. Use the first command for Loki, otherwise the second:`,
          ...["/ring", "/ingester/ring"].map(curlPage),
        )
      : readPage(msg`See which instances this member lists, and which are healthy:`, curlPage(ringPage)),
  compareReplicas: msg`Compare the healthy instances with \`replication_factor\`: a write needs more than half of that number.`,
  checkLive: ({ liveCheck = "" }) => [say(msg`See what fails now, from where this agent runs:`, liveCheck)],
  fixOwnError: ({ liveCheck = "" }) => [
    say(
      msg`Fix that error first, on the agent that logs it. Then see whether anything still fails:`,
      liveCheck,
    ),
  ],
  readMembers: ({ program }) =>
    readPage(msg`See which members this agent lists now:`, askFor(program).members.command),
  findCaller: ({ program }) => [
    say(
      msg`See whether the name that a client asks for has servers:`,
      `${askFor(program).members.command}${program === "consul" ? " -wan" : ""}`,
    ),
  ],
  chooseStore: msg`This member looks for a ring in Consul. Set \`kvstore.store: memberlist\` for each ring, or correct Consul's address.`,
  startConsul: ({ host = "", port = 0 }) =>
    msg`Start Consul's agent on ${host}, port ${port}, or correct \`consul { address }\` in Nomad's config. Without Consul, list Nomad's servers in \`server_join\`.`,
  checkApiLimit: msg`Check whether that agent has restarted, whether it expects HTTPS, and whether this host has more connections than its \`limits.http_max_conns_per_client\` allows.`,
  findApi: ({ program, port = 0 }) => {
    const option = hasRaft(program)
      ? `\`${raftProductOf(program).api.addressVariable}\``
      : msg`the client's address`;
    return [
      say(msg`See what listens there:`, `ss -ltnp 'sport = :${port}'`),
      say(msg`Start the agent, or set ${option} to where it listens. Then:`, askFor(program).members.command),
    ];
  },
  removeOldName,
  awaitOldName: [
    say(msg`If it was renamed, check again in two minutes.`),
    say(msg`If both run, give each its own address and node ID.`),
  ],
  awaitMove: msg`Nothing, unless it lasts for minutes. In that case, check whether an agent with this name still runs at the old address.`,
} as const satisfies Readonly<Record<string, StepWords>>;
