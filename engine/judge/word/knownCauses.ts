/**
 * If one problem in a health report is known to cause another, gives the effect the advice (`step`) of its cause. Say srv-3
 * doesn't follow the leader, and large packets don't reach it. The headline and the severity stay those of the server that
 * doesn't follow. But the advice is "Check the MTU", and no firewall rules are offered (`closedPaths.ts`).
 *
 * The rules in `explain/explanations.ts` do the opposite: they hide a lesser effect, and show only its cause.
 */
import { msg, type Message } from "../../base/message.ts";
import { isDoubt, isKind, type ProblemKind } from "../../view/kinds/problemKinds.ts";
import { placesOf } from "../../view/report/places.ts";
import type { Problem } from "../../view/report/report.ts";

/** The causes that opening a port wouldn't fix, each with the words that follow its effect in a headline. */
const CAUSES: Readonly<Partial<Record<ProblemKind, (count: number) => Message>>> = {
  largePacketsDropped: (count) => msg`large packets don't reach ${count}{it|them}`,
  packetLoss: (count) => msg`packets to ${count}{it|them} are lost`,
  missingKey: (count) => msg`${count}{it lacks|they lack} the pool's gossip key`,
};

/** These only show that something is wrong with a member. Their own advice has to guess what. */
const EFFECTS = ["notFollowing", "serversDown", "cutOff"] as const;

export function withKnownCauses(problems: readonly Problem[]): Problem[] {
  const causes = problems.filter((each) => CAUSES[each.kind] !== undefined && !isDoubt(each));

  return problems.map((effect) => {
    const cause = isKind(effect, ...EFFECTS) ? causeOf(effect, causes) : undefined;
    const because = cause && CAUSES[cause.kind]?.(effect.names.length);
    if (cause === undefined || because === undefined) return effect;

    const cautions = (effect.step ?? []).filter(({ caution }) => caution !== undefined);
    return { ...effect, because, step: [...(cause.step ?? []), ...cautions] };
  });
}

/** A cause counts only if one of its kind was found for each of the effect's members. */
function causeOf(effect: Problem, causes: readonly Problem[]): Problem | undefined {
  const places = placesOf(effect.subject);
  const near = causes.filter(({ subject }) => placesOf(subject).every((name) => places.includes(name)));
  const hasCause = (name: string, kind: ProblemKind): boolean =>
    near.some((each) => each.kind === kind && each.names.includes(name));

  return near.find(
    ({ kind, names }) =>
      names.some((name) => effect.names.includes(name)) && effect.names.every((name) => hasCause(name, kind)),
  );
}
