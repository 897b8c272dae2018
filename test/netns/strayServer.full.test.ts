/** One server joins a secured cluster by mistake. From `check-pool` to "Done", nothing is run on it but the stop. */
import { randomBytes } from "node:crypto";
import { readdirSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";
import { PatientOperator, startMerged } from "./patientOperator.ts";
import { AGED, PATIENCE, untilAllVote } from "./shortCure.ts";

const obstacle = labObstacle(["consul", "nomad"], ["curl", "iptables"]);

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))(
  "a stray server",
  { timeout: 900_000 },
  () => {
    it.each([
      ["consul", "caEach"],
      ["consul", "oneCa"],
      ["nomad", "oneCa"],
    ] as const)("of %s with %s is removed, and a new key keeps it out", async (product, tls) => {
      const clusters = await startMerged("lkst", {
        ...AGED,
        product,
        tls,
        servers: { a: 3, b: 1 },
        isStray: true,
      });
      const { lab, env } = clusters.driven;
      if (tls === "oneCa") await untilAllVote(clusters);

      const operator = new PatientOperator(clusters);
      operator.user.marks.b = "";
      await operator.followCheck();

      expect(new Set(operator.shownSteps()).size).toBe(3);
      expect(operator.typed.at(-1)?.stdout.includes("It got the data")).toBe(tls === "oneCa");
      expect((await clusters.peers("a", "a1")).map(({ host }) => host).sort()).toEqual(clusters.servers("a"));
      const folder = readdirSync(path.join(lab.folder, "b1", product === "nomad" ? "data/server" : "data"));
      expect(folder.filter((name) => /^(?:raft|lanekeeper)/.test(name))).toEqual(["raft"]);

      const keyring = `${/Rotate it with `(.*?)`/.exec(operator.transcript())?.[1]} ${product === "consul" ? "-" : ""}`;
      const key = randomBytes(32).toString("base64");
      const rotation = `${keyring}install ${key}; ${keyring}use ${key}; ${keyring}remove ${clusters.gossipKey}`;
      expect(await lab.exec("a1", "sh", ["-ec", rotation], env("a1"))).toMatchObject({ code: 0 });
      await clusters.systemctl("b1", "start");
      await expect
        .poll(() => lab.log("b1"), PATIENCE)
        .toContain("Failed to re-join any previously known node");
      expect(await clusters.alive("a", "a1")).not.toContain("b1");

      await lab.stop("writer-a");
      const { acknowledged, failed } = clusters.writes("a");
      console.log(`${acknowledged.length} writes were acknowledged, ${failed} failed`);
      expect(acknowledged.length).toBeGreaterThan(10);
      await expect
        .poll(() => clusters.keys("a", "a1"), PATIENCE)
        .toEqual(expect.arrayContaining(acknowledged));
    });
  },
);
