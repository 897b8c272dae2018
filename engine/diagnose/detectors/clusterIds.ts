/** Two clusters in one datacenter or region, by their IDs: those that its servers have now, and the remembered ones. */
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import {
  areSeveral,
  changeOf,
  isSameId,
  shortId,
  type IdReading,
  type Surprise,
} from "../../view/pool/clusterIds.ts";
import { stateBetween } from "../census/raftBetween.ts";
import { clusterName, isServer, type Member } from "../evidence/member.ts";
import { aboutDatacenter, aboutSidesIn } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { merge, type Detection } from "../model/finding.ts";
import type { Pool, Pools } from "../model/pools.ts";
import { mergeOfServers, raftGroups, type RaftGroup } from "../model/raftGroups.ts";
import { namesOf } from "../model/words.ts";

export const clusterIds: Detector = {
  *inPool(pool, all) {
    const { surprises, raft } = all.evidence;
    const groups = raftGroups(pool, all);

    for (const surprise of surprises) {
      const group = groups.find(({ name }) => name === surprise.cluster);
      const [, ...others] = rememberedSides(pool, surprise);
      const foreign = others.flatMap(({ members }) => members);
      const areServersMixed = foreign.some(isServer) && group?.servers.some((one) => !foreign.includes(one));

      if (group && areServersMixed) yield twoRemembered(surprise, foreign, group, pool, all);
      else if (foreign.length > 0) yield strays(surprise, foreign, pool);
      if (surprise.changed && !areServersMixed) yield replaced(surprise, surprise.changed);
    }

    for (const group of groups)
      for (const { ids } of raft) if (ids?.cluster === group.name) yield* twoIds(ids, group, pool, all);
  },
};

/** The two sides of a merge of remembered clusters. Memory knows them better than any guess from names or networks. */
export function rememberedPair(
  pool: Pool,
  surprises: readonly Surprise[],
): readonly [RememberedSide, RememberedSide] | undefined {
  const [own, foreign] =
    surprises
      .map((surprise) => rememberedSides(pool, surprise).filter(({ members }) => members.length > 0))
      .find(({ length }) => length === 2) ?? [];
  return own && foreign && [own, foreign];
}

interface RememberedSide {
  readonly label: string;
  readonly members: readonly Member[];
}

/** The running members by the cluster in which they were last seen, the pool's own first. New members are in none. */
function rememberedSides({ present }: Pool, { cluster, own, others }: Surprise): RememberedSide[] {
  const homes = new Map([own, ...others].flatMap((home) => home.nodeIds.map((id) => [id, home])));
  const here = present.filter((member) => clusterName(member) === cluster);
  const byHome = Map.groupBy(here, ({ agent }) => homes.get(agent.nodeId));
  return [own, ...others].map((home) => ({ label: home.name, members: byHome.get(home) ?? [] }));
}

/** node-1 to node-3 were seen in production, and node-4 in staging. Now all four run in one pool. */
function twoRemembered(
  surprise: Surprise,
  foreign: readonly Member[],
  group: RaftGroup,
  pool: Pool,
  all: Pools,
): Detection {
  const { cluster, own, others, changed } = surprise;
  const names = listed([own, ...others].map(({ name }) => name));
  return {
    ...mergeOf(group, foreign, pool, all),
    sentence: joinMessages([
      msg`${cluster} has servers of ${1 + others.length} clusters: ${names}.`,
      changed ? whatChanged(surprise, changed) : "",
    ]),
    evidence: lastSeen(surprise, pool),
    change: changeOf(surprise),
  };
}

/** web-7 was seen in staging, and now runs among production's servers. */
function strays(surprise: Surprise, foreign: readonly Member[], pool: Pool): Detection {
  const { cluster, own, others } = surprise;
  const count = foreign.length;
  return {
    ...merge("bridge", cluster),
    subject: aboutSidesIn(cluster),
    certainty: "certain",
    sentence: msg`${namesOf(foreign)} ${count}{was|were} last seen in ${listed(others.map(({ name }) => name))}, and now ${count}{runs|run} in ${own.name}.`,
    evidence: lastSeen(surprise, pool),
    members: foreign,
    otherExplanation: "moved",
    change: changeOf(surprise),
  };
}

/** The same URL, or the same servers, had the ID 3f2a9c1e, and now have 77b0d412. */
function replaced(surprise: Surprise, changed: NonNullable<Surprise["changed"]>): Detection {
  return {
    id: `raft/replaced/${surprise.cluster}`,
    kind: "replacedData",
    subject: aboutDatacenter(surprise.cluster),
    certainty: "certain",
    sentence: whatChanged(surprise, changed),
    evidence: [
      msg`${surprise.own.name} had the ID ${shortId(surprise.own.id)}, and has ${shortId(changed.to)}`,
    ],
    newId: shortId(changed.to),
    change: changeOf(surprise),
  };
}

/** node-1 and node-2 have one ID, and node-3 has another. */
function* twoIds(reading: IdReading, group: RaftGroup, pool: Pool, all: Pools): Generator<Detection> {
  const tested = group.servers.flatMap((server) => {
    const id = reading.servers.find(({ name }) => name === server.name)?.id;
    return id === undefined ? [] : { server, id };
  });
  if (!areSeveral(tested.map(({ id }) => id))) return;

  const known = [reading.own ?? [], ...tested.map(({ id }) => id)];
  const byId = Map.groupBy(tested, ({ id }) => known.find((each) => isSameId(each, id)) ?? id);
  const sets = known.flatMap((id) => {
    const servers = byId.get(id)?.map(({ server }) => server);
    byId.delete(id);
    return servers === undefined ? [] : { id, servers };
  });
  const foreign = sets.slice(1).flatMap(({ servers }) => servers);
  if (foreign.length === 0) return;

  yield {
    ...mergeOf(group, foreign, pool, all),
    sentence: msg`The servers of ${group.name} hold the data of ${sets.length} clusters: ${namesOf(foreign)} ${foreign.length}{has|have} another cluster ID.`,
    evidence: sets.map(
      ({ id, servers }) => msg`${namesOf(servers)} ${servers.length}{has|have} the ID ${shortId(id)}`,
    ),
  };
}

/** A merge of servers. It has the id that `serverSets.ts` gives the same merge, so that the two become one finding. */
function mergeOf(
  { name, servers, selfElected }: RaftGroup,
  foreign: readonly Member[],
  pool: Pool,
  { evidence }: Pools,
): Omit<Detection, "sentence" | "evidence"> {
  const sides = { a: servers.filter((server) => !foreign.includes(server)), b: foreign.filter(isServer) };
  const { kind, raft } = mergeOfServers(pool, sides, stateBetween(sides, evidence.raft));
  return {
    ...merge(kind, name),
    subject: aboutSidesIn(name),
    certainty: "certain",
    // A server that has elected itself has an ID of its own too, and firewall rules wouldn't help there.
    raft: selfElected.length > 0 ? "split" : raft,
    members: foreign,
  };
}

function lastSeen(surprise: Surprise, pool: Pool): Message[] {
  return rememberedSides(pool, surprise).map(({ label, members }) =>
    members.length === 0 ? "" : msg`${namesOf(members)} ${members.length}{was|were} last seen in ${label}`,
  );
}

function whatChanged({ cluster, own }: Surprise, { to, owner }: NonNullable<Surprise["changed"]>): Message {
  return owner === undefined
    ? msg`The data of ${cluster} was replaced or rebuilt: its ID was ${shortId(own.id)}, and is now ${shortId(to)}.`
    : msg`The data of ${own.name} was replaced: it now has the ID of ${owner}.`;
}
