import * as fc from "fast-check";
import { expect, it } from "vitest";
import { takeCensus } from "../../../../engine/diagnose/census/census.ts";
import { sideChoices } from "../../../../engine/remediate/firewall/sideChoices.ts";
import { splitMembers } from "../../../../engine/diagnose/census/sides.ts";
import { member, someRoster } from "../../remediate/firewall/rosters.ts";
import type { Member } from "../../../../engine/diagnose/evidence/member.ts";
import { runsOf } from "../../../support/longRun.ts";

/** Members from `name=ip` words. Names that end in `s1`, `consul-1` or the like are servers. */
function pool(words: string, datacenter = "dc1"): Member[] {
  return words.split(/\s+/).map((word) => {
    const [name = "", ip = ""] = word.split("=");
    return member({
      id: 0,
      name,
      ip,
      datacenter,
      build: "",
      isServer: datacenter !== "" && /(\bs|consul-)\d/.test(name),
    });
  });
}

function firstGrouping(...given: Parameters<typeof takeCensus>): string {
  const [{ by, groups } = { by: [], groups: [] }] = takeCensus(...given);
  const texts = groups.map(
    ({ selector, members, isWhole }) => `${selector} ${members.length}${isWhole ? " whole" : ""}`,
  );
  return `${by.join("+")}: ${texts.join(" | ")}`;
}

it("divides two clusters of one name by their networks, and notes that the names agree", () => {
  const members = pool(`prod-s1=10.1.0.1 prod-s2=10.1.0.2 prod-s3=10.1.0.3 prod-web-1=10.1.0.9
    stage-s1=10.2.0.1 stage-s2=10.2.0.2 stage-s3=10.2.0.3 stage-db-1=10.2.0.9`);
  expect(firstGrouping(members)).toBe("environment+name+network: 10.1.0.0/24 4 whole | 10.2.0.0/24 4 whole");
});

it.each([
  ["blue1 blue2 green1 green2", "blue* 2 whole | green* 2 whole"],
  [
    "web-1.qa.example.com db-1.qa.example.com web-1.dev.example.com db-2.dev.example.com",
    "*qa* 2 whole | *dev* 2 whole",
  ],
  ["env1-web-1 env1-web-2 env2-web-1 env2-web-2", "env1-* 2 whole | env2-* 2 whole"],
  ["node-1 node-2 node-3 staging-node-1 staging-node-2", "node-* 3 whole | staging-* 2 whole"],
])("divides %s in one network by their names", (names, groups) => {
  const members = pool(names, "").map((member, index) => ({ ...member, ip: `10.0.0.${index + 1}` }));
  const found = takeCensus(members).map((grouping) =>
    grouping.groups
      .map((group) => `${group.selector} ${group.members.length}${group.isWhole ? " whole" : ""}`)
      .join(" | "),
  );
  expect(found).toContain(groups);
});

it("finds no whole group in one cluster that is spread over three zones", () => {
  const members = pool("consul-1=10.0.1.5 consul-2=10.0.2.5 consul-3=10.0.3.5 web-1=10.0.1.9 web-2=10.0.2.9");
  const whole = takeCensus(members).map(({ groups }) => groups.filter(({ isWhole }) => isWhole).length);
  expect(Math.max(...whole)).toBeLessThan(2);
});

it("divides servers by their Raft configurations where nothing else differs, and leaves the clients unplaced", () => {
  const members = pool("s1=10.0.0.1 s2=10.0.0.2 s3=10.0.0.3 s4=10.0.0.4 c1=10.0.0.9");
  const peers = (...numbers: number[]) => ({
    peers: numbers.map((n) => ({
      id: `id${n}`,
      node: `s${n}`,
      address: `10.0.0.${n}:8300`,
      leader: false,
      voter: true,
    })),
  });
  const raft = [peers(1, 3), peers(3, 1), peers(2, 4)];
  expect(firstGrouping(members, raft)).toBe("raft: 10.0.0.1,10.0.0.3 2 whole | 10.0.0.2,10.0.0.4 2 whole");
  expect(takeCensus(members, raft)[0]?.unplaced.map(({ name }) => name)).toEqual(["c1"]);
});

it("lists names where members share an address", () => {
  const members = pool("n1=127.0.0.1 n2=127.0.0.1 n3=127.0.0.1", "").map((member, index) => ({
    ...member,
    agent: { ...member.agent, build: index === 1 ? "1.9.0" : "1.8.7" },
  }));
  expect(firstGrouping(members)).toBe("version: n1,n3 2 whole | n2 1");
});

it("finds no groups among members that look alike", () => {
  expect(takeCensus(pool("n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3", ""))).toEqual([]);
});

it("offers only sides that have members, and that select exactly the members shown", async () => {
  await fc.assert(
    fc.property(someRoster, (roster) => {
      for (const { a, b, sides } of sideChoices(roster)) {
        const split = splitMembers(roster.members, sides);
        expect(Math.min(a.members.length, b.members.length)).toBeGreaterThan(0);
        expect([new Set(split.a), new Set(split.b)]).toEqual([new Set(a.members), new Set(b.members)]);
      }
    }),
    { seed: 43, numRuns: runsOf(300) },
  );
});
