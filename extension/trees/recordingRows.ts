/** Rows of recordings: one being written is below its pool; open ones are at the end. */
import { basename } from "node:path";
import { clockText, durationText, sizeText, type Playback } from "../../engine/index.ts";
import { t, textOf, type Message } from "../../webview/l10n.ts";
import { RECORDING_COMMANDS } from "../contributions.ts";
import type { KnownPool } from "../pools/pool.ts";
import type { TreeRow } from "./treeRow.ts";

export interface RunningFacts {
  /** Characters so far. */
  readonly length: number;
  readonly request: { readonly path: string; readonly isRedacted: boolean };
}

export interface OpenFacts {
  readonly id: string;
  readonly path: string;
  /** Undefined while the file is being read. */
  readonly playback: Playback | undefined;
  readonly part: number;
  readonly session: { readonly problem: { readonly message: Message } | undefined };
}

export function runningRow({ id }: KnownPool, { length, request }: RunningFacts): TreeRow {
  const names = request.isRedacted ? "" : ` · ${t`with names`}`;
  const description = `${basename(request.path)} · ${sizeText(length)}${names}`;
  return {
    id: `${id}/recording`,
    label: t`Recording`,
    description,
    icon: "record",
    contextValue: "recording.running",
    poolId: id,
    tooltip: request.path,
    ariaLabel: t`Recording to ${description}`,
  };
}

export function recordingRow({ id, path, playback, part, session }: OpenFacts): TreeRow {
  const label = basename(path);
  const description = session.problem !== undefined ? t`can't be shown` : openText(playback, part);
  return {
    id: `recordings/${id}`,
    label,
    description,
    icon: "recording",
    contextValue: "recording.open",
    poolId: id,
    click: [RECORDING_COMMANDS.open, { poolId: id }],
    tooltip: [path, textOf(session.problem?.message ?? playback?.report ?? "")]
      .filter((line) => line !== "")
      .join("\n"),
    ariaLabel: t`Recording ${label}, ${description}`,
  };
}

function openText(playback: Playback | undefined, part: number): string {
  if (playback === undefined) return t`reading, ${Math.floor(100 * part)} %`;
  const { fromMs, toMs, atMs, speed, isRedacted, report } = playback;
  const parts = [
    durationText(toMs - fromMs),
    speed > 0 ? t`playing ${clockText(atMs)}` : t`at ${clockText(atMs)}`,
  ];
  if (isRedacted) parts.push(t`redacted`);
  if (report !== "") parts.unshift(t`incomplete`);
  return parts.join(" · ");
}
