/** Checks by gossip, answered with the captures of real rings. */
import { expect, it } from "vitest";
import { validCidrs } from "../../../../engine/observe/client/connection/ranges.ts";
import { SeededRandom } from "../../../../engine/base/random.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { pingRun } from "../../../../engine/observe/check/checkRun.ts";
import { planCheck } from "../../../../engine/observe/check/plan.ts";
import type { SentRequest, Peer, Request } from "../../../../engine/observe/check/sentRequest.ts";
import { Results } from "../../../../engine/observe/check/results.ts";
import { streamProblem } from "../../../../engine/observe/client/connection/problems.ts";
import { Endpoint, GuestTransport } from "../../../../engine/observe/client/guest/guestTransport.ts";
import { readMemberList } from "../../../../engine/observe/client/members/memberList.ts";
import { gossipIn, MIMIR } from "../../../support/capturedRing.ts";
import { worded } from "../../../support/worded.ts";

/** Where no member ran, the connection ends as in `end`. */
function check(scene: string, { ips = ["10.77.1.11"], cidr = "10.77.0.0/16", end = "refused" } = {}) {
  const seeds = ips.map((ip) => ({ ip, port: 7946 }));
  const transport = new GuestTransport({ label: "" }, seeds, validCidrs([cidr]), true);
  const answer = (request: Request): SentRequest => {
    const { address, text } = request.to.endpoint;
    const rows = gossipIn(scene, address.ip);
    if (rows === undefined && end === "refused")
      return { request, sentAt: 0, result: "refused", problem: streamProblem(text, "refused", 0) };
    if (rows === undefined)
      return { request, sentAt: 0, result: "answered", problem: streamProblem(text, "ended", 0) };
    return {
      request,
      sentAt: 0,
      result: "answered",
      ...(request.kind === "list" && { list: readMemberList(rows, text) }),
    };
  };

  const checked: Peer[] = [];
  const peers = seeds.map((seed) => ({ name: "", endpoint: new Endpoint(seed, transport) }));
  const plan = planCheck(peers, checked, [], new SeededRandom(1));
  const exchanges: SentRequest[] = [];
  const results = () => new Results({ seeds, plane: "lan" }, transport, [...exchanges]);
  for (let step = plan.next(); step.done !== true; step = plan.next(results()))
    exchanges.push(...step.value.map(answer));

  const { examined } = pingRun(results(), checked, "complete", { requests: 0, bytes: 0, durationMs: 0 });
  const { problems, step } = makeReport({ examined });
  return {
    errors: problems.filter(({ status }) => status === "error").map(({ kind }) => kind),
    text: problems.map(({ sentence }) => worded(sentence)).join(" "),
    step: step.flatMap(({ text, commands = [] }) => [text, ...commands].map(worded)).join("\n"),
  };
}

it.each([
  ["before-split", [], /^$/],
  [
    "split-early",
    ["split", "ringUnusable"],
    /split in two: mimir-distributor-0\S+ and mimir-ingester-a-0\S+ on one side/,
  ],
  [
    "split",
    ["split", "ringUnusable"],
    /split in two: mimir-distributor-0\S+ and mimir-ingester-a-0\S+ on one side/,
  ],
  ["cut-apart", ["split", "ringUnusable"], /loki-3 and loki-4 run, but not in the ring of loki-1 and loki-2/],
  ["one-cut-off", ["cutOff", "strayInstance"], /mimir-ingester-c-0 runs, but not in the ring/],
  ["two-leaving", ["ringUnusable"], /Writes fail .* mimir-ingester-b-0 and mimir-ingester-c-0 take none/],
  ["two-left", ["strayInstance"], /one ingester remains/],
  [
    "kafka-stopped",
    ["ownerlessPartition"],
    /partition 1 has no running owner. It belongs to mimir-ingester-a-1/,
  ],
  [
    "kafka-killed",
    ["ownerlessPartition"],
    /partition 1 has no running owner. It belongs to mimir-ingester-a-1/,
  ],
  ["kafka-cut-off", ["ownerlessPartition", "cutOff"], /mimir-ingester-a-1 runs, but not in the ring/],
  ["kafka-spare", [], /^$/],
  ["wrong-addresses", [], /another address in the ring than in gossip/],
])("%s has the errors %j, and nothing to forget", (scene, kinds, words) => {
  const { errors, text, step } = check(scene);
  expect([errors, text]).toEqual([kinds, expect.stringMatching(words)]);
  expect(step).not.toContain("forget=");
});

it("a member that is cut off is no merge if all are named", () => {
  expect(check("one-cut-off", { ips: MIMIR }).errors).toEqual(["cutOff", "strayInstance"]);
});

it("a dead instance is forgotten at a distributor, once its address has been asked", () => {
  expect(check("one-killed").step).toContain(
    "curl -d forget=mimir-ingester-c-0 http://10.77.1.11:8080/ingester/ring",
  );
  for (const options of [{ cidr: "10.77.1.0/24" }, { end: "closed" }])
    expect(check("one-killed", options).step).toMatch(/lanekeeper force-leave --failed$/);
});

it("a named peer that refuses the others' label is cut off", () => {
  const { errors, text, step } = check("one-killed", { ips: MIMIR, end: "closed" });
  expect(errors).toEqual(["cutOff", "strayInstance"]);
  expect(text).toContain("10.77.2.12 runs, but is cut off: it refuses the label");
  expect(step).toMatch(/same `cluster_label`[^]*Don't forget/);
});
