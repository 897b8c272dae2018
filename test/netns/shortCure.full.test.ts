/** The short cure of Consul, where a changed step would cost data. */
import { afterAll, describe, expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";
import { AGED_BY_DEFAULT, MergedClusters } from "./mergedClusters.ts";
import { Operator } from "./operator.ts";
import { AGED, CureUser, describeShortCure, expectCured, untilAllVote, YOUNG } from "./shortCure.ts";

describeShortCure({
  ...AGED,
  title: "clusters that aged with Consul's own thresholds, and whose logs are spliced",
  prefix: "lkc2",
  isClean: false,
  keys: { a: AGED_BY_DEFAULT + 2_000, b: AGED_BY_DEFAULT },
});

// Its log is the longer one, so its servers may keep their data for a while, and never vote.
describeShortCure({
  ...AGED,
  title: "production lost against staging",
  prefix: "lkc3",
  wins: "b",
  isClean: undefined,
  afterMerge: () => Promise.resolve(),
});

describeShortCure({
  ...YOUNG,
  title: "young clusters without ACLs",
  prefix: "lkc4",
  afterMerge: untilAllVote,
});
describeShortCure({ ...YOUNG, title: "young clusters with ACLs", prefix: "lkc5", hasAcls: true });

describeShortCure({
  ...AGED,
  title: "a young side that wins against an aged one",
  prefix: "lkce",
  aged: ["b"],
  isClean: false,
});

const obstacle = labObstacle(["consul"], ["curl", "iptables"]);

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))(
  "a side whose last snapshot is gone",
  () => {
    const clusters = new MergedClusters("lkcd", AGED);
    afterAll(() => clusters.remove());

    it("isn't stopped until a backup is shown to hold its data", async () => {
      await clusters.startApart();
      await clusters.merge();
      await clusters.settle();
      await clusters.takeSnapshots("b", "a");
      const user = new CureUser(clusters);
      const operator = new Operator(clusters.driven, "rt", (step) => user.read(step));
      await expect(operator.follow(clusters.observeCommand, 6)).rejects.toThrow(/all of it may be lost/);
      expect((await operator.type("lanekeeper unmix next unmix --done 2")).code).toBe(2);
      expect(operator.transcript()).not.toContain("systemctl");

      const save = async (backup: string): Promise<string> => {
        const line = `sh cure.sh save "$MARK_A" "$MARK_B" ${backup}`;
        const { stdout } = await clusters.lab.exec("b2", "sh", ["-c", line], clusters.driven.env("b2"));
        return `lanekeeper unmix next unmix --from ${clusters.lab.write("rt", "b2.txt", stdout)}`;
      };
      expect((await operator.type(await save("nightly-a.snap"))).stdout).toContain("all of it may be lost");
      await operator.follow(await save("nightly-b.snap"), 20);
      expect(user.text).toContain("nightly-b.snap");
      await expectCured(clusters, user, operator.lastOutput);
    }, 900_000);
  },
);
