import { chownSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Config } from "../options.ts";
import { listedMember, type Agent, type ApiMember, type Product } from "./product.ts";

const NOBODY = 65_534;

export const nomad: Product = {
  gossipPort: 4648,
  apiPort: 4646,

  config: (agent) => ({
    name: agent.name,
    region: agent.datacenter,
    data_dir: agent.dataDir,
    bind_addr: agent.ip,
    addresses: { http: agent.apiIp },
    advertise: { http: agent.ip, rpc: agent.ip, serf: agent.ip },
    disable_update_check: true,
    // Without the address, it calls a Consul on this machine, even with all switches off.
    consul: {
      address: `${agent.ip}:1`,
      server_auto_join: false,
      client_auto_join: false,
      auto_advertise: false,
    },
    ...(!agent.hasDefaults && { log_level: "debug" }),
    ...(agent.server !== false && { server: serverBlock(agent) }),
    ...(agent.runsTasks && { client: clientBlock(agent) }),
  }),

  words: ({ configDir }) => ["agent", `-config=${configDir}`],
  wrapper: (program, agent) => (agent.runsTasks ? unprivileged(program, agent) : [program]),
  readyLine: () => /Nomad agent started!/,

  variables: ({ origin, hostname }, { security }) => ({
    NOMAD_ADDR: origin,
    ...security?.variables(hostname, security.managementToken),
  }),

  async members(access) {
    const { Members } = (await access.read("/v1/agent/members")) as { Members: ApiMember[] };
    return Members.map(listedMember);
  },
};

function serverBlock({ bootstrapExpect = 1, key, join, hasDefaults }: Agent): Config {
  return {
    enabled: true,
    bootstrap_expect: bootstrapExpect,
    encrypt: key,
    server_join: { retry_join: join, ...(!hasDefaults && { retry_interval: "1s" }) },
    ...(!hasDefaults && { raft_multiplier: 1 }),
  };
}

function clientBlock({ join }: Agent): Config {
  const options = {
    // It would ask the metadata addresses of clouds.
    "fingerprint.denylist": "env_aws,env_gce,env_azure,env_digitalocean,consul,vault",
    "driver.allowlist": "raw_exec",
  };
  return { enabled: true, servers: join, cpu_total_compute: 4_000, options };
}

/** As root, a client would change the machine's cgroups, and find its sockets in /run. */
function unprivileged(program: string, { name, host, folder, configDir, dataDir }: Agent): string[] {
  if (host === undefined || folder === undefined)
    throw new Error(`${name} is a Nomad client, so it needs lab.place(host)`);

  mkdirSync(dataDir, { recursive: true });
  for (const own of [folder, dataDir]) chownSync(own, NOBODY, NOBODY);

  const drivers = [
    'plugin "raw_exec" { config { enabled = true } }',
    `plugin "docker" { config { endpoint = "unix://${dataDir}/no-docker.sock" } }`,
  ];
  writeFileSync(path.join(configDir, "drivers.hcl"), `${drivers.join("\n")}\n`);

  // The program's own folder may be closed to that user.
  const mounts = 'mount -t tmpfs none /run && touch /run/nomad && mount --bind "$0" /run/nomad';
  const start = `HOME=${dataDir} exec setpriv --reuid=${NOBODY} --regid=${NOBODY} --clear-groups /run/nomad "$@"`;
  return ["unshare", "-m", "sh", "-c", `${mounts} && ${start}`, program];
}
