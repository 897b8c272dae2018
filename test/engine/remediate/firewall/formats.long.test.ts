import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import * as fc from "fast-check";
import * as v from "valibot";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { FirewallFormatId, RuleFile } from "../../../../engine/remediate/firewall/format.ts";
import { FIREWALL_FORMATS, firewallFormatOf } from "../../../../engine/remediate/firewall/formats/index.ts";
import { GOSSIP_ONLY } from "../../../../engine/remediate/firewall/ports.ts";
import { setReadme } from "../../../../engine/remediate/runbook/commands/ruleSet.ts";
import { droppedBy, type Packet, type Policy } from "../../../../engine/remediate/firewall/policy.ts";
import { roster, member, mergedRoster, policyOf, someRoster, someIp } from "./rosters.ts";
import { iptablesJudge, nftablesJudge, printedBy, type Judge } from "./readRules.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-rules-"));
afterAll(() => rmSync(folder, { recursive: true }));

function filesOf(id: FirewallFormatId, policy: Policy): readonly RuleFile[] {
  const format = firewallFormatOf(id);
  if (format === undefined) throw new Error(`no format ${id}`);
  return format.render(policy);
}

describe.each(FIREWALL_FORMATS.map(({ id }) => id))("the format %s", (id) => {
  it("renders the set that was reviewed (UPDATE=1 rewrites it)", () => {
    const policy = policyOf(mergedRoster(), { ports: { wan: false, serverRpc: true, everything: false } });
    for (const { name, text } of filesOf(id, policy)) {
      const file = path.join("test/fixtures/rulesets", id, name);
      if (process.env["UPDATE"] === "1") writeGolden(file, text);
      expect(text).toBe(readFileSync(file, "utf8"));
    }
  });

  it("has a README that removes the join and force-leaves both sides before the rules go", () => {
    const format = firewallFormatOf(id);
    expect(format && setReadme(policyOf(mergedRoster()), format)).toMatch(
      /Remove the join[^]*force-leave.*both sides[^]*Only then (run `sh rules.sh undo`|remove the rules)/,
    );
  });

  it("says in its header whether it was tested, and warns of what the policy warns of", () => {
    const format = firewallFormatOf(id);
    const policy = policyOf(mergedRoster(), { observerIps: ["10.2.0.11"] });
    const [first] = filesOf(id, policy);
    expect(first?.text).toContain(format?.isTested === true ? "Tested: " : "NOT TESTED: ");
    expect(first?.text).toContain("The address of your machine, 10.2.0.11, is in dc2");
    if (format !== undefined)
      expect(setReadme(policy, format)).toContain("The address of your machine, 10.2.0.11");
  });
});

function writeGolden(file: string, text: string): void {
  execFileSync("mkdir", ["-p", path.dirname(file)]);
  writeFileSync(file, text);
}

describe("what a kernel makes of the rules is what the policy says", () => {
  const somePacket: fc.Arbitrary<Packet> = fc.record({
    at: fc.constantFrom("a" as const, "b" as const),
    from: someIp,
    protocol: fc.constantFrom("tcp" as const, "udp" as const),
    port: fc.constantFrom(22, 7946, 8300, 8301, 8302, 8311),
  });
  const someChoice = fc.record({ wan: fc.boolean(), serverRpc: fc.boolean(), everything: fc.boolean() });

  async function agrees(
    judgeOf: (policy: Policy, at: "A" | "B", isV6: boolean) => Judge,
    isRouter = false,
  ): Promise<void> {
    await fc.assert(
      fc.property(
        someRoster,
        someChoice,
        fc.array(somePacket, { minLength: 20, maxLength: 60 }),
        (random, ports, packets) => {
          const policy = policyOf(random, { ports });
          const judges = new Map<string, Judge>();
          for (const packet of packets) {
            const isV6 = packet.from.includes(":");
            const place = `${packet.at} ${isV6}`;
            const judge = judges.get(place) ?? judgeOf(policy, packet.at === "a" ? "A" : "B", isV6);
            judges.set(place, judge);
            // A router also matches the target: here, any address of the receiving side in the same family.
            const to = policy[packet.at].ips.find((ip) => ip.includes(":") === isV6);
            if (isRouter && to === undefined) continue;
            const seen = isRouter && to !== undefined ? { ...packet, to } : packet;
            expect(judge(seen), JSON.stringify(seen)).toBe(droppedBy(policy, packet) !== undefined);
          }
        },
      ),
      { numRuns: 150 },
    );
  }

  it("for nftables, packet by packet", async () => {
    await agrees((policy, at) =>
      nftablesJudge(printedBy(filesOf("nftables", policy)[0]?.text ?? "", `rules_${at}`)),
    );
  });

  it("for iptables and ip6tables, packet by packet", async () => {
    await agrees((policy, at, isV6) =>
      iptablesJudge(printedBy(filesOf("iptables", policy)[0]?.text ?? "", `rules_${at}_${isV6 ? 6 : 4}`)),
    );
  });

  it("for both on a router, which sees both directions", async () => {
    await agrees(
      (policy) => nftablesJudge(printedBy(filesOf("nftables-router", policy)[0]?.text ?? "", "rules_R")),
      true,
    );
    await agrees(
      (policy, _, isV6) =>
        iptablesJudge(
          printedBy(filesOf("iptables-router", policy)[0]?.text ?? "", `rules_R_${isV6 ? 6 : 4}`),
        ),
      true,
    );
  });
});

describe("rules for the routers between two sides", () => {
  const packet = { protocol: "udp", port: 8301 } as const;
  const judges = (policy: Policy): Judge[] => [
    nftablesJudge(printedBy(filesOf("nftables-router", policy)[0]?.text ?? "", "rules_R")),
    iptablesJudge(printedBy(filesOf("iptables-router", policy)[0]?.text ?? "", "rules_R_4")),
  ];

  it("let pass what a side says to itself, and to anybody else", () => {
    for (const judge of judges(policyOf(mergedRoster()))) {
      expect(judge({ ...packet, from: "10.1.0.10", to: "10.2.0.10" })).toBe(true);
      expect(judge({ ...packet, from: "10.2.0.10", to: "10.1.0.10" })).toBe(true);
      expect(judge({ ...packet, from: "10.1.0.10", to: "10.1.0.11" })).toBe(false);
      expect(judge({ ...packet, from: "10.1.0.10", to: "10.3.0.1" })).toBe(false);
    }
  });
});

describe("ufw's files", () => {
  const stock = [
    "*filter",
    ":ufw-before-input - [0:0]",
    "# End required lines",
    "",
    "-A ufw-before-input -i lo -j ACCEPT",
    "COMMIT",
    "",
  ];
  const etc = mkdtempSync(path.join(folder, "ufw-"));
  const bin = mkdtempSync(path.join(folder, "ufw-bin-"));
  for (const [name, body] of Object.entries({
    id: "echo 0",
    ip: "echo '1: lo    inet 10.1.0.11/8 scope host lo'",
    ufw: `[ "$1" = reload ] && echo reload >>${etc}/reloads; echo 'Status: active'`,
    "iptables-restore": "cat >/dev/null",
    "ip6tables-restore": "cat >/dev/null",
    iptables: `sed -n 's/^-A ufw-before-input -s/0 0 DROP/p' ${etc}/before.rules`,
    ip6tables: `sed -n 's/^-A ufw6-before-input -s/0 0 DROP/p' ${etc}/before6.rules`,
  })) {
    writeFileSync(path.join(bin, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  }

  it("get our block before the first rule, once however often it is applied, and are as before after undo", () => {
    const before = stock.join("\n");
    const before6 = before.replaceAll("ufw-before", "ufw6-before");
    writeFileSync(path.join(etc, "before.rules"), before);
    writeFileSync(path.join(etc, "before6.rules"), before6);
    const [rules, undo] = filesOf("ufw", policyOf(mergedRoster()));
    const [wider] = filesOf("ufw", policyOf(mergedRoster(), { ports: { ...GOSSIP_ONLY, serverRpc: true } }));
    const run = (script: RuleFile | undefined, ...args: string[]) => {
      writeFileSync(path.join(folder, "ufw.sh"), script?.text ?? "");
      const env = { PATH: `${bin}:${process.env["PATH"] ?? ""}`, LANEKEEPER_RUN: folder, UFW_ETC: etc };
      return spawnSync("sh", [path.join(folder, "ufw.sh"), ...args], { env, encoding: "utf8" });
    };
    const read = (name: string): string[] => readFileSync(path.join(etc, name), "utf8").split("\n");
    const apply = (script: RuleFile | undefined): string =>
      run(script, "apply", "--open-ports", "--confirm-within", "0").stderr;
    for (const times of [1, 2]) {
      expect(apply(rules), `${times}`).toContain("side A: 4 rules in place");
      expect(apply(rules)).toContain("in place and confirmed; nothing was changed");
      const placed = read("before.rules");
      expect(placed.slice(0, 5)).toEqual([
        ...stock.slice(0, 4),
        expect.stringMatching(/^# BEGIN lanekeeper dc1_dc2_/),
      ]);
      expect(placed.filter((line) => line.endsWith("-j DROP"))).toHaveLength(2);
      expect(
        read("before6.rules").filter((line) => line.startsWith("-A ufw6-before-input -s fd00:2::6/128")),
      ).toHaveLength(2);
      expect(apply(wider)).toContain("side A: 6 rules in place");
    }
    expect(run(undo).status).toBe(0);
    expect([read("before.rules").join("\n"), read("before6.rules").join("\n")]).toEqual([before, before6]);
  });
});

describe("hostile names stay harmless", () => {
  const canary = path.join(folder, "canary");
  const hostile = [
    `'; touch ${canary}; '`,
    `$(touch ${canary})`,
    `\`touch ${canary}\``,
    `x\ntouch ${canary}\n`,
    `x\nLANEKEEPER_END\ntouch ${canary}`,
    `"; drop; comment "`,
    "größe ‮evil‬ 名前 \u0000 \ud800",
    "-rf *",
    "%s%n\\n",
  ];
  const members = hostile.flatMap((name, index) => [
    member({ id: 2 * index, name, ip: `10.1.0.${index + 1}`, datacenter: name }),
    member({ id: 2 * index + 1, name: `${name}2`, ip: `10.2.0.${index + 1}`, datacenter: "dc2" }),
  ]);
  const of = (name: string): Policy =>
    policyOf(
      roster(
        members.filter(({ agent }) => agent.datacenter === name || agent.datacenter === "dc2"),
        { name },
      ),
      {},
      [name, "dc2"],
    );

  // Stand-ins for all programs that a script calls. They do nothing but keep the rules that they get.
  const bin = mkdtempSync(path.join(folder, "bin-"));
  for (const [name, body] of Object.entries({
    id: "echo 0",
    ip: `echo '1: lo    inet 10.1.0.1/8 scope host lo'; echo '1: lo    inet 10.1.0.9/8 scope host lo'; for n in 2 3 4 5 6 7 8; do echo "1: lo inet 10.1.0.$n/8"; done`,
    nft: `[ "$1" != -c ] || cat >${path.join(folder, "seen")}`,
    "iptables-restore": `cat >${path.join(folder, "seen")}`,
    iptables: "exit 1",
    ip6tables: "exit 1",
  })) {
    writeFileSync(path.join(bin, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  }

  it.each(["nftables", "iptables"] as const)("in %s, when a real shell runs the script", (id) => {
    for (const name of hostile) {
      const [script] = filesOf(id, of(name));
      const file = path.join(folder, "rules.sh");
      writeFileSync(file, script?.text ?? "");
      const env = { PATH: `${bin}:${process.env["PATH"] ?? ""}`, LANEKEEPER_RUN: folder };
      expect(spawnSync("sh", [file], { env }).status, "usage").toBe(2);
      const check = spawnSync("sh", [file, "check"], { env, encoding: "utf8" });
      expect(check.stderr).toContain("side A: the rules pass the dry run");
      expect(existsSync(canary), name).toBe(false);
      const seen = readFileSync(path.join(folder, "seen"), "utf8").trimEnd();
      const judge = id === "nftables" ? nftablesJudge(seen) : iptablesJudge(seen);
      expect(judge({ from: `10.2.0.${hostile.indexOf(name) + 1}`, protocol: "udp", port: 8301 })).toBe(true);
    }
  });

  it("and no file of any format has an unprintable character in it", () => {
    for (const name of hostile) {
      const policy = of(name);
      for (const format of FIREWALL_FORMATS) {
        for (const { text } of [...format.render(policy), { text: setReadme(policy, format) }]) {
          expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/);
        }
      }
    }
  });
});

const tools = {
  nft: ["nft", "--version"],
  iptables: ["iptables-restore", "--version"],
  shellcheck: ["shellcheck", "--version"],
};
const has = ([command = "", ...args]: readonly string[]): boolean => spawnSync(command, args).status === 0;

it("a ring gets labels in three rounds with a check after each, and at last its entries are forgotten", () => {
  const policy = policyOf({ ...mergedRoster(), kind: "ring" });
  const [labels] = filesOf("gossip-keys", policy);
  const order =
    /Round 1.*rejoin_interval: 20s.*verification_disabled: true.*Check.*Round 2.*cluster_label: dc1\n.*cluster_label: dc2\n.*Check.*Round 3.*without cluster_label_verification_disabled.*Check.*Forget.*forget=NAME.*Check/su;
  expect(labels?.text).toMatch(order);
  expect(labels?.name).toBe("cluster-labels.txt");
  for (const format of FIREWALL_FORMATS) {
    const texts = [...format.render(policy).map(({ text }) => text), setReadme(policy, format)];
    for (const text of texts) expect(text, format.id).not.toMatch(/force-leave|serf (?:keygen|keys)/);
    expect(texts[0], format.id).toContain("forget=NAME");
  }
});

it.each([
  ["prod_eu", "prod-eu"],
  ["West", "west"],
  ["no", "yes"],
])("the sides %s and %s of a ring get two labels, which YAML reads as text", (a, b) => {
  const sides = mergedRoster().members.map((each) => ({
    ...each,
    agent: { ...each.agent, datacenter: each.agent.datacenter === "dc1" ? a : b },
  }));
  const [file] = filesOf("gossip-keys", policyOf(roster(sides, { kind: "ring" }), {}, [a, b]));
  const labels = [...(file?.text ?? "").matchAll(/cluster_label: .+$/gmu)].map(
    ([line]) =>
      v.parse(v.object({ cluster_label: v.string() }), parse(line, { version: "1.1" })).cluster_label,
  );
  expect(new Set(labels).size).toBe(2);
});

describe("the rollback timer", () => {
  const mayTry = has(tools.nft) && spawnSync("unshare", ["--net", "true"]).status === 0;
  const run = mkdtempSync(path.join(folder, "timer-"));
  const write = (name: string, text = ""): void => writeFileSync(path.join(run, name), text);
  /** In a network namespace of its own, so that no rule of this machine is touched; `10.1.0.11` is of side A. */
  const inside = (lines: readonly string[]): string => {
    const script = ["set -eu", "ip link set lo up", "ip addr add 10.1.0.11/32 dev lo", ...lines].join("\n");
    const env = { ...process.env, LANEKEEPER_RUN: run };
    const { status, stdout, stderr } = spawnSync("unshare", ["--net", "sh", "-c", script], {
      cwd: run,
      env,
      encoding: "utf8",
    });
    expect(status, stderr).toBe(0);
    return stdout;
  };
  const untilOver = "while [ -e lanekeeper-*.pending ]; do sleep 0.1; done";
  const rulesLeft = "nft list ruleset | grep -c rev= || :";

  it.skipIf(!mayTry)("takes rules back that nobody confirms, and leaves alone what was confirmed", () => {
    const confirmed = policyOf(mergedRoster());
    const newer = policyOf(mergedRoster(), { ports: { ...GOSSIP_ONLY, serverRpc: true } });
    write("first.sh", filesOf("nftables", confirmed)[0]?.text);
    write("second.sh", filesOf("nftables", newer)[0]?.text);
    expect(inside(["sh first.sh apply --confirm-within 1 2>/dev/null", untilOver, rulesLeft]).trim()).toBe(
      "0",
    );
    const told = inside([
      "sh first.sh apply 2>/dev/null; sh first.sh confirm 2>/dev/null",
      // Applied again, as a configuration tool does: no timer starts, since the rules are confirmed.
      "sh first.sh apply 2>&1; ls lanekeeper-*.pending 2>/dev/null || echo no timer",
      "sh second.sh apply --confirm-within 1 2>&1",
      untilOver,
      `while ! nft list ruleset | grep -q rev=${confirmed.revision}; do sleep 0.1; done`,
      "sh first.sh verify 2>&1 | tail -n 2",
    ]);
    expect(told).toMatch(/confirmed; nothing was changed\nno timer\n/);
    expect(told).toContain("Otherwise the revision that was confirmed before comes back");
    expect(told).toContain("side A: 2 rules in place");
  });

  it.skipIf(!mayTry || !has(["script", "--version"]))(
    "keeps running if confirm is pasted into a terminal with apply",
    () => {
      write("rules.sh", filesOf("nftables", policyOf(mergedRoster()))[0]?.text);
      const inTerminal = (lines: string): string => `script -qc '${lines}' /dev/null </dev/null`;
      const isRunning = "if [ -e lanekeeper-*.pending ]; then echo running; else echo stopped; fi";
      // The clock stands still, so that a busy machine doesn't look like a person who checks.
      const clockAt = (seconds: number): string =>
        `printf '#!/bin/sh\\necho ${seconds}\\n' >date; chmod +x date`;
      const printed = inside([
        'export PATH="$PWD:$PATH"',
        clockAt(1_000),
        inTerminal("sh rules.sh apply --confirm-within 30; sh rules.sh confirm"),
        isRunning,
        clockAt(1_010),
        inTerminal("sh rules.sh confirm"),
        isRunning,
        "rm date",
      ]);
      expect(printed).toMatch(/NOT confirmed.*\nrunning\n.*kept until undo.*\nstopped\n/su);
    },
  );
});

describe("the formats' own parsers", () => {
  const policy = policyOf(mergedRoster(), { ports: { wan: true, serverRpc: true, everything: false } });
  // Both tools need the kernel. In a network namespace of their own, they touch no rule of this machine.
  const inside = (command: string, args: readonly string[], input: string) =>
    spawnSync("unshare", ["--net", command, ...args], { input, encoding: "utf8" });
  const mayUnshare = spawnSync("unshare", ["--net", "true"]).status === 0;

  const whole = policyOf(mergedRoster(), { ports: { ...GOSSIP_ONLY, everything: true } });
  const onTarget = [
    ["A", "nftables", policy],
    ["B", "nftables", policy],
    ["R", "nftables-router", policy],
    ["A", "nftables", whole],
    ["R", "nftables-router", whole],
  ] as const;

  it.skipIf(!has(tools.nft) || !mayUnshare).each(onTarget)("nft takes the rules %s of %s", (at, id, of) => {
    const ruleset = printedBy(filesOf(id, of)[0]?.text ?? "", `rules_${at}`);
    const { status, stderr } = inside("nft", ["-c", "-f", "-"], ruleset);
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  });

  it
    .skipIf(!has(tools.iptables) || !mayUnshare)
    .each(
      onTarget.flatMap(([at, id, of]) =>
        [4, 6].map((family) => [`${at}_${family}`, id.replace("nf", "ip") as FirewallFormatId, of] as const),
      ),
    )("iptables-restore takes the rules %s of %s", (part, id, of) => {
    const block = `${printedBy(filesOf(id, of)[0]?.text ?? "", `rules_${part}`)}\n`;
    const { status, stderr } = inside(
      part.endsWith("6") ? "ip6tables-restore" : "iptables-restore",
      ["--test", "--noflush"],
      block,
    );
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  });

  it.runIf(has(tools.shellcheck))("shellcheck finds nothing in any script", () => {
    for (const format of FIREWALL_FORMATS) {
      for (const { name, text, languageId } of format.render(policy)) {
        if (languageId !== "shellscript") continue;
        const { stdout } = spawnSync("shellcheck", ["-s", "sh", "-"], { input: text, encoding: "utf8" });
        expect(stdout, `${format.id} ${name}`).toBe("");
      }
    }
  });
});

it.each([
  ["-A PREROUTING -j OURS", "rev=1\n"],
  ["-A PREROUTING_direct -j OURS", "rev=1\n"],
  ["-A PREROUTING -j OURS_2", ""],
  ["-N OURS", ""],
])("counts firewalld's rules only if packets reach their chain: %s", (table, listed) => {
  const [rules] = filesOf("firewalld", policyOf(mergedRoster()));
  const script = [
    "chain=OURS revision=1",
    `iptables() { case "$*" in *-S*) echo '${table}' ;; *) echo rev=1 ;; esac; }`,
    "ip6tables() { :; }",
    /^list_rules\(\) \{.*?^\}/ms.exec(rules?.text ?? "")?.[0],
    "list_rules",
  ];
  expect(execFileSync("sh", ["-euc", script.join("\n")], { encoding: "utf8" })).toBe(listed);
});
