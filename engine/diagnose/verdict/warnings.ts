/** Weighs the messages of logs: which need a person, which rule out an all-clear, and which are over. */
import { distinct, joinMessages } from "../../base/message.ts";
import type { Ending } from "../catalog/entry.ts";
import type { LoggedWarning } from "../evidence/evidence.ts";
import type { AgentLog, LogFact } from "../evidence/logFact.ts";
import { isHarmless, WARNING_LEVEL, type MessageGroup } from "../input/messageGroups.ts";
import { adviceFor } from "./fillIn.ts";

const ENDING_FACTS: Readonly<Record<Ending, readonly LogFact["kind"][]>> = {
  election: ["leaderElected", "raftWon"],
  join: ["joinSucceeded", "ringJoined", "serverSeen"],
  departure: ["memberFailed", "memberLeft"],
};

/** A message that the catalog calls harmless by itself counts from this many on. */
const REPEATED_MIN = 3;

const SEVERITIES: readonly LoggedWarning["severity"][] = ["error", "warning", "notice"];

/** The most severe first; of equally severe ones, those with a lasting cause. */
export function weighMessages(groups: readonly MessageGroup[], logs: readonly AgentLog[]): LoggedWarning[] {
  const facts = logs.flatMap((log) => log.facts);
  return [...groups]
    .sort((a, b) => Number(hasLastingCause(b)) - Number(hasLastingCause(a)))
    .flatMap((group) => {
      const severity = severityOf(group);
      const [first] = group.lines;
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
  return causes.some(({ of }) => of.isPassing !== true);
}

function severityOf(group: MessageGroup): LoggedWarning["severity"] | undefined {
  const { match, causes, first, count, isAboutPool } = group;
  const needsAction = match?.of.weight === "act" || hasLastingCause(group);
  if (isHarmless(group) && causes.length === 0) return undefined;
  // People quote errors without their level, and memberlist logs why a join failed at the debug level.
  if (WARNING_LEVEL.test(first.level) || (match !== undefined && hasLastingCause(group))) {
    // An excerpt may end before the start or the election does.
    const mayPass = count < REPEATED_MIN && !hasLastingCause(group) && endingsOf(group).length > 0;
    if (needsAction) return mayPass || match?.of.mayBeHarmless === true ? "warning" : "error";
    const isHarmlessAlone = match !== undefined && first.level.startsWith("WARN") && count < REPEATED_MIN;
    if (isAboutPool && !isHarmlessAlone) return "warning";
    if (match !== undefined && first.level === "ERROR") return "notice";
  }
  if (first.level === "" && (needsAction || (isAboutPool && causes.length > 0))) return "warning";
  return needsAction || causes.length > 0 ? "notice" : undefined;
}

function endingsOf({ match, causes }: MessageGroup): LogFact["kind"][] {
  return [match, ...causes]
    .flatMap((each) => each?.of.endedBy ?? [])
    .flatMap((ending) => ENDING_FACTS[ending]);
}

function isOver(group: MessageGroup, facts: readonly LogFact[]): boolean {
  const { lines, count, lastAtMs } = group;
  const endings = endingsOf(group);
  const lastLine = lines[count - 1]?.line ?? Infinity;
  const isLater = ({ atMs, line }: LogFact): boolean =>
    atMs === undefined || lastAtMs === undefined ? line > lastLine : atMs >= lastAtMs;
  return endings.length > 0 && facts.some((fact) => endings.includes(fact.kind) && isLater(fact));
}
