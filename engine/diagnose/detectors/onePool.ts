/** Reports a merge if the user named two pools, but their members list each other. */
import { msg, type Message } from "../../base/message.ts";
import { isActive } from "../../view/members/memberStates.ts";
import { findMember, memberRow, type PoolView } from "../../view/pool/poolView.ts";
import type { NamedPool } from "../evidence/evidence.ts";
import { ViewReader } from "../evidence/fromView.ts";
import { clusterName } from "../evidence/member.ts";
import { aboutSides } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { toPool, type Pool, type Pools } from "../model/pools.ts";
import { raftGroups } from "../model/raftGroups.ts";

/** A sign that one pool, the witness, lists the member through which the other pool was read. */
interface Sighting {
  readonly isCertain: boolean;
  readonly evidence: Message;
}

/** Each must list the other as alive. An outdated list only delays the finding. */
export const onePool: Detector = {
  *inAll(all) {
    const [a, b] = all.evidence.namedPools;
    if (a === undefined || b === undefined) return;

    const inA = sightingIn(a, b);
    const inB = sightingIn(b, a);
    if (inA === undefined || inB === undefined) return;

    const isCertain = inA.isCertain && inB.isCertain;
    const pool = toPool(new ViewReader().list(a.view));
    yield {
      id: `onePool/${a.name}`,
      kind: "onePool",
      subject: aboutSides(pool.present, toPool(new ViewReader().list(b.view)).present),
      certainty: isCertain ? "certain" : "likely",
      sentence: isCertain
        ? msg`${a.name} and ${b.name} are one pool: each lists the other as alive.`
        : msg`${a.name} and ${b.name} seem to be one pool: they list some of the same members as alive.`,
      evidence: [inA.evidence, inB.evidence],
      checks: [msg`ask again in a minute, when the lists have caught up`],
      program: pool.program,
      raft: isRaftAtRisk(pool, [a.view, b.view], all) ? "unread" : "apart",
      source: a.source ?? `--from ${a.name}`,
    };
  },
};

/** Whether the members that were asked are in one datacenter with several servers, which may be of both sides. */
function isRaftAtRisk(pool: Pool, views: readonly PoolView[], all: Pools): boolean {
  const asked = views.flatMap((view) =>
    new ViewReader().list(view).members.filter(({ id }) => id === view.reporters[0]?.member),
  );
  return raftGroups(pool, all).some(
    ({ name, servers }) => servers.length > 1 && asked.every((member) => clusterName(member) === name),
  );
}

/** Looks for the member that answered for `sought`. Name and address must match: either alone could be another's. */
function sightingIn(witness: NamedPool, sought: NamedPool): Sighting | undefined {
  const { name, view } = sought;
  if (view.reporters[0] === undefined) return undefined;
  const askedId = view.reporters[0].member;
  if (askedId === undefined) return sightingByOverlap(witness, sought);
  const asked = memberRow(view, askedId);
  const id = findMember(witness.view, asked.name);
  if (id === undefined) return undefined;
  const { address, state } = memberRow(witness.view, id);
  if (address !== asked.address || state !== "alive") return undefined;
  return { isCertain: true, evidence: msg`${witness.name} lists ${asked.name}, which is ${name}, as alive` };
}

/** Behind a tunnel, any active member may have answered. So it is certain only if the witness lists them all. */
function sightingByOverlap(witness: NamedPool, { name, view }: NamedPool): Sighting | undefined {
  const listed = new Set(activeMemberKeys(witness.view));
  const own = activeMemberKeys(view);
  const shared = own.filter((member) => listed.has(member)).length;
  if (shared === 0) return undefined;
  return {
    isCertain: shared === own.length,
    evidence: msg`${witness.name} lists ${shared} of the ${own.length} members that are alive for ${name}`,
  };
}

/** A key per active member. It includes the tags, to distinguish clusters with the same names and addresses. */
function activeMemberKeys(view: PoolView): string[] {
  return Array.from({ length: view.count }, (_, id) => memberRow(view, id))
    .filter(({ state }) => isActive(state))
    .map(({ name, address, tags }) => JSON.stringify([name, address, Object.entries(tags).sort()]));
}
