/** The command that separates two merged pools, with the user's own addresses and sides. */
import { toAssign, UNKNOWN_SIDES } from "../../diagnose/census/sidePairs.ts";
import { namesOfSelected } from "../../diagnose/census/sides.ts";
import { sidesByOrigin } from "../../diagnose/evidence/member.ts";
import { rosterOfView } from "../../remediate/firewall/roster.ts";
import { assignGone, likelySides } from "../../remediate/firewall/sideChoices.ts";
import { hasTwoSides, isMerge } from "../../view/kinds/findingKinds.ts";
import { isGone } from "../../view/members/memberStates.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import type { Hints } from "../../view/report/inputs.ts";
import type { PoolWords } from "./accessArguments.ts";

/** The names of the two sides if they are known, and the command that starts their runbook. */
export function separation(view: PoolView, words: PoolWords): Pick<Hints, "sides" | "separate"> {
  const merge = view.findings.find(isMerge);
  const sidesInQuestion = merge === undefined ? view.census?.question?.sides : undefined;
  const roster = rosterOfView(view);
  const { members } = roster;
  // Serf pools without tags merge without any sign, so the groups that the census shows are all there is to go by.
  const isUnmarked = view.census !== undefined && roster.kind === "serf";
  if (merge === undefined && sidesInQuestion === undefined && !isUnmarked) return {};

  const choice = likelySides(view, roster);
  const chosen = choice && (merge !== undefined || isUnmarked) ? [choice.a.selector, choice.b.selector] : [];
  const [a, b] = sidesInQuestion ?? chosen;
  if (a === undefined || b === undefined) {
    const isOpen = merge === undefined ? sidesInQuestion !== undefined : hasTwoSides(merge);
    return isOpen ? { separate: words.separating(UNKNOWN_SIDES, view) } : {};
  }

  // A new reading can't see where the members came from, so the command must name the kind of merge.
  const kind = merge !== undefined && sidesByOrigin(members) !== undefined ? `--kind ${merge.kind}` : "";
  const isChoice = choice?.a.selector === a && choice.b.selector === b;
  const gone = isChoice ? assignGone(choice, view, roster) : [];
  const placed = new Set(isChoice && gone.length > 0 ? [...choice.a.members, ...choice.b.members] : []);
  const open = toAssign(
    [a, b],
    members.filter((member) => !placed.has(member) || !isGone(member.state)),
  );
  return {
    sides: namesOfSelected([a, b], members),
    separate: words.separating([a, b], view, [...gone, ...open, kind]),
  };
}
