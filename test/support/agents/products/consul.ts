import { listedMember, type ApiMember, type Product } from "./product.ts";

const QUICK = {
  log_level: "debug",
  performance: { raft_multiplier: 1 },
  retry_interval: "1s",
  retry_interval_wan: "1s",
};

export const consul: Product = {
  gossipPort: 8301,
  apiPort: 8500,

  config: (agent) => ({
    node_name: agent.name,
    datacenter: agent.datacenter,
    data_dir: agent.dataDir,
    bind_addr: agent.ip,
    client_addr: agent.apiIp,
    ports: { dns: -1, grpc: -1 },
    encrypt: agent.key,
    retry_join: agent.join,
    retry_join_wan: agent.joinWan,
    disable_update_check: true,
    // All agents share one machine.
    disable_host_node_id: true,
    ...(agent.server && { server: true, bootstrap_expect: agent.bootstrapExpect ?? 1 }),
    ...(!agent.hasDefaults && QUICK),
  }),

  words: ({ configDir }) => ["agent", `-config-dir=${configDir}`],
  readyLine: () => /Consul agent running!/,

  variables: ({ origin, hostname }, { security, server }) => ({
    CONSUL_HTTP_ADDR: origin,
    ...(server
      ? security?.variables(hostname, security.managementToken)
      : security?.clientVariables(hostname, security.managementToken)),
  }),

  async members(access, isWan) {
    const members = (await access.read(`/v1/agent/members${isWan ? "?wan=1" : ""}`)) as ApiMember[];
    return members.map(listedMember);
  },
};
