/**
 * Reports the members that an agent will rejoin at startup, according to its data folder, and whether they
 * belong together.
 */
import { listed, t, textOf, type Message } from "../../base/message.ts";
import type { StartFile, StartMember } from "../../protocol/products/dataFolder.ts";
import { isInLane, withOthers, type Lane } from "../census/sides.ts";

export interface NextStart {
  readonly verdict: "problem" | "apart" | "unknown";
  /** The answer first, then what to do, then each file. */
  readonly lines: readonly string[];
}

/** `present`: members that lists of today show as alive, by name; empty if there is no list. */
export function nextStart(
  files: readonly StartFile[],
  lanes: readonly Lane[],
  present: ReadonlySet<string>,
): NextStart {
  const troubles = files.flatMap((file) => troubleOf(file, withOthers(lanes), present) ?? []);
  const isCompared = lanes.length > 0 || present.size > 0;
  const verdict = troubles.length > 0 ? "problem" : isCompared ? "apart" : "unknown";
  return { verdict, lines: [...answer(verdict, troubles), "", ...files.flatMap(describe)] };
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
  const { path, pool, members } = file;
  if (members.length === 0) return undefined;
  // Datacenters and regions share a WAN pool on purpose, and members have different names there.
  const isWide = pool === "WAN pool" || pool === "Nomad's pool";
  const comparable = [...present].filter((name) => !isWide || name.includes("."));
  const strangers =
    comparable.length === 0 ? [] : members.filter(({ name }) => name !== "" && !present.has(name));
  const met = lanes.flatMap((lane) => {
    const found = members.find((member) => isInLane(lane, member));
    return found === undefined
      ? []
      : [
          lane.allBut === undefined
            ? t`${namesOf([found])} of ${lane.name}`
            : t`${namesOf([found])} ${lane.name}`,
        ];
  });
  if (met.length > 1 && !isWide) return { path, sentence: t`it names both ${listed(met)}` };
  if (strangers.length === 0) return undefined;
  return {
    path,
    sentence: t`${namesOf(strangers)} ${strangers.length}{is|are} not alive in the member lists that you gave`,
  };
}

function answer(verdict: NextStart["verdict"], troubles: readonly Trouble[]): string[] {
  if (verdict === "problem")
    return [
      t`When this agent starts, it joins members that may belong to another pool, whatever its configuration says.`,
      ...troubles.map(({ path, sentence }) => `  - ${path}: ${textOf(sentence)}.`),
      t`Before you start it: delete these files while the agent is stopped. It then joins only what its configuration names.`,
    ];
  if (verdict === "apart")
    return [
      t`When this agent starts, it rejoins only members that belong together, as far as you named them.`,
    ];
  return [
    t`When this agent starts, it rejoins these members by itself, whatever its configuration says.`,
    t`To find out whether they belong together, name the pools with --lane, or add the output of \`members\` of a running agent.`,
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
    .map(({ name, ip, port }) => `    ${name}  ${ip}:${port}`.replace(/ {4,}/, "    "));
  return members.length > MEMBERS_MAX
    ? [...shown, `    ${t`and ${members.length - MEMBERS_MAX} more`}`]
    : shown;
}

function namesOf(members: readonly StartMember[]): Message {
  return listed(members.map(({ name, ip }) => `${name} (${ip})`));
}
