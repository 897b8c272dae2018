/** What the API of a Nomad server shows of its pool. The first server of a list is the one that is asked. */
import { Observer } from "../../engine/observe/client/observer.ts";
import type { ListedMember } from "../../engine/protocol/serf/tags.ts";
import type { PoolView } from "../../engine/view/pool/poolView.ts";

export function nomadServer(n: number, region: string, rpcIp = `10.1.0.${n}`): ListedMember {
  const tags = {
    role: "nomad",
    region,
    dc: "dc1",
    id: `id-${n}`,
    port: "4647",
    build: "1.9.0",
    rpc_addr: rpcIp,
  };
  return {
    name: `s${n}.${region}`,
    ip: `10.1.0.${n}`,
    port: 4648,
    status: "alive",
    tags: Object.entries(tags),
    versions: [],
  };
}

export function nomadView(members: readonly ListedMember[]): PoolView {
  const self = members[0]?.name ?? "";
  const observer = new Observer({
    id: self,
    name: self,
    kind: "nomad",
    plane: "wan",
    attach: "api",
    environment: "unknown",
    encrypted: undefined,
  });
  const reading = {
    reporter: self,
    self,
    members,
    partial: undefined,
    isEncrypted: undefined,
    problems: [],
    coordinates: [],
  };

  for (const nowMs of [1_000, 60_000]) observer.handleReading(nowMs, reading);
  return observer.viewBuilder.snapshot(60_000);
}
