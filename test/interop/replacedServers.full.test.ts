/** A name still leads to its cluster when the only server left is one that came after `connect`. */
import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { killed, User } from "../promises/user.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { serversAt, startCluster, stopAll } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { Security } from "../support/agents/secured.ts";
import { startAgent } from "../support/agents/start.ts";

const isSkipped = skip("interop", findAgent("consul") !== undefined, "consul is not here");

it.skipIf(isSkipped)("a check and peers-json find the survivor that a watcher remembers", async () => {
  const user = new User();
  const security = new Security({ product: "consul", folder: user.folder });
  const saved = await startCluster(security, serversAt(`${LOOPBACK}.1`, 3));
  const agents = [...saved];
  onTestFinished(() => stopAll(agents).then(() => user.leave()));
  const { CONSUL_HTTP_TOKEN: token = "", ...variables } = security.variables(`${LOOPBACK}.1.1`);
  writeFileSync(security.file("token"), token);
  writeFileSync(security.file("key"), security.gossipKey);
  const secrets = `--token-file ${security.file("token")} --key-file ${security.file("key")}`;
  const connected = await user.run(`lanekeeper connect prod ${secrets} --yes`, variables);
  expect(connected.code, connected.err).toBe(0);

  const watcher = user.start("exec lanekeeper observe prod", variables);
  const place = { name: "new", ip: `${LOOPBACK}.1.4`, join: `${LOOPBACK}.1.2` };
  const added = await startAgent("consul", { ...place, server: true, bootstrapExpect: 3, security });
  agents.push(added);
  await eventually("its vote", async () =>
    /new .* true/.test(await added.command("operator", "raft", "list-peers")),
  );
  await saved[0]?.command("leave");
  await sleep(30_000);
  await killed(watcher);
  await stopAll(saved);
  await eventually(
    "the outage",
    async () => (await added.members()).filter(({ status }) => status === "alive").length === 1,
  );

  const check = await user.run("lanekeeper check-pool prod", variables);
  const recovery = await user.run("lanekeeper peers-json prod", variables);
  expect([check.code, check.out]).toEqual([1, expect.stringContaining("has lost its quorum")]);
  expect([recovery.code, recovery.out]).toEqual([0, expect.stringContaining(`"${LOOPBACK}.1.4:8300"`)]);
});
