/** Writes or plays one recording, in a worker thread. No VS Code here. */
import {
  ClusterRecorder,
  unreachable,
  type Follow,
  type JudgedSources,
  type Playback,
  type PoolProblem,
  type RecordingCommand,
  type RecordingReply,
  type RecordingRequest,
} from "../../engine/index.ts";
import { EMPTY_LOG } from "../../engine/incidents/past/journalLog.ts";
import { PoolMirror } from "../../engine/view/pool/poolMirror.ts";
import { t } from "../../webview/l10n.ts";
import type { KnownPool } from "../pools/pool.ts";
import { PoolSession, type SessionUpdate } from "../pools/poolSession.ts";
import { Thread } from "../thread.ts";

/** The part of a thread that a recording needs; tests implement their own. */
export interface ThreadPort {
  send(command: RecordingCommand): void;
  end(): void;
}

export type StartThread = (onReply: (reply: RecordingReply) => void) => ThreadPort;

/** Starts one thread per recording, for writing or playback. A crash is reported as a `failed` reply. */
export function recordingThreads(script: string): StartThread {
  return (onReply) => {
    const thread = new Thread<RecordingCommand, RecordingReply>(script, onReply, (reason) => {
      if (reason !== undefined)
        onReply({ kind: "failed", message: t`The recording's thread ended: ${reason}.` });
    });
    return { send: (command) => thread.send(command), end: () => void thread.kill() };
  };
}

/** How a recording ended. `problem` says why, unless it was stopped on purpose. */
export interface RecordingEnd {
  readonly length: number;
  readonly problem: string | undefined;
}

export interface RecordingHost {
  readonly startThread: StartThread;
  /** The cluster of the session, as it was last judged. */
  readonly cluster: () => JudgedSources<PoolSession> | undefined;
  readonly onChange: () => void;
}

/** Passes the updates of a session's whole cluster to the thread that writes the file. */
export class SessionRecording {
  /** Characters written so far. */
  length = 0;
  private readonly recorder: ClusterRecorder<PoolSession>;
  private isStopped = false;
  private readonly thread: ThreadPort;
  private resolveEnd: (end: RecordingEnd) => void = () => undefined;
  /** Resolves when the file is closed. */
  readonly ended = new Promise<RecordingEnd>((resolve) => (this.resolveEnd = resolve));

  /**
   * `session` must have a view. Starts at once; if the file cannot be created, `ended` resolves with the
   * problem.
   */
  constructor(
    readonly session: PoolSession,
    readonly request: RecordingRequest,
    private readonly host: RecordingHost,
  ) {
    this.thread = host.startThread((reply) => this.handle(reply));
    this.thread.send({ kind: "record", request });
    this.recorder = new ClusterRecorder(session, this.follow, (entry) =>
      this.thread.send({ kind: "update", entry }),
    );
    this.renew();
  }

  /** Call it whenever the clusters were judged. */
  renew(): void {
    const cluster = this.isStopped ? undefined : this.host.cluster();
    if (cluster !== undefined) this.recorder.renew(cluster);
  }

  stop(reason: string): Promise<RecordingEnd> {
    this.recorder.end(this.isStopped ? undefined : this.host.cluster());
    this.isStopped = true;
    this.thread.send({ kind: "stop", reason });
    return this.ended;
  }

  private readonly follow: Follow<PoolSession> = (session, handle) => {
    if (session.view !== undefined) handle({ kind: "view", view: session.view });
    return session.onUpdate((update) => {
      if (update.kind !== "ended" && update.kind !== "problem") handle(update);
      // Stays English, because it is written to the file.
      else if (update.kind === "ended" && session === this.session)
        void this.stop("Lanekeeper stopped observing the pool");
    });
  };

  private handle(reply: RecordingReply): void {
    if (reply.kind === "recording") {
      this.length = reply.length;
      this.host.onChange();
    } else if (reply.kind === "ended") this.finish(reply);
    else if (reply.kind === "failed") this.finish({ length: this.length, problem: reply.message });
  }

  private finish({ length, problem }: RecordingEnd): void {
    this.recorder.end();
    this.isStopped = true;
    this.thread.end();
    this.resolveEnd({ length, problem });
  }
}

export type RecordingUpdate =
  | SessionUpdate
  | { readonly kind: "playback"; readonly playback: Playback }
  | { readonly kind: "otherPools" }
  | { readonly kind: "journal" };

/** A file name that makes a recording open at `atMs` (ms since 1970), even after the file is copied. */
export function nameAtMoment(atMs: number): string {
  return `pool-at-${Math.ceil(atMs)}.lkrec`;
}
const NAME_AT_MOMENT = /-at-(\d{13})\.lkrec$/;

/** An open recording. Pages use its session like a live one, but it is in no list of pools. */
export class RecordingInEditor {
  playback: Playback | undefined;
  /** Replaced by a new one after every jump in time. */
  session: PoolSession;
  /** The cluster's other pools at the moment that is shown. */
  otherPools: readonly PoolMirror[] = [];
  journal = EMPTY_LOG;
  /** The part of the file that was read, 0 to 1. */
  part = 0;
  private readonly thread: ThreadPort | undefined;
  private readonly pool: KnownPool;

  constructor(
    readonly id: string,
    readonly path: string,
    private readonly onUpdate: (update: RecordingUpdate) => void,
    startThread: StartThread | undefined,
  ) {
    // A pool without an address: nothing is ever sent for a recording.
    this.pool = {
      id,
      name: path,
      kind: "memberlist",
      plane: "lan",
      host: "",
      port: 0,
      label: "",
      confirmedCidrs: [],
    };

    this.session = this.newSession();
    this.thread = startThread?.((reply) => this.handle(reply));
  }

  send(command: RecordingCommand): void {
    this.thread?.send(command);
  }

  /** Reports why the recording cannot be shown, or cannot be shown any further. */
  fail(problem: Pick<PoolProblem, "message" | "advice">): void {
    this.session.handle({ kind: "problem", problem: { kind: "internal", ...problem } });
  }

  close(): void {
    this.thread?.end();
  }

  private handle(reply: RecordingReply): void {
    switch (reply.kind) {
      case "reading":
        this.part = reply.part;
        return;
      case "jump":
        // Subscribe only after loading the earlier events, so that pages get a single snapshot.
        this.session = this.newSession(false);
        this.session.mirror.events.begin(reply.past.fromMs);
        this.session.handle({ kind: "snapshot", view: reply.view });
        this.session.handle({ kind: "events", events: reply.past.events });
        this.session.onUpdate((update) => this.onUpdate(update));
        return this.onUpdate({ kind: "view", view: reply.view });
      case "otherPools":
        this.otherPools = reply.pools.map(({ view, past }) => {
          const mirror = new PoolMirror();
          mirror.events.begin(past.fromMs);
          mirror.handle({ kind: "view", view });
          mirror.handle({ kind: "events", events: past.events });
          return mirror;
        });
        return this.onUpdate({ kind: "otherPools" });
      case "journal":
        this.journal = reply.log;
        return this.onUpdate({ kind: "journal" });
      case "pool":
        return this.session.handle(reply.reply);
      case "playback":
        if (this.playback === undefined) this.moveToNamedMoment();
        this.playback = reply.playback;
        return this.onUpdate(reply);
      case "failed":
        return this.fail({ message: reply.message, advice: "" });
      case "recording":
      case "ended":
      case "copied":
        return;
      default:
        return unreachable(reply);
    }
  }

  private moveToNamedMoment(): void {
    const moment = NAME_AT_MOMENT.exec(this.path)?.[1];
    if (moment !== undefined) this.send({ kind: "moveTo", atMs: Number(moment) });
  }

  private newSession(shouldListen = true): PoolSession {
    const session = new PoolSession(this.pool, "followed", {
      send: (command) => {
        if (command.kind === "snapshot") this.send({ kind: "snapshot" });
      },
      end: () => Promise.resolve(),
      kill: () => Promise.resolve(),
    });
    if (shouldListen) session.onUpdate((update) => this.onUpdate(update));
    return session;
  }
}
