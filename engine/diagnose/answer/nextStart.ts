/**
 * Reports the members that an agent will rejoin at startup, according to its data folder, and whether they
 * belong together.
 */
import { formatAddress } from "../../base/address.ts";
import { groupBy } from "../../base/collections.ts";
import { listed, t, textOf, type Message } from "../../base/message.ts";
import type { StartFile, StartMember } from "../../protocol/products/dataFolder.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import { CLI } from "../../view/text/commandWords.ts";
import type { Gap } from "../../view/report/inputs.ts";
import { isInLane, withOthers, type Lane } from "../census/sides.ts";

export interface NextStart {
  readonly verdict: "problem" | "apart" | "unknown";
  /** The answer first, then what to do, then each file. */
  readonly lines: readonly string[];
  /** What it adds to the verdict. Empty if the members belong together. */
  readonly reasons: readonly Gap[];
}

/** `present`: the names that the given member lists show as alive; empty if there is no list. */
export function nextStart(
  files: readonly StartFile[],
  lanes: readonly Lane[],
  present: ReadonlySet<string>,
): NextStart {
  const troubles = files.flatMap((file) => troubleOf(file, withOthers(lanes), present) ?? []);
  // Only lanes count here, because the pool may have replaced any member since the leave.
  const ifRejoining = files.flatMap(
    (file) => troubleOf({ ...file, members: file.afterLeave }, withOthers(lanes), new Set()) ?? [],
  );

  const isCompared =
    lanes.length + present.size > 0 &&
    files.every(
      (file) =>
        canCompareWithLists(file, present) ||
        hasOnlyOwnServers(file, present) ||
        file.members.every((member) => withOthers(lanes).some((lane) => isInLane(lane, member))),
    );
  const withoutTrouble = isCompared && ifRejoining.length === 0 ? "apart" : "unknown";
  const verdict = troubles.length > 0 ? "problem" : withoutTrouble;

  const lines = [
    ...answer(verdict, verdict === "problem" ? troubles : ifRejoining),
    "",
    ...files.flatMap(describe),
  ];
  const kind = verdict === "problem" ? "joinsAtStart" : "gap";
  return { verdict, lines, reasons: verdict === "apart" ? [] : [{ kind, sentence: lines[0] ?? "" }] };
}

interface Trouble {
  readonly path: string;
  readonly sentence: Message;
}

function troubleOf(
  file: StartFile,
  lanes: readonly Lane[],
  present: ReadonlySet<string>,
): Trouble | undefined {
  const { path, members } = file;
  // Datacenters and regions share a WAN pool on purpose, so only the members of each must be in one lane.
  const mixed = [...groupBy(members, ({ datacenter }) => datacenter).values()]
    .map((group) => onePerLane(group, lanes))
    .find(({ length }) => length > 1);
  if (mixed !== undefined) return { path, sentence: t`it names both ${listed(mixed)}` };

  const strangers = canCompareWithLists(file, present)
    ? members.filter(({ name }) => !present.has(name))
    : [];
  if (strangers.length === 0) return undefined;
  return {
    path,
    sentence: t`${namesOf(strangers)} ${strangers.length}{is|are} not alive in the member lists that you gave`,
  };
}

/** Whether the lists can have this file's names. WAN names end in a datacenter, and peers.json has only IDs. */
function canCompareWithLists({ pool }: StartFile, present: ReadonlySet<string>): boolean {
  if (pool === "Raft peers") return false;
  const hasDottedNames = pool === "WAN pool" || pool === "Nomad's pool";
  return [...present].some((name) => !hasDottedNames || name.includes("."));
}

/** Without a federation, the WAN pool has only the servers of the LAN list. */
function hasOnlyOwnServers({ members }: StartFile, present: ReadonlySet<string>): boolean {
  const datacenters = new Set(members.map(({ datacenter }) => datacenter));
  return (
    datacenters.size <= 1 &&
    members.every(({ name, datacenter }) => present.has(nodeOfWanName(name, datacenter) ?? name))
  );
}

function onePerLane(members: readonly StartMember[], lanes: readonly Lane[]): string[] {
  return lanes.flatMap((lane) => {
    const found = members.find((member) => isInLane(lane, member));
    return found === undefined
      ? []
      : [
          lane.allBut === undefined
            ? t`${namesOf([found])} of ${lane.name}`
            : t`${namesOf([found])} ${lane.name}`,
        ];
  });
}

function answer(verdict: NextStart["verdict"], troubles: readonly Trouble[]): string[] {
  const items = troubles.map(({ path, sentence }) => `  - ${path}: ${textOf(sentence)}.`);
  if (verdict === "problem")
    return [
      t`When this agent starts, it joins members that may belong to another pool, whatever its configuration says.`,
      ...items,
      t`Before you start it: delete these files while the agent is stopped. It then joins only what its configuration names.`,
    ];

  if (troubles.length > 0)
    return [
      t`If rejoin_after_leave is set, this agent joins members of two pools when it starts.`,
      ...items,
      t`Check its configuration, or delete these files while the agent is stopped.`,
    ];

  if (verdict === "apart")
    return [
      t`When this agent starts, it rejoins only members that belong together, as far as you named them.`,
    ];
  return [
    t`When this agent starts, it rejoins these members by itself, whatever its configuration says.`,
    t`To find out whether they belong together, name the pools with ${CLI.lane}, or add the output of \`members\` of a running agent, for each of these pools.`,
  ];
}

const MEMBERS_MAX = 50;

function describe({ path, pool, members, afterLeave }: StartFile): string[] {
  if (pool === "Raft peers")
    return [
      t`${path}: replaces the Raft peers at the next start, and is then deleted. Servers that it leaves out must never return with their old raft folder.`,
      ...rows(members),
    ];
  if (members.length > 0)
    return [t`${path}: ${pool}, ${members.length}{one member|# members}`, ...rows(members)];
  if (afterLeave.length === 0) return [t`${path}: ${pool}, no members to rejoin`];
  return [
    t`${path}: ${pool}, no members to rejoin; with rejoin_after_leave, ${afterLeave.length}{one member|# members}`,
    ...rows(afterLeave),
  ];
}

function rows(members: readonly StartMember[]): string[] {
  const shown = members
    .slice(0, MEMBERS_MAX)
    .map(({ name, ip, port }) => `${name}  ${formatAddress({ ip, port })}`)
    .map((row) => `    ${row.trimStart()}`);
  return members.length > MEMBERS_MAX
    ? [...shown, `    ${t`and ${members.length - MEMBERS_MAX} more`}`]
    : shown;
}

function namesOf(members: readonly StartMember[]): Message {
  return listed(members.map(({ name, ip }) => `${name} (${ip})`));
}
