/** What the commands say when the user names the peers of a product without Raft. */
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { runObserve } from "../../../../engine/cli/commands/observe/observe.ts";
import { checkCluster } from "../../../../engine/cli/input/checkCluster.ts";
import { runInProcess } from "../../../support/inProcess.ts";
import { alertmanagerPages, peerIp, servePeers } from "../../../support/standInPeers.ts";

async function check(...words: string[]) {
  const { status, stdout } = await runInProcess("check-pool", ...words);
  return { status, stdout, headline: stdout.split("\n")[0] };
}

describe("one URL of Alertmanager", () => {
  /** `configs` and `lost` have a character for each peer: its config, and how many peers it has lost. */
  const withMetrics =
    (configs: string, lost: string): typeof alertmanagerPages =>
    (self, listed) => ({
      ...alertmanagerPages(self, listed),
      "/metrics": `alertmanager_config_hash ${configs[self - 1]}\nalertmanager_cluster_failed_peers ${lost[self - 1]}\n`,
    });

  it.each([
    ["123 123 123", "111", "000", 0, "All 3 peers of alertmanager list each other"],
    ["123 123 123", "112", "000", 2, `${peerIp(3)} has another config`],
    ["12 12 -", "111", "110", 2, "to notice a missing one"],
    ["123 123 -", "111", "000", 2, "to notice a missing one"],
    ["123 23 23", "111", "000", 2, "which don't list it"],
  ])(
    "asks the peers, which list %s, with configs %s and %s lost",
    async (lists, configs, lost, code, words) => {
      const [url = ""] = await servePeers(withMetrics(configs, lost), lists);
      const { status, headline } = await check(url);
      expect([status, headline]).toEqual([code, expect.stringContaining(words)]);
    },
  );

  it.each([
    [10, 1, /peers have left 10 times.*one peer hasn't returned.*lanekeeper observe/s],
    [10, 0, /peers have left 10 times since the oldest one started; to see/],
    [2, 0, /Members +2 alive\n/],
  ])("says what the counters show: %d have left, and %d are still gone", async (left, failed, words) => {
    const metrics = `alertmanager_config_hash 1\nalertmanager_cluster_failed_peers ${failed}\nalertmanager_cluster_peers_left_total ${left}\n`;
    const urls = await servePeers(
      (self, listed) => ({ ...alertmanagerPages(self, listed), "/metrics": metrics }),
      "12 12",
    );
    expect((await check(...urls.slice(0, 1))).stdout).toMatch(words);
    expect((await check(...urls)).stdout).toMatch(words);
  });

  it("can't tell with --no-ask-servers", async () => {
    const [url = ""] = await servePeers(withMetrics("111", "000"), "123 123 123");
    expect((await check(url, "--no-ask-servers")).status).toBe(2);
  });
});

describe("the URLs of all Alertmanagers", () => {
  it.each([
    ["123 123 123", 0, "All 3 peers of alertmanager list each other"],
    ["12 12 -", 1, `${peerIp(3)} is missing`],
    ["- 23 23", 1, `${peerIp(1)} is missing`],
    ["1 23 23", 1, `${peerIp(1)} runs, but is cut off`],
    ["12 12 123", 1, `${peerIp(3)} runs, but is cut off`],
    ["1 2 3", 1, "don't all list each other"],
    ["123 123 -", 2, "Can't tell"],
    ["123 123", 2, "Can't tell"],
    ["12", 2, "the 2 peers that alertmanager lists; to notice a missing one"],
  ])("that list %s exit with %d", async (lists, code, words) => {
    const { status, headline, stdout } = await check(...(await servePeers(alertmanagerPages, lists)));
    expect([status, headline]).toEqual([code, expect.stringContaining(words)]);
    expect(stdout).not.toMatch(/01HZ|key|force-leave/);
  });

  it("are healthy without an accepted peer, but not without a second", async () => {
    const accept = ["--accept", peerIp(3)];
    expect((await check(...(await servePeers(alertmanagerPages, "12 12 -")), ...accept)).status).toBe(0);
    expect((await check(...(await servePeers(alertmanagerPages, "12 12 - -")), ...accept)).status).toBe(1);
  });

  it("still miss a dead peer in the summary at the end of a watch", async () => {
    const urls = await servePeers(alertmanagerPages, "- 23 23");
    const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
    onTestFinished(() => write.mockRestore());

    const printed = (): string => write.mock.calls.map(([text]) => String(text)).join("");
    const shown = vi.waitFor(() => expect(printed()).toContain("is missing"), 60_000);
    await runObserve(urls, { plane: "lan", cidr: [], format: "text" }, shown);
    expect(printed()).toMatch(/After .*:\n+\[FAIL\] Peer \S+ is missing/);
  });

  it("go into a step's commands only if they answer", async () => {
    const urls = await servePeers(alertmanagerPages, "- 23 23");
    const checked = await checkCluster(urls, { plane: "lan", cidr: [], format: "text" }, Promise.resolve());
    expect(checked.ok && checked.value.answering).toEqual(urls.slice(1));
  });

  it("don't make a peer of a balancer that is down", async () => {
    const { status, stdout } = await check(
      ...(await servePeers(alertmanagerPages, "12 12")),
      `http://${peerIp(9)}:1`,
    );
    expect([status, stdout.includes("is missing")]).toEqual([2, false]);
    expect(stdout).not.toContain("Servers");
  });

  it.each([
    ["123 123 123", 0],
    ["- 23 23", 4],
  ])("that list %s are one cluster to observe", async (lists, code) => {
    const urls = await servePeers(alertmanagerPages, lists);
    const { status, stdout } = await runInProcess("observe", ...urls, "--once", "--alarm-on", "trouble");
    expect([status, stdout.match(/^NAME/gm)?.length]).toEqual([code, 1]);
  });
});
