/** The HTTP client against servers that behave badly, each in its own way. */
import path from "node:path";
import { createServer as createHttp } from "node:http";
import { createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { mkdtempSync, rmSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { gzipSync } from "node:zlib";
import { afterAll, expect, it, describe } from "vitest";
import { Secret } from "../../../../../engine/base/secret.ts";
import { ConsulAgent } from "../../../../../engine/io/network/api/consulNomad/consulAgent.ts";
import { ConsulHttp } from "../../../../../engine/io/network/api/consulNomad/consulHttp.ts";
import { HttpClient, tlsProblem } from "../../../../../engine/io/network/http/agentClient.ts";
import { AnswerBudget } from "../../../../../engine/io/network/http/answerBudget.ts";
import { SerfAgent } from "../../../../../engine/io/network/api/serfAgent.ts";
import { greet, RpcConnection } from "../../../../../engine/io/network/api/serfRpc.ts";
import { LOOPBACK } from "../../../../support/agents/loopback.ts";
import { worded } from "../../../../support/worded.ts";
import { execFileSync } from "node:child_process";
import { itOnUnix } from "../../../../support/system.ts";

const IP = `${LOOPBACK}.1.1`;
const servers: Server[] = [];
const sockets = new Set<Socket>();

afterAll(() => {
  for (const socket of sockets) socket.destroy();
  for (const server of servers) server.close();
});

async function listen(server: Server): Promise<number> {
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, IP, resolve));
  return (server.address() as AddressInfo).port;
}

function raw(answer: (socket: Socket) => void): Promise<number> {
  return listen(
    createServer((socket) => {
      sockets.add(socket);
      socket.on("error", () => undefined);
      socket.once("data", () => answer(socket));
    }),
  );
}

const limits = { timeoutMs: 300, bodyBytesMax: 1_000 };
const get = async (port: number, scheme = "http"): Promise<unknown> => {
  const client = new HttpClient(new URL(`${scheme}://${IP}:${port}`), {}, limits);
  const answer = await client.get("/v1/agent/members", {});
  client.end();
  return answer.ok ? answer.value.status : answer.error.kind;
};

it.each([
  ["closes at once", (socket: Socket) => socket.destroy(), "closed"],
  ["says nothing", () => undefined, "timeout"],
  [
    "stops in mid-answer",
    (socket: Socket) => socket.write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nab"),
    "timeout",
  ],
  [
    "cuts its answer off",
    (socket: Socket) => socket.end("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nab"),
    "cutOff",
  ],
  ["speaks SSH", (socket: Socket) => socket.write("SSH-2.0-OpenSSH_9.2\r\n"), "notHttp"],
  [
    "never ends",
    (socket: Socket) => socket.write(`HTTP/1.1 200 OK\r\nContent-Length: 9999\r\n\r\n${"a".repeat(5_000)}`),
    "tooLarge",
  ],
  [
    "redirects elsewhere",
    (socket: Socket) =>
      socket.end("HTTP/1.1 301 x\r\nLocation: http://example.com\r\nContent-Length: 0\r\n\r\n"),
    301,
  ],
] as const)("a server that %s", async (_, answer, outcome) => {
  expect(await get(await raw(answer))).toBe(outcome);
});

describe("with a heap of 4 MB", () => {
  const small = { timeoutMs: 10_000, bodyBytesMax: 64_000_000, budget: new AnswerBudget(4_000_000) };
  const ask = async (body: string | Buffer, header = `Content-Length: ${body.length}`) => {
    const port = await raw(
      (socket) => (socket.write(`HTTP/1.1 200 OK\r\n${header}\r\n\r\n`), socket.write(body)),
    );
    const client = new HttpClient(new URL(`http://${IP}:${port}`), {}, small);
    return { client, outcome: client.get("/", {}).then((each) => (each.ok ? "read" : each.error.kind)) };
  };
  const packed = gzipSync(`[${"{},".repeat(20_000)}{}]`);

  it.each([
    ["a long text", "read", `"${"x".repeat(300_000)}"`, undefined],
    ["a longer one", "tooLarge", `"${"x".repeat(500_000)}"`, undefined],
    ["many empty objects", "tooLarge", `[${"{},".repeat(20_000)}{}]`, undefined],
    ["deep lists", "tooLarge", "[".repeat(20_000), undefined],
    ["packed objects", "tooLarge", packed, `Content-Encoding: gzip\r\nContent-Length: ${packed.length}`],
  ])("%s: %s", async (_, expected, body, header) => {
    const { client, outcome } = await ask(body, header);
    expect(await outcome).toBe(expected);
    client.end();
  });

  it("unfinished answers end when they add up, and a small one still gets through", async () => {
    const endless = await Promise.all(
      [1, 2, 3].map(() => ask("x".repeat(390_000), "Content-Length: 9999999")),
    );
    expect(await Promise.race(endless.map(({ outcome }) => outcome))).toBe("tooLarge");
    const other = await ask("[]");
    expect(await other.outcome).toBe("read");
    for (const { client } of [...endless, other]) client.end();
  });
});

it("asks again if the server has closed a reused connection", async () => {
  const port = await listen(
    createServer((socket) => {
      sockets.add(socket);
      socket.on("error", () => undefined);
      socket.once("data", () => {
        socket.write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
        socket.once("data", () => socket.resetAndDestroy());
      });
    }),
  );
  const client = new HttpClient(new URL(`http://${IP}:${port}`), {}, limits);
  const asked = [await client.get("/", {}), await client.get("/", {})];
  client.end();
  expect(asked.map((answer) => answer.ok && answer.value.status)).toEqual([200, 200]);
});

it.each(["its time is over", "the client is ended"])("never asks again when %s", async (why) => {
  let closed: Promise<unknown> | undefined;
  const port = await listen(
    createServer((socket) => {
      sockets.add(socket);
      socket.on("error", () => undefined);
      closed = new Promise((resolve) => socket.once("close", resolve));
      socket.once("data", () => {
        socket.write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
        if (why === "the client is ended") socket.once("data", () => client.end());
      });
    }),
  );
  const client = new HttpClient(new URL(`http://${IP}:${port}`), {}, limits);
  await client.get("/", {});
  expect((await client.get("/", {})).ok).toBe(false);
  // Node reports the end of the request when its socket is closed.
  await closed;
  expect(client.traffic.requests).toBe(2);
  client.end();
});

it("nobody listens", async () => {
  expect(await get(1)).toBe("refused");
});

itOnUnix("asks an agent that listens on a unix socket", async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lk socket-"));
  const file = path.join(folder, "api.sock");
  const server = createHttp(({ url }, response) => response.end(url));
  await new Promise<void>((resolve) => server.listen(file, resolve));
  const client = new HttpClient(new URL(`unix://${file}`), {}, limits);
  const answer = await client.get("/v1/agent/members", {});
  client.end();
  await new Promise((resolve) => server.close(resolve));
  rmSync(folder, { recursive: true });
  expect(answer).toMatchObject({ ok: true, value: { body: Buffer.from("/v1/agent/members") } });
});

it("https to a port that speaks http", async () => {
  expect(await get(await raw((socket) => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n")), "https")).toBe(
    "plainServer",
  );
});

it("parses a body once while its bytes stay the same", async () => {
  let body = '[{"Name":"a","Addr":"10.0.0.1","Port":8301,"Status":1}]';
  const port = await listen(createHttp((_request, response) => response.end(body)));
  const http = new ConsulHttp(new URL(`http://${IP}:${port}`), undefined, {});
  const read = async (): Promise<unknown> => {
    const list = await http.members(false);
    return list.ok && list.value.members;
  };
  const [first, second] = [await read(), await read()];
  body = body.replace('"Status":1', '"Status":4');
  const third = await read();
  http.end();
  expect(first).toHaveLength(1);
  expect(second).toBe(first);
  expect(third).not.toBe(first);
});

it("tells what changed in a list that ACLs filter, although it is read twice", async () => {
  const member = { Name: "a", Addr: "10.0.0.1", Port: 8301, Status: 1 };
  const self = { Config: { NodeName: "a" }, Stats: { serf_lan: { members: "2" } } };
  const port = await listen(
    createHttp(({ url }, response) => {
      response.end(JSON.stringify(url === "/v1/agent/members" ? [member] : self));
    }),
  );
  const agent = new ConsulAgent(new ConsulHttp(new URL(`http://${IP}:${port}`), undefined, {}), "lan");
  const told = async (): Promise<unknown> => {
    const reading = await agent.read(0);
    return reading.ok && reading.value.members?.map(({ status }) => status);
  };
  expect([await told(), await told()]).toEqual([["alive"], undefined]);
  member.Status = 4;
  expect(await told()).toEqual(["failed"]);
  agent.end();
});

it.each([
  ["team1", undefined, "/v1/agent/members?partition=team1", /one member of the partition team1/],
  [undefined, "team2", "/v1/agent/members", /one member of the partition team2/],
  [undefined, "default", "/v1/agent/members", undefined],
])(
  "takes a list for one seen in part if it is of a partition: asked for %s, agent in %s",
  async (partition, Partition, path, words) => {
    const member = { Name: "a", Addr: "10.0.0.1", Port: 8301, Status: 1 };
    const self = { Config: { NodeName: "a", Partition }, Stats: { serf_lan: { members: "1" } } };
    const asked: unknown[] = [];
    const port = await listen(
      createHttp(({ url = "" }, response) => {
        asked.push(url);
        response.end(JSON.stringify(url.startsWith("/v1/agent/members") ? [member] : self));
      }),
    );
    const http = new ConsulHttp(new URL(`http://${IP}:${port}`), undefined, {}, { partition });
    const reading = await new ConsulAgent(http, "lan").read(0);
    http.end();
    expect(asked.find((each) => String(each).includes("members"))).toBe(path);
    const partial = reading.ok ? (reading.value.partial?.message ?? "") : "no reading";
    expect(worded(partial)).toMatch(words ?? /^$/);
  },
);

it("asks for all segments once a server shows that there are some", async () => {
  const server = { Name: "s", Addr: "10.0.0.1", Port: 8301, Status: 1, Tags: { sl_alpha: "10.0.0.1:8303" } };
  const client = { Name: "c", Addr: "10.0.0.2", Port: 8303, Status: 1, Tags: { segment: "alpha" } };
  const port = await listen(
    createHttp(({ url }, response) => {
      response.end(JSON.stringify(url === "/v1/agent/members?segment=_all" ? [server, client] : [server]));
    }),
  );
  const http = new ConsulHttp(new URL(`http://${IP}:${port}`), undefined, {});
  const list = await http.members(false);
  http.end();
  expect(list).toMatchObject({ value: { members: [{ name: "s" }, { name: "c" }] } });
});

it.each([
  ["unpacks it", gzipSync("[]"), 200],
  ["stops at the limit", gzipSync("x".repeat(5_000)), "tooLarge"],
  ["refuses a damaged one", Buffer.from("[]"), "failed"],
])("asks for a compressed answer, and %s", async (_, body, outcome) => {
  const port = await listen(
    createHttp(({ headers }, response) => {
      response.writeHead(200, { "content-encoding": headers["accept-encoding"] ?? "" }).end(body);
    }),
  );
  expect(await get(port)).toBe(outcome);
});

it("says that an agent of Consul's community edition has no partitions", async () => {
  const words = 'Invalid query parameter: "partition" - Partitions are a Consul Enterprise feature';
  const port = await listen(createHttp((_, response) => response.writeHead(400).end(words)));
  const http = new ConsulHttp(new URL(`http://${IP}:${port}`), undefined, {}, { partition: "team1" });
  const list = await http.members(false);
  http.end();
  expect(worded(list)).toMatchObject({ error: { advice: "Unset CONSUL_PARTITION for this agent." } });
});

it("sends the token in Consul's header, and its errors never repeat it", async () => {
  const seen: unknown[] = [];
  const port = await listen(
    createHttp((request, response) => {
      seen.push(request.headers["x-consul-token"]);
      response.statusCode = 403;
      response.end("Permission denied");
    }),
  );
  const token = new Secret(new TextEncoder().encode("s3cret"));
  const http = new ConsulHttp(new URL(`http://${IP}:${port}`), token, {});
  const list = await http.members(false);
  http.end();
  expect(seen).toEqual(["s3cret"]);
  expect(list).toMatchObject({ ok: false, error: { kind: "forbidden" } });
  expect(JSON.stringify(worded(list))).not.toContain("s3cret");
});

it("names the place to which it is sent, but neither follows nor repeats its path", async () => {
  const port = await listen(
    createHttp((_, response) => response.writeHead(301, { location: "https://b.example:8501/?key=x" }).end()),
  );
  const http = new ConsulHttp(new URL(`http://${IP}:${port}`), undefined, {});
  const list = await http.members(false);
  http.end();
  expect(worded(list.ok ? "" : list.error.message)).toMatch(/redirects to https:\/\/b\.example:8501 \(301\)/);
});

it.each([
  ["[]", "have never had a leader"],
  ['["10.1.0.1:8300"]', "no leader among 10.1.0.1:8300"],
])("doesn't blame the token if the peers %s have no leader", async (peers, words) => {
  const bodies: Record<string, string> = { "/v1/status/leader?stale": '""', "/v1/status/peers?stale": peers };
  const port = await listen(
    createHttp(({ url = "" }, response) =>
      response.writeHead(url in bodies ? 200 : 403).end(bodies[url] ?? "ACL not found"),
    ),
  );
  const agent = new ConsulAgent(new ConsulHttp(new URL(`http://${IP}:${port}`), undefined, {}), "lan");
  const reading = await agent.read(0);
  agent.end();
  expect(worded(reading.ok ? "" : reading.error.message)).toContain(words);
});

it("ends a question to a silent RPC port when its agent is ended", async () => {
  const agent = new SerfAgent({ ip: IP, port: await raw(() => undefined) }, undefined);
  const reading = agent.read();
  agent.end();
  expect((await reading).ok).toBe(false);
});

it.each([
  ["closes at once", (socket: Socket) => socket.destroy(), "notAgent"],
  ["speaks HTTP", (socket: Socket) => socket.end("HTTP/1.1 400 Bad Request\r\n\r\n"), "notAgent"],
  ["says nothing", () => undefined, "timeout"],
] as const)("an RPC port that %s", async (_, answer, kind) => {
  const traffic = { requests: 0, bytesOut: 0, bytesIn: 0 };
  const address = { ip: IP, port: await raw(answer) };
  const greeted = await greet(new RpcConnection(address, traffic, 300), undefined);
  expect(greeted).toMatchObject({ ok: false, error: { kind } });
});

describe("the files for an HTTPS address", () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lk-tls-"));
  afterAll(() => rmSync(folder, { recursive: true }));

  function made(name: string): { clientCertificate: string; clientKey: string } {
    const [key, certificate] = [`${name}.key`, `${name}.pem`].map((file) => path.join(folder, file));
    const words = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=${name}`;
    execFileSync("openssl", [...words.split(" "), "-keyout", key ?? "", "-out", certificate ?? ""], {
      stdio: "ignore",
    });
    return {
      clientCertificate: readFileSync(certificate ?? "", "utf8"),
      clientKey: readFileSync(key ?? "", "utf8"),
    };
  }

  const [own, other] = [made("own"), made("other")];
  const DAY_MS = 86_400_000;

  it.each([
    ["nothing", {}, 0, undefined],
    ["a whole pair", own, 0, undefined],
    ["an expired certificate", own, 3, /client certificate has expired/],
    ["one that begins later", own, -1, /not valid before/],
    ["the key of another", { ...own, clientKey: other.clientKey }, 0, /does not belong/],
    ["no key", { clientCertificate: own.clientCertificate }, 0, /without its key/],
    ["no certificate", { clientKey: own.clientKey }, 0, /without its certificate/],
    ["a key as certificate", { ...own, clientCertificate: own.clientKey }, 0, /no PEM certificate/],
    ["a CA file without one", { ca: "hello" }, 0, /CA file has no PEM/],
  ])("says of %s what is wrong", (_, tls, days, words) => {
    const problem = tlsProblem(tls, Date.now() + days * DAY_MS);
    if (words === undefined) expect(problem).toBeUndefined();
    else expect(worded(problem?.message)).toMatch(words);
  });
});

it("fails requests that wait for a connection when it ends, and later ones", async () => {
  const client = new HttpClient(new URL(`http://${IP}:${await raw(() => undefined)}`), {}, limits);
  const waiting = [1, 2, 3, 4].map(() => client.get("/", {}));
  client.end();
  const answers = await Promise.all([...waiting, client.get("/", {})]);
  expect(answers.map(({ ok }) => ok)).toEqual([false, false, false, false, false]);
});
