/** Peers that should be in a pool, but that its lists lack. Without Serf, a pool forgets them within a minute. */
import { formatAddress } from "../../base/address.ts";
import { listed, msg } from "../../base/message.ts";
import { refusalSentence } from "../../view/members/namedPeers.ts";
import { peerName } from "../../view/pool/peerName.ts";
import { hostOf } from "../../view/members/ringRoles.ts";
import { isPresent } from "../evidence/member.ts";
import { aboutSides } from "../evidence/subjects.ts";
import type { NamedDetection } from "../model/detector.ts";
import type { Tally } from "../model/tally.ts";

export function vanished(tally: Tally): NamedDetection[] {
  const apart = tally.all("runsApart").map(({ ip }) => ip);
  const missing = tally.all("missing").filter(({ ip }) => !apart.includes(ip));

  return missing.map(({ member, ip, port, isGone }) => {
    const name = hostOf(peerName({ name: member, ip, port }));
    const who = name.includes(ip) ? name : `${name} (${ip})`;
    return {
      kind: "vanished",
      certainty: isGone ? "likely" : "possible",
      members: [name],
      affected: [member],
      about: formatAddress({ ip, port }),
      sentence: isGone
        ? msg`${who} is missing, and no peer has taken its place.`
        : msg`${who} is no longer listed. A crash, a restart, and a scale-down look alike from here.`,
      evidence: [msg`The pool forgets its dead, so its lists look complete.`],
      toBeCertain: msg`It may have been removed on purpose.`,
    };
  });
}

/** A name has 10.1.0.3 beside the addresses of peers, but we have never seen a peer there. */
export function silentAddress(tally: Tally): NamedDetection[] {
  const known = [...tally.pool.signals.filter((each) => each.kind === "missing"), ...tally.pool.members];
  return tally
    .all("silentAddress")
    .filter(({ ip }) => !known.some((each) => each.ip === ip))
    .map(({ host, ip }) => ({
      kind: "vanished",
      certainty: "possible",
      members: [ip],
      sentence: msg`${host} has the address ${ip}, but no peer answers there or lists it.`,
      evidence: [msg`Other addresses of ${host} belong to peers.`],
      toBeCertain: msg`A peer may be starting there, or the record may be out of date.`,
    }));
}

export function refusingPeers(tally: Tally): NamedDetection[] {
  return tally.all("refusingPeer").map(({ member, refuses }) => ({
    kind: "cutOff",
    certainty: "likely",
    members: [member],
    sentence: refusalSentence(member, refuses),
    evidence: [msg`You have named it, and no other peer lists it as running.`],
    toBeCertain: msg`Another program, or a peer of another cluster, may have that address.`,
    refuses,
  }));
}

/** The peer at one address of a name answers, but the others don't list it. */
export function runsApart(tally: Tally): NamedDetection[] {
  const apart = tally.all("runsApart");
  if (apart[0] === undefined) return [];

  const who = listed(apart.map(({ ip }) => ip).sort());
  const isOneCutOff = apart.length === 1 && tally.pool.members.filter(isPresent).length > 1;
  return [
    {
      ...(isOneCutOff
        ? { kind: "cutOff", members: [apart[0].ip] }
        : { kind: "split", members: [], subject: aboutSides(tally.pool.members) }),
      certainty: "likely",
      sentence: msg`${who} ${apart.length}{runs|run} apart from the other peers of ${apart[0].host}.`,
      evidence: [msg`Both sides answer, but one doesn't list the other.`],
      who,
    },
  ];
}
