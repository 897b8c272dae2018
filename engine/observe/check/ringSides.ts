/** Finds the other side of a split ring. Its pool has forgotten those members, but its rings still have their instances. */
import { isPresent } from "../../diagnose/evidence/member.ts";
import { hostOf } from "../../view/members/ringRoles.ts";
import {
  areOtherProducts,
  type RingCopy,
  type RingEntry,
  type RingReadings,
} from "../../view/pool/ringCopy.ts";
import { isTransient } from "../client/connection/problems.ts";
import type { LiveMemberList } from "../client/members/memberList.ts";
import { copyOf } from "../client/rings/ringSummary.ts";
import type { SentRequest } from "./sentRequest.ts";

/** The instances at whose address no list has a member, with the gossip port of the member whose ring has them. */
export function lostInstances(lists: readonly LiveMemberList[]): Pick<RingEntry, "name" | "ip" | "port">[] {
  if (lists.every(({ rings }) => rings === undefined)) return [];
  const listedIps = new Set(lists.flatMap(({ members }) => [...members.values()].map(({ ip }) => ip)));
  const lost = lists.flatMap(({ members, reporter, rings }) => {
    const port = members.get(reporter)?.port;
    const strays = rings?.strays.filter(({ ip }) => !listedIps.has(ip)) ?? [];
    return port === undefined ? [] : strays.map(({ id, ip }) => ({ name: id, ip, port }));
  });
  return [...new Map(lost.map((each) => [each.ip, each])).values()];
}

/** Whether the member at a lost instance's address still runs that instance, and isn't of another product. */
export function isOtherSide(
  list: LiveMemberList,
  instance: string,
  exchanges: readonly SentRequest[],
): boolean {
  const [first] = exchanges.flatMap((exchange) => copyIn(exchange.list));
  const [copy] = copyIn(list);
  if (first === undefined || copy === undefined || areOtherProducts(first, copy)) return false;
  return (
    list.reporter !== "" && entriesIn(list).some(({ name, state }) => name === instance && state === "alive")
  );
}

/** Adds to each list, as failed, the members that it once had and that still run. Serf's lists have those by themselves. */
export function withForgotten(lists: readonly LiveMemberList[]): readonly LiveMemberList[] {
  const settled = lists.filter(({ isSettled, rings }) => isSettled && rings !== undefined);
  return lists.map((list) => {
    if (!settled.includes(list)) return list;

    const lost = settled
      .filter((other) => !list.members.has(other.reporter) && (knows(list, other) || knows(other, list)))
      .flatMap(({ members }) => [...members.values()].filter(isPresent))
      .map((member) => [member.name, { ...member, state: "failed" }] as const);
    return { ...list, members: new Map([...lost, ...list.members]) };
  });
}

function knows(list: LiveMemberList, { reporter }: LiveMemberList): boolean {
  return list.members.has(reporter) || entriesIn(list).some(({ name }) => name === hostOf(reporter));
}

function entriesIn({ rings }: LiveMemberList): RingEntry[] {
  return [...(rings?.instances.values() ?? [])].flat();
}

/** Each address's last copy of the rings, or why it gave none. */
export function ringsRead(exchanges: readonly SentRequest[]): RingReadings {
  const byAddress = [...Map.groupBy(exchanges, ({ request }) => request.to.endpoint.text).values()];
  const copies = byAddress.flatMap((asked) => asked.flatMap(({ list }) => copyIn(list)).slice(-1));

  const unanswered = byAddress.flatMap((asked) => {
    const [{ request } = {}] = asked;
    if (request === undefined || asked.some(({ list }) => list !== undefined)) return [];

    // One that refuses us may be the other cluster's after a separation, unless the user has named it.
    const runs = asked.some(({ problem }) => problem !== undefined && !isTransient(problem));
    return runs && request.to.name !== "" ? [] : { host: request.to.endpoint.address.ip, runs };
  });

  return {
    ringCopies: copies.map((copy) =>
      areOtherProducts(copies[0] ?? copy, copy) ? { ...copy, isOfOtherCluster: true } : copy,
    ),
    unanswered,
  };
}

function copyIn(list: LiveMemberList | undefined): RingCopy[] {
  return list?.rings?.isAlertmanager === false ? [copyOf(list.from, list.reporter, list.rings)] : [];
}
