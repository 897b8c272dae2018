import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { HERE, type ClosedPath } from "../../../../engine/view/kinds/closedPath.ts";
import type { Hints } from "../../../../engine/view/report/inputs.ts";
import { EMPTY_SURVEY } from "../../../../engine/view/cluster/survey.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { WholeCluster } from "../../../../engine/view/cluster/wholeCluster.ts";
import { withFinding, withMerge, withSplit } from "../../../webview/overview/scenes.ts";
import { federation, lanOf } from "../../remediate/firewall/allow/clusters.ts";
import { wholeOf } from "../../view/judged.ts";

const [LAN, WAN] = federation();
const TO_NYC: ClosedPath = { traffic: "wan", at: ["nyc"], to: [] };

function withCut(view: PoolView, kind = "wanUnreachable"): PoolView {
  const brief = { names: [], step: [], closed: TO_NYC };
  return withFinding(view, kind, /^nyc/, { subject: { kind: "datacenter", name: "nyc" }, brief });
}

function stepsOf(pools: Parameters<typeof wholeOf>, hints: Hints = {}): string {
  const { steps } = makeReport({ cluster: wholeOf(...pools) }, { openPorts: "open", ...hints });
  const parts = [...steps.values()].flat();
  return parts
    .flatMap(({ text, commands = [] }) => [text, ...commands].map((line) => textOf(line)))
    .join("\n");
}

it("offers the rules for the path, and names the other formats", () => {
  expect(stepsOf([LAN, withCut(WAN)])).toContain(
    "(other formats: iptables, ufw, firewalld):\nopen --only wan:nyc --format nftables",
  );
});

it("offers them for a member that has just failed, since a closed port looks the same", () => {
  expect(stepsOf([lanOf("east-s1 east-c1 east-c2 east-c3:failed")])).toContain("--only gossip:east-c3.east");
});

it("offers them after a single check only for a failed member whose host is silent, and has an address", () => {
  const down = ["web-1", "web-2"].map(
    (name) => ({ name, state: "failed", cluster: "", isServer: false }) as const,
  );
  const survey = { ...EMPTY_SURVEY, kind: "serf", alive: 9, down, silent: ["web-2"] } as const;
  const { step } = makeReport({ examined: { findings: [], gaps: [], survey } }, { openPorts: "open" });
  expect(step.flatMap(({ opens }) => opens?.at ?? [])).toEqual(["web-2"]);

  const brief = { names: [], step: [], closed: TO_NYC, lacksAddress: true };
  const [finding] = withFinding(WAN, "wanUnreachable", /^nyc/, { brief }).findings;
  const findings = finding === undefined ? [] : [{ ...finding, members: [] }];
  const cut = makeReport(
    { examined: { findings, gaps: [], survey: { ...survey, down: [] } } },
    { openPorts: "open" },
  );
  expect(cut.step.map(({ text }) => textOf(text))).toEqual([
    expect.stringContaining("Add the URL of a server"),
  ]);
});

it("asks for a server's URL where only a client is read", () => {
  const steps = stepsOf([withCut(LAN, "forwardingFails")]);
  expect(steps).toContain("Add the URL of a server");
  expect(steps).not.toContain("--only");
});

it.each([
  ["a split", withSplit(lanOf("east-s1 east-s2 east-c1:failed")), {}],
  ["a merge", withMerge(lanOf("east-s1 east-s2 west-c1"), "east", "west", /^west/), {}],
  ["a past merge", withMerge(lanOf("east-s1 east-s2 west-c1:failed"), "east", "west", /^west/), {}],
  ["a runbook", LAN, { openPorts: undefined }],
  ["a saved block", LAN, { blocks: [[[{ ip: "10.1.0.2" }], [{ ip: "10.1.0.3" }]]] }],
  ["mesh gateways", { ...LAN, info: { ...LAN.info, hasMeshGateways: true } }, {}],
] as const)("offers none beside %s", (_, lan, hints) => {
  expect(stepsOf([lan, withCut(WAN)], hints)).not.toContain("--only");
});

const EAST = lanOf("east-s1 east-c1 east-c2 east-c3");

function missedHere(certainty: "certain" | "likely"): PoolView {
  const closed: ClosedPath = { traffic: "gossip", at: ["east-c1.east"], to: [HERE] };
  const more = {
    certainty,
    subject: { kind: "source", address: "" },
    brief: { names: [], step: [], closed },
  } as const;
  return withFinding(EAST, "thisMachine", /^$/, more);
}

it("takes this machine's own block for no trouble, once the members were seen to get through", () => {
  const proved = makeReport({ cluster: wholeOf(missedHere("certain")) }, { openPorts: "open" });
  expect(proved.problems.map(({ kind }) => kind)).not.toContain("thisMachine");
  expect(textOf(proved.backgroundLines.thisMachine)).toContain("--only gossip:east-c1.east:this-machine");

  const { problems } = makeReport({ cluster: wholeOf(missedHere("likely")) });
  expect(problems.map(({ kind }) => kind)).toContain("thisMachine");
});

it("says no more that the members get through once none of them answers", () => {
  const cluster = new WholeCluster({ view: missedHere("certain"), isFailing: true });
  expect(makeReport({ cluster }).backgroundLines.thisMachine).toBe("");
});
