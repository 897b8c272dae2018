/** The oracle: runs a deployment with real agents, each in a network namespace, and says what became of it. */
import { mkdirSync, rmSync } from "node:fs";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { Lab } from "../../../netns/lab.ts";
import { findAgent } from "../../agents/agents.ts";
import { makeCertificates } from "../../agents/certificates.ts";
import { curl } from "../../agents/curl.ts";
import { startAgent } from "../../agents/start.ts";
import { hostOf, type Deployment } from "./deployments.ts";

/** `refused`: by the product's validator. `exits`: an agent ends. `apart`: all run, but not as one cluster. */
export type Fate = "works" | "refused" | "exits" | "apart";

const VALIDATE = { consul: ["validate"], nomad: ["config", "validate"], serf: undefined };

export async function buildLab(): Promise<Lab> {
  const lab = new Lab("lks");
  await lab.build(["a1", "a2", "a3", "a4"]);
  lab.name(new Map());
  makeCertificates(lab.folder, false, ["DNS:server.moor.consul", "DNS:server.north.nomad"]);
  return lab;
}

/** A correct deployment forms within about five seconds. */
export async function fateOf({ product, files }: Deployment, lab: Lab, patienceMs = 20_000): Promise<Fate> {
  const program = findAgent(product) ?? product;
  const hosts = [...new Set(Object.keys(files).map(hostOf))];
  for (const host of hosts) {
    rmSync(path.join(lab.folder, host), { recursive: true });
    mkdirSync(path.join(lab.folder, host, "config"), { recursive: true });
  }
  for (const [file, text] of Object.entries(files))
    lab.write(hostOf(file), `config/${path.basename(file)}`, text);

  const validate = VALIDATE[product];
  for (const host of hosts)
    if (validate !== undefined && (await lab.exec(host, program, [...validate, "config"])).code !== 0)
      return "refused";

  try {
    for (const host of hosts) {
      const verbatim = ["agent", product === "nomad" ? "-config" : "-config-dir", "config"];
      // An agent that ends or never gets ready is a result here, which the loop below sees.
      startAgent(product, { ...lab.place(host), verbatim }).catch(() => undefined);
      // Agents that start at the same instant may each join only themselves.
      await pause(400);
    }

    for (const end = Date.now() + patienceMs; Date.now() < end; await pause(500)) {
      if (!hosts.every((host) => lab.runs(host))) return "exits";
      const counts = await Promise.all(hosts.map((host) => peersSeenBy(host, product, lab)));
      if (counts.every((count) => count >= 3)) return "works";
    }
    return "apart";
  } finally {
    for (const host of hosts) await lab.stop(host);
  }
}

/** Serf's living members, or the Raft peers of an agent that knows its leader. A client must call a server for that. */
async function peersSeenBy(host: string, product: Deployment["product"], lab: Lab): Promise<number> {
  if (product === "serf")
    return (
      (await lab.exec(host, findAgent("serf") ?? "serf", ["members"])).stdout.match(/alive/g)?.length ?? 0
    );

  const api = product === "consul" ? "127.0.0.1:8500" : `${lab.ip(host)}:4646`;
  const count = async (route: string): Promise<number> => {
    const { status, body } = await curl(`http://${api}/v1/status/${route}`, {
      namespace: lab.namespace(host),
    });
    return status === 200 ? (body.match(/:\d+"/g)?.length ?? 0) : 0;
  };
  return (await count("leader")) === 0 ? 0 : count("peers");
}
