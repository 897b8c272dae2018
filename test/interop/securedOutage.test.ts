/** Three secured Consul servers lose their quorum, while a laptop with a token that only reads is watching. */
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { interrupted, printed, User, type Ended } from "../promises/user.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { serversAt, startCluster } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { Security } from "../support/agents/secured.ts";
import type { RunningAgent } from "../support/agents/start.ts";

const lacksConsul = skip("interop", findAgent("consul") !== undefined, "consul is not here");

describe.skipIf(lacksConsul)("a secured cluster", () => {
  const user = new User();
  const security = new Security({ product: "consul", folder: path.join(user.folder, "consul") });
  const servers: RunningAgent[] = [];
  const ipOf = (server: number): string => `${LOOPBACK}.1.${server}`;
  const ranges = `--cidr ${LOOPBACK}.1.0/24`;
  const gossip = `${ipOf(3)}:8301 --key-file key.txt ${ranges}`;

  const run = (words: string, token?: string): Promise<Ended> =>
    user.run(`lanekeeper ${words}`, security.variables(ipOf(3), token));

  beforeAll(async () => {
    writeFileSync(path.join(user.folder, "key.txt"), security.gossipKey);
    servers.push(...(await startCluster(security, serversAt(`${LOOPBACK}.1`, 3))));
    await eventually("Autopilot to know all servers", async () => {
      const { body } = await security.ask({ ip: ipOf(3) }, "/v1/operator/autopilot/health");
      return body.includes('"FailureTolerance":1');
    });
  });

  afterAll(async () => {
    await user.leave();
    await Promise.all(servers.map((server) => server.stop()));
  });

  it("is one cluster by its URL and a gossip address, also without a token", async () => {
    for (const token of [security.readingToken, ""]) {
      const { code, out, err } = await run(
        `observe ${security.url(ipOf(1))} ${gossip} --once --alarm-on trouble`,
        token,
      );
      expect(code, err + out).toBe(0);
      expect(out.match(/Leader +srv-\d/g)).toHaveLength(1);
    }
  });

  it("is well in the metrics of both", async () => {
    const watch = user.start(
      `exec lanekeeper observe ${security.url(ipOf(1))} ${gossip} --metrics ${ipOf(9)}:9464`,
      security.variables(ipOf(1)),
    );
    const [url] = await Promise.all([printed(watch, /metrics at (\S+)/), printed(watch, /srv-3/)]);
    await eventually("two verdicts of well", async () => {
      const metrics = await (await fetch(url)).text();
      return metrics.match(/^lanekeeper_verdict.*"well".* 1$/gm)?.length === 2;
    });
    await interrupted(watch);
  });

  it("gives its leader to a check by gossip, through the API in the variables", async () => {
    expect((await run(`check-pool ${gossip}`)).out).toMatch(/Leader +srv-\d/);
  });

  it("gets no all-clear by gossip if the API of one of its servers can't be read", async () => {
    const variables = { ...security.variables(ipOf(3)), CONSUL_TLS_SERVER_NAME: "another.name" };
    const { code, out, err } = await user.run(`lanekeeper check-pool ${gossip}`, variables);
    expect([code, out + err]).toEqual([2, expect.stringContaining("another name")]);
  });

  it("is one cluster by two gossip addresses", async () => {
    expect(await run(`observe ${ipOf(2)}:8301 ${gossip} --once`)).toMatchObject({
      code: 0,
      err: expect.stringContaining("taken for one cluster"),
    });
  });

  it("lets check-join ask both sides with the client certificate", async () => {
    writeFileSync(path.join(user.folder, "to.token"), security.readingToken);
    const { code, out, err } = await run(
      `check-join ${security.url(ipOf(3))} ${security.url(ipOf(2))} --to-token-file to.token`,
    );
    expect(code, err + out).toBe(0);
  });

  it("shows its outage to a watch whose server has died", async () => {
    const variables = security.variables(ipOf(1));
    const watch = user.start("exec lanekeeper observe", variables);
    await printed(watch, /Leader +srv-\d|leads dc1/);

    for (const server of servers.slice(0, 2)) server.signal("SIGKILL");
    expect(await printed(watch, /healthFound.*/)).toMatch(/knows a leader|has lost its quorum/);
  });

  it("has no leader, even to a token that it doesn't know", async () => {
    for (const words of ["check-pool", `check-pool ${gossip}`]) {
      const { code, out, err } = await run(words, randomUUID());
      expect(code, err + out).toBe(1);
      expect(out).toMatch(/knows a leader|no leader/);
    }
  });

  it("gets its peers.json from gossip and the status routes together", async () => {
    const { code, out, err } = await run(`peers-json ${gossip}`, randomUUID());
    expect(code, err).toBe(0);
    expect(out.match(/"address": "[^"]+"/g)).toEqual([`"address": "${ipOf(3)}:8300"`]);
  });
});
