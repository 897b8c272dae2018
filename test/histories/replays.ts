/** Records the histories of these seeds, and prints for each how often a replay says something else than the watch. */
import { play } from "./play/play.ts";

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { ClusterRecorder } from "../../engine/observe/recording/clusterRecorder.ts";
import { Replayed, reportText, verdictText } from "../engine/observe/recording/replayed.ts";
import { drawHistory } from "./draw.ts";

const COMPARED_EVERY_MS = 10_000;
const NAME_OR_ID = /\b(?:fra|ams|nyc|srv|web)\b|127\.77\.|[0-9a-f]{8}-[0-9a-f]{4}-/;
const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-replays-"));

for (const seed of process.argv.slice(2).map(Number)) {
  const [plain, redacted] = [new Replayed(false), new Replayed(true)];
  const counts = { moments: 0, otherReports: 0, otherVerdicts: 0 };
  let comparedAtMs = -Infinity;

  // The recorder of `observe` writes to both replays instead of its file.
  const recorder = ClusterRecorder.prototype;
  const { renew, add } = { renew: recorder["renew"], add: recorder["add"] };
  Object.assign(recorder, {
    add(this: typeof recorder, ...session: Parameters<typeof add>) {
      Object.assign(this, {
        write: (entry: Parameters<Replayed["handle"]>[0]) =>
          [plain, redacted].forEach((each) => each.handle(entry)),
      });
      add.apply(this, session);
    },
    renew(this: typeof recorder, judged: Parameters<typeof renew>[0]) {
      renew.call(this, judged);
      const { readings } = judged;
      const nowMs = readings.cluster?.pools[0]?.nowMs ?? 0;
      if (nowMs < comparedAtMs + COMPARED_EVERY_MS) return;

      comparedAtMs = nowMs;
      counts.moments += 1;
      counts.otherReports += Number(reportText(plain.readings(nowMs)) !== reportText(readings));
      counts.otherVerdicts += Number(verdictText(redacted.readings(nowMs)) !== verdictText(readings));
    },
  });

  const history = { ...drawHistory(seed), restarts: [], checksAtS: [] };
  await play(history, false, ["--record", path.join(folder, `${seed}.lkrec`)]);
  Object.assign(recorder, { renew, add });
  console.log(JSON.stringify({ seed, ...counts, leak: NAME_OR_ID.exec(redacted.text)?.[0] ?? "" }));
}
rmSync(folder, { recursive: true });
