/** Files as PowerShell, Notepad and older editors save them, through the commands that read them. */
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { readKeyFile, readTokenFile } from "../../../engine/io/files/secretFiles.ts";
import { runInProcess } from "../../support/inProcess.ts";
import { ShellFolder } from "../../support/shell.ts";

const marked = (text: string): string => `\ufeff${text.replaceAll("\n", "\r\n")}`;
const WITH_MARK = {
  "UTF-8": (text: string) => Buffer.from(marked(text)),
  "UTF-16": (text: string) => Buffer.from(marked(text), "utf16le"),
  "UTF-16, the larger byte first": (text: string) => Buffer.from(marked(text), "utf16le").swap16(),
};
const ansi = (text: string): Buffer => Buffer.from(text, "latin1");

/** Writes the files into a new folder, and returns the path of a name in it. */
function saved(files: Readonly<Record<string, string | Buffer>>): (name?: string) => string {
  const folder = new ShellFolder().path;
  for (const [name, content] of Object.entries(files)) writeFileSync(path.join(folder, name), content);
  return (name = "") => path.join(folder, name);
}

const AGENT = 'datacenter = "fra"\ndata_dir = "/opt/consul"\nrejoin_after_leave = true\n';
const RAISED = "rules:\n  rejoin-after-leave: error\n";
const MEMBERS = `Node   Address        Status  Type    Build  Protocol  DC   Segment
srv-1  10.1.0.1:8301  alive   server  1.8.7  2         fra  <all>
web-1  10.1.0.2:8301  alive   client  1.8.7  2         fra  <default>
srv-2  10.2.0.1:8301  alive   server  1.8.7  2         ams  <all>
`;
const firewall = (file: string) => runInProcess("firewall", "--from", file, "--a", "fra", "--b", "ams");

describe.each(Object.entries(WITH_MARK))("%s with a byte order mark", (_, encode) => {
  it("lanekeeper.yaml applies", async () => {
    const at = saved({ "agent.hcl": AGENT, "lanekeeper.yaml": encode(RAISED) });
    const { status, stdout } = await runInProcess("lint", at());
    expect(stdout).toMatch(/error .* rejoin-after-leave/);
    expect(status).toBe(1);
  });

  it("a baseline hides its findings, and can be written again", async () => {
    const at = saved({ "agent.hcl": AGENT, "lanekeeper.yaml": RAISED });
    const write = () => runInProcess("lint", at(), "--write-baseline", at("known"));
    await write();
    writeFileSync(at("known"), encode(readFileSync(at("known"), "utf8")));
    expect(await runInProcess("lint", at(), "--baseline", at("known"))).toMatchObject({ status: 0 });
    expect(await write()).toMatchObject({ status: 0 });
  });

  it.each([
    ["agent.hcl", 'retry_join = ["10.1.0.1:8302"]\ndatacenter = "fra"\n'],
    ["agent.json", '{ "datacenter": "fra", "retry_join": ["10.1.0.1:8302"] }'],
  ])("%s is read, and the mark that its agent refuses is reported", async (name, text) => {
    const { stdout } = await runInProcess("lint", saved({ [name]: encode(text) })());
    expect(stdout).toMatch(/1:1 +error +The file starts with a byte order mark; the agent refuses it/);
    expect(stdout).toContain("lan-join-wan-port");
  });

  it.each<Record<string, string>>([
    { Dockerfile: 'FROM hashicorp/consul\nCMD ["agent", "-retry-join", "10.1.0.1:8302"]\n' },
    { consul: "[Service]\nExecStart=/usr/bin/consul agent -retry-join 10.1.0.1:8302\n" },
    { "run.sh": "# lanekeeper-disable lan-join-wan-port\nconsul agent -retry-join 10.1.0.1:8302\n" },
    {
      ".env": "SEED=10.1.0.1:8302\n",
      "compose.yaml":
        "services:\n  c:\n    image: hashicorp/consul\n    command: agent -retry-join ${SEED}\n",
    },
  ])("the mark doesn't hide the first line of a file: %#", async (files) => {
    const at = saved(files);
    const lint = () => runInProcess("lint", at(), "--show", "information");
    const clean = await lint();
    for (const [name, text] of Object.entries(files)) writeFileSync(at(name), encode(text));
    expect(clean.stdout).toMatch(/lan-join-wan-port|1 finding excused/);
    expect(await lint()).toEqual(clean);
  });

  it("--fix changes a value in the first line, and no other byte", async () => {
    const text = 'datacenter = "OSL" # Büro\nretry_join = ["10.1.0.11"]\n';
    const at = saved({ "agent.hcl": encode(text) });
    await runInProcess("lint", at(), "--fix");
    expect(readFileSync(at("agent.hcl"))).toEqual(encode(text.replace("OSL", "osl")));
  });

  it("a file that is too large to be linted prevents an all-clear if it has a join", async () => {
    const rendered = encode(`${"# filler\n".repeat(250_000)}args: [-retry-join=10.1.0.1]\n`);
    const { status, stderr } = await runInProcess(
      "lint",
      saved({ "agent.hcl": AGENT, "all.yaml": rendered })(),
    );
    expect([status, stderr]).toEqual([2, expect.stringContaining("cannot read all.yaml")]);
  });

  it("a key and a token are read", async () => {
    const key = Buffer.alloc(32, 7);
    const at = saved({ key: encode(`${key.toString("base64")}\n`), token: encode("a-token\n") });
    const keys = await readKeyFile(at("key"));
    expect(keys.ok && keys.value.map((each) => Buffer.from(each.reveal()))).toEqual([key]);
    expect(await readTokenFile(at("token"))).toEqual({ ok: true, value: "a-token" });
  });
});

it.each(["lanekeeper.yaml", "agent.hcl"])(
  "%s in UTF-16 without a mark is refused, not ignored",
  async (name) => {
    const files = { "agent.hcl": AGENT, "lanekeeper.yaml": RAISED };
    const at = saved({ ...files, [name]: Buffer.from(files[name as keyof typeof files], "utf16le") });
    const { status, stderr } = await runInProcess("lint", at());
    expect(stderr).toContain(`${name}: not a text file in UTF-8, or in UTF-16 with a byte order mark`);
    expect(status).toBe(2);
  },
);

it.each([
  ["gossip_key", "127.0.0.1:1", "--key-file"],
  ["prod.token", "http://127.0.0.1:1", "--token-file"],
  ["ca.pem", "https://127.0.0.1:1", "--ca-file"],
])("%s in UTF-16 without a mark is refused with that cause", async (name, address, option) => {
  const at = saved({ [name]: Buffer.from(`${Buffer.alloc(32, 7).toString("base64")}\r\n`, "utf16le") });
  const { status, stderr } = await runInProcess("observe", address, "--once", option, at(name));
  expect(stderr).toContain("not a text file in UTF-8, or in UTF-16 with a byte order mark");
  expect(status).toBe(2);
});

it("a token file with the whole output of the command that made it is named, and not quoted", async () => {
  const at = saved({ token: WITH_MARK["UTF-16"]("AccessorID: an-id\nSecretID:   a-secret\n") });
  const { stderr } = await runInProcess("observe", "http://127.0.0.1:1", "--token-file", at("token"));
  expect(stderr).toContain(`${at("token")} has characters that no token has`);
  expect(stderr).not.toContain("a-secret");
});

describe("bytes that aren't UTF-8", () => {
  const SAID = "This line has bytes that aren't UTF-8";
  const json = JSON.stringify(
    ["srv-1", "küche"].map((Name, i) => ({
      Name,
      Addr: `10.1.0.${i + 1}`,
      Port: 8301,
      Status: 1,
      Tags: { dc: "fra" },
    })),
    undefined,
    1,
  );

  it.each([
    ["a member's name", MEMBERS.replace("web-1", "küche"), 3],
    ["a datacenter", MEMBERS.replace("ams", "köl"), 4],
    ["an address", MEMBERS.replace("10.1.0.2", "10.1.0.²"), 3],
    ["the spaces of a table", MEMBERS.replaceAll(" ", "\u00a0"), 2],
    ["every other space", MEMBERS.replaceAll("  ", " \u00a0"), 2],
    ["a name in JSON", json, 12],
  ])("in %s get no firewall rules, but their file and line", async (_, text, line) => {
    const file = saved({ "members.txt": ansi(text) })("members.txt");
    const { status, stdout, stderr } = await firewall(file);
    expect(stderr).toContain(`${file}: line ${line}: ${SAID}`);
    expect([status, stdout]).toEqual([2, ""]);
  });

  it.each([
    ["a member list", MEMBERS.replace("web-1", "küche").replace("ams", "fra"), 3],
    ["a log", "2026/03/01 10:00:00 [INFO] serf: EventMemberJoin: küche 10.1.0.2\n", 1],
    [
      "Raft's peers",
      "Node   ID  Address        State   Voter  RaftProtocol\nküche  a1  10.1.0.1:8300  leader  true   3\n",
      2,
    ],
  ])("in a name of %s prevent an all-clear", async (_, text, line) => {
    const { status, stdout } = await runInProcess("diagnose", saved({ "a.txt": ansi(text) })("a.txt"));
    expect(stdout).toMatch(new RegExp(`a.txt, line ${line} .*${SAID}`));
    expect(status).not.toBe(0);
  });

  it("in the prose around a member list change nothing", async () => {
    const text = `Grüße aus Köln:\n\n${MEMBERS}\nSchöne Grüße.\n`;
    const file = saved({ "mail.txt": text })("mail.txt");
    const clean = await runInProcess("diagnose", file);
    writeFileSync(file, ansi(text));
    expect(await runInProcess("diagnose", file)).toEqual(clean);
  });

  it.each([
    ["agent.hcl", `${AGENT}node_name = "küche"\n`, 4],
    ["agent.hcl", `${AGENT}retry_join = [\n  "büro.example",\n]\n`, 5],
    ["start.sh", "#!/bin/sh\nconsul agent -data-dir /opt/consul -datacenter köln\n", 2],
    ["loki.yaml", "memberlist:\n  cluster_label: köln\n  join_members: [loki:7946]\n", 2],
  ])("in a name of %s are its only error", async (name, text, line) => {
    const { stdout } = await runInProcess("lint", saved({ [name]: ansi(text) })());
    expect(stdout.match(/^.* error .*$/gm)?.filter((row) => /^ +\d/.test(row))).toEqual([
      expect.stringMatching(new RegExp(`^ +${line}:\\d+ +error +${SAID}`)),
    ]);
  });

  it("in a comment or a free-form value change nothing", async () => {
    const files = {
      "agent.hcl": `# Büro\n${AGENT}node_meta { city = "Köln" }\n`,
      "lanekeeper.yaml": `# Büro\n${RAISED}`,
    };
    const at = saved(files);
    const clean = await runInProcess("lint", at());
    for (const [name, text] of Object.entries(files)) writeFileSync(at(name), ansi(text));
    expect(await runInProcess("lint", at())).toEqual(clean);
  });

  it("in a glob of lanekeeper.yaml, a path of a baseline, or a token are refused at their line", async () => {
    const entry = '{ "path": "büro.hcl", "rule": "a", "fingerprint": "b" }';
    const at = saved({
      rules: ansi("version: 1\nignore: [büro/**]\n"),
      known: ansi(`{ "version": 1, "findings": [\n${entry}\n] }`),
      token: ansi("geheim-ü\n"),
    });
    expect((await runInProcess("lint", at(), "--config", at("rules"))).stderr).toContain(
      `rules:2:10: ${SAID}`,
    );
    expect((await runInProcess("lint", at(), "--baseline", at("known"))).stderr).toContain(
      `known: line 2: ${SAID}`,
    );
    expect(await readTokenFile(at("token"))).toMatchObject({
      error: expect.stringContaining(`token: line 1: ${SAID}`) as unknown,
    });
  });
});
