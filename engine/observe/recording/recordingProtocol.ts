/**
 * The messages between the extension and the thread of one recording. A thread either writes a file, or shows
 * one, or copies one. Structured-clone safe.
 */
import type { JournalLog } from "../../incidents/past/journalLog.ts";
import type { Playback } from "../../view/requests/playback.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import type { WorkerReply } from "../../view/requests/poolProtocol.ts";
import type { Past } from "./pastEvents.ts";
import type { PlayedPool } from "./player.ts";
import type { RecordingEntry } from "./updateSink.ts";

export interface RecordingRequest {
  readonly path: string;
  /** Names, addresses and tags become pseudonyms. */
  readonly isRedacted: boolean;
  readonly startedAtMs: number;
  /** Limits in characters and ms; when one is reached, the file is ended properly. */
  readonly lengthMax: number;
  readonly durationMsMax: number;
}

export type RecordingCommand =
  /** Answered by `recording`, which is repeated now and then, and finally by `ended`. */
  | { readonly kind: "record"; readonly request: RecordingRequest }
  /** The first entry is a view. */
  | { readonly kind: "update"; readonly entry: RecordingEntry }
  | { readonly kind: "stop"; readonly reason: string }
  /** Answered by `reading`, then by `journal`, `jump` and `playback`, or by `failed`. */
  | { readonly kind: "open"; readonly path: string }
  | { readonly kind: "moveTo"; readonly atMs: number }
  /** Goes to the next event or the one before. */
  | { readonly kind: "step"; readonly by: 1 | -1 }
  /** A multiple of real time; 0 pauses. */
  | { readonly kind: "play"; readonly speed: number }
  /** Asks for the whole view again, after a gap. */
  | { readonly kind: "snapshot" }
  /** Answered by `copied` or `failed`. */
  | { readonly kind: "redact"; readonly from: string; readonly to: string };

export type RecordingReply =
  | { readonly kind: "recording"; readonly length: number }
  /** `problem` says why the recording ended unexpectedly. */
  | { readonly kind: "ended"; readonly length: number; readonly problem: string | undefined }
  | { readonly kind: "failed"; readonly message: string }
  /** The part of the file that was read, 0 to 1. */
  | { readonly kind: "reading"; readonly part: number }
  /** The view at another moment, and the events until then. */
  | { readonly kind: "jump"; readonly view: PoolView; readonly past: Past }
  /** The cluster's other pools at the moment that is shown. */
  | { readonly kind: "otherPools"; readonly pools: readonly PlayedPool[] }
  /** That of the whole recording. */
  | { readonly kind: "journal"; readonly log: JournalLog }
  /** How the view continues from the moment before. */
  | { readonly kind: "pool"; readonly reply: WorkerReply }
  | { readonly kind: "playback"; readonly playback: Playback }
  /** `report`: what was wrong with the original. */
  | { readonly kind: "copied"; readonly report: string | undefined };
