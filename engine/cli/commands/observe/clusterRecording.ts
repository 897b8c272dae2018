/** The recording that `observe --record` writes of one cluster. */
import { ok, type Result } from "../../../base/result.ts";
import { startRecording } from "../../../io/files/recordings.ts";
import { ClusterRecorder, type Follow } from "../../../observe/recording/clusterRecorder.ts";
import type { RecordedUpdate } from "../../../observe/recording/updateSink.ts";
import { RECORDING_LENGTH_MAX } from "../../../observe/recording/writer.ts";
import type { PoolView } from "../../../view/pool/poolView.ts";
import type { LocalSession } from "../../../service/watch/localSession.ts";
import { warn } from "../../../io/log.ts";
import type { WatchRun } from "../../../service/watchRun.ts";

export interface ClusterRecording {
  /** Call it when the cluster has changed. */
  renew(): void;
  /** Returns false if the file couldn't be written to its end. */
  stop(): boolean;
}

/** The file of the first cluster has the name that the user gave. Further ones get a number, as in `pool-2.lkrec`. */
export function recordingPath(given: string, index: number): string {
  return index === 0 ? given : given.replace(/(\.lkrec)?$/, `-${index + 1}$1`);
}

export function recordCluster(
  main: LocalSession,
  run: WatchRun,
  file: { readonly path: string; readonly isRedacted: boolean },
): Result<ClusterRecording, string> {
  const limits = { lengthMax: RECORDING_LENGTH_MAX, durationMsMax: Infinity };
  const begun = startRecording({ ...file, startedAtMs: Date.now(), ...limits }, warn);
  if (!begun.ok) return begun;
  const running = begun.value;

  const follow: Follow<LocalSession> = (session, handle) => {
    handle({ kind: "view", view: run.viewOf(session) });
    const sink = { handle: (update: RecordedUpdate) => handle(asShown(update, run.viewOf(session))) };
    return session.source?.add(sink) ?? (() => undefined);
  };
  const recorder = new ClusterRecorder(main, follow, (entry) => running.sink.handle(entry));
  const judged = () => {
    const cluster = run.clusterOf(main);
    const log = run.cluster.monitor.logOf(cluster);
    return { ...cluster, log, report: run.reportOf(cluster), sessions: [cluster.main, ...cluster.parts] };
  };
  recorder.renew(judged());

  return ok({
    renew: () => recorder.renew(judged()),
    stop() {
      recorder.end(judged());
      running.stop();
      return !running.hasFailed();
    },
  });
}

/** `--one-pool` takes findings and the census's question out of a view. `view` is the one after the update. */
function asShown(update: RecordedUpdate, view: PoolView): RecordedUpdate {
  if (update.kind === "view") return { kind: "view", view };
  if (update.kind === "events") return update;

  const { delta } = update;
  const { findings, census } = view;
  return {
    kind: "delta",
    delta: { ...delta, ...(delta.findings && { findings }), ...(delta.census && census && { census }) },
  };
}
