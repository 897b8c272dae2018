import { expect, it } from "vitest";
import { msg, textOf } from "../../../../engine/base/message.ts";
import { alertText } from "../../../../engine/incidents/words.ts";
import { withOtherReadings } from "../../../../engine/judge/word/otherReadings.ts";
import { trouble } from "../../../../engine/judge/word/troubleWords.ts";
import type { Survey } from "../../../../engine/view/cluster/survey.ts";
import { rpcAddressOf } from "../../../../engine/view/members/role.ts";
import type { Leadership } from "../../../../engine/view/pool/raft.ts";
import type { Problem } from "../../../../engine/view/report/report.ts";
import { poolOf } from "../../../webview/overview/scenes.ts";
import { reportOn, wholeOf } from "../../view/judged.ts";

const LAN = poolOf("lan", { fra: "fra-s1" });
const WAN = poolOf("wan", { fra: "fra-s1", ams: "a-s1 a-s2 a-s3" });
const AMS = { cluster: "ams", leader: undefined, areFollowersRead: false, size: 3, running: 3 };
const KEEP = { text: "Keep their data.", caution: "always" } as const;

/** The headline and the page for a problem in ams, given what else is known of ams. */
function told(found: Partial<Problem>, ams: Partial<Leadership>, more: Partial<Survey> = {}): string[] {
  const report = reportOn(LAN, WAN);
  const survey = { ...report.survey, servers: [{ ...AMS, ...ams }], ...more };
  const texts = { sentence: "As found.", evidence: [], toBeCertain: "", firstStep: "", members: [] };
  const problem = withOtherReadings(
    {
      kind: "noLeader",
      subject: { kind: "datacenter", name: "ams" },
      check: "wan",
      status: "error",
      tone: "outage",
      label: "",
      sentence: msg`As found in ${"ams"}.`,
      names: [],
      finding: { id: "", kind: found.kind ?? "noLeader", certainty: "likely", ...texts },
      ...found,
    },
    survey,
    wholeOf(LAN, WAN),
  );
  const steps = new Map([[problem, problem.step ?? []]]);
  return [trouble(problem, survey, []), alertText(problem, { ...report, steps })].map((each) => textOf(each));
}

it("names the Raft peers that the WAN pool knows, and keeps other addresses", () => {
  const step = [{ text: msg`Look at ${rpcAddressOf(WAN, 1)} and ${"10.9.9.9:8300"}.` }];
  expect(told({ step }, { leader: "" })).toEqual([
    "ams has no leader, so writes fail",
    "As found in ams. Look at a-s1 and 10.9.9.9:8300.",
  ]);
});

it("doubts a lost quorum until the datacenter says that it has no leader", () => {
  const lost = { kind: "quorumLost", names: ["a-s2.ams", "a-s3.ams"] } as const;
  const sure = "ams has lost its quorum, so writes fail: a-s2 and a-s3 are down";

  expect(told(lost, {})[0]).toBe("ams has probably lost its quorum: a-s2 and a-s3 are down");
  expect(told(lost, { leader: "", mayHaveLeader: true })).toEqual([sure, `${sure}.`]);
});

it.each([
  ["alive", "a-s3 of ams is down, or out of reach over the WAN"],
  ["failed", "Server a-s3 of ams is down"],
] as const)("a server that the WAN pool misses, and that Autopilot has as %s", (state, headline) => {
  const server = { id: "", node: "a-s3", address: "", voter: true, leader: false, state, isDown: false };
  const ams = {
    name: "ams",
    servers: [server],
    size: 3,
    mayFail: 1,
    failedClients: [],
    areClientsRead: true,
  };
  const federated = { datacenters: [ams], areClientsCounted: false };
  expect(told({ kind: "serversDown", names: ["a-s3.ams"] }, {}, { federated })[0]).toBe(headline);
});

const CUT: Partial<Problem> = {
  kind: "forwardingFails",
  subject: { kind: "link", between: ["fra", "ams"] },
  step: [{ text: "Start them.", isIfStopped: true }, { text: "Check the route." }, KEEP],
};

it("rules out stopped servers only if their own pool answers", () => {
  const lists = [{ plane: "lan", datacenter: "ams", isWhole: true, isByGossip: true }] as const;

  expect(told(CUT, {}, { lists })[1]).toBe(
    "fra can't reach ams, although its 3 servers run. Check the route. Keep their data.",
  );
  expect(told(CUT, {})[1]).toMatch(/are listed as alive\. Check the route\. .* just gone down\. Keep their/);
  expect(told(CUT, { running: 2 })[1]).toBe("As found in ams. Start them. Check the route. Keep their data.");
});
