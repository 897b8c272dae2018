/** The printed script in real shells, with stand-ins for all programs that would ask an agent or this machine. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { COLLECT_SCRIPT } from "../../../../engine/cli/commands/collect.ts";
import { diagnose } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { outcomeOf } from "../../../../engine/view/report/verdicts.ts";
import { SECRET_PLACES } from "../../../support/secretPlaces.ts";
import { ShellFolder } from "../../../support/shell.ts";

const PROGRAMS = ["consul", "nomad", "serf", "journalctl", "systemctl", "curl", "wget"];
const SHELLS = ["dash", "bash", "busybox"].filter(
  (shell) => spawnSync(shell, ["-c", ":"]).error === undefined,
);
const FILE = `lanekeeper-${hostname()}.txt`;
let folder = "";
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), "lk-collect-"));
  for (const program of PROGRAMS) standIn(program, "echo 'connection refused' >&2; exit 1");
});
afterEach(() => rmSync(folder, { recursive: true }));

function standIn(program: string, body: string): void {
  writeFileSync(path.join(folder, program), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
}

function collect(
  words: readonly string[] = [],
  shell = "sh",
): { status: number | null; out: string; err: string } {
  const sh = shell === "busybox" ? ["sh"] : [];
  const run = spawnSync(shell, [...sh, "-s", "--", ...words], {
    cwd: folder,
    input: COLLECT_SCRIPT,
    encoding: "utf8",
    env: { PATH: `${folder}:${process.env["PATH"] ?? ""}` },
  });
  return { status: run.status, out: run.stdout, err: run.stderr };
}

const MEMBERS = `Node   Address         Status  Tags
oak-1  10.1.0.4:8301   alive   dc=oak,id=6b1d3c52-90aa-4f0e-8f5c-2b7a9e114c3d,role=consul,expect=1
elm-1  10.2.0.4:8301   alive   dc=elm,id=7c1d3c52-90aa-4f0e-8f5c-2b7a9e114c3d,role=consul,expect=1`;

const SECRETS = ["nT2mB8Qe0yHq5o1rKX3uJA==", "6b1d3c52-90aa-4f0e-8f5c-2b7a9e114c3d", "correct-horse"];
const PLACES = SECRET_PLACES.filter((place) => !place.includes("\n"));
const PLACES_BELOW = [
  ...SECRET_PLACES.filter((place) => place.includes("\n")),
  "The bootstrap token is:\nSECRET",
  "SecretID:\n\n  SECRET",
  "TOKEN\nSECRET",
  '"encrypt":\r\n  "SECRET",\r',
  '"name": "NOMAD_TOKEN",\n"value": "SECRET"',
  "args:\n- -token\n- SECRET",
  '[\n  "-rpc-auth",\n  "SECRET"\n]',
  "  consul members -token \\\nSECRET -detailed",
  "password: >-\n  two words\n  and SECRET",
  "tokens:\n- a-first-one\n- SECRET",
  "tokens:\n  # For the agents\n  dns:\n    first: a\n  other: SECRET",
  'tokens = {\nfirst = "a"\nsecond = "SECRET"\n}',
  '"passwords": [\n  "a",\n  "SECRET"\n]',
  "-----BEGIN EC PRIVATE KEY-----\nabcd\nSECRET\n-----END EC PRIVATE KEY-----",
];
/** What stands before each line of a log. */
const SOURCES = [
  "",
  "2026-11-23T01:38:28+00:00 oak-1 deploy[412]: ",
  "Nov  3 01:38:28 oak-1 cloud-init: ",
  "2026-11-23T01:38:28.257Z stdout F ",
  "consul-1  | ",
];

function collected(log: string): string {
  writeFileSync(path.join(folder, "a.log"), log);
  return collect(["-", "a.log"]).out.split("a.log\n")[1] ?? "";
}

describe("the script of `lanekeeper collect`", () => {
  it.each(SHELLS)(
    "writes in %s what could be read, says what could not, and names the next command",
    (shell) => {
      standIn(
        "consul",
        `[ "$*" = "members -detailed" ] && cat <<'END' || { echo 'Permission denied' >&2; exit 1; }\n${MEMBERS}\nEND`,
      );
      const { status, out, err } = collect([], shell);
      expect({ status, err }).toEqual({ status: 0, err: "" });
      expect(out).toContain("Not read: consul operator raft list-peers -stale: Permission denied");
      expect(out).toContain("Not read: serf members: connection refused");
      expect(out.trimEnd().split("\n").at(-1)).toMatch(new RegExp(`&& lanekeeper diagnose ${FILE}$`));
      const text = readFileSync(path.join(folder, FILE), "utf8");
      expect(text).toContain(`[${hostname()}]$ consul members -detailed\n${MEMBERS}\n`);
      const { report, unread } = diagnose([{ name: FILE, text }], []);
      expect({ outcome: outcomeOf(report), unread }).toEqual({ outcome: "merged", unread: [] });
    },
  );

  it("keeps Nomad's list of servers while a region has no leader", () => {
    const list = "Name   Address   Port  Status  Leader\ns1.eu  10.1.0.4  4648  alive   false";
    standIn("nomad", `[ "$1" = server ] && echo '${list}'; echo 'Error determining leaders' >&2; exit 1`);

    const { out } = collect(["-"]);
    expect(out).toContain(`$ nomad server members -verbose\n${list}\n`);
    expect(out).toContain("not read: nomad agent-info");
  });

  it("keeps the file of an earlier run", () => {
    writeFileSync(path.join(folder, FILE), "before the merge");
    standIn("serf", "echo 'fir-1  10.1.0.4:7946  alive'");
    expect(collect().out).toContain(`lanekeeper diagnose ${FILE.replace(/\.txt$/, "-2.txt")}`);
    expect(readFileSync(path.join(folder, FILE), "utf8")).toBe("before the merge");
  });

  it("says so where nothing can be read", () => {
    expect(collect()).toMatchObject({
      status: 1,
      err: expect.stringContaining("Nothing could be read here") as string,
    });
  });

  it("reads files and pages that are named, and prints all with `-`", () => {
    const line =
      "2026-11-23T01:38:28.257Z [INFO]  agent.server.serf.lan: serf: EventMemberJoin: oak-1 10.1.0.4";
    writeFileSync(path.join(folder, "a log.txt"), line);
    standIn("curl", "echo '{\"for\": \"'$2'\"}'");
    const { out } = collect(["-", "a log.txt", "http://localhost:3100/memberlist"]);
    expect(out).toContain(`a log.txt\n${line}\n`);
    expect(out).toContain('{"for": "http://localhost:3100/memberlist"}');
    expect(existsSync(path.join(folder, FILE))).toBe(false);
  });

  it("hides what stands as a secret in a log", () => {
    const lines = PLACES.flatMap((place) => SECRETS.map((secret) => place.replace("SECRET", secret)));
    writeFileSync(path.join(folder, "a.log"), lines.join("\n"));
    const shown = collect(["-", "a.log"]).out.split("a.log\n")[1]?.split("\n").slice(0, lines.length) ?? [];
    expect(shown).toHaveLength(lines.length);
    expect(shown.filter((line) => !line.includes("•••"))).toEqual([]);
    expect(shown.filter((line) => SECRETS.some((secret) => line.includes(secret.slice(0, 12))))).toEqual([]);
  });

  it.each(SOURCES)("hides a value below its secret name, in lines that begin with '%s'", (source) => {
    const next = "2026-11-23T01:38:28.257Z [INFO]  agent: Synced node info";
    const places = PLACES_BELOW.flatMap((place) => SECRETS.map((secret) => place.replace("SECRET", secret)));
    const log = places.map((place) => `${place}\n${next}\n`.replace(/^(?=.)/gm, source)).join("");

    const shown = collected(log).split(next);

    expect(shown).toHaveLength(places.length + 1);
    expect(shown.filter((part) => SECRETS.some((secret) => part.includes(secret.slice(0, 12))))).toEqual([]);
  });

  it.each([
    "Error: no token:\n    2026-11-23T01:38:28.257Z [INFO]  agent: joined: id=ID",
    "token:\nNode ID: 'ID'",
    "token:\nnode_id: ID",
    "token:\noak-1  ID  10.1.0.4:8300  leader  true",
    "secrets:\n  node_id: ID",
    'tokens {\n}\nleader = "ID"',
    "token = <<EOT\na\nEOT\nID",
    "args:\n- -token\n- a\n- -node-id\n- ID",
    "Servers:\n   a\n      Name: token-server\n   ID",
    'Meta\n         "token": ""\n   ID',
    "vault\n  token_expire_time =\nID",
  ])("keeps the ID of a node or a Raft peer in %j", (place) => {
    const id = "7c1d3c52-90aa-4f0e-8f5c-2b7a9e114c3d";
    expect(collected(place.replace(/ID(?!:)/, id))).toContain(id);
  });

  it("hides tokens without a name, and licenses", () => {
    const tail = "aB3".repeat(8);
    standIn("serf", `echo 'renew s.${tail} https://${tail}@example.net 02MV4UU43BK5${tail}'`);
    expect(collect(["-"]).out).toContain("renew ••• https://•••@example.net •••");
  });

  it("hides a gossip key that is escaped", () => {
    const key = "nT2mB8Qe/yHq5o1r+X3uJA==";
    const escaped = [
      encodeURIComponent(key),
      encodeURIComponent(encodeURIComponent(key)),
      key.replace("/", "\\/"),
      key.replace("+", "\\u002B").replaceAll("=", "\\u003d"),
      key.replace("+", "&#43;").replace("/", "&#x2F;"),
    ];
    writeFileSync(path.join(folder, "a.log"), escaped.map((text) => `install ${text} failed\n`).join(""));
    expect(collect(["-", "a.log"]).out).toMatch(/(install •••=? failed\n){5}/);
  });

  it("goes on after a command that hangs", () => {
    standIn("timeout", 'shift; [ "$1" != consul ] || exit 124; "$@"');
    standIn("serf", "echo 'fir-1  10.1.0.4:7946  alive'");
    const { out } = collect(["-"]);
    expect(out).toContain("# not read: consul members -detailed: no answer within 30 s");
    expect(out).toContain("$ serf members\nfir-1 ");
  });

  it.skipIf(spawnSync("shellcheck", ["--version"]).error !== undefined)("is clean in shellcheck", () => {
    const { stdout } = spawnSync("shellcheck", ["-"], { input: COLLECT_SCRIPT, encoding: "utf8" });
    expect(stdout).toBe("");
  });
});

it("is written by -o, over an earlier one but not over another file", () => {
  const shell = new ShellFolder({ "mine.sh": "echo mine\n" });
  expect(shell.run("lanekeeper collect -o c.sh && lanekeeper collect -o c.sh").code).toBe(0);
  expect(shell.run("lanekeeper collect -o mine.sh").code).toBe(2);
  expect(shell.files()).toEqual({ "c.sh": COLLECT_SCRIPT, "mine.sh": "echo mine\n" });
});
