/**
 * The command line as scripts use it: exit codes, environment variables, and whole programs that read its output and
 * the metrics. Runs beside two test clusters of its own.
 */
import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import { createServer } from "node:net";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { resolveApiTarget, type ApiFlags } from "../../engine/io/network/access/apiAccess.ts";
import { proxyFor } from "../../engine/io/network/http/proxy.ts";
import { makeCertificates } from "../support/agents/certificates.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { offered, OFFERED } from "./offered.ts";
import { listening, printed, User } from "./user.ts";

const user = new User();
const range = `${LOOPBACK}.0.0/16`;
let heard = "";
const ear = createServer((socket) => {
  socket.on("error", () => undefined);
  socket.on("data", (bytes) => {
    heard += bytes.toString("latin1");
    // Serf's clients send their key only after an answer to their first words: {"Seq": 1, "Error": ""} in MessagePack.
    if (heard.endsWith("Version\x01")) socket.write(Buffer.from("82a353657101a54572726f72a0", "hex"));
    // A typed address gets a token only once it has answered like an API.
    else if (bytes.includes("GET /v1/")) socket.end("HTTP/1.1 403 Forbidden\r\nConnection: close\r\n\r\n");
    else socket.destroy();
  });
});
/** It may be alone on purpose, or cut off from its peers. */
const loneAlertmanager = createHttpServer((request, response) => {
  const self = { name: "01MAZRV4ZED88NEETS16WBG84P", address: `${LOOPBACK}.9.1:9094` };
  const cluster = { name: self.name, peers: [self], status: "ready" };
  response.writeHead(request.url === "/api/v2/status" ? 200 : 404).end(JSON.stringify({ cluster }));
});
/** Answers only those who trust the CA in `certificates`. */
const secured = createHttpsServer((request, response) => {
  heard += `${request.method ?? ""} over TLS`;
  response.writeHead(403).end();
});
let variables: Readonly<Record<string, string>> = {};

beforeAll(async () => {
  const captured = path.resolve("test/fixtures/vectors/019-udp-suspect-consul-1.8.7-K.bin");
  copyFileSync(captured, path.join(user.folder, "suspect.bin"));
  const sockets = user.start(
    `exec lanekeeper cluster start --product serf --dc dc1=0+2,dc2=0+2,dc3=0+3 --range ${range}`,
  );
  const simulated = user.start("exec lanekeeper cluster start --simulate --dc dc1=0+2 --name virtual");
  const pool = await printed(sockets, /observe dc1: lanekeeper observe (\S+)/);
  await printed(simulated, /Press Ctrl-C/);

  const certificates = path.join(user.folder, "certificates");
  mkdirSync(certificates);
  makeCertificates(certificates, false, ["IP:127.0.0.1"]);
  const read = (name: string): Buffer => readFileSync(path.join(certificates, name));
  secured.setSecureContext({ cert: read("server.pem"), key: read("server.key") });

  variables = {
    range,
    pool,
    neighbour: pool.replace(".1:", ".2:"),
    other: pool.replace(".1.1:", ".2.1:"),
    third: pool.replace(".1.1:", ".3.1:"),
    lone_alertmanager: `http://${await listening(loneAlertmanager)}`,
    quorum: path.resolve("test/fixtures/quorum"),
    secured: `https://${await listening(secured)}`,
    silent: await listening(ear),
  };
});
afterAll(async () => {
  await user.leave();
  ear.close();
  secured.close();
  loneAlertmanager.close();
});

/** Programs of users; what they say on the way is shown if one fails. */
describe("a program that was written from the manual", () => {
  it.each([
    ["reads exit codes and JSON in a shell", 'sh "$programs/watch.sh"'],
    ["lints in CI, with SARIF and a baseline", 'sh "$programs/ci.sh"'],
    ["scrapes the metrics", 'node "$programs/scrape.mjs"'],
  ])("%s", async (_what, line) => {
    const { code, out, err } = await user.run(line, {
      ...variables,
      offered: path.resolve(OFFERED),
      programs: path.resolve("test/promises/programs"),
    });
    expect(code, out + err).toBe(0);
  });
});

describe("ends as before", () => {
  const exits = offered("exit").map((line) => [Number.parseInt(line), line.replace(/^\d+ /, "")] as const);
  const ends = async (wanted: number, line: string): Promise<void> => {
    const { code, out, err } = await user.run(line, variables);
    expect(code, out + err).toBe(wanted);
  };
  // Each line needs what those before it did. One waits many seconds for pings, and none after it touches its pool.
  const slow = exits.findIndex(([, line]) => line.includes("--send"));
  it.each(exits.slice(0, slow))("with %i: %s", ends);
  describe.concurrent("while pings are sent", () => {
    it.each(exits.slice(slow, slow + 1))("with %i: %s", ends);
    describe("meanwhile", () => {
      it.each(exits.slice(slow + 1))("with %i: %s", { concurrent: false }, ends);
    });
  });
});

/** What an agent's API hears when a variable is set, or what the program says of a file that is not there. */
const SHOWN_BY: Readonly<Record<string, readonly [line: string, shown: RegExp]>> = {
  CONSUL_HTTP_TOKEN: [
    "CONSUL_HTTP_TOKEN=abc lanekeeper observe --http $silent --once",
    /x-consul-token: abc/,
  ],
  CONSUL_HTTP_TOKEN_FILE: [
    "echo def >token; CONSUL_HTTP_TOKEN_FILE=token lanekeeper observe --http $silent --once",
    /x-consul-token: def/,
  ],
  CONSUL_HTTP_SSL: ["CONSUL_HTTP_SSL=true lanekeeper observe --http $silent --once", /^\x16\x03/],
  CONSUL_TLS_SERVER_NAME: [
    "CONSUL_TLS_SERVER_NAME=consul.example lanekeeper observe --http https://$silent --once",
    /consul\.example/,
  ],
  CONSUL_CACERT: ["CONSUL_CACERT=none lanekeeper observe --http $silent --once", /cannot read the PEM file/],
  CONSUL_CLIENT_CERT: [
    "CONSUL_CLIENT_CERT=none lanekeeper observe --http $silent --once",
    /cannot read the PEM file/,
  ],
  CONSUL_CLIENT_KEY: [
    "CONSUL_CLIENT_KEY=none lanekeeper observe --http $silent --once",
    /cannot read the PEM file/,
  ],
  NOMAD_TOKEN: [
    "NOMAD_ADDR=http://$silent NOMAD_TOKEN=ghi lanekeeper observe --http http://$silent --once",
    /x-nomad-token: ghi/,
  ],
  NOMAD_TLS_SERVER_NAME: [
    "NOMAD_ADDR=https://$silent NOMAD_TLS_SERVER_NAME=nomad.example lanekeeper observe --http https://$silent --once",
    /nomad\.example/,
  ],
  NOMAD_CACERT: [
    "NOMAD_ADDR=https://$silent NOMAD_CACERT=none lanekeeper observe --http https://$silent --once",
    /cannot read the PEM file/,
  ],
  NOMAD_CLIENT_CERT: [
    "NOMAD_ADDR=https://$silent NOMAD_CLIENT_CERT=none lanekeeper observe --http https://$silent --once",
    /cannot read the PEM file/,
  ],
  NOMAD_CLIENT_KEY: [
    "NOMAD_ADDR=https://$silent NOMAD_CLIENT_KEY=none lanekeeper observe --http https://$silent --once",
    /cannot read the PEM file/,
  ],
  CONSUL_CAPATH: ["CONSUL_CAPATH=none lanekeeper observe --http https://$silent --once", /CONSUL_CAPATH: /],
  NOMAD_CAPATH: [
    "NOMAD_ADDR=https://$silent NOMAD_CAPATH=none lanekeeper observe --http https://$silent --once",
    /NOMAD_CAPATH: /,
  ],
  CONSUL_HTTP_AUTH: ["CONSUL_HTTP_AUTH=a:b lanekeeper observe --http $silent --once", /Basic YTpi/],
  NOMAD_HTTP_AUTH: [
    "NOMAD_ADDR=http://$silent NOMAD_HTTP_AUTH=a:b lanekeeper observe --http http://$silent --once",
    /Basic YTpi/,
  ],
  LANEKEEPER_WEBHOOK: [
    "LANEKEEPER_WEBHOOK=ftp://$silent lanekeeper observe $silent --webhook",
    /webhook.*https:/,
  ],
  SERF_RPC_AUTH: ["SERF_RPC_AUTH=jkl lanekeeper observe --rpc $silent --once", /AuthKey.jkl/],
  SSL_CERT_DIR: ["SSL_CERT_DIR=certificates lanekeeper observe $secured --once", /GET over TLS/],
  SSL_CERT_FILE: ["SSL_CERT_FILE=certificates/ca.pem lanekeeper observe $secured --once", /GET over TLS/],
  XDG_STATE_HOME: [
    "XDG_STATE_HOME=$PWD/xdg lanekeeper unmix next runbook --from $pool; ls xdg/lanekeeper",
    /^confirmed$/m,
  ],
  LOCALAPPDATA: [
    "XDG_STATE_HOME= LOCALAPPDATA=$PWD/local lanekeeper unmix next runbook --from $pool; ls local/lanekeeper",
    /^confirmed$/m,
  ],
  // Colours are only for terminals, and `script` is one.
  NO_COLOR: [
    "script -qec 'lanekeeper lint lint' /dev/null >coloured; NO_COLOR=1 script -qec 'lanekeeper lint lint' /dev/null >plain; grep -c '\\[33m' coloured plain",
    /coloured:[1-9]\d*\nplain:0/,
  ],
};

/** Not run as commands: a build that ignored one of them would ask the default address, which is somebody's agent. */
const ADDRESSES: Readonly<Record<string, ApiFlags>> = {
  CONSUL_HTTP_ADDR: { http: true },
  NOMAD_ADDR: { http: true },
  SERF_RPC_ADDR: { rpc: true },
};

/** Not run either, because requests to this machine never take a proxy. */
const PROXIES: Readonly<Record<string, readonly [url: string, proxy: string | undefined]>> = {
  HTTP_PROXY: ["http://consul.example", "named.example"],
  HTTPS_PROXY: ["https://consul.example", "named.example"],
  NO_PROXY: ["http://named.example", undefined],
};

it.each(offered("environment"))("reads %s", async (name) => {
  const [url, proxy] = PROXIES[name] ?? [];
  if (url !== undefined) {
    const chosen = proxyFor(new URL(url), { HTTP_PROXY: "other.example", [name]: "named.example" });
    expect(chosen.ok && chosen.value?.host).toBe(proxy);
    return;
  }

  const flags = ADDRESSES[name];
  if (flags !== undefined) {
    const place = await resolveApiTarget(flags, { [name]: "10.1.0.4:9999" });
    expect(place).toMatchObject({ ok: true, value: { seed: { host: "10.1.0.4", port: 9999 } } });
    return;
  }

  // Only some requests carry the partition, and nothing here answers the first one.
  if (name === "CONSUL_PARTITION") {
    const place = await resolveApiTarget({ http: "10.1.0.4:8500" }, { [name]: "shop" });
    expect(place).toMatchObject({ ok: true, value: { api: { partition: "shop" } } });
    return;
  }

  if (name === "NOMAD_REGION") {
    const place = await resolveApiTarget(
      { http: true },
      { NOMAD_ADDR: "http://10.1.0.4:4646", [name]: "eu" },
    );
    expect(place).toMatchObject({ ok: true, value: { api: { region: "eu" } } });
    return;
  }

  const [line = "", shown = /^$/] = SHOWN_BY[name] ?? [];
  heard = "";
  const { out, err } = await user.run(line, variables);
  expect(
    [heard, out, err].some((text) => shown.test(text)),
    heard + out + err,
  ).toBe(true);
});
