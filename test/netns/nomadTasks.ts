/** Tasks on the Nomad clients of `MergedClusters`, each with a file on its disk. */
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { eventually } from "../support/agents/agents.ts";
import { siteOf, type MergedClusters } from "./mergedClusters.ts";

export class NomadTasks {
  private readonly started: { name: string; pid: string; disk: string }[] = [];

  constructor(private readonly clusters: MergedClusters) {}

  async start(name: string, host: string): Promise<void> {
    const site = siteOf(host);
    const note = path.join(this.clusters.lab.folder, host, "data", `${name}.task`);
    const script = `echo ${name} >$NOMAD_ALLOC_DIR/data/rows; echo $$ $NOMAD_ALLOC_DIR >>${note}; exec sleep 1200`;
    const task = {
      Name: "task",
      Driver: "raw_exec",
      Config: { command: "/bin/sh", args: [this.clusters.lab.write(host, `${name}.sh`, script)] },
    };
    const job = {
      ID: name,
      Constraints: [{ LTarget: "${node.unique.name}", Operand: "=", RTarget: host }],
      TaskGroups: [{ Name: "group", EphemeralDisk: { Sticky: true }, Tasks: [task] }],
    };
    await eventually(
      `the job ${name}`,
      async () =>
        (await this.clusters.api(site, `${site}1`, "jobs", "-d", JSON.stringify({ Job: job }))).code === 0,
    );
    const line = await eventually(
      () => `the task ${name}: ${this.clusters.lab.log(host).slice(-3_000)}`,
      () => Promise.resolve(existsSync(note) && (readFileSync(note, "utf8") || false)),
    );
    const [pid = "", disk = ""] = line.split(/\s/);
    this.started.push({ name, pid, disk });
  }

  /** Those that still have their first process, and their file. */
  intact(): string[] {
    return this.started
      .filter(({ pid, disk }) => existsSync(`/proc/${pid}/cwd`) && existsSync(`${disk}/data/rows`))
      .map(({ name }) => name);
  }

  /** The log lines that can explain a lost task. */
  history(): string {
    const { hosts, lab } = this.clusters;
    const telling = /.*(?:Task event|TTL expired|election won|node registration|garbage collecting).*/g;
    return hosts.flatMap((host) => [`${host}:`, ...(lab.log(host).match(telling) ?? [])]).join("\n");
  }
}
