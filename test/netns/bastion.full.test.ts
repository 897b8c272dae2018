/** A laptop that reaches only a bastion watches two Serf pools merge, through `--via` and through its own tunnels. */
import { readdirSync, statSync } from "node:fs";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, skip } from "../support/agents/agents.ts";
import { Bastion, bastionObstacle, PASSPHRASE } from "./bastion.ts";
import { Operator } from "./operator.ts";
import { SerfLab } from "./serfLab.ts";

const obstacle = bastionObstacle("serf");
const HOSTS = ["a1", "a2", "a3", "b1", "b2", "b3"];
const [A1, B1] = ["10.77.1.11:7946", "10.77.2.11:7946"];
const RECEIVER = `require("http").createServer((request, response) => {
  request.on("data", (body) => console.log(String(body))).on("end", () => response.end());
}).listen(9000, "127.0.0.1", () => console.log("ready"))`;

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))("a laptop behind a bastion", () => {
  const pools = new SerfLab("lkba");
  const { lab } = pools;
  const bastion = new Bastion(lab);
  const temporary = path.join(lab.folder, "laptop", "tmp");
  let operator: Operator;

  const run = (words: string) => operator.type(`TMPDIR=${temporary} lanekeeper ${words}`);
  const watch = (name: string, words: string) =>
    lab.start("laptop", name, "sh", [
      "-c",
      `TMPDIR=${temporary} XDG_STATE_HOME=$PWD/state exec ./lanekeeper ${words}`,
    ]);
  const printed = (name: string, text: string) =>
    eventually(
      () => `"${text}" in: ${lab.log(name)}`,
      () => Promise.resolve(lab.log(name).includes(text)),
    );
  const sockets = () => readdirSync(temporary).filter((name) => name.startsWith("lanekeeper-"));

  beforeAll(async () => {
    await pools.startPools(HOSTS, { args: ["-rpc-addr=0.0.0.0:7373"] });
    await bastion.build(new Map([["a1.inside.test", lab.ip("a1")]]));
    operator = new Operator(pools.driven(HOSTS, { SNAPSHOT: "none" }), "laptop");
  });
  afterAll(() => lab.remove());

  it("sees a pool through ssh, a jump host and SOCKS, by gossip and by RPC, and leaves nothing behind", async () => {
    await bastion.strayPackets();
    for (const words of [
      `${A1} --via ssh://bastion`,
      "a1.inside.test:7946 --via ssh://inner",
      "--rpc a1.inside.test:7373 --via ssh://ops@10.77.9.1:22",
    ]) {
      const { code, stdout, stderr } = await run(`observe ${words} --once`);
      expect(code, stderr).toBe(0);
      expect(stdout).toMatch(/^a3 +10\.77\.1\.13:7946 +alive/m);
      expect(stderr.includes("UDP is off")).toBe(!words.startsWith("--rpc"));
      await bastion.idle();
      expect(sockets()).toEqual([]);
    }
    await bastion.forward("socks", "-D", "1081");
    for (const place of ["a1.inside.test:7946", "--rpc 10.77.1.11:7373"])
      expect((await run(`observe ${place} --via socks5://127.0.0.1:1081 --once`)).stdout).toContain(
        "3 alive",
      );
    expect((await run("observe 10.77.1.11:1 --via socks5://127.0.0.1:1081 --once")).stderr).toContain(
      "10.77.1.11:1 doesn't answer through socks5://127.0.0.1:1081.",
    );
    await lab.stop("socks");
    expect(await bastion.strayPackets()).toBe(0);
  });

  it("gets one sentence for a missing ssh, a refused login, an unknown host key, and a closed port", async () => {
    const said = async (command: string): Promise<string> => (await operator.type(command)).stderr;
    expect(await said(`PATH=/nowhere ./lanekeeper observe ${A1} --via ssh://bastion --once`)).toBe(
      "lanekeeper: ssh isn't installed, or isn't in PATH.\n",
    );
    expect(await said(`lanekeeper observe ${A1} --via ssh://stranger --once`)).toBe(
      "lanekeeper: stranger refused the ssh login: check that `ssh stranger` works.\n",
    );
    expect(await said(`lanekeeper observe ${A1} --via ssh://unseen --once`)).toBe(
      "lanekeeper: ssh doesn't trust the host key of unseen: run `ssh unseen` to check it.\n",
    );
    expect(await said(`lanekeeper observe ${A1} --via ssh://bastion:23 --once`)).toMatch(
      /^lanekeeper: ssh can't connect to bastion: .*Connection refused\.\n$/,
    );
    expect(await said("lanekeeper observe 10.77.1.11:1 --via ssh://bastion --once")).toContain(
      "10.77.1.11:1 doesn't answer through ssh://bastion.",
    );
    await bastion.idle();
  });

  it.each([
    ["behind-stranger", "ops@10.77.9.1: Permission denied"],
    ["behind-locked", "ops@10.77.9.1: Permission denied"],
    ["behind-unseen", "Host key verification failed"],
    ["behind-typist", "typist@10.77.9.1's password"],
    ["expired", "Your login has expired: token=•••"],
  ])("is told what failed before %s, and even a watcher tries only once", async (host, words) => {
    const before = lab.log("sshd").length;
    const { code, stderr } = await run(
      `observe ${A1} ${B1} --via ssh://${host} --webhook http://127.0.0.1:9`,
    );
    expect([code, stderr]).toEqual([1, expect.stringContaining(words)]);
    expect(stderr).toContain(`jump host or proxy command before ${host}`);
    await bastion.idle();
    const logged = lab.log("sshd").slice(before);
    expect(logged).not.toMatch(/Failed (?:password|none)/);
    expect(logged.match(/Connection (?:closed|reset) by/g) ?? []).toHaveLength(host === "expired" ? 0 : 1);
  });

  it("takes no single list for two members of different pools", async () => {
    const { code, stderr } = await run(`firewall --from ${A1} ${B1} --a a1 --b a2,a3 --via ssh://bastion`);
    expect([code, stderr]).toEqual([2, expect.stringContaining("list different members")]);
  });

  it("keeps trying a jump host that is down, and says so", async () => {
    watch("patient", `observe ${A1} --via ssh://behind-closed --webhook http://127.0.0.1:9`);
    await printed("patient", "asks it again");
    expect(lab.log("patient")).toContain("port 23: Connection refused");
    await lab.stop("patient");
    await bastion.idle();
  });

  it("uses the user's own ControlMaster, and leaves it running", async () => {
    lab.start("laptop", "master", "ssh", ["-MN", "-i", ".ssh/known", "locked"]);
    const isRunning = async () => (await operator.type("ssh -O check locked")).code === 0;
    await eventually("the master", isRunning);
    const { logins } = bastion;
    expect((await run(`observe ${A1} --via ssh://locked --once`)).stdout).toContain("3 alive");
    watch("borrower", `observe ${A1} --via ssh://locked`);
    await printed("borrower", "3 alive");
    await lab.stop("borrower");
    expect([await isRunning(), bastion.logins]).toEqual([true, logins]);
    await lab.stop("master", "SIGTERM");
    await bastion.idle();
  });

  it("is asked for the key's passphrase in a terminal", async () => {
    const command = `./lanekeeper observe ${A1} --via ssh://locked --once`;
    const typing = `until grep -qs "Enter passphrase" screen; do sleep 0.2; done; echo ${PASSPHRASE}; until grep -qs "Merges" screen; do sleep 0.2; done`;
    const { stdout } = await operator.type(`timeout 60 sh -c '${typing}' | script -qfec "${command}" screen`);
    expect(stdout).toMatch(/Enter passphrase[^]*3 alive/);
    await bastion.idle();
  });

  it("is told at once what needs UDP, before any login", async () => {
    const { logins } = bastion;
    for (const words of [
      `check-pool ${A1} --cidr 10.77.0.0/16`,
      `unmix verify --from ${A1} --a dc1 --b dc2 --send`,
      `observe ${A1} --attach member`,
    ]) {
      const { code, stderr } = await run(`${words} --via ssh://bastion`);
      expect([code, stderr]).toEqual([2, expect.stringContaining("This needs UDP, and ssh://bastion")]);
    }
    expect(bastion.logins).toBe(logins);
  });

  it("stops trying members that only a tunnel leads to, and says when the tunnel leads elsewhere", async () => {
    await bastion.forward("tunnel", "-L", `17946:${A1}`, "17947:10.77.1.11:1");
    expect((await run("observe 127.0.0.1:17947 --once")).stderr).toContain("a tunnel whose far end is down");
    watch("tunnelled", "observe 127.0.0.1:17946 --cidr 10.77.0.0/16");
    await printed("tunnelled", "127.0.0.1:17946 looks like a tunnel");
    await printed("tunnelled", "this machine reaches no member");
    await lab.stop("tunnel");
    await printed("tunnelled", "Nothing listens on 127.0.0.1:17946");
    await bastion.forward("tunnel", "-L", `17946:${B1}`);
    await printed("tunnelled", "it now leads to another pool");
    await bastion.strayPackets();
    await pause(6_000);
    expect(await bastion.strayPackets()).toBe(0);
    for (const name of ["tunnelled", "tunnel"]) await lab.stop(name, "SIGTERM");
    expect(lab.log("tunnelled")).not.toMatch(/healthFound|UDP/);
  });

  it("raises the alarm for a merge, with one login and no open port, and logs in again after a loss", async () => {
    lab.start("laptop", "receiver", process.execPath, ["-e", RECEIVER]);
    await printed("receiver", "ready");
    const [{ logins }, before] = [bastion, await bastion.listening()];
    watch("watcher", `observe ${A1} --cidr 10.77.0.0/16 --via ssh://bastion --webhook http://127.0.0.1:9000`);
    await printed("watcher", "is healthy");
    expect(await bastion.listening()).toBe(before);
    expect(sockets().map((name) => statSync(path.join(temporary, name)).mode & 0o777)).toEqual([0o700]);
    for (const [pid, command] of bastion.processes()) if (command.includes(" -M ")) process.kill(pid);

    await pools.mix(HOSTS);
    await printed("receiver", "dc2");
    await printed("watcher", `lanekeeper unmix plan --from`);
    expect(lab.log("watcher")).toMatch(/unmix plan --from \S+ --via ssh:\/\/bastion /);
    expect(bastion.logins).toBe(logins + 2);
    for (const name of ["watcher", "receiver"]) await lab.stop(name, "SIGTERM");
    expect(lab.log("watcher")).not.toContain("healthFound");
    await bastion.idle();
    expect(sockets()).toEqual([]);
  });

  it("sees the merge through two tunnels, and reads every agent through one tunnel each", async () => {
    const port = (host: string): number => 17_001 + HOSTS.indexOf(host);
    const at = (host: string): string => `127.0.0.1:${port(host)}`;
    await bastion.forward("tunnels", "-L", ...HOSTS.map((host) => `${port(host)}:${pools.address(host)}`));
    const both = await run(`observe ${at("a1")} ${at("b1")} --once`);
    expect([both.code, both.stdout]).toEqual([3, expect.stringMatching(/\(certain\).* are one pool/)]);

    const plan = await run(`unmix plan --from ${at("a1")} --a dc1 --b dc2 -o by-hand`);
    expect(plan.stdout).toContain("lanekeeper unmix next by-hand --done 1 --wait\n");
    const unnamed = await run(`unmix next by-hand --done 1 --wait --from ${HOSTS.map(at).join(" ")}`);
    expect(unnamed.stdout).toMatch(
      /0 of 6 agents were read[^]*look like tunnels[^]*--from a1=127.0.0.1:PORT/,
    );
    expect(unnamed.stdout).not.toMatch(/snapshot|down --member/);
    const swapped = await run(`unmix next by-hand --from a2=${at("a1")}`);
    expect(swapped.stderr).toContain(`The member behind ${at("a1")} doesn't answer as a2.`);
    const named = await run(
      `unmix next by-hand --from ${HOSTS.map((host) => `${host}=${at(host)}`).join(" ")}`,
    );
    expect(named.stdout).toMatch(/^Step \d+ of \d+: Isolate/m);
    const verified = await run("unmix verify --record by-hand --cidr 10.77.0.0/16 --send");
    expect(verified.stderr).toMatch(/this machine reaches no member.*sudo sh rules.sh verify/);
    await lab.stop("tunnels");
  });

  it.each([
    [`check-join ${A1} ${B1}`, /one pool|one cluster|already/],
    [`firewall --from ${A1} ${B1} --a dc1 --b dc2`, /10\.77\.2\.13/],
    [`force-leave --from ${A1} --a dc1 --b dc2`, /b3/],
    [`lint agent.json --against ${A1}`, /1 file/],
  ])("reads the pool for `%s`", async (words, answer) => {
    lab.write(
      "laptop",
      "agent.json",
      JSON.stringify({ node_name: "a1", start_join: [A1], rpc_addr: "127.0.0.1:7373" }),
    );
    const { logins } = bastion;
    const { stdout, stderr } = await run(`${words} --via ssh://bastion`);
    expect(stdout + stderr).toMatch(answer);
    expect(bastion.logins).toBe(logins + 1);
  });

  it("starts no ssh for a runbook whose way this user hasn't confirmed", async () => {
    await run(`unmix plan --from ${A1} --via ssh://bastion --a dc1 --b dc2 -o given`);
    const { logins } = bastion;
    const { stdout } = await operator.type("XDG_STATE_HOME=$PWD/other lanekeeper unmix next given");
    expect(stdout).toMatch(/none was contacted[^]*unmix next given --done 1 --via ssh:\/\/bastion /);
    expect(bastion.logins).toBe(logins);
  });

  it.each(["SIGTERM", "SIGKILL"] as const)(
    "logs out when %s ends a command that doesn't listen for it",
    async (signal) => {
      const { logins } = bastion;
      watch("reader", "unmix next given --cidr 10.99.0.0/16");
      await eventually("the login", () => Promise.resolve(bastion.logins > logins));
      await lab.stop("reader", signal);
      await bastion.idle();
      expect(sockets()).toEqual([]);
    },
  );

  it("separates the pools by the printed commands alone", async () => {
    await bastion.idle();
    await bastion.strayPackets();
    operator.typed.length = 0;
    const { logins } = bastion;
    await operator.follow(`lanekeeper observe ${A1} --via ssh://bastion --once`, 12);

    expect(operator.shownSteps(), operator.transcript()).toEqual([...new Set(operator.shownSteps())]);
    expect(operator.typed.slice(1).filter(({ code }) => code !== 0)).toEqual([]);
    expect(operator.transcript()).not.toMatch(/Save what this prints|unmix verify/);
    expect(bastion.logins - logins).toBe(operator.typed.length);
    expect(await bastion.strayPackets()).toBe(0);
    await bastion.idle();
    for (const host of HOSTS) {
      expect(await pools.foreignAre(host, HOSTS, ["left", "absent"])).toBe(true);
      expect((await lab.exec(host, "nft", ["list", "ruleset"])).stdout).toBe("");
    }
  }, 900_000);
});
