/** Observing pools through one agent's API: we show what the agent lists, and say when it hides members. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { textOf } from "../../engine/base/message.ts";
import { attachPool } from "../../engine/io/network/attach.ts";
import { runObserve } from "../../engine/cli/commands/observe/observe.ts";
import type { PoolSource } from "../../engine/observe/client/poolSource.ts";
import { memberRow, type MemberRow, type Plane, type PoolProblem } from "../../engine/view/pool/poolView.ts";
import type { ApiAccess, AttachRequest, TlsIdentity } from "../../engine/view/requests/poolProtocol.ts";
import { eventually, findAgent, skip, untilLeader } from "../support/agents/agents.ts";
import { startCluster } from "../support/agents/cluster.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { makeConsulToken, Security } from "../support/agents/secured.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { worded } from "../support/worded.ts";
import { everySees } from "./watching.ts";

const agents: RunningAgent[] = [];
const pools: PoolSource[] = [];
const noConsul = skip("interop", findAgent("consul") !== undefined, "consul is not here");
const noSerf = skip("interop", findAgent("serf") !== undefined, "serf is not installed");

afterAll(async () => {
  await Promise.all(pools.map((pool) => pool.detach()));
  await Promise.all(agents.map((agent) => agent.stop()));
});

describe.skipIf(noConsul)("a Consul datacenter by HTTP", () => {
  let server: RunningAgent;
  let client: RunningAgent;

  beforeAll(async () => {
    server = await startAgent("consul", {
      name: "srv",
      ip: `${LOOPBACK}.2.1`,
      datacenter: "dc1",
      server: true,
    });
    agents.push(server);
    client = await startAgent("consul", {
      name: "cli",
      ip: `${LOOPBACK}.2.2`,
      datacenter: "dc1",
      join: `${LOOPBACK}.2.1`,
    });
    agents.push(client);
    await everySees([server, client], 2);
    await untilLeader(`http://${server.ip}:8500`);
  });

  it("shows the LAN pool as the agent lists it, whole, with Raft's peers", async () => {
    const pool = await attached(`http://${LOOPBACK}.2.1:8500`);
    expect(shown(pool).map(({ name, address, state }) => ({ name, address, status: state }))).toEqual(
      sorted(await server.members()).map(({ name, address, status }) => ({ name, address, status })),
    );
    const view = pool.snapshot();
    expect(view.problems).toEqual([]);
    expect(view.reporters).toMatchObject([{ address: `http://${LOOPBACK}.2.1:8500` }]);
    expect(memberRow(view, view.reporters[0]?.member ?? -1).name).toBe("srv");
    expect(view.raft?.[0]?.peers).toMatchObject([
      { node: "srv", address: `${LOOPBACK}.2.1:8300`, voter: true, leader: true },
    ]);
  });

  it("shows the WAN pool of a server, and says that a client is in none", async () => {
    const pool = await attached(`http://${LOOPBACK}.2.1:8500`, { plane: "wan" });
    expect(shown(pool).map(({ name, datacenter }) => ({ name, datacenter }))).toEqual([
      { name: "srv.dc1", datacenter: "dc1" },
    ]);
    expect(worded(await refusal(`http://${LOOPBACK}.2.2:8500`, { plane: "wan" }))).toMatchObject({
      kind: "notAgent",
      message: expect.stringContaining("is a client"),
    });
  });

  it("sees a killed client fail", async () => {
    const pool = await attached(`http://${LOOPBACK}.2.1:8500`);
    client.signal("SIGKILL");
    await eventually("the client to fail", () =>
      Promise.resolve(shown(pool).some(({ name, state }) => name === "cli" && state === "failed")),
    );
  });

  it.each([
    [`http://${LOOPBACK}.2.1:8301`, "Consul's gossip port"],
    [`http://${LOOPBACK}.2.1:8300`, "Consul's server RPC port"],
    [`https://${LOOPBACK}.2.1:8500`, "without TLS"],
    [`http://${LOOPBACK}.2.1:8499`, "Nothing listens"],
  ])("says what is wrong with %s", async (url, words) => {
    expect(worded((await refusal(url)).message)).toContain(words);
  });
});

describe.skipIf(noConsul)("a Consul datacenter that denies by default", () => {
  // Newer releases say in a header that they filter, so that nobody has to count.
  const ONE_OF_TWO = /lists (?:1 of the 2 members|one member and says that ACLs hide others)/;
  const security = new Security({ product: "consul", folder: tmpdir(), without: ["tls"] });
  const ip = `${LOOPBACK}.3.1`;
  const url = security.url(ip);
  const tokenFor = (rules: string): Promise<string> => makeConsulToken(security, { ip }, rules);
  let server: RunningAgent;

  beforeAll(async () => {
    const client = { name: "cli", ip: `${LOOPBACK}.3.2`, join: ip };
    agents.push(...(await startCluster(security, [{ name: "srv", ip }], [client])));
    server = agents.at(-2) as RunningAgent;
    await everySees(agents.slice(-2), 2);
  });

  it.each(["managementToken", "readingToken"] as const)("shows all of it to its %s", async (token) => {
    const pool = await attached(url, { token: security[token] });
    expect(shown(pool).map(({ name }) => name)).toEqual(["cli", "srv"]);
    expect(pool.snapshot().problems).toEqual([]);
  });

  it("says that everybody is hidden without a token, and that an unknown token is unknown", async () => {
    expect(worded(await refusal(url))).toMatchObject({
      kind: "forbidden",
      message: expect.stringContaining("hide"),
    });
    expect(worded(await refusal(url, { token: "22222222-2222-2222-2222-222222222222" }))).toMatchObject({
      kind: "forbidden",
      message: expect.stringContaining("ACL not found"),
    });
  });

  it("says how many are hidden when the token may read the agent, but not every node", async () => {
    const token = await tokenFor('agent_prefix "" { policy = "read" } node "srv" { policy = "read" }');
    const pool = await attached(url, { token });
    expect(shown(pool).map(({ name }) => name)).toEqual(["srv"]);
    const [partial, raft] = pool.snapshot().problems;
    expect(worded(partial)).toMatchObject({
      kind: "partial",
      message: expect.stringMatching(ONE_OF_TWO),
    });
    expect(worded(raft)).toMatchObject({
      kind: "votersRefused",
      message: expect.stringContaining("Permission denied"),
    });
    expect(pool.snapshot().servers).toMatchObject([{ leader: "srv" }]);
    expect(worded(pool.snapshot().reporters[0]?.partial)).toMatch(ONE_OF_TWO);
  });

  it("prints on the command line that the list is not whole", async () => {
    const token = await tokenFor('agent_prefix "" { policy = "read" }  node "srv" { policy = "read" }');
    const folder = mkdtempSync(path.join(tmpdir(), "lk-token-"));
    writeFileSync(path.join(folder, "token"), `${token}\n`);
    const printed: string[] = [];
    const write = (text: unknown): boolean => printed.push(String(text)) > 0;
    const [out, err] = (["stdout", "stderr"] as const).map((stream) =>
      vi.spyOn(process[stream], "write").mockImplementation(write),
    );
    const options = {
      http: url,
      tokenFile: path.join(folder, "token"),
      plane: "lan",
      once: true,
    } as const;
    const code = await runObserve([], { ...options, cidr: [], format: "json" }, new Promise(() => undefined));
    out?.mockRestore();
    err?.mockRestore();
    rmSync(folder, { recursive: true });
    expect(code).toBe(0);
    const json = printed.find((text) => text.startsWith("{")) ?? "";
    expect(printed.filter((text) => text !== json).join("")).toMatch(ONE_OF_TWO);
    expect(JSON.parse(json)).toMatchObject({ pool: { isWhole: false }, members: [{ name: "srv" }] });
    expect(printed.join("")).not.toContain(token);
  });

  it("calls a list complete only if the agent would say that it hides members", async () => {
    const narrow = await tokenFor('node "srv" { policy = "read" }');
    const { headers } = await fetch(`${url}/v1/agent/members`, { headers: { "X-Consul-Token": narrow } });
    const wouldSay = headers.has("X-Consul-Results-Filtered-By-ACLs");

    const pool = await attached(url, { token: await tokenFor('node_prefix "" { policy = "read" }') });
    const doubts = pool.snapshot().problems.filter(({ kind }) => kind === "partial");

    expect(shown(pool)).toHaveLength(2);
    expect(doubts.map(({ message }) => textOf(message))).toEqual(
      wouldSay ? [] : [expect.stringContaining("this token can't find out")],
    );
  });

  it("does not fill the agent's log with refusals", async () => {
    const token = await tokenFor('node_prefix "" { policy = "read" }');
    const refusals = (): number => server.log().split("Permission denied").length - 1;
    const pool = await attached(url, { token });
    // The log arrives later than the answers, but in order.
    await fetch(`${url}/v1/status/leader?marker`);
    await eventually("the log so far", () => Promise.resolve(server.log().includes("leader?marker")));
    const before = refusals();
    let answered = pool.snapshot().reporters[0]?.answeredAtMs ?? 0;
    for (let round = 0; round < 3; round += 1) {
      answered = await eventually("the next answer", () => {
        const at = pool.snapshot().reporters[0]?.answeredAtMs ?? 0;
        return Promise.resolve(at > answered && at);
      });
    }
    expect(refusals()).toBe(before);
  });
});

describe.skipIf(noConsul)("a Consul server that has no leader", () => {
  it("shows its members at once, and says that it never had one", async () => {
    const options = {
      name: "srv",
      ip: `${LOOPBACK}.7.1`,
      datacenter: "dc1",
      server: true,
      bootstrapExpect: 3,
    };
    agents.push(await startAgent("consul", options));
    const pool = await attached(`http://${LOOPBACK}.7.1:8500`);
    expect(shown(pool).map(({ name, state }) => [name, state])).toEqual([["srv", "alive"]]);
    expect(pool.snapshot().raft).toBeUndefined();
    expect(worded(pool.snapshot().findings)).toMatchObject([
      { kind: "noLeader", sentence: expect.stringContaining("They wait for 3 servers, and 1 runs") },
    ]);
  });
});

describe.skipIf(noConsul)("a Consul agent behind TLS that wants a certificate", () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lk-tls-"));
  const url = `https://${LOOPBACK}.4.1:8501`;
  let ours: { ca: string; clientCertificate: string; clientKey: string };

  beforeAll(async () => {
    const security = new Security({ product: "consul", folder, without: ["acls"] });
    const ip = `${LOOPBACK}.4.1`;
    agents.push(...(await startCluster(security, [{ name: "srv", ip }])));
    const pem = (name: string): string => readFileSync(path.join(folder, name), "utf8");
    ours = { ca: pem("ca.pem"), clientCertificate: pem("client.pem"), clientKey: pem("client.key") };
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it("shows the pool with the CA, a certificate of ours and the name in the agent's", async () => {
    const pool = await attached(url, { tls: { ...ours, serverName: "server.dc1.consul" } });
    expect(shown(pool).map(({ name }) => name)).toEqual(["srv"]);
  });

  it("never goes on without verification", async () => {
    expect(worded(await refusal(url))).toMatchObject({
      kind: "tls",
      message: expect.stringContaining("not trusted"),
    });
    expect(worded(await refusal(url, { tls: ours }))).toMatchObject({
      kind: "tls",
      message: expect.stringContaining("another name"),
    });
  });

  it("says when the agent wants a certificate of ours", async () => {
    const problem = await refusal(url, { tls: { ca: ours.ca, serverName: "server.dc1.consul" } });
    expect(worded(problem)).toMatchObject({
      kind: "tls",
      message: expect.stringContaining("requires a client certificate"),
    });
  });

  it("says when http meets an HTTPS port", async () => {
    expect(worded((await refusal(`http://${LOOPBACK}.4.1:8501`)).advice)).toContain("https://");
  });
});

describe.skipIf(noSerf).each(["serf", "serf-0.10"] as const)("%s by RPC, with an auth key", (program) => {
  const net = program === "serf" ? `${LOOPBACK}.5` : `${LOOPBACK}.6`;
  const isMissing = skip("interop", findAgent(program) !== undefined, `${program} is not installed`);
  const key = new TextEncoder().encode("hush-hush");
  const members: RunningAgent[] = [];

  beforeAll(async () => {
    if (isMissing) return;
    for (const index of [1, 2, 3]) {
      const agent = await startAgent(program, {
        name: `m${index}`,
        ip: `${net}.${index}`,
        tags: { dc: index === 3 ? "dc2" : "dc1", note: "größer" },
        authKey: "hush-hush",
        ...(index === 1 ? {} : { join: `${net}.1` }),
      });
      members.push(agent);
      agents.push(agent);
    }
    await everySees(members, 3);
  });

  it.skipIf(isMissing)("shows the members as the agent lists them, and where they are", async () => {
    const pool = await attachedRpc(`${net}.1`, key);
    const [first] = members;
    expect(
      shown(pool).map(({ name, address, state, tags }) => ({
        name,
        address,
        status: state,
        tags: { ...tags },
      })),
    ).toEqual(
      sorted((await first?.members()) ?? []).map(({ name, address, status, tags }) => ({
        name,
        address,
        status,
        tags,
      })),
    );
    const view = pool.snapshot();
    expect(memberRow(view, view.reporters[0]?.member ?? -1).name).toBe("m1");
    expect(view.info.encrypted).toBe(false);
    // An agent has the coordinate of a member only after it has pinged it.
    await eventually("three coordinates", () => Promise.resolve(pool.snapshot().coordinates.size === 3));
  });

  it.skipIf(isMissing)("says that a key is missing, or is the wrong one", async () => {
    const missing = await attachPool(rpcRequest(`${net}.1`, 7373, undefined));
    const wrong = await attachPool(rpcRequest(`${net}.1`, 7373, new TextEncoder().encode("wrong")));
    expect(worded(missing)).toMatchObject({
      ok: false,
      error: { kind: "forbidden", message: expect.stringContaining("asks for") },
    });
    expect(worded(wrong)).toMatchObject({
      ok: false,
      error: { kind: "forbidden", message: expect.stringContaining("refuses") },
    });
  });

  it.skipIf(isMissing)("says that a gossip port is no RPC port", async () => {
    const port = await attachPool(rpcRequest(`${net}.1`, 7946, undefined));
    expect(worded(port)).toMatchObject({
      ok: false,
      error: { message: expect.stringContaining("Serf's gossip port") },
    });
  });

  it.skipIf(isMissing)("sees a killed agent fail", async () => {
    const pool = await attachedRpc(`${net}.1`, key);
    members[1]?.signal("SIGKILL");
    await eventually("m2 to fail", () =>
      Promise.resolve(shown(pool).some(({ name, state }) => name === "m2" && state === "failed")),
    );
  });
});

interface HttpOptions {
  readonly plane?: Plane;
  readonly token?: string;
  readonly tls?: TlsIdentity;
}

function httpRequest(url: string, { plane = "lan", token, tls = {} }: HttpOptions): AttachRequest {
  const secret = token === undefined ? {} : { token: new TextEncoder().encode(token) };
  const { hostname, port } = new URL(url);
  return request(plane, { host: hostname, port: Number(port) }, { kind: "consulHttp", url, tls, ...secret });
}

function rpcRequest(host: string, port: number, authKey: Uint8Array | undefined): AttachRequest {
  const secret = authKey === undefined ? {} : { authKey };
  return request("lan", { host, port }, { kind: "serfRpc", ...secret });
}

function request(plane: Plane, seed: AttachRequest["seed"], api: ApiAccess): AttachRequest {
  return {
    poolId: "api",
    poolName: "api",
    kind: api.kind === "consulHttp" ? "consul" : "serf",
    plane,
    environment: "development",
    seed,
    api,
    label: "",
    keys: [],
    confirmedCidrs: [],
    intervalMs: 1_000,
  };
}

async function attached(url: string, options: HttpOptions = {}): Promise<PoolSource> {
  return keep(await attachPool(httpRequest(url, options)));
}

async function attachedRpc(host: string, key: Uint8Array): Promise<PoolSource> {
  return keep(await attachPool(rpcRequest(host, 7373, key)));
}

function keep(result: Awaited<ReturnType<typeof attachPool>>): PoolSource {
  if (!result.ok) throw new Error(textOf(result.error.message));
  pools.push(result.value);
  return result.value;
}

async function refusal(url: string, options: HttpOptions = {}): Promise<PoolProblem> {
  const result = await attachPool(httpRequest(url, options));
  if (!result.ok) return result.error;
  await result.value.detach();
  throw new Error(`${url} answered`);
}

function shown(pool: PoolSource): MemberRow[] {
  const view = pool.snapshot();
  return sorted(Array.from({ length: view.count }, (_, id) => memberRow(view, id)));
}

function sorted<T extends { readonly name: string }>(list: readonly T[]): T[] {
  return list.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}
