/**
 * Policies for pods, on a model of the network plugins: real agents behind two nodes, whose nftables accept what the
 * plugin accepts before any policy, and then drop what the rendered file blocks. Neither plugin runs.
 */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import {
  calicoJudge,
  ciliumJudge,
  networkPolicyJudge,
  type Labels,
  type PodPacket,
  type Verdict,
} from "../engine/remediate/firewall/readPodPolicies.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { rules, writeRules } from "./generated.ts";
import { labObstacle } from "./lab.ts";
import { SerfLab } from "./serfLab.ts";

const obstacle = labObstacle(["serf"], ["nft", "conntrack"]);
const PODS = ["a1", "a2", "b1", "b2"];
/** `b3` is a machine outside the cluster, without any filter. */
const HOSTS = [...PODS, "b3"];
const NODES = ["a9", "b9"];
const nodeOf = (pod: string): string => `${pod.charAt(0)}9`;
/** Source: Calico's felix/rules/endpoints.go; Cilium's bpf/bpf_lxc.c. */
const KNOWN_FLOWS = "ct state established,related";
const REPLIES = "ct direction reply";

class Cluster {
  readonly pools = new SerfLab("lkpp");
  readonly lab = this.pools.lab;

  constructor(private readonly accepted: string) {
    onTestFinished(() => this.lab.remove());
  }

  /** Merges the pools, and returns the file with the rules against that. */
  async merge(format: Parameters<typeof writeRules>[2], file: string): Promise<string> {
    await this.pools.startPools(HOSTS);
    await this.addNodes();
    await this.filter(() => "unchanged");
    await this.pools.mix(HOSTS);
    await writeRules(this.pools, ["rt"], format, [], ["a1"]);
    return readFileSync(path.join(this.lab.folder, "rt", file), "utf8");
  }

  async filter(judge: (packet: PodPacket) => Verdict, more: Labels = {}): Promise<void> {
    const labelsOf = (host: string): Labels => ({ "lanekeeper-side": host.charAt(0), ...more });
    const drops = (pod: string, other: string): string[] =>
      (["ingress", "egress"] as const).flatMap((way) =>
        (["tcp", "udp"] as const).flatMap((protocol) => {
          const [peer, peerIp] = [PODS.includes(other) ? labelsOf(other) : undefined, this.lab.ip(other)];
          const [from, to] = way === "ingress" ? [peerIp, this.lab.ip(pod)] : [this.lab.ip(pod), peerIp];
          const verdict = judge({ pod: labelsOf(pod), way, peer, peerIp, protocol, port: 7946 });
          return verdict === "blocked"
            ? [`ip saddr ${from} ip daddr ${to} ${protocol} dport 7946 drop;`]
            : [];
        }),
      );
    for (const node of NODES) {
      const own = PODS.filter((pod) => nodeOf(pod) === node);
      const all = own.flatMap((pod) => HOSTS.flatMap((other) => drops(pod, other))).join(" ");
      const chain = `type filter hook forward priority 0; ${this.accepted} accept; ${all}`;
      await this.run(node, `nft 'flush ruleset; table inet pods { chain guard { ${chain} }; }'`);
    }
  }

  /** One pod after the other. A plugin forgets the flows of a pod that is gone. */
  async restartPods(): Promise<void> {
    for (const host of PODS) {
      await this.lab.stop(host);
      for (const end of ["-s", "-d"])
        await this.lab.exec(nodeOf(host), "conntrack", ["-D", end, this.lab.ip(host)]);
      const peer = PODS.find((other) => other !== host && other[0] === host[0]) ?? "";
      await this.pools.start(host, { args: [`-join=${this.pools.address(peer)}`] });
      await eventually(
        `${host} to be back`,
        async () => (await this.pools.statuses(host)).get(peer) === "alive",
      );
    }
  }

  async expectApart(): Promise<void> {
    const isApart = (host: string): Promise<boolean> =>
      this.pools.alive(
        host,
        HOSTS.filter((other) => other[0] === host[0]),
      );
    await this.pools.everywhere(HOSTS, "each side by itself", isApart);
    await this.pools.stays(HOSTS, "each side by itself", isApart, 15_000);
  }

  /** All packets of a pod go through its node. A drop in the pod itself would be an error that the agent sees. */
  private async addNodes(): Promise<void> {
    const { lab } = this;
    await lab.addHosts(NODES);
    const noShortcuts = "for each in /proc/sys/net/ipv4/conf/*/send_redirects; do echo 0 > $each; done";
    for (const node of NODES) await this.run(node, `sysctl -qw net.ipv4.ip_forward=1; ${noShortcuts}`);
    for (const pod of PODS) {
      const route = (to: string): string => `ip route replace ${lab.ip(to)} via ${lab.ip(nodeOf(pod))}`;
      for (const other of HOSTS) if (other !== pod) await this.run(pod, route(other));
      for (const outside of pod.startsWith("b") ? ["rt", "b3"] : ["rt"]) await this.run(outside, route(pod));
    }
  }

  private async run(host: string, script: string): Promise<void> {
    const { code, stderr } = await this.lab.exec(host, "sh", ["-ec", script]);
    expect(code, stderr).toBe(0);
  }
}

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))("merged pools of pods", () => {
  it("are separated by Calico's policies and the printed conntrack command", async () => {
    const cluster = new Cluster(KNOWN_FLOWS);
    const manifest = await cluster.merge("calico", "calico.yaml");
    await cluster.filter(calicoJudge(manifest));
    const flush = /conntrack -D.*/.exec(manifest)?.[0] ?? "false";
    for (const node of NODES) await cluster.lab.exec(node, "sh", ["-c", flush]);
    await cluster.expectApart();
  });

  it.each([
    { format: "calico", accepted: KNOWN_FLOWS, judgeOf: calicoJudge },
    { format: "cilium", accepted: REPLIES, judgeOf: ciliumJudge },
  ] as const)(
    "are separated by the policies for $format and a restart",
    async ({ format, accepted, judgeOf }) => {
      const cluster = new Cluster(accepted);
      await cluster.filter(judgeOf(await cluster.merge(format, `${format}.yaml`)));
      await cluster.restartPods();
      await cluster.expectApart();
    },
  );

  it("stay merged under a NetworkPolicy, as it says, and are separated by the format that it names", async () => {
    const cluster = new Cluster(KNOWN_FLOWS);
    const { pools, lab } = cluster;
    const manifest = await cluster.merge("kubernetes-networkpolicy", "networkpolicy.yaml");
    const judge = networkPolicyJudge(manifest);
    const choice = { "lanekeeper-policy": /(\S+-open) +for pods/.exec(manifest)?.[1] ?? "" };
    // The file asks to allow the own members that aren't pods.
    const isOwnMachine = ({ pod, peer }: PodPacket) => peer === undefined && pod["lanekeeper-side"] === "b";
    await cluster.filter((packet) => (isOwnMachine(packet) ? "allowed" : judge(packet)), choice);
    expect((await lab.exec("a9", "nft", ["list", "ruleset"])).stdout).toContain("udp dport 7946 drop");
    for (const node of NODES) await lab.exec(node, "conntrack", ["-F"]);
    const seesOtherSide = async () => !(await pools.foreignAre("a1", HOSTS, ["failed"]));
    await pools.stays(["a1"], "merged", seesOtherSide, 45_000);

    expect(manifest).toContain("nftables-router");
    await writeRules(pools, NODES, "nftables-router", [], ["a1"]);
    for (const task of ["apply", "confirm"])
      expect(await rules(pools, NODES, task)).toMatchObject([{ code: 0 }, { code: 0 }]);
    await cluster.expectApart();
  });
});
