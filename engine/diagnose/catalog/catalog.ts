/** All known log lines, in the order in which they are tried. */
import type { CatalogEntry } from "./entry.ts";
import { ADMISSION } from "./families/admission.ts";
import { CONSUL_ACL, CONSUL_API } from "./families/consulApi.ts";
import { CONSUL_AGENT } from "./families/consulAgent.ts";
import { CONSUL_JOINS } from "./families/consulJoins.ts";
import { CONSUL_SERVERS } from "./families/consulServers.ts";
import { CONTAINER_NETWORKS } from "./families/containerNetworks.ts";
import { NOMAD_CLIENT } from "./families/nomadClient.ts";
import { NOMAD_SERVERS } from "./families/nomadServers.ts";
import { PACKETS } from "./families/packets.ts";
import { PROBES } from "./families/probes.ts";
import { RAFT } from "./families/raft.ts";
import { RING_CLIENT } from "./families/ringClient.ts";
import { RING_WORK } from "./families/ringWork.ts";
import { SERF_AGENT } from "./families/serfAgent.ts";
import { SERF_MEMBERS } from "./families/serfMembers.ts";
import { SERF_MESSAGES } from "./families/serfMessages.ts";
import { STREAMS } from "./families/streams.ts";

export const CATALOG: readonly CatalogEntry[] = [
  ...PROBES,
  ...STREAMS,
  ...PACKETS,
  ...ADMISSION,
  ...SERF_MEMBERS,
  ...SERF_MESSAGES,
  ...SERF_AGENT,
  ...NOMAD_SERVERS,
  ...CONSUL_JOINS,
  ...CONSUL_SERVERS,
  ...CONSUL_AGENT,
  ...CONSUL_ACL,
  ...CONSUL_API,
  ...RAFT,
  ...NOMAD_CLIENT,
  ...RING_CLIENT,
  ...RING_WORK,
  ...CONTAINER_NETWORKS,
];
