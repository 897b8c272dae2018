/**
 * Finds out what has become of failed members once the cluster's health report no longer mentions them. An incident
 * remembers each of its problems as a "symptom", such as "srv-3 of ams is down". `recovery.ts` asks here before it
 * calls a symptom over.
 *
 * A failed member can disappear without recovering: an agent that restarts forgets the failed members, and Consul's
 * Autopilot marks a crashed server as left. For servers, the monitor's list says what has become of them
 * (`report.serverLists`). For clients, a symptom remembers how many there were. If web-7 of ams failed when ams had 40
 * clients, the symptom is over once web-7 is back or 40 run again, and not when web-7 merely drops out of the list.
 *
 * `report.whole` is the combined member list of a live cluster, and a `row` is an index into it. `report.survey` has the
 * datacenters that were read.
 */
import { memoize } from "../base/collections.ts";
import { hasForceLeave } from "../base/products.ts";
import { isWave } from "../view/report/background.ts";
import { isServer, shownDatacenter } from "../view/members/datacenters.ts";
import { countsServers, hasTwoSides, isMerge } from "../view/kinds/findingKinds.ts";
import { hasNature, isPeering } from "../view/kinds/problemKinds.ts";
import { isActive, takesPart } from "../view/members/memberStates.ts";
import type { Report } from "../view/report/report.ts";
import { runningClients } from "../view/cluster/deadClients.ts";
import { leadershipOf } from "../view/cluster/survey.ts";
import { fullName, whereIs, withoutDatacenter } from "../view/kinds/subject.ts";
import { shownName, stateOf, type MemberId } from "../view/pool/poolView.ts";
import type { ServerList } from "../view/pool/serverList.ts";
import type { WholeCluster } from "../view/cluster/wholeCluster.ts";
import type { Symptom } from "./symptom.ts";

export interface ClientCount {
  /** How many clients the symptom's datacenter should have, counted when the symptom appeared. */
  readonly clients?: number | undefined;
}

/**
 * The data that must be read again before a symptom can end, such as `["leader", "ams"]`. Only the datacenter matters
 * here.
 */
interface Needs {
  readonly needs: readonly (readonly [fact: string, datacenter: string])[];
}

export interface SeenRemovals {
  /**
   * The symptom's clients and datacenters that were seen to be removed on purpose. Only a watcher that reads the lists
   * just before and after can tell, so a restarted one needs this.
   */
  readonly removed?: readonly string[] | undefined;
}

type Followed = Symptom & ClientCount & Needs & SeenRemovals;

/**
 * What has become of a symptom's members:
 * - `accounted`: they are back or replaced, or the member list still shows their state.
 * - `accepted`: the user has accepted their absence.
 * - `removed`: somebody has dropped them from the list on purpose.
 * - `forgotten`: nothing shows what has become of them.
 */
export type Fate = "accounted" | "accepted" | "removed" | "forgotten";

/** The count for a new symptom. Empty unless the cluster is live, and the symptom is about clients of one datacenter. */
export function clientCountOf(symptom: Symptom, { whole }: Report): ClientCount {
  const [place = "", other] = whereIs(symptom.subject);
  if (whole === undefined || other !== undefined || countsServers(symptom)) return {};

  const rows = symptom.names.map((name) => rowOf(name, symptom, whole));
  const clients = rows.filter((row) => row === undefined || !isServer(whole.view, row));
  const absent = clients.filter((row) => !isActive(stateIn(whole, row)));
  return clients.length === 0 ? {} : { clients: runningClients(place, whole) + absent.length };
}

/** The list of the symptom's datacenter, if the symptom is about its servers. */
export function serverListOf(symptom: Symptom & ClientCount, report: Report): ServerList | undefined {
  const list = report.serverLists?.find(({ datacenter }) => datacenter === whereIs(symptom.subject).join());
  const namesServers =
    symptom.clients === undefined &&
    !hasNature(symptom, "cut") &&
    list?.servers.some(({ name }) => symptom.names.includes(name));
  return countsServers(symptom) || namesServers ? list : undefined;
}

export function fateOf(symptom: Followed, report: Report): Fate {
  const { survey, whole } = report;
  const isOfMembers = symptom.topic === "servers" || symptom.topic === "members";
  // Products without force-leave, such as Loki, drop every failed member within a minute, so don't wait for a member that
  // has vanished there.
  if (whole === undefined || !isOfMembers || !hasForceLeave(survey.kind) || isPeering(symptom))
    return "accounted";

  const accepted = report.accepted.flatMap(({ condition }) =>
    condition.kind === "name" ? condition.name : [],
  );
  const datacenters = unlistedDatacenters(symptom, report);
  const removed = new Set(removedOf(symptom, report));
  // A whole datacenter has vanished from the lists.
  if (datacenters.length > 0) {
    const unaccepted = datacenters.filter((name) => !accepted.includes(name));
    if (unaccepted.length === 0) return "accepted";
    return unaccepted.every((name) => removed.has(name)) ? "removed" : "forgotten";
  }

  const [place = ""] = whereIs(symptom.subject);
  const absent = symptom.names.filter((name) => !isActive(stateIn(whole, rowOf(name, symptom, whole))));
  const unaccepted = absent.filter(
    (name) => !accepted.includes(name) && !accepted.includes(fullName(name, place)),
  );
  if (absent.length > 0 && unaccepted.length === 0) return "accepted";

  const list = serverListOf(symptom, report);
  if (list !== undefined) return ofServers(unaccepted, symptom, list);
  if (!countsServers(symptom)) return ofClients(unaccepted, removed, symptom, whole);

  // Without a list, as in a recording, only an even number of servers shows that one is still missing.
  const { running = 0 } = leadershipOf(place, survey);
  return unaccepted.length > 0 && running > 0 && running % 2 === 0 ? "forgotten" : "accounted";
}

/** The fate of the servers that are still `absent`. */
function ofServers(absent: readonly string[], { kind, names }: Symptom, list: ServerList): Fate {
  const running = list.servers.filter(({ state }) => state === "running").length;
  const isShort = running < list.size;
  if (names.length === 0) return kind === "serversDown" && isShort ? "forgotten" : "accounted";

  // The list lacks a server that was gone before its first reading, as one in an incident of an earlier release.
  const usual = isShort || running % 2 === 0 ? "crashed" : "removed";
  const states = absent.map((name) => list.servers.find((server) => server.name === name)?.state ?? usual);
  if (states.some((state) => state !== "replaced" && state !== "removed")) return "forgotten";
  return states.includes("removed") ? "removed" : "accounted";
}

/** Whether the symptoms name servers, and new ones have come for all of them. */
export function areReplaced(symptoms: readonly Followed[], report: Report): boolean {
  const states = symptoms.flatMap((symptom) => {
    const { servers = [] } = serverListOf(symptom, report) ?? {};
    return symptom.names.map((name) => servers.find((server) => server.name === name)?.state);
  });
  return states.length > 0 && states.every((state) => state === "replaced");
}

/** The next value of `removed`: what earlier reports have shown and this one shows, without what is back. */
export function removedOf(symptom: Followed, report: Report): string[] {
  const { whole } = report;
  if (whole === undefined) return [...(symptom.removed ?? [])];

  const earlier = new Set(symptom.removed);
  const isRemoved = (name: string): boolean => {
    const row = rowOf(name, symptom, whole);
    return !isActive(stateIn(whole, row)) && (earlier.has(name) || wasRemoved(row, whole));
  };
  return [
    ...unlistedDatacenters(symptom, report).filter((name) => earlier.has(name) || isRetired(name, whole)),
    ...symptom.names.filter(isRemoved),
  ];
}

/**
 * The members of a merge without two sides, such as a stray agent, if none of them runs but some are listed as failed.
 * The pool keeps trying to reach those, so the merge is back as soon as one answers.
 */
export function failedStrangers(symptom: Symptom, report: Report): string[] {
  const { survey, whole } = report;
  if (whole === undefined || !isMerge(symptom) || hasTwoSides(symptom) || !hasForceLeave(survey.kind))
    return [];

  // A stray agent is of no datacenter.
  const stateOfName = (name: string) =>
    stateIn(whole, rowOf(name, symptom, whole) ?? rowsByName(whole).get(name));
  if (symptom.names.some((name) => isActive(stateOfName(name)))) return [];
  return symptom.names.filter((name) => stateOfName(name) === "failed");
}

/** Whether the lists have this member of the symptom's datacenter as alive. */
export function isAlive(name: string, symptom: Pick<Symptom, "subject">, { whole }: Report): boolean {
  return whole !== undefined && stateIn(whole, rowOf(name, symptom, whole)) === "alive";
}

export function areAllFailed(symptom: Symptom, { whole }: Report): boolean {
  if (whole === undefined || symptom.names.length === 0) return false;
  return symptom.names.every((name) => stateIn(whole, rowOf(name, symptom, whole)) === "failed");
}

/** Whether the lists have all of the symptom's members, and none of them as a server. */
export function areClients(symptom: Symptom, { whole }: Report): boolean {
  if (whole === undefined || symptom.names.length === 0) return false;
  const rows = symptom.names.map((name) => rowOf(name, symptom, whole));
  return rows.every((row) => row !== undefined && !isServer(whole.view, row));
}

/** What the user could accept to end the wait for forgotten members: their datacenters, or their full names. */
export function forgottenIn(symptoms: readonly Followed[], report: Report): string[] {
  const names = symptoms
    .filter((symptom) => fateOf(symptom, report) === "forgotten")
    .flatMap((symptom) => {
      const datacenters = unlistedDatacenters(symptom, report);
      return datacenters.length > 0
        ? datacenters
        : symptom.names.map((name) => fullName(name, whereIs(symptom.subject)[0]));
    });
  return [...new Set(names)];
}

/** The datacenters that the symptom is about, and that no pool or API lists any more. */
export function unlistedDatacenters(
  { subject, needs }: Symptom & Needs,
  { survey, whole }: Report,
): string[] {
  const places = new Set([...whereIs(subject), ...needs.map(([, place]) => place)]);
  const hasMember = (name: string, { view }: WholeCluster): boolean =>
    view.columns.state.some((code, row) => takesPart(stateOf(code)) && shownDatacenter(view, row) === name);
  return [...places].filter(
    (name) =>
      !["", ...survey.clusters, ...survey.remote].includes(name) && !(whole && hasMember(name, whole)),
  );
}

/**
 * Whether somebody has shut the datacenter down on purpose: all its servers have left the WAN pool, or were removed.
 * Autopilot can't have done that, because it only ever removes a minority.
 */
function isRetired(name: string, { pools }: WholeCluster): boolean {
  if (pools.some(({ view }) => view.removedDatacenters?.includes(name))) return true;

  const wan = pools.find(({ view }) => view.info.plane === "wan")?.view;
  if (wan === undefined) return false;

  const { state, wasRemoved } = wan.columns;
  const servers = [...Array(wan.count).keys()].filter((id) => shownDatacenter(wan, id) === name);
  return servers.length > 0 && servers.every((id) => stateOf(state[id]) === "left" || wasRemoved[id] === 1);
}

/**
 * The fate of the clients that are still `absent`. Say fra had 40 clients when web-7 failed, and web-7 has now vanished
 * from the list. If 40 run again, it is `accounted` for. If 39 run, it is `removed` or `forgotten`.
 *
 * After a mass failure (`clientsDown`), it is enough that too few are lacking to be a mass failure (`isWave`).
 */
function ofClients(
  absent: readonly string[],
  removed: ReadonlySet<string>,
  symptom: Symptom & ClientCount,
  whole: WholeCluster,
): Fate {
  const [place = ""] = whereIs(symptom.subject);
  const stateOfName = (name: string) => stateIn(whole, rowOf(name, symptom, whole));
  const unlisted = absent.filter((name) => ["reaped", "unknown"].includes(stateOfName(name)));
  const forgotten = unlisted.filter((name) => !removed.has(name));
  const failed = absent.filter((name) => stateOfName(name) === "failed");

  // Compare counts and not names, because autoscaling replaces clients with new ones.
  const running = runningClients(place, whole);
  const shortBy = (symptom.clients ?? Infinity) - running;
  const lasts = (count: number): boolean =>
    symptom.kind === "clientsDown" ? isWave(Math.min(count, shortBy), running) : Math.min(count, shortBy) > 0;

  // If the symptom has kept only a sample of its names, extrapolate to all of them.
  const scale = symptom.sampleOf === undefined ? 1 : symptom.sampleOf / symptom.names.length;
  if (forgotten.length > 0 && lasts(scale * (forgotten.length + failed.length))) return "forgotten";
  return unlisted.length > 0 && lasts(scale * (unlisted.length + failed.length)) ? "removed" : "accounted";
}

function rowOf(
  name: string,
  { subject }: Pick<Symptom, "subject">,
  whole: WholeCluster,
): MemberId | undefined {
  const rows = rowsByName(whole);
  const places = whereIs(subject);
  const keys = places.length === 0 ? [name] : places.map((place) => fullName(name, place));
  return keys.map((key) => rows.get(key)).find((row) => row !== undefined);
}

/**
 * The rows of the cluster's list by `name.datacenter`, and by the name alone. A row that isn't reaped wins over one
 * that is.
 */
const rowsByName = memoize(({ view }: WholeCluster): ReadonlyMap<string, MemberId> => {
  const rows = new Map<string, MemberId>();
  for (let row = view.count - 1; row >= 0; row -= 1) {
    const datacenter = shownDatacenter(view, row);
    const name = withoutDatacenter(shownName(view, row), [datacenter]);
    for (const key of [name, fullName(name, datacenter)])
      if (!rows.has(key) || stateOf(view.columns.state[row]) !== "reaped") rows.set(key, row);
  }
  return rows;
});

function stateIn({ view }: WholeCluster, row: MemberId | undefined) {
  return stateOf(view.columns.state[row ?? -1]);
}

function wasRemoved(row: MemberId | undefined, whole: WholeCluster): boolean {
  return row !== undefined && whole.placesOf(row).some(({ view, id }) => view.columns.wasRemoved[id] === 1);
}
