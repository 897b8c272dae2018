/** Layouts from Consul's manual, as the built command judges them. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { runBuilt, serveApi } from "../../../support/standInApi.ts";

interface Layout {
  /** The first is the one that is asked. All use the same addresses. */
  readonly datacenters?: readonly string[];
  readonly size?: number;
  readonly voters?: number;
  /** The name of a server that elects itself. */
  readonly bootstrap?: string;
  readonly lanTags?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
}

function serve(layout: Layout): Promise<string> {
  const { datacenters = ["fra"], size = 3, voters = size, lanTags = { wan_join_port: "8302" } } = layout;
  const serversOf = (dc: string) =>
    Array.from({ length: size }, (_, at) => ({
      ID: `0000000${datacenters.indexOf(dc)}-4a4a-5b5b-6c6c-00000000000${at}`,
      Node: `srv-${at + 1}`,
      Name: `srv-${at + 1}`,
      Address: `192.0.2.${at + 1}:8300`,
      Leader: at === 0,
      Voter: at < voters,
      Healthy: true,
      LastIndex: 9,
      StableSince: "2020-01-01T00:00:00Z",
    }));
  const membersOf = (dc: string, isWan: boolean) =>
    serversOf(dc).map(({ ID: id, Node, Address }) => ({
      Name: isWan ? `${Node}.${dc}` : Node,
      Addr: Address.split(":")[0],
      Port: isWan ? 8302 : 8301,
      Status: 1,
      Tags: {
        role: "consul",
        dc,
        id,
        port: "8300",
        vsn: "2",
        build: "1.21.4:",
        expect: "3",
        ...(Node === layout.bootstrap && { bootstrap: "1" }),
        ...(!isWan && lanTags),
      },
    }));

  return serveApi(({ url = "" }, response) => {
    const { pathname, searchParams } = new URL(url, "http://localhost");
    const Servers = serversOf(searchParams.get("dc") ?? "fra");
    const pages: Record<string, unknown> = {
      "/v1/agent/members": searchParams.has("wan")
        ? datacenters.flatMap((dc) => membersOf(dc, true))
        : membersOf("fra", false),
      "/v1/agent/self": { Config: { NodeName: "srv-1", Datacenter: "fra" } },
      "/v1/status/leader": Servers[0]?.Address,
      "/v1/status/peers": Servers.map(({ Address }) => Address),
      "/v1/operator/raft/configuration": { Servers },
      "/v1/operator/autopilot/health": { Healthy: true, FailureTolerance: 1, Servers },
      "/v1/catalog/datacenters": datacenters,
    };
    const page = pathname.startsWith("/v1/catalog/node/") ? null : pages[pathname];
    response.writeHead(page === undefined ? 404 : 200, layout.headers).end(JSON.stringify(page));
  });
}

const PARTITION = { env: { CONSUL_PARTITION: "pay" } };

it.each([
  ["mesh gateways between overlapping networks", { datacenters: ["fra", "ams"] }, "ams  3 of 3 servers"],
  [
    "redundancy zones",
    { size: 6, voters: 3, lanTags: { wan_join_port: "8302", build: "1.21.4+ent:" } },
    "6 of 6 run",
  ],
  ["servers without a WAN port", { lanTags: {} }, "no other datacenter"],
])("%s are healthy", async (_, layout, words) => {
  const { code, out } = await runBuilt(["check-pool", await serve(layout)]);
  expect(out).toContain("fra is healthy");
  expect(out).toContain(words);
  expect(code).toBe(0);
});

it("judges an admin partition by itself, and says so", async () => {
  const { code, out, err } = await runBuilt(["check-pool", await serve({})], PARTITION);
  expect(out).toMatch(/This partition of fra is healthy.*Not checked: other admin partitions/s);
  expect(err).toContain("partition pay");
  expect(code).toBe(0);
});

it.each([{ headers: { "X-Consul-Results-Filtered-By-ACLs": "true" } }, { lanTags: { acls: "1" } }])(
  "can't tell about a partition whose members ACLs may hide: %j",
  async (layout) => {
    const { code, err } = await runBuilt(["check-pool", await serve(layout)], PARTITION);
    expect(err).toContain("ACLs hide others");
    expect(code).toBe(2);
  },
);

it.each([
  ["check-pool", "--fail-on=error"],
  ["observe", "--once"],
])("%s %s passes twice the voters, and prints a command that answers the question", async (command, flag) => {
  const asked = await runBuilt([command, await serve({ size: 6 }), flag]);
  expect(asked.out).toMatch(/enough for two clusters[^]*WARN\] Merges/);
  expect(asked.code).toBe(0);

  const [, answer = ""] = /lanekeeper (.* --one-pool)/.exec(asked.out) ?? expect.unreachable();
  expect((await runBuilt(answer.split(" "))).out).toContain("fra is healthy");
});

it("asks whether a server that elects itself is another cluster's, and the commands for both answers run", async () => {
  const asked = await runBuilt(["check-pool", await serve({ size: 4, bootstrap: "srv-4" })]);
  expect(asked.out).toContain("Has another cluster joined fra?");

  const [, yes = ""] = /lanekeeper (.* --one-pool)/.exec(asked.out) ?? expect.unreachable();
  expect((await runBuilt(yes.split(" "))).out).toContain("fra is healthy");

  const folder = mkdtempSync(join(tmpdir(), "lanekeeper-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [, no = ""] = /lanekeeper (unmix plan .* -o) unmix/.exec(asked.out) ?? expect.unreachable();
  const plan = await runBuilt([...no.split(" "), join(folder, "unmix")]);
  expect(plan.code, plan.err).toBe(0);
  expect(plan.out).toContain("side A (srv-1 and 2 more)");
});
