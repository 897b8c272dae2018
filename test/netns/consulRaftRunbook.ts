/** Merged Raft, taken apart by the runbook of kind R: soon after the join, when everybody votes, or when a log has stalled. */
import { copyFileSync, existsSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { inFull } from "../../engine/diagnose/steps/stepParts.ts";
import { FIRST } from "../../engine/diagnose/steps/steps.ts";
import type { StepId } from "../../engine/remediate/runbook/state/journal.ts";
import { eventually, isConsulFrom, skip } from "../support/agents/agents.ts";
import { RaftLab, SERVERS, SITES } from "./consulRaft.ts";
import { Drive, type Driven } from "./drive.ts";
import { labObstacle } from "./lab.ts";
import {
  copyOn,
  fileOn,
  logContents,
  NOT_NOW,
  runAsAdvised,
  saveAsAdvised,
  snapshotContents,
} from "./savedData.ts";

const obstacle = labObstacle(["consul"], ["nft", "iptables", "curl"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const WHEN = {
  R1: "seconds after the join",
  R2: "when everybody votes",
  stalled: "when the log of one has stalled",
};

export interface RaftRunbook {
  readonly prefix: string;
  readonly id: keyof typeof WHEN;
  /** The runbook is driven until this step is open; `end` also watches for two minutes. */
  readonly until: StepId | "end";
  /** More keys of side A. Its log is then the longer one, which no leader of side B shortens: the two are spliced. */
  readonly extraKeys: number;
}

export function describeRaftRunbook({ prefix, id, until, extraKeys }: RaftRunbook): void {
  // In Consul 1.21, site A mostly wins a new election in this scene, so its log doesn't stall.
  const canRun = !isSkipped && !(id === "stalled" && isConsulFrom(1, 21));

  describe.runIf(canRun)(`one Raft of two sites, ${WHEN[id]}`, () => {
    const raft = new RaftLab(prefix);
    const site = (host: string): string[] => SERVERS.filter((other) => other[0] === host[0]);
    const lastKey = `of-a-${extraKeys}`;
    let driven: Driven;
    let drive: Drive;
    const loser = (): "a" | "b" => (drive.journal.survivor === "a" ? "b" : "a");
    /** The snapshot that the runbook's first step is to write. */
    const snapshotOf = (side: string): string =>
      `${raft.lab.folder}/${side}1/lanekeeper-${drive.journal.case.id.slice(-4)}-side-${side}.snap`;

    beforeAll(async () => {
      // Coordinates are all that an idle site writes. At the default timing, a busy machine causes no elections.
      await raft.apart((host) =>
        id === "stalled"
          ? { disable_coordinates: host.startsWith("a"), performance: { raft_multiplier: 5 } }
          : {},
      );
      const write = `for n in $(seq ${extraKeys}); do curl -s -X PUT -d x 127.0.0.1:8500/v1/kv/of-a-$n; done`;
      await raft.lab.exec("a1", "sh", ["-c", write]);
      for (const host of ["a1", "b1"]) await raft.consul(host, "snapshot", "save", "nightly.snap");
      await (id === "stalled" ? raft.joinAndStallA(lastKey) : raft.join());
      if (id === "R2") await raft.voters();
      driven = await raft.driven(SERVERS);
      drive = new Drive(driven, await raft.roster("a1"), SITES, {
        firewallFormat: "nftables",
        kind: "raft",
        findings: [],
        isForeseen: ({ kind }, stderr) => kind === "saveSnapshots" && stderr.includes(NOT_NOW),
      });
    }, 300_000);
    afterAll(() => raft.remove());

    it(`has each side's own key saved by the first advice (${id})`, async () => {
      for (const side of ["a", "b"])
        expect(await saveAsAdvised(driven, `${side}2`, inFull(FIRST.saveRaft))).toContain(`of-${side}`);
    });

    it(`goes on with one site, whose writes work after each of its steps (${id})`, async () => {
      await drive.run("isolate");
      for (const side of ["a", "b"]) {
        const file = snapshotOf(side);
        const saved = existsSync(file) ? snapshotContents(file) : logContents(copyOn(driven, `${side}1`));
        expect(saved).toContain(`of-${side}`);
      }
      if (id === "stalled") expect(existsSync(snapshotOf("a"))).toBe(false);
      // The other side may still take Raft over.
      const survivor = (): string => (drive.journal.survivor === "a" ? "a1" : "b1");
      if (id === "stalled")
        expect(drive.ran.slice(1).join()).toMatch(/^survivor: guardRpc,survivor: resetServer \d+$/);
      for (const step of ["waitFailed", "leaveServers", "cutRpc", "recover"] as const) {
        await drive.run(step);
        // At a person's pace, site A has a leader while the RPC port is still open.
        if (id === "stalled" && step === "cutRpc")
          await eventually("a leader of site A", () => raft.put("a1", "probe", "x"));
        expect([step, await raft.put(survivor(), "step", step)]).toEqual([step, true]);
      }
      // The other side has no leader by now, or one of its own if its servers never took the merged peers.
      await raft.put(`${loser()}1`, "of-the-isolated", "x");
      expect(await raft.get(survivor(), "of-the-isolated")).toBe("");
      for (const host of id === "stalled" ? site("b") : []) expect(await raft.get(host, lastKey)).toBe("");
    }, 300_000);

    it(`can go back from the second rules to the first (${id})`, async () => {
      // If a log has stalled, iptables rules guard the leader's side too. Those are in another family, and stay.
      const rules = async (): Promise<string> =>
        (await raft.lab.exec("a1", "nft", ["list", "ruleset", "inet"])).stdout;
      expect(await rules()).toContain("8300");
      await runAsAdvised(driven, "a1", drive.wayBack("cutRpc"), "apply");
      expect(await rules()).not.toContain("8300");
      expect(await rules()).toContain("8301");
      await raft.lab.exec("a1", "sh", ["rules-rpc.sh", "apply", "--confirm-within", "0"]);
    });

    it(`is restored from ${id === "R2" ? "a backup" : "a snapshot"}, and what that replaces is saved (${id})`, async () => {
      const [side, host] = [loser(), `${loser()}1`];
      // As the notes of both steps say.
      await eventually("a snapshot of the side", async () => {
        if (!existsSync(snapshotOf(side)))
          await raft.consul(host, "snapshot", "save", "-stale", snapshotOf(side));
        return existsSync(snapshotOf(side));
      });
      await drive.run("restore");
      expect(extraKeys > 0 || drive.ran.includes(`recover: recoverPeers ${loser()}`)).toBe(true);
      await eventually("a write", () => raft.put(host, "since-recovery", "x"));
      if (id === "R2") copyFileSync(fileOn(driven, host, "nightly.snap"), snapshotOf(side));
      await drive.run("leaveOther");
      expect(await raft.get(host, "since-recovery")).toBe("");
      expect(snapshotContents(fileOn(driven, host, "-replaced.snap"))).toContain("since-recovery");
      const keys = (await raft.consul(host, "kv", "get", "-keys")).stdout.trim().split("\n");
      const own = keys.filter((key) => key.startsWith(`of-${side}`));
      expect(own).toHaveLength(side === "a" ? 1 + extraKeys : 1);
      // Only a backup from before the merge is promised to hold nothing of the other side.
      expect(id === "R2" ? keys : own).toEqual(own);
    }, 300_000);

    it(`is two Rafts, each with its own leader, peers and keys, and two WAN pools (${id})`, async () => {
      await drive.run(until);
      const { survivor = "", wasTakenOver = false } = drive.journal;
      const sinceIsolation = drive.ran.slice(drive.ran.indexOf("isolate: saveAgain"));
      const wasResetLate = sinceIsolation.some((each) => each.includes("resetServer"));
      // The others depend on which log each server has.
      expect(drive.ran.filter((each) => !/forceLeave|recoverPeers|guardRpc|resetServer/.test(each))).toEqual([
        "backup: saveSnapshots",
        "isolate: saveAgain",
        "isolate: cut gossip",
        ...(wasTakenOver || wasResetLate ? ["isolate: saveAgain", "isolate: cut gossip"] : []),
        "cutRpc: cut gossipAndRpc",
        `restore: restoreSnapshot ${loser()}`,
        ...(wasTakenOver ? [`restore: restoreSnapshot ${survivor}`] : []),
        "rollingRestart: forgetWan",
        "lift: lift",
      ]);
      for (const host of SERVERS) {
        expect((await raft.peers(host)).map(({ name }) => name).sort()).toEqual(site(host));
        expect(site(host)).toContain(await raft.leader(host));
        expect(await raft.get(host, `of-${host[0] ?? ""}`)).toBe(`of-${host[0] ?? ""}`);
      }
      for (const side of ["a1", "b1"]) {
        const exported = await Promise.all(
          site(side).map((host) => raft.consul(host, "kv", "export", "-stale", "")),
        );
        expect(new Set(exported.map(({ stdout }) => stdout)).size).toBe(1);
      }
      // A restarted server looks for its own site's WAN names once a minute (Consul's SerfFloodInterval).
      for (const host of SERVERS) {
        const wan = site(host).map((name) => `${name}.dc1`);
        await eventually(
          `${host} to list ${wan.join()} in the WAN pool`,
          async () => {
            const listed = [...(await raft.statuses(host, "-wan")).keys()].sort();
            return listed.join() === wan.join();
          },
          90_000,
        );
      }
    }, 400_000);

    it(`gets back what the restore replaced (${id})`, async () => {
      await runAsAdvised(driven, `${loser()}1`, drive.wayBack("restore"), "restore");
      await eventually(
        "the replaced key",
        async () => (await raft.get(`${loser()}1`, "since-recovery")) === "x",
      );
      expect(await raft.get(`${loser()}1`, `of-${loser()}`)).toBe(`of-${loser()}`);
    });
  });
}
