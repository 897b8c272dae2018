/** Three stand-in servers behind one URL. */
import type { Socket } from "node:net";
import { describe, expect, it } from "vitest";
import { runInProcess } from "../../../../../support/inProcess.ts";
import { serveApi } from "../../../../../support/standInApi.ts";

const SERVERS = [1, 2, 3];
const addressOf = (server: number): string => `127.0.9.${server}:8300`;
const idOf = (server: number): string => `00000000-0000-4000-8000-00000000000${server}`;

type Routes = Readonly<Record<string, unknown>>;

/** What server `own` answers. Without a leader, it lists the others as failed. */
function agent(own: number, leader?: number): Routes {
  return {
    "/v1/status/leader": leader === undefined ? "" : addressOf(leader),
    "/v1/status/peers": SERVERS.map(addressOf),
    "/v1/agent/self": { Config: { NodeName: `srv-${own}`, Datacenter: "dc1" } },
    "/v1/agent/members": SERVERS.map((at) => ({
      Name: `srv-${at}`,
      Addr: `127.0.9.${at}`,
      Port: 8301,
      Status: leader !== undefined || at === own ? 1 : 4,
      Tags: {
        role: "consul",
        dc: "dc1",
        port: "8300",
        id: idOf(at),
        raft_vsn: "3",
        vsn: "2",
        build: "1.21.4:",
        wan_join_port: "8302",
        expect: "3",
      },
    })),
    "/v1/catalog/datacenters": ["dc1"],
    "/v1/catalog/node/none?consistent": null,
    "/v1/operator/raft/configuration": {
      Servers: SERVERS.map((at) => ({
        ID: idOf(at),
        Node: `srv-${at}`,
        Address: addressOf(at),
        Voter: true,
        Leader: at === leader,
      })),
    },
  };
}

/** The first agent gets the first requests for each route, or the first connections. */
function balancer(per: string, ...agents: Routes[]): Promise<string> {
  const turns = new Map<string, number>();
  const sockets: Socket[] = [];

  return serveApi(({ url = "", socket }, response) => {
    const route = url.replace(/\?stale$/, "");
    if (!sockets.includes(socket)) sockets.push(socket);
    turns.set(route, (turns.get(route) ?? -1) + 1);

    const turn = per === "request" ? (turns.get(route) ?? 0) : sockets.indexOf(socket);
    const answer = agents[turn < 5 ? 0 : turn % agents.length]?.[route];
    if (url.includes("wan=1")) response.end("null");
    else response.writeHead(answer === undefined ? 403 : 200).end(JSON.stringify(answer));
  });
}

describe.each(["request", "connection"])("a balancer that chooses for each %s", (per) => {
  it("gets no recovery and no outage from a follower that is cut off", async () => {
    const url = () => balancer(per, agent(1), agent(2, 2), agent(3, 2));

    const recovery = await runInProcess("peers-json", await url());
    expect([recovery.status, recovery.stdout]).toEqual([1, ""]);
    expect(recovery.stderr).toMatch(/srv-2 leads.*own URL/s);

    const { stdout } = await runInProcess("check-pool", await url());
    expect(stdout).toMatch(/several agents.*Leader +srv-2/s);
    expect(stdout).not.toMatch(/no leader|peers-json|remove-peer|Start /);
  });

  it("gets no all-clear if the first answers are of a healthy server", async () => {
    const { status, stdout } = await runInProcess("check-pool", await balancer(per, agent(2, 2), agent(1)));
    expect([status, stdout]).toEqual([2, expect.stringContaining("own URL")]);
  });

  it("gets no recovery that leaves out servers that run", async () => {
    const { status, stderr } = await runInProcess("peers-json", await balancer(per, agent(1), agent(2)));
    expect([status, stderr]).toEqual([1, expect.stringContaining("own URL")]);
  });

  it("is as good as one agent while all name one leader", async () => {
    const { status, stdout } = await runInProcess(
      "check-pool",
      await balancer(per, agent(1, 2), agent(2, 2)),
    );
    expect(status, stdout).toBe(0);
  });
});

it("one agent that learns of a leader between two requests is no balancer", async () => {
  const { stderr } = await runInProcess("peers-json", await balancer("request", agent(1), agent(1, 2)));
  expect(stderr).toContain("srv-2 leads");
  expect(stderr).not.toContain("own URL");
});

it("a survivor gets its recovery, unless Raft's configuration marks a leader", async () => {
  const route = "/v1/operator/raft/configuration";
  const marked = { ...agent(1), [route]: agent(1, 2)[route] };

  expect(await runInProcess("peers-json", await balancer("request", agent(1)))).toMatchObject({ status: 0 });
  expect(await runInProcess("peers-json", await balancer("request", marked))).toMatchObject({ status: 1 });
});
