/**
 * Adds the monitor's list of servers to what another datacenter's Autopilot says. Autopilot drops a crashed server within
 * seconds, and then calls the rest healthy.
 *
 *     Autopilot has      the list has      we have
 *     1, 2, 3            1, 2, 3           1, 2, 3
 *     1, 2               1, 2, 3           1, 2, and 3 as left
 */
import { ipOf, portIn, withPort } from "../../../base/hostPort.ts";
import type { Federated, FederatedDatacenter, FederatedServer } from "../../../view/pool/otherDatacenters.ts";
import type { ExpectedServers } from "../../../view/pool/serverList.ts";
import { compareNames } from "../../../view/text/nameOrder.ts";

export function withExpectedServers(federated: Federated, lists: readonly ExpectedServers[]): Federated {
  const datacenters = federated.datacenters.map((each) => {
    const list = lists.find(({ datacenter }) => datacenter === each.name);
    return list === undefined ? each : withList(each, list);
  });
  return { ...federated, datacenters };
}

function withList(datacenter: FederatedDatacenter, list: ExpectedServers): FederatedDatacenter {
  const port = portIn(datacenter.servers[0]?.address ?? "");
  if (port === undefined) return datacenter;

  // A leader that has restarted has no name for a peer that has been down since.
  const listed = datacenter.servers.map((server) => {
    const known =
      server.node === server.address && list.servers.find(({ ip }) => ip === ipOf(server.address));
    return known ? { ...server, node: known.name } : server;
  });
  const dropped = list.servers
    .filter(({ name }) => !listed.some(({ node }) => node === name))
    .map(({ name, ip }): FederatedServer => {
      const peer = { id: "", node: name, address: withPort(ip, port), voter: true, leader: false };
      return { ...peer, state: "left", isDown: false };
    });

  const isDown = ({ node, state }: FederatedServer): boolean =>
    state !== "alive" &&
    list.servers.some(
      ({ name, isLongGone, mayBeRestarting }) => name === node && isLongGone && !mayBeRestarting,
    );
  const servers = [...listed, ...dropped]
    .map((server) => ({ ...server, isDown: isDown(server) }))
    .sort((a, b) => compareNames(a.node, b.node));
  const failedClients = datacenter.failedClients.filter((name) => !servers.some(({ node }) => node === name));
  return { ...datacenter, servers, size: list.size, failedClients };
}
