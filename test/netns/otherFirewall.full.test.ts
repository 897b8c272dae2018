/** A packet must pass every firewall of a host. So the rules of each format either open the port, or name the one that drops it. */
import { mkdirSync, writeFileSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { ALLOW_FORMATS, type AllowFormat } from "../../engine/view/separation/commandSheet.ts";
import { eventually, skip } from "../support/agents/agents.ts";
import { closeHost, connects, lanekeeper, printedFor, shell } from "./closedHosts.ts";
import { FIREWALLD_ENV, firewalldObstacle } from "./firewalld.ts";
import { Lab, labObstacle } from "./lab.ts";

const obstacle = labObstacle([], ["nft", "iptables", "ufw"]) ?? firewalldObstacle;
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const EMPTY_CHAIN =
  "nft 'add table inet filter; add chain inet filter input { type filter hook input priority 0; }'";

/** Serf's port is open on a1 before its firewalls close it. Returns what applies the rules of a format there. */
async function closedBy(firewalls: readonly AllowFormat[]) {
  const lab = new Lab("lkw");
  onTestFinished(() => lab.remove());
  await lab.build(["a1", "a2"]);
  lab.start("a1", "listener", process.execPath, [
    "-e",
    "net.createServer((each) => each.destroy()).listen(7946)",
  ]);
  await eventually("the listener", () => connects(lab, "a2", "a1", 7946));

  // Neither a table without drops, nor ufw while it is off, opens anything.
  await shell(lab, "a1", EMPTY_CHAIN);
  if (!firewalls.includes("ufw")) lab.copyEtc("a1", "ufw");
  for (const firewall of firewalls) await closeHost(lab, "a1", firewall);

  mkdirSync(`${lab.folder}/rt/configs`);
  writeFileSync(`${lab.folder}/rt/configs/serf.json`, '{ "node_name": "a1", "bind": "10.77.1.11:7946" }');
  return async (format: AllowFormat) => {
    const printed = await lanekeeper(lab, "rt", [
      "firewall",
      "configs",
      "--allow-from=10.77.1.0/24",
      `--format=${format}`,
    ]);
    const { code, stderr } = await lab.exec(
      "a1",
      "sh",
      ["-ec", printedFor("all members", printed).apply],
      FIREWALLD_ENV,
    );
    return {
      code,
      needs: /these rules for (.*)\./.exec(stderr)?.[1],
      isOpen: await connects(lab, "a2", "a1", 7946),
    };
  };
}

describe.skipIf(isSkipped)("the rules that open a port", { timeout: 300_000 }, () => {
  it.each(ALLOW_FORMATS)("name %s in every other format", async (firewall) => {
    const apply = await closedBy([firewall]);
    // Without its daemon, the rules for firewalld end with firewall-cmd's own error.
    for (const format of ALLOW_FORMATS.filter((each) => each !== firewall && each !== "firewalld"))
      expect(await apply(format), format).toEqual({ code: 1, needs: firewall, isOpen: false });

    expect(await apply(firewall)).toEqual({ code: 0, needs: undefined, isOpen: true });
  });

  it.each([
    ["nftables", "iptables"],
    ["iptables", "nftables"],
    ["ufw", "nftables"],
    ["nftables", "ufw"],
    ["firewalld", "nftables"],
    ["nftables", "firewalld"],
  ] as const)("pass once both %s and then %s have them", async (first, second) => {
    const apply = await closedBy([first, second]);
    expect(await apply(first)).toEqual({ code: 1, needs: second, isOpen: false });
    expect(await apply(second)).toEqual({ code: 0, needs: undefined, isOpen: true });
    expect(await apply(first)).toEqual({ code: 0, needs: undefined, isOpen: true });
  });
});
