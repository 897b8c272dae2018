/** The user's own `consul`: how it is found, and the environment and config that keep it away from everything else. */
import { execFile } from "node:child_process";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { SHARED_IP, type RealAgent } from "../../../view/pool/testClusterInfo.ts";

export interface Consul {
  readonly program: string;
  /** Such as `1.21.4`. */
  readonly version: string;
  readonly isEnterprise: boolean;
}

const VERSION_MS_MAX = 30_000;

/** An agent reads many variables, also those of Vault and of clouds. It gets only these, which find, run, and license a program. */
const PASSED_ON =
  /^(?:PATH|HOME|USER|TMPDIR|TZ|LD_LIBRARY_PATH|CONSUL_LICENSE(?:_PATH)?|XDG_\w+|(?:ASDF|MISE)_\w+_(?:VERSION|DIR))$/;

export function agentVariables(): NodeJS.ProcessEnv {
  const passed = Object.entries(process.env).filter(([name]) => PASSED_ON.test(name));
  return { ...Object.fromEntries(passed), CHECKPOINT_DISABLE: "1", OPTOUT_LICENSE_REPORTING: "true" };
}

/** `program` is a path, or a name in the PATH. */
export function findConsul(program = "consul"): Promise<Result<Consul, string>> {
  if (process.platform === "win32") return Promise.resolve(fail(t`real agents need Linux, macOS, or WSL`));

  return new Promise((resolve) => {
    execFile(
      program,
      ["version"],
      { env: agentVariables(), timeout: VERSION_MS_MAX },
      (error, stdout, stderr) => {
        const [, version, enterprise] = /^Consul v?(\d+\.\d+\.\d+)(\S*\+ent)?/m.exec(stdout) ?? [];
        const output = `${stdout}${stderr}`.trim().slice(0, 500) || (error?.message ?? "");

        if (version !== undefined) resolve(ok({ program, version, isEnterprise: enterprise !== undefined }));
        else if (error?.code === "ENOENT") resolve(fail(howToGet(program)));
        else resolve(fail(t`\`${program} version\` didn't print a version of Consul: ${output}`));
      },
    );
  });
}

function howToGet(program: string): string {
  return program === "consul"
    ? t`\`consul\` isn't in your PATH; install it from https://developer.hashicorp.com/consul/install`
    : t`${program} doesn't exist; correct the setting lanekeeper.testCluster.consulPath`;
}

/** What the configs of one cluster have in common. */
export interface SharedConfig {
  readonly consul: Consul;
  readonly agents: readonly RealAgent[];
  readonly gossipKey: string;
}

/** A replacement joins a Raft that exists, so it must never hold a first election. */
export function agentConfig(agent: RealAgent, shared: SharedConfig, isReplacement: boolean): object {
  const { name, datacenter, role, ports, dataDir } = agent;
  const servers = shared.agents.filter((each) => each.role === "server");
  const near = servers.filter((each) => each.datacenter === datacenter);
  const far = servers.filter((each) => each.datacenter !== datacenter);
  const addressesOf = (agents: readonly RealAgent[], pool: "lan" | "wan"): string[] =>
    agents.filter((each) => each.name !== name).map((each) => `${SHARED_IP}:${each.ports[pool]}`);

  const config = {
    node_name: name,
    datacenter,
    primary_datacenter: servers[0]?.datacenter,
    data_dir: dataDir,
    bind_addr: SHARED_IP,
    client_addr: SHARED_IP,
    ports: {
      http: ports.http,
      dns: ports.dns,
      server: ports.rpc,
      serf_lan: ports.lan,
      serf_wan: ports.wan,
      ...(hasGrpcTls(shared.consul) && { grpc_tls: -1 }),
    },
    encrypt: shared.gossipKey,
    disable_update_check: true,
    ...(reportsLicenseUse(shared.consul) && { reporting: { license: { enabled: false } } }),
    retry_join: addressesOf(near, "lan"),
    retry_interval: "1s",
    // Makes SIGINT a graceful leave on servers too.
    skip_leave_on_interrupt: false,
  };
  if (role === "client") return config;

  return {
    ...config,
    server: true,
    ...(!isReplacement && { bootstrap_expect: near.length }),
    retry_join_wan: addressesOf(far, "wan"),
    retry_interval_wan: "1s",
  };
}

/** Since 1.14, servers listen on port 8503 unless told not to. Earlier releases refuse that setting. */
function hasGrpcTls({ version }: Consul): boolean {
  return isFrom(version, "1.14");
}

/** Earlier releases refuse the setting. Source: Consul's manual, "Automated license utilization reporting". */
function reportsLicenseUse({ version, isEnterprise }: Consul): boolean {
  const backports = ["1.13.9", "1.14.8", "1.15.4"];
  const first = backports.find((each) => version.startsWith(each.replace(/\d+$/, ""))) ?? "1.16";
  return isEnterprise && isFrom(version, first);
}

function isFrom(version: string, first: string): boolean {
  return version.localeCompare(first, "en", { numeric: true }) >= 0;
}
