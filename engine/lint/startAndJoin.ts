/** The files in which the linter couldn't look at all that decides whether an agent starts, or joins its cluster. */
import { memoize } from "../base/collections.ts";
import { t } from "../base/message.ts";
import { hasRaft } from "../base/products.ts";
import { belongsToNeighbor } from "./coverage.ts";
import { programName, type Agent } from "./model/agent.ts";
import type { Assignment } from "./model/assignments.ts";
import type { Fleet } from "./model/fleet.ts";
import { isWhollyInSight } from "./model/settingState.ts";
import type { Question, UncheckedFile } from "./report/verdict.ts";
import { isFilledInLater } from "./settings/values.ts";
import { droppedGrpcTls, droppedNames, type DroppedSetting } from "./settings/versions.ts";

/** Each file once, with its first reason. What may hide a join, `gaps`, may hide any other setting too. */
export function uncheckedFiles(
  fleet: Fleet,
  gaps: readonly UncheckedFile[],
): Record<Question, UncheckedFile[]> {
  const agents = fleet.agents.filter((agent) => !onlyStartsNeighbor(agent, fleet));
  const described = new Set(fleet.agents.flatMap(({ files }) => files));
  return {
    start: firstOfEachFile([
      ...agents.flatMap(uncheckedForStart),
      ...gaps.filter(({ path }) => !described.has(path)),
    ]),
    join: firstOfEachFile([
      ...gaps,
      ...agents.flatMap((agent) => inHome(agent, whyJoinIsUnchecked(agent, fleet))),
    ]),
  };
}

/** A unit without any setting of its own, beside a whole config. */
function onlyStartsNeighbor(agent: Agent, { agents }: Fleet): boolean {
  return agent.settings.all.length === 0 && belongsToNeighbor(agent, agents);
}

const uncheckedForStart = memoize((agent: Agent): UncheckedFile[] => {
  if (agent.isDev) return inHome(agent, t`agents with \`-dev\` aren't checked`);
  if (agent.product === "memberlist")
    return inHome(agent, t`only the gossip settings of ${programName(agent)} are checked`);

  const inSettings = agent.settings.all.flatMap((setting) => {
    const reason = whyUnchecked(setting);
    return reason === undefined ? [] : [{ path: setting.entry.path, reason }];
  });
  const dropped = agent.version === undefined ? [...droppedNames(agent), ...droppedGrpcTls(agent)] : [];
  const isPartial = !isWhollyInSight(agent) && inSettings.length === 0;
  return isPartial
    ? inHome(agent, t`the agent may have settings that no file shows`)
    : firstOfEachFile([...dropped.map(byVersion), ...inSettings]);
});

function byVersion({ setting, lastVersion }: DroppedSetting): UncheckedFile {
  const reason = t`versions after ${lastVersion} refuse this \`${setting.key}\`, and no image shows the agent's version`;
  return { path: setting.entry.path, reason };
}

function whyUnchecked({ from, node, document, isVerbatim }: Assignment): string | undefined {
  if (from === "intended" || from === "command") return undefined;
  if (document.isBroken === true) return t`a syntax error may hide settings`;
  if (from === "file" && isVerbatim !== true)
    return t`another tool writes the config, so names and types weren't checked`;
  return node.kind !== "null" && isFilledInLater(node) ? t`some values are filled in later` : undefined;
}

function whyJoinIsUnchecked(agent: Agent, fleet: Fleet): string | undefined {
  const { product, isDev, isClosed, joins, ports, key, cluster } = agent;
  if (isDev) return joins.length > 0 ? t`agents with \`-dev\` aren't checked` : undefined;
  if (!(hasRaft(product) ? isWhollyInSight(agent) : isClosed))
    return t`the agent may have settings that no file shows`;

  const isComputed = ports.lan === undefined || (key !== undefined && key.kind !== "literal");
  if (isComputed || (hasRaft(product) && cluster.kind === "unknown"))
    return t`its port, gossip key, or cluster name is filled in later`;

  // The members of a ring share one config.
  if (product === "memberlist" || joins.length === 0) return undefined;
  const hasPeer =
    (fleet.laneOf(agent)?.agents.length ?? 0) > 1 ||
    fleet.contacts.of(agent).some(({ owners }) => owners.some((owner) => owner !== agent));
  return hasPeer ? undefined : t`no file describes the agents that it joins`;
}

function inHome({ home }: Agent, reason: string | undefined): UncheckedFile[] {
  return reason === undefined ? [] : [{ path: home.path, reason }];
}

function firstOfEachFile(files: readonly UncheckedFile[]): UncheckedFile[] {
  const first = new Map<string, UncheckedFile>();
  for (const { path, reason } of files) if (!first.has(path)) first.set(path, { path, reason });
  return [...first.values()];
}
