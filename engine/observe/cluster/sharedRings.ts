/** A cluster has one set of rings, so each of its sources is told what the others have read. */
import type { RingReadings } from "../../view/pool/ringCopy.ts";
import { isTransient } from "../client/connection/problems.ts";
import type { Session } from "./session.ts";

/** What the named members of `others` have answered, or that they haven't. */
export function ringsOf(others: readonly Session[]): RingReadings {
  const current = others.filter(({ hasEnded }) => !hasEnded);
  const problemOf = ({ problem, view }: Session) => problem ?? view?.reporters[0]?.problem;
  return {
    ringCopies: current.flatMap((session) => (problemOf(session) ? [] : (session.view?.ringCopy ?? []))),
    unanswered: current.flatMap((session) => {
      const problem = problemOf(session);
      if (problem === undefined) return [];

      const ips = session.view?.named?.addresses.map(({ ip }) => ip) ?? [];
      return [...new Set([session.pool.host, ...ips])].map((host) => ({ host, runs: !isTransient(problem) }));
    }),
  };
}
