/** The hosts of a runbook as folders, with `standIn.sh` for their agents. Side A has the leader, and stays. */
import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { raftProductOf, type RaftProduct } from "../../../../../engine/base/products.ts";
import { isServer } from "../../../../../engine/diagnose/evidence/member.ts";
import type { CaseMember } from "../../../../../engine/remediate/runbook/state/case.ts";
import { RunbookDriver } from "../../../../../engine/remediate/runbook/driver.ts";
import type { Journal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { stepNumber } from "../../../../../engine/remediate/runbook/runbook.ts";
import { cureFiles } from "../../../../../engine/remediate/runbook/shortCure/script.ts";
import { stepText } from "../../../../../engine/remediate/runbook/screens/stepText.ts";
import { commandBlocks } from "../../../../../engine/view/separation/runbookPage.ts";
import { NOW } from "./outputs.ts";

/** A line that the runbook printed for a host, and the `cure.sh` that the host has. */
export interface Command {
  readonly host: string;
  readonly line: string;
  readonly script: string;
}

export interface Ran {
  readonly code: number | null;
  readonly said: string;
}

/** Gives the script a clock that only `sleep` moves. With KILL_AT=N, it is killed after the Nth call of a changing program. */
const PRELUDE = `clock=$CLOCK
sleep() { clock=$((clock + 50)); }
timeout() { shift; "$@"; }
date() { if [ "$1" = +%s ]; then echo $clock; else command date "$@"; fi; }
counted() {
  command "$@" || return
  case $* in *members* | *inspect* | *-stale) return ;; esac
  read -r calls <../calls; echo $((calls + 1)) >../calls
  [ "$calls" != "\${KILL_AT:-}" ] || kill -KILL $$
}
${["consul", "nomad", "cp", "mv", "rm", "mkdir", "chown"].map((name) => `${name}() { counted ${name} "$@"; }`).join("\n")}
`;

export class Hosts {
  private readonly root = mkdtempSync(path.join(tmpdir(), "lanekeeper-cure-"));
  private readonly product: RaftProduct;

  /** Of two commands to choose from, the one that the user leaves out. */
  leavesOut = /^or /;

  constructor(public journal: Journal) {
    const { members, poolKind } = journal.case;
    this.product = raftProductOf(poolKind);
    const standIn = readFileSync(path.join(import.meta.dirname, "standIn.sh"));
    for (const name of [poolKind, "systemctl", "bash"])
      writeFileSync(path.join(this.root, name), standIn, { mode: 0o755 });
    const rows = members.map((member) => {
      const { name, ip, port, side } = member;
      return `${name} ${ip} ${port} ${this.product.raft.port} ${isServer(member) ? "server" : "client"} ${side}\n`;
    });
    this.write("agents", rows.join(""));
    this.write("writes", "");
    this.write(
      "shared",
      members
        .filter(isServer)
        .map(({ name }) => `${name}\n`)
        .join(""),
    );
    for (const member of members) this.addHost(member);
  }

  /** Follows the runbook to its end, and returns its last screen. `run` gets each printed command. */
  follow(run = (command: Command): Ran => this.run(command)): string {
    let script = cureFiles(this.journal)[0]?.text ?? "";
    for (;;) {
      const driver = this.driver();
      const { current } = driver.state().status;
      const [shown] = driver.show(() => true);
      if (current === undefined) return screenOf(driver);
      const { files = [], lines = [], afterwards } = shown?.ok === true ? shown.value : {};
      script = files[0]?.text ?? script;
      let output = "";
      const blocks = commandBlocks([...lines, ...(afterwards?.lines ?? [])]);
      for (const block of blocks.filter(
        ({ hosts }) => !this.leavesOut.test(hosts) && !hosts.startsWith("only if the agent runs"),
      ))
        for (const host of block.hosts.replace(/^.*\bon /, "").split(/, | and /)) {
          const { code, said } = run({ host, line: block.lines.join("\n"), script });
          if (code !== 0) throw new Error(`${host}: ${said}`);
          output += said;
        }
      driver.paste({ text: output, name: "output", agent: "", atMs: driver.nowMs });
      if (current.report === undefined || output === "") driver.answer(current.id, "done");
      driver.advance();
      this.journal = driver.journal;
      if (driver.state().status.current?.id === current.id) throw new Error(output + screenOf(driver));
    }
  }

  /** Gives the runbook this output. */
  add(text: string): void {
    const driver = this.driver();
    driver.paste({ text, name: "output", agent: "", atMs: driver.nowMs });
    this.journal = driver.journal;
  }

  /** What the runbook would answer to this output. */
  screenAfter(text: string): string {
    const driver = this.driver();
    const pasted = driver.paste({ text, name: "output", agent: "", atMs: driver.nowMs });
    driver.advance();
    return pasted.ok ? screenOf(driver) : pasted.error;
  }

  run({ host, line, script }: Command, variables = {}): Ran {
    this.write(`${host}/cure.sh`, PRELUDE + script.replaceAll("/proc/net/", "./"));
    this.write("calls", "1\n");
    const env = {
      PATH: `${this.root}:${process.env["PATH"] ?? ""}`,
      CLOCK: String(stepNumber(this.journal)),
      DATA_DIR: "data",
      CONFIG_DIR: "config",
      AGENT_NAME: host,
      MARK_A: "data of a",
      MARK_B: "data of b",
      TOKEN_A: "token-a",
      TOKEN_B: "token-b",
      NEW_KEY: Buffer.alloc(32, 2).toString("base64"),
      ...variables,
    };
    const { status, stdout, stderr } = spawnSync("sh", ["-ec", line], {
      cwd: this.at(host),
      env,
      encoding: "utf8",
      timeout: 120_000,
    });
    return { code: status, said: stdout + stderr };
  }

  /** All that matters about the clusters. */
  state() {
    const { subfolder, serfSnapshot } = this.product.files;
    const agents = this.journal.case.members.map(({ name }) => ({
      name,
      runs: this.read(`${name}/udp`).includes(":"),
      log: this.read(`${name}/data${subfolder}/raft/raft.db`),
      joins: this.read(`${name}/data${subfolder}/${serfSnapshot}`),
      config: readdirSync(this.at(`${name}/config`)),
    }));
    const isTokenSpent = existsSync(this.at("bootstrapped"));
    return {
      agents,
      isTokenSpent,
      raft: this.read("shared"),
      restores: this.read("restores"),
      lost: this.read("lost"),
    };
  }

  /** Returns a function that goes back to this moment. */
  checkpoint(): () => void {
    const { journal } = this;
    const input = spawnSync("tar", ["c", "hosts"], { cwd: this.root, maxBuffer: Infinity }).stdout;
    return () => {
      spawnSync("sh", ["-c", "rm -r hosts && tar x"], { cwd: this.root, input });
      this.journal = journal;
    };
  }

  write(name: string, text: string): void {
    mkdirSync(path.dirname(this.at(name)), { recursive: true });
    writeFileSync(this.at(name), text);
  }

  remove(): void {
    rmSync(this.root, { recursive: true });
  }

  private addHost({ name, side, state }: CaseMember): void {
    const { program, files } = this.product;
    const data = `${name}/data${files.subfolder}`;
    for (const file of ["raft/raft.db", files.keyring, files.serfSnapshot])
      this.write(`${data}/${file}`, "old");
    this.write(`${name}/udp`, "heading\n");
    this.write(`${name}/config/agent.hcl`, "");
    this.write(`${name}/state.bin`, `data of ${side}`);
    this.write(`${name}/meta.json`, `{"ID":"3-900-${NOW}"}`);
    if (program === "nomad") {
      this.write(`${name}/data/client/state.db`, "");
      this.write(`${data}/keystore/root.json`, "");
    }
    if (state === "alive") this.run({ host: name, line: `systemctl start ${program}`, script: "" });
  }

  private driver(): RunbookDriver {
    return new RunbookDriver(this.journal, (this.journal.log.at(-1)?.atMs ?? NOW) + 1_000);
  }

  private at(name: string): string {
    return path.join(this.root, "hosts", name);
  }

  private read(name: string): string {
    return existsSync(this.at(name)) ? readFileSync(this.at(name), "utf8") : "";
  }
}

function screenOf(driver: RunbookDriver): string {
  return stepText(driver, driver.state().status).replace(/\s+/g, " ");
}
