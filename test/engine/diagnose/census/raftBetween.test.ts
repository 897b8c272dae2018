import { describe, expect, it } from "vitest";
import { stateBetween } from "../../../../engine/diagnose/census/raftBetween.ts";
import type { RaftState } from "../../../../engine/diagnose/census/raftState.ts";
import { ALL_READ, type RaftConfiguration } from "../../../../engine/diagnose/evidence/evidence.ts";
import { agentIn, memberByName, type Member } from "../../../../engine/diagnose/evidence/member.ts";

function server(host: number): Member {
  const agent = { ...agentIn("consul", "dc1"), role: "server" } as const;
  return { ...memberByName(`s${host}`), ip: `10.1.0.${host}`, state: "alive", agent };
}

/** "12" has the servers 1 and 2. */
function configuration(hosts: string): RaftConfiguration {
  const peers = Array.from(hosts, (host) => ({
    id: host,
    node: `s${host}`,
    address: `10.1.0.${host}:8300`,
    voter: true,
    leader: false,
  }));
  return { from: hosts, peers, coverage: ALL_READ };
}

describe("Raft between the servers 1 and 2, and 3 and 4, with 5 on neither side", () => {
  const sides = { a: [1, 2].map(server), b: [3, 4].map(server), apart: [server(5)] };

  it.each<[string[], RaftState]>([
    [[], "unread"],
    [["5"], "unread"],
    [["12"], "oneSide"],
    [["12", "34"], "apart"],
    [["12", "34", "5"], "apart"],
    [["125", "34"], "strayPeer"],
    [["129", "34"], "strayPeer"],
    [["12", "34", "89"], "strayPeer"],
    [["12", "34", "23"], "merged"],
  ])("with the configurations %j is %s", (read, state) => {
    expect(stateBetween(sides, read.map(configuration))).toBe(state);
  });
});
