/** The subjects that detectors give their findings. */
import type { Plane } from "../../base/products.ts";
import { distinctDatacenters, type Subject } from "../../view/kinds/subject.ts";
import type { AgentLog } from "./logFact.ts";
import { clusterName, type Member } from "./member.ts";
import { factsOf } from "./memberEvents.ts";

/** A ring's product is no datacenter. */
export function datacentersOf(members: readonly Member[]): string[] {
  return distinctDatacenters(members.map(({ agent }) => clusterName({ agent })));
}

export function aboutMembers(members: readonly Member[]): Subject {
  const names = [...new Set(members.map(({ name }) => name))];
  return { kind: "members", names, datacenters: datacentersOf(members) };
}

/** For members that no list has. A log may not even name its own agent. */
export function aboutNames(names: readonly string[]): Subject {
  return { kind: "members", names: [...new Set(names)].filter((name) => name !== ""), datacenters: [] };
}

/** "" for a ring, or where the evidence doesn't name it. */
export function aboutDatacenter(name: string): Subject {
  return { kind: "datacenter", name };
}

export function aboutSidesIn(...datacenters: readonly string[]): Subject {
  return { kind: "sides", datacenters: distinctDatacenters(datacenters) };
}

export function aboutSides(...sides: readonly (readonly Member[])[]): Subject {
  return { kind: "sides", datacenters: datacentersOf(sides.flat()) };
}

/** The sides of a merge in the pool of a log's agent. Only the lines about servers name datacenters. */
export function aboutSidesInLog(log: AgentLog, plane: Plane = "lan"): Subject {
  const servers = factsOf(log, "serverSeen", "serverElsewhere").filter(
    (server) => log.product === "consul" && (server.plane ?? "lan") === plane,
  );
  return { kind: "sides", datacenters: distinctDatacenters(servers.map(({ datacenter }) => datacenter)) };
}

/** Rings have no datacenters. */
export const UNNAMED_SIDES = aboutSidesIn();
