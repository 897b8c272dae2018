/** The summary that `observe` prints when it ends: each incident once, and the problem that lasts, with its step. */
import { detail, paragraph, title, type Document } from "../../../base/document.ts";
import { joinMessages, msg, t } from "../../../base/message.ts";
import type { Incident, IncidentEvent } from "../../../incidents/incident.ts";
import { endSentence } from "../../../incidents/words.ts";
import { clockText, durationText } from "../../../view/text/formatting.ts";
import { isRingView } from "../../../view/members/ringRoles.ts";
import { stateOf, type PoolView } from "../../../view/pool/poolView.ts";
import type { PoolWords } from "../../../service/advice/accessArguments.ts";
import type { Report } from "../../../view/report/report.ts";
import { problemBlocks, stepBlocks } from "../../../view/report/reportDocument.ts";

export type IncidentEnd = IncidentEvent & { readonly kind: "ended" };

/** What happened to one cluster while it was watched. */
export interface Watched {
  readonly durationMs: number;
  /** Only the latest, if `count` is larger. */
  readonly ended: readonly IncidentEnd[];
  readonly open: readonly Incident[];
  readonly count: number;
}

/** `pool` is "" if it is the only one. `words` give the arguments with which the pool can be checked. */
export function summaryDocument(
  { durationMs, ended, open, count }: Watched,
  last: PoolView,
  report: Report,
  { pool = "", words }: { readonly pool?: string; readonly words?: PoolWords } = {},
): Document {
  const duration = durationText(durationMs);
  const isWell = report.problems.length === 0;
  const withoutIncidents = isWell
    ? joinMessages([msg`No incident in ${duration}.`, coverage(last, words)])
    : msg`After ${duration}:`;
  const answer = count > 0 ? msg`${count}{One incident|# incidents} in ${duration}:` : withoutIncidents;

  const lines = [
    ...ended.map((end) => [end.incident.startedAtMs, endSentence(end)] as const),
    ...open.map(({ startedAtMs, label }) => [startedAtMs, msg`Still open: ${label}`] as const),
  ].sort(([a], [b]) => a - b);

  return [
    [
      title(joinMessages([pool, answer], ": ")),
      detail(...lines.map(([atMs, text]) => joinMessages([clockText(atMs), text], "  "))),
    ],
    ...(isWell ? [] : [[...problemBlocks(report), ...stepBlocks(report.step)], paragraph(...report.further)]),
  ];
}

/** A caveat if some members answered no ping, since a blocked port shows only in pings. APIs and rings get no pings. */
function coverage(view: PoolView, words: PoolWords | undefined): string {
  if (view.info.attach === "api" || isRingView(view) || words === undefined) return "";
  const { state, rttMs } = view.columns;
  const alive = [...rttMs.subarray(0, view.count)].filter((_, id) => stateOf(state[id]) === "alive");
  const pinged = alive.filter((each) => !Number.isNaN(each)).length;
  if (pinged === alive.length) return "";
  return t`Pings have confirmed ${pinged} of the ${alive.length} running members. Others may not have been tried. To try them all, run
    \`lanekeeper check-pool ${words.checking(view)}\`.`;
}
