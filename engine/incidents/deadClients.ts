/** Remembers the single clients that were seen to fail. They open no incident, so nothing else would miss them once they are forgotten. */
import { hasForceLeave } from "../base/products.ts";
import { fateOfClient, runningClients, type DeadClient } from "../view/cluster/deadClients.ts";
import { isServer, ownDatacenter } from "../view/members/datacenters.ts";
import { findMember } from "../view/pool/poolView.ts";
import { isAboutArrival, mergesIn, type Report } from "../view/report/report.ts";

const CLIENTS_MAX = 100;

export function deadClientsAfter(
  before: readonly DeadClient[],
  report: Report,
  nowMs: number,
): readonly DeadClient[] {
  const { whole, accepted } = report;
  if (whole === undefined) return before;

  const leftovers = accepted
    .flatMap(({ condition, problems }) => (condition.kind === "leftovers" ? problems : []))
    .flatMap(({ names }) => names);
  // A client is in several views if its pool is read through both gossip and an API.
  const isFirst = ({ name, datacenter }: DeadClient, index: number, all: readonly DeadClient[]): boolean =>
    all.findIndex((each) => each.name === name && each.datacenter === datacenter) === index;
  return [...before, ...justFailed(report, nowMs)]
    .filter(isFirst)
    .filter((client) => !leftovers.includes(client.name) && fateOfClient(client, whole) !== "over")
    .slice(-CLIENTS_MAX);
}

function justFailed(report: Report, sinceMs: number): DeadClient[] {
  const { whole, problems, survey } = report;
  // The repair of a merge has the agents forget the other side on purpose.
  const mayBeMerged = mergesIn(report).length > 0 || problems.some(isAboutArrival);
  if (whole === undefined || mayBeMerged || !hasForceLeave(survey.kind)) return [];

  const failed = problems
    .flatMap(({ kind, names }) => (kind === "failed" ? names : []))
    .slice(0, CLIENTS_MAX);
  return whole.pools.flatMap(({ view }) => {
    const names = failed.filter((name) => {
      const id = findMember(view, name);
      return id !== undefined && !isServer(view, id);
    });
    if (names.length === 0) return [];

    const datacenter = ownDatacenter(view);
    const clients = runningClients(datacenter, whole) + names.length;
    return names.map((name) => ({ name, datacenter, sinceMs, clients }));
  });
}
