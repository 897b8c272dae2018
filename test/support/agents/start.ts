/** The one starter of real agents, for all suites and benchmarks. */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { requireAgent, type AgentProgram } from "./agents.ts";
import { curl } from "./curl.ts";
import { inNamespace, launch, type Launched } from "./launch.ts";
import type { AgentOptions, Config } from "./options.ts";
import { alertmanager } from "./products/alertmanager.ts";
import { consul } from "./products/consul.ts";
import { nomad } from "./products/nomad.ts";
import type { Access, Agent, ListedMember, Product } from "./products/product.ts";
import { serf } from "./products/serf.ts";

const run = promisify(execFile);

const PRODUCTS: Record<AgentProgram, Product> = { consul, nomad, serf, "serf-0.10": serf, alertmanager };

const count = { now: 0, most: 0 };

/** How many agents of this process ran at the same time, since the last call. */
export function mostAgentsAtOnce(): number {
  const { most } = count;
  count.most = count.now;
  return most;
}

export interface RunningAgent extends Launched, Access {
  readonly name: string;
  readonly ip: string;
  /** For gossip. */
  readonly port: number;
  /** The URL of its API, as its own host reaches it. */
  readonly http: string;
  members(isWan?: boolean): Promise<ListedMember[]>;
}

/**
 * Returns when the agent gossips and its API listens; a Serf agent has also joined by then. If it doesn't get there, the
 * error has its own output. There may be no leader yet: `startCluster` waits for one.
 */
export async function startAgent(program: AgentProgram, options: AgentOptions): Promise<RunningAgent> {
  const product = PRODUCTS[program];
  const file = requireAgent(program);
  const { name, ip, host, verbatim, args = [] } = options;
  const folder = options.folder ?? mkdtempSync(path.join(tmpdir(), `lk-${program}-`));
  const agent = withGapsFilled(options, folder);

  if (verbatim === undefined) writeConfig(program, options, folder);
  const command = [
    ...(product.wrapper?.(file, agent) ?? [file]),
    ...(verbatim ?? product.words(agent)),
    ...args,
  ];
  const child = host === undefined ? launch(name, command) : host.launch(name, command);
  count.now += 1;
  count.most = Math.max(count.most, count.now);
  void child.exited.then(() => (count.now -= 1));
  if (options.folder === undefined) void child.exited.then(() => rmSync(folder, { recursive: true }));

  try {
    await child.untilPrinted(product.readyLine(agent));
  } catch (error) {
    await child.stop();
    throw error;
  }

  const apiIp = agent.apiIp === "0.0.0.0" ? ip : agent.apiIp;
  const http = agent.security?.url(apiIp) ?? `http://${apiIp}:${product.apiPort}`;
  const access = accessTo(program, agent, http);
  const members = (isWan = false): Promise<ListedMember[]> => product.members(access, isWan);
  return { ...child, ...access, name, ip, port: product.gossipPort, http, members };
}

/** An agent that runs in this folder reads it on SIGHUP. */
export function writeConfig(program: AgentProgram, options: AgentOptions, folder: string): void {
  const agent = withGapsFilled(options, folder);
  const plain = PRODUCTS[program].config(agent);
  const config = merged(agent.security?.protect(plain, agent) ?? plain, agent.extra ?? {});

  mkdirSync(agent.configDir, { recursive: true });
  writeFileSync(path.join(agent.configDir, "agent.json"), JSON.stringify(config));
}

function withGapsFilled(options: AgentOptions, folder: string): Agent {
  const { ip, host, join = [], joinWan = [] } = options;
  return {
    apiIp: host === undefined ? ip : "127.0.0.1",
    ...options,
    join: [join].flat(),
    joinWan: [joinWan].flat(),
    configDir: path.join(folder, "config"),
    dataDir: path.join(folder, "data"),
  };
}

function merged(config: Config, extra: Config): Config {
  const result = { ...config };
  for (const [name, value] of Object.entries(extra)) {
    const own = config[name];
    result[name] = isBlock(own) && isBlock(value) ? merged(own, value) : value;
  }
  return result;
}

function isBlock(value: unknown): value is Config {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function accessTo(program: AgentProgram, agent: Agent, http: string): Access {
  const { security, host } = agent;
  const namespace = host?.namespace;

  return {
    async read(route) {
      // Consul's agent answers for itself without a leader only to this token.
      const isOwnRoute = program === "consul" && route.startsWith("/v1/agent/");
      const words = security?.curlWords(isOwnRoute ? security.recoveryToken : undefined) ?? [];
      const { status, body } = await curl(http + route, { words, namespace, limitS: 30 });
      if (status !== 200)
        throw new Error(`${agent.name} answered ${route} with ${status || "nothing"}: ${body}`);
      return JSON.parse(body) as unknown;
    },

    async command(...words) {
      const env = { ...process.env, ...PRODUCTS[program].variables?.(new URL(http), agent) };
      return (await run("env", inNamespace(namespace, [requireAgent(program), ...words]), { env })).stdout;
    },
  };
}
