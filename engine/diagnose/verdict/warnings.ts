/** Weighs the messages of logs: which need a person, which rule out an all-clear, and which are over. */
import { distinct, joinMessages } from "../../base/message.ts";
import type { LoggedWarning } from "../evidence/evidence.ts";
import type { AgentLog, LogFact } from "../evidence/logFact.ts";
import { isHarmless, type MessageGroup } from "../input/messageGroups.ts";
import { adviceFor } from "./fillIn.ts";

/** Messages and causes that any start or election brings, and the facts that show that it is over. */
const ENDED_BY: readonly (readonly [ids: RegExp, facts: readonly LogFact["kind"][]])[] = [
  [
    /^(?:raft-(?:heartbeat-timeout|election-timeout|vote-rejected|no-peers|newer-term|quorum-lost|previous-log|log-rejected)|leader-untracked|sync-failed|no-leader|not-leader|leader-not-found)$/,
    ["leaderElected", "raftWon"],
  ],
  [
    /^(?:.*join-failed|.*retry-join|serf-join-error|resolve-failed|sync-failed|no-servers|no-known-servers)$/,
    ["joinSucceeded", "ringJoined", "serverSeen"],
  ],
  [/^(?:address|name)-conflict$/, ["memberFailed", "memberLeft"]],
];

/** Errors that the catalog explains as harmless in some clusters. */
const MAY_BE_HARMLESS = /^(?:nomad-bootstrap-conflict|raft-log-rejected|raft-newer-term|leader-untracked)$/;
/** Causes that any short outage or any client's mistake has. The others stay until a person acts. */
const PASSING_CAUSE =
  /^(?:connection-refused|io-timeout|no-route|no-such-host|reset|no-leader|not-leader|leader-not-found|no-known-servers|no-such-member|no-\w+-path|token-.*)$/;

const WARNING_LEVEL = /^(?:WARN|ERR|CRIT|FATAL|PANIC)/;
/** A message that the catalog calls harmless by itself counts from this many on. */
const REPEATED_MIN = 3;

const SEVERITIES: readonly LoggedWarning["severity"][] = ["error", "warning", "notice"];

/** The most severe first; of equally severe ones, those with a lasting cause. */
export function weighMessages(groups: readonly MessageGroup[], logs: readonly AgentLog[]): LoggedWarning[] {
  const facts = logs.flatMap((log) => log.facts);
  return [...groups]
    .sort((a, b) => Number(hasLastingCause(b)) - Number(hasLastingCause(a)))
    .flatMap((group) => {
      const [severity, first] = [severityOf(group), group.lines[0]];
      if (severity === undefined || first === undefined) return [];
      const { entry, causes } = adviceFor(group);
      const parts = entry === undefined ? causes : [entry, ...causes];
      return {
        id: group.match?.of.id ?? "",
        severity: severity !== "notice" && isOver(group, facts) ? "notice" : severity,
        product: productOf(group),
        first,
        count: group.count,
        means: joinMessages(parts.map(({ means }) => means)),
        todo: joinMessages(distinct(parts.map(({ todo }) => todo))),
      } as const;
    })
    .sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
}

/** Bare lines of memberlist and Raft show their product only by its ports. */
function productOf({ first: { product, text } }: MessageGroup): LoggedWarning["product"] {
  return /:8(?:30[012]|50[01])\b/.test(text) ? "consul" : /:464[678]\b/.test(text) ? "nomad" : product;
}

function hasLastingCause({ causes }: MessageGroup): boolean {
  return causes.some(({ of }) => !PASSING_CAUSE.test(of.id));
}

function severityOf(group: MessageGroup): LoggedWarning["severity"] | undefined {
  const { match, causes, first, count, isAboutPool } = group;
  const needsAction = match?.of.weight === "act" || hasLastingCause(group);
  if (isHarmless(group) && causes.length === 0) return undefined;
  if (WARNING_LEVEL.test(first.level)) {
    // An excerpt may end before the start or the election does.
    const mayPass = count < REPEATED_MIN && !hasLastingCause(group) && endingsOf(group).length > 0;
    if (needsAction) return mayPass || MAY_BE_HARMLESS.test(match?.of.id ?? "") ? "warning" : "error";
    const isHarmlessAlone = match !== undefined && first.level.startsWith("WARN") && count < REPEATED_MIN;
    if (isAboutPool && !isHarmlessAlone) return "warning";
  }
  // People often quote an error without its level.
  if (first.level === "" && needsAction) return "warning";
  return needsAction || causes.length > 0 ? "notice" : undefined;
}

function endingsOf({ match, causes }: MessageGroup): LogFact["kind"][] {
  const ids = [match, ...causes].map((each) => each?.of.id ?? "");
  return ENDED_BY.flatMap(([pattern, kinds]) => (ids.some((id) => pattern.test(id)) ? kinds : []));
}

function isOver(group: MessageGroup, facts: readonly LogFact[]): boolean {
  const { lines, count, lastAtMs } = group;
  const endings = endingsOf(group);
  const lastLine = lines[count - 1]?.line ?? Infinity;
  const isLater = ({ atMs, line }: LogFact): boolean =>
    atMs === undefined || lastAtMs === undefined ? line > lastLine : atMs >= lastAtMs;
  return endings.length > 0 && facts.some((fact) => endings.includes(fact.kind) && isLater(fact));
}
