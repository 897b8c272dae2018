/** The bare rules of `rules.txt`, pasted block by block, leave a kernel as the script does. A sheet's plain rules load too. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { firewallFormatOf } from "../../engine/remediate/firewall/formats/index.ts";
import { acceptRules } from "../../engine/remediate/firewall/allow/acceptRules.ts";
import { coverAddresses } from "../../engine/remediate/firewall/cidrs.ts";
import { member, policyOf, roster } from "../engine/remediate/firewall/rosters.ts";
import { skip } from "../support/agents/agents.ts";
import { Lab, labObstacle } from "./lab.ts";

const obstacle = labObstacle([], ["nft", "iptables"]);
const HOSTS = ["a1", "b1"];

describe.skipIf(skip("netns", obstacle === undefined, obstacle ?? ""))("the bare rules", () => {
  const lab = new Lab("lkfr");
  beforeAll(async () => {
    await lab.build(HOSTS);
    // The scripts for routers refuse a machine that forwards nothing.
    await lab.exec("a1", "sh", ["-c", "echo 1 >/proc/sys/net/ipv4/ip_forward"]);
  });
  afterAll(() => lab.remove());

  function filesOf(format: string) {
    const members = HOSTS.flatMap((name, side) =>
      [lab.ip(name), lab.ip6(name)].map((ip, at) =>
        member({ id: 2 * side + at, name, ip, datacenter: `dc${side + 1}` }),
      ),
    );
    return firewallFormatOf(format)?.render(policyOf(roster(members))) ?? [];
  }

  /** Has the firewall's own program check the text as a config file. */
  async function expectValid(format: string, lines: readonly string[]): Promise<void> {
    const text = `${lines.join("\n")}\n`;
    const restore = text.includes("/128") ? "ip6tables-restore" : "iptables-restore";
    lab.write("a1", "config", text);
    const check = format.startsWith("nftables") ? "nft -c -f config" : `${restore} --test config`;
    const { code, stderr } = await lab.exec("a1", "sh", ["-ec", check]);
    expect(code, stderr + text).toBe(0);
  }

  it.each(["nftables", "iptables", "nftables-router", "iptables-router"])(
    "that a sheet shows to block with %s are a valid config",
    async (format) => {
      const plain = filesOf(format)[0]?.plain ?? [];
      expect(plain).not.toEqual([]);
      for (const { lines } of plain) await expectValid(format, lines);
    },
  );

  it.each([
    ["nftables", ["table inet filter {", "chain input {", "type filter hook input priority 0;"], ["}", "}"]],
    ["iptables", ["*filter"], ["COMMIT"]],
  ] as const)("that a sheet shows to open with %s fit into its config", async (format, before, after) => {
    const from = coverAddresses(HOSTS.flatMap((name) => [lab.ip(name), lab.ip6(name)]));
    const opening = {
      from,
      ports: [8301],
      protocols: ["tcp", "udp"],
      purpose: "gossip",
      to: "members",
      datacenter: "",
      fromWhom: "",
      why: "",
    } as const;
    const { plain } = acceptRules(format, [opening], [8300]);
    expect(plain).toHaveLength(2);
    for (const { lines } of plain) await expectValid(format, [...before, ...lines, ...after]);
  });

  const IPTABLES = "iptables -t raw -S; ip6tables -t raw -S";

  it.each([
    ["nftables", "nft -s list ruleset", HOSTS],
    ["iptables", IPTABLES, HOSTS],
    ["nftables-router", "nft -s list ruleset", ["a1"]],
    ["iptables-router", IPTABLES, ["a1"]],
  ])("of %s load what the script loads, and are removed either way", async (format, list, hosts) => {
    const files = filesOf(format);
    const [, ...blocks] = files.find(({ name }) => name === "rules.txt")?.text.split("\n\n") ?? [];
    expect(blocks).toHaveLength(hosts.length + 1);
    for (const [at, host] of hosts.entries()) {
      for (const { name, text } of files) lab.write(host, name, text);
      const after = async (commands = ""): Promise<string> => {
        const { code, stderr } = await lab.exec(host, "sh", ["-ec", commands]);
        expect(code, stderr).toBe(0);
        return (await lab.exec(host, "sh", ["-ec", list])).stdout;
      };
      const empty = await after();
      const byScript = await after("sh rules.sh apply --confirm-within 0");
      expect(byScript).toContain(lab.ip6(host === "a1" ? "b1" : "a1"));
      expect(await after(blocks.at(-1))).toBe(empty);
      expect(await after(blocks[at])).toBe(byScript);
      expect(await after("sh undo.sh")).toBe(empty);
    }
  });
});
