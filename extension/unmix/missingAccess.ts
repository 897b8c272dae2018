/** Decides what a runbook can't read because the user hasn't given access yet. No VS Code here. */
import { formatAddress, missingRanges, type MissingAccess, type RosterMember } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import type { KnownPool } from "../pools/pool.ts";
import { namesText } from "./sideOptions.ts";

export interface AccessFacts {
  /** Agents whose member list has no recent reading, and servers whose Raft configuration has none. */
  readonly withoutList: readonly RosterMember[];
  readonly withoutRaft: readonly RosterMember[];
  /** The observed pool through which agents are asked by gossip, if there is one. */
  readonly gossipPool: KnownPool | undefined;
  /** Why the servers' APIs return no Raft configuration; "" while an answer is pending; undefined without an API. */
  readonly apiProblem: string | undefined;
}

/** The first thing that is missing: member lists are needed in every step, Raft only in some. */
export function missingAccess(facts: AccessFacts): MissingAccess | undefined {
  const { withoutList, withoutRaft, gossipPool, apiProblem } = facts;

  const addressed = withoutList.filter(({ ip }) => ip !== "");
  const [first] = addressed;
  if (first !== undefined && gossipPool === undefined) {
    const text = t`An API shows only its own agent's member list. To read ${namesText(addressed)}, observe the gossip port too: ${formatAddress(first)}.`;
    return { kind: "gossip", text };
  }

  const ranges = missingRanges(
    addressed.map(({ ip }) => ip),
    gossipPool?.confirmedCidrs ?? [],
  );
  if (ranges.length > 0) {
    const text = t`The runbook needs the member lists of the agents in ${ranges.join(", ")}, which you haven't allowed Lanekeeper to contact.`;
    return { kind: "ranges", text, ranges };
  }

  if (withoutRaft.length === 0 || apiProblem === "") return undefined;
  const servers = namesText(withoutRaft);
  const text =
    apiProblem === undefined
      ? t`The runbook needs the Raft peers of ${servers}. Gossip doesn't show them, but each server's HTTP API does.`
      : t`Raft can't be read on ${servers}. ${apiProblem}`;
  return { kind: "api", text };
}
