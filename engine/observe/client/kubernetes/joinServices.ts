/** Compares an installation's pods with the endpoints of the Services that they use as join addresses. */
import { PRODUCTS } from "../../../base/products.ts";
import { installationOf, type JoinService, type Pod } from "../../../diagnose/evidence/pods.ts";
import type { EndpointSlice } from "../../../diagnose/input/lists/podJson.ts";
import { alwaysMembers, type KubePool } from "./kubeTarget.ts";

const GOSSIP_NAME = /memberlist|gossip|serf-?lan|mesh|cluster(?:peer)?-(?:tcp|udp)/;
const GOSSIP_PORTS = [PRODUCTS.ring.gossipPort, PRODUCTS.consul.gossipPort];

/**
 * Join addresses are in ConfigMaps, which aren't read. So a Service counts if it has a gossip port and one of the
 * installation's pods, or if it is the release's Service for gossip and has none of its pods.
 */
export function joinServices(
  pool: KubePool,
  pods: readonly Pod[],
  slices: readonly EndpointSlice[],
): JoinService[] {
  const [first] = pool.pods;
  if (first === undefined) return [];

  const own = pods.filter((pod) => installationOf(pod) === installationOf(first));
  const ofRelease = pods.filter(({ release }) => release === first.release);
  const ownIps = new Set(own.flatMap(({ ips }) => ips));

  const services = [...Map.groupBy(slices, ({ service }) => service)].flatMap(([service, parts]) => {
    const endpoints = parts.flatMap((part) => part.endpoints);
    const hasOneOf = (some: readonly Pod[]): boolean =>
      endpoints.some(({ pod }) => some.some(({ name }) => name === pod));
    const isJoined = hasOneOf(ofRelease)
      ? hasOneOf(own) && parts.some(hasGossipPort)
      : GOSSIP_NAME.test(service) && parts.some(({ release }) => release === first.release);
    return isJoined ? [{ name: `${pool.namespace}/${service}`, ips: endpoints.map(({ ip }) => ip) }] : [];
  });

  // Each component may have a Service of its own.
  const served = new Set(services.flatMap(({ ips }) => ips));
  const missing = alwaysMembers(pool).filter(({ ips }) => !ips.some((ip) => served.has(ip)));
  return services.map(({ name, ips }, at) => ({
    name,
    strangers: ips.filter((ip) => !ownIps.has(ip)),
    missing: at === 0 ? missing : [],
  }));
}

function hasGossipPort({ ports }: EndpointSlice): boolean {
  return ports.some(({ name, port }) => GOSSIP_NAME.test(name) || GOSSIP_PORTS.includes(port));
}
