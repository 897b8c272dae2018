/** Members that come and go: those that keep restarting, never come back, or flap for an unknown reason. */
import { groupBy } from "../../base/collections.ts";
import { msg, type Message } from "../../base/message.ts";
import { hasForceLeave } from "../../base/products.ts";
import { doubtsAbout, type Found } from "./cause.ts";
import { sendersOf, type Tally } from "./tally.ts";

/** A member may be restarted twice in a row, and refutes a suspicion or two each time. */
const RETURNS_MIN = 3;
const REFUTATIONS_MIN = 5;

/** New machines get used addresses too, but not this often. */
const STARTS_MIN = 4;
const STARTS_WITHIN_MS = 300_000;

export function crashLoop(tally: Tally): Found[] {
  const found = (members: readonly string[], who: Message, evidence: readonly Message[]): Found => ({
    kind: "crashLoop",
    certainty: "likely",
    members,
    sentence: msg`${who} keeps restarting.`,
    evidence,
    toBeCertain: msg`Its uptime shows whether it does.`,
  });
  // Alertmanager and the rings take a new name at each start.
  const byAddress = [...groupBy(tally.all("started"), ({ address }) => address)].flatMap(([address, all]) => {
    const starts = all.filter(({ atMs = 0 }) => (all.at(-1)?.atMs ?? 0) - atMs <= STARTS_WITHIN_MS);
    if (starts.length < STARTS_MIN) return [];
    const names = [...new Set(starts.map(({ name }) => name))];
    const who = names.length === 1 ? tally.described(names) : msg`The agent at ${address}`;
    const evidence = msg`It joined ${starts.length} times in 5 minutes, as ${tally.names(names)}.`;
    return [{ ...found(names, who, [evidence]), ...(names.length > 1 && { about: address }) }];
  });
  const refusing = tally.subjects.filter((member) => {
    const stops = stopsOf(tally, member);
    const isReturning = tally.count("returned", member) >= RETURNS_MIN;
    const isRefuting = tally.count("rise", member) >= REFUTATIONS_MIN;
    return stops >= RETURNS_MIN || (stops > 0 && isReturning) || (stops > 1 && isRefuting);
  });
  return [
    ...byAddress,
    ...refusing.map((member) =>
      found([member], tally.described([member]), [
        msg`In between, its host refused connections, so the agent wasn't running.`,
        ...doubtsAbout(tally, member),
      ]),
    ),
  ];
}

/** How often its host began to refuse connections. */
function stopsOf(tally: Tally, member: string): number {
  const refusals = tally
    .ownProbes(member)
    .flatMap(({ outcome }) => (outcome === "silent" ? [] : [outcome === "refused"]));
  return refusals.filter((isRefused, at) => isRefused && refusals[at - 1] !== true).length;
}

/** Without Serf, a pool forgets a failed member within a minute, and then looks whole. */
export function vanished(tally: Tally): Found[] {
  const { kind, members } = tally.pool;
  if (hasForceLeave(kind) && members.every(({ system }) => system === undefined)) return [];
  // Each start under a new name counts as the replacement for one forgotten member.
  const gone = tally.all("forgotten").slice(tally.all("started").length);
  return gone.map(({ member, address }) => ({
    kind: "vanished",
    certainty: "likely",
    members: [member],
    about: address,
    sentence: msg`${member} (${address}) failed, and no member has taken its place.`,
    evidence: [msg`The pool has forgotten it, so its lists look complete.`],
    toBeCertain: msg`It may have been removed on purpose. This finding ends after 10 minutes.`,
  }));
}

export function flapping(tally: Tally): Found[] {
  const refutations = tally.all("rise").length;
  // A sick member makes the healthy ones refute, so only a member with most of the refutations counts.
  const isRefuting = (member: string): boolean => {
    const count = tally.count("rise", member);
    if (count < REFUTATIONS_MIN || 2 * count <= refutations) return false;
    const accusers = sendersOf(tally.all("suspected").filter(({ to }) => to === member));
    const isAlone = tally.explained.size === 0 && accusers.length !== 1;
    return tally.count("suspected", member) >= 2 && (isAlone || accusers.length >= 2);
  };
  const returning = tally.subjects.filter((member) => tally.count("returned", member) >= RETURNS_MIN);
  const refuting = tally.subjects.filter(isRefuting);
  if (returning.length >= 3 && refuting.length === 0) {
    return [
      {
        kind: "flapping",
        certainty: "likely",
        members: [],
        affected: returning,
        sentence: msg`Many members keep failing and coming back: ${tally.names(returning)}.`,
        evidence: returning.slice(0, 3).flatMap((member) => doubtsAbout(tally, member)),
        toBeCertain: msg`The cause is probably the network, or one sick member that accuses the others.`,
      },
    ];
  }
  const members = returning.length >= 3 ? refuting : [...new Set([...returning, ...refuting])];
  return members.map((member) => ({
    kind: "flapping",
    certainty: "likely",
    members: [member],
    sentence: refuting.includes(member)
      ? msg`${tally.described([member])} is flapping: other members keep suspecting it.`
      : msg`${tally.described([member])} is flapping: it keeps failing and coming back.`,
    evidence: doubtsAbout(tally, member),
    toBeCertain: msg`It may be restarting, overloaded, or losing packets.`,
  }));
}
