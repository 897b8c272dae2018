/** The fixtures are from a Consul 1.21.4 server that was restarted after the other two were killed. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { runBuilt } from "../../../support/standInApi.ts";

const FOLDER = "test/fixtures/restartedSurvivor";

it.each([
  ['""', 0, '"id": "a895c581-3f61-083f-011d-11e2983fbd0b"'],
  ['"10.62.1.1:8300"', 1, "nothing to recover"],
  ["", 1, "/v1/status/leader?stale"],
])("takes the pasted status routes, with the leader %j", async (leader, exitCode, words) => {
  const input = readFileSync(`${FOLDER}/status.txt`, "utf8").replace('""', leader);
  const { code, out, err } = await runBuilt(["peers-json", `${FOLDER}/servers.txt`, "-"], { input });
  expect([code, out + err]).toEqual([exitCode, expect.stringContaining(words)]);
});

it("refuses if another file names a leader, even without its peers", async () => {
  const input = '$ curl -s 10.62.1.1:8500/v1/status/leader\n"10.62.1.1:8300"\n';
  const { code, err } = await runBuilt(["peers-json", `${FOLDER}/servers.txt`, `${FOLDER}/status.txt`, "-"], {
    input,
  });
  expect([code, err]).toEqual([1, expect.stringContaining("names 10.62.1.1:8300 as the leader")]);
});
