/**
 * The names in a cluster. `lanekeeper accept` needs them to tell a mistyped one, and one that is well. A restarted
 * watcher needs them to tell who has failed meanwhile.
 */
import type { Incident } from "../../incidents/incident.ts";
import { fullName, whereIs, withoutDatacenter } from "../../view/kinds/subject.ts";
import { ownDatacenter, shownDatacenter } from "../../view/members/datacenters.ts";
import { isActive } from "../../view/members/memberStates.ts";
import { otherNamesIn } from "../../view/members/namedPeers.ts";
import { allIds, memberName, shownName, stateOf } from "../../view/pool/poolView.ts";
import type { Condition } from "../../view/report/background.ts";
import { placesOf } from "../../view/report/places.ts";
import type { Report } from "../../view/report/report.ts";
import type { Store, StoredNames } from "./store.ts";

interface Followed {
  readonly report: Report;
  readonly incidents: readonly Incident[];
}

/** Going through a cluster takes time, so the names of 10,000 members are renewed every minute. */
const PAUSE_MS_PER_NAME = 6;

export class KnownNames {
  private dueAtMs = -Infinity;

  constructor(private readonly store: Store) {}

  /** A cluster that can't be read keeps the names that it had. */
  update(clusters: readonly Followed[], nowMs: number): void {
    if (nowMs < this.dueAtMs) return;

    const before = this.store.read("names") ?? { all: [] };
    const areAllRead = clusters.every(({ report }) => (report.whole?.view.count ?? 0) > 0);
    const all = [...new Set([...(areAllRead ? [] : before.all), ...clusters.flatMap(namesIn)])].filter(
      Boolean,
    );
    this.dueAtMs = nowMs + Math.max(1_000, all.length * PAUSE_MS_PER_NAME);

    const isSameList = all.length === before.all.length && all.every((name, at) => name === before.all[at]);
    const home = areAllRead ? homeOf(clusters) : before.home;
    if (!isSameList || JSON.stringify(home) !== JSON.stringify(before.home))
      this.store.write("names", { all, home });
  }

  /** The members of the cluster's own pool that ran when the names were last noted. */
  running(): string[] {
    const { all = [], home } = this.store.read("names") ?? {};
    if (home === undefined) return [];

    const absent = new Set(home.absent);
    return all
      .filter((name) => fullName(name, home.datacenter) === name && !absent.has(name))
      .map((name) => withoutDatacenter(name, [home.datacenter]));
  }
}

/** What a watcher would note of this one report. */
export function namesFrom(cluster: Followed): StoredNames {
  return { all: namesIn(cluster), home: homeOf([cluster]) };
}

/** Whether the member, datacenter or link is seen to work. Only a link of the cluster's own datacenter can be. */
export function isWell(condition: Condition, { all, home }: StoredNames): boolean {
  if (home === undefined || condition.kind === "leftovers") return false;

  const known = withShortNames(all);
  const works = (name: string): boolean =>
    known.has(name) && !home.absent.some((each) => each === name || each.startsWith(`${name}.`));
  if (condition.kind === "name") return works(condition.name);
  const far = condition.between.filter((name) => name !== home.datacenter);
  return far.length === 1 && far.every(works);
}

function homeOf([cluster, other]: readonly Followed[]): StoredNames["home"] {
  const view = cluster?.report.whole?.own;
  if (cluster === undefined || view === undefined || other !== undefined) return undefined;

  const datacenter = ownDatacenter(view);
  const down = allIds(view).filter((id) => !isActive(stateOf(view.columns.state[id])));
  const absent = [...down.map((id) => fullName(memberName(view, id), datacenter)), ...missedIn(cluster)];
  return { datacenter, absent: [...new Set(absent)], places: placesIn(cluster) };
}

function placesIn({ report: { survey, problems, accepted }, incidents }: Followed): string[] {
  const troubles = [
    ...problems,
    ...accepted.flatMap((each) => each.problems),
    ...incidents.flatMap(({ symptoms }) => symptoms),
  ];
  const places = [
    ...survey.clusters,
    ...survey.remote,
    ...(survey.federated?.unlisted ?? []),
    ...survey.servers.flatMap(({ peerings = [] }) => peerings.map(({ name }) => name)),
    ...troubles.flatMap(({ subject }) => placesOf(subject)),
  ];
  return [...new Set(places)];
}

/** The members and datacenters that are in trouble, even if no list has them. */
function missedIn({ report, incidents }: Followed): string[] {
  const symptoms = incidents.flatMap((incident) => incident.symptoms);
  const problems = [report, ...report.accepted].flatMap((each) => each.problems);
  return [
    ...[...problems, ...report.explained, ...symptoms].flatMap(({ subject, names }) => [
      ...placesOf(subject),
      ...names.map((name) => fullName(name, whereIs(subject)[0])),
    ]),
    ...symptoms.flatMap(({ needs }) => needs.map(([, place]) => place)),
  ];
}

/** Members as `name.datacenter`, datacenters, peers and peerings. */
function namesIn(cluster: Followed): string[] {
  const { view, pools = [] } = cluster.report.whole ?? {};
  const members =
    view && allIds(view).map((row) => fullName(shownName(view, row), shownDatacenter(view, row)));
  return [
    ...placesIn(cluster),
    ...(members ?? []),
    ...pools.flatMap((pool) => otherNamesIn(pool.view)),
    ...missedIn(cluster),
  ];
}

/** `names`, and each member also without its datacenter. */
export function withShortNames(names: readonly string[]): Set<string> {
  const all = new Set(names);
  for (const name of names) {
    const dot = name.lastIndexOf(".");
    if (dot > 0 && all.has(name.slice(dot + 1))) all.add(name.slice(0, dot));
  }
  return all;
}
