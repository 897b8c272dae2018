/** Members that come and go: those that keep restarting, or flap for an unknown reason. */
import { msg, type Message } from "../../base/message.ts";
import { aboutMembers } from "../evidence/subjects.ts";
import type { NamedDetection } from "../model/detector.ts";
import { doubtsAbout } from "./sharedWords.ts";
import { sendersOf, type Tally } from "../model/tally.ts";

/** A member may be restarted twice in a row, and refutes a suspicion or two each time. */
const RETURNS_MIN = 3;
const REFUTATIONS_MIN = 5;

/** New machines get used addresses too, but not this often. */
const STARTS_MIN = 4;
const STARTS_WITHIN_MS = 300_000;

export function crashLoop(tally: Tally): NamedDetection[] {
  const stopping = tally.subjects.filter((member) => keepsStopping(tally, member));
  const refused = msg`In between, its host refused connections, so the agent wasn't running.`;
  return [
    ...startsAtOneAddress(tally),
    ...stopping.map((one) =>
      restarting([one], tally.described([one]), [refused, ...doubtsAbout(tally, one)]),
    ),
  ];
}

function restarting(members: readonly string[], who: Message, evidence: readonly Message[]): NamedDetection {
  const sentence = msg`${who} keeps restarting.`;
  const toBeCertain = msg`Its uptime shows whether it does.`;
  return { kind: "crashLoop", certainty: "likely", members, sentence, evidence, toBeCertain };
}

/** Four agents joined at 10.1.0.3:7946 in five minutes. Alertmanager and the rings take a new name at each start. */
function* startsAtOneAddress(tally: Tally): Generator<NamedDetection> {
  for (const [address, all] of Map.groupBy(tally.all("started"), (start) => start.address)) {
    const lastMs = all.at(-1)?.atMs ?? 0;
    const starts = all.filter(({ atMs = 0 }) => lastMs - atMs <= STARTS_WITHIN_MS);
    if (starts.length < STARTS_MIN) continue;

    const names = [...new Set(starts.map(({ name }) => name))];
    const evidence = [msg`It joined ${starts.length} times in 5 minutes, as ${tally.names(names)}.`];
    if (names.length === 1) yield restarting(names, tally.described(names), evidence);
    else yield { ...restarting(names, msg`The agent at ${address}`, evidence), about: address };
  }
}

/** We saw it stopped three times. Fewer are enough if the pool has noticed more, and it has run again after one. */
function keepsStopping(tally: Tally, member: string): boolean {
  const refusals = refusalsOf(tally, member);
  const stops = refusals.filter((isRefused, at) => isRefused && refusals[at - 1] !== true).length;
  // A member that kept pausing, and then died, has never restarted.
  if (keepsReturning(tally, member)) return stops > 1 || (stops === 1 && hasReturnedSinceStop(tally, member));
  return tally.count("rise", member) >= REFUTATIONS_MIN ? stops >= 2 : stops >= RETURNS_MIN;
}

function hasReturnedSinceStop(tally: Tally, member: string): boolean {
  const probes = tally.ownProbes(member).filter(({ outcome }) => outcome !== "silent");
  const stoppedAtMs = probes.find(({ outcome }) => outcome === "refused")?.atMs ?? -Infinity;
  const returns = tally.all("returned").filter((each) => each.member === member);
  return probes.at(-1)?.outcome !== "refused" || returns.some(({ atMs = Infinity }) => atMs > stoppedAtMs);
}

function keepsReturning(tally: Tally, member: string): boolean {
  return tally.count("returned", member) >= RETURNS_MIN;
}

/** For each of our probes that got an answer, whether its host refused the connection. */
function refusalsOf(tally: Tally, member: string): boolean[] {
  return tally
    .ownProbes(member)
    .flatMap(({ outcome }) => (outcome === "silent" ? [] : [outcome === "refused"]));
}

function keepsRefuting(tally: Tally, member: string): boolean {
  // A sick member makes the healthy ones refute, so only a member with most of the refutations counts.
  const refutations = tally.count("rise", member);
  if (refutations < REFUTATIONS_MIN || 2 * refutations <= tally.all("rise").length) return false;

  // A reload raises the incarnation too.
  if (tally.count("suspected", member) < 2) return false;

  // A single accuser may be the sick one. So may unknown accusers, if another member is known to be sick.
  const accusers = sendersOf(tally.all("suspected").filter(({ to }) => to === member));
  return accusers.length === 0 ? tally.explained.size === 0 : accusers.length >= 2;
}

export function flapping(tally: Tally): NamedDetection[] {
  const returning = tally.subjects.filter((member) => keepsReturning(tally, member));
  const refuting = tally.subjects.filter((member) => keepsRefuting(tally, member));

  // web-1, web-2 and web-3 all come and go, and none stands out.
  if (returning.length >= 3 && refuting.length === 0) {
    return [
      {
        kind: "flapping",
        certainty: "likely",
        subject: aboutMembers(tally.named(returning)),
        members: [],
        affected: returning,
        sentence: msg`Many members keep failing and coming back: ${tally.names(returning)}.`,
        evidence: returning.slice(0, 3).flatMap((member) => doubtsAbout(tally, member)),
        toBeCertain: msg`The cause is probably the network, or one unhealthy member that accuses the others.`,
      },
    ];
  }

  // If many come and go, the one that keeps refuting is at fault: it accuses the others.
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
