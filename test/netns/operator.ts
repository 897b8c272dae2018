/**
 * An operator at a terminal on one host of the lab, who knows one address and nothing else. Every further
 * command, of Lanekeeper or on a host, is copied from what the command before it printed.
 */
import { appendFileSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { blocksOf, type Driven } from "./drive.ts";
import { complaints, withSecondCopy } from "./generated.ts";
import type { Outcome } from "./lab.ts";

export interface Typed extends Outcome {
  readonly command: string;
}

/** Followers learn of a change in Raft after the leader. A reading before that costs one more command. */
const SETTLE_MS = 5_000;
/** Each try of `leave` waits 30 s, and Nomad may need a minute to see that a server has stopped. */
const DROPS_MAX = 3;
/** Autopilot gives a server its vote only after it has been healthy for a while. */
const NOT_YET_VOTING = /STOP +Not voting in .* Check again in a minute/;

export class Operator {
  /** Lanekeeper's commands, in order. */
  readonly typed: Typed[] = [];
  /** What the commands of the last step printed on the hosts. */
  lastOutput = "";
  /** What the operator's shell has exported. */
  protected variables: Record<string, string> = {};
  private readonly folder: string;

  constructor(
    private readonly driven: Driven,
    private readonly host = "rt",
    /** Gets each step before its commands are run. */
    private readonly read: (step: string) => Promise<void> = () => Promise.resolve(),
  ) {
    this.folder = path.join(driven.lab.folder, host);
    // A copy, because `dist` may be rebuilt in the minutes that a runbook takes.
    cpSync("dist", `${this.folder}/dist`, { recursive: true });
    const program = `#!/bin/sh\nexec "${process.execPath}" "${this.folder}/dist/lanekeeper.cjs" "$@"\n`;
    driven.lab.write(host, "lanekeeper", program);
  }

  /** Runs the command, and all that it leads to, until the runbook is done, or shows the step `until`. */
  async follow(first: string, commandsMax: number, until?: string): Promise<void> {
    let hasWaited = false;
    for (let command = first; ;) {
      const { stdout } = await this.type(command);
      if (/^ {2}STOP /m.test(stdout)) {
        if (hasWaited || !NOT_YET_VOTING.test(stdout)) throw new Error(`the runbook stopped:\n${stdout}`);
        hasWaited = true;
        await pause(60_000);
      }

      await this.read(stdout);
      if (until !== undefined && stdout.startsWith(until)) return;
      for (const section of stdout.split("\n\n")) {
        if (section.startsWith("To run:")) await this.runOnHosts(section);
        if (section.startsWith("Save what this prints")) {
          if (stdout.includes("To run:")) await pause(SETTLE_MS);
          await this.collectOutput(section);
        }
        const file = /^Save all output in (\S+)\./.exec(section)?.[1];
        if (file !== undefined) writeFileSync(path.join(this.folder, file), this.lastOutput);
      }
      if (stdout.startsWith("Done: ")) return;
      if (this.typed.length >= commandsMax) throw new Error(`too many commands:\n${this.transcript()}`);
      const next =
        /(?:^ {4}|: +|(?:Then|If not) +)(lanekeeper unmix (?:(?:plan|next) .*|say \S+ unwanted))$/m.exec(
          stdout,
        )?.[1];
      if (next === undefined) throw new Error(`no next command:\n${this.transcript()}`);
      command = next;
    }
  }

  /** The title of the step that each command showed. */
  shownSteps(): string[] {
    return this.typed.flatMap(({ stdout }) => /^Step \d+ of \d+: (.*)$/m.exec(stdout)?.[1] ?? []);
  }

  /** The titles of the steps that were confirmed with `--done`. */
  confirmedSteps(): string[] {
    return this.typed.flatMap(({ command }, index) => {
      const number = /--done (\d+)/.exec(command)?.[1];
      const shown = this.typed[index - 1]?.stdout ?? "";
      return number === undefined
        ? []
        : (new RegExp(`^Step ${number} of \\d+: (.*)$`, "m").exec(shown)?.[1] ?? "?");
    });
  }

  transcript(): string {
    return this.typed.map(({ command, stderr, stdout }) => `$ ${command}\n${stderr}${stdout}`).join("\n");
  }

  async type(command: string): Promise<Outcome> {
    const env = {
      ...this.variables,
      PATH: `${this.folder}:${process.env["PATH"] ?? ""}`,
      XDG_STATE_HOME: `${this.folder}/state`,
    };
    const outcome = await this.driven.lab.exec(this.host, "sh", ["-c", command], env);
    this.typed.push({ ...outcome, command });
    if (process.env["LK_TRANSCRIPT"] !== undefined)
      writeFileSync(process.env["LK_TRANSCRIPT"], this.transcript());
    return outcome;
  }

  /** Copies the section's files to the hosts that it names, and runs its lines there, block by block. */
  private async runOnHosts(section: string): Promise<void> {
    const [, ...rest] = section.split("\n");
    const [where = ""] = rest;
    this.lastOutput = "";
    const files = /^ {2}Files: (.*)$/m.exec(section)?.[1]?.split(" ") ?? [];
    // A sentence between two groups of lines ends the first group. Lines for emergencies are left out.
    const groups =
      rest
        .join("\n")
        .replace(/^ {2}Only if .*(?:\n {4}.*)+/m, "")
        .match(/(?:^ {4}.*\n?)+/gm) ?? [];
    for (const { hosts, lines } of groups.flatMap((group) =>
      blocksOf(linesOf(group), where.trim(), this.driven),
    )) {
      const outcomes = await Promise.all(hosts.map((host) => this.runInTurn(host, lines.join("\n"), files)));
      const failures = complaints(outcomes);
      if (failures.length > 0) throw new Error(`${failures.join("\n")}\n${this.transcript()}`);
      this.lastOutput += outcomes.map(({ stdout }) => stdout).join("");
      if (process.env["LK_TRANSCRIPT"] !== undefined)
        appendFileSync(
          `${process.env["LK_TRANSCRIPT"]}.hosts`,
          outcomes.map(({ stdout, stderr }) => stdout + stderr).join(""),
        );
    }
  }

  /** Raft may still list a server that has left and stopped. The next one then refuses, and says how to drop it. */
  private async runInTurn(host: string, script: string, files: readonly string[]): Promise<Outcome> {
    const { hosts, member } = this.driven;
    for (let drops = 0; ; drops += 1) {
      const outcome = await this.runOn(host, script, files);
      const [, drop = "", name] = /already stopped, run '(.*)' on one of (\S+),/.exec(outcome.stderr) ?? [];
      const staying = hosts.find((each) => member(each) === name);
      if (staying === undefined || drops === DROPS_MAX) return outcome;
      console.log(`${host} had to wait for its turn: ${drop}`);
      const dropped = await this.runOn(staying, drop, files);
      if (dropped.code !== 0) return dropped;
    }
  }

  private runOn(host: string, script: string, files: readonly string[]): Promise<Outcome> {
    const { lab, env } = this.driven;
    for (const file of files)
      cpSync(path.join(this.folder, file), path.join(lab.folder, host, path.basename(file)));
    return withSecondCopy(() => lab.exec(host, "sh", ["-e", "-c", script], env(host)));
  }

  private async collectOutput(section: string): Promise<void> {
    const { lab, env, member } = this.driven;
    const folder = path.join(this.folder, /in the folder (\S+),/.exec(section)?.[1] ?? "");
    const outputs = new Map<string, string>();
    for (const { hosts, lines } of blocksOf(
      linesOf(/(?:^ {4}.*\n?)+/m.exec(section)?.[0] ?? ""),
      "",
      this.driven,
    ))
      for (const host of hosts) {
        const { stdout } = await lab.exec(host, "sh", ["-c", lines.join("\n")], env(host));
        outputs.set(host, `${outputs.get(host) ?? ""}${stdout}`);
      }
    mkdirSync(folder, { recursive: true });
    for (const [host, text] of outputs) writeFileSync(path.join(folder, `${member(host)}.txt`), text);
  }
}

function linesOf(group: string): string[] {
  return group
    .trimEnd()
    .split("\n")
    .map((line) => line.trim());
}
