/** Which real agents are installed, and how a test waits for them. `start.ts` starts them. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";

export type AgentProgram = "serf" | "serf-0.10" | "consul" | "nomad" | "alertmanager";

const PLACES: Readonly<Record<AgentProgram, readonly string[]>> = {
  serf: ["/usr/bin/serf", "/usr/local/bin/serf"],
  "serf-0.10": [".vscode-test/agents/serf-0.10/usr/bin/serf"],
  consul: [".vscode-test/agents/consul/usr/bin/consul", "/usr/bin/consul"],
  alertmanager: [".vscode-test/agents/alertmanager/usr/bin/prometheus-alertmanager"],
  nomad: [".vscode-test/agents/nomad/bin/nomad", "/usr/bin/nomad"],
};

/** Where a program is, or undefined when it is not on this machine. CONSUL, SERF and NOMAD name another build. */
export function findAgent(program: AgentProgram): string | undefined {
  const named = process.env[program.toUpperCase()];
  return (named === undefined ? PLACES[program] : [named])
    .map((place) => path.resolve(place))
    .find((place) => existsSync(place));
}

export function requireAgent(program: AgentProgram): string {
  const place = findAgent(program);
  if (place === undefined) throw new Error(`${program} is not installed`);
  return place;
}

let consulVersion: number[] | undefined;

/** Whether the Consul that the tests run is of this release or a later one. */
export function isConsulFrom(major: number, minor: number): boolean {
  consulVersion ??= execFileSync(findAgent("consul") ?? "consul", ["version"], { encoding: "utf8" })
    .match(/\d+/g)
    ?.map(Number);
  const [ownMajor = 0, ownMinor = 0] = consulVersion ?? [];
  return ownMajor === major ? ownMinor >= minor : ownMajor > major;
}

const REAL_THINGS = {
  interop: "real agents",
  netns: "real firewalls and networks",
  vscode: "VS Code",
  platforms: "other platforms",
};

/**
 * Whether a test has to be skipped because `available` is false; throws instead where REQUIRE names the part.
 * Use as `it.skipIf(skip("interop", findAgent("serf") !== undefined, "serf is not installed"))`.
 */
export function skip(part: keyof typeof REAL_THINGS, available: boolean, reason: string): boolean {
  if (available) return false;
  if ((process.env["REQUIRE"] ?? "").split(",").includes(part))
    throw new Error(`${part} is required, but ${reason}`);
  console.warn(`skipped: tests with ${REAL_THINGS[part]} (${reason})`);
  return true;
}

/** Polls until `check` gives something other than undefined or false; the error names what was waited for, as of then. */
export async function eventually<T>(
  what: string | (() => string),
  check: () => Promise<T | undefined | false>,
  timeoutMs = 120_000,
): Promise<T> {
  const end = Date.now() + timeoutMs;
  for (;;) {
    const began = Date.now();
    const value = await check();
    if (value !== undefined && value !== false) return value;
    if (Date.now() > end) {
      throw new Error(`waited ${timeoutMs} ms for: ${typeof what === "string" ? what : what()}`);
    }
    // A check that starts a program would otherwise keep a core busy.
    await pause(Math.min(2_000, Math.max(50, 5 * (Date.now() - began))));
  }
}

/** An agent of Consul or Nomad lists members before the first election has ended. */
export async function untilLeader(http: string): Promise<void> {
  await eventually(`a leader at ${http}`, async () =>
    /:\d+"/.test(await (await fetch(`${http}/v1/status/leader`)).text()),
  );
}
