/** The sentences from which findings about missing servers are put together. */
import { either, listed, msg, type Message } from "../../base/message.ts";
import { isWanPool } from "../../base/products.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import { expectedServers } from "../evidence/member.ts";
import { isSameServer, peerName } from "../evidence/raft.ts";
import type { HealthMember } from "../evidence/signals.ts";
import { serverOf } from "./raftCluster.ts";
import { isStillVoter, knownVoters, lacksLeader, peersOf, type Servers } from "./servers.ts";
import type { StepSituation } from "../model/finding.ts";
import { namesInOrder, type Tally } from "../model/tally.ts";

export function placeOf({ cluster }: Servers): Message {
  return cluster || msg`the cluster`;
}

export function whomToStart(
  tally: Tally,
  servers: Servers,
): Pick<StepSituation, "who" | "whoCount" | "stray"> {
  return { ...neededServers(tally, servers), stray: possibleStray(servers) };
}

/** The three servers that expect three all run. The fourth, a laptop, was set up to lead a cluster of its own. */
function possibleStray({ down, running, expected }: Servers): string | undefined {
  if (expected < 2 || running.length < expected) return undefined;
  return down.find((server) => expectedServers(server) === 1)?.name;
}

/** Those that a survivor lists as voters come first. Without Raft's word, those that have left have probably lost their votes. */
function neededServers(tally: Tally, servers: Servers): Pick<StepSituation, "who" | "whoCount"> {
  const { down, raft, tolerance, size, running } = servers;

  // Autopilot removed kv-1, and then kv-2 failed. Only kv-2 can end the outage.
  const peers = down.filter((server) => peersOf(servers) !== undefined && isStillVoter(server, raft));
  const needed = tolerance < 0 && peers.length >= -tolerance ? peers : down;

  if (needed.length === 0) return { who: missingPeers(servers), whoCount: raft?.missing.length ?? 0 };

  const hasVote = (server: HealthMember): boolean =>
    isStillVoter(server, raft) ||
    (raft?.answers ?? []).some((answer) =>
      answer.peers.some((peer) => peer.voter && isSameServer(peer, server)),
    );
  const voters = namesInOrder(needed.filter(hasVote));
  const others = namesInOrder(needed.filter((server) => !hasVote(server)));
  const places = size - running.length - voters.length;
  if (others.length <= Math.max(0, places))
    return { who: tally.names([...voters, ...others]), whoCount: needed.length };
  if (places <= 0 && voters.length > 0) return { who: tally.names(voters), whoCount: voters.length };

  // kv-1 and kv-3 are out of Raft, but only one server is missing. Nothing shows which of them is retired.
  const some = msg`${places}{one|#} of ${tally.names(others)} (whichever you haven't replaced)`;
  return {
    who: voters.length === 0 ? some : msg`${tally.names(voters)}, then ${some}`,
    whoCount: voters.length + places,
  };
}

function missingPeers({ raft }: Servers): Message {
  const names = raft?.missing.map(peerName).sort(compareNames) ?? [];
  return names.length === 0 ? msg`the missing servers` : listed(names);
}

/** "2 of 3 servers run". */
export function headCount({ running, size, raft, tolerance }: Servers): Message {
  const showsLostQuorum = raft?.leader === "" && raft.peers.length > 0 && tolerance < 0;
  // Servers that aren't peers have no vote.
  if (showsLostQuorum && raft.missing.length > size - running.length)
    return msg`${raft.missing.length} of Raft's ${raft.peers.length} peers ${raft.missing.length}{is|are} missing`;
  return msg`${running.length} of ${size}{1 server|# servers} ${running.length}{runs|run}`;
}

/** `mayVote`: the missing servers may only be out of our reach, and still count for the quorum. */
export function whatIsLeft(servers: Servers, mayVote = false): Message {
  const { tolerance, raft, untagged, down } = servers;
  const count = msg`In ${placeOf(servers)}, ${headCount(servers)}`;

  // Gossip has only the name of the failed db-7, so it may have been a server.
  const unplaced = untagged.filter((member) => member.state === "failed" && !down.includes(member));
  if (raft === undefined && down.length + unplaced.length >= servers.running.length && unplaced.length > 0)
    return msg`${count}. The quorum may be lost, if ${listed(namesInOrder(unplaced))} ${unplaced.length}{was a server|were servers}.`;

  if (tolerance !== 0 || mayVote || lacksLeader(servers)) return msg`${count}.`;
  return raft?.areVotersRead !== true
    ? msg`${count}, so it probably can't lose another.`
    : msg`${count}, so it can't lose another.`;
}

/** More candidates than this are no help. */
const CANDIDATES_MAX = 4;

export function whoIsDown(tally: Tally, servers: Servers): Message {
  const { down, untagged, running, size, raft } = servers;
  const names = tally.described(namesInOrder(down));
  if (down.length > 0)
    return isWanPool(tally.pool.kind, tally.pool.plane)
      ? msg`${down.length}{Server|Servers} ${names} ${down.length}{is|are} down, or out of reach over the WAN.`
      : msg`${down.length}{Server|Servers} ${names} ${down.length}{is|are} down.`;

  // Gossip has forgotten the server, but Raft still has it.
  if (raft !== undefined && raft.missing.length > 0) return msg`No server runs at ${missingPeers(servers)}.`;

  // Only the number of servers shows that one is missing.
  const missing = msg`${size - running.length}{A server is|# servers are} missing`;
  return untagged.length === 0 || untagged.length > CANDIDATES_MAX
    ? msg`${missing}.`
    : msg`${missing}, perhaps ${either(namesInOrder(untagged))}.`;
}

export function whoHasNoVote(tally: Tally, servers: Servers): Message {
  const voters = peersOf(servers)?.filter(({ voter }) => voter);
  if (voters === undefined) return "";

  const names = namesInOrder(
    servers.running.filter(
      (server) => !servers.raft?.moved.includes(server) && !voters.some((peer) => serverOf(peer, [server])),
    ),
  );
  return names.length === 0
    ? ""
    : msg`${tally.names(names)} ${names.length}{runs, but has|run, but have} no vote.`;
}

export function signsOfMissing(tally: Tally, servers: Servers): Message[] {
  const { down, expected, untagged } = servers;
  const names = tally.names(namesInOrder(down));
  const signs: Message[] = [];

  const left = down.filter(({ state }) => state === "left");
  const forgotten = namesInOrder(down.filter(({ state }) => state === "reaped"));
  if (left.length > 0)
    signs.push(msg`${tally.names(namesInOrder(left))} ${left.length}{is|are} listed as left, which Autopilot also does
      to a server that crashed.`);
  else if (down.length > forgotten.length)
    signs.push(
      msg`The pool lists ${tally.names(namesInOrder(down).filter((name) => !forgotten.includes(name)))} as failed.`,
    );
  if (forgotten.length > 0)
    signs.push(
      msg`The pool no longer lists ${tally.names(forgotten)}, but a watcher has seen ${forgotten.length}{it|them} run.`,
    );

  if (expected > 1) signs.push(msg`The servers expect ${expected} (\`bootstrap_expect\`).`);

  if (down.some((server) => untagged.includes(server)))
    signs.push(msg`Gossip no longer says whether ${names} ${down.length}{was a server|were servers}: that is
      inferred from names and numbers.`);

  const voters = knownVoters(servers);
  if (voters !== undefined) signs.push(msg`Raft has ${voters.length}{one voter|# voters}.`);
  return signs;
}
