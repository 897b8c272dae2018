import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import type { CertificateDate, RaftAnswer } from "../../../../engine/view/pool/raft.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import type { Report } from "../../../../engine/view/report/report.ts";
import { outcomeOf, toCheckVerdict } from "../../../../engine/view/report/verdicts.ts";
import { askedAt, poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { Playback } from "../../incidents/playback.ts";
import { reportOn } from "../../view/judged.ts";

const SERVERS = { cluster: "fra", size: 3, running: 3, leader: "fra-s1", mayFail: 1, areFollowersRead: true };
const FRA: PoolView = {
  ...askedAt(poolOf("lan", { fra: "fra-s1 fra-s2 fra-s3 web-1" }), "fra-s1"),
  servers: [{ ...SERVERS, proof: "reached", isAutopilotRead: true }],
};
const WAN = poolOf("wan", { fra: "fra-s1 fra-s2 fra-s3" });
const expiresAtMs = Date.parse("2030-01-02T03:04:05Z");

function reportWith(more: Partial<RaftAnswer>, view = FRA): Report {
  return reportOn(
    {
      ...view,
      raftAnswers: [{ from: "", peers: [], proof: { outcome: "reached" }, ...more }],
    },
    WAN,
  );
}

const ofServer = (state: CertificateDate["state"]) =>
  reportWith({ certificates: [{ name: "fra-s2", state, expiresAtMs }] });
const ofOurs = (state: CertificateDate["state"]) => reportWith({ clientCertificate: { state, expiresAtMs } });

function play(...reports: Report[]): string[] {
  const playback = new Playback();
  return reports.map((report) =>
    playback
      .see(report, 100)
      .filter(({ incident }) => incident.topic === "expiry")
      .map(({ kind }) => kind)
      .join(" "),
  );
}

it.each([
  ["The certificate of fra-s2", ofServer],
  ["Lanekeeper's client certificate", ofOurs],
])("%s warns with its date until it is renewed, and changes no verdict", (holder, report) => {
  expect(textOf(report("expiring").backgroundLines.certificates)).toContain(
    `Warning: ${holder} expires at 2030-01-02 03:04:05Z. Renew it`,
  );
  const verdicts = (each: Report) => [outcomeOf(each), toCheckVerdict(each), toCheckVerdict(each, "warning")];
  expect(verdicts(report("expiring"))).toEqual(["well", "healthy", "healthy"]);
  expect(play(report("valid"), report("expiring"), report("expired"), report("valid"))).toEqual([
    "",
    "opened",
    "",
    "ended",
  ]);
});

it("a server that is down, untested or unread hasn't renewed its certificate", () => {
  const down = reportWith({ certificates: [] }, withFinding(FRA, "serversDown", /s2/));
  for (const report of [down, ofServer("untested"), reportOn(FRA)])
    expect(play(ofServer("expiring"), report)).toEqual(["opened", "unread"]);
});
