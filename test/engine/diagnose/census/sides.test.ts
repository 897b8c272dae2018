import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  isInLane,
  parseSides,
  splitMembers,
  type SidesRule,
} from "../../../../engine/diagnose/census/sides.ts";
import { NO_EVIDENCE } from "../../../../engine/diagnose/evidence/evidence.ts";
import type { RosterMember } from "../../../../engine/diagnose/evidence/member.ts";
import { mayShareRaft, sharedCluster } from "../../../../engine/diagnose/evidence/raft.ts";
import { poolsOf } from "../../../../engine/diagnose/model/pools.ts";
import { parseJournal } from "../../../../engine/io/files/runbookFolder.ts";
import { isFederation } from "../../../../engine/remediate/firewall/refusal.ts";
import { caseSplit, openCase } from "../../../../engine/remediate/runbook/state/case.ts";
import { openJournal, toStoredJournal } from "../../../../engine/remediate/runbook/state/journal.ts";
import { roster } from "../../remediate/firewall/rosters.ts";
import { lanesOf, list, member, server } from "../answer/lists.ts";

/** Nomad's servers `n0`, `n1` and on, from `REGION/DATACENTER` words. */
function nomad(...places: string[]): RosterMember[] {
  return places.map((place, id) => {
    const [region = "", dc = ""] = place.split("/");
    const tags = { role: "nomad", port: "4647", region, dc };
    return { ...member(`n${id}.${region}`, `10.${id}.0.1`, { port: 4648, tags }), id };
  });
}

function sides(members: readonly RosterMember[], a: string, b: string): SidesRule {
  const parsed = parseSides(members, a, b);
  if (!parsed.ok) throw new Error(parsed.error);
  return parsed.value;
}

/** The ids on each side, and in each other place that has members. */
function placesOf(members: readonly RosterMember[], a: string, b: string): Record<string, number[]> {
  const split = splitMembers(members, sides(members, a, b));
  const places = (["a", "b", "contested", "unassigned"] as const).filter((place) => split[place].length > 0);
  return Object.fromEntries(places.map((place) => [place, split[place].map(({ id }) => id)]));
}

describe("a word", () => {
  it("selects a region, or a datacenter in it", () => {
    const members = nomad("eu/ams", "eu/fra", "us/nyc");
    expect(placesOf(members, "eu", "us")).toEqual({ a: [0, 1], b: [2] });
    expect(placesOf(members, "ams", "fra,us")).toEqual({ a: [0], b: [1, 2] });
  });

  it("means the region where a datacenter has the same name", () => {
    expect(placesOf(nomad("east/main", "west/east"), "east", "west")).toEqual({ a: [0], b: [1] });
    expect(placesOf(nomad("east/east", "east/west"), "east", "west")).toEqual({ a: [0], contested: [1] });
  });

  it("means the datacenter where a member has the same name", () => {
    const members = [server("s1", "10.1.0.1", "dc1"), server("dc1", "10.2.0.1", "dc2")];
    const numbered = members.map((each, id) => ({ ...each, id }));
    expect(placesOf(numbered, "dc1", "dc2")).toEqual({ a: [0], b: [1] });
  });

  it("still selects Nomad's datacenter beside a datacenter of Consul with that name", () => {
    const servers = nomad("global/dc1", "global/dc2");
    const lists = [list([server("s1", "10.9.0.1", "dc1")]), list(servers)];
    const { lanes } = poolsOf({ ...NO_EVIDENCE, lists }, lanesOf("dc1", "dc2"));
    expect(lanes.map((lane) => servers.filter((each) => isInLane(lane, each)))).toEqual([
      [servers[0]],
      [servers[1]],
    ]);
  });
});

it("a name or a pattern takes its members out of the other side's range", () => {
  const members = nomad("eu/ams", "eu/ams", "eu/ams");
  expect(placesOf(members, "10.0.0.0/8", "n1*,n2.eu")).toEqual({ a: [0], b: [1, 2] });
});

it("a selector means the same members as a lane and as a side", async () => {
  const name = fc.constantFrom("east", "west", "main");
  const places = fc.array(
    fc.tuple(name, name).map((pair) => pair.join("/")),
    { minLength: 1, maxLength: 6 },
  );
  const term = fc.oneof(name, fc.constantFrom("n1*", "n0.east", "*.west", "10.2.0.0/15"));
  await fc.assert(
    fc.property(places, fc.array(term, { minLength: 1, maxLength: 3 }), (words, terms) => {
      const members = nomad(...words);
      const [lane] = poolsOf({ ...NO_EVIDENCE, lists: [list(members)] }, lanesOf(terms.join())).lanes;
      const { a } = splitMembers(members, sides(members, terms.join(), "nobody"));
      expect(a).toEqual(members.filter((each) => lane !== undefined && isInLane(lane, each)));
    }),
  );
});

describe("Nomad's servers", () => {
  const pool = (members: readonly RosterMember[]) => roster(members, { kind: "nomad", plane: "wan" });

  it.each([
    { places: ["global/east", "global/west"], mayShare: true },
    { places: ["eu/dc1", "us/dc1"], mayShare: false },
    { places: ["east/main", "west/east"], mayShare: false },
    { places: ["/east", "/west"], mayShare: true },
  ])("in $places may share Raft: $mayShare", ({ places, mayShare }) => {
    const members = nomad(...places);
    const split = splitMembers(members, sides(members, "n0*", "n1*"));
    expect(mayShareRaft(pool(members), split)).toBe(mayShare);
    expect(isFederation(pool(members), split)).toBe(!mayShare);
  });

  it("are stored with their region as `datacenter`, and share it when they are read again", () => {
    const members = nomad(...["east", "east", "east", "west", "west", "west"].map((dc) => `global/${dc}`));
    const options = { firewallFormat: "nftables", findings: [], nowMs: 0 } as const;
    const opened = openCase(pool(members), sides(members, "east", "west"), options);
    if (!opened.ok) throw new Error(opened.error);
    const stored = toStoredJournal(openJournal(opened.value, 0));
    expect(new Set(stored.case.members.map(({ datacenter }) => datacenter))).toEqual(new Set(["global"]));

    const read = parseJournal(JSON.stringify(stored));
    if (!read.ok) throw new Error(read.error);
    expect(read.value.case.kind).toBe("raft");
    expect(read.value.case.members[0]?.agent).toMatchObject({ region: "global", datacenter: "" });
    expect(sharedCluster(caseSplit(read.value.case))).toBe("global");
    expect(toStoredJournal(read.value)).toEqual(stored);
  });
});

it.each([
  ["web db", [0, 1]],
  ["10.0.0.0/16 db", [0, 1]],
  ["web 1", [2]],
  ["web *", [2]],
  ["web 1,db", [1, 2]],
  ["Ubuntu 22.04", [3]],
])("takes the blanks of '%s' for commas, unless they are in a member's name", (side, ids) => {
  const members = ["web", "db", "web 1", "Ubuntu 22.04"].map((name, id) => ({
    ...member(name, `10.${id}.0.1`),
    id,
  }));
  expect(placesOf(members, side, "nobody")["a"]).toEqual(ids);
});
