/** Reports a merge if the user named two pools, but their members list each other. */
import { msg, type Message } from "../../base/message.ts";
import { isActive } from "../../view/memberStates.ts";
import { findMember, memberRow, type FindingRow, type PoolView } from "../../view/view.ts";
import { ViewReader } from "../evidence/fromView.ts";
import { clusterName } from "../evidence/member.ts";
import { toPool, type Pool } from "./pools.ts";
import { raftGroups } from "./raftGroups.ts";
import { ifTwoPools } from "./steps.ts";

export interface NamedPool {
  /** As the user named it. */
  readonly name: string;
  readonly view: PoolView;
  /** The options with which a command reads it; by default `--from` and its name. */
  readonly source?: string | undefined;
}

export type OnePoolFinding = Pick<
  FindingRow,
  "kind" | "certainty" | "sentence" | "evidence" | "toBeCertain" | "firstStep"
>;

/** How surely one pool lists the member that was asked for the other. */
interface Listing {
  readonly isCertain: boolean;
  readonly evidence: Message;
}

/** Undefined unless each lists the other as alive. An outdated list only delays the finding. */
export function onePool(a: NamedPool, b: NamedPool): OnePoolFinding | undefined {
  const listings = [listing(a, b), listing(b, a)].filter((each) => each !== undefined);
  if (listings.length < 2) return undefined;
  const isCertain = listings.every((each) => each.isCertain);
  const pool = toPool(new ViewReader().list(a.view));
  return {
    kind: "onePool",
    certainty: isCertain ? "certain" : "likely",
    toBeCertain: isCertain ? "" : msg`ask again in a minute, when the lists have caught up`,
    evidence: listings.map(({ evidence }) => evidence),
    sentence: isCertain
      ? msg`${a.name} and ${b.name} are one pool: each lists the other as alive.`
      : msg`${a.name} and ${b.name} seem to be one pool: they list some of the same members as alive.`,
    firstStep: ifTwoPools(pool, isRaftAtRisk(pool, [a.view, b.view]), a.source ?? `--from ${a.name}`),
  };
}

/** Whether a datacenter has several servers and both queried members. The sides are unknown, so any servers count. */
function isRaftAtRisk(pool: Pool, views: readonly PoolView[]): boolean {
  const asked = views.flatMap((view) =>
    new ViewReader().list(view).members.filter(({ id }) => id === view.reporters[0]?.member),
  );
  return raftGroups(pool, pool.present).some(
    ({ name, servers }) => servers.length > 1 && asked.every((member) => clusterName(member) === name),
  );
}

export function areOnePool(a: NamedPool, b: NamedPool): boolean {
  return listing(a, b)?.isCertain === true && listing(b, a)?.isCertain === true;
}

/** Name and address must both match: either alone could be another member's. */
function listing(lister: NamedPool, { name, view }: NamedPool): Listing | undefined {
  if (view.reporters[0] === undefined) return undefined;
  const self = view.reporters[0].member;
  if (self === undefined) return listingOfAll(lister, { name, view });
  const asked = memberRow(view, self);
  const id = findMember(lister.view, asked.name);
  if (id === undefined) return undefined;
  const { address, state } = memberRow(lister.view, id);
  if (address !== asked.address || state !== "alive") return undefined;
  return { isCertain: true, evidence: msg`${lister.name} lists ${asked.name}, which is ${name}, as alive` };
}

/** Compares all alive members. Behind a tunnel, it is unknown which member answered, but it must be one of them. */
function listingOfAll(lister: NamedPool, { name, view }: NamedPool): Listing | undefined {
  const listed = new Set(aliveMembers(lister.view));
  const own = aliveMembers(view);
  const shared = own.filter((member) => listed.has(member)).length;
  if (shared === 0) return undefined;
  return {
    isCertain: shared === own.length,
    evidence: msg`${lister.name} lists ${shared} of the ${own.length} members that are alive for ${name}`,
  };
}

/** A key per active member. It includes the tags, to distinguish clusters with the same names and addresses. */
function aliveMembers(view: PoolView): string[] {
  return Array.from({ length: view.count }, (_, id) => memberRow(view, id))
    .filter(({ state }) => isActive(state))
    .map(({ name, address, tags }) => JSON.stringify([name, address, Object.entries(tags).sort()]));
}
