/**
 * Tells the user whether a force-leave has worked, by the same lists that allowed its command. For web-7, the text goes
 * from "Waiting until web-7 is listed as left" to "It has worked: no agent that was asked lists web-7 as failed".
 */
import { listed, t } from "../../base/message.ts";
import { placesOfChosen } from "../cluster/chosenMembers.ts";
import { stateAt, type MemberRef, type WholeCluster } from "../cluster/wholeCluster.ts";
import { hasLeft } from "../members/memberStates.ts";
import { mayLackMembers } from "../members/poolFacts.ts";
import { shownName } from "../pool/poolView.ts";
import type { ChosenMember } from "../separation/commandSheet.ts";
import { factsOfMember, farSideWith } from "./leaveFacts.ts";
import type { Report } from "./report.ts";

export interface LeaveMark {
  readonly state: "waiting" | "unknown" | "done";
  readonly text: string;
}

export function leaveMark(removed: readonly ChosenMember[], whole: WholeCluster, report: Report): LeaveMark {
  const places = placesOfChosen(whole, removed);
  const isUnread = ({ view, id }: MemberRef): boolean =>
    whole.isOutdated(view) || (stateAt({ view, id }) === "reaped" && mayLackMembers(view));
  if (whole.isOld || places.length < removed.length || places.some(isUnread))
    return { state: "unknown", text: t`Can't tell whether it has worked` };

  const names = (some: readonly MemberRef[]) => listed(some.map(({ view, id }) => shownName(view, id)));
  const remaining = places.filter(
    (place) => !factsOfMember(place, { whole, report }).listings.every(({ state }) => hasLeft(state)),
  );
  if (remaining.length > 0)
    return {
      state: "waiting",
      text: t`Waiting until ${names(remaining)} ${remaining.length}{is|are} listed as left`,
    };

  const seen = t`no agent that was asked lists ${names(places)} as failed`;
  return places.some((place) => farSideWith(place, report).length > 0)
    ? {
        state: "unknown",
        text: t`Now ${seen}. Keep the firewall rules until the other side has force-left this one too`,
      }
    : { state: "done", text: t`It has worked: ${seen}` };
}
