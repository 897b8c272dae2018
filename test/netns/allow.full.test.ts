/** Real clusters form on hosts that drop all input, with nothing but the rules that `firewall --allow` makes of their configs. */
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { ALLOW_FORMATS } from "../../engine/view/separation/commandSheet.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { startCluster } from "../support/agents/cluster.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { Security } from "../support/agents/secured.ts";
import { startAgent } from "../support/agents/start.ts";
import { closeHost, connects, lanekeeper, LIST_RULES, printedFor, shell } from "./closedHosts.ts";
import { FIREWALLD_ENV, firewalldObstacle } from "./firewalld.ts";
import { Lab, labObstacle } from "./lab.ts";

const obstacle =
  labObstacle(["consul", "nomad", "serf", "alertmanager"], ["nft", "iptables", "ufw"]) ?? firewalldObstacle;
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const RANGES = ["--allow-from=fra=10.77.1.0/24,fd77:1::/64", "--allow-from=ams=10.77.2.0/24"];
const datacenterOf = (host: string): string => (host.startsWith("a") ? "fra" : "ams");

async function labOf(hosts: readonly string[]): Promise<Lab> {
  const lab = new Lab("lka");
  onTestFinished(() => lab.remove());
  await lab.build(hosts);
  return lab;
}

function configOf(lab: Lab, host: string, file: string): string {
  const folder = path.join(lab.folder, "rt/configs/hosts", host);
  mkdirSync(folder, { recursive: true });
  return path.join(folder, file);
}

/** An agent that has only the config from which the rules were made. */
function asConfigured(lab: Lab, host: string, flag: string, file: string): AgentOptions {
  return { ...lab.place(host), verbatim: ["agent", `${flag}=${configOf(lab, host, file)}`] };
}

function allow(lab: Lab, ...words: string[]) {
  return lanekeeper(lab, "rt", ["firewall", "--allow", "configs", ...words]);
}

function untilPrinted(
  lab: Lab,
  host: string,
  [program = "", ...words]: readonly string[],
  wanted: RegExp,
  env = {},
) {
  let last = "";
  return eventually(
    () => `${words.join(" ")} on ${host}: ${last}\n${lab.log(host).slice(-1_500)}`,
    async () => {
      const { stdout, stderr } = await lab.exec(host, program, words, env);
      last = stdout + stderr;
      return wanted.test(stdout);
    },
    120_000,
  );
}

describe.skipIf(isSkipped)("on hosts that drop all input", { timeout: 600_000 }, () => {
  it.each(ALLOW_FORMATS)("a secured Consul federation forms and takes writes, with %s", async (format) => {
    const servers = ["a1", "a2", "b1"];
    const clients = ["a3", "b2"];
    const hosts = [...servers, ...clients];
    const lab = await labOf(hosts);
    const security = new Security({
      product: "consul",
      folder: `${lab.folder}/tls`,
      datacenters: ["fra", "ams"],
    });

    for (const host of hosts) {
      const isInFra = datacenterOf(host) === "fra";
      const server = {
        server: true,
        bootstrap_expect: isInFra ? 2 : 1,
        retry_join_wan: [`${lab.ip("a1")}:8302`],
      };
      const config = security.protect({
        node_name: host,
        datacenter: datacenterOf(host),
        data_dir: "data",
        bind_addr: lab.ip(host),
        retry_join: [lab.ip(isInFra ? "a1" : "b1")],
        retry_interval: "1s",
        retry_interval_wan: "1s",
        disable_update_check: true,
        ports: isInFra ? {} : { server: 9300, serf_lan: 9301, serf_wan: 9302 },
        ...(servers.includes(host) ? server : { server: false }),
      });
      writeFileSync(configOf(lab, host, "consul.json"), JSON.stringify(config));
      await closeHost(lab, host, format);
    }

    const printed = await allow(lab, ...RANGES, `--format=${format}`);
    const rulesOf = (host: string) =>
      printedFor(`the ${servers.includes(host) ? "servers" : "clients"} of ${datacenterOf(host)}`, printed);
    const closed = await shell(lab, "a1", LIST_RULES[format]);
    for (const host of hosts) await shell(lab, host, rulesOf(host).apply);

    const opened = await shell(lab, "a1", LIST_RULES[format]);
    await shell(lab, "a1", rulesOf("a1").apply);
    expect(await shell(lab, "a1", LIST_RULES[format])).toBe(opened);

    const agentOn = (host: string) => asConfigured(lab, host, "-config-file", "consul.json");
    await startCluster(security, servers.map(agentOn), clients.map(agentOn));
    for (const host of clients)
      for (const datacenter of ["fra", "ams"]) {
        const url = `${security.url("127.0.0.1")}/v1/kv/${host}?dc=${datacenter}`;
        await untilPrinted(lab, host, ["curl", "-sS", "-XPUT", ...security.curlWords(), url], /^true/);
      }

    expect(await connects(lab, "a3", "a1", 8301)).toBe(true);
    expect(await connects(lab, "b1", "a1", 8301)).toBe(false);
    expect(await connects(lab, "a1", "b2", 9301)).toBe(false);

    // Lanekeeper's blocks win, even if the ports are opened after them.
    await shell(lab, "a1", rulesOf("a1").undo);
    expect(await shell(lab, "a1", LIST_RULES[format])).toBe(closed);
    const block = [
      "firewall",
      "configs",
      "--a=fra",
      "--b=ams",
      "--wan",
      `--format=${format}`,
      "--confirm-within=0",
    ];
    await shell(
      lab,
      "a1",
      `sh ${lab.write("a1", "block.sh", (await lanekeeper(lab, "rt", block)).stdout)} apply`,
    );
    // The script fails if it can see the block.
    await lab.exec("a1", "sh", ["-c", rulesOf("a1").apply], FIREWALLD_ENV);
    expect(await connects(lab, "b1", "a1", 8300)).toBe(true);
    expect(await connects(lab, "b1", "a1", 8302)).toBe(false);
  });

  it("Nomad's servers form two regions, and take writes", async () => {
    const hosts = ["a1", "a2", "b1"];
    const lab = await labOf(hosts);
    const nomad = findAgent("nomad") ?? "";
    for (const host of hosts) {
      const config = {
        name: host,
        region: datacenterOf(host),
        data_dir: `${lab.folder}/${host}/data`,
        bind_addr: lab.ip(host),
        ports: { rpc: 5647 },
        disable_update_check: true,
        consul: { server_auto_join: false, client_auto_join: false, auto_advertise: false },
        server: {
          enabled: true,
          bootstrap_expect: host === "b1" ? 1 : 2,
          server_join: { retry_join: [lab.ip("a1")], retry_interval: "1s" },
        },
      };
      writeFileSync(configOf(lab, host, "nomad.json"), JSON.stringify(config));
    }

    const printed = await allow(lab, ...RANGES, "--format=nftables");
    for (const host of hosts) {
      await closeHost(lab, host, "nftables");
      await shell(lab, host, printedFor(`the servers of ${datacenterOf(host)}`, printed).apply);
      await startAgent("nomad", asConfigured(lab, host, "-config", "nomad.json"));
    }

    const env = { NOMAD_ADDR: `http://${lab.ip("b1")}:4646` };
    await untilPrinted(lab, "b1", [nomad, "var", "put", "-force", "-region=fra", "shop", "a=b"], /shop/, env);
    const live = await lanekeeper(lab, "b1", ["firewall", "--allow"], env);
    expect(live.stdout, live.stderr).toMatch(
      /servers of fra +5647 TCP +fra, and servers of ams[^]*Clients don't gossip/,
    );
  });

  it("Serf's agents find each other", async () => {
    const hosts = ["a1", "a2", "a3"];
    const lab = await labOf(hosts);
    const serf = findAgent("serf") ?? "";
    for (const host of hosts) {
      const join = { retry_join: [`${lab.ip("a1")}:7000`], retry_interval: "1s" };
      writeFileSync(
        configOf(lab, host, "serf.json"),
        JSON.stringify({ node_name: host, bind: `${lab.ip(host)}:7000`, ...join }),
      );
    }

    const { apply } = printedFor(
      "all members",
      await allow(lab, "--allow-from=10.77.1.0/24", "--format=iptables"),
    );
    for (const host of hosts) {
      await closeHost(lab, host, "iptables");
      await shell(lab, host, apply);
      await startAgent("serf", asConfigured(lab, host, "-config-file", "serf.json"));
    }

    // A query and its acks travel over UDP.
    await untilPrinted(lab, "a3", [serf, "query", "-timeout=2s", "hello"], /Total Acks: 3/);
    const live = await lanekeeper(lab, "a1", ["firewall", "--allow", "rpc://127.0.0.1:7373"]);
    expect(live.stdout, live.stderr).toMatch(/all members +7000 TCP\+UDP/);
  });

  it("Alertmanagers share a silence", async () => {
    const hosts = ["a1", "a2"];
    const lab = await labOf(hosts);
    const flagsOf = (host: string): string[] => [
      `--cluster.listen-address=${lab.ip(host)}:9194`,
      ...hosts.map((peer) => `--cluster.peer=${lab.ip(peer)}:9194`),
    ];
    for (const host of hosts)
      writeFileSync(
        configOf(lab, host, "alertmanager.service"),
        `[Service]\nExecStart=/usr/bin/alertmanager ${flagsOf(host).join(" ")}\n`,
      );

    const { apply } = printedFor(
      "all members",
      await allow(lab, "--allow-from=10.77.1.0/24", "--format=nftables"),
    );
    for (const host of hosts) {
      await closeHost(lab, host, "nftables");
      await shell(lab, host, apply);
      const config = lab.write(
        host,
        "alertmanager.yml",
        "route: {receiver: none}\nreceivers: [{name: none}]\n",
      );
      const verbatim = [`--config.file=${config}`, "--storage.path=data", ...flagsOf(host)];
      await startAgent("alertmanager", { ...lab.place(host), verbatim });
    }

    const silence = {
      matchers: [{ name: "job", value: "shop", isRegex: false }],
      startsAt: new Date(),
      endsAt: new Date(Date.now() + 3_600_000),
      createdBy: "test",
      comment: "maintenance",
    };
    const curl = ["curl", "-sS", "http://127.0.0.1:9093/api/v2/silences"];
    await untilPrinted(lab, "a1", [...curl, "--json", JSON.stringify(silence)], /silenceID/);
    await untilPrinted(lab, "a2", curl, /maintenance/);
    const live = await lanekeeper(lab, "a1", ["firewall", "--allow", "http://127.0.0.1:9093"]);
    expect(live.stdout, live.stderr).toMatch(/^Alertmanager needs[^]*9194 TCP\+UDP/);
  });
});
