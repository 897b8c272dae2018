/** Replays of what real clusters answered, by gossip and through their API. */
import path from "node:path";
import { describe, expect, it } from "vitest";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { EMPTY_LOG } from "../../../../engine/incidents/past/journalLog.ts";
import { ClusterRecorder } from "../../../../engine/observe/recording/clusterRecorder.ts";
import { WholeCluster } from "../../../../engine/view/cluster/wholeCluster.ts";
import { allIds, memberRow, type PoolView } from "../../../../engine/view/pool/poolView.ts";
import { findCaptures, readCapture } from "../../../scenes/capture.ts";
import { backgroundOf, viewByApi, viewByGossip } from "../../../scenes/replay.ts";
import { Replayed, reportText, verdictText } from "./replayed.ts";

/** 10.1.0.0 is an example in our own advice. */
const ADDRESS_OR_ID = /\b(?!10\.1\.0\.0)(?:10|127)\.\d+\.\d+\.\d+\b|\b[0-9a-f]{8}-[0-9a-f]{4}-/;

function recorded([own, ...others]: readonly [PoolView, ...PoolView[]], accepted: readonly string[]) {
  const nowMs = Math.max(own.atMs, ...others.map(({ atMs }) => atMs));
  const sessions = [own, ...others].map((view) => ({ view, nowMs }));
  const [main = { view: own, nowMs }, ...parts] = sessions;
  const readings = { cluster: new WholeCluster(main, parts), background: backgroundOf(accepted) };

  const [plain, redacted] = [false, true].map((isRedacted) => {
    const replayed = new Replayed(isRedacted);
    const recorder = new ClusterRecorder(
      main,
      ({ view }, handle) => (handle({ kind: "view", view }), () => undefined),
      (entry) => replayed.handle(entry),
    );
    recorder.renew({ sessions, readings, report: makeReport(readings), log: EMPTY_LOG });
    return { text: replayed.text, readings: replayed.readings(nowMs) };
  });
  return {
    readings,
    plain: plain?.readings ?? {},
    redacted: redacted?.readings ?? {},
    text: redacted?.text ?? "",
  };
}

describe("a recording gives the same report, and without names the same verdict", () => {
  it.each(findCaptures("test/fixtures/scenes").map((folder) => [path.basename(folder), folder]))(
    "for %s",
    async (_, folder) => {
      const capture = readCapture(folder);
      const gossip = viewByGossip(capture.gathered);
      const read = await viewByApi(capture);
      // A host of this name must not hide the role that servers have.
      const api = read && { ...read, info: { ...read.info, id: "api/http://consul:8500" } };
      const clusters: [PoolView, ...PoolView[]][] = api
        ? [[gossip], [api], [gossip, api], [api, gossip]]
        : [[gossip]];

      for (const views of clusters) {
        const { readings, plain, redacted, text } = recorded(views, capture.accepted ?? []);
        const names = allIds(gossip).map((id) => memberRow(gossip, id).name);

        expect(reportText(plain)).toBe(reportText(readings));
        expect(verdictText(redacted)).toBe(verdictText(readings));
        expect(ADDRESS_OR_ID.exec(text)?.[0]).toBeUndefined();
        expect(names.filter((name) => new RegExp(`\\b${name}\\b`).test(text))).toEqual([]);
      }
    },
  );
});
