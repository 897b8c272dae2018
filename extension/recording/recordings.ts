/** The recordings of this window: those being written, and those that are open. */
import * as vscode from "vscode";
import type { RecordingRequest } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { CONTEXTS, RECORDING_EDITOR } from "../contributions.ts";
import { setContext } from "../workbench/log.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import type { PoolStatuses } from "../pools/poolStatuses.ts";
import {
  RecordingInEditor,
  SessionRecording,
  type RecordingEnd,
  type RecordingUpdate,
  type StartThread,
} from "./recording.ts";

/** The recordings that are being written in this window, at most one per cluster. */
export class RunningRecordings implements vscode.Disposable {
  private readonly running = new Map<string, SessionRecording>();
  private readonly changes = new vscode.EventEmitter<void>();
  private readonly ends = new vscode.EventEmitter<{ recording: SessionRecording; end: RecordingEnd }>();
  readonly onChange = this.changes.event;
  /** A recording has ended, for whatever reason, and its file is closed. */
  readonly onEnd = this.ends.event;

  private readonly subscription: vscode.Disposable;

  constructor(
    private readonly startThread: StartThread,
    private readonly statuses: PoolStatuses,
  ) {
    this.subscription = statuses.onChange(() => this.list().forEach((recording) => recording.renew()));
  }

  list(): readonly SessionRecording[] {
    return [...this.running.values()];
  }

  get(poolId: string): SessionRecording | undefined {
    return this.running.get(poolId);
  }

  start(session: PoolSession, request: RecordingRequest): void {
    const { id } = session.pool;
    const recording = new SessionRecording(session, request, {
      startThread: this.startThread,
      cluster: () => {
        const cluster = this.statuses.clusterOf(id);
        return (
          cluster && { ...cluster, log: this.statuses.logOf(id), sessions: [cluster.main, ...cluster.parts] }
        );
      },
      onChange: () => this.changes.fire(),
    });
    this.running.set(id, recording);
    this.changed();
    void recording.ended.then((end) => {
      this.running.delete(id);
      this.changed();
      this.ends.fire({ recording, end });
    });
  }

  /** Stops all recordings when the window closes, so that their files are complete. */
  async stopAll(): Promise<void> {
    // Stays English, because it is written to the file.
    await Promise.all(this.list().map((recording) => recording.stop("the window was closed")));
  }

  dispose(): void {
    void this.stopAll();
    this.subscription.dispose();
    this.changes.dispose();
    this.ends.dispose();
  }

  private changed(): void {
    setContext(CONTEXTS.isRecording, this.running.size > 0);
    this.changes.fire();
  }
}

/** The recordings that are open in this window. */
export class OpenRecordings implements vscode.Disposable {
  private readonly open = new Map<string, RecordingInEditor>();
  private readonly updates = new vscode.EventEmitter<{
    recording: RecordingInEditor;
    update: RecordingUpdate;
  }>();
  private readonly changes = new vscode.EventEmitter<void>();
  readonly onUpdate = this.updates.event;
  /** A recording was opened or closed, or shows another moment. */
  readonly onChange = this.changes.event;

  constructor(private readonly startThread: StartThread) {}

  list(): readonly RecordingInEditor[] {
    return [...this.open.values()];
  }

  get(id: string): RecordingInEditor | undefined {
    return this.open.get(id);
  }

  /** Starts to read the file. Problems with it arrive as updates. */
  read(uri: vscode.Uri): RecordingInEditor {
    const id = `recording/${uri.toString()}`;
    const isOnDisk = uri.scheme === "file";
    const recording = new RecordingInEditor(
      id,
      isOnDisk ? uri.fsPath : uri.path,
      (update) => {
        this.updates.fire({ recording, update });
        if (update.kind !== "delta" && update.kind !== "events") this.changes.fire();
      },
      isOnDisk ? this.startThread : undefined,
    );
    this.open.set(id, recording);

    if (isOnDisk) recording.send({ kind: "open", path: uri.fsPath });
    else
      recording.fail({
        message: t`Recordings can be opened only from a disk of this machine, not from ${`${uri.scheme}:`}`,
        advice: t`Save a copy on this machine and open that.`,
      });

    this.changes.fire();
    return recording;
  }

  close(id: string): void {
    this.open.get(id)?.close();
    this.open.delete(id);
    this.changes.fire();
  }

  dispose(): void {
    for (const id of [...this.open.keys()]) this.close(id);
    this.updates.dispose();
    this.changes.dispose();
  }
}

interface RecordingDocument extends vscode.CustomDocument {
  readonly id: string;
}

/** The editor of `*.lkrec`: the dashboard on a recording. There is nothing to save, and nothing is sent. */
export function registerRecordingEditor(
  recordings: OpenRecordings,
  fill: (id: string, panel: vscode.WebviewPanel) => Promise<void>,
): vscode.Disposable {
  const provider: vscode.CustomReadonlyEditorProvider<RecordingDocument> = {
    openCustomDocument: (uri) => {
      const { id } = recordings.read(uri);
      return { id, uri, dispose: () => recordings.close(id) };
    },
    resolveCustomEditor: ({ id }, panel) => fill(id, panel),
  };
  return vscode.window.registerCustomEditorProvider(RECORDING_EDITOR, provider);
}
