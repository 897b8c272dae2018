import { once } from "node:events";
import fs, { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import http from "node:http";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import path from "node:path";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { browserPageOf } from "../../../../engine/service/http/browserPage.ts";
import { Login } from "../../../../engine/service/http/login.ts";
import { parsePageAddress, type AddressOptions } from "../../../../engine/service/http/pageAddress.ts";
import { servePages, typedJson } from "../../../../engine/service/http/pageServer.ts";
import { redirectedStreams } from "../../../../engine/io/log.ts";
import {
  codeFile,
  masked,
  PASS_HEADER,
  passFor,
  proofFor,
  type Welcome,
} from "../../../../webview/browser/contract.ts";
import { readTypedJson } from "../../../../webview/browser/typedJson.ts";
import { encodePush } from "../../../../webview/channel.ts";
import { itOnUnix } from "../../../support/system.ts";
import { samplePool } from "../../../webview/samplePool.ts";

/** Stands in for an SMB share in a folder "without-modes". `vi.mock` would miss the modules that another test file has loaded. */
function mountShare(): void {
  const { statSync: real } = fs;
  const spy = vi.spyOn(fs, "statSync").mockImplementation((file, options) => {
    const stats = real(file, options);
    return stats && String(file).includes("without-modes") ? Object.assign(stats, { mode: 0o777 }) : stats;
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
}

const PUBLIC = { publicUrl: "https://ops.example.com/lanes" };

const BUNDLES = {
  hostScript: "logIn()",
  hostStyles: "",
  "wall.js": "",
  "dashboard.js": "show();".repeat(1_000),
  "dashboard.css": "",
};
const PAGE = browserPageOf(BUNDLES);

function newFolder(): string {
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-login-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** `asked` gets each request that reaches the clusters. */
async function serve(options: AddressOptions = {}, folder = newFolder(), isStalled = false) {
  const asked: string[] = [];
  const login = new Login(folder);
  const address = parsePageAddress({ port: "0", ...options });
  if (!address.ok) throw new Error(address.error);
  const server = await servePages(
    address.value,
    login,
    {
      clusters: ["prod"],
      isStalled,
      updates: () => (asked.push("updates"), "prod"),
      answer: (_name, _message, visitor) => (asked.push("messages"), Promise.resolve(visitor)),
    },
    () => Promise.resolve(PAGE),
  );
  if (!server.ok) throw new Error(server.error);
  onTestFinished(() => server.value.end());

  const { port } = server.value;
  const request = async (
    method: string,
    target: string,
    headers: Record<string, string> = {},
    body: string | Buffer = "{}",
  ) => {
    const sent = http.request({ host: "127.0.0.1", port, method, path: target, headers });
    const [response] = (await once(sent.end(method === "POST" ? body : undefined), "response")) as [
      http.IncomingMessage,
    ];
    return { status: response.statusCode, headers: response.headers, body: await text(response) };
  };
  const pass = { [PASS_HEADER]: passFor(login.secret(), login.challenge) };
  const statusWith = async (headers: Record<string, string>, target = "/updates") =>
    (await request("POST", target, { ...pass, ...headers })).status;
  return { asked, login, port, pass, request, statusWith };
}

describe("without the login", () => {
  it("no route reads or changes anything", async () => {
    const { asked, login, pass, request } = await serve(PUBLIC);
    const secret = login.secret();
    const routes = ["", "challenge", "login", "updates", "messages", "events", "metrics", "dashboard-login"];
    const targets = ["/", "/lanes/", "//", `/${secret}/`].flatMap((start) =>
      routes.map((route) => `${start}${route}?cluster=prod&login=${secret}`),
    );
    const attempts: Record<string, string>[] = [
      {},
      { cookie: `${PASS_HEADER}=${pass[PASS_HEADER]}; lanekeeper=${secret}` },
      { [PASS_HEADER]: "" },
      { [PASS_HEADER]: passFor(secret, "the challenge of an earlier run") },
      { [PASS_HEADER]: passFor("another secret", login.challenge) },
    ];

    for (const method of ["GET", "POST", "PUT", "OPTIONS"])
      for (const target of targets)
        for (const attempt of attempts) {
          const { status, headers, body } = await request(method, target, attempt);
          expect(body).not.toMatch(new RegExp(`prod|${secret}|${pass[PASS_HEADER]}`));
          expect(Object.keys(headers).filter((name) => /cookie|access-control/.test(name))).toEqual([]);
          if (method !== "GET") expect(status).toBe(403);
        }
    expect(asked).toEqual([]);
  });

  it("a browser gets the form, under a strict policy", async () => {
    const { headers, body } = await (await serve()).request("GET", "/");
    expect(body).toContain("Log in to Lanekeeper");
    expect(headers["content-security-policy"]).toContain("default-src 'none'; script-src 'self' 'sha256-");
  });
});

describe("the page's code", () => {
  it("is compressed for those who take that, and may be kept", async () => {
    const { port, request } = await serve();
    const name = codeFile(PAGE.version, "dashboard.js");
    const response = await fetch(`http://127.0.0.1:${port}/${name}`);
    expect(await response.text()).toBe(BUNDLES["dashboard.js"]);
    expect(Number(response.headers.get("content-length"))).toBeLessThan(100);
    expect(response.headers.get("cache-control")).toContain("immutable");

    for (const headers of [{}, { "accept-encoding": "gzip;q=0, br" }])
      expect((await request("GET", `/${name}`, headers)).body).toBe(BUNDLES["dashboard.js"]);
  });

  it("gets another name when it changes, and neither the old name nor the HTML is kept", async () => {
    const { request } = await serve();
    const { version } = browserPageOf({ ...BUNDLES, "wall.js": "list()" });
    const unknown = await request("GET", `/${codeFile(version, "dashboard.css")}`);
    expect(unknown).toMatchObject({ status: 404, headers: { "cache-control": "no-store" } });
    expect((await request("GET", "/")).headers["cache-control"]).toBe("no-store");
  });
});

describe("with the login", () => {
  it("a page gets its answers, and the proof that the server has the secret too", async () => {
    const { asked, login, pass, request } = await serve();
    const welcome = await request("POST", "/login", pass, '{"nonce":"n"}');
    expect(JSON.parse(welcome.body)).toMatchObject({
      proof: proofFor(login.secret(), "n"),
      clusters: ["prod"],
    });

    await request("POST", "/updates", pass);
    await request("POST", "/messages", pass);
    expect((await request("POST", "/messages", pass, "{")).status).toBe(400);
    expect(asked).toEqual(["updates", "messages"]);
  });

  it("another Host or Origin is still refused, also on another port of this machine", async () => {
    const { port, statusWith } = await serve();
    expect(await statusWith({ origin: `http://127.0.0.1:${port}` })).toBe(200);
    expect(await statusWith({ host: "localhost:8080", origin: "http://localhost:8080" })).toBe(200);

    for (const origin of [`http://127.0.0.1:${port + 1}`, "https://ops.example.com", "null"])
      expect(await statusWith({ origin }), origin).toBe(403);
    for (const host of ["ops.example.com", "localhost.example.com", "127.0.0.1.example.com"])
      expect(await statusWith({ host }), host).toBe(403);
  });

  it("a proxy may pass the public host and path on, or not", async () => {
    const { request, statusWith } = await serve(PUBLIC);
    const origin = "https://ops.example.com";
    expect(await statusWith({ origin })).toBe(200);
    expect(await statusWith({ origin, host: "ops.example.com" }, "/lanes/updates")).toBe(200);
    expect(await statusWith({ origin: "http://ops.example.com", host: "ops.example.com" })).toBe(403);
    expect(await statusWith({ origin: "https://ops.example.com:8443" })).toBe(403);
    expect((await request("GET", "/lanes?cluster=prod")).headers.location).toBe("/lanes/?cluster=prod");
  });
});

describe("behind a proxy", () => {
  it("an address or a short name is served, and the refusal of another name says what to set", async () => {
    const { request, statusWith } = await serve(PUBLIC);
    for (const host of ["lanekeeper", "lanekeeper:9460", "10.1.0.7:30460", "[fd00::7]"])
      expect(await statusWith({ host, origin: "https://ops.example.com" }), host).toBe(200);

    const { status, body } = await request("GET", "/", { host: "lanekeeper.ops.svc" });
    expect(status).toBe(403);
    expect(body).toMatch(/^Lanekeeper .* lanekeeper\.ops\.svc\. .*proxy_set_header Host/);
  });

  it("an idle connection outlasts a load balancer's minute", async () => {
    const { headers } = await (await serve()).request("GET", "/", { connection: "keep-alive" });
    expect(headers["keep-alive"]).toBe("timeout=75");
  });

  const basic = (login: string) => ({ authorization: `Basic ${Buffer.from(login).toString("base64")}` });
  it.each<[AddressOptions, Record<string, string>, object]>([
    [PUBLIC, { ...basic("kim:pass:word"), "x-forwarded-user": "lee" }, { account: "kim", ip: "127.0.0.1" }],
    [PUBLIC, { "remote-user": Buffer.from("zoë").toString("latin1") }, { account: "zoë", ip: "127.0.0.1" }],
    [PUBLIC, basic("kim\u001b[2J:x"), { account: "kim\ufffd[2J", ip: "127.0.0.1" }],
    [PUBLIC, { ...basic("a-token:"), "x-forwarded-for": "10.9.9.9, 10.1.0.7" }, { ip: "10.1.0.7" }],
    [PUBLIC, { authorization: "Bearer abc", "x-forwarded-for": "unknown" }, { ip: "127.0.0.1" }],
    [{}, { "x-forwarded-for": "10.9.9.9" }, { ip: "127.0.0.1" }],
  ])("with %o, a request with %o is from %o", async (options, headers, visitor) => {
    const { pass, request } = await serve(options);
    // With a Buffer, Node writes the headers as Latin-1.
    const { body } = await request("POST", "/messages", { ...pass, ...headers }, Buffer.from("{}"));
    expect(JSON.parse(body)).toEqual(visitor);
  });
});

describe("the link's code", () => {
  const passWith = (key: string, { challenge }: Login) => ({ [PASS_HEADER]: passFor(key, challenge) });

  it("works once, and its login outlasts a restart, but not the file", async () => {
    const folder = newFolder();
    const { login, request, statusWith } = await serve({}, folder);
    const code = login.newCode();
    expect(await statusWith(passWith(code, login))).toBe(403);

    const answers = await Promise.all([1, 2].map(() => request("POST", "/login", passWith(code, login))));
    expect(new Set(answers.map(({ status }) => status))).toEqual(new Set([200, 403]));
    const body = answers.find(({ status }) => status === 200)?.body ?? "";
    const key = masked((JSON.parse(body) as Welcome).maskedKey ?? "", code);
    expect(key).not.toBe(login.secret());
    expect(body).not.toMatch(new RegExp(`${key}|${login.secret()}`));

    const next = await serve({}, folder);
    expect(await next.statusWith(passWith(code, next.login), "/login")).toBe(403);
    expect(await next.statusWith(passWith(key, next.login))).toBe(200);
    rmSync(path.join(folder, "dashboard-login"));
    expect(await next.statusWith(passWith(key, next.login))).toBe(403);
  });

  it("ends with the file, even if it wasn't used", async () => {
    const { login, statusWith } = await serve();
    const code = login.newCode();
    rmSync(login.file ?? "");
    expect(await statusWith(passWith(code, login), "/login")).toBe(403);
  });
});

describe("the secret", () => {
  const quietly = <T>(work: () => T): [T, string] => {
    const stderr = new PassThrough();
    const result = redirectedStreams.run({ stdin: stderr, stdout: stderr, stderr }, work);
    return [result, String(stderr.read())];
  };

  it("outlasts a restart, but not its file", async () => {
    const folder = newFolder();
    const earlier = new Login(folder).secret();
    const { login, statusWith } = await serve({}, folder);
    expect(login.secret()).toBe(earlier);

    rmSync(path.join(folder, "dashboard-login"));
    const [secret, said] = quietly(() => login.secret());
    expect(secret).not.toBe(earlier);
    expect(said).toContain("all logins have ended");
    expect(await statusWith({})).toBe(403);
  });

  itOnUnix("is replaced if it is short, or if other users can read it", () => {
    const folder = newFolder();
    const file = path.join(folder, "dashboard-login");
    writeFileSync(file, "hunter2\n", { mode: 0o600 });
    const first = new Login(folder).secret();
    expect(first).toMatch(/^[\da-f]{48}$/);

    chmodSync(file, 0o644);
    expect(new Login(folder).secret()).not.toBe(first);
    expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  itOnUnix("works on a volume without modes, also after a restart, and that is said once", () => {
    mountShare();
    const folder = path.join(newFolder(), "without-modes");
    const [secrets, said] = quietly(() => {
      const login = new Login(folder);
      return [login.secret(), login.secret()];
    });
    const stored = readFileSync(path.join(folder, "dashboard-login"), "utf8").trim();
    expect(secrets).toEqual([stored, stored]);
    expect(said).toMatch(/^[^\n]*ignores file modes\. Mount it[^\n]*\n$/);
    expect(quietly(() => new Login(folder).secret())[0]).toBe(stored);
  });

  it("lasts for this run if it can't be stored, and is printed nowhere", () => {
    const blocked = path.join(newFolder(), "a-file");
    writeFileSync(blocked, "");
    const [login, said] = quietly(() => new Login(blocked));
    expect(said).toContain("The login lasts only for this run");
    expect(said).not.toContain(login.secret());
    expect(readFileSync(login.file ?? "", "utf8").trim()).toBe(login.secret());

    login.end();
    expect(() => statSync(login.file ?? "")).toThrow("ENOENT");
  });
});

it.each([
  [{ publicUrl: "ops.example.com" }, "such as https://"],
  [{ publicUrl: "https://kim:hunter2@ops.example.com" }, "takes no login"],
  [{ listen: "ops.example.com:9460" }, "name the address itself"],
])("names the mistake in %o", (options, says) => {
  expect(parsePageAddress(options)).toEqual({ ok: false, error: expect.stringContaining(says) as string });
});

it("listens on loopback unless an address is written out", () => {
  for (const options of [{}, { listen: "9460" }, { listen: ":9460" }, PUBLIC])
    expect(parsePageAddress(options)).toMatchObject({ value: { host: "127.0.0.1", port: 9460 } });
});

it("sends a snapshot as VS Code's webview gets it, typed arrays included", () => {
  const log = { fromMs: 1, dropped: 0, events: [], before: [] };
  const push = encodePush({ kind: "snapshot", view: samplePool(500), log, roundTrips: [] });
  expect(readTypedJson(typedJson({ kind: "push", push }))).toEqual({ kind: "push", push });
});

it.for([
  [false, 200, "ok\n"],
  [true, 503, "stalled\n"],
] as const)(
  "answers /healthz without a login, under any host name: stalled %s",
  async ([isStalled, status, body]) => {
    const { request, asked } = await serve({}, newFolder(), isStalled);
    expect(await request("GET", "/healthz", { host: "node-7:30460" })).toMatchObject({ status, body });
    expect(asked).toEqual([]);
  },
);
