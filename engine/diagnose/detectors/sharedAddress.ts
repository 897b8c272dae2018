/** Members that advertise one address, or none: each is probed in the other's place, and both seem to fail and return. */
import { listed, msg, type Message } from "../../base/message.ts";
import { isPresent, type SeenMember } from "../evidence/evidence.ts";
import type { AgentLog } from "../evidence/logFact.ts";
import { firstSeen, type Finding } from "../verdict/finding.ts";
import type { Pool, Pools } from "../verdict/pools.ts";
import { namesOf } from "../verdict/words.ts";

const NO_ADDRESS = ["0.0.0.0", "::"];

/** Docker's own bridge: every host has one, and nobody reaches that of another host. */
const DOCKER = /^172\.17\.0\./;
const LOOPBACK = /^(?:127\.|::1$)/;

/** Whether each host has this address. */
export function isOfEachHost(ip: string): boolean {
  return DOCKER.test(ip) || LOOPBACK.test(ip);
}

export function* sharedAddress({ pools, evidence }: Pools): Generator<Finding> {
  for (const log of evidence.logs) yield* inLog(log);
  for (const pool of pools) yield* onLoopback(pool);
  // A catalog has no ports, and several agents may run on one host.
  for (const { members, from, isCatalog } of pools) {
    const byPlace = new Map<string, SeenMember[]>();
    for (const member of members) {
      if (member.ip === "" || !counts(member)) continue;
      const place = `${member.ip} ${isCatalog === true ? member.name : member.port}`;
      byPlace.set(place, [...(byPlace.get(place) ?? []), member]);
    }
    for (const sharing of byPlace.values()) {
      const [first] = sharing;
      const isNowhere = NO_ADDRESS.includes(first?.ip ?? "");
      const names = new Set(sharing.map(({ name }) => name));
      if (first === undefined || (!isNowhere && (names.size < 2 || !sharing.some(isPresent)))) continue;
      yield {
        id: `address/${first.ip}`,
        kind: "sharedAddress",
        certainty: isNowhere || sharing.filter(isPresent).length > 1 ? "certain" : "likely",
        sentence: isNowhere
          ? nowhere(namesOf(sharing), sharing.length, first.ip)
          : msg`${namesOf(sharing)} advertise one address, ${first.ip}.`,
        evidence: [from],
        checks:
          isNowhere || sharing.filter(isPresent).length > 1
            ? []
            : [msg`check whether the failed one still runs: its host may have taken the name of the other`],
        step: "ownAddress",
        members: sharing,
        sinceMs: firstSeen(sharing),
      };
    }
  }
}

/** Most members reach each other across a network, and some have the address of a host's name in `/etc/hosts`. */
function* onLoopback({ members, present, from }: Pool): Generator<Finding> {
  const local = members.filter((member) => counts(member) && LOOPBACK.test(member.ip));
  const [first] = local;
  const others = present.filter(({ ip }) => ip !== "" && !LOOPBACK.test(ip));
  if (first === undefined || others.length <= local.length) return;
  yield {
    id: `address/${first.ip}`,
    kind: "sharedAddress",
    certainty: "likely",
    sentence: msg`${namesOf(local)} ${local.length}{advertises|advertise} a loopback address, which members on other hosts can't reach.`,
    evidence: [from],
    checks: [],
    step: "ownAddress",
    members: local,
    sinceMs: undefined,
  };
}

function nowhere(names: Message, count: number, ip: string): Message {
  return msg`${names} ${count}{advertises|advertise} ${ip}, where no member can be reached.`;
}

/** A log names no ports, so that only addresses that no member can have are a sign. */
function* inLog({ from, facts }: AgentLog): Generator<Finding> {
  const names = new Map<string, Set<string>>();
  for (const fact of facts) {
    if (!("name" in fact && "ip" in fact) || fact.poolType === "wan") continue;
    if (!NO_ADDRESS.includes(fact.ip) && !DOCKER.test(fact.ip)) continue;
    // Servers of Consul join the WAN pool as `node.dc`, from the same address.
    names.set(fact.ip, (names.get(fact.ip) ?? new Set()).add(fact.name.split(".", 1)[0] ?? ""));
  }
  for (const [ip, sharing] of names) {
    const isNowhere = NO_ADDRESS.includes(ip);
    if (!isNowhere && sharing.size < 2) continue;
    yield {
      id: `address/${ip}`,
      kind: "sharedAddress",
      certainty: isNowhere ? "certain" : "likely",
      sentence: isNowhere
        ? nowhere(listed([...sharing]), sharing.size, ip)
        : msg`${listed([...sharing])} advertise one address of Docker's bridge, ${ip}.`,
      evidence: [from],
      checks: isNowhere ? [] : ["someMembers"],
      step: "ownAddress",
      members: [],
      sinceMs: undefined,
    };
  }
}

/** In a watched pool, an address is often used again before the member that had it has failed everywhere. */
function counts(member: SeenMember): boolean {
  if (member.id !== undefined) return isPresent(member) && NO_ADDRESS.includes(member.ip);
  return isPresent(member) || member.state === "failed";
}
