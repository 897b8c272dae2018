/**
 * The runbooks for Loki, Tempo, Mimir and Alertmanager, which separate the pools with a label for each side.
 * Gossip doesn't show a member's settings, so a person confirms each round of restarts, and the lists must
 * agree.
 */
import { formatAddress } from "../../../base/address.ts";
import { distinct, either, listed, msg, type Message } from "../../../base/message.ts";
import { isPresent } from "../../../diagnose/evidence/member.ts";
import { lineText } from "../../firewall/plainText.ts";
import { sideFinder, type SideKey } from "../../../diagnose/census/sides.ts";

import { hostOf, isNamedAtStart, ringBit } from "../../../view/members/ringRoles.ts";
import type { StrayInstance } from "../../../view/pool/poolView.ts";
import { otherSide } from "../state/case.ts";
import { downMembers, hasStatement, type Journal } from "../state/journal.ts";
import { addressCount, type RingList } from "../state/ringLists.ts";
import {
  manualStep,
  type Action,
  type StepCheck,
  type RunbookContext,
  type Relapse,
  type RestartRound,
  type Runbook,
  type RunbookStep,
} from "../state/step.ts";

const SIDES = ["a", "b"] as const;
/** An instance whose heartbeats no longer arrive is unhealthy after this time. */
const UNHEALTHY_MS = 75_000;

/** Lists that were read since the open step began. */
function listsOf({ journal, seen }: RunbookContext): RingList[] {
  return (seen.rings ?? []).filter(({ atMs }) => atMs >= journal.stepSinceMs);
}

function on({ members }: RingList, key: SideKey): RingList["members"] {
  return members.filter(({ side }) => side === key);
}

/** The members of this side, plus those whose side is unknown. */
function mayBeOn({ members }: RingList, key: SideKey): RingList["members"] {
  return members.filter(({ side = key }) => side === key);
}

/** How many members of a side have to run. */
function sizeOf(journal: Journal, key: SideKey): number {
  const down = downMembers(journal);
  return addressCount(
    journal.case.members.filter((each) => each.side === key && isPresent(each) && !down.has(each.id)),
  );
}

function isWhole({ journal }: RunbookContext, list: RingList, key: SideKey): boolean {
  return addressCount(mayBeOn(list, key)) >= sizeOf(journal, key);
}

function namesOf(names: readonly string[]): Message {
  return listed([...new Set(names)].map((name) => lineText(name, 60)));
}

function mergedText(lists: readonly RingList[]): Message[] {
  return lists
    .filter((list) => SIDES.every((key) => on(list, key).length > 0))
    .map(
      (list) =>
        msg`${list.from} lists members of both sides, such as ${namesOf(SIDES.map((key) => on(list, key)[0]?.name ?? ""))}.`,
    );
}

/**
 * What the lists don't show yet: all members of both sides, and, with `isApart`, each side in a pool of its
 * own.
 */
function missingInLists(context: RunbookContext, isApart: boolean): Message[] {
  const { journal } = context;
  const lists = listsOf(context);
  const sizes = SIDES.map((key) => msg`${sizeOf(journal, key)} of ${journal.case.names[key]}`);
  const torn = lists.filter((list) => !SIDES.some((key) => isWhole(context, list, key)));
  const wrong = [
    ...(isApart ? mergedText(lists) : []),
    ...torn.map(({ from }) => msg`${from} doesn't list all members of its side (${either(sizes)}).`),
  ];
  if (wrong.length > 0) return wrong.slice(0, 5);
  if (coverBothSides(context, lists, isApart)) return [];
  return [
    isApart
      ? msg`No lists since this step began show all members, ${listed(sizes)}, in two pools. Read one member of each side.`
      : msg`No lists since this step began show all members, ${listed(sizes)}. Read one member of each side.`,
  ];
}

/** Whether a whole list of each side exists, such that the two have all members or, with `isApart`, share none. */
function coverBothSides(context: RunbookContext, lists: readonly RingList[], isApart: boolean): boolean {
  const byContent = new Map(lists.map((list) => [list.members.map(({ name }) => name).join(), list]));
  const wholeListsOf = (key: SideKey): RingList["members"][] =>
    [...byContent.values()].filter((list) => isWhole(context, list, key)).map((list) => mayBeOn(list, key));
  const listsOfB = wholeListsOf("b");
  const memberCount = sizeOf(context.journal, "a") + sizeOf(context.journal, "b");
  return wholeListsOf("a").some((a) =>
    listsOfB.some((b) => {
      const together = addressCount([...a, ...b]);
      const areDisjoint = together >= addressCount(a) + addressCount(b);
      return isApart ? areDisjoint : together >= memberCount;
    }),
  );
}

/**
 * Reports partitions without an owner. A side keeps the other side's partitions, and no page removes them. While any
 * partition has no owner, all queries of that side fail.
 */
function missingOwners(context: RunbookContext): Message[] {
  const missing = SIDES.flatMap((side) =>
    listsOf(context)
      .filter((list) => isWhole(context, list, side) && on(list, side).length > 0)
      .flatMap((list) => {
        const ownerless = ownerlessPartitions(list, side);
        if (ownerless.length === 0) return [];
        const count = 1 + Math.max(...ownerless);
        return [
          msg`${context.journal.case.names[side]} has no owner of partition ${namesOf(ownerless.map(String))}. Once the sides are separate, its queries fail without one. Scale its live-stores or ingesters to ${count} in each zone, and give its Kafka topic at least ${count} partitions.`,
        ];
      }),
  );
  return distinct(missing);
}

/** In the rings that a side uses, the numbers of the partitions that none of its members owns. */
function ownerlessPartitions(list: RingList, side: SideKey): number[] {
  const { partitions = [] } = list;
  const surelyOwn = new Set(on(list, side).map(({ name }) => name));
  const maybeOwn = new Set(mayBeOn(list, side).map(({ name }) => name));
  const owned = partitions.filter(({ members }) => members.some((name) => surelyOwn.has(name)));
  const usedRings = new Set(owned.map(({ key }) => key));
  return partitions
    .filter(({ key, members }) => usedRings.has(key) && !members.some((name) => maybeOwn.has(name)))
    .map(({ number }) => number);
}

function runningNames(context: RunbookContext): string[] {
  return [...new Set(listsOf(context).flatMap(({ members }) => members.map(({ name }) => name)))];
}

function checkOf(missing: readonly Message[], shown: Message, confirm: Message | undefined): StepCheck {
  const progress = missing.length === 0 ? shown : msg`not seen yet`;
  return confirm === undefined
    ? { isDone: missing.length === 0, progress, missing }
    : { isDone: false, progress, missing: [...missing, confirm], confirm };
}

/**
 * The members that still run under the name that they had before this round. A list may keep an old name for a while, so
 * a new name at its address, or for its host on the same side, outweighs it.
 */
function notRestarted(context: RunbookContext): string[] {
  const { journal } = context;
  const before = new Set(journal.runningNames ?? journal.case.members.map(({ name }) => name));
  const members = listsOf(context).flatMap((list) => list.members);
  const placesOf = (member: (typeof members)[number]): string[] => [
    ...(member.ip === "" ? [] : [formatAddress(member)]),
    ...(member.side === undefined ? [] : [`${member.side} ${hostOf(member.name)}`]),
  ];

  const renewed = new Set(members.filter(({ name }) => !before.has(name)).flatMap(placesOf));
  return members
    .filter(({ name, side }) => side !== "apart" && isNamedAtStart(name) && before.has(name))
    .filter((member) => !placesOf(member).some((place) => renewed.has(place)))
    .map(({ name }) => name);
}

/** A round of restarts with other settings. */
function round(id: RestartRound, words: Omit<RunbookStep, "id" | "check" | "doneWhen">): RunbookStep {
  const isApart = id === "verifyLabels";
  const shown = isApart
    ? msg`every member has restarted, and each side lists all its members and no others`
    : msg`every member has restarted, and each side lists all its members`;

  return {
    id,
    doneWhen: msg`${shown}.`,
    actions: () => [{ kind: "restart", round: id }],
    ...words,
    check: (context) => {
      const { journal } = context;
      const old = notRestarted(context);
      return checkOf(
        [
          ...(old.length === 0 ? [] : [msg`Not restarted in this step: ${namesOf(old)}.`]),
          ...missingInLists(context, isApart),
          ...(id === "acceptLabels" ? [] : missingOwners(context)),
        ],
        shown,
        hasStatement(journal, id)
          ? undefined
          : msg`Confirm that every member runs with the settings of this step.`,
      );
    },
    // If the last round is opened again, only the member with the wrong label has to restart.
    record: (context) => ({ runningNames: isApart ? [] : runningNames(context) }),
  };
}

/** Instances in a side's rings that belong to the other side, or that are unhealthy. */
function straysOn(context: RunbookContext, key: SideKey): StrayInstance[] {
  const sideOf = sideFinder(context.journal.case.members);
  return listsOf(context)
    .filter((list) => on(list, otherSide(key)).length === 0 && isWhole(context, list, key))
    .flatMap(({ strays = [] }) => strays)
    .filter(({ id, ip, isUnhealthy }) => isUnhealthy || sideOf({ name: id, ip, port: 0 }) === otherSide(key));
}

function isInUnknownRing({ key }: StrayInstance): boolean {
  return key !== "" && ringBit(key) === 0;
}

/**
 * Each side forgets the other side's hosts and the strays in its rings, but never a name that both sides
 * have.
 */
function forgetActions(context: RunbookContext): Action[] {
  const { journal, seen } = context;
  const members = [...journal.case.members, ...(seen.rings ?? []).flatMap((list) => list.members)];
  return SIDES.flatMap((key): Action[] => {
    const isOther = ({ side }: (typeof members)[number]): boolean => side === otherSide(key);
    const own = new Set(members.filter((member) => !isOther(member)).map(({ name }) => hostOf(name)));
    const hosts = members
      .filter(isOther)
      .map(({ name }) => hostOf(name))
      .filter((host) => !own.has(host));
    const strays = journal.verified.verifyLabels === undefined ? [] : straysOn(context, key);
    if (strays.length > 0 && strays.every(isInUnknownRing)) return [];

    const instances = [...new Set([...hosts, ...strays.map(({ id }) => id)])].sort();
    return instances.length === 0 ? [] : [{ kind: "forget", on: key, instances }];
  });
}

const forget: RunbookStep = {
  id: "forget",
  title: msg`Forget the other side's instances`,
  why: msg`Only the member list forgets the other side by itself. The rings keep its instances, and writes to them fail.`,
  instruction: msg`On each side, forget every instance of the other side in every ring.`,
  meanwhile: msg`There is nothing to run: no instance of the other side is known.`,
  doneWhen: msg`no ring that a side uses has an instance of the other side, or an unhealthy one.`,
  otherwise: msg`Each ring has its own page, and only members that use the ring serve it. Give the script such a member too.`,
  goBack: msg`An instance that runs in the pool enters the ring again with its next heartbeat.`,
  actions: forgetActions,
  check: (context) => {
    const { journal } = context;
    const lists = listsOf(context);
    const left = SIDES.flatMap((key) => {
      const strays = straysOn(context, key);
      return strays.length === 0
        ? []
        : [
            msg`${journal.case.names[key]} still has ${namesOf(strays.map(({ id }) => id))} in ${namesOf(strays.map((each) => each.key))}.`,
          ];
    });

    const unknown = SIDES.flatMap((key) => straysOn(context, key)).filter(isInUnknownRing);
    const byHand = msg`The scripts don't know the page of ${namesOf(unknown.map(({ key }) => key))}. Find it in your product's manual, and forget the instances there.`;

    const untilMs = journal.stepSinceMs + UNHEALTHY_MS;
    const isEarly =
      left.length === 0 && lists.some(({ strays = [], atMs }) => strays.length > 0 && atMs < untilMs);
    const isUnread = lists.some(({ strays }) => strays === undefined) && !hasStatement(journal, "forget");

    const check = checkOf(
      [
        ...left,
        ...(unknown.length > 0 ? [byHand] : []),
        ...(isEarly ? [msg`Some instances match no member. Wait to see whether their heartbeats stop.`] : []),
        ...missingInLists(context, true),
        ...missingOwners(context),
      ],
      msg`no instances of the other side seen`,
      isUnread
        ? msg`The rings were not read. Confirm that no ring page has an instance of the other side.`
        : undefined,
    );
    return isEarly ? { ...check, untilMs } : check;
  },
};

function relapse(context: RunbookContext): Relapse | undefined {
  const [reason] = context.journal.verified.verifyLabels === undefined ? [] : mergedText(listsOf(context));
  return reason === undefined ? undefined : { backTo: "verifyLabels", reason };
}

const ROLL = msg`Restart all members, one at a time, because the sides share their rings.`;
const UNDO = msg`Restore the previous settings, and restart again.`;

export const ringLabels: Runbook = {
  steps: [
    round("acceptLabels", {
      title: msg`Accept any label, and rejoin regularly`,
      why: msg`A member that verifies labels ignores its own side as soon as that has one. Without \`rejoin_interval\`, a side loses its own members in the third step.`,
      instruction: msg`In the \`memberlist\` block, remove the other side from \`join_members\`, and set \`rejoin_interval: 20s\` and \`cluster_label_verification_disabled: true\`. ${ROLL}`,
      otherwise: msg`Don't set a label yet. Check that \`join_members\` leads to members of the same side.`,
      goBack: UNDO,
    }),
    round("setLabels", {
      title: msg`Give each side its own label`,
      why: msg`Every member must send its label before any member verifies it. The pools stay merged in this step.`,
      instruction: msg`Add the \`cluster_label\` that the commands of this step give each side. ${ROLL}`,
      otherwise: msg`Don't turn verification on yet. A member that is missing probably still verifies labels.`,
      goBack: UNDO,
    }),
    round("verifyLabels", {
      title: msg`Verify labels`,
      why: msg`This separates the pools. A minute later, the other side's instances are unhealthy, and writes fail unless you forget them.`,
      instruction: msg`Set \`cluster_label_verification_disabled: false\`. ${ROLL} Alternate between the sides, so that both finish together. Run the forget scripts as soon as the last member has started.`,
      outage: () =>
        msg`About a minute after the last restart, writes fail on both sides until you have run the forget scripts.`,
      otherwise: msg`Wait two minutes after the last restart. If the other side is still listed, a member has the wrong label or doesn't verify it.`,
      goBack: UNDO,
      actions: (context) => [{ kind: "restart", round: "verifyLabels" }, ...forgetActions(context)],
    }),
    forget,
  ],
  relapse,
};

export const alertmanagerLabels: Runbook = {
  steps: [
    round("verifyLabels", {
      title: msg`Give each cluster its own label`,
      why: msg`A peer reconnects for 6 hours to every address that it has known, so restarts alone don't separate the clusters.`,
      instruction: msg`Remove the other cluster from \`--cluster.peer\`, and add the \`--cluster.label\` that the commands of this step give each cluster. Restart one peer of a cluster at a time.`,
      otherwise: msg`Check that all peers of a cluster have the same label, and that \`--cluster.peer\` leads to them.`,
      goBack: UNDO,
    }),
    manualStep("silences", {
      title: msg`Review the silences`,
      why: msg`Each cluster keeps the silences of the other, and they can mute its alerts.`,
      instruction: msg`In each cluster, run \`amtool silence query\`. Expire those of the other cluster with \`amtool silence expire ID\`.`,
      doneWhen: msg`each cluster has only its own silences.`,
      otherwise: msg`Ask the author that a silence names.`,
      goBack: msg`Create an expired silence again.`,
    }),
  ],
  relapse,
};
