/** A script that opens a port fails while the kernel has a rule that it can see, and that drops the packets. */
import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { parseCidr } from "../../engine/base/address.ts";
import { acceptRules } from "../../engine/remediate/firewall/allow/acceptRules.ts";
import { skip } from "../support/agents/agents.ts";
import { labObstacle } from "./lab.ts";

const obstacle = labObstacle([], ["nft", "iptables"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const chain = (hook: string, rule = ""): string =>
  `nft 'add table inet ${hook}s; add chain inet ${hook}s one { type filter hook ${hook} priority 0; ${rule} }'`;
const behindJump = (...rules: string[]): string =>
  ["-N LAST", ...rules.map((rule) => `-A LAST ${rule}`), "-A INPUT -j LAST"]
    .map((each) => `iptables ${each}`)
    .join("; ");

/** Applies the rules for 8301 in a new network namespace, after `setUp`. Returns the script's complaint, or "open". */
function apply(format: "nftables" | "iptables", setUp: string): string {
  const from = ["10.1.0.0/16", "fd00:1::/64"].map(parseCidr).flatMap((each) => (each.ok ? each.value : []));
  const about = { purpose: "gossip", datacenter: "fra", to: "members", fromWhom: "", why: "" } as const;
  const { lines } = acceptRules(
    format,
    [{ ...about, from, ports: [8301], protocols: ["tcp", "udp"] }],
    [8301],
  );
  const script = `${chain("input")}; ${setUp}; sh -ec "$0" 2>&1 >/dev/null && echo open; true`;
  return execFileSync("unshare", ["--net", "sh", "-c", script, lines.join("\n")], {
    encoding: "utf8",
  }).trim();
}

it.skipIf(isSkipped).each([
  ["nftables", behindJump("-j LOG", "-j DROP"), "for iptables."],
  ["nftables", behindJump("-s 10.1.2.0/24 -j RETURN", "-p udp -j REJECT"), "for iptables."],
  [
    "nftables",
    "iptables -A INPUT -s 10.0.0.0/8 -p tcp -m multiport --dports 22,8000:9000 -j DROP",
    "for iptables.",
  ],
  [
    "nftables",
    "ip6tables -A INPUT -p udp --dport 8301 -m comment --comment 'no -j ACCEPT' -j DROP",
    "for iptables.",
  ],
  ["nftables", chain("prerouting", "udp dport { 53, 8301 } drop;"), "first: udp dport { 53, 8301 } drop"],
  [
    "iptables",
    "iptables -t raw -A PREROUTING -s 10.1.0.7 -j DROP",
    "first: -A PREROUTING -s 10.1.0.7/32 -j DROP",
  ],
  ["iptables", "nft add rule inet inputs one tcp dport 8301 counter reject", "for nftables."],
] as const)("with %s, the script fails after %s", (format, setUp, words) => {
  expect(apply(format, setUp)).toContain(words);
});

it.skipIf(isSkipped).each([
  ["nftables", behindJump("-s 10.0.0.0/8 -j RETURN", "-j DROP")],
  ["nftables", behindJump("-s 10.2.0.0/16 -j DROP", "-p tcp --dport 830 -j DROP", "! -s 10.0.0.0/8 -j DROP")],
  ["nftables", behindJump("-m conntrack --ctstate INVALID -j DROP")],
  ["nftables", "iptables -N UNUSED; iptables -A UNUSED -j DROP"],
  ["nftables", chain("prerouting", "udp dport 18301 drop;")],
  ["iptables", behindJump("-j DROP")],
] as const)("with %s, the script passes after %s", (format, setUp) => {
  expect(apply(format, setUp)).toBe("open");
});
