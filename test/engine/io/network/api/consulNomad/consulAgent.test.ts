/** From a stand-in for a Consul server's API to the report: restarts, late followers, and large clusters. */
import { expect, it, onTestFinished, vi } from "vitest";
import { textOf } from "../../../../../../engine/base/message.ts";
import { Secret } from "../../../../../../engine/base/secret.ts";
import { ApiPool } from "../../../../../../engine/io/network/api/apiPool.ts";
import { ConsulAgent } from "../../../../../../engine/io/network/api/consulNomad/consulAgent.ts";
import { ConsulHttp } from "../../../../../../engine/io/network/api/consulNomad/consulHttp.ts";
import { OtherServers } from "../../../../../../engine/io/network/api/consulNomad/otherServers.ts";
import { ServerPermit } from "../../../../../../engine/io/network/api/consulNomad/serverPermit.ts";
import { makeReport } from "../../../../../../engine/judge/makeReport.ts";
import { Observer } from "../../../../../../engine/observe/client/observer.ts";
import { NO_BACKGROUND, type Condition } from "../../../../../../engine/view/report/background.ts";
import { serveApi } from "../../../../../support/standInApi.ts";
import { Playback } from "../../../../incidents/playback.ts";
import { wholeOf } from "../../../../view/judged.ts";

const [ALIVE, LEAVING, LEFT, FAILED] = [1, 2, 3, 4];
const INFO = {
  id: "p",
  name: "p",
  kind: "consul",
  plane: "lan",
  attach: "api",
  environment: "unknown",
  encrypted: undefined,
} as const;

const WELL = { lan: ALIVE, wan: ALIVE, isPeer: true, Voter: true, Healthy: true, tags: {} };
const GONE = { lan: LEFT, wan: LEFT, isPeer: false };
type Change = Partial<typeof WELL>;

class StandIn {
  size = 3;
  clients = 0;
  /** How the last server differs from a healthy one, then the one before it. */
  changes: Change[] = [];
  others: string[] = [];
  /** One of `others`. Its server has failed, and requests to it hang. */
  dead = "";
  /** The datacenters that only Raft still has. */
  recorded: string[] = [];
  primary = "fra";
  settings = {};
  peerings: { Name: string; State: string; Remote?: object }[] = [];
  token: Secret | undefined;
  /** The datacenters whose service mesh isn't that of fra. */
  strangers: string[] = [];
  /** The status and text for requests that contain the key. */
  errors: Record<string, [number, string]> = {};
  catalog: { Node: string; ID: string; Address?: string }[] = [];
  /** The nodes that the catalog has as failed. */
  critical: string[] = [];
  clientStatus = ALIVE;
  self = "srv-1";
  /** It gives no WAN list, as a client doesn't. */
  isClient = false;
  /** The servers whose WAN coordinates the answering server hasn't got yet. */
  unlocated: string[] = [];
  readonly requests: string[] = [];

  page({ pathname, searchParams }: URL): unknown {
    const servers = Array.from({ length: this.size }, (_, at) => ({
      ...WELL,
      ...this.changes[this.size - 1 - at],
      ID: `00000000-4a4a-5b5b-6c6c-00000000000${at}`,
      Node: `srv-${at + 1}`,
      Addr: `127.9.0.${at + 1}`,
      Address: `127.9.0.${at + 1}:8300`,
      Leader: at === 0,
      LastIndex: 9,
      StableSince: "2020-01-01T00:00:00Z",
    }));
    const Servers = servers.filter(({ isPeer }) => isPeer);

    const isWan = searchParams.has("wan");
    const own = servers.map(({ ID: id, Node, Addr, lan, wan, tags }) => ({
      Name: isWan ? `${Node}.fra` : Node,
      Addr,
      Port: isWan ? 8302 : 8301,
      Status: isWan ? wan : lan,
      Tags: { role: "consul", dc: "fra", id, port: "8300", vsn: "2", build: "1.21.4:", expect: "3", ...tags },
    }));
    const clients = Array.from({ length: this.clients }, (_, at) => ({
      ...own[0],
      Name: `app-${at}`,
      Port: 9_000 + at,
      Status: this.clientStatus,
      Tags: { role: "node", dc: "fra" },
    }));
    const abroad = this.others.map((dc) => ({
      ...own[0],
      Name: `srv.${dc}`,
      Status: dc === this.dead ? FAILED : ALIVE,
      Tags: { role: "consul", dc },
    }));

    const pages: Record<string, unknown> = {
      "/v1/agent/members": [...own, ...(isWan ? abroad : clients)],
      "/v1/coordinate/datacenters": [
        {
          Datacenter: "fra",
          Coordinates: servers
            .filter(({ Node, wan }) => wan !== LEFT && !this.unlocated.includes(Node))
            .map(({ Node }) => ({ Node })),
        },
      ],
      "/v1/agent/self": {
        Config: { NodeName: this.self, Datacenter: "fra", PrimaryDatacenter: this.primary, Server: true },
        DebugConfig: this.settings,
      },
      "/v1/connect/ca/roots": {
        TrustDomain: (this.strangers.includes(searchParams.get("dc") ?? "") ? "b" : "a").repeat(36),
      },
      "/v1/catalog/nodes": this.catalog,
      "/v1/health/state/critical": this.critical.map((Node) => ({ Node, CheckID: "serfHealth" })),
      "/v1/peerings": this.peerings,
      ...Object.fromEntries(this.peerings.map((each) => [`/v1/peering/${each.Name}`, each])),
      "/v1/status/leader": Servers[0]?.Address,
      "/v1/status/peers": Servers.map(({ Address }) => Address),
      "/v1/operator/raft/configuration": { Servers },
      "/v1/operator/autopilot/health": { Servers },
      "/v1/catalog/datacenters": ["fra", ...this.others],
      "/v1/internal/federation-states": ["fra", ...this.recorded].map((Datacenter) => ({ Datacenter })),
    };
    return isWan && this.isClient ? null : (pages[pathname] ?? []);
  }
}

async function watch(layout: Partial<StandIn> = {}, plane: "lan" | "wan" = "lan", otherClients?: "named") {
  const api = Object.assign(new StandIn(), layout);
  const base = await serveApi(({ url = "" }, response) => {
    api.requests.push(url);
    const route = new URL(url, "http://localhost");
    const error = Object.entries(api.errors).find(([part]) => url.includes(part))?.[1];
    if (error !== undefined) response.writeHead(error[0]).end(error[1]);
    else if (route.searchParams.get("dc") !== api.dead) response.end(JSON.stringify(api.page(route)));
  });
  const http = new ConsulHttp(new URL(base), api.token, {});
  const others = new OtherServers(
    http,
    new ServerPermit({ seed: { host: http.host, port: 0 }, confirmedCidrs: [] }),
  );
  const agent = new ConsulAgent(http, plane, plane === "lan" ? others : "listOnly", otherClients);
  onTestFinished(() => agent.end());

  const observer = new Observer({ ...INFO, plane });
  let nowMs = 0;
  const read = async () => {
    nowMs += 5_000;
    const reading = await agent.read(nowMs);
    if (!reading.ok) throw new Error(textOf(reading.error.message));
    observer.handleReading(nowMs, reading.value);
    return reading.value;
  };

  const report = (...accepted: Condition[]) =>
    makeReport({
      cluster: wholeOf(observer.viewBuilder.snapshot(nowMs)),
      background: { ...NO_BACKGROUND, accepted },
    });

  /** The problems after the servers have been like this for so long. */
  const after = async (seconds: number, ...changes: Change[]): Promise<string> => {
    api.changes = changes;
    for (let passed = 0; passed < seconds; passed += 5) await read();
    const { problems } = report();
    return problems.map(({ status, sentence }) => `${status}: ${textOf(sentence)}`).join("\n");
  };
  return { api, agent, read, report, after };
}

it.each([
  [3, { lan: LEAVING }, "is leaving"],
  [3, { isPeer: false }, "runs, but has no vote yet"],
  [3, { Voter: false }, "runs, but has no vote yet"],
  [5, { Voter: false }, "runs, but has no vote yet"],
  [3, { Healthy: false }, "hasn't caught up with the leader"],
])("warns of one of %i servers with %j", async (size, change, words) => {
  const { after } = await watch({ size });
  expect(await after(5, change)).toBe(`warning: Server srv-${size} of fra ${words}.`);
  expect(await after(5)).toBe("");
});

it.each([
  ["a single server", 1, { tags: { expect: "1" } }],
  ["a standby", 4, { Voter: false }],
  ["a read replica", 5, { Voter: false, tags: { read_replica: "1" } }],
  ["a server that was replaced", 4, GONE],
])("doesn't wait for %s", async (_, size, change) => {
  const { after } = await watch({ size });
  expect(await after(5, change)).toBe("");
});

const OLD_NODE = { Node: "SRV-3", ID: "99999999-4a4a-5b5b-6c6c-000000000002" };
const REFUSED = "error: The catalog has srv-3 under another node ID, so it can't register its services.";

it("names a member that the catalog has under another ID, until that node is deregistered", async () => {
  const { api, read, after, report } = await watch({ catalog: [OLD_NODE] });
  expect((await read()).isUndecided).toBe(true);
  expect(report().problems).toEqual([]);
  expect(await after(5)).toBe(REFUSED);

  api.errors = { "/v1/catalog/nodes": [500, "rpc error"] };
  expect(await after(60)).toBe(REFUSED);

  api.errors = {};
  api.catalog = [];
  expect(await after(60)).toBe("");
});

it("reads the catalog once a minute, and lets the leader confirm a difference", async () => {
  const { api, after } = await watch();
  await after(5);
  api.catalog = [OLD_NODE];
  expect(await after(115)).toBe("");
  expect(await after(5)).toBe(REFUSED);
  expect(api.requests.flatMap((url) => /catalog\/nodes\?(\w+)/.exec(url)?.[1] ?? [])).toEqual([
    "stale",
    "stale",
    "consistent",
  ]);
});

it.each([
  ["has no ID", { ...OLD_NODE, ID: "" }],
  ["has its ID in capitals", { ...OLD_NODE, ID: "00000000-4A4A-5B5B-6C6C-000000000002" }],
  ["is missing", { ...OLD_NODE, Node: "database" }],
])("has nothing against a member whose node in the catalog %s", async (_, node) => {
  const { after } = await watch({ catalog: [node] });
  expect(await after(130)).toBe("");
});

it("doesn't blame the catalog for a member that has stopped since", async () => {
  const { after } = await watch({ catalog: [OLD_NODE] });
  expect(await after(10)).toBe(REFUSED);
  expect(await after(5, { lan: FAILED })).not.toContain("catalog");
});

const MOVED_NODE = { Node: "app-0", ID: OLD_NODE.ID, Address: "127.9.0.77" };
const MOVED = { clients: 1, clientStatus: FAILED, critical: ["app-0"], catalog: [MOVED_NODE] };
const ASKED = { ...MOVED, self: "app-0", clientStatus: ALIVE };

it.each([
  ["has registered from 127.9.0.77, but gossip has it as failed at 127.9.0.1", MOVED],
  ["runs at 127.9.0.1, but the servers have it as failed", ASKED],
])("warns of a client that %s, until it is back", async (words, layout) => {
  const { api, after } = await watch(layout);
  expect(await after(5)).not.toContain(words);
  expect(await after(5)).toBe(`warning: app-0 ${words}. So its services count as down.`);

  Object.assign(api, { clientStatus: ALIVE, critical: [] });
  expect(await after(5)).not.toContain("count as down");
  api.critical = ["app-0"];
  expect(await after(5)).not.toContain("count as down");
});

it.each<[string, Partial<StandIn>]>([
  ["has only died", { catalog: [{ ...MOVED_NODE, Address: "127.9.0.1" }] }],
  ["is back, as the leader knows before the asked agent", { critical: [] }],
  ["is back, as the asked agent knows before the leader", { clientStatus: ALIVE }],
  ["has a node that was registered by hand", { catalog: [{ ...MOVED_NODE, ID: "" }] }],
  ["has a host name in the catalog", { catalog: [{ ...MOVED_NODE, Address: "app-0.example" }] }],
])("doesn't call a client out of gossip that %s", async (_, layout) => {
  const { after } = await watch({ ...MOVED, ...layout });
  expect(await after(130)).not.toContain("count as down");
});

it.each(["lan", "wan"] as const)("gives a server that leaves the %s pool five minutes", async (plane) => {
  const { after } = await watch({}, plane);
  await after(10);
  expect(await after(300, GONE)).toMatch(/^warning: Server srv-3.* may be restarting/);
  expect(await after(5, GONE)).toMatch(/^error: Server srv-3.* is down/);
});

it.each([
  ["failed first", "lan", { lan: FAILED }, 5],
  ["failed and was removed between two readings", "lan", { ...GONE, wan: LEAVING }, 5],
  ["was removed long before the WAN pool missed it", "wan", { ...GONE, wan: LEAVING }, 25],
] as const)("gives no extra time to a server that %s", async (_, plane, change, seconds) => {
  const { after } = await watch({}, plane);
  await after(10);
  await after(seconds, change);
  expect(await after(25, GONE)).toMatch(/^error: Server srv-3.* is down/);
});

it.each([
  ["has left", GONE, [], /^warning: Server srv-3.* may be restarting/m],
  ["has crashed", { ...GONE, wan: LEAVING }, [], /^error: Server srv-3.* is down/],
  ["may have done either", { ...GONE, wan: LEAVING }, ["srv-2", "srv-3"], /^error: Server srv-3.* is down/],
])("tells through a client that a server %s", async (_, change, unlocated, said) => {
  const { after } = await watch({ isClient: true, unlocated });
  await after(10);
  expect(await after(30, change)).toMatch(said);
});

it("gives no extra time once a second server has left", async () => {
  const { after } = await watch();
  await after(10);
  await after(30, GONE);
  expect(await after(5, GONE, GONE)).toMatch(/^error: .*srv-2.* and srv-3/);
});

it("counts a follower's delay on its own clock, and anew after each good reading", async () => {
  const { after, read } = await watch();
  expect(await after(15, { Healthy: false })).toMatch(/^warning/);
  expect((await read()).isUndecided).toBe(true);

  await after(5);
  expect(await after(20, { Healthy: false })).toMatch(/^warning/);
  expect(await after(5, { Healthy: false })).toMatch(/^error: .*doesn't follow the leader.*$/);
  expect((await read()).isUndecided).toBe(false);
});

it("gives no all-clear while Raft has a datacenter on record that the server has forgotten", async () => {
  const { api, after, report } = await watch({ recorded: ["ams", "$(x)"] }, "lan", "named");
  expect(await after(5)).toMatch(/^unchecked: Raft has ams on record[^\n]*$/);
  expect(report({ kind: "name", name: "ams" }).problems).toEqual([]);

  api.recorded = [];
  expect(await after(30)).toBe("");
  expect(api.requests.filter((url) => url.includes("federation-states"))).toHaveLength(2);
});

it("gives a secondary no all-clear while it knows no server of its primary", async () => {
  const { api, after } = await watch({ primary: "ams" });
  expect(await after(5)).toContain(
    "The primary datacenter of fra is ams, but its servers know no server there.",
  );

  api.others = ["ams"];
  expect(await after(5)).not.toContain("primary");
});

it("asks each of thirty datacenters", async () => {
  const { read } = await watch({ others: Array.from({ length: 30 }, (_, at) => `dc${at}`) });
  const { otherReports = [] } = await read();
  expect(otherReports.filter(({ proof }) => proof?.outcome === "reached")).toHaveLength(30);
});

it("decides in one round about a datacenter whose servers have all failed", async () => {
  const { read } = await watch({ others: ["ams", "old"], dead: "old" });
  expect(await read()).toMatchObject({
    isUndecided: false,
    otherReports: [{ proof: { outcome: "reached" } }, { forwardedTo: "old", proof: { outcome: "broken" } }],
  });
});

it("proves the leader of a large pool in every round, and reads the list early when Raft changes", async () => {
  const { api, agent } = await watch({ clients: 1_100 });
  const count = (end: string): number => api.requests.filter((url) => url.endsWith(end)).length;
  const pool = new ApiPool(agent, { info: INFO, intervalMs: 1_000 });
  onTestFinished(() => pool.detach());
  await pool.start();

  api.changes = [GONE];
  await vi.waitUntil(() => count("?consistent") >= 3, 60_000);
  const order = api.requests.flatMap((url) => /members$|consistent$/.exec(url) ?? []);
  expect(order.slice(0, 5)).toEqual(["members", "consistent", "consistent", "members", "consistent"]);
});

const PEERING_FAILS = "error: The peering of fra with oslo is failing.";

it.each([
  [{ State: "ACTIVE" }, ""],
  [{ State: "PENDING" }, ""],
  [{ State: "TERMINATED" }, ""],
  [{ State: "ESTABLISHING" }, "warning: The peering of fra with oslo isn't connected yet."],
  [{ State: "FAILING" }, PEERING_FAILS],
  [{ State: "PENDING", Remote: { Datacenter: "dc1" } }, PEERING_FAILS],
])("judges a peering with %j", async (peering, problems) => {
  const { after } = await watch({ peerings: [{ Name: "oslo", ...peering }] });
  expect(await after(5)).toBe(problems);
});

it("sets aside only the failing peering that is accepted", async () => {
  const peerings = ["oslo", "riga"].map((Name) => ({ Name, State: "FAILING" }));
  const { after, report } = await watch({ peerings });
  await after(5);

  const { problems } = report({ kind: "name", name: "oslo" });
  expect(problems.map(({ toAccept }) => toAccept)).toEqual([[{ kind: "name", name: "riga" }]]);
});

it("ends a peering's incident only when it is read as connected", async () => {
  const { api, after, report } = await watch();
  const playback = new Playback();
  const eventsWith = async (State: string, errors: StandIn["errors"] = {}): Promise<string[]> => {
    Object.assign(api, { peerings: [{ Name: "oslo", State }], errors });
    await after(15);
    return playback
      .see(report(), 100)
      .flatMap(({ kind, incident }) => (incident.topic === "blind" ? [] : kind));
  };

  expect(await eventsWith("FAILING")).toEqual(["opened"]);
  expect(await eventsWith("FAILING", { peerings: [404, ""] })).toEqual(["unread"]);
  expect(textOf(report().headline)).toBe("Can't tell whether fra is healthy");
  expect(await eventsWith("ESTABLISHING")).toEqual([]);
  expect(await eventsWith("ACTIVE")).toEqual(["ended"]);
});

it("rarely lists a pending peering, which the leader logs, and still sees another fail", async () => {
  const oslo = { Name: "oslo", State: "ACTIVE" };
  const { api, after } = await watch({ peerings: [oslo, { Name: "riga", State: "PENDING" }] });
  await after(60);
  oslo.State = "FAILING";
  expect(await after(10)).toBe(PEERING_FAILS);
  expect(api.requests.filter((url) => /peerings|riga/.test(url))).toHaveLength(1);
});

it.each<[number, Partial<StandIn>]>([
  [0, { settings: { DisableCoordinates: true, ConnectEnabled: false, PeeringEnabled: false } }],
  [
    1,
    {
      errors: {
        coordinate: [401, "Coordinate support disabled"],
        connect: [500, "Connect must be enabled in order to use this endpoint"],
        peering: [500, "peering must be enabled to use this endpoint"],
      },
    },
  ],
])("asks %i times for what is turned off, with %j", async (times, layout) => {
  const { api, after } = await watch(layout);
  expect(await after(320)).toBe("");
  expect(api.requests.filter((url) => /coordinate|connect|peering/.test(url))).toHaveLength(3 * times);
});

it("blames a certificate, also after Consul has stopped naming it", async () => {
  const { api, after, report } = await watch({ others: ["riga"] });
  const noConnection = "rpc error getting client: failed to get conn:";
  const failWith = (text: string): Promise<string> => {
    api.errors = { "dc=riga": [500, text] };
    return after(30);
  };

  expect(await failWith(`${noConnection} dial tcp: connection refused`)).toContain("is blocked");
  const problem = await failWith(`${noConnection} x509: certificate has expired`);
  expect(problem).toMatch(/^error: .* a certificate is rejected, .*x509: certificate has expired/);
  expect(await failWith("Remote DC has no server currently reachable")).toBe(problem);
  expect(textOf(report().step[0]?.text ?? "")).toContain("each certificate's CA");
});

it("opens an incident if requests to another datacenter keep failing with unknown words", async () => {
  const { after, report } = await watch({ others: ["riga"], errors: { "dc=riga": [500, "a new error"] } });
  await after(10);
  expect(new Playback().see(report(), 60).map(({ kind }) => kind)).toEqual(["opened"]);
});

it.each([
  ["wan", [], true],
  ["wan", ["oslo"], false],
  ["lan", ["oslo"], true],
] as const)(
  "sends the keyring's request for the %s pool, with the strangers %j: %s",
  async (plane, strangers, isSent) => {
    const token = new Secret(Buffer.from("token"));
    const { api, agent, read } = await watch(
      { token, others: ["ams", "oslo"], strangers: [...strangers] },
      plane,
    );
    await read();
    const answer = await agent.keyring(10_000);

    expect(api.requests.some((url) => url.includes("keyring"))).toBe(isSent);
    expect(answer.kind === "unknown" && textOf(answer.reason).includes("on to oslo.")).toBe(!isSent);
  },
);

it("wants a new list at once after the agent has failed to describe itself", async () => {
  const { api, agent } = await watch({ errors: { "agent/self": [502, "Bad Gateway"] } });
  await agent.read(0);
  expect(await agent.readRaft(5_000)).toBeUndefined();

  api.errors = {};
  await agent.read(5_000);
  expect(await agent.readRaft(10_000)).toHaveLength(1);
});
