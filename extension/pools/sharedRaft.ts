/**
 * Gossip doesn't show Raft. So each guest is told what the APIs of its cluster report: those that the user
 * observes, and those that a runbook reads. Its findings and its leader then come from the same readings.
 */
import type * as vscode from "vscode";
import { raftFor } from "../../engine/index.ts";
import type { Services } from "../services.ts";
import { isReachedAlike } from "./pool.ts";
import type { PoolSession } from "./poolSession.ts";

export function registerSharedRaft({ sessions, runbooks, statuses }: Services): vscode.Disposable {
  const sent = new WeakMap<PoolSession, string>();
  return statuses.onChange(() => {
    const apis = [...sessions.list(), ...runbooks.raftSessions()].filter(({ hasEnded }) => !hasEnded);
    for (const guest of sessions.list()) {
      if (guest.view?.info.attach !== "shadow" || guest.hasEnded) continue;
      const near = apis.flatMap(({ pool, view }) => (isReachedAlike(pool, guest.pool) ? (view ?? []) : []));
      const raft = raftFor(guest.view, near);
      const text = JSON.stringify(raft);
      if (text !== (sent.get(guest) ?? "[]")) guest.worker.send({ kind: "raft", raft });
      sent.set(guest, text);
    }
  });
}
