/**
 * A Consul cluster as production has it: ACLs deny by default, the API speaks TLS with those who have a certificate, and
 * gossip is on its way to encryption. Commands run as users type them, with the variables that `consul` reads.
 */
import { writeFileSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { startCluster } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { makeConsulToken, Security } from "../support/agents/secured.ts";
import { User } from "../promises/user.ts";
import type { RunningAgent } from "../support/agents/start.ts";

const consul = findAgent("consul");
const [HERE, THERE] = [`${LOOPBACK}.1.1`, `${LOOPBACK}.2.1`];
const SIDES = `--a ${LOOPBACK}.1.0/24 --b ${LOOPBACK}.2.0/24`;

describe.skipIf(skip("interop", consul !== undefined, "consul is not here"))("a closed cluster", () => {
  const user = new User();
  const agents: RunningAgent[] = [];
  const run = (line: string, more: Readonly<Record<string, string>> = {}): ReturnType<User["run"]> =>
    user.run(`PATH="${path.dirname(consul ?? "")}:$PATH"; ${line}`, { ...variables, ...more });
  const file = (name: string): string => path.join(user.folder, name);
  const security = new Security({ product: "consul", folder: user.folder });
  const variables = { ...security.variables(HERE, ""), LANEKEEPER_SETTLE: "0" };

  beforeAll(async () => {
    writeFileSync(file("key.txt"), security.gossipKey);
    const extra = { encrypt_verify_incoming: false };
    const servers = [
      { name: "a-1", ip: HERE, extra },
      { name: "x-1", ip: THERE, extra: { ...extra, encrypt_verify_outgoing: false } },
    ];
    agents.push(...(await startCluster(security, servers)));
    await eventually(
      "x-1 to lead",
      async () => (await security.ask({ ip: THERE }, "/v1/acl/tokens")).status === 200,
    );
    // Each has elected itself, so neither takes the other into its Raft.
    await eventually("the join", async () => {
      return (await run(`consul join ${THERE}`, { CONSUL_HTTP_TOKEN: security.managementToken })).code === 0;
    });
    await eventually("both to be in one pool", async () => (await agents[0]?.members())?.length === 2);
    const rights = {
      whole: 'node_prefix "" { policy = "read" } agent_prefix "" { policy = "read" } operator = "write"',
      part: 'node_prefix "a-" { policy = "read" } agent_prefix "" { policy = "read" } operator = "write"',
    };
    for (const [name, rules] of Object.entries(rights))
      writeFileSync(file(`${name}.token`), await makeConsulToken(security, { ip: HERE }, rules));
  });
  afterAll(async () => {
    await Promise.all(agents.map((agent) => agent.stop()));
    await user.leave();
  });

  it("is shown whole with the variables of consul, and said to be seen in part where ACLs hide somebody", async () => {
    const seen = async (token: string): Promise<unknown> => {
      const command = "lanekeeper observe --http --once --format json";
      const { out } = await run(command, { CONSUL_HTTP_TOKEN_FILE: file(token) });
      const { pool, members } = JSON.parse(out) as {
        pool: { isWhole: boolean };
        members: { name: string }[];
      };
      return [pool.isWhole, ...members.map(({ name }) => name)];
    };
    expect(await seen("whole.token")).toEqual([true, "a-1", "x-1"]);
    expect(await seen("part.token")).toEqual([false, "a-1"]);
  });

  it("is read by gossip with its key, whether a member encrypts its answer already or not", async () => {
    const [encrypted, open] = await Promise.all(
      [HERE, THERE].map((ip) => run(`lanekeeper observe ${ip}:8301 --key-file key.txt --once`)),
    );
    for (const { out } of [encrypted, open].flatMap((each) => each ?? [])) expect(out).toMatch(/a-1[^]*x-1/);
    expect(encrypted?.err).toBe("");
    expect(open?.err).toContain("Only a part of the pool encrypts");
  });

  it("gives rules and a runbook by its API, and refuses a certificate that another authority signed", async () => {
    const token = { CONSUL_HTTP_TOKEN_FILE: file("whole.token") };
    const rules = await run(`lanekeeper firewall ${SIDES} --http --raft-is-apart`, token);
    expect([rules.code, rules.out], rules.err).toEqual([0, expect.stringContaining(THERE)]);
    const plan = await run(`lanekeeper unmix plan ${SIDES} --http --kind pools -o by-api`, token);
    expect(plan.code, plan.err).toBe(0);
    const next = await run("lanekeeper unmix next by-api", token);
    expect([next.code, next.out], next.err).toEqual([0, expect.stringContaining("one member list")]);
    const foreign = "-subj /CN=foreign -keyout foreign.key -out foreign.pem";
    await run(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 ${foreign}`);
    const refused = await run("lanekeeper observe --http --once", {
      ...token,
      CONSUL_CLIENT_CERT: file("foreign.pem"),
      CONSUL_CLIENT_KEY: file("foreign.key"),
    });
    expect([refused.code, refused.err]).toEqual([
      1,
      expect.stringContaining("requires a client certificate"),
    ]);
  });

  it("is continued by the command that a runbook prints", async () => {
    const plan = `lanekeeper unmix plan ${SIDES} --from ${HERE}:8301 --key-file key.txt --kind pools -o taken-apart`;
    const { out, err } = await run(plan);
    const printed = /^ +(lanekeeper unmix next .+)/m.exec(out)?.[1] ?? "";
    expect(printed, err).toContain("--done 1");

    // Both sides have the same ACLs, which only the user can know.
    writeFileSync(file("token.txt"), security.managementToken);
    const next = await run(`${printed} --token-file-b token.txt`, {
      CONSUL_HTTP_TOKEN: security.managementToken,
    });
    expect(next).toMatchObject({ code: 0, err: expect.not.stringContaining("encrypted") });
    expect(next.out).toContain("member lists, ");
  });

  it("lets go of somebody who failed only with a token that may see and force out everybody", async () => {
    agents[1]?.signal("SIGKILL");
    await eventually("x-1 to fail", async () =>
      (await agents[0]?.members().catch(() => []))?.some(
        ({ name, status }) => name === "x-1" && status === "failed",
      ),
    );
    const token = (name: string): Record<string, string> => ({
      CONSUL_HTTP_TOKEN_FILE: file(`${name}.token`),
    });
    const written = await run(`lanekeeper force-leave ${SIDES} --http -o scripts`, token("whole"));
    expect(written.code, written.err).toBe(0);
    const blind = await run("sh scripts/force-leave-a.sh", token("part"));
    expect([blind.code, blind.err]).toEqual([1, expect.stringContaining('node_prefix ""')]);
    const seeing = await run("sh scripts/force-leave-a.sh", token("whole"));
    expect([seeing.code, seeing.err]).toEqual([0, expect.stringContaining("force-left: x-1")]);
  });
});
