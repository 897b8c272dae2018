/**
 * Reports on federated Consul datacenters whose LAN pools Lanekeeper doesn't read. An agent of fra can forward API requests
 * to ams, which gives us the servers of ams (from Autopilot) and its failed clients (from Consul's catalog).
 * `cluster.forwarded` has one member table (`view`) for each datacenter that is known this way.
 *
 * `federatedProblems` returns the problems (`Reason`) for the health report: "Server srv-2 of ams is down." The other
 * exports supply text for the report's status line "WAN" (a "row"), and for a note below the rows. They take a `Survey`, the
 * summary of what was read, in which `remote` names these datacenters.
 */
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { CLI } from "../../view/text/commandWords.ts";
import {
  federatedLine,
  goneServers,
  runningVoters,
  UNREAD_WORDS,
  type FederatedDatacenter,
} from "../../view/pool/otherDatacenters.ts";
import type { Omission } from "../../view/report/report.ts";
import type { Survey } from "../../view/cluster/survey.ts";
import { allIds, findMember, memberDatacenter, type PoolView } from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { stateReason } from "./memberStates.ts";
import { ofFinding, type Reason } from "../reason.ts";

export function federatedProblems(cluster: WholeCluster): Reason[] {
  const { datacenters = [], unlisted = [], areClientsCounted = false } = cluster.federated ?? {};
  // If the WAN pool is read, the servers are judged from it instead. It knows how many there should be, and which have
  // left gracefully.
  const isWanRead = cluster.pools.some(({ view, isStale }) => view.info.plane === "wan" && !isStale);

  const ofListed = cluster.forwarded.flatMap((view) => {
    const datacenter = datacenters.find(({ name }) => name === view.info.name);
    if (datacenter === undefined || datacenter.unread !== undefined) return [];
    return [
      ...(isWanRead ? [] : ofServers(datacenter, view, cluster)),
      ...(areClientsCounted ? inState("failed", datacenter.failedClients, view, cluster) : []),
    ];
  });
  return [...ofListed, ...unlisted.flatMap((name) => (isAccountedFor(name, cluster) ? [] : notListed(name)))];
}

/** A WAN list that has the datacenter's servers, even as left, shows what has become of it. So does a removal that we saw. */
function isAccountedFor(name: string, { pools }: WholeCluster): boolean {
  return pools.some(
    ({ view }) =>
      view.removedDatacenters?.includes(name) ||
      (view.info.plane === "wan" && allIds(view).some((id) => memberDatacenter(view, id) === name)),
  );
}

function notListed(name: string): Reason {
  return {
    kind: "gap",
    subject: { kind: "datacenter", name },
    effect: { check: "wan", status: "unchecked" },
    sentence: msg`Raft has ${name} on record, but the server that answered doesn't list it. A server that restarts forgets a dead datacenter.`,
    step: [
      {
        text: msg`Check whether ${name} runs. If you have removed it, Consul drops its record within an hour.`,
      },
    ],
  };
}

/** Reports the worst of: servers that are down, servers that have only just failed or left, and too few voters. */
function ofServers(datacenter: FederatedDatacenter, view: PoolView, cluster: WholeCluster): Reason[] {
  const gone = goneServers(datacenter);
  if (gone.some(({ isDown }) => isDown)) return [serversDown(datacenter)];
  if (gone.length > 0)
    return gone.flatMap(({ node, state }) =>
      inState(state === "left" ? "serverLeft" : "failed", [node], view, cluster),
    );

  // Too few: a voter is missing, or the failure of one more server would cost the quorum (`mayFail` is 0).
  const voters = runningVoters(datacenter).length;
  return voters < datacenter.size || (voters > 1 && datacenter.mayFail === 0) ? [tooFew(datacenter)] : [];
}

function inState(
  kind: "failed" | "serverLeft",
  names: readonly string[],
  view: PoolView,
  cluster: WholeCluster,
): Reason[] {
  return names.flatMap((name) => stateReason(kind, { view, id: findMember(view, name) ?? -1 }, cluster));
}

function serversDown(datacenter: FederatedDatacenter): Reason {
  const { name, mayFail } = datacenter;
  const names = goneServers(datacenter).map(({ node }) => node);
  const count = names.length;
  return ofFinding({
    id: `serversDown/${name}/${names.join()}`,
    kind: "serversDown",
    certainty: "likely",
    subject: { kind: "datacenter", name },
    members: names,
    sentence: joinMessages([
      msg`${count}{Server|Servers} ${listed(names)} of ${name} ${count}{is|are} down.`,
      mayFail === 0 ? msg`${name} can't lose a server.` : "",
    ]),
    evidence: [msg`Autopilot in ${name} has ${count}{it|them} as failed, or has removed ${count}{it|them}.`],
    toBeCertain: msg`Check an agent of ${name}.`,
    firstStep: msg`Start ${listed(names)} again, with ${count}{its|their} data. Don't stop another server of ${name}.`,
  });
}

/**
 * For a datacenter that is short of voters. The reason names no server, because Raft doesn't say which ones it has
 * dropped.
 */
function tooFew(datacenter: FederatedDatacenter): Reason {
  const { name, mayFail } = datacenter;
  const voters = runningVoters(datacenter).length;
  return {
    kind: "fewServers",
    subject: { kind: "datacenter", name },
    sentence:
      mayFail === 0
        ? msg`${name} has ${voters}{1 voter|# voters}, and can't lose one.`
        : msg`${name} has ${voters}{1 voter|# voters}, so a server may be missing.`,
    label: mayFail === 0 ? msg`${name} can't lose a server` : msg`too few servers in ${name}`,
    step: [
      {
        text: msg`Don't stop a server of ${name}. Check an agent there, to see which one is missing or behind.`,
      },
    ],
  };
}

/** Whether the servers of all other datacenters were read, or it was read that there are none. */
export function isFederationRead({ federated, remote }: Survey): boolean {
  const isRead = (name: string): boolean =>
    federated?.datacenters.some((each) => each.name === name && each.unread === undefined) === true;
  return federated !== undefined && remote.every(isRead);
}

const CLIENTS_NAMED_MAX = 5;

/**
 * The line below the rows that lists the servers and failed clients of each other datacenter that misses a member:
 * "Servers of ams: ams-1 (leader), ams-2 and ams-3 (failed). Failed clients: web-7." The WAN row has no room for that.
 */
export function federatedNews({ federated, remote, uncounted = [] }: Survey): Message {
  const short = (federated?.datacenters ?? [])
    .filter(({ name, unread }) => remote.includes(name) && unread === undefined)
    .filter((each) => each.failedClients.length > 0 || runningVoters(each).length < each.size);
  const named = short.flatMap(({ failedClients }) => failedClients);
  // These are known from a LAN pool that is only listed.
  const others = Map.groupBy(
    uncounted.filter(
      ({ cluster }) => !short.some((each) => each.name === cluster && each.failedClients.length > 0),
    ),
    ({ cluster }) => cluster,
  );
  const isAnyUncounted = !federated?.areClientsCounted && named.length + others.size > 0;
  return joinMessages([
    ...short.map((each) => federatedLine(each, CLIENTS_NAMED_MAX)),
    ...[...others].map(([name, clients]) => {
      const names = clients.map((each) => each.name);
      return msg`Failed clients of ${name}: ${listed(names, CLIENTS_NAMED_MAX)}.`;
    }),
    isAnyUncounted ? CLI.notCounted : "",
  ]);
}

/** What couldn't be read of the other datacenters, such as "the votes and clients of ams (it refuses the token)". */
export function federatedOmissions({ federated, remote }: Survey): Omission[] {
  const all = (federated?.datacenters ?? []).filter(({ name }) => remote.includes(name));
  const hidden = all.filter(({ unread, areClientsRead }) => unread === undefined && !areClientsRead);

  const unread = all.flatMap(({ name, unread: why }) =>
    why === undefined ? [] : msg`the votes and clients of ${name} (${UNREAD_WORDS[why]})`,
  );
  const clients =
    hidden.length === 0 ? [] : [msg`failed clients of ${listed(hidden.map(({ name }) => name))}`];
  return [...unread, ...clients].map((what) => ({ what }));
}
