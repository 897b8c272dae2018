/** A guest that reaches its pool only through a tunnel spares the network, and blames no member. */
import { describe, expect, it } from "vitest";
import { SeededRandom } from "../../../../../engine/base/random.ts";
import { guestBudget } from "../../../../../engine/observe/client/guest/budget.ts";
import { Guest } from "../../../../../engine/observe/client/guest/guest.ts";
import type { GuestOptions } from "../../../../../engine/observe/client/guest/guestContext.ts";
import { GuestTransport } from "../../../../../engine/observe/client/guest/guestTransport.ts";
import { looksLikeTunnel, sshFailure } from "../../../../../engine/observe/client/connection/tunnels.ts";
import { FakeNetwork, type FakeMember } from "../../../../simulation/fakePool.ts";
import { worded } from "../../../../support/worded.ts";

const TUNNEL = { ip: "127.0.0.1", port: 17_946 };
const VIA = { kind: "ssh", host: "bastion" } as const;
const FIRST = { ip: "10.1.0.1", port: 7946 };
const MEMBERS = [1, 2, 3, 4, 5, 6].map((n) => ({ name: `m${n}`, address: { ...FIRST, ip: `10.1.0.${n}` } }));

function watching(members: readonly FakeMember[], way: Pick<GuestOptions, "seed" | "via" | "ownIps">) {
  const security = { label: "" };
  const transport = new GuestTransport(security, [way.seed], [{ base: "10.1.0.0", prefixBits: 24 }]);
  const options = {
    ...way,
    security,
    budget: guestBudget(5_000),
    pingTimeoutMs: 800,
    streamTimeoutMs: 10_000,
  };
  const network = new FakeNetwork(
    new Guest(transport, options, new SeededRandom(1)),
    members,
    [],
    new SeededRandom(2),
  );
  const problems = () =>
    network.events.flatMap((event) =>
      event.kind === "poolProblems" ? [event.problems.map(({ kind }) => kind)] : [],
    );
  const count = (kind: string): number => network.events.filter((event) => event.kind === kind).length;
  return { network, traffic: transport.traffic, problems, count };
}

describe("a tunnel that the user made", () => {
  it("is the only address that is asked once three members didn't answer at their own", () => {
    const { network, traffic, problems, count } = watching(MEMBERS, { seed: TUNNEL, ownIps: [] });
    network.tunnel = { at: TUNNEL, to: FIRST, isOnlyWay: true };
    network.run(20_000);
    const sent = network.uttered.length;
    network.run(132_000);
    expect(problems()).toEqual([["tunnel"], ["tunnelOnly"]]);
    expect(traffic.streamsOut - count("stateRead")).toBe(3);
    expect(count("stateRead")).toBeGreaterThan(22);
    expect(network.uttered.slice(sent).filter(({ over }) => over === "udp")).toEqual([]);
    expect([count("missed"), count("unanswered")]).toEqual([0, 0]);
  });

  it("is no problem if the members answer at their own addresses too", () => {
    const { network, problems, count } = watching(MEMBERS, { seed: TUNNEL, ownIps: [] });
    network.tunnel = { at: TUNNEL, to: FIRST, isOnlyWay: false };
    network.run(30_000);
    expect(problems()).toEqual([["tunnel"], []]);
    expect(count("pong")).toBeGreaterThan(20);
  });

  it.each([
    ["a forwarded port", { host: "127.0.0.1", port: 17_946 }, [], true],
    ["a forwarded port of the same number", { host: "localhost", port: 7946 }, ["192.168.0.9"], true],
    ["the agent of this machine", { host: "127.0.0.1", port: 7946 }, [FIRST.ip], false],
    ["the API of this machine's agent", { host: "127.0.0.1" }, [FIRST.ip], false],
    ["a load balancer", { host: "10.9.0.1", port: 7946 }, [], false],
  ])("is told from other addresses: %s", (_, place, ownIps, isTunnel) => {
    expect(looksLikeTunnel(place, [FIRST], ownIps)).toBe(isTunnel);
  });
});

describe("--via", () => {
  it("reads every member, sends no UDP, and takes no silence for a member's fault", () => {
    const { network, problems, count } = watching(MEMBERS, { seed: FIRST, via: VIA });
    network.tunnel = { at: TUNNEL, to: FIRST, isOnlyWay: false };
    network.run(40_000);
    expect(new Set(network.uttered.map(({ to, over }) => `${over} ${to.ip}`))).toEqual(
      new Set(MEMBERS.map(({ address }) => `tcp ${address.ip}`)),
    );
    network.tunnel = { ...network.tunnel, isOnlyWay: true };
    network.run(90_000);
    expect([problems(), count("missed")]).toEqual([[["via"]], 0]);
  });

  it.each([
    [
      "Welcome\r\nops@10.0.0.1: Permission denied (publickey,password).\r\n",
      /^bastion refused the ssh login/,
    ],
    ["Received disconnect: Too many authentication failures\r\nDisconnected\r\n", /^bastion refused/],
    [
      "@@@ REMOTE HOST IDENTIFICATION HAS CHANGED\r\nHost key verification failed.\r\n",
      /host key of bastion/,
    ],
    [
      "ssh: Could not resolve hostname bastion: Name or service not known\r\n",
      /: Could not resolve hostname/,
    ],
    ["Connection closed by UNKNOWN port 65535\r\n", /jump host or proxy command ended without a message/],
    ["", /it ended without a message/],
  ])("says in one sentence why ssh ended: %j", (stderr, sentence) => {
    expect(worded(sshFailure(VIA, stderr))).toMatchObject({
      message: expect.stringMatching(sentence),
      advice: "",
    });
  });

  it.each([
    ["ops@jump: Permission denied (publickey)", "login"],
    ["Error when retrieving token from sso: Token has expired and refresh failed", "login"],
    ["ERROR: (gcloud.compute.start-iap-tunnel) Reauthentication failed", "login"],
    ["nc: connect to login.test port 22 (tcp) failed: Connection refused", "unreachable"],
    ["channel 0: open failed: connect failed: No route to host", "unreachable"],
    ["An error occurred (TargetNotConnected) when calling the StartSession operation", "unreachable"],
  ])("passes on %j of a jump host or proxy command, as %s", (words, kind) => {
    const stderr = `${words}\r\nkex_exchange_identification: Connection closed by remote host\r\nConnection closed by UNKNOWN port 65535\r\n`;
    const said = worded(sshFailure(VIA, stderr));
    expect(said).toMatchObject({ kind, message: expect.stringContaining(`failed: ${words.slice(0, 30)}`) });
    expect(JSON.stringify(said)).not.toContain("UNKNOWN");
  });
});
