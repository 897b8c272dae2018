/** Members that joined another pool before they came into this one, as the pool's own clock tells: two pools have met. */
import { joinMessages, msg } from "../../base/message.ts";
import { sidesByOrigin, type SidesByOrigin, type SeenMember } from "../evidence/evidence.ts";
import { firstSeen, type Finding } from "../verdict/finding.ts";
import { byDatacenter, byRegion, isWanSelf, type Pool, type Pools } from "../verdict/pools.ts";
import type { FirstStep } from "../verdict/steps.ts";
import { namedAll, namesOf, RAFT_UNREAD_ON_A_SIDE } from "../verdict/words.ts";
import { stateBetween, type RaftState } from "./raftState.ts";
import { startQuestion, WAVE_MS } from "./waves.ts";
import { KIND_LETTERS } from "../../view/publicNames.ts";

export function* metPools({ pools, evidence }: Pools): Generator<Finding> {
  for (const pool of pools.map(withoutOtherPoolType)) {
    // A ring has no such clock.
    if (pool.ring !== undefined) continue;
    const met = sidesByOrigin(pool.present);
    if (met === undefined) {
      yield* broughtAlong(pool, evidence.raft);
      continue;
    }
    const name = sharedName(pool, met.own, met.came);
    // A federation that is meant looks like this too. Two datacenters in a LAN pool are `foreignDatacenter`'s.
    if (name === undefined || areOnlyClients(pool, met.own, [...met.came, ...met.either])) continue;
    yield findingOf(pool, name, met, stateBetween(met.own, met.came, evidence.raft));
  }
}

/** Clients that found each other before they found a server were no cluster: those of another one bring its servers. */
function areOnlyClients({ product }: Pool, own: readonly SeenMember[], came: readonly SeenMember[]): boolean {
  const isServer = ({ agent }: SeenMember): boolean => agent.role === "server";
  return product === "consul" && own.some(isServer) && !came.some(isServer);
}

/** A datacenter's own members come from another pool too, when its LAN and WAN pools merge: `mingle` reports that. */
function withoutOtherPoolType(pool: Pool): Pool {
  if (pool.product !== "consul") return pool;
  return {
    ...pool,
    present: pool.present.filter((member) => isWanSelf(member) === (pool.poolType === "wan")),
  };
}

/** Members that never joined this pool came with one that did: it was in a pool with them, or has just met them. */
function* broughtAlong(pool: Pool, raft: Pools["evidence"]["raft"]): Generator<Finding> {
  const brought = pool.present.filter(({ origin }) => origin === "brought");
  const since = firstSeen(brought);
  if (since === undefined) return;
  const joiners = pool.present.filter(
    ({ origin, firstSeenMs = 0 }) => origin === "here" && Math.abs(firstSeenMs - since) <= WAVE_MS,
  );
  const came = [...joiners, ...brought];
  const own = pool.present.filter((member) => !came.includes(member));
  const name = sharedName(pool, own, came);
  if (name === undefined || joiners.length === 0 || areOnlyClients(pool, own, came)) return;
  const { kind, step } = kindOf(pool, own, came, stateBetween(own, came, raft));
  yield {
    id: `mix/${KIND_LETTERS[kind]}/${name}`,
    kind,
    certainty: "possible",
    sentence: msg`${namesOf(came)} came into this pool of ${own.length} together, and only ${namesOf(joiners)} joined it. Two pools may have merged.`,
    evidence: [
      msg`${pool.from}: ${namedAll(brought)} never joined a member of this pool, as the pool's clock shows`,
    ],
    checks: startQuestion(pool.product, joiners),
    step,
    members: came,
    sinceMs: since,
  };
}

/** The datacenter or region that has members on both sides; "" in a pool without such names, undefined if none has. */
function sharedName(pool: Pool, own: readonly SeenMember[], came: readonly SeenMember[]): string | undefined {
  const group = pool.product === "nomad" ? byRegion : byDatacenter;
  const [here, there] = [group(own), group(came)];
  if (here.size === 0 && there.size === 0) return "";
  return [...there.keys()].find((name) => here.has(name));
}

function findingOf(
  pool: Pool,
  name: string,
  { own, came, either }: SidesByOrigin<SeenMember>,
  raft: RaftState,
): Finding {
  const joiners = [...came, ...own].filter(({ origin }) => origin === "bridge" || origin === "inviter");
  const [count, size] = [came.length, own.length];
  // Of some newcomers the side is not known yet: a cut is right only if there is no server among them either.
  const { kind, step } = kindOf(pool, own, [...came, ...either], raft);
  return {
    id: `mix/${KIND_LETTERS[kind]}/${name}`,
    kind,
    // Over an API there is only the jump of the clock: agents that crash again and again move it too.
    ...(came.some(({ origin }) => origin === "ahead")
      ? { certainty: "likely", checks: startQuestion(pool.product, came) }
      : { certainty: "certain", checks: [] }),
    sentence: joinMessages([
      name === ""
        ? msg`${count}{One member|# members} of another pool joined this pool of ${size}: two pools merged.`
        : msg`${count}{One member|# members} of another pool, also called ${name}, joined this pool of ${size}: two pools merged.`,
      joiners.length === 1 ? msg`They probably came through ${namesOf(joiners)}.` : "",
    ]),
    evidence: [
      came.some(({ origin }) => origin === "ahead")
        ? msg`${pool.from}: when ${namedAll(came)} came, the pool's clock jumped by more than the number of joins, as it does when the other pool's clock is ahead`
        : msg`${pool.from}: ${namedAll(came)} joined another pool first, as the pool's clock shows`,
      ...(either.length === 0
        ? []
        : [
            msg`${namedAll(either)} joined while the pools were merged, so only you know which side that belongs to`,
          ]),
      ...(kind === "raft" && raft !== "merged" ? [RAFT_UNREAD_ON_A_SIDE] : []),
    ],
    step,
    members: came,
    sinceMs: firstSeen(came),
  };
}

/** Servers on both sides may share a Raft, and then a cut would cost the quorum. */
function kindOf(
  { product }: Pool,
  own: readonly SeenMember[],
  others: readonly SeenMember[],
  raft: RaftState,
): { readonly kind: "pools" | "raft"; readonly step: FirstStep } {
  const hasServers = [own, others].every((side) => side.some(({ agent }) => agent.role === "server"));
  if (!hasServers || raft === "apart") return { kind: "pools", step: "cut" };
  if (product === "nomad") return { kind: "raft", step: "saveNomadRaft" };
  return { kind: "raft", step: raft === "merged" ? "saveRaft" : "readRaft" };
}
