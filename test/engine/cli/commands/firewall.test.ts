/** The commands as a person runs them, on a saved list. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runInProcess as run } from "../../../support/inProcess.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-cli-"));
const list = path.join(folder, "members.txt");

beforeAll(() => {
  writeFileSync(
    list,
    `Node    Address          Status  Type    Build  Protocol  DC   Segment
srv-1   10.1.0.10:8301   alive   server  1.8.7  2         dc1  <all>
web-1   10.1.0.11:8301   alive   client  1.8.7  2         dc1  <default>
srv-9   10.2.0.10:8301   failed  server  1.8.7  2         dc2  <all>
odd     10.3.0.1:7946    failed  unknown unknown unknown  unknown  <default>
`,
  );
});

afterAll(() => rmSync(folder, { recursive: true }));

describe("lanekeeper firewall", () => {
  it("exits with 1 if a network ACL has no room for the rules, and with 0 after its advice", async () => {
    const rows = [1, 2].flatMap((side) =>
      Array.from(
        { length: 10 },
        (_, at) => `m${side}-${at} 10.${side}.0.${2 * at + 1}:8301 alive client 1.8.7 2 dc${side}`,
      ),
    );
    const scattered = path.join(folder, "scattered.txt");
    writeFileSync(scattered, ["Node Address Status Type Build Protocol DC", ...rows].join("\n"));
    const words = [
      "firewall",
      "--from",
      scattered,
      "--a",
      "dc1",
      "--b",
      "dc2",
      "--format",
      "aws-network-acl",
    ];
    const { status, stderr } = await run(...words);
    expect([status, stderr]).toEqual([1, expect.stringContaining("needs 20, and has room for 18")]);
    expect((await run(...words, "--widen", "24,64")).status).toBe(0);
  });

  it("takes two lanes of agent configs, and asks whose an address is that only join lists name", async () => {
    const configs = path.join(folder, "configs");
    for (const [dc, subnet] of [
      ["dc1", 1],
      ["dc2", 2],
    ] as const) {
      const place = path.join(configs, dc);
      mkdirSync(place, { recursive: true });
      const text = `datacenter = "${dc}"\nbind_addr = "10.${subnet}.0.10"\nretry_join = ["10.${subnet}.0.11"]\nports { serf_lan = 8${subnet}01 }\n`;
      writeFileSync(path.join(place, "server.hcl"), text);
    }
    const from = ["firewall", "--from", configs, "--b", "dc2"];
    const asked = await run(...from, "--a", "dc1");
    expect(asked).toMatchObject({ status: 1, stdout: "" });
    expect(asked.stderr).toContain("10.1.0.11 (joined by dc1), 10.2.0.11 (joined by dc2)");
    const { stdout, stderr } = await run(...from, "--a", "dc1,10.1.0.0/16", "--assign", "10.2.0.11=b");
    expect(stdout).toContain("drop tcp+udp to port 8101 from 10.");
    expect(stdout).toContain("10.2.0.10/31");
    expect(stderr).toContain("A single missing host keeps the pools connected");
    expect((await run(...from, "--a", "dc9")).stderr).toContain("there are dc1 (consul), dc2 (consul)");
  });

  it("asks for a member that has no side, and writes nothing", async () => {
    const { status, stdout, stderr } = await run("firewall", "--from", list, "--a", "dc1", "--b", "dc2");
    expect({ status, stdout }).toEqual({ status: 1, stdout: "" });
    expect(stderr).toMatch(/No side was chosen for odd\..* For each, add --assign NAME=a/);
  });

  it("prints the rules, with every member on a side", async () => {
    const { status, stdout } = await run(
      "firewall",
      "--from",
      list,
      "--a",
      "dc1",
      "--b",
      "dc2",
      "--assign",
      "odd=b",
    );
    expect(status).toBe(0);
    expect(stdout).toMatch(/^#!\/bin\/sh\n/);
    expect(stdout).toContain("10.2.0.10/32, 10.3.0.1/32");
  });

  it("takes ranges for sides, reads standard input and writes a whole set", () => {
    const output = path.join(folder, "set");
    const args = [
      "firewall",
      "--from",
      "-",
      "--a",
      "10.1.0.0/16",
      "--b",
      "10.2.0.0/16,10.3.0.1",
      "--format",
      "iptables",
      "-o",
      output,
    ];
    const { status } = spawnSync(process.execPath, ["dist/lanekeeper.cjs", ...args], {
      input: readFileSync(list),
      encoding: "utf8",
    });
    expect(status).toBe(0);
    expect(readdirSync(output).sort()).toEqual(["README.md", "rules.sh", "rules.txt", "undo.sh"]);
    expect(readFileSync(path.join(output, "README.md"), "utf8")).toContain(
      "How to know that the pools are isolated",
    );
  });

  it.each([
    ["has no address", "10.2.0.10:8301 ", "x.x.x.xx:8301  ", "no address for srv-9 (", "line 4)"],
    ["was cut off", /srv-9.*/, "srv-9   10.2", "line 4 may be a member", "srv-9 10.2"],
  ])("names a member whose row %s, and writes nothing", async (_, whole, damaged, ...said) => {
    const file = path.join(folder, "damaged.txt");
    writeFileSync(file, readFileSync(list, "utf8").replace(whole, damaged));
    for (const command of [["firewall"], ["unmix", "plan", "-o", path.join(folder, "case")]]) {
      const sides = ["--from", file, "--a", "dc1", "--b", "dc2", "--assign", "odd=b"];
      const { status, stdout, stderr } = await run(...command, ...sides);
      expect({ status, stdout }).toEqual({ status: 1, stdout: "" });
      for (const words of said) expect(stderr.replace(/ +/g, " ")).toContain(words);
    }
  });

  it.each([
    [["--format", "no-such-format"], "no-such-format"],
    [["--widen", "99,1"], "--widen needs"],
    [["--confirm-within", "soon"], "--confirm-within needs"],
    [["--assign", "odd=c"], "is not NAME=a"],
    [["--assign", "nobody=a"], 'no member is named "nobody"'],
  ])("refuses %s as wrong use", async (words, reason) => {
    const { status, stderr } = await run("firewall", "--from", list, "--a", "dc1", "--b", "dc2", ...words);
    expect(status).toBe(2);
    expect(stderr).toContain(reason);
  });

  it("asks whether a list is of a ring, and never advises one what is right for Serf", async () => {
    const ring = path.join(folder, "ring.txt");
    const rows = [
      "loki-0-988c85b6  10.1.0.1",
      "loki-1-4802b825  10.1.0.2",
      "tempo-querier-0-bb11ec20  10.2.0.1",
    ];
    writeFileSync(ring, rows.map((row) => `${row}:7946  alive\n`).join(""));
    const sides = ["--from", ring, "--a", "10.1.0.0/16", "--b", "10.2.0.0/16"];
    const runbook = ["unmix", "plan", "-o", path.join(folder, "ring")];
    for (const command of [["firewall"], ["force-leave"], runbook]) {
      const asked = await run(...command, ...sides);
      expect(asked).toMatchObject({ status: 2, stdout: "" });
      expect(asked.stderr).toContain("--ring or --no-ring");
    }
    const keys = ["firewall", ...sides, "--format", "gossip-keys"];
    expect((await run(...keys, "--ring")).stdout).toContain("cluster_label: side-a");
    expect((await run(...keys, "--no-ring")).stdout).toContain("serf keygen");
    const refused = await run("force-leave", ...sides, "--ring");
    expect(refused).toMatchObject({ status: 1, stdout: "" });
    expect(refused.stderr).toContain("lanekeeper unmix plan");
    expect((await run("firewall", "--from", list, "--a", "dc1", "--b", "dc2", "--ring")).stderr).toContain(
      "lists agents of Consul",
    );
  });

  it("says what is wrong with a file that is no member list", async () => {
    const file = path.join(folder, "notes.txt");
    writeFileSync(file, "meeting at noon\n");
    const { status, stderr } = await run("firewall", "--from", file, "--a", "dc1", "--b", "dc2");
    expect({ status, said: stderr.includes("has no list of members") }).toEqual({
      status: 2,
      said: true,
    });
  });
});

describe("lanekeeper force-leave", () => {
  it("writes one script a side, in the words of the product", async () => {
    const output = path.join(folder, "leave");
    const { status, stderr } = await run(
      "force-leave",
      "--from",
      list,
      "--a",
      "dc1",
      "--b",
      "dc2",
      "--assign",
      "odd=b",
      "-o",
      output,
    );
    expect(status).toBe(0);
    expect(stderr).toContain("dc1: 2 to force-leave, 0 left out");
    expect(readdirSync(output).sort()).toEqual([
      "force-leave-a.sh",
      "force-leave-a.txt",
      "force-leave-b.sh",
      "force-leave-b.txt",
    ]);
    const script = readFileSync(path.join(output, "force-leave-a.sh"), "utf8");
    expect(script).toContain("consul force-leave");
    expect(script.match(/(?<=^ +)leave '.*'$/gm)).toEqual(["leave 'srv-9'", "leave 'odd'"]);
  });

  it("ends with 1 where nobody may be forced out", async () => {
    const alive = path.join(folder, "alive.txt");
    writeFileSync(alive, readFileSync(list, "utf8").replaceAll("failed", "alive "));
    const { status, stderr } = await run(
      "force-leave",
      "--from",
      alive,
      "--a",
      "dc1",
      "--b",
      "dc2",
      "--assign",
      "odd=b",
      "--format",
      "http",
    );
    expect(status).toBe(1);
    expect(stderr).toContain("left out: srv-9: it is still alive");
  });

  it("takes a mistyped file for a file, and asks no name server", async () => {
    const { status, stderr } = await run("force-leave", "--from", "nothere.txt", "--a", "dc1", "--b", "dc2");
    expect({ status, stderr }).toEqual({ status: 2, stderr: "lanekeeper: there is no file nothere.txt\n" });
  });

  it("forces nobody out because of a side that does not exist", async () => {
    const { status, stdout, stderr } = await run(
      "force-leave",
      "--from",
      list,
      "--a",
      "dc1",
      "--b",
      "dc7",
      "--assign",
      "srv-9=apart",
      "odd=apart",
    );
    expect({ status, stdout }).toEqual({ status: 1, stdout: "" });
    expect(stderr).toContain('side "dc7" has no members');
  });

  it("wants a live pool for a filter", async () => {
    expect(await run("force-leave", "--from", list, "--filter", "state:failed")).toMatchObject({ status: 2 });
  });
});
