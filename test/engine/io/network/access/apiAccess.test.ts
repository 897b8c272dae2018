/** How flags and the agents' own environment variables work together. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { resolveApiTarget } from "../../../../../engine/io/network/access/apiAccess.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-access-"));
const file = (name: string, text: string): string => {
  writeFileSync(path.join(folder, name), text);
  return path.join(folder, name);
};
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
afterAll(() => rmSync(folder, { recursive: true }));

it("asks no API unless a flag does, whatever the environment says", async () => {
  expect(await resolveApiTarget({}, { CONSUL_HTTP_ADDR: "10.0.0.1:8500" })).toEqual({
    ok: true,
    value: undefined,
  });
});

it("takes all of Consul's variables with a bare --http", async () => {
  const environment = {
    CONSUL_HTTP_ADDR: "consul.example:8501",
    CONSUL_HTTP_SSL: "true",
    CONSUL_HTTP_TOKEN: "from-environment",
    CONSUL_CACERT: file("ca.pem", "CA"),
    CONSUL_TLS_SERVER_NAME: "server.dc1.consul",
  };
  expect(await resolveApiTarget({ http: true }, environment)).toEqual({
    ok: true,
    value: {
      address: "https://consul.example:8501",
      kind: "consul",
      seed: { host: "consul.example", port: 8501 },
      api: {
        kind: "consulHttp",
        url: "https://consul.example:8501",
        token: bytes("from-environment"),
        product: "consul",
        tls: { serverName: "server.dc1.consul", ca: "CA" },
        tlsFiles: { ca: environment.CONSUL_CACERT },
      },
    },
  });
});

it("lets a flag go before its variable", async () => {
  const place = await resolveApiTarget(
    { http: "http://10.0.0.1:8500", tokenFile: file("token", "from-file\n") },
    { CONSUL_HTTP_ADDR: "10.9.9.9:8500", CONSUL_HTTP_TOKEN: "from-environment" },
  );
  expect(place).toMatchObject({
    value: { address: "http://10.0.0.1:8500", api: { token: bytes("from-file") } },
  });
});

it("keeps each product's token for itself where no variable says whose address it is", async () => {
  const environment = {
    NOMAD_ADDR: "https://10.0.0.9:4646",
    CONSUL_HTTP_TOKEN: "for-consul",
    CONSUL_HTTP_AUTH: "ops",
    NOMAD_TOKEN: "for-nomad",
  };
  const logins = [
    { product: "consul", login: { token: bytes("for-consul"), basicAuth: bytes("ops:") } },
    { product: "nomad", login: { token: bytes("for-nomad") }, homes: [{ url: "https://10.0.0.9:4646" }] },
  ];
  for (const http of ["10.0.0.1:4646", "10.0.0.1:8500", "http://10.0.0.9:8500"]) {
    const place = await resolveApiTarget({ http }, environment);
    expect(place, http).toMatchObject({ value: { api: { logins } } });
    expect(place, http).not.toHaveProperty("value.api.token");
  }
  // Where a variable names the same place with TLS, no token goes out in clear.
  for (const http of ["HTTPS://10.0.0.9:4646/", "http://10.0.0.9:4646", "10.0.0.9:4646"]) {
    expect(await resolveApiTarget({ http }, environment), http).toMatchObject({
      value: { api: { url: "https://10.0.0.9:4646", token: bytes("for-nomad") } },
    });
  }
});

it("shows the login of an address to that address only, and that goes before the product's variable", async () => {
  const environment = {
    NOMAD_ADDR: "https://ops:p%40ss@n.example:4646",
    CONSUL_HTTP_ADDR: "ro@c.example:8500",
    NOMAD_HTTP_AUTH: "other:one",
  };
  const of = async (http: string): Promise<unknown> => resolveApiTarget({ http }, environment);
  const toNomad = { url: "https://n.example:4646", basicAuth: bytes("ops:p@ss") };
  expect(await of("n.example:4646")).toMatchObject({ value: { address: toNomad.url, api: toNomad } });
  expect(await of("http://c.example:8500")).toMatchObject({ value: { api: { basicAuth: bytes("ro:") } } });
  expect(await of("https://n.example:4647")).not.toHaveProperty("value.api.basicAuth");
  expect(await of("me:too@10.0.0.1:8500")).toMatchObject({
    value: { address: "http://10.0.0.1:8500", api: { basicAuth: bytes("me:too") } },
  });
});

it("asks a Consul, but no Nomad, for the members of CONSUL_PARTITION", async () => {
  const environment = { CONSUL_PARTITION: "team 1", NOMAD_ADDR: "http://n:4646" };
  const of = async (http: string): Promise<unknown> => resolveApiTarget({ http }, environment);
  expect(await of("http://c:8500")).toMatchObject({ value: { api: { partition: "team 1" } } });
  expect(await of("http://n:4646")).not.toHaveProperty("value.api.partition");
});

it.each([
  [
    "an address without a port as a web address",
    { CONSUL_HTTP_ADDR: "http://lb.example" },
    "http://lb.example:80",
  ],
  [
    "TLS before a written http://",
    { CONSUL_HTTP_ADDR: "http://a:8500", CONSUL_HTTP_SSL: "1" },
    "https://a:8500",
  ],
  ["a socket", { CONSUL_HTTP_ADDR: "unix:///run/consul.sock" }, "unix:///run/consul.sock"],
  [
    "an empty variable as none",
    { CONSUL_HTTP_TOKEN_FILE: "", CONSUL_TLS_SERVER_NAME: "" },
    "http://127.0.0.1:8500",
  ],
  [
    "Nomad's address without Consul's TLS",
    { NOMAD_ADDR: "http://n:4646", CONSUL_HTTP_SSL: "true" },
    "http://n:4646",
  ],
])("reads %s, as the agents' own commands do", async (_, environment, url) => {
  expect(await resolveApiTarget({ http: true }, environment)).toMatchObject({
    value: { api: { url, tls: {} } },
  });
});

it("trusts all certificates of CONSUL_CAPATH, unless a file is named", async () => {
  const pem = (text: string): string => `-----BEGIN CERTIFICATE-----\n${text}\n-----END CERTIFICATE-----`;
  const authorities = path.join(folder, "authorities");
  mkdirSync(path.join(authorities, "older"), { recursive: true });
  for (const name of ["one", "two"]) writeFileSync(path.join(authorities, `${name}.pem`), pem(name));
  writeFileSync(path.join(authorities, "README"), "not a certificate");
  const environment = { CONSUL_HTTP_ADDR: "https://a:8501", CONSUL_CAPATH: authorities };
  expect(await resolveApiTarget({ http: true }, environment)).toMatchObject({
    value: { api: { tls: { ca: `${pem("one")}\n${pem("two")}` } } },
  });
  expect(await resolveApiTarget({ http: true, caFile: file("own.pem", "own") }, environment)).toMatchObject({
    value: { api: { tls: { ca: "own" } } },
  });
  const empty = await resolveApiTarget(
    { http: true },
    { ...environment, CONSUL_CAPATH: path.join(authorities, "older") },
  );
  expect(empty.ok ? "" : empty.error).toContain("CONSUL_CAPATH");
});

const PEM = "-----BEGIN CERTIFICATE-----\nown\n-----END CERTIFICATE-----";

async function caWith(environment: Record<string, string>): Promise<string | undefined> {
  const target = await resolveApiTarget({ http: "https://a:8501" }, environment);
  return target.ok && target.value?.api.kind === "consulHttp"
    ? target.value.api.tls?.ca
    : expect.unreachable();
}

it("finds certificates in subfolders of CONSUL_CAPATH", async () => {
  mkdirSync(path.join(folder, "nested", "fra"), { recursive: true });
  file(path.join("nested", "fra", "ca.pem"), PEM);
  expect(await caWith({ CONSUL_CAPATH: path.join(folder, "nested") })).toBe(PEM);
});

it("takes an address without a host for this machine", async () => {
  expect(await resolveApiTarget({ http: true }, { CONSUL_HTTP_ADDR: ":8500" })).toMatchObject({
    value: { address: "http://127.0.0.1:8500" },
  });
});

it("takes the token from Consul's variable if its token file is empty", async () => {
  const environment = { CONSUL_HTTP_TOKEN_FILE: file("empty", "\n"), CONSUL_HTTP_TOKEN: "kept" };
  expect(await resolveApiTarget({ http: true }, environment)).toMatchObject({
    value: { api: { token: bytes("kept") } },
  });
});

it("asks nobody in clear while CONSUL_HTTP_SSL says neither yes nor no", async () => {
  const place = await resolveApiTarget({ http: "http://10.0.0.1:8500" }, { CONSUL_HTTP_SSL: "yes" });
  expect(place.ok ? "" : place.error).toContain('CONSUL_HTTP_SSL is "yes"');
});

it("takes all of Nomad's variables with a bare --http where Consul has no address", async () => {
  const environment = {
    NOMAD_ADDR: "https://nomad.example",
    NOMAD_TOKEN: "for-nomad",
    NOMAD_CACERT: file("nomad.pem", "CA of Nomad"),
    CONSUL_HTTP_TOKEN: "for-consul",
    CONSUL_CACERT: file("consul.pem", "CA of Consul"),
  };
  const api = { url: "https://nomad.example:443", token: bytes("for-nomad"), tls: { ca: "CA of Nomad" } };
  expect(await resolveApiTarget({ http: true }, environment)).toMatchObject({ value: { api } });
  const both = { ...environment, CONSUL_HTTP_ADDR: "10.0.0.1:8500" };
  expect(await resolveApiTarget({ http: environment.NOMAD_ADDR }, both)).toMatchObject({ value: { api } });
  const refused = await resolveApiTarget({ http: true }, both);
  expect(refused.ok ? "" : refused.error).toContain('--http "$CONSUL_HTTP_ADDR" or --http "$NOMAD_ADDR"');
});

it("takes Serf's variables with a bare --rpc", async () => {
  const place = await resolveApiTarget(
    { rpc: true },
    { SERF_RPC_ADDR: "10.0.0.1:7374", SERF_RPC_AUTH: "hush" },
  );
  expect(place).toEqual({
    ok: true,
    value: {
      address: "10.0.0.1:7374",
      kind: "serf",
      seed: { host: "10.0.0.1", port: 7374 },
      api: { kind: "serfRpc", authKey: bytes("hush") },
    },
  });
});

it.each([
  [{ http: true, rpc: true } as const, "one of them"],
  [{ http: "ftp://x" }, "http://"],
  [{ http: "10.0.0.1", tokenFile: "/nowhere/token" }, "token file"],
  [{ http: "10.0.0.1", tokenFile: "binary" }, "no token has"],
])("says what is wrong with %j", async (flags, words) => {
  const named =
    "tokenFile" in flags && flags.tokenFile === "binary"
      ? { ...flags, tokenFile: file("b", "a\u0001b") }
      : flags;
  const place = await resolveApiTarget(named, {});
  expect(place.ok ? "" : place.error).toContain(words);
});

it.each(["utf8", "utf16le"] as const)("reads certificates in %s with a byte order mark", async (encoding) => {
  const authorities = mkdtempSync(path.join(folder, "marked-"));
  writeFileSync(path.join(authorities, "ca.pem"), `\ufeff${PEM}`, encoding);
  expect(await caWith({ CONSUL_CACERT: path.join(authorities, "ca.pem") })).toBe(PEM);
  expect(await caWith({ CONSUL_CAPATH: authorities })).toBe(PEM);
});
