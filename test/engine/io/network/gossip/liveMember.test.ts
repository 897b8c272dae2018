/** A member on real sockets, as an application uses it: data and events. */
import { networkInterfaces } from "node:os";
import { afterEach, describe, expect, it } from "vitest";
import { LiveMember } from "../../../../../engine/io/network/gossip/liveMember.ts";
import { freePort } from "../../../../../engine/io/network/transport/addresses.ts";
import { serfAgent } from "../../../../../engine/protocol/serf/config.ts";
import { local } from "../../../../../engine/protocol/swim/config.ts";
import { eventually } from "../../../../support/agents/agents.ts";
import { LOOPBACK } from "../../../../support/agents/loopback.ts";

const members: LiveMember[] = [];
afterEach(() => {
  for (const member of members.splice(0)) member.end();
});
const hasIpv6 = Object.values(networkInterfaces()).some((list) =>
  list?.some(({ address }) => address === "::1"),
);

describe.each([["IPv4", `${LOOPBACK}.91.1`], ...(hasIpv6 ? [["IPv6", "::1"] as const] : [])] as const)(
  "over %s",
  (_, ip) => {
    it("two members see each other come and go", async () => {
      const [a, b] = [await started("a", ip), await started("b", ip)];
      const kinds: string[] = [];
      a.onEvent((event) => {
        if ("member" in event) kinds.push(`${event.kind} ${event.name}`);
      });
      expect(await b.join([a.node.options.address])).toMatchObject({ reached: 1 });
      await eventually("both to list both", () =>
        Promise.resolve([a, b].every((member) => member.node.members.size === 2)),
      );
      await b.leave();
      await eventually("a to see b leave", () => Promise.resolve(kinds.includes("memberLeft b")));
      expect(kinds).toEqual(["memberJoined b", "memberLeft b"]);
      expect([...a.node.members.all()].map(({ name, status }) => `${name} ${status}`)).toEqual([
        "a alive",
        "b left",
      ]);
    });
  },
);

it("says why a command was refused, and may be ended twice", async () => {
  const a = await started("a", `${LOOPBACK}.91.2`);
  await a.leave();
  await expect(a.join([{ ip: `${LOOPBACK}.91.3`, port: 7946 }])).rejects.toThrow("can't Join after Leave");
  a.end();
  a.end();
});

async function started(name: string, ip: string): Promise<LiveMember> {
  const config = serfAgent({ swim: local(), leavePropagateDelayMs: 100 });
  const member = new LiveMember({ name, address: { ip, port: await freePort(ip) }, tags: [], config });
  await member.start();
  members.push(member);
  return member;
}
