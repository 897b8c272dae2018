/**
 * Looks for the slow spots: each command that ends by itself, on 10, 1,000 and 10,000 members, healthy and in an outage. In the
 * outage, a server and a third of the clients have failed. Each figure is the processor time of the better of two whole processes.
 *
 *   npm run bench -- --only=wide unmix     only the commands with this word
 */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { StandInAgent } from "../support/standInCluster.ts";
import { cpuOfChildrenS } from "./processCpu.ts";
import { report } from "./rows.ts";
import { serveCluster } from "./standIn.ts";

const SIZES = [10, 1_000, 10_000];
const CLI = path.resolve("dist/lanekeeper.cjs");
const SIDES = "--a dc1 --b dc2 --from merged.txt";
const COMMANDS = [
  "connect prod URL --yes",
  "check-pool URL",
  "check-pool URL --ok-to-stop",
  "observe URL --once",
  "observe URL --once --format json",
  "observe URL --once --record OUT.lkrec",
  "replay pool.lkrec --assert finally state:suspect = 0",
  "redact pool.lkrec --output OUT.lkrec",
  "accept prod web-x --for 1h",
  "check-join URL GOSSIP",
  "force-leave --from URL --failed",
  "firewall --from URL --allow",
  "peers-json URL",
  "diagnose members.txt",
  "diagnose merged.txt",
  "explain agent.log",
  `firewall ${SIDES} --output OUT`,
  `force-leave ${SIDES}`,
  `unmix plan ${SIDES} --output OUT`,
  "lint configs",
  "rehearse configs",
];
const WITHOUT_INPUT = ["rules", "collect", "schema", "completion bash", "manual"];

const [wanted = ""] = process.argv.slice(2);
const home = mkdtempSync(path.join(tmpdir(), "lanekeeper-bench-"));
const times = new Map(COMMANDS.filter((each) => each.includes(wanted)).map((each) => [each, [] as number[]]));
let [served, outputs] = [0, 0];

for (const isOutage of [false, true])
  for (const members of SIZES) {
    const { timeOf, stop } = await startScene(members, isOutage);
    for (const [command, each] of times) each.push(Math.min(await timeOf(command), await timeOf(command)));
    stop();
  }

for (const [command, all] of times) {
  const [healthy, outage] = [all.slice(0, SIZES.length), all.slice(SIZES.length)].map((each) =>
    each.join(" / "),
  );
  report({ what: `\`${command}\``, measured: `${healthy} ms`, beside: `in an outage: ${outage} ms` });
}
const startMs = await cpuMsOf(["-e", "0"], home);
for (const command of WITHOUT_INPUT.filter((each) => each.includes(wanted))) {
  const run = (): Promise<number> => cpuMsOf([CLI, ...command.split(" ")], home);
  const ms = Math.min(await run(), await run());
  report({ what: `\`${command}\``, measured: `${ms} ms`, beside: `\`node -e 0\`: ${startMs} ms` });
}
rmSync(home, { recursive: true });
process.exit();

async function startScene(members: number, isOutage: boolean) {
  served += 1;
  const { cluster, network, stopPings } = await serveCluster(served, members);
  const failed = isOutage ? cluster.agents.filter((_, at) => at % 3 === 2) : [];
  for (const agent of failed) agent.status = "failed";

  const folder = mkdtempSync(path.join(home, "user-"));
  writeFileSync(path.join(folder, "token"), cluster.token);
  writeInputs(folder, cluster.agents);

  const run = (command: string): Promise<number> => {
    outputs += 1;
    const [line = "", assertion] = command
      .replace("URL", `http://${network}.0.1:8500 --token-file token`)
      .replace("GOSSIP", `${network}.0.2:8301`)
      .replace("OUT", `out-${outputs}`)
      .split(/(?<=--assert) /);
    return cpuMsOf([CLI, ...line.split(" "), ...(assertion === undefined ? [] : [assertion])], folder);
  };
  await run("observe URL --once --record pool.lkrec");
  return { timeOf: run, stop: stopPings };
}

/** A config for every tenth member, and ten lines of log for each. In `merged.txt`, every second member is of dc2. */
function writeInputs(folder: string, agents: readonly StandInAgent[]): void {
  const write = (name: string, lines: readonly string[]): void =>
    writeFileSync(path.join(folder, name), `${lines.join("\n")}\n`);
  const table = (datacenterAt: (at: number) => string): string[] => [
    "Node  Address  Status  Type  Build  Protocol  DC  Segment",
    ...agents.map(
      ({ name, ip, status, raft }, at) =>
        `${name}  ${ip.replace("127", "10")}:8301  ${status}  ${raft ? "server" : "client"}  1.21.4  2  ${datacenterAt(at)}  <default>`,
    ),
  ];
  write(
    "members.txt",
    table(() => "dc1"),
  );
  write(
    "merged.txt",
    table((at) => `dc${1 + (at % 2)}`),
  );

  const logLine = ({ name, ip, status }: StandInAgent): string =>
    `2026-01-01T03:00:00.000Z [INFO]  agent.server.serf.lan: serf: EventMember${status === "failed" ? "Failed" : "Join"}: ${name} ${ip}`;
  write("agent.log", Array.from({ length: 10 }, () => agents.map(logLine)).flat());

  for (const { name, ip, raft } of agents.filter((_, at) => at < 3 || at % 10 === 0)) {
    mkdirSync(path.join(folder, "configs", name), { recursive: true });
    write(path.join("configs", name, "consul.hcl"), [
      `datacenter = "dc1"\ndata_dir = "/opt/consul"\nnode_name = "${name}"\nbind_addr = "${ip.replace("127", "10")}"`,
      `retry_join = ["${agents[0]?.ip.replace("127", "10")}"]`,
      raft ? "server = true\nbootstrap_expect = 3" : "",
    ]);
  }
}

/** Throws if the command is refused as wrong use. */
function cpuMsOf(words: readonly string[], folder: string): Promise<number> {
  const env = { XDG_STATE_HOME: folder, XDG_CONFIG_HOME: folder, LANEKEEPER_NO_LOCAL_AGENT: "1" };
  const startS = cpuOfChildrenS();
  return new Promise((resolve, reject) => {
    execFile(
      process.execPath,
      words,
      { env, cwd: folder, maxBuffer: Infinity },
      (_error, _stdout, stderr) => {
        if (/^error:|\(--help lists all options\)/m.test(stderr))
          reject(new Error(`${words.join(" ")}: ${stderr}`));
        else resolve(Math.round(1_000 * (cpuOfChildrenS() - startS)));
      },
    );
  });
}
