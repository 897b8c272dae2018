/** Attaching as a member: agents list us, the catalog does not, and we leave without failing. Or joining is refused. */
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { runObserve } from "../../engine/cli/commands/observe/observe.ts";
import { attachMember, planMember, type MemberPlan } from "../../engine/io/network/attach.ts";
import type { MemberPool } from "../../engine/io/network/gossip/memberPool.ts";
import { memberRow } from "../../engine/view/pool/poolView.ts";
import type { AttachRequest } from "../../engine/view/requests/poolProtocol.ts";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { worded } from "../support/worded.ts";
import { runAheadOfOtherWork } from "./watching.ts";

const agents: RunningAgent[] = [];
const pools: MemberPool[] = [];
runAheadOfOtherWork();

afterAll(async () => {
  await Promise.all(pools.map((pool) => pool.detach()));
  await Promise.all(agents.map((agent) => agent.stop()));
});

describe("in a Consul datacenter", () => {
  const isSkipped = skip("interop", findAgent("consul") !== undefined, "consul is not here");
  let server: RunningAgent;
  let client: RunningAgent;

  beforeAll(async () => {
    if (isSkipped) return;
    server = await startAgent("consul", {
      name: "srv",
      ip: `${LOOPBACK}.20.1`,
      datacenter: "dc1",
      server: true,
    });
    agents.push(server);
    client = await startAgent("consul", {
      name: "cli",
      ip: `${LOOPBACK}.20.2`,
      datacenter: "dc1",
      join: `${LOOPBACK}.20.1`,
    });
    agents.push(client);
    await eventually("server and client", async () => (await server.members()).length === 2);
  });

  it.skipIf(isSkipped)(
    "an observer is listed by the agents, but not in the catalog or in the view",
    async () => {
      const pool = await joined(`${LOOPBACK}.20.1`, 8301, "obs");
      const shown = await eventually("both agents, alive", () => {
        const rows = rowsOf(pool);
        return Promise.resolve(
          rows.length === 2 && rows.every(({ state }) => state === "alive") ? rows : undefined,
        );
      });
      expect(shown.map(({ name, datacenter }) => [name, datacenter])).toEqual([
        ["cli", "dc1"],
        ["srv", "dc1"],
      ]);
      for (const agent of [server, client]) {
        await eventually(`${agent.name} to list the observer`, async () =>
          (await agent.members()).some(({ name, status }) => name === "obs" && status === "alive"),
        );
      }
      await eventually("the leader to skip it", () =>
        Promise.resolve(server.log().includes("skipping reconcile of node")),
      );
      expect(await catalog(server)).not.toContain("obs");
      expect(await pool.probe({ kind: "ping", member: "srv" })).toMatchObject({ kind: "reached" });
      await pool.askServers();
      await eventually("its leader", () => Promise.resolve(pool.snapshot().servers?.[0]?.leader === "srv"));
      await pool.detach();
      await eventually("the pool to see it leave", async () =>
        (await server.members()).some(({ name, status }) => name === "obs" && status === "left"),
      );
      expect(await catalog(server)).not.toContain("obs");
      expect(server.log()).not.toMatch(/obs.*(failed|Suspect)/);
    },
  );

  it.skipIf(isSkipped).each([
    ["the WAN pool", 8302, "wan", {}, /admits only servers/],
    ["the WAN pool, called a LAN", 8302, "lan", {}, /is a member of a WAN pool/],
    ["a pool marked production", 8301, "lan", { environment: "production" }, /marked as production/],
  ] as const)("nobody joins %s", async (_, port, plane, more, reason) => {
    const request = { ...requestOf(`${LOOPBACK}.20.1`, port), plane, ...more };
    const plan = await planMember(request, { name: "obs2", ip: `${LOOPBACK}.20.9` });
    expect(worded(plan)).toMatchObject({
      ok: false,
      error: { kind: "refused", message: expect.stringMatching(reason) },
    });
  });

  it.skipIf(isSkipped)("nobody joins under a name that is taken", async () => {
    const plan = await planMember(requestOf(`${LOOPBACK}.20.1`, 8301), {
      name: "cli",
      ip: `${LOOPBACK}.20.9`,
    });
    expect(worded(plan)).toMatchObject({
      ok: false,
      error: { message: expect.stringMatching(/knows a member cli/) },
    });
  });
});

describe("when another pool comes in", () => {
  const isSkipped = skip("interop", findAgent("serf") !== undefined, "serf is not installed");

  it.skipIf(isSkipped)("it passes nothing on, leaves, and says why", async () => {
    const here = await startAgent("serf", { name: "here", ip: `${LOOPBACK}.21.1` });
    const there = await startAgent("serf", { name: "there", ip: `${LOOPBACK}.22.1` });
    agents.push(here, there);
    const pool = await joined(`${LOOPBACK}.21.1`, 7946, "obs", [`${LOOPBACK}.21.0/24`]);
    await eventually("the agent to list us", async () => (await here.members()).length === 2);
    await here.command("join", `${LOOPBACK}.22.1:7946`);
    await eventually("us to have left", async () =>
      (await here.members()).some(({ name, status }) => name === "obs" && status === "left"),
    );
    const { problems, info } = pool.snapshot();
    expect(info.attach).toBe("shadow");
    expect(worded(problems.map(({ message }) => message))).toEqual([
      expect.stringContaining(`'there' lives at ${LOOPBACK}.22.1, outside of this pool's addresses`),
    ]);
    expect(
      pool.member.node.swim
        .rows()
        .map(({ name }) => name)
        .sort(),
    ).toEqual(["here", "obs"]);
    await eventually("the guest to see the newcomer", () =>
      Promise.resolve(rowsOf(pool).some(({ name }) => name === "there")),
    );
  });
});

it.skipIf(skip("interop", findAgent("serf") !== undefined, "serf is not installed"))(
  "two observers stay in one pool, each outside the other's ranges",
  async () => {
    const agent = await startAgent("serf", { name: "only", ip: `${LOOPBACK}.24.1` });
    agents.push(agent);
    const both = [
      await joined(agent.ip, 7946, "one", [`${agent.ip}/32`]),
      await joined(agent.ip, 7946, "two", [`${agent.ip}/32`]),
    ];

    for (const pool of both) {
      await eventually("both in its view", () => Promise.resolve(pool.snapshot().observers?.length === 2));
      expect(rowsOf(pool).map(({ name }) => name)).toEqual(["only"]);
      expect(pool.snapshot()).toMatchObject({ info: { attach: "member" }, problems: [] });
    }
    expect((await agent.members()).map(({ status }) => status)).toEqual(["alive", "alive", "alive"]);
  },
);

describe("from the command line", () => {
  const isSkipped = skip("interop", findAgent("serf") !== undefined, "serf is not installed");
  const options = { plane: "lan", cidr: [], once: true, format: "json", attach: "member" } as const;

  it.skipIf(isSkipped)(
    "nobody joins without a word of consent; with it the pool is shown, and left",
    async () => {
      const agent = await startAgent("serf", { name: "only", ip: `${LOOPBACK}.23.1` });
      agents.push(agent);
      const place = `${LOOPBACK}.23.1:7946`;
      const printed = vi.spyOn(process.stdout, "write").mockReturnValue(true);
      const said = vi.spyOn(process.stderr, "write").mockReturnValue(true);
      const never = new Promise<void>(() => undefined);
      expect(await runObserve([place], options, never)).toBe(2);
      expect(said.mock.calls.join()).toMatch(/list .* as failed.*run the same command with --yes-join/s);
      expect(await agent.members()).toHaveLength(1);
      const consented = { ...options, yesJoin: "watcher", bind: `${LOOPBACK}.23.9:7946` };
      expect(await runObserve([place], consented, never)).toBe(0);
      const shown = JSON.parse(printed.mock.calls.map(([text]) => text).join("")) as {
        members: { name: string }[];
      };
      expect(said.mock.calls.join()).not.toContain("force-leave");
      vi.restoreAllMocks();
      expect(shown.members.map(({ name }) => name)).toEqual(["only"]);
      const listed = (await agent.members()).map(({ name, status }) => `${name} ${status}`);
      expect(listed.sort()).toEqual(["only alive", "watcher left"]);
    },
  );
});

async function joined(
  host: string,
  port: number,
  name: string,
  cidrs: readonly string[] = [],
): Promise<MemberPool> {
  const request = { ...requestOf(host, port), confirmedCidrs: cidrs };
  const plan = await planMember(request, { name, ip: host.replace(/\d+$/, "9") });
  if (!plan.ok) throw new Error(textOf(plan.error.message));
  const pool = await attachMember(request, plan.value satisfies MemberPlan);
  if (!pool.ok) throw new Error(textOf(pool.error.message));
  pools.push(pool.value);
  return pool.value;
}

function requestOf(host: string, port: number): AttachRequest {
  return {
    poolId: "p",
    poolName: "test pool",
    kind: "serf",
    plane: "lan",
    environment: "development",
    seed: { host, port },
    label: "",
    keys: [],
    confirmedCidrs: [],
    intervalMs: 5_000,
  };
}

function rowsOf(pool: MemberPool): ReturnType<typeof memberRow>[] {
  const view = pool.snapshot();
  return Array.from({ length: view.count }, (_, id) => memberRow(view, id)).sort((a, b) =>
    a.name < b.name ? -1 : 1,
  );
}

async function catalog(agent: RunningAgent): Promise<string[]> {
  const answer = await fetch(`http://${agent.ip}:8500/v1/catalog/nodes`);
  return ((await answer.json()) as { Node: string }[]).map(({ Node }) => Node);
}
