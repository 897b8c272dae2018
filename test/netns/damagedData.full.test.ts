/** Merges that have cost data before the runbook begins. Every acknowledged write is kept, or the screens say otherwise. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { eventually, isConsulFrom, skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";
import { keysInSnapshot, SITES, type MergedClusters, type Site } from "./mergedClusters.ts";
import { COMMANDS_MAX, PatientOperator, startMerged } from "./patientOperator.ts";
import { AGED, expectApart, PATIENCE, untilAllVote, YOUNG } from "./shortCure.ts";

const obstacle = labObstacle(["consul", "nomad"], ["curl", "nft", "iptables"]);

/** Side B leads with the shorter log. */
const FROZEN = { ...YOUNG, tls: "oneCa", keys: { a: 3_000, b: 30 }, wins: "b" } as const;

const PLAN = "lanekeeper unmix plan --http --a 'a*' --b 'b*' -o unmix";
const RPC_PORT = ["-p", "tcp", "--dport", "8300"];

async function setLink({ lab }: MergedClusters, state: "blocked" | "open", only = RPC_PORT): Promise<void> {
  for (const [from, to] of [SITES, [...SITES].reverse()]) {
    const between = ["-s", `${lab.ip(`${from}1`)}/24`, "-d", `${lab.ip(`${to}1`)}/24`];
    const rule = ["FORWARD", ...between, ...only, "-j", "REJECT"];
    expect((await lab.exec("rt", "iptables", [state === "blocked" ? "-I" : "-D", ...rule])).code).toBe(0);
  }
}

async function untilVoters(clusters: MergedClusters, count: number): Promise<void> {
  const voters = async () => (await clusters.peers("b", "b1")).filter(({ isVoter }) => isVoter);
  await expect.poll(voters, PATIENCE).toHaveLength(count);
}

async function recoverByHand(clusters: MergedClusters, site: Site): Promise<void> {
  const { lab } = clusters;
  const servers = clusters.servers(site);
  const peers = servers.map((host) => ({
    id: readFileSync(path.join(lab.folder, host, "data/node-id"), "utf8"),
    address: `${lab.ip(host)}:8300`,
  }));

  for (const host of servers) await clusters.systemctl(host, "stop");
  for (const host of servers) lab.write(host, "data/raft/peers.json", JSON.stringify(peers));
  for (const host of servers) await clusters.systemctl(host, "start");

  // Consul may first try each server behind the blocked port, for a minute each.
  await eventually(
    () => `a write: ${lab.log(`${site}1`).slice(-3_000)}`,
    () => clusters.put(site, `${site}1`, "recovered"),
    300_000,
  );
}

async function expectWaitsForForgottenServer(clusters: MergedClusters): Promise<void> {
  const { lab, env } = clusters.driven;
  await clusters.systemctl("a2", "start");
  const { stderr } = await lab.exec("b1", "sh", [`${lab.folder}/rt/unmix/cure.sh`, "recover"], env("b1"));
  expect(stderr).toMatch(new RegExp(`${lab.ip("a2")}:\\d+ still runs`));
  await clusters.systemctl("a2", "stop");
}

async function lostWrites(clusters: MergedClusters, site: Site): Promise<string[]> {
  await clusters.lab.stop(`writer-${site}`);
  const old = Array.from({ length: clusters.scene.keys[site] }, (_, index) => `${site}/old/${index + 1}.`);
  const { acknowledged } = clusters.writes(site);
  const kept = new Set(await clusters.keys(site, await eventually("a leader", () => clusters.leader(site))));

  const lost = [...old, ...acknowledged].filter((key) => !kept.has(key));
  console.log(
    `side ${site} lacks ${lost.length} of ${old.length} old and ${acknowledged.length} live writes`,
  );
  return lost;
}

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))(
  "a secured cluster",
  { timeout: 1_800_000 },
  () => {
    it.each([false, true])("has a frozen side, and is cut in panic (ACLs: %s)", async (hasAcls) => {
      const clusters = await startMerged("lkdf", { ...FROZEN, hasAcls });
      await untilVoters(clusters, 6);
      // Raft takes no snapshot until a write has followed the last promotion.
      await eventually("a write", () => clusters.put("b", "b1", "promoted"));
      await setLink(clusters, "blocked");
      for (const site of SITES) await expect.poll(() => clusters.leader(site), PATIENCE).toBeUndefined();

      const operator = new PatientOperator(clusters);
      await expect(operator.followCheck()).rejects.toThrow(/port 8300 blocked.*open it again/);
      const beforeCut = clusters.writes("a").acknowledged.length;
      await setLink(clusters, "open");
      await eventually("a write", () => clusters.put("b", "b1", "reopened"));
      for (const host of clusters.servers("a"))
        await eventually("a leader", async () =>
          (await clusters.peers("a", host)).some((peer) => peer.isLeader),
        );
      await operator.saveEverywhere();

      expect(operator.user.text).toMatch(/froze at the merge.*all writes from the merge on.*Copy them back/);
      expect(operator.user.text).not.toContain("save again");
      expect(await lostWrites(clusters, "b")).toEqual([]);

      const lost = await lostWrites(clusters, "a");
      expect(lost.filter((key) => key.includes("/old/"))).toEqual([]);
      expect(lost.filter((key) => !operator.lastOutput.includes(key))).toEqual([]);
      if (!hasAcls) expect(lost).toContain(clusters.writes("a").acknowledged[beforeCut - 1]);
      await expectApart(clusters, []);
    });

    it("was cut on all ports, so that each side has the other as failed", async () => {
      const clusters = await startMerged("lkda", { ...AGED, tls: "oneCa" });
      await untilAllVote(clusters);
      await setLink(clusters, "blocked", []);
      await expect.poll(() => clusters.alive("a", "a1"), PATIENCE).toEqual(["a1", "a2", "a3", "a9"]);

      const operator = new PatientOperator(clusters);
      await expect(operator.follow(PLAN, COMMANDS_MAX)).rejects.toThrow(/run cure.sh on them too/);
      await expect(operator.saveEverywhere()).rejects.toThrow(/open it again, and any gossip port/);
      await setLink(clusters, "open", []);
      await eventually("a write", () => clusters.put("a", "a1", "reopened"));
      for (const host of clusters.servers("a"))
        await expect.poll(() => clusters.alive("a", host), PATIENCE).toHaveLength(clusters.hosts.length);
      await operator.saveEverywhere();

      expect(operator.user.text).toMatch(
        /loses everything that it wrote after its snapshot.*run step 6 there: b9/,
      );
      expect(await lostWrites(clusters, "a")).toEqual([]);
      expect((await lostWrites(clusters, "b")).filter((key) => key.includes("/old/"))).toEqual([]);
      await expectApart(clusters, ["b9"]);
    });

    it.each([
      { product: "consul", hasAcls: false, isMarkMistyped: false },
      { product: "consul", hasAcls: false, isMarkMistyped: true },
      { product: "consul", hasAcls: true, isMarkMistyped: false },
      { product: "nomad", hasAcls: false, isMarkMistyped: false },
    ] as const)(
      "was frozen by a stray server, which was then stopped (%j)",
      async ({ isMarkMistyped, ...scene }) => {
        const clusters = await startMerged("lkds", {
          ...FROZEN,
          ...scene,
          servers: { a: 3, b: 1 },
          isStray: true,
        });
        await untilVoters(clusters, 4);
        await eventually("a write", () => clusters.put("b", "b1", "last-write"));
        await clusters.systemctl("b1", "stop");
        await expect.poll(() => clusters.alive("a", "a1"), PATIENCE).not.toContain("b1");

        const operator = new PatientOperator(clusters);
        expect((await operator.type("lanekeeper check-pool")).stdout).toMatch(/If b1\S* joined by mistake/);

        if (isMarkMistyped) {
          // In Consul 1.8, the first snapshots end the freeze, so the second reports alone would look healthy.
          operator.user.marks.a = "a/odl/1";
          await expect(operator.follow(PLAN, COMMANDS_MAX)).rejects.toThrow(
            /Check the marks.*Keep b1 stopped/,
          );
          if (!isConsulFrom(1, 21)) await eventually("a write", () => clusters.put("a", "a1", "thawed"));
          operator.user.marks.a = "a/old/1";
          await operator.user.read(operator.typed.at(-1)?.stdout ?? "");
          await operator.saveEverywhere(["a"]);
        } else {
          operator.user.marks.b = "";
          await operator.follow(PLAN, COMMANDS_MAX, "Step 5");
          await expectWaitsForForgottenServer(clusters);
          await operator.follow("lanekeeper unmix next unmix", COMMANDS_MAX);
        }

        expect(operator.user.text).toMatch(/has taken over.*Keep it stopped.*Copy them back/);
        expect(await clusters.keys("b", "b1")).toContain("last-write");
        const lost = await lostWrites(clusters, "a");
        const listed = operator.lastOutput.replaceAll("~", ".");
        expect(lost.filter((key) => key.includes("/old/") || !listed.includes(key))).toEqual([]);
        await expectApart(clusters, []);
      },
    );

    it("had one Raft, until each side was recovered by hand", async () => {
      const clusters = await startMerged("lkdo", { ...AGED, tls: "oneCa", aged: ["b"] });
      await untilAllVote(clusters);
      await setLink(clusters, "blocked");
      for (const site of SITES) await recoverByHand(clusters, site);

      // Side B applies only the entries that are past its own snapshot.
      const operator = new PatientOperator(clusters);
      operator.user.marks.a = `a/old/${AGED.keys.a}`;
      await operator.followCheck();

      const done = operator.typed.at(-1)?.stdout ?? "";
      expect(done).toMatch(/dropped its own writes.*other's secrets.*same gossip key/s);
      expect(await lostWrites(clusters, "a")).toEqual([]);
      expect((await lostWrites(clusters, "b")).filter((key) => key.includes("/old/"))).toEqual([]);

      const clean = keysInSnapshot(/clean snapshot is `(\S+)`/.exec(done)?.[1] ?? "");
      expect(clean).toHaveLength(AGED.keys.b);
      expect(clean.filter((key) => !key.startsWith("b/old/"))).toEqual([]);
      await expectApart(clusters, []);
    });
  },
);
