import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { LastGoodFile } from "../../../../engine/service/state/lastGoodFile.ts";

const PROD = "prod: { addresses: [http://127.0.0.1:8500] }\n";
const SHOP = "shop: { addresses: [http://127.0.0.2:8500] }\n";

/** Each reading is that of a new process. */
function service(names: readonly string[] = []) {
  const stateDir = mkdtempSync(path.join(tmpdir(), "lanekeeper-entries-"));
  onTestFinished(() => rmSync(stateDir, { recursive: true }));
  const clustersFile = path.join(stateDir, "clusters.yaml");

  return async (text: string | undefined) => {
    if (text === undefined) rmSync(clustersFile);
    else writeFileSync(clustersFile, text);
    const file = new LastGoodFile(names, { stateDir, clustersFile });
    const read = await file.read(clustersFile);
    const good = read.ok
      ? [...read.value.entries].flatMap(([name, entry]) => (entry.ok ? name : []))
      : undefined;
    return { good, absent: [...file.absent.keys()], fault: file.fault };
  };
}

it.each([
  ["broken", "prod: { addresses: [", /line 1/],
  ["empty", "", /has no clusters/],
  ["all commented out", `# ${PROD}`, /has no clusters/],
  ["deleted", undefined, /cannot read/],
  ["wrong in one entry", `${PROD.replace("addresses", "adresses")}${SHOP}`, /in prod/],
])("a file that is %s changes nothing", async (_, text, fault) => {
  const read = service();
  await read(PROD + SHOP);
  expect(await read(text)).toEqual({
    good: ["prod", "shop"],
    absent: [],
    fault: expect.stringMatching(fault) as string,
  });
});

it("an entry is absent only beside others, and only until it is back", async () => {
  const read = service();
  await read(PROD + SHOP);
  expect(await read(SHOP)).toEqual({ good: ["shop"], absent: ["prod"], fault: undefined });
  expect(await read(SHOP)).toMatchObject({ absent: ["prod"] });
  expect(await read(PROD + SHOP)).toMatchObject({ absent: [] });
});

it("a name that the command was given is never removed", async () => {
  const read = service(["prod"]);
  await read(PROD + SHOP);
  expect(await read(SHOP)).toEqual({
    good: ["prod"],
    absent: [],
    fault: expect.stringMatching(/no entry prod/) as string,
  });
});

it("a broken file is refused if there has never been a good one", async () => {
  expect(await service()("prod: [")).toMatchObject({ good: undefined });
});
