/** The fixtures are from a Consul 1.21.4 server that was restarted after the other two were killed. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { runBuilt } from "../../../support/standInApi.ts";

const FOLDER = "test/fixtures/restartedSurvivor";

it.each([
  ['""', 0, '"id": "a895c581-3f61-083f-011d-11e2983fbd0b"'],
  ['"10.62.1.1:8300"', 1, "nothing to recover"],
  ["", 1, "/v1/status/leader?stale"],
])("takes the pasted status routes, with the leader %j", async (leader, exitCode, words) => {
  const input = readFileSync(`${FOLDER}/status.txt`, "utf8").replace('""', leader);
  const { code, out, err } = await runBuilt(["peers-json", `${FOLDER}/servers.txt`, "-"], { input });
  expect([code, out + err]).toEqual([exitCode, expect.stringContaining(words)]);
});

it("refuses if another file names a leader, even without its peers", async () => {
  const input = '$ curl -s 10.62.1.1:8500/v1/status/leader\n"10.62.1.1:8300"\n';
  const { code, err } = await runBuilt(["peers-json", `${FOLDER}/servers.txt`, `${FOLDER}/status.txt`, "-"], {
    input,
  });
  expect([code, err]).toEqual([1, expect.stringContaining("names 10.62.1.1:8300 as the leader")]);
});

it.each([
  ["prod", "qa", 1, true],
  ["shop", "mail", 0, true],
  ["blue", "green", 0, false],
])(
  "minds a merge if the voters of %s run, and those of %s have failed",
  async (own, other, exitCode, warns) => {
    const servers = [1, 2, 3, 4, 5, 6].map((at) => ({
      name: `${at <= 3 ? own : other}-${at}`,
      ip: `10.1.0.${at}`,
      id: `0000000${at}-0000-0000-0000-000000000000`,
      state: at <= 3 ? "alive" : "failed",
    }));
    const tags = "build=1.21.4:,dc=dc1,expect=3,port=8300,raft_vsn=3,role=consul,vsn=2";
    const members = servers.map(
      ({ name, ip, id, state }) => `${name}  ${ip}:8301  ${state}  ${tags},id=${id}`,
    );
    const peers = [
      "$ consul operator raft list-peers -stale",
      "Node  ID  Address  State  Voter  RaftProtocol",
      ...servers.map(({ name, ip, id }) => `${name}  ${id}  ${ip}:8300  follower  true  3`),
    ];

    const input = ["$ consul members -detailed", "Node  Address  Status  Tags", members, peers, peers, peers];
    const { code, out, err } = await runBuilt(["peers-json", "-"], { input: input.flat().join("\n") });
    expect([code, (out + err).includes("lanekeeper unmix plan")], err).toEqual([exitCode, warns]);
  },
);
