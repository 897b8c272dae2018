/**
 * Tells the editor how current a runbook's information is. A runbook is the guided procedure that separates two merged
 * gossip pools; `context.journal.case` lists their members. A runbook's steps need recent readings: each agent's member
 * list, and often each server's Raft configuration. `readingsView` makes the dashboard's table of when each was last read,
 * with counts such as 5 of 6 lists. `unreadAgents` finds the agents that have no recent reading.
 */
import { inBrackets } from "../../../base/hostPort.ts";
import { listPeers } from "../../../diagnose/model/checks.ts";
import { either, textOf } from "../../../base/message.ts";
import { agentProductOf, isWanPool, membersCommandOf } from "../../../base/products.ts";
import type { ReadingCount, ReadingsView } from "../../../view/separation/runbookPage.ts";
import { lineText } from "../../firewall/plainText.ts";
import { hasSharedRaft, isLabelRunbook, wanCaseOf, type CaseMember } from "../state/case.ts";
import { agentsToRead, federatedToRead, readingsSince } from "../readings/listChecks.ts";
import { inWanPool } from "../readings/wanChecks.ts";
import { raftSince, serversOf } from "../readings/raftChecks.ts";
import type { RunbookContext } from "../state/step.ts";
import { freshMs } from "../../waitTimes.ts";

/** The page lists at most this many agents, those with the oldest readings. */
const AGENTS_MAX = 100;

export function unreadAgents(context: RunbookContext): Record<"withoutList" | "withoutRaft", CaseMember[]> {
  const { journal, seen, nowMs } = context;
  const sinceMs = nowMs - freshMs(journal.case.members.length);
  const lists = readingsSince(context, sinceMs);
  const raft = raftSince(context, sinceMs);
  // Lists of Loki, Tempo, Mimir and Alertmanager carry no agent id, so match them by the address that they came from.
  const isRead = ({ id, ip }: CaseMember): boolean =>
    lists.has(id) || (seen.rings ?? []).some(({ from }) => from.includes(`${inBrackets(ip)}:`));
  return {
    withoutList: agentsToRead(journal).filter((agent) => !isRead(agent)),
    withoutRaft: raftServers(context).filter(({ id }) => !raft.has(id)),
  };
}

/**
 * The dashboard's table. Undefined for Loki, Tempo, Mimir and Alertmanager, whose members can't be tracked one by one.
 * `problems` says, by server id, why a server's Raft configuration can't be read.
 */
export function readingsView(
  context: RunbookContext,
  problems: ReadonlyMap<number, string>,
): ReadingsView | undefined {
  const { names, poolKind, plane } = context.journal.case;
  if (isLabelRunbook(context.journal.case)) return undefined;

  const lists = readingsSince(context, 0);
  const raft = raftSince(context, 0);
  const servers = new Set(raftServers(context));
  const wanLists = readingsSince(inWanPool(context), 0);
  const federated = federatedToRead(context.journal);
  const agents = [...agentsToRead(context.journal), ...federated].map((agent) => ({
    id: agent.id,
    name: lineText(agent.name, 60),
    side: agent.side === "apart" ? "" : names[agent.side],
    listAtMs: (federated.includes(agent) ? wanLists : lists).get(agent.id)?.atMs ?? 0,
    raftAtMs: servers.has(agent) ? (raft.get(agent.id)?.atMs ?? 0) : undefined,
    problem: lineText(problems.get(agent.id) ?? "", 400),
  }));
  const oldest = ({ listAtMs, raftAtMs = Infinity }: (typeof agents)[number]): number =>
    Math.min(listAtMs, raftAtMs);

  const members =
    agentProductOf(poolKind).commands.membersWithTags + (isWanPool(poolKind, plane) ? " -wan" : "");
  const commands = [
    members,
    ...(wanCaseOf(context.journal.case) === undefined ? [] : [membersCommandOf(poolKind, "wan")]),
    ...(servers.size === 0 ? [] : [listPeers(poolKind)]),
  ];

  return {
    lists: countOf(agents.map(({ listAtMs }) => listAtMs)),
    raft: countOf(agents.flatMap(({ raftAtMs }) => raftAtMs ?? [])),
    agents: agents
      .toSorted((a, b) => oldest(a) - oldest(b))
      .slice(0, AGENTS_MAX)
      .sort((a, b) => a.id - b.id),
    commands: textOf(either(commands.map((command) => `\`${command}\``))),
  };
}

/** The servers whose Raft configuration the runbook depends on. */
function raftServers(context: RunbookContext): CaseMember[] {
  const runbookCase = context.journal.case;
  return runbookCase.kind === "raft" || hasSharedRaft(runbookCase) ? serversOf(context) : [];
}

function countOf(times: readonly number[]): ReadingCount {
  const read = times.filter((atMs) => atMs > 0).sort((a, b) => a - b);
  return { read: read.length, of: times.length, oldestAtMs: read[0] ?? 0 };
}
