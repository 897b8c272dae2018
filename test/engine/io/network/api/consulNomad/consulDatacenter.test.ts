import { expect, it } from "vitest";
import { fail, ok } from "../../../../../../engine/base/result.ts";
import { ConsulDatacenter } from "../../../../../../engine/io/network/api/consulNomad/consulDatacenter.ts";
import { FailedRequests } from "../../../../../../engine/io/network/api/consulNomad/failedRequests.ts";
import type { ServerHealth } from "../../../../../../engine/protocol/products/agentJson.ts";

const REFUSED = fail({ kind: "forbidden", message: "Permission denied", advice: "" } as const);
const TIMEOUT = fail({ kind: "timeout", message: "No answer", advice: "" } as const);

const SERVER: ServerHealth = {
  peer: { id: "1", node: "ams-1", address: "10.2.0.1:8300", voter: true, leader: true },
  index: 9,
  lastContact: "0s",
  isHealthy: true,
  isGone: false,
};

/** Another datacenter, behind an agent whose own mesh is `ours`. */
class Ams {
  /** Whether each request that could have had the token did. */
  readonly tokens: boolean[] = [];
  mesh: string | typeof TIMEOUT = "ours";
  accepts: "token" | "anybody" | "nobody" = "token";
  /** What has a failing check that the token may not read. */
  hidden: "service" | "node" | undefined;
  servers = [SERVER];
  /** The servers that have a coordinate in the WAN pool. */
  inWan: string[] = [];
  readonly reader: ConsulDatacenter;
  private now = 0;

  constructor(homeMesh: string | null = "ours") {
    const isLetIn = (withToken: boolean): boolean => {
      this.tokens.push(withToken);
      return this.accepts === "anybody" || (this.accepts === "token" && withToken);
    };
    const http = {
      hasToken: true,
      statusIn: () => Promise.resolve(ok({ leader: SERVER.peer.address, peers: [SERVER.peer.address] })),
      askLeaderIn: () => Promise.resolve(ok(null)),
      clusterIdIn: () => Promise.resolve(typeof this.mesh === "string" ? ok([this.mesh]) : this.mesh),
      autopilotIn: (_: string, __: string, withToken: boolean) =>
        Promise.resolve(isLetIn(withToken) ? ok({ servers: this.servers, mayFail: 0, term: 2 }) : REFUSED),
      failedNodesIn: (_: string, withToken: boolean) =>
        Promise.resolve(
          ok({
            names: isLetIn(withToken) ? ["web-7"] : [],
            isWhole: withToken && !this.hidden,
            isFiltered: Boolean(this.hidden),
          }),
        ),
      wanCoordinates: () => Promise.resolve(ok(this.inWan)),
      showsAllNodesIn: () => Promise.resolve(isLetIn(true) ? ok(this.hidden !== "node") : REFUSED),
    };
    const home = { meshId: () => Promise.resolve(homeMesh ?? undefined), hasAcls: () => true };
    this.reader = new ConsulDatacenter(http, new FailedRequests(), "ams", home);
  }

  async read(afterMs = 100_000) {
    this.now += afterMs;
    await this.reader.probe.send(this.now);
    return this.reader.facts;
  }
}

it("reads the servers and failed clients of a datacenter that has our mesh", async () => {
  const facts = await new Ams().read();
  expect(facts).toMatchObject({
    servers: [{ node: "ams-1" }],
    failedClients: ["web-7"],
    areClientsRead: true,
  });
  expect(facts.unread).toBeUndefined();
});

it.each([
  ["has left the WAN pool too", ["ams-1.ams"], 5_000, ["ams-2"]],
  ["is still in the WAN pool", ["ams-1.ams", "ams-2.ams"], 5_000, []],
  ["had the time to be missed in the WAN pool", ["ams-1.ams"], 40_000, []],
  ["is of a cluster without coordinates", [], 5_000, []],
])(
  "tells whether a server that Autopilot drops has left gracefully: it %s",
  async (_, inWan, afterMs, left) => {
    const ams = new Ams();
    ams.servers = [SERVER, { ...SERVER, peer: { ...SERVER.peer, id: "2", node: "ams-2", leader: false } }];
    await ams.read();
    Object.assign(ams, { servers: [SERVER], inWan });
    expect((await ams.read(afterMs)).leftGracefully).toEqual(left);
  },
);

it("gives a stranger no token, even if a server of ours answers under its name later", async () => {
  const ams = new Ams();
  ams.mesh = "theirs";
  expect((await ams.read()).unread).toBe("stranger");
  ams.mesh = "ours";
  expect((await ams.read()).unread).toBe("stranger");
  expect(ams.tokens).toEqual([false, false]);
});

it("reads a datacenter with another mesh without the token, if it lets anybody read", async () => {
  const ams = Object.assign(new Ams(), { mesh: "theirs", accepts: "anybody", hidden: "service" });
  const facts = await ams.read();
  expect([facts.unread, facts.servers.length, facts.failedClients]).toEqual([undefined, 1, ["web-7"]]);
  expect(ams.tokens).not.toContain(true);
});

it.each([
  ["service", true],
  ["node", false],
] as const)(
  "knows whether all clients are read if ACLs hide a failing %s",
  async (hidden, areClientsRead) => {
    expect(await Object.assign(new Ams(), { hidden }).read()).toMatchObject({ areClientsRead });
  },
);

it("doesn't rely on an earlier proof", async () => {
  const ams = new Ams();
  await ams.read();
  ams.tokens.length = 0;
  ams.mesh = TIMEOUT;
  expect(await ams.read()).toMatchObject({
    unread: "failed",
    servers: [{ node: "ams-1" }],
    failedClients: [],
  });
  expect(ams.tokens).toEqual([]);
});

it("keeps the token at home without a mesh, and doesn't trust what ACLs may have filtered", async () => {
  const ams = new Ams(null);
  expect((await ams.read()).unread).toBe("unproved");
  ams.accepts = "anybody";
  expect(await ams.read()).toMatchObject({ failedClients: ["web-7"], areClientsRead: false });
  expect(ams.tokens).not.toContain(true);
});

it("still reaches the leader of a datacenter that refuses the token", async () => {
  const ams = new Ams();
  ams.accepts = "nobody";
  expect((await ams.read()).unread).toBe("refused");
  expect(ams.reader.probe.path.proof?.outcome).toBe("reached");
});
