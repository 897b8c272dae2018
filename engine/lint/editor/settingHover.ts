/**
 * The hover for a setting: what it means, its merged value, the files that set it, and the agent's cluster.
 */
import { hideSecrets, isSecretName } from "../../base/hideSecrets.ts";
import { joinMessages, msg, series, t, textOf } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import type { Agent } from "../model/agent.ts";
import type { Assignment } from "../model/assignments.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Join } from "../model/join.ts";
import { isSameLocation, type SourceOf, type Location } from "../model/source.ts";
import { describeSetting } from "./describeSetting.ts";
import type { SettingHover } from "./lintProtocol.ts";

/** File names shown in one sentence. */
const FILES_MAX = 5;

/** Undefined if no agent's setting is at the offset. */
export function settingHover(
  fleet: Fleet,
  path: string,
  offset: number,
  sourceOf: SourceOf,
): SettingHover | undefined {
  const found = settingAt(fleet, path, offset);
  if (found === undefined) return undefined;

  const { agent, assignment } = found;
  const join = agent.joins.find(
    ({ at }) => at.path === path && at.span.start <= offset && offset <= at.span.end,
  );
  const location = sourceOf(path)?.locate((join ?? assignment).at.span);
  if (location === undefined) return undefined;

  const lines =
    join === undefined ? describeSetting(agent.product, assignment.key) : [joinLine(fleet, agent, join)];
  lines.push(...keyLines(fleet, agent, assignment), ...valueLines(agent, assignment));
  if (assignment.key === PRODUCTS[agent.product].clusterNoun) lines.push(...laneLines(fleet, agent));
  if (lines.length === 0) return undefined;

  // A chart has its own names for some settings.
  const { key, written } = assignment;
  const isRenamed = /^\w+$/.test(written) && written !== "chart" && written !== key.split(".").at(-1);
  return { location, title: isRenamed ? written : key, lines };
}

/** The innermost setting around the offset. */
function settingAt(
  fleet: Fleet,
  path: string,
  offset: number,
): { agent: Agent; assignment: Assignment } | undefined {
  let best: { agent: Agent; assignment: Assignment } | undefined;
  for (const agent of fleet.agents) {
    if (!agent.files.includes(path)) continue;
    for (const key of agent.settings.keys()) {
      for (const assignment of agent.settings.history(key)) {
        const { entry, from } = assignment;
        if (from === "intended") continue;
        const isHere = entry.path === path && entry.span.start <= offset && offset <= entry.span.end;
        if (isHere && (best === undefined || length(entry) < length(best.assignment.entry)))
          best = { agent, assignment };
      }
    }
  }
  return best;
}

function length({ span }: Location): number {
  return span.end - span.start;
}

function valueLines(agent: Agent, { key, node }: Assignment): string[] {
  const history = agent.settings.history(key);
  const files = [...new Set(history.map(({ entry }) => entry.path))];

  if (node.kind === "list") {
    const count = agent.settings.list(key).length;
    return files.length < 2
      ? []
      : [
          t`${count} entries in total, from ${series(files, FILES_MAX)}. The agent combines the lists of all files.`,
        ];
  }

  const value = agent.settings.scalar(key);
  const winner = history.at(-1);
  if (value === undefined || winner === undefined || files.length < 2) return [];

  const isSecret = isSecretName(key) || /(?:^|[._])key$/i.test(key);
  let shown: string | undefined;
  if (!value.known) shown = value.text;
  else if (!isSecret) shown = JSON.stringify(value.value);
  const what = shown === undefined ? "" : msg`The agent uses ${shown}.`;
  return [
    textOf(
      joinMessages([
        what,
        msg`Set in ${series(files, FILES_MAX)}. ${winner.entry.path} is read last and wins.`,
      ]),
    ),
  ];
}

/** Says which agent has the address of a join. */
function joinLine(fleet: Fleet, agent: Agent, join: Join): string {
  const [owner, ...others] = fleet.ownersOf(join, agent);
  if (owner === undefined) return t`${hideSecrets(join.text)}: no file describes an agent at this address.`;
  const lane = fleet.laneOf(owner);
  const noun = PRODUCTS[owner.product].clusterNoun;
  let whose = t`an unknown ${noun}`;
  if (lane !== undefined)
    whose = lane === fleet.laneOf(agent) ? t`this ${noun}` : t`another ${noun}, "${lane.name}"`;
  const text = hideSecrets(join.text);
  const home = fleet.describe(owner.home);
  return others.length === 0
    ? t`${text}: an agent of ${whose}, in ${home}.`
    : t`${text}: an agent of ${whose}, in ${home} and ${others.length}{1 other|# others}.`;
}

function keyLines(fleet: Fleet, { key }: Agent, { entry }: Assignment): string[] {
  if (key?.kind !== "literal" || key.problem !== undefined || !isSameLocation(key.setting.entry, entry))
    return [];
  const sharing = fleet.agents.filter(
    (other) => other.key?.kind === "literal" && other.key.identity === key.identity,
  );
  const files = [...new Set(sharing.map((other) => (other.key ?? key).setting.at.path))].filter(
    (file) => file !== entry.path,
  );
  const shared = files.length === 0 ? t`No other file has it.` : t`Also in ${series(files, FILES_MAX)}.`;
  return [t`Gossip key with the fingerprint ${key.fingerprint}. ${shared}`];
}

function laneLines(fleet: Fleet, agent: Agent): string[] {
  const lane = fleet.laneOf(agent);
  if (lane === undefined) return [t`No file says which cluster this agent belongs to.`];
  const { name, agents, servers } = lane;
  const size =
    servers.length === agents.length
      ? t`${servers.length}{1 server|# servers}`
      : t`${agents.length}{1 agent|# agents}, including ${servers.length}{1 server|# servers}`;
  return [t`The files describe ${PRODUCTS[agent.product].clusterNoun} "${name}" with ${size}.`];
}
