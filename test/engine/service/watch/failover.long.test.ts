import { readdirSync, statSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { printed, User } from "../../../promises/user.ts";
import { LOOPBACK } from "../../../support/agents/loopback.ts";
import { StandInCluster } from "../../../support/standInCluster.ts";

it("a watch whose server goes reads another, and gives the token to no stranger at a peer's address", async () => {
  const user = new User();
  onTestFinished(() => user.leave());
  const [fra, ams] = [new StandInCluster("fra", `${LOOPBACK}.1`), new StandInCluster("ams", `${LOOPBACK}.2`)];
  fra.meshId = "aaaaaaaa-2222-3333-4444-555555555555.consul";
  ams.meshId = "bbbbbbbb-2222-3333-4444-555555555555.consul";

  const url = await fra.serve("fra-3");
  const port = Number(new URL(url).port);
  await ams.serve("ams-1", fra.agent("fra-1").ip, port);
  const spare = await fra.serve("fra-2", undefined, port);

  const variables = { CONSUL_HTTP_ADDR: url, CONSUL_HTTP_TOKEN: fra.token };
  const watcher = user.start("exec lanekeeper observe --state-dir state", variables);
  await printed(watcher, /Merges/);
  fra.kill("fra-3");

  expect(await printed(watcher, /so Lanekeeper reads (\S+)/)).toBe(spare);
  expect(ams.paths).not.toEqual([]);
  expect([...ams.tokens]).toEqual([]);

  // It goes on writing what it must remember, although its agent is no longer the one at its address.
  const clusters = `${user.folder}/state/clusters`;
  const stories = `${clusters}/${readdirSync(clusters).join()}/stories.json`;
  const movedAtMs = Date.now();
  await expect.poll(() => statSync(stories).mtimeMs, { timeout: 60_000 }).toBeGreaterThan(movedAtMs + 2_000);

  // A check stays at its address, but names a server to try.
  const check = await user.run("lanekeeper check-pool --state-dir state", variables);
  expect([check.code, check.err]).toEqual([2, expect.stringContaining(`replace that address with ${spare}`)]);
  const next = await user.run("lanekeeper check-pool", { ...variables, CONSUL_HTTP_ADDR: spare });
  expect(next.out, next.err).toContain("fra-3");
  expect([...ams.tokens]).toEqual([]);
});
