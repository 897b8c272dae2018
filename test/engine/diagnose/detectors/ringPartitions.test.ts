/** Kafka's partitions by URL, in the captured pages of real rings. `ringSides.test.ts` reads the same by gossip. */
import { expect, it } from "vitest";
import { MIMIR, serveRing } from "../../../support/capturedRing.ts";
import { runInProcess } from "../../../support/inProcess.ts";

type Pages = Readonly<Record<string, string>>;

const PARTITIONS = "/ingester/partition-ring";
const DISTRIBUTOR = MIMIR.slice(0, 1);
const OUTAGE = "[FAIL] Queries fail: partition 1 has no running owner. It belongs to mimir-ingester-a-1.";

async function check(scene: string, ips = DISTRIBUTOR, change?: (pages: Pages) => Pages) {
  const { status, stdout } = await runInProcess("check-pool", ...(await serveRing(scene, ips, change)));
  return { status, stdout };
}

function replaced(path: string, part: RegExp, other: string): (pages: Pages) => Pages {
  return (pages) => ({ ...pages, [path]: pages[path]?.replace(part, other) ?? "" });
}

const saying = (status: number, words: string) => ({
  status,
  stdout: expect.stringContaining(words) as string,
});

it.each(["kafka-stopped", "kafka-killed"])(
  "%s is an outage that names the partition and its owner",
  async (scene) => {
    const result = await check(scene);
    expect(result).toEqual(saying(1, OUTAGE));
    expect(result.stdout).not.toContain("forget=");
  },
);

it("doesn't believe a page that has a fresh heartbeat of a member that gossip has given up", async () => {
  expect(
    await check("kafka-killed", DISTRIBUTOR, replaced("/ingester/ring", /"now":"\d+/, '"now":"2000')),
  ).toEqual(saying(1, OUTAGE));
});

it("is well with one running owner of two", async () => {
  expect(await check("kafka-spare")).toEqual(saying(0, "[ OK ] Rings"));
});

it.each([
  ["pending", 1, 0, "[ OK ] Rings"],
  ["inactive", 3, 2, "The inactive partition 1 has no running owner"],
])("a partition without an owner that is %s", async (_, state, status, words) => {
  const change = replaced(PARTITIONS, /(?<="id":1,"corrupted":false,"state":)2/, String(state));
  expect(await check("kafka-stopped", DISTRIBUTOR, change)).toEqual(saying(status, words));
});

it("says that writes fail if every partition is inactive", async () => {
  const change = replaced(PARTITIONS, /"state":2/g, '"state":3');
  expect(await check("kafka-spare", DISTRIBUTOR, change)).toEqual(saying(1, "every partition is inactive"));
});

it("gives no all-clear without the page of the partitions", async () => {
  const change = replaced(PARTITIONS, /.+/s, "<html>Sign in</html>");
  expect(await check("kafka-stopped", DISTRIBUTOR, change)).toEqual(
    saying(2, "didn't show Kafka's partitions"),
  );
});

it("calls an owner that answers cut off, and forgets nothing", async () => {
  const result = await check("kafka-cut-off", MIMIR.slice(0, 3));
  expect(result).toEqual(saying(1, "mimir-ingester-a-1 runs, but is cut off"));
  expect(result.stdout).not.toContain("forget=");
});

it("reads Tempo's pages, whose owners leave their partition when they stop", async () => {
  const asTempo = (pages: Pages): Pages => ({
    "/memberlist": (pages["/memberlist"] ?? "")
      .replaceAll("ingester-partitions", "livestore-partitions")
      .replaceAll("collectors/ring", "collectors/live-store"),
    "/live-store/ring": pages["/ingester/ring"] ?? "",
    "/partition-ring": pages[PARTITIONS]?.replace('["mimir-ingester-a-1"]', "null") ?? "",
  });
  expect(await check("kafka-stopped", DISTRIBUTOR, asTempo)).toEqual(
    saying(1, "Queries fail: partition 1 has no running owner"),
  );
});
