/** The generated scripts in a real shell, against a stand-in for the tool that answers from a file. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeEach, describe, expect, it } from "vitest";
import {
  bareForceLeave,
  forceLeaveScript,
} from "../../../../engine/remediate/forceLeave/forceLeaveScript.ts";
import type { LeavePlan, LeaveSet } from "../../../../engine/remediate/forceLeave/leavePlan.ts";
import {
  LEAVE_FORMATS,
  formatFunctions,
  type LeaveFormat,
} from "../../../../engine/remediate/forceLeave/leaveFormats.ts";
import { itInFullRun } from "../../../support/fullRun.ts";
import { itInLongRun } from "../../../support/longRun.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-leave-"));
const [members, calls, canary, clock] = ["members", "calls", "canary", "clock"].map((name) =>
  path.join(folder, name),
) as [string, string, string, string];
afterAll(() => rmSync(folder, { recursive: true }));

// `serf members` prints the file, and shows a member as alive until the second in its fourth column. `sleep` only moves the
// clock. force-leave notes its last argument and marks that member left.
// Both are functions: a wait of half an hour would start thousands of programs.
const STAND_INS = `serf() {
case "$1" in
  members) read -r now <${clock}; awk -v now="$now" '$4 != "" && now < $4 { $3 = "alive" } { print $1, $2, $3 }' ${members} ;;
  force-leave)
    for last; do :; done
    printf '%s\\0' "$@" >>${calls}; printf '\\n' >>${calls}
    LANEKEEPER_TEST=$last awk '$1 == ENVIRON["LANEKEEPER_TEST"] { $3 = "left" } { print }' ${members} >${members}.new
    mv ${members}.new ${members} ;;
esac
}
sleep() { read -r now <${clock}; echo $((now + $1)) >${clock}; }
`;

beforeEach(() => {
  rmSync(calls, { force: true });
  writeFileSync(clock, "0\n");
});

function run(
  targets: readonly string[],
  list: string,
  part: Partial<LeaveSet & Pick<LeavePlan, "batchSize">> = {},
  format: LeaveFormat = "serf",
) {
  const set: LeaveSet = {
    on: "a",
    kind: "serf",
    sideName: "dc1",
    ownCount: 2,
    otherCount: 2,
    targets: targets.map((name) => ({ name, prune: false })),
    refused: [],
    ...part,
  };
  const plan: LeavePlan = {
    kind: "serf",
    plane: "lan",
    partition: "",
    sets: [set, set],
    settleSeconds: 30,
    batchSize: part.batchSize ?? 5,
    pauseSeconds: 10,
    notes: [],
  };
  writeFileSync(members, list);
  const env = {
    PATH: `${folder}:${process.env["PATH"] ?? ""}`,
    LANEKEEPER_SETTLE: "0",
    LANEKEEPER_PAUSE: "0",
  };
  const { status, stderr } = spawnSync("sh", ["-c", STAND_INS + forceLeaveScript(plan, set, format)], {
    env,
    encoding: "utf8",
  });
  const left = existsSync(calls)
    ? readFileSync(calls, "utf8")
        .split("\0\n")
        .filter((line) => line !== "")
        .map((line) => line.split("\0"))
    : [];
  return { status, stderr, left };
}

const OWN = "a1  10.1.0.1:7946  alive\na2  10.1.0.2:7946  alive\n";

describe("a force-leave script", () => {
  it("forces out what is failed, each once, and says so", () => {
    const { status, left, stderr } = run(
      ["b1", "b2"],
      `${OWN}b1  10.2.0.1:7946  failed\nb2  10.2.0.2:7946  failed\n`,
    );
    expect(left).toEqual([
      ["force-leave", "--", "b1"],
      ["force-leave", "--", "b2"],
    ]);
    expect({ status, end: stderr.trim().split("\n").at(-1) }).toEqual({
      status: 0,
      end: "lanekeeper: all of them are left on this agent; now read all the others",
    });
  });

  it("leaves alone what is left already or unknown", () => {
    expect(run(["b1", "b2"], `${OWN}b1  10.2.0.1:7946  left\n`)).toMatchObject({ status: 0, left: [] });
  });

  it.each([
    [
      "an agent that shows itself alone",
      "a1  10.1.0.1:7946  alive\nb1  10.2.0.1:7946  failed\n",
      "no other member of its own side",
    ],
    [
      "an own member that is leaving",
      `${OWN}a3  10.1.0.3:7946  leaving\nb1  10.2.0.1:7946  failed\n`,
      "nothing would be broadcast",
    ],
    ["an agent of the other side", "a1  10.1.0.1:7946  failed\nb1  10.2.0.1:7946  alive\n", "wrong side"],
    ["an agent that does not answer", "", "does not answer"],
  ])("refuses %s", (_, list, reason) => {
    const { status, left, stderr } = run(["b1"], list);
    expect({ status, left }).toEqual({ status: 1, left: [] });
    expect(stderr).toContain(reason);
  });

  describe("on a small side", () => {
    const names = Array.from({ length: 20 }, (_, index) => `b${index + 1}`);
    // One agent finds 20 others one by one: the first after the suspicion, then one every 8 s.
    const found = names.map((name, index) => `${name}  10.2.0.1:7946  failed  ${30 + 8 * index}`);
    const alone = { ownCount: 1, otherCount: 20 };
    const onOne = (rows: readonly string[]) =>
      run(names, ["a1  10.1.0.1:7946  alive", ...rows, ""].join("\n"), alone);

    itInFullRun("waits as long as it takes to find the others one by one, and says so beforehand", () => {
      const { status, left, stderr } = onOne(found);
      expect({ status, left: left.length }).toEqual({ status: 0, left: 20 });
      expect(stderr.split("\n")[0]).toContain(
        "0 failed, 0 left, b1 is not yet: after gossip is blocked, that takes up to 3 min",
      );
    });

    itInLongRun("calls it a hole when nobody fails any more, long before all could have failed", () => {
      const { status, left, stderr } = onOne([
        ...found.slice(0, 5),
        ...names.slice(5).map((name) => `${name}  10.2.0.1:7946  alive`),
      ]);
      expect({ status, left }).toEqual({ status: 1, left: [] });
      expect(stderr).toContain(
        "no further member failed for 1 min 4 s: b6 still answers here; gossip between the sides is not blocked everywhere",
      );
      expect(Number(readFileSync(clock, "utf8"))).toBeLessThan(150);
    });

    itInFullRun("gives up at last on somebody who fails and comes back again and again", () => {
      const { status, stderr } = onOne(
        names.map((name, index) => `${name}  10.2.0.1:7946  failed  ${50 * index}`),
      );
      expect(status).toBe(1);
      expect(stderr).toMatch(/gave up after 6 min \d+ s: b\d+ still answers/);
    });
  });

  it("goes on alone where the side has one member only", () => {
    expect(
      run(["b1"], "a1  10.1.0.1:7946  alive\nb1  10.2.0.1:7946  failed\n", { ownCount: 1 }).left,
    ).toHaveLength(1);
  });

  it("prunes one by one", () => {
    const targets = ["b1", "b2"].map((name) => ({ name, prune: true }));
    const { left } = run([], `${OWN}b1  10.2.0.1:7946  left\nb2  10.2.0.2:7946  left\n`, { targets });
    expect(left).toEqual([
      ["force-leave", "-prune", "--", "b1"],
      ["force-leave", "-prune", "--", "b2"],
    ]);
  });

  it.each([
    `';touch\u00a0x;'`,
    `$(touch>${canary})`,
    `\`touch>${canary}\``,
    `";touch>${canary};"`,
    "-prune",
    "größe-名前",
    "a\\nb",
    "*",
    "%s",
    "!x",
    "b1'",
  ])("gives the tool the name %s and nothing else", (name) => {
    const { left } = run([name], `${OWN}${name}  10.2.0.1:7946  failed\n`);
    expect(left).toEqual([["force-leave", "--", name]]);
    expect(existsSync(canary)).toBe(false);
  });

  it("knows a Nomad server by its name, whatever JSON escapes in it", () => {
    const answer = { Members: [{ Name: "ACME\\plan-1.eu", Status: "failed" }] };
    writeFileSync(path.join(folder, "nomad"), `#!/bin/sh\ncat <<'END'\n${JSON.stringify(answer)}\nEND\n`, {
      mode: 0o755,
    });
    const script = [...formatFunctions("nomad", false, ""), "list"].join("\n");
    const env = { PATH: `${folder}:${process.env["PATH"] ?? ""}` };
    expect(spawnSync("sh", ["-c", script], { env, encoding: "utf8" }).stdout).toBe(
      "failed ACME\\plan-1.eu\n",
    );
  });

  it.each([
    [
      "hides a name from its list",
      "",
      1,
      /does not show b1, .*ACLs may hide it.*node_prefix "" \{ policy = "read" \}/,
    ],
    ["counts no more members than it lists", "serf_lan:\n\tmembers = 2", 0, /all of them are left/],
    [
      "counts more members than it lists",
      "serf_lan:\n\tmembers = 4\nserf_wan:\n\tmembers = 2",
      1,
      /No member was force-left/,
    ],
  ])("asked of a Consul agent that %s", (_, info, wanted, words) => {
    const consul = `#!/bin/sh\ncase "$1" in\n  members) printf 'Node Address Status\\na1 x alive\\na2 x alive\\n' ;;\n  info) cat <<'END'\n${info}\nEND\nesac\n`;
    writeFileSync(path.join(folder, "consul"), consul, { mode: 0o755 });
    const { status, stderr } = run(["b1"], OWN, {}, "cli");
    expect(stderr).toMatch(words);
    expect(status).toBe(wanted);
  });

  it.each([
    ["http://a:8500", "true", "https://a:8500/v1/agent/members"],
    ["a:8500", "1", "https://a:8500/v1/agent/members"],
    ["a:8500", "", "http://a:8500/v1/agent/members"],
    ["https://a", "false", "https://a/v1/agent/members"],
    ["unix:///run/c.sock", "", "http://localhost/v1/agent/members"],
  ])("asks %s with CONSUL_HTTP_SSL=%s at %s, and follows no redirect", (address, ssl, url) => {
    writeFileSync(path.join(folder, "curl"), '#!/bin/sh\ncat >&2\necho "$*" >&2\necho "[]"\n', {
      mode: 0o755,
    });
    const script = [
      'refuse() { echo "$*" >&2; exit 1; }',
      ...formatFunctions("http", false, ""),
      "list",
    ].join("\n");
    const { stderr } = spawnSync("sh", ["-c", script], {
      env: {
        PATH: `${folder}:${process.env["PATH"] ?? ""}`,
        CONSUL_HTTP_ADDR: address,
        CONSUL_HTTP_SSL: ssl,
        CONSUL_HTTP_TOKEN: "s3cret",
        CONSUL_HTTP_AUTH: 'ops:a"b',
      },
      encoding: "utf8",
    });
    rmSync(path.join(folder, "curl"));
    expect(stderr.trim().split("\n")).toEqual([
      'header = "X-Consul-Token: s3cret"',
      String.raw`user = "ops:a\"b"`,
      ...(address.startsWith("unix") ? ['unix-socket = "/run/c.sock"'] : []),
      `-fsS -K - --location --max-redirs 0 ${url}`,
    ]);
  });

  itInLongRun("has no token in any format, and passes shellcheck where that is installed", () => {
    const set: LeaveSet = {
      on: "a",
      kind: "consul",
      sideName: "dc1",
      ownCount: 2,
      otherCount: 2,
      targets: [
        { name: "b1", prune: true },
        { name: "b2", prune: false },
      ],
      refused: [],
    };
    for (const format of LEAVE_FORMATS) {
      for (const plane of ["lan", "wan"] as const) {
        const plan: LeavePlan = {
          kind: "consul",
          plane,
          partition: "",
          sets: [set, set],
          settleSeconds: 30,
          batchSize: 5,
          pauseSeconds: 10,
          notes: [],
        };
        const script = forceLeaveScript(plan, set, format satisfies LeaveFormat);
        expect(script).not.toMatch(/-token[= ]|X-Consul-Token: [^%]/);
        const checked = spawnSync("shellcheck", ["-s", "sh", "-"], { input: script, encoding: "utf8" });
        if (checked.error === undefined) expect(checked.stdout, format).toBe("");
      }
    }
  });

  it("names the admin partition of the pool wherever it asks for members, and none for the default one", () => {
    const asked = (partition: string): string[] =>
      (["cli", "http"] as const).map((format) => formatFunctions(format, false, partition).join("\n"));
    const [cli = "", http = ""] = asked("team-a");
    expect(cli).toContain("consul members -partition 'team-a' |");
    expect(cli).toContain("consul force-leave -partition 'team-a' ${2:+-prune} --");
    expect(http).toContain('/v1/agent/members?partition=team-a"');
    expect(http).toContain('?partition=team-a${2:+&prune=1}"');
    expect(asked("").join()).not.toContain("partition");
    expect(asked('$(x)"`y`').join()).not.toMatch(/"[^"']*\$\(x\)/);
  });

  it("with nobody to force out says why and does nothing", () => {
    const refused = [{ name: "b1", reason: "it is still alive", advice: "Cut first." }];
    const { status, stderr, left } = run([], OWN, { refused });
    expect({ status, left }).toEqual({ status: 1, left: [] });
    expect(stderr).toContain("every name was left out");
  });
});

describe("the bare commands", () => {
  const targets = [
    { name: "web-1", prune: false },
    { name: "-web-2", prune: true },
    { name: `$(touch\${IFS}${canary})`, prune: false },
  ];
  const set: LeaveSet = {
    on: "a",
    kind: "serf",
    sideName: "dc1",
    ownCount: 2,
    otherCount: 3,
    targets,
    refused: [],
  };
  const plan = { partition: "", settleSeconds: 0, batchSize: 5, pauseSeconds: 0, notes: [] };

  it("force out the members that the script does", () => {
    const called = (): string => readFileSync(calls, "utf8").replaceAll("\0--\0", "\0");
    const list = ["own-1 - alive", "own-2 - alive", ...targets.map(({ name }) => `${name} - failed`)];
    run([], `${list.join("\n")}\n`, { targets });
    const byScript = called();
    rmSync(calls);
    spawnSync("sh", ["-c", STAND_INS + bareForceLeave({ ...plan, kind: "serf", plane: "lan" }, set)]);
    expect(called()).toBe(byScript);
    expect(byScript.trim().split("\n")).toHaveLength(3);
    expect(existsSync(canary)).toBe(false);
  });

  it.each([
    ["consul", "wan", "consul force-leave -wan web-1"],
    ["nomad", "wan", "nomad server force-leave web-1"],
  ] as const)("are those of %s", (kind, plane, line) => {
    expect(bareForceLeave({ ...plan, kind, plane }, { ...set, kind }).split("\n")).toContain(line);
  });

  it("are Serf's on a Serf cluster that has merged with Consul", () => {
    expect(bareForceLeave({ ...plan, kind: "consul", plane: "lan" }, set)).toContain(
      "serf force-leave web-1",
    );
  });
});
