/** An operator of secured clusters, whose shell has side A's address, CA and token in the usual variables. */
import { setTimeout as pause } from "node:timers/promises";
import { expect, onTestFinished } from "vitest";
import { eventually } from "../support/agents/agents.ts";
import type { Outcome } from "./lab.ts";
import { MergedClusters, siteOf, SITES, type Scene, type Site } from "./mergedClusters.ts";
import { Operator } from "./operator.ts";
import { CureUser } from "./shortCure.ts";

export const COMMANDS_MAX = 40;

/** Also does what the steps ask for in words: waits, and names the file with the gossip key. */
export class PatientOperator extends Operator {
  constructor(
    private readonly clusters: MergedClusters,
    readonly user = new CureUser(clusters),
  ) {
    const { scene, driven } = clusters;
    // Only the rules for two Rafts cover the other datacenter.
    const outsiders = scene.product === "nomad" ? ["a9", "b9"] : scene.tls === "caEach" ? [] : ["a20"];
    const hosts = clusters.hosts.filter((host) => !outsiders.includes(host));
    const member = (host: string): string => (host === "a20" ? "a20.dc2" : driven.member(host));
    super({ ...driven, hosts, member }, "rt", async (step) => {
      await user.read(step);
      if (step.includes("Wait 2 min,")) await pause(120_000);
    });
    this.variables = clusters.laptopVariables("a1");
  }

  override type(command: string): Promise<Outcome> {
    const key = this.clusters.lab.write("rt", "key.txt", this.clusters.gossipKey);
    const needsKey = /add\s+--key-file/.test(this.typed.at(-1)?.stdout ?? "") && command.includes("--cidr");
    return super.type(needsKey ? `${command} --key-file ${key}` : command);
  }

  /** Runs step 2 on every server, also on those that the runbook takes for stopped, and goes on from there. */
  async saveEverywhere(sites: readonly Site[] = SITES): Promise<void> {
    const { lab, env } = this.clusters.driven;
    const save = `sh ${lab.folder}/rt/unmix/cure.sh save "$MARK_A" "$MARK_B"`;
    const servers = sites.flatMap((site) => this.clusters.servers(site));
    const saveOn = async (host: string): Promise<Outcome> => {
      const first = await lab.exec(host, "sh", ["-c", save], env(host));
      if (!first.stderr.includes("restart this agent only")) return first;

      console.log(first.stderr);
      for (const action of ["stop", "start"] as const) await this.clusters.systemctl(host, action);
      await eventually("a write", () => this.clusters.put(siteOf(host), host, "after-hang"));
      return lab.exec(host, "sh", ["-c", save], env(host));
    };
    const outcomes = await Promise.all(servers.map(saveOn));

    const file = lab.write("rt", "saved.txt", outcomes.map(({ stdout }) => stdout).join(""));
    await this.follow(`lanekeeper unmix next unmix --from ${file}`, COMMANDS_MAX);
  }

  async followCheck(flags = "", until?: string): Promise<void> {
    const { stdout, stderr } = await this.type(`lanekeeper check-pool ${flags}`);
    const [next] = /lanekeeper unmix plan .*/.exec(stdout) ?? [];
    await this.follow(next ?? expect.fail(stdout + stderr), COMMANDS_MAX, until);
  }
}

/** Each host's shell has the token of its own side. */
export async function startMerged(prefix: string, scene: Scene): Promise<MergedClusters> {
  const clusters = new MergedClusters(prefix, scene);
  onTestFinished(() => clusters.remove());
  await clusters.startApart();
  await clusters.merge();

  const variable = scene.product === "nomad" ? "NOMAD_TOKEN" : "CONSUL_HTTP_TOKEN";
  for (const host of clusters.hosts)
    clusters.exported.set(host, { [variable]: clusters.tokens[siteOf(host)] });
  return clusters;
}
