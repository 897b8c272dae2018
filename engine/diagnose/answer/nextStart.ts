/**
 * Answers `lanekeeper diagnose` for an agent's data folder: which members will the agent rejoin at its next start, and
 * do they belong together? An agent rejoins the members in its Serf snapshot whatever its configuration says, so an old
 * snapshot can merge two pools again.
 *
 * `protocol/products/dataFolder.ts` reads the files. Their members are compared with pasted member lists, and with the
 * "lanes": the groups that the user declares to be one pool each. For example, with
 * `--lane 10.1.0.0/16 --lane 10.2.0.0/16`, a snapshot that has both web-1 (10.1.0.4) and db-1 (10.2.0.7) is a problem.
 */
import { formatAddress } from "../../base/address.ts";
import { listed, t, textOf, type Message } from "../../base/message.ts";
import type { StartFile, StartMember } from "../../protocol/products/dataFolder.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import { CLI } from "../../view/text/commandWords.ts";
import type { Gap } from "../../view/report/inputs.ts";
import { isInLane, withOthers, type Lane } from "../census/sides.ts";

export interface NextStart {
  /** "apart": the agent rejoins only members that belong together. "unknown": the input doesn't settle that. */
  readonly verdict: "problem" | "apart" | "unknown";
  /** The text to print: the answer, then what to do, then each file with its members. */
  readonly lines: readonly string[];
  /** The problem or gap to add to the report of the whole diagnosis. Empty if the verdict is "apart". */
  readonly reasons: readonly Gap[];
}

/** `present`: the names that the given member lists show as alive; empty if there is no list. */
export function nextStart(
  files: readonly StartFile[],
  lanes: readonly Lane[],
  present: ReadonlySet<string>,
): NextStart {
  const troubles = files.flatMap((file) => troubleOf(file, withOthers(lanes), present) ?? []);
  // An agent that left gracefully rejoins its old members only with `rejoin_after_leave`. Those are compared with the
  // lanes, but not with the member lists, because the pool may have replaced any of them since.
  const ifRejoining = files.flatMap(
    (file) => troubleOf({ ...file, members: file.afterLeave }, withOthers(lanes), new Set()) ?? [],
  );

  // The verdict "apart" (all is well) needs proof: every file must have been compared with a member list or with the lanes.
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

/** What is wrong with a file: it has members of two lanes, or members that aren't alive in the given lists. */
function troubleOf(
  file: StartFile,
  lanes: readonly Lane[],
  present: ReadonlySet<string>,
): Trouble | undefined {
  const { path, members } = file;
  // Datacenters and regions share a WAN pool on purpose, so lanes are compared only within each datacenter or region.
  const mixed = [...Map.groupBy(members, ({ datacenter }) => datacenter).values()]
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

/**
 * Whether the given lists use the same form of name as this file. Names in a WAN pool or Nomad's pool have a suffix, as
 * in srv-1.fra, so they need a list with such names. peers.json has only IDs, which no member list has.
 */
function canCompareWithLists({ pool }: StartFile, present: ReadonlySet<string>): boolean {
  if (pool === "Raft peers") return false;
  const hasDottedNames = pool === "WAN pool" || pool === "Nomad's pool";
  return [...present].some((name) => !hasDottedNames || name.includes("."));
}

/**
 * Whether the file's members are of one datacenter, and all alive in the given lists. This lets a LAN list with srv-1
 * vouch for srv-1.fra in the WAN snapshot of a datacenter that isn't federated.
 */
function hasOnlyOwnServers({ members }: StartFile, present: ReadonlySet<string>): boolean {
  const datacenters = new Set(members.map(({ datacenter }) => datacenter));
  return (
    datacenters.size <= 1 &&
    members.every(({ name, datacenter }) => present.has(nodeOfWanName(name, datacenter) ?? name))
  );
}

/** One sample member for each lane that has any of these members, such as "web-1 (10.1.0.4) of 10.1.0.0/16". */
function onePerLane(members: readonly StartMember[], lanes: readonly Lane[]): string[] {
  return lanes.flatMap((lane) => {
    const found = members.find((member) => isInLane(lane, member));
    // A lane with `allBut` is the implied lane of all other members. It is named like "outside fra", so it gets no "of".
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
