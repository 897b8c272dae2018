import { expect, it } from "vitest";
import { CAREFUL } from "../../../../engine/remediate/firewall/buildPolicy.ts";
import { nftables } from "../../../../engine/remediate/firewall/formats/nftables.ts";
import { previewRules, requestedSides } from "../../../../engine/remediate/firewall/rulesView.ts";
import type { RuleScope, RulesAnswers, RulesView } from "../../../../engine/view/separation/firewallRules.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { poolOf, withMerge, withTags } from "../../../webview/overview/scenes.ts";

function merged(datacenters: Readonly<Record<string, string>>): PoolView {
  return withMerge(withTags(poolOf("lan", datacenters)), "east", "west", /^west/);
}

function preview(view: PoolView, answers: RulesAnswers = {}, scope: RuleScope = "gossip"): RulesView {
  const sides = requestedSides(view, { edge: "edge/east/west" });
  return previewRules(view, sides, { format: nftables, scope, ...answers }, CAREFUL).preview;
}

it("says what each side drops, and has the plain rules and how to apply them", () => {
  const view = merged({ east: "east-c1 east-c2", west: "west-c1" });
  const findings = view.findings.map((finding) => ({ ...finding, mayCut: true as const }));
  const { sides, group, caution, steps } = preview({ ...view, findings });
  expect(sides).toEqual([
    { name: "east", count: 2, members: "east-c1, east-c2", drops: ["tcp+udp to port 8301 from 10.1.0.2/32"] },
    { name: "west", count: 1, members: "west-c1", drops: ["tcp+udp to port 8301 from 10.1.0.0/31"] },
  ]);
  expect(group?.plain?.map(({ place }) => place)).toEqual([
    "For nftables.conf on the hosts of east",
    "For nftables.conf on the hosts of west",
  ]);
  expect(group?.plain?.map(({ lines }) => lines.filter((line) => line.endsWith("drop")))).toEqual([
    ["    ip saddr { 10.1.0.2/32 } meta l4proto { tcp, udp } th dport { 8301 } drop"],
    ["    ip saddr { 10.1.0.0/31 } meta l4proto { tcp, udp } th dport { 8301 } drop"],
  ]);
  expect(group?.lines[0]).toBe("#!/bin/sh");
  expect(steps.join().match(/(?<=sh rules\.sh )\w+/g)).toEqual([
    "check",
    "apply",
    "undo",
    "confirm",
    "verify",
    "undo",
  ]);
  expect(caution).toBe("");
});

it("has no rules until each further datacenter has a side", () => {
  const view = merged({ east: "east-c1", west: "west-c1", north: "north-c1", south: "south-c1" });
  const first = preview(view);
  expect(first.group).toBeUndefined();
  expect(first.refusal?.answers.map(({ label }) => label)).toEqual(["east", "west", "Neither Side"]);
  const north = first.refusal?.answers[0]?.placed ?? [];
  const second = preview(view, { placed: north });
  expect(second.refusal?.text).toContain("south-c1");
  const last = preview(view, { placed: [...north, ...(second.refusal?.answers[1]?.placed ?? [])] });
  expect(last.sides.map(({ members }) => members)).toEqual(["east-c1, north-c1", "south-c1, west-c1"]);
  expect(last.group?.file).toBe("rules.sh");
});

it("warns while the other side has servers and Raft wasn't read", () => {
  expect(preview(merged({ east: "east-s1", west: "west-s1" })).caution).toContain(
    "Before you use these rules",
  );
});

it("has no rules for servers of one datacenter until the user has checked Raft", () => {
  const plain = merged({ east: "east-s1 east-s2" });
  const tags = ["role", "consul", "vsn", "2", "build", "1.8.7:", "port", "8300"];
  const tagSets = plain.tagSets.map((set) => [...set, ...tags.map((_, at) => plain.strings.length + at)]);
  const view = { ...plain, strings: [...plain.strings, ...tags], tagSets };
  const ask = (answers: RulesAnswers = {}): RulesView =>
    previewRules(
      view,
      requestedSides(view, { members: [1] }),
      { format: nftables, scope: "gossip", ...answers },
      CAREFUL,
    ).preview;
  const { group, refusal } = ask();
  expect(group).toBeUndefined();
  expect(refusal?.text).toContain("Copy Raft's folder");
  expect(ask(refusal?.answers[0]).group?.file).toBe("rules.sh");
});

it("names two groups of one datacenter, and asks for the side of a member in neither", () => {
  const group = (selector: string, ids: number[]) => ({
    selector,
    ids,
    label: "",
    description: "",
    members: 1,
  });
  const census = { by: ["name"], groups: [group("prod-*", [0]), group("stage-*", [1])] };
  const view = { ...poolOf("lan", { dc1: "prod-c1 stage-c1 odd-c1" }), census };
  const sides = requestedSides(view, { members: [1] });
  const { preview: shown } = previewRules(view, sides, { format: nftables, scope: "gossip" }, CAREFUL);
  expect(shown.sides.map(({ name, members }) => `${name}: ${members}`)).toEqual([
    "prod-c1: prod-c1",
    "stage-c1: stage-c1",
  ]);
  expect(shown.refusal?.text).toContain("odd-c1");
});

it("says so if the sides are no longer in one pool", () => {
  expect(() => preview(poolOf("lan", { east: "east-c1" }))).toThrow("no longer in one pool");
});
