import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { explain } from "../../../../engine/diagnose/explain/explain.ts";
import { explainText } from "../../../../engine/diagnose/explain/explainText.ts";
import { diagnose } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { repeating } from "../answer/answer.ts";

function stepFor(text: string): string {
  return textOf(diagnose([{ name: "a.log", text }]).findings[0]?.firstStep ?? "");
}

it.each([
  "refusing to rejoin cluster because server has been offline for more than the configured server_rejoin_age_max (72h0m0s)",
  "2026-01-05T10:00:00.000Z [ERROR] agent.server.raft.logstore.verifier: verification checksum FAILED: storage corruption: rangeEnd=9",
])("a server's data is only moved aside, and only while the others have a leader: %s", (line) => {
  expect(stepFor(line)).toMatch(/Only if `consul operator raft list-peers -stale`.*have a leader.*aside/);
});

it.each([
  ["index gateway get ring: too many unhealthy instances in the ring", "/indexgateway/ring"],
  ["error finding generators: empty ring", "/metrics-generator/ring"],
  ["partition 3: too many unhealthy instances in the ring", "/ingester/partition-ring"],
])("the step for %s names that ring's page", (error, page) => {
  expect(
    stepFor(repeating(`level=error caller=a.go:1 msg="request failed" err="${error}"`).join("\n")),
  ).toContain(page);
});

it("Alertmanager, which logs like a ring but has UDP, is told to open it", () => {
  const line = (second: number): string =>
    `ts=2026-01-05T10:00:0${second}Z caller=cluster.go:338 level=debug component=cluster memberlist="2026/01/05 10:00:0${second} [WARN] memberlist: Was able to connect to 01HKCF8XQ3V5R7T9W1Y2Z4A6B${second} over TCP but UDP probes failed, network may be misconfigured"`;
  const text = [1, 2, 3].map(line).join("\n");
  expect(explainText(explain(text))).toMatch(/Do +Open UDP/);
});

it.each([1, 6])("a ring, which has no UDP, isn't told to open it after %i missed pings", (count) => {
  const line = (second: number): string =>
    `ts=2026-01-05T10:00:0${second}Z caller=memberlist_logger.go:74 level=warn msg="Was able to connect to tempo-ingester-${second % 3}-0a1b2c3d but other probes failed, network may be misconfigured"`;
  const text = Array.from({ length: count }, (_, second) => line(second)).join("\n");
  expect(explainText(explain(text))).toMatch(/Do +Pings use TCP/);
  expect(diagnosisText(diagnose([{ name: "a.log", text }]))).not.toContain("UDP");
});
