/** Two Consul clusters named dc1 have merged through a firewall that lets gossip pass, and keeps their Rafts apart. */
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, describe, expect, it } from "vitest";
import { OUTAGE } from "../netns/blockedByHand.ts";
import { RaftLab, SERVERS } from "../netns/consulRaft.ts";
import { labObstacle } from "../netns/lab.ts";
import { PATIENCE } from "../netns/shortCure.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { Operator } from "../support/vscode/operator.ts";
import { expectHeadline, openTab } from "../support/vscode/overview.ts";
import { Samples } from "../support/vscode/samples.ts";
import { canBoot } from "../support/vscode/workbench.ts";

const obstacle = labObstacle(["consul"], ["curl", "iptables", "nft"]);
const isSkipped =
  skip("netns", obstacle === undefined, obstacle ?? "") ||
  skip("vscode", canBoot(), "chromium is not installed");
const HOSTS = [...SERVERS, "a4", "b4"];
/** Longer than the wait before a new merge is announced. */
const QUIET_MS = 45_000;

describe.skipIf(isSkipped)("two Consul clusters whose leaders only list each other's servers", () => {
  const consul = new RaftLab("lk2e");
  const { lab } = consul;
  let operator: Operator | undefined;

  afterAll(async () => {
    await operator?.close();
    await consul.remove();
  });

  async function startApart(): Promise<void> {
    await lab.build(HOSTS);
    for (const [from, to] of [
      ["a1", "b1"],
      ["b1", "a1"],
    ] as const) {
      const across = ["-s", `${lab.ip(from)}/24`, "-d", `${lab.ip(to)}/24`];
      await lab.exec("rt", "iptables", [
        "-A",
        "FORWARD",
        ...across,
        "-p",
        "tcp",
        "--dport",
        "8300",
        "-j",
        "REJECT",
      ]);
    }

    const extra = { client_addr: "0.0.0.0", performance: { raft_multiplier: 5 } };
    await Promise.all(
      HOSTS.map((host) =>
        consul.start(host, {
          datacenter: "dc1",
          ...(!host.endsWith("4") && { bootstrapExpect: 3 }),
          extra,
        }),
      ),
    );
    for (const host of HOSTS) await consul.consul(host, "join", lab.ip(`${host[0] ?? ""}1`));
    for (const side of ["a", "b"])
      await eventually("a write", () => consul.put(`${side}1`, `key-of-${side}`, side));
  }

  async function merge(): Promise<void> {
    await consul.consul("a1", "join", ...SERVERS.map((host) => lab.ip(host)));
    for (const host of SERVERS) await expect.poll(() => consul.peers(host), PATIENCE).toHaveLength(6);
  }

  it("are separated in both pools, and each keeps its data", async () => {
    await startApart();
    const driven = await consul.driven(HOSTS, "lan", { MARK_A: "key-of-a", MARK_B: "key-of-b" });
    operator = await Operator.open(driven, "two-rafts");
    const { workbench } = operator;
    await operator.observe(`${lab.ip("a1")}:8301`);
    await pause(QUIET_MS / 3);
    await merge();
    const page = await expectHeadline(workbench, "two-rafts-merged", /merged/);
    await operator.click(page.getByRole("tab", { name: "Separate" }));
    // The WAN pool may show the merge some seconds before the LAN pool does.
    await page.getByText("4 members of another pool").first().waitFor();
    await operator.click(page.getByText("Separate Pools…"));
    await operator.followRunbook("Wait until failed");

    await openTab(workbench, "Overview");
    const samples = new Samples(workbench);
    await workbench.row(/Rules.*applied/).waitFor();
    await pause(QUIET_MS);
    await openTab(workbench, "Separate");
    await operator.finishRunbook(async () => {
      await openTab(workbench, "Overview");
      await pause(3_000);
      await openTab(workbench, "Separate");
    });
    await expectHeadline(workbench, "two-rafts-apart", /is healthy/);
    await workbench.row(/Rules.*removed/).waitFor();
    await pause(QUIET_MS);

    const texts = await samples.stop();
    expect(texts.filter((text) => OUTAGE.test(text) || /(?<!until) failed|down/.test(text))).toEqual([]);
    expect(texts.filter((text) => /copy Raft/i.test(text))).toEqual([]);

    expect(operator.steps.at(-1)).toContain("the two pools are separate");
    for (const host of SERVERS) {
      const side = host.slice(0, 1);
      const own = SERVERS.filter((server) => server.startsWith(side));
      const wan = await consul.consul(host, "members", "-wan", "-status", "alive|failed");

      expect(wan.stdout.match(/^\w+(?=\.dc1)/gm)).toEqual(own);
      expect((await consul.peers(host)).map(({ name }) => name).sort()).toEqual(own);
      expect(await consul.get(host, `key-of-${side}`)).toBe(side);
    }
  }, 1_500_000);
});
