import { expect, it } from "vitest";
import { memberByName, type Member } from "../../../../engine/diagnose/evidence/member.ts";
import { examine } from "../../../../engine/diagnose/examine/examine.ts";
import { decideSides } from "../../../../engine/diagnose/examine/mergeSides.ts";
import { hasTwoSides } from "../../../../engine/view/kinds/findingKinds.ts";
import { client, evidence, list, member, server, type MemberOptions } from "../answer/lists.ts";

const BEGAN = { seenMs: 1_000 };
const CAME = { seenMs: 100_000 };
const ELECTS_ITSELF = { tags: { expect: "", bootstrap: "1" } };

/** For each merge, its sides as `selector: members`. */
function sidesOf(listed: readonly Member[]): string[][] {
  const members = listed.map((each, id) => ({ ...each, id }));
  const { all, findings } = examine(evidence([list(members, { plane: "lan" })]));
  const merges = findings.filter(hasTwoSides);
  return all.pools.flatMap((pool) =>
    merges.map((merge) =>
      (decideSides(merge, merges, pool, all.evidence) ?? []).map(
        (side) => `${side.selector}: ${side.members.map((id) => members[id]?.name).join(" ")}`,
      ),
    ),
  );
}

const serverAt = (number: number, options: MemberOptions): Member =>
  server(`n${number}`, `10.1.0.${number}`, "dc1", options);
const clientAt = (number: number, options: MemberOptions): Member =>
  client(`n${number}`, `10.1.0.${number}`, "dc1", options);
const PRODUCTION = [1, 2, 3].map((number) => serverAt(number, BEGAN));

it("two datacenters are the sides, and a third is on neither", () => {
  const members = ["fra", "fra", "ams", "sfo"].map((dc, at) => client(`n${at}`, `10.1.0.${at}`, dc, BEGAN));
  expect(sidesOf(members)).toEqual([
    ["fra: n0 n1", "ams: n2"],
    ["fra: n0 n1", "sfo: n3"],
  ]);
});

it("names that tell two whole clusters apart place their clients too", () => {
  const cluster = (name: string, net: number): Member[] => [
    ...[1, 2, 3].map((at) => server(`${name}-s${at}`, `10.1.0.${net + at}`, "dc1", BEGAN)),
    client(`${name}-web`, `10.1.0.${net + 4}`, "dc1", BEGAN),
  ];
  expect(sidesOf([...cluster("prod", 0), ...cluster("qa", 10)])).toEqual([
    ["prod-*: prod-s1 prod-s2 prod-s3 prod-web", "qa-*: qa-s1 qa-s2 qa-s3 qa-web"],
  ]);
});

it("guesses no client's side if the merge is older than the watch", () => {
  expect(sidesOf([...PRODUCTION, serverAt(4, { ...BEGAN, ...ELECTS_ITSELF }), clientAt(5, BEGAN)])).toEqual([
    ["10.1.0.1,10.1.0.2,10.1.0.3: n1 n2 n3", "10.1.0.4: n4"],
  ]);
});

it("places clients by when they came, but none that joined later", () => {
  const staging = [serverAt(5, { ...CAME, ...ELECTS_ITSELF }), clientAt(6, CAME)];
  expect(sidesOf([...PRODUCTION, clientAt(4, BEGAN), ...staging, clientAt(7, { seenMs: 200_000 })])).toEqual([
    ["10.1.0.1,10.1.0.2,10.1.0.3,10.1.0.4: n1 n2 n3 n4", "10.1.0.5,10.1.0.6: n5 n6"],
  ]);
});

it("a member that had failed before the merge is ours, although only its name is left", () => {
  const forgotten: Member = { ...memberByName("old"), state: "failed", firstSeenMs: BEGAN.seenMs };
  expect(sidesOf([...PRODUCTION, forgotten, client("stray", "10.2.0.1", "dc2", CAME)])).toEqual([
    ["dc1: n1 n2 n3 old", "dc2: stray"],
  ]);
});

it("a dead client whose address a foreign server has taken is on neither side", () => {
  const dead = client("old", "10.1.0.5", "dc1", { ...BEGAN, state: "failed" });
  expect(sidesOf([...PRODUCTION, dead, serverAt(5, { ...CAME, ...ELECTS_ITSELF })])).toEqual([
    ["10.1.0.1,10.1.0.2,10.1.0.3: n1 n2 n3", "n5: n5"],
  ]);
});

it("the pool's clock leaves a member that joined during the merge on neither side", () => {
  const origins = [undefined, undefined, "elsewhere", "elsewhere", "either"] as const;
  const members = origins.map((origin, at) => ({
    ...member(`n${at}`, `10.1.0.${at}`, origin ? CAME : BEGAN),
    ...(origin && { origin }),
  }));
  expect(sidesOf(members)).toEqual([["10.1.0.0,10.1.0.1: n0 n1", "10.1.0.2,10.1.0.3: n2 n3"]]);
});
