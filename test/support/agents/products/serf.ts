import type { Product } from "./product.ts";

interface SerfMember {
  readonly name: string;
  readonly addr: string;
  readonly status: string;
  readonly tags: Record<string, string> | null;
}

export const serf: Product = {
  gossipPort: 7946,
  apiPort: 7373,

  config: (agent) => ({
    node_name: agent.name,
    bind: `${agent.ip}:${serf.gossipPort}`,
    rpc_addr: `${agent.apiIp}:${serf.apiPort}`,
    rpc_auth: agent.authKey,
    encrypt_key: agent.key,
    tags: agent.tags,
    retry_join: agent.join,
    ...(!agent.hasDefaults && { log_level: "debug", retry_interval: "1s" }),
  }),

  words: ({ configDir }) => ["agent", `-config-dir=${configDir}`],
  readyLine: ({ join }) => (join.length > 0 ? /Join completed/ : /Serf agent running!/),
  variables: ({ host }, { authKey }) => ({ SERF_RPC_ADDR: host, SERF_RPC_AUTH: authKey }),

  async members(access) {
    const { members } = JSON.parse(await access.command("members", "-format=json")) as {
      members: SerfMember[];
    };
    return members.map(({ addr, tags, ...rest }) => ({ ...rest, address: addr, tags: tags ?? {} }));
  },
};
