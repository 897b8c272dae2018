/** Kafka's partitions, read through the pods of Mimir. */
import { expect, it } from "vitest";
import { outcomeOf } from "../../../../engine/view/report/verdicts.ts";
import { memberlistPage, pod, ringPage } from "../../../support/pods.ts";
import { reportOn } from "../../view/judged.ts";
import { watch } from "./watchedRing.ts";

const ALL = [0, 1, 2].map((n) => `mimir-ingester-${n} 10.1.0.1${n}`);
const PARTITIONS = JSON.stringify({
  partitions: [0, 1, 2].map((id) => ({ id, state: 2, owner_ids: [`mimir-ingester-${id}`] })),
});

/** The ring has all three as active. */
function read(members: readonly string[], { isLastReady = true, partitions = PARTITIONS } = {}) {
  const pods = [0, 1, 2].map((n) =>
    pod("mimir", `prod/mimir-ingester-${n}`, `10.1.0.1${n}`, { isReady: n < 2 || isLastReady }),
  );
  const store = '"Store":{"collectors/ring":{},"collectors/ingester-partitions":{}}';
  const pages = {
    "/memberlist": memberlistPage(members).replace('"Store":{}', store),
    "/ingester/ring": ringPage(ALL),
    "/ingester/partition-ring": partitions,
  };
  return watch(members, { pods, pages }, "prod/mimir").round();
}

it("names the pod of a partition's dead owner", async () => {
  const { found, text } = await read(ALL.slice(0, 2), { isLastReady: false });
  expect(found).toEqual(["ownerlessPartition"]);
  expect(text).toMatch(/partition 2 has no running owner[^]*describe pod mimir-ingester-2/);
});

it("counts an active owner whose pod isn't ready yet", async () => {
  expect((await read(ALL, { isLastReady: false })).found).toEqual([]);
});

it("is well only if the partitions were read", async () => {
  expect(outcomeOf(reportOn((await read(ALL)).view))).toBe("well");
  expect(outcomeOf(reportOn((await read(ALL, { partitions: "" })).view))).not.toBe("well");
});
