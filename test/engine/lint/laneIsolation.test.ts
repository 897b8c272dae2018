import { describe, expect, it } from "vitest";
import { splitMembers } from "../../../engine/diagnose/census/sides.ts";
import { rosterOfLanes, type LaneIsolation } from "../../../engine/lint/laneIsolation.ts";
import { FleetSession } from "../../../engine/lint/session.ts";

function cutOf(files: Readonly<Record<string, string>>, a = "dc1", b = "dc2"): LaneIsolation {
  const session = new FleetSession({ rules: [] });
  for (const [path, text] of Object.entries(files)) session.open(path, text);
  session.update();
  const named = (name: string) => session.fleet.lanes.filter((lane) => lane.name === name);
  return rosterOfLanes(session.fleet, named(a), named(b));
}

const server = (dc: string, ip: string, more = ""): string =>
  `datacenter = "${dc}"\nnode_name = "${dc}-${ip}"\nserver = true\nbind_addr = "${ip}"\ndata_dir = "/opt/consul"\n${more}`;

const places = ({ roster, sides }: LaneIsolation): unknown => {
  const split = splitMembers(roster.members, sides);
  return Object.fromEntries(
    (["a", "b", "unassigned"] as const).map((side) => [
      side,
      split[side].map(({ ip, port }) => `${ip}:${port}`),
    ]),
  );
};

describe("two lanes of agent configs as the sides of a cut", () => {
  it("have the addresses and ports that the files say", () => {
    const cut = cutOf({
      "dc1/a.hcl": server("dc1", "10.1.0.1", "ports { server = 9300 }\n"),
      "dc2/b.hcl": server("dc2", "10.2.0.1", "ports { serf_lan = 9301 }\n"),
    });
    expect(places(cut)).toEqual({ a: ["10.1.0.1:8301"], b: ["10.2.0.1:9301"], unassigned: [] });
    expect(cut.roster.members[0]?.agent).toMatchObject({ role: "server", wanJoinPort: 8302, rpcPort: 9300 });
  });

  it("give no side to a seed that no file describes, nor to an agent without a datacenter", () => {
    const cut = cutOf({
      "dc1/a.hcl": server("dc1", "10.1.0.1", 'retry_join = ["10.9.0.1"]\n'),
      "dc2/b.hcl": server("dc2", "10.2.0.1", 'retry_join = ["10.9.0.1", "10.1.0.1"]\n'),
      "other/c.hcl": 'datacenter = "{{ dc }}"\nbind_addr = "10.3.0.1"\ndata_dir = "/opt/consul"\n',
    });
    expect(places(cut)).toEqual({
      a: ["10.1.0.1:8301"],
      b: ["10.2.0.1:8301"],
      unassigned: ["10.3.0.1:8301", "10.9.0.1:8301"],
    });
    expect(cut.roster.members.at(-1)?.clue).toBe("joined by dc1 and dc2");
  });

  it("keep the addresses of other lanes in mind, which no range may cover", () => {
    const cut = cutOf({
      "dc1/a.hcl": server("dc1", "10.1.0.1"),
      "dc2/b.hcl": server("dc2", "10.2.0.1"),
      "dc3/c.hcl": server("dc3", "10.2.0.2"),
    });
    expect(cut.roster.bystanders).toEqual(["10.2.0.2"]);
  });

  it("say what files can't tell: names, selectors, hosts without a file", () => {
    const joins = 'retry_join = ["consul-1.example.net", "provider=aws tag_key=role tag_value=consul"]\n';
    const cut = cutOf({
      "dc1/a.hcl": server("dc1", "10.1.0.1", joins),
      "dc2/b.hcl": server("dc2", "10.2.0.1"),
    });
    expect(cut.roster.notes?.join("\n")).toMatch(
      /may be incomplete[^]*consul-1\.example\.net[^]*dc1 finds members by a cloud selector/,
    );
  });
});
