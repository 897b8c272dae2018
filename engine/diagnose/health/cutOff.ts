/** A member that runs, but has lost all others. */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { hasWanPool } from "../../base/products.ts";
import { clusterName, isPresent } from "../evidence/member.ts";
import type { HealthMember } from "../evidence/signals.ts";
import { aboutSides } from "../evidence/subjects.ts";
import type { NamedDetection } from "../model/detector.ts";
import { missingServers } from "./servers.ts";
import { placeOf } from "./serverWords.ts";
import { namesInOrder, type Tally } from "../model/tally.ts";

/** web-1 lists all others as failed. It more likely lost its network than that all others stopped. */
export function aloneInList(tally: Tally): NamedDetection[] {
  return tally.all("states").flatMap((states) => {
    const [alone, other] = states.members.filter(isPresent);
    if (alone === undefined || other !== undefined || !states.isComplete) return [];
    const failed = states.members.filter(
      ({ name, state }) => state === "failed" && !tally.explained.has(name) && !tally.wasStopped(name),
    );

    // Only the servers of other datacenters have failed: that is the WAN link.
    const isOwn = (member: HealthMember): boolean => ["", clusterName(alone)].includes(clusterName(member));
    if (!failed.some(isOwn)) return [];

    // Only servers have failed: a lost quorum is as likely, and more urgent.
    const [servers] = missingServers(tally.pool, states);
    const serversMissing = servers === undefined ? 0 : servers.size - servers.running.length;
    if (failed.length < 2 || failed.length <= serversMissing) return [];

    const name = tally.names([alone.name]);
    return {
      ...cutOff(tally, alone.name, msg`It lists all ${failed.length} other members as failed.`),
      affected: namesInOrder(failed),
      toBeCertain: joinMessages([
        msg`Ask another member. If the others are really down, ${name} isn't at fault.`,
        servers === undefined
          ? ""
          : msg`Then ${placeOf(servers)} has lost its quorum: start its servers first.`,
      ]),
    };
  });
}

/**
 * web-1 answers this machine, but the others list it as gone. Its own list may look perfect: a member that
 * can't even send suspects no other.
 */
export function excluded(tally: Tally): NamedDetection[] {
  const members = tally.all("excluded").flatMap(({ member }) => (tally.wasStopped(member) ? [] : [member]));
  const [first] = members;
  if (first === undefined) return [];

  const evidence = msg`${members.length}{It answers|They answer} this machine, but the others list
    ${members.length}{it|them} as gone.`;
  const found = cutOff(tally, first, evidence);
  if (members.length === 1) return [found];

  const names = tally.names(members);
  if (tally.pool.plane === "wan" && hasWanPool(tally.pool.kind))
    return [
      {
        ...found,
        kind: "wanUnreachable",
        members,
        sentence: msg`${names} run, but are out of reach over the WAN.`,
      },
    ];

  const sentence = msg`The pool is split: ${names} run, but are cut off from the other members.`;
  return [
    {
      ...found,
      kind: "split",
      subject: aboutSides(tally.pool.members),
      members: [],
      affected: members,
      sentence,
    },
  ];
}

export function cutOff(tally: Tally, member: string, evidence: Message): NamedDetection {
  const hasOwnListCounted = tally
    .all("states")
    .some(({ members }) => members.some((each) => each.name === member && isPresent(each)));
  return {
    kind: "cutOff",
    ...(hasOwnListCounted && { scope: "datacenter" }),
    certainty: "likely",
    members: [member],
    sentence: msg`${tally.described([member])} runs, but is probably cut off from all other members.`,
    evidence: [evidence],
  };
}
