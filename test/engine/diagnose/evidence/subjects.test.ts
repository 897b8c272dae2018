/** What a subject decides: which findings may hide each other, and where commands go. */
import { assert, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { aboutDatacenter } from "../../../../engine/diagnose/evidence/subjects.ts";
import type { Candidate } from "../../../../engine/diagnose/model/finding.ts";
import { takesSignalsFrom, withoutSuperseded } from "../../../../engine/diagnose/examine/supersedes.ts";
import { chooseStep } from "../../../../engine/diagnose/steps/firstStep.ts";
import {
  CERTAINTIES,
  FINDING_KINDS,
  isMerge,
  KINDS,
  type FindingKind,
  type KindRow,
} from "../../../../engine/view/kinds/findingKinds.ts";
import { client, evidence, findingsIn, server } from "../answer/lists.ts";

function candidatesIn(datacenter: string): Candidate[] {
  const usual = {
    id: "",
    program: "consul",
    platform: "unknown",
    sentence: "",
    evidence: [],
    checks: [],
    members: [],
    sinceMs: 0,
  } as const;
  return (FINDING_KINDS as FindingKind[]).flatMap((kind) =>
    CERTAINTIES.map((certainty) => ({ ...usual, kind, certainty, subject: aboutDatacenter(datacenter) })),
  );
}

it("lets only a merge hide a merge", () => {
  const all = candidatesIn("fra");
  const hiding = all.filter((one) =>
    all
      .filter(isMerge)
      .some((merge) => takesSignalsFrom(one, merge) || !withoutSuperseded([one, merge]).includes(merge)),
  );
  expect(hiding.filter((one) => !isMerge(one))).toEqual([]);
});

it("lets nothing hide a finding about another datacenter", () => {
  const inFra = candidatesIn("fra");
  for (const winner of candidatesIn("ams"))
    for (const loser of inFra) assert.equal(withoutSuperseded([winner, loser]).length, 2);
});

it("keeps two outages apart whose servers have the same names, and aims each step at its own", () => {
  const servers = ["ams", "fra"].flatMap((dc, net) =>
    [1, 2, 3].map((at) =>
      server(`s${at}.${dc}`, `10.${net}.0.${at}`, dc, { state: at === 1 ? "alive" : "failed" }),
    ),
  );
  expect(findingsIn(evidence([servers])).map(({ firstStep }) => textOf(firstStep))).toEqual([
    expect.stringMatching(/-stale -datacenter ams.*peers-json URL_OF_A_SERVER_IN_ams/),
    expect.stringMatching(/-stale -datacenter fra.*peers-json URL_OF_A_SERVER_IN_fra/),
  ]);
});

it.each([
  ["consul", "ams", "-datacenter ams"],
  ["nomad", "west", "-region west"],
  ["consul", "a`;$(id)\n", "-datacenter NAME"],
] as const)("gives each Raft command of %s in %j its target", (program, name, target) => {
  const commands = candidatesIn(name)
    .flatMap((candidate) => {
      const { when = [] }: KindRow = KINDS[candidate.kind];
      return [{}, ...when].flatMap((facts) => chooseStep({ ...candidate, ...facts, program }).parts);
    })
    .filter(({ text }) => !textOf(text).includes("on a server of each side"))
    .flatMap((part) => part.commands?.map((each) => textOf(each)) ?? [])
    .filter((command) => command.includes("operator raft"));
  expect(commands.join()).toContain("remove-peer");
  expect(commands.filter((command) => !command.endsWith(target))).toEqual([]);
});

it("gives a lost quorum beside a stray member its own step, unless the pools are being separated", () => {
  const servers = [1, 2, 3].map((at) =>
    server(`s${at}`, `10.1.0.${at}`, "fra", { state: at === 1 ? "alive" : "failed" }),
  );
  const [merge, outage] = findingsIn(evidence([[...servers, client("app", "10.2.0.9", "ams")]]));

  expect([merge?.kind, outage?.kind]).toEqual(["pools", "quorumLost"]);
  expect(textOf(outage?.firstStep ?? "")).toMatch(/^If you are separating.*Otherwise: .*start s2 and s3/i);
});
