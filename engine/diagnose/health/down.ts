/** The plainest troubles, which one member list shows: servers or a whole network are down. */
import { either, joinMessages, listed, msg, term, type Message } from "../../base/message.ts";
import { isWanPool, raftProductOf } from "../../base/products.ts";
import { compareNames } from "../../view/nameOrder.ts";
import { noLeaderSentence, type RaftPeer } from "../../view/servers.ts";
import { SETTLED_MS } from "../../view/timings.ts";
import { clusterName, isPresent, isWanSelf } from "../evidence/member.ts";
import { isPeer, peerName } from "../evidence/raft.ts";
import type { Found } from "./cause.ts";
import { failedNetworks, type FailedNetwork } from "./failedNetworks.ts";
import { isOver } from "./outages.ts";
import { serverOf } from "./raftCluster.ts";
import { missingServers, summaryOf, type Servers } from "./servers.ts";
import type { HealthMember } from "../evidence/signals.ts";
import type { Tally } from "./tally.ts";

export function hasSettled({ forMs = Infinity }: { readonly forMs?: number | undefined }): boolean {
  return forMs >= SETTLED_MS;
}

function namesOf(members: readonly HealthMember[]): string[] {
  return members.map(({ name }) => name).sort(compareNames);
}

/** Finds a member that lists all others as failed. It more likely lost its network than that all others stopped. */
export function aloneInList(tally: Tally): Found[] {
  return tally.all("states").flatMap((states) => {
    const [alone, other] = states.members.filter(isPresent);
    if (alone === undefined || other !== undefined || !states.isComplete) return [];
    const failed = states.members.filter(
      ({ name, state }) => state === "failed" && !tally.explained.has(name) && !tally.wasStopped(name),
    );
    const [servers] = missingServers(tally.pool, states);
    // If only servers have failed, a lost quorum is as likely, and more urgent.
    const enough = servers === undefined ? 0 : servers.size - servers.running.length + 1;
    const isOwn = (member: HealthMember): boolean => ["", clusterName(alone)].includes(clusterName(member));
    if (failed.length < Math.max(2, enough) || !failed.some(isOwn)) return [];
    const name = tally.names([alone.name]);
    return {
      ...cutOff(tally, alone.name, msg`It lists all ${failed.length} other members as failed.`),
      affected: namesOf(failed),
      toBeCertain: joinMessages([
        msg`Ask another member. If the others are really down, ${name} isn't at fault.`,
        servers === undefined
          ? ""
          : msg`Then ${placeOf(servers)} has lost its quorum: start its servers first.`,
      ]),
    };
  });
}

/** A member that can't even send suspects no other, so its own list may look perfect. */
export function excluded(tally: Tally): Found[] {
  const members = tally.all("excluded").flatMap(({ member }) => (tally.wasStopped(member) ? [] : [member]));
  const [first] = members;
  if (first === undefined) return [];
  const evidence = msg`${members.length}{It answers|They answer} this machine, but the others list
    ${members.length}{it|them} as gone.`;
  const found = cutOff(tally, first, evidence);
  if (members.length === 1) return [found];
  const names = tally.names(members);
  const sentence = msg`The pool is split: ${names} run, but are cut off from the other members.`;
  return [{ ...found, kind: "split", members: [], affected: members, sentence }];
}

export function cutOff(tally: Tally, member: string, evidence: Message): Found {
  return {
    kind: "cutOff",
    certainty: "likely",
    members: [member],
    sentence: msg`${tally.described([member])} runs, but is probably cut off from all other members.`,
    evidence: [evidence],
  };
}

/** Reports a lost quorum without delay, even if another finding explains why the servers are missing. */
export function quorumLost(tally: Tally, servers: Servers): Found[] {
  const { states, down } = servers;
  const arePeersRead = peersOf(servers) !== undefined;
  const mayBeStarting = down.length === 0 && !isLasting(servers);
  if (!arePeersRead && (areOutsideWan(servers) || mayBeStarting)) return [];
  const found = aboutServers(tally, servers);
  const network = failedNetworks(states).find((each) => holdsAny(each, servers));
  const lost = arePeersRead
    ? msg`There is no leader in ${placeOf(servers)}, because the quorum is lost: ${headCount(servers)}.`
    : msg`The quorum of ${placeOf(servers)} is probably lost: ${headCount(servers)}.`;
  return [
    {
      ...found,
      kind: "quorumLost",
      toBeCertain: joinMessages([
        found.missing === "majority" && network === undefined
          ? msg`That command also shows which servers vote.`
          : (found.toBeCertain ?? ""),
        states.members.filter(isPresent).length > 1
          ? ""
          : msg`The member that was asked may instead be cut off.`,
      ]),
      members: [...new Set([...found.members, ...namesOf(network?.members ?? [])])],
      sentence: joinMessages([
        lost,
        network === undefined ? whoIsDown(tally, servers) : allGone(tally, network),
        whoHasNoVote(tally, servers),
      ]),
      ...(network && { scope: "network", host: network.range }),
    },
  ];
}

/** Keeps the finding of an outage that nothing shows any more, but that no leader has ended. */
export function outageGoesOn(tally: Tally, servers: Servers): Found[] {
  const { cluster, running, size, states } = servers;
  const outage = states.outages?.find((each) => each.cluster === cluster);
  if (outage === undefined || isOver(outage, summaryOf(servers))) return [];

  const isAnyMissing = running.length < size;
  return [
    {
      ...aboutServers(tally, servers),
      id: outage.id,
      kind: outage.kind,
      certainty: "likely",
      sentence: joinMessages([
        msg`No leader has been seen in ${placeOf(servers)} since the outage began.`,
        isAnyMissing ? msg`${whoIsDown(tally, servers)} A server that came back may have lost its vote.` : "",
      ]),
      missing: isAnyMissing ? "stopped" : undefined,
      port: rpcPort(tally, servers),
    },
  ];
}

export function rpcPort({ pool }: Tally, { running: [server] }: Servers): number {
  return server?.agent.rpcPort || raftProductOf(pool.kind).raft.port;
}

/** The Raft peers; undefined if they weren't read, or there are none. */
function peersOf({ raft }: Servers): readonly RaftPeer[] | undefined {
  return raft?.peers.length === 0 ? undefined : raft?.peers;
}

export function networkDown(tally: Tally): Found[] {
  return tally.all("states").flatMap((states) => {
    const members = states.members.filter((member) => isPresent(member) || !tally.explained.has(member.name));
    return failedNetworks({ members })
      .filter((network) => network.members.some(hasSettled))
      .map((network): Found => {
        const servers = missingServers(tally.pool, states).find((each) => holdsAny(network, each));
        return {
          kind: "networkDown",
          certainty: "likely",
          about: network.range,
          members: namesOf(network.members),
          sentence: joinMessages([allGone(tally, network), servers === undefined ? "" : whatIsLeft(servers)]),
          evidence: [msg`Members in other networks are alive.`],
          toBeCertain: msg`Gossip can't tell whether they are down, out of reach, or were all terminated.`,
          host: network.range,
        };
      });
  });
}

export function serversDown(tally: Tally): Found[] {
  const isUnreported = (servers: Servers): boolean => {
    const explained = servers.down.filter(({ name }) => tally.explained.has(name));
    const hasNoLeader = servers.raft?.leader === "" && !servers.raft.isRecent;
    return !hasNoLeader && servers.tolerance >= 0 && explained.length < servers.size - servers.running.length;
  };
  return missingServers(tally.pool)
    .filter((servers) => (isUnreported(servers) || areOutsideWan(servers)) && isLasting(servers))
    .map((servers) => (areOutsideWan(servers) ? outsideWan(tally, servers) : tooFew(tally, servers)));
}

function tooFew(tally: Tally, servers: Servers): Found {
  return {
    ...aboutServers(tally, servers),
    kind: "serversDown",
    sentence: joinMessages([
      lacksLeader(servers) ? noLeaderSentence(placeOf(servers), servers.raft?.mayHaveLeader) : "",
      whoIsDown(tally, servers),
      mayBeNew(servers)
        ? msg`In ${placeOf(servers)}, ${headCount(servers)}. A new cluster has no leader until all have joined.`
        : whatIsLeft(servers),
    ]),
  };
}

function lacksLeader({ raft, states }: Servers): boolean {
  return raft?.leader === undefined ? states.isLeaderMissed === true : raft.leader === "";
}

/** A server that the WAN pool has never listed may run, and vote, behind a closed port. */
function areOutsideWan(servers: Servers): boolean {
  return servers.running.some(isWanSelf) && mayBeNew(servers);
}

function outsideWan(tally: Tally, servers: Servers): Found {
  const { running, size } = servers;
  return {
    ...aboutServers(tally, servers),
    kind: "serversDown",
    certainty: "likely",
    sentence: msg`The WAN pool lists only ${running.length} of the ${size} servers of ${placeOf(servers)}.
      ${size - running.length}{The other is|The others are} down, or out of reach over the WAN.`,
    scope: "datacenter",
    host: servers.cluster,
  };
}

/** Whether the shortage of servers has lasted long enough to rule out a restart or a cluster that is starting. */
function isLasting({ down, running }: Servers): boolean {
  return down.length > 0 ? down.some(hasSettled) : running.every(hasSettled);
}

/** Whether there may be an extra server, added as a replacement: the expected number run, and none was seen to go. */
function isOneTooMany({ running, expected, down }: Servers): boolean {
  const isOld = ({ state, forMs }: HealthMember): boolean => state === "left" && forMs === undefined;
  return running.length >= Math.max(3, expected) && expected > 0 && down.every(isOld);
}

function mayBeNew({ down, untagged, raft }: Servers): boolean {
  return (raft?.peers.length ?? 0) === 0 && down.length + untagged.length === 0;
}

function holdsAny({ members }: FailedNetwork, { down }: Servers): boolean {
  return down.some((server) => members.includes(server));
}

function aboutServers(tally: Tally, servers: Servers): Omit<Found, "kind" | "sentence"> {
  const { cluster, down, expected, raft, untagged } = servers;
  const peers = raft?.areVotersRead === true ? peersOf(servers) : undefined;
  const sureness = peers === undefined ? "likely" : "certain";
  const { listPeers } = raftProductOf(tally.pool.kind).raft;
  const left = down.filter(({ state }) => state === "left");
  return {
    certainty: isOneTooMany(servers) ? "possible" : sureness,
    members: namesOf(down),
    who: whomToStart(tally, servers),
    deadPeer: raft?.leader ? raft.missing[0] : undefined,
    missing: standingOfMissing(servers),
    host: namesOf(servers.running)[0] ?? "",
    // The same in the LAN and the WAN pool, where the names end with the datacenter.
    about:
      down.length === 0 ? cluster : String(down.map(({ name }) => name.replace(`.${cluster}`, "")).sort()),
    evidence: [
      down.length > 0 && left.length === 0
        ? msg`The pool lists ${tally.names(namesOf(down))} as failed.`
        : "",
      left.length === 0
        ? ""
        : msg`${tally.names(namesOf(left))} ${left.length}{is|are} listed as left, which Autopilot also does
          to a server that crashed.`,
      expected > 1 ? msg`The servers expect ${expected} (\`bootstrap_expect\`).` : "",
      down.some((server) => untagged.includes(server))
        ? msg`Gossip no longer says whether ${tally.names(namesOf(down))} ${down.length}{was a server|were
          servers}: that is inferred from names and numbers.`
        : "",
      peers === undefined
        ? ""
        : msg`Raft has ${peers.filter(({ voter }) => voter).length}{one voter|# voters}.`,
    ].filter((line) => line !== ""),
    toBeCertain:
      peers === undefined ? msg`Run \`${term(listPeers)} -stale\` on a server of ${placeOf(servers)}.` : "",
  };
}

export function placeOf({ cluster }: Servers): Message {
  return cluster || msg`the cluster`;
}

/** Those that have left come last, because they have probably lost their votes. */
export function whomToStart(tally: Tally, servers: Servers): Message {
  const left = servers.down.filter(({ state }) => state === "left");
  const names = [...namesOf(servers.down.filter((server) => !left.includes(server))), ...namesOf(left)];
  return names.length > 0 ? tally.names(names) : missingPeers(servers);
}

function missingPeers({ raft }: Servers): Message {
  const names = raft?.missing.map(peerName).sort(compareNames) ?? [];
  return names.length === 0 ? msg`the missing servers` : listed(names);
}

function headCount({ running, size, raft, tolerance }: Servers): Message {
  const showsLostQuorum = raft?.leader === "" && raft.peers.length > 0 && tolerance < 0;
  // Servers that aren't peers have no vote.
  if (showsLostQuorum && raft.missing.length > size - running.length)
    return msg`${raft.missing.length} of Raft's ${raft.peers.length} peers ${raft.missing.length}{is|are} missing`;
  return msg`${running.length} of ${size}{1 server|# servers} ${running.length}{runs|run}`;
}

function whatIsLeft(servers: Servers): Message {
  const { tolerance, raft, untagged, down } = servers;
  const unplaced = untagged.filter((member) => member.state === "failed" && !down.includes(member));
  if (raft === undefined && down.length + unplaced.length >= servers.running.length && unplaced.length > 0)
    return msg`In ${placeOf(servers)}, ${headCount(servers)}. The quorum may be lost, if ${listed(namesOf(unplaced))} ${unplaced.length}{was a server|were servers}.`;
  if (tolerance !== 0 || lacksLeader(servers)) return msg`In ${placeOf(servers)}, ${headCount(servers)}.`;
  return raft?.areVotersRead !== true
    ? msg`In ${placeOf(servers)}, ${headCount(servers)}, so one more failure would probably cost the quorum.`
    : msg`In ${placeOf(servers)}, ${headCount(servers)}, so one more failure would cost the quorum.`;
}

/** More candidates than this are no help. */
const CANDIDATES_MAX = 4;

export function whoIsDown(tally: Tally, servers: Servers): Message {
  const { down, untagged, running, size, raft } = servers;
  const names = tally.described(namesOf(down));
  if (down.length > 0)
    return isWanPool(tally.pool.kind, tally.pool.poolType)
      ? msg`${down.length}{Server|Servers} ${names} ${down.length}{is|are} down, or out of reach over the WAN.`
      : msg`${down.length}{Server|Servers} ${names} ${down.length}{is|are} down.`;
  if (raft !== undefined && raft.missing.length > 0) return msg`No server runs at ${missingPeers(servers)}.`;
  const missing = msg`${size - running.length}{A server is|# servers are} missing`;
  return untagged.length === 0 || untagged.length > CANDIDATES_MAX
    ? msg`${missing}.`
    : msg`${missing}, perhaps ${either(namesOf(untagged))}.`;
}

function whoHasNoVote(tally: Tally, servers: Servers): Message {
  const voters = peersOf(servers)?.filter(({ voter }) => voter);
  if (voters === undefined) return "";

  const names = namesOf(
    servers.running.filter(
      (server) => !servers.raft?.moved.includes(server) && !voters.some((peer) => serverOf(peer, [server])),
    ),
  );
  return names.length === 0
    ? ""
    : msg`${tally.names(names)} ${names.length}{runs, but has|run, but have} no vote.`;
}

function standingOfMissing(servers: Servers): Found["missing"] {
  const { down, running, size, tolerance } = servers;
  const peers = peersOf(servers);
  if (peers === undefined && tolerance < 0 && running.length > 0) return "majority";
  if (peers === undefined) return mayBeNew(servers) ? "neverSeen" : "stopped";
  const stillPeers = down.filter((server) => isPeer(server, { peers }));
  const arePeers = stillPeers.length === down.length;
  const areForgottenPeers =
    tolerance < 0 && down.length === servers.raft?.missing.length && down.every(({ ip }) => ip === "");
  if ((arePeers || areForgottenPeers) && peers.length >= size) return "peers";
  return tolerance >= 0 && stillPeers.length === 0 && 2 * running.length <= size ? "removed" : "stopped";
}

function allGone(tally: Tally, { range, members }: FailedNetwork): Message {
  return msg`All members in ${range} are gone: ${tally.names(namesOf(members))}.`;
}
