/** The fixes for an address that leads into the wrong pool. */
import { t } from "../../base/message.ts";
import type { Fix } from "../finding.ts";
import type { Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Join } from "../model/join.ts";
import { isSameLocation } from "../model/source.ts";
import type { RuleReport } from "../rule.ts";
import { removeJoin } from "./edits.ts";

/**
 * Offers to remove the address, with `others` as alternatives. None is safe, because only the author knows what was
 * meant. Offers nothing if an agent of the target pool (`theirs`) reads the same join list.
 */
export function wrongJoinFixes(
  join: Join,
  theirs: readonly Agent[],
  fleet: Fleet,
  others: readonly Fix[] = [],
): Pick<RuleReport, "fix" | "choices"> {
  if (theirs.some(({ joins }) => joins.some(({ at }) => isSameLocation(at, join.at)))) return {};
  const edits = [removeJoin(join, fleet)];
  return { fix: { title: t`Remove this address`, edits, isSafe: false, reveals: "any" }, choices: others };
}

/** The agents that are meant to be in one pool with this one. */
export function poolOf(agent: Agent | undefined, fleet: Fleet): readonly Agent[] {
  return agent === undefined ? [] : (fleet.laneOf(agent)?.agents ?? [agent]);
}
