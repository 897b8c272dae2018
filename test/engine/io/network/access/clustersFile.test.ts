import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import path from "node:path";
import { afterAll, assert, expect, it } from "vitest";
import { readClustersFile } from "../../../../../engine/io/network/access/clustersFile.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-clusters-"));
const FILE = path.join(folder, "clusters.yaml");
writeFileSync(path.join(folder, "token.txt"), "secret");
afterAll(() => rmSync(folder, { recursive: true }));

const TOKEN = "6f1c0b1e-52a4-4d0e-9d55-0c8e1f6a7b21";
const KEY = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=";
const GOOD = "logs:\n  addresses: 10.3.0.4:7946\n";
const PROD = `# Ours
prod: &prod
  addresses: [https://10.1.0.4:8501, 10.1.0.4:8301]
  cidr: 10.1.0.0/16, 10.2.0.0/16
  token-file: token.txt
  ca-file: ~/ca.pem
  label: 010
  ask-servers: false
staging:
  <<: *prod
  addresses:
    - "[fd00::4]:8301"
`;

function read(content: string | Buffer) {
  writeFileSync(FILE, content);
  return readClustersFile(FILE);
}

it.each([
  ["UTF-8", PROD],
  ["UTF-8 with a mark and CRLF", `\uFEFF${PROD.replaceAll("\n", "\r\n")}`],
  ["UTF-8 with CR", PROD.replaceAll("\n", "\r")],
  ["UTF-16", Buffer.from(`\uFEFF${PROD}`, "utf16le")],
])("reads each entry's options from %s, with paths that begin at the file", async (_, content) => {
  const file = await read(content);
  assert(file.ok);
  const options = {
    cidr: ["10.1.0.0/16", "10.2.0.0/16"],
    tokenFile: path.join(folder, "token.txt"),
    caFile: path.join(homedir(), "ca.pem"),
    label: "010",
    askServers: false,
  };
  expect([...file.value.entries]).toEqual([
    ["prod", { ok: true, value: { ...options, addresses: ["https://10.1.0.4:8501", "10.1.0.4:8301"] } }],
    ["staging", { ok: true, value: { ...options, addresses: ["[fd00::4]:8301"] } }],
  ]);
});

it.each(["", "# Nothing yet\n", "---\n", "version: 1\n"])("finds no cluster in %j", async (text) => {
  expect(await read(text)).toEqual({ ok: true, value: { path: FILE, entries: new Map() } });
});

it.each([
  [`  addresses: a:1\n  token: ${TOKEN}`, 3, "write token-file as the key"],
  [`  addresses: a:1\n  token-file: ${TOKEN}`, 3, "never the secret itself"],
  [`  addresses: a:1\n  key-file: ${KEY}`, 3, "never the secret itself"],
  [`  addresses: a:1\n  ${TOKEN}:`, 3, "Write one of addresses, kube"],
  [`  addresses: https://kim:${TOKEN}@a:1`, 2, "leave out the login"],
  ["  address: a:1", 2, "write addresses as the key"],
  ["  addresses: a:1\n  tlsServerName: a", 3, "write tls-server-name as the key"],
  ["  addresses: a:99999", 2, "write URLs such as"],
  ["  addresses: a:1\n  cidr: [10.1.0.0/33]", 3, "write ranges such as"],
  ["  addresses: a:1\n  via: -oProxyCommand=x", 3, "write ssh://HOST"],
  ["  addresses: a:1\n  ring: maybe", 3, "write one of true, false"],
  ["  addresses: a:1\n  label:", 3, "label needs a value"],
  ["  addresses: a:1\n  addresses: b:1", 3, "written twice"],
  ["  addresses: a:1\n  kube: prod", 1, "leave out addresses"],
  ["  cidr: 10.1.0.0/16", 1, "add its addresses"],
  ["  - a:1", 1, "indent its options"],
  ["  <<: *nowhere", 1, "indent its options"],
  ["  addresses: a:1\nprod:\n  addresses: b:1", 3, "two clusters named prod"],
])(
  "gives the line of %j and what to write, shows no secret, and keeps the other entry",
  async (text, line, advice) => {
    const file = await read(`prod:\n${text}\n${GOOD}`);
    assert(file.ok);
    const prod = file.value.entries.get("prod");
    assert(prod?.ok === false);

    expect(prod.error).toContain(`${FILE}, line ${line}: `);
    expect(prod.error).toContain(advice);
    expect([TOKEN, KEY].filter((secret) => prod.error.includes(secret))).toEqual([]);
    expect(file.value.entries.get("logs")?.ok).toBe(true);
  },
);

it.each([
  ["prod:\n\taddresses: a:1\n", "line 2: indent with spaces"],
  [`prod:\n  token-file: "${TOKEN}\n`, "isn't valid YAML"],
  ["prod:\n  addresses:\u00A0a:1\n  label: x\n", "line 2: replace the no-break space"],
  ["- prod\n", "line 1: begin each cluster with its name"],
  [`version: 2\n${GOOD}`, "a newer Lanekeeper wrote it"],
])("refuses the whole of %j", async (text, fault) => {
  const file = await read(text);
  assert(!file.ok);
  expect(file.error).toContain(fault);
  expect(file.error).not.toContain(TOKEN);
});

it("needs a file only if the user has named it", async () => {
  expect(await readClustersFile()).toMatchObject({ ok: true, value: { entries: new Map() } });
  expect(await readClustersFile(path.join(folder, "none.yaml"))).toMatchObject({ ok: false });
});

it.each([
  ["brackets", "[".repeat(800_000), "holds too much"],
  ["keys", `prod:\n${"  a: b\n".repeat(80_000)}`, "holds too much"],
  ["aliases", `${PROD}${"other: *prod\n".repeat(1_000)}`, "more than 500 aliases"],
  ["bytes", "#".repeat(2_000_000), "more than 1 MB"],
])("refuses a file with too many %s before it is parsed", async (_, text, says) => {
  writeFileSync(FILE, text);
  expect(await readClustersFile(FILE)).toEqual({ ok: false, error: expect.stringContaining(says) as string });
});

it("reads 400 clusters", async () => {
  const entry = PROD.slice(PROD.indexOf("\n  addresses"), PROD.indexOf("staging"));
  writeFileSync(FILE, Array.from({ length: 400 }, (_, at) => `c${at}:${entry}`).join(""));
  const file = await readClustersFile(FILE);
  expect(file.ok && [...file.value.entries.values()].filter(({ ok }) => ok)).toHaveLength(400);
});
