/** Runbook scene P1 on the router between the two sides. It translates addresses too, but drops packets before. */
import { describeSerfCut } from "./serfIsolation.ts";
import type { Lab } from "./lab.ts";

async function translate(lab: Lab, router: string): Promise<void> {
  const lines = [
    "nft add table ip lab",
    "nft add chain ip lab post '{ type nat hook postrouting priority 100; }'",
    "nft add rule ip lab post ip saddr 10.77.1.0/24 ip daddr 10.77.2.0/24 masquerade",
  ];
  const { code, stderr } = await lab.exec(router, "sh", ["-e", "-c", lines.join("\n")]);
  if (code !== 0) throw new Error(stderr);
}

describeSerfCut({
  firewallFormat: "nftables-router",
  prefix: "lkfh",
  tool: "nft",
  rulesOnHost: 2,
  prepare: translate,
});
describeSerfCut({ firewallFormat: "iptables-router", prefix: "lkfi", tool: "iptables", rulesOnHost: 16 });
