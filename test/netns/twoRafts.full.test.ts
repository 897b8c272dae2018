/** Clusters of one name whose pools have merged, while each kept its Raft: from `check-pool` to the end, as printed. */
import { describe, expect, it } from "vitest";
import { AGED_BY_DEFAULT } from "./mergedClusters.ts";
import { PatientOperator, startMerged } from "./patientOperator.ts";
import { AGED, expectApart } from "./shortCure.ts";
import { CA_EACH, expectNoLoss, expectWanPools, isSkipped, TIMEOUT_MS } from "./twoRafts.ts";

describe.skipIf(isSkipped)("two secured clusters", { timeout: TIMEOUT_MS }, () => {
  it.each(["consul", "nomad"] as const)(
    "of %s with a CA each are separated without a stop or a lost write",
    async (product) => {
      const keys = product === "consul" ? { a: AGED_BY_DEFAULT, b: AGED_BY_DEFAULT } : AGED.keys;
      const clusters = await startMerged(`lk2${product[0]}`, { ...CA_EACH, product, keys });
      const operator = new PatientOperator(clusters);
      await operator.followCheck();

      expect(operator.shownSteps()[0]).toBe("Copy Raft, now");
      expect(operator.transcript()).not.toContain("systemctl");
      expect(operator.typed.at(-1)?.stdout).toMatch(/two pools are separate.*same gossip key/s);
      expect(operator.transcript()).not.toMatch(/not trusted|WENT BACK|CACERT=/);
      await expectApart(clusters, []);
      await expectNoLoss(clusters);
      if (product === "consul") await expectWanPools(clusters, clusters.servers("a"), clusters.servers("b"));
    },
  );
});
