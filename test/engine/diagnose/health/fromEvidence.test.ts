/** Logs and lists of six real agents with one trouble each, and the kinds of trouble that people report. */
import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { diagnose, type PastedText } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { parseLane } from "../../../../engine/diagnose/census/sides.ts";
import { isAboutHealth } from "../../../../engine/view/kinds/findingKinds.ts";

function filesOf(scene: string): PastedText[] {
  const folder = `test/fixtures/troubles/${scene}`;
  return readdirSync(folder).map((name) => ({ name, text: readFileSync(`${folder}/${name}`, "utf8") }));
}

function findingsIn(...texts: string[]) {
  return diagnose(texts.map((text, at) => ({ name: `${at}.txt`, text }))).findings;
}

/** Lines of a Consul log, each at its minute. */
function log(...lines: readonly (readonly [minute: number, text: string])[]): string {
  const time = (minute: number): string => new Date(Date.UTC(2025, 1, 4, 0, minute)).toISOString();
  return lines.map(([minute, text]) => `${time(minute)} [INFO]  agent.server.serf.lan: ${text}\n`).join("");
}

function flaps(member: string, minutes: readonly number[]): string {
  return log(
    ...minutes.flatMap((minute) => [
      [minute, `serf: EventMemberFailed: ${member}`] as const,
      [minute + 1, `serf: EventMemberJoin: ${member}`] as const,
    ]),
  );
}

describe.each([
  ["01-udp-blocked", "udpBlocked:n3"],
  ["02-tcp-blocked", "tcpBlocked:n3"],
  ["03-pair-cut", "linkCut:n3,n5"],
  ["04-split-brain", "split:"],
  ["05-forgotten-halves", "notJoined:"],
  ["05-never-joined", "notJoined:"],
  ["06-packet-loss", "packetLoss:n3"],
  ["07-starved", "slowMember:n3"],
  ["08-bad-advertise", "unreachableAddress:n3"],
  // Logs can't tell dropped large packets from other loss; the finding names both.
  ["09-large-udp-dropped", "packetLoss:n3"],
  ["10-key-rotation", "missingKey:n3"],
  ["11-one-name", "name/n3"],
  ["12-wan-port-blocked", "wanUnreachable:s6.dc2"],
  ["13-healthy", ""],
])("%s", (scene, id) => {
  it("has one finding in all logs and lists", () => {
    expect(
      diagnose(filesOf(scene))
        .findings.map((each) => each.id)
        .join(" "),
    ).toBe(id);
  });

  it("blames no healthy member in any single log", () => {
    const findings = filesOf(scene).flatMap((file) => diagnose([file]).findings.filter(isAboutHealth));
    expect(findings.filter((each) => each.id.split(":")[1] !== id.split(":")[1])).toEqual([]);
  });
});

it("finds a split in logs alone", () => {
  const logs = filesOf("04-split-brain").filter(({ name }) => name.endsWith(".log"));
  expect(diagnose(logs).findings.map(({ id }) => id)).toEqual(["split:"]);
});

it("is certain that two pools should be one only if a lane says so", () => {
  const lane = parseLane("10.94.0.0/16");
  const files = filesOf("05-never-joined");
  expect(diagnose(files).findings).toMatchObject([{ certainty: "possible" }]);
  expect(diagnose(files, lane.ok ? [lane.value] : []).findings).toMatchObject([{ certainty: "certain" }]);
});

it("tells flapping from restarts that are days apart, or that several agents logged", () => {
  const member = "shop-4 10.23.4.40";
  expect(findingsIn(flaps(member, [0, 3, 6]))).toMatchObject([{ id: "flapping:shop-4" }]);
  expect(findingsIn(flaps(member, [0, 1_440, 2_880]))).toEqual([]);
  expect(findingsIn(flaps(member, [0]), flaps(member, [0]), flaps(member, [0]))).toEqual([]);
});

it("has one finding for a server that flaps in both pools of an old Consul", () => {
  const lines = [0, 3, 6].flatMap((minute) =>
    ["Failed", "Join"].flatMap((event) =>
      ["s5", "s5.east"].map(
        (name) => `2017/06/12 10:0${minute}:00 [INFO] serf: EventMember${event}: ${name} 10.69.11.223\n`,
      ),
    ),
  );
  expect(findingsIn(lines.join("")).filter(isAboutHealth)).toMatchObject([{ id: "flapping:s5" }]);
});

it("finds a paused member in the words of newer versions of memberlist", () => {
  const stalled =
    "memberlist: Failed fallback TCP ping: timeout 1s: read tcp 10.23.4.1:40112->10.23.4.40:8301: i/o timeout";
  const text = flaps("shop-4 10.23.4.40", [0, 3]) + log([5, stalled], [6, stalled], [7, stalled]);
  expect(findingsIn(text)).toMatchObject([{ id: "slowMember:shop-4" }]);
});

it("names an address of Docker's bridge only if the healthy members have other ones", () => {
  const servers = (network: string): string =>
    log([0, `serf: EventMemberJoin: s1 ${network}.11`], [0, `serf: EventMemberJoin: s2 ${network}.12`]);
  const mailer = flaps("mailer 172.17.0.5", [1]);
  expect(findingsIn(servers("10.23.0") + mailer)).toMatchObject([{ id: "unreachableAddress:mailer" }]);
  expect(findingsIn(servers("172.17.0") + mailer)).toEqual([]);
});

it("says that a keyring file overrides the configured key", () => {
  const findings = findingsIn(
    "Error joining address '10.23.0.11': Unexpected response code: 500 (1 error occurred:\n" +
      "\t* Failed to join 10.23.0.11:8301: No installed keys could decrypt the message)\n",
  );
  expect(findings.map((each) => textOf(each.firstStep)).join()).toContain("serf/local.keyring");
});
