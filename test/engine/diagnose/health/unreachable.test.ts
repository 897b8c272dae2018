import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { diagnose } from "../../../../engine/diagnose/answer/diagnosis.ts";

/** The findings in a member list with these rows, and in a log with these events of web-2. */
function findingsIn(rows: readonly string[], ...events: readonly string[]) {
  const list = rows.map((row) => `${row} 1.8.7 2 dc1\n`).join("");
  const log = events.map(
    (event, at) => `2026-03-02T09:0${at}:00.000Z [INFO]  agent.server.serf.lan: serf: EventMember${event}\n`,
  );
  const texts = [`Node Address Status Type Build Protocol DC\n${list}`, log.join("")];
  return diagnose(texts.filter(Boolean).map((text, at) => ({ name: `${at}.txt`, text }))).findings;
}

const IPV4 = ["srv-1 10.0.0.1:8301 alive server", "web-1 10.0.0.2:8301 alive client"];
const IPV6 = ["srv-1 [fd00::1]:8301 alive server", "web-1 [fd00::2]:8301 alive client"];

it.each([
  [IPV4, "[fd00::3]:8301", "IPv6 address [fd00::3]:8301, but its pool gossips over IPv4"],
  [IPV6, "10.0.0.3:8301", "IPv4 address 10.0.0.3:8301, but its pool gossips over IPv6"],
])("a missed member of another IP family gets that as its cause, and no ports to open", (pool, at, words) => {
  const [found, ...others] = findingsIn([...pool, `web-2 ${at} failed client`]);
  expect(textOf(found?.sentence ?? "")).toContain(words);
  expect([found?.certainty, found?.step, found?.brief.closed, others]).toEqual([
    "possible",
    "useSameFamily",
    undefined,
    [],
  ]);
});

it("is surer of that if the member keeps coming back", () => {
  const flap = ["Failed: web-2 fd00::3", "Join: web-2 fd00::3"];
  const found = findingsIn([...IPV4, "web-2 [fd00::3]:8301 alive client"], ...flap, ...flap, ...flap);
  expect(found.map(({ certainty, step }) => [certainty, step])).toEqual([["likely", "useSameFamily"]]);
});

it.each([
  ["the pool reaches it", ["web-2 [fd00::3]:8301 alive client"]],
  ["the pool has both", ["web-2 [fd00::3]:8301 failed client", "web-3 [fd00::4]:8301 alive client"]],
  ["a server may simply be down", ["srv-2 [fd00::3]:8301 failed server"]],
])("doesn't blame the family if %s", (_, rows) => {
  expect(findingsIn([...IPV4, ...rows]).map(({ step }) => step)).not.toContain("useSameFamily");
});
