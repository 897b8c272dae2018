/** ufw skips a rule if it has an equal one. The rules that open a port must notice when that leaves it closed. */
import { describe, expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { hostWithRules } from "./acceptRules.ts";
import { closeHost, shell } from "./closedHosts.ts";
import { labObstacle } from "./lab.ts";

const obstacle = labObstacle([], ["nft", "iptables", "ufw"]);
const isSkipped = skip("netns", obstacle === undefined, obstacle ?? "");

const EQUAL = "from 10.77.2.0/24 to any port 8301 proto tcp";

async function hostWith(rules: readonly string[]) {
  const host = await hostWithRules();
  await closeHost(host.lab, "a1", "ufw");
  for (const rule of rules) await shell(host.lab, "a1", `ufw ${rule}`);
  return { ...host, rules: () => shell(host.lab, "a1", "ufw status") };
}

describe.skipIf(isSkipped)("with ufw", () => {
  it.each([
    ["an equal denial", [`deny ${EQUAL}`], "-s 10.77.2.0/24 -p tcp -m tcp --dport 8301 -j DROP"],
    ["a denial of the port", ["deny 8301", `allow ${EQUAL}`], "--dport 8301 -j DROP"],
    ["a range of ports", ["deny 80,8000:9000/tcp", `allow ${EQUAL}`], "80,8000:9000"],
    ["a wider network", ["deny from 10.0.0.0/8", `allow ${EQUAL}`], "-s 10.0.0.0/8"],
    ["an equal limit", [`limit ${EQUAL}`], "ufw-user-limit"],
    ["a denial for IPv6", ["reject from fd77:2::/64 to any port 8301 proto udp"], "-s fd77:2::/64"],
  ])("the rules fail, and name %s that is in the way", async (_, before, rule) => {
    const { apply, undo, rules } = await hostWith(before);
    const closed = await rules();
    expect(await apply("ufw")).toMatchObject({ code: 1, stderr: expect.stringContaining(rule) });

    await undo("ufw");
    expect(await rules()).toBe(closed);
  });

  it.each([
    ["a denial without an equal rule", ["deny 8301"]],
    ["an equal rule that works", [`allow ${EQUAL}`, "deny 8301"]],
    ["denials of other traffic", ["deny from 192.0.2.7", "deny 22", "deny 8301/udp", `allow ${EQUAL}`]],
  ])("the port is open beside %s, and the undo keeps the host's own rules", async (_, before) => {
    const { apply, undo, rules, isOpen } = await hostWith(before);
    const own = await rules();
    expect(await apply("ufw")).toMatchObject({ code: 0 });
    expect(await isOpen()).toBe(true);

    const opened = await rules();
    expect(await apply("ufw")).toMatchObject({ code: 0 });
    expect(await rules()).toBe(opened);

    expect(await undo("ufw")).toMatchObject({ code: 0 });
    expect(await rules()).toBe(own);
  });
});
