/** GM1001: a memberlist config without a cluster label. */
import { msg, t } from "../../base/message.ts";
import { addYamlSettings, setValue } from "../fixes/edits.ts";
import type { Agent } from "../model/agent.ts";
import type { Assignment } from "../model/assignments.ts";
import type { Fleet } from "../model/fleet.ts";
import {
  areTwoSystems,
  gossipsApart,
  labelName,
  lacksLabel,
  memberlistAgents,
  systemCount,
  systemName,
} from "../model/memberlistSystem.ts";
import { known } from "../model/source.ts";
import { parseConfig } from "../parse/language.ts";
import type { Rule, RuleReport } from "../rule.ts";
import { MISPLACED_LABEL, ringBlockOf, ringPlaces } from "../sources/charts.ts";

const VERIFICATION = "cluster_label_verification_disabled";

export const memberlistLabelMissing: Rule = {
  code: "GM1001",
  id: "memberlist-label-missing",
  summary: msg`A memberlist block of Loki, Tempo, Mimir, or Cortex has no \`cluster_label\``,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    const hasNeighbours = systemCount(fleet) > 1;
    for (const agent of memberlistAgents(fleet)) {
      if (!agent.isClosed || !lacksLabel(agent) || hasOverlay(agent, fleet)) continue;
      const isAmongOthers = gossipsApart(agent) ? hasTwin(agent, fleet) : hasNeighbours;
      yield* reportsOf(agent, isAmongOthers, fleet);
    }
  },
};

/** Whether another values file of the same chart, without a join list of its own, sets the label. */
function hasOverlay(agent: Agent, fleet: Fleet): boolean {
  if (agent.isInstalledWithoutLabel || !agent.joins.every(({ target }) => target.kind === "unknown"))
    return false;
  return memberlistAgents(fleet).some(
    (other) =>
      other.system === agent.system &&
      other.joins.length === 0 &&
      !lacksLabel(other) &&
      (other.site === agent.site || agent.site === ""),
  );
}

/** Whether there is another cluster of the same program, without a label too. */
function hasTwin(agent: Agent, fleet: Fleet): boolean {
  return memberlistAgents(fleet).some(
    (other) => other.system === agent.system && areTwoSystems(agent, other) && lacksLabel(other),
  );
}

function* reportsOf(agent: Agent, isAmongOthers: boolean, fleet: Fleet): Iterable<RuleReport> {
  const list = agent.settings.history("join_members").at(-1);
  if (list === undefined) return;

  const misplaced = agent.settings.history(MISPLACED_LABEL).at(-1);
  if (misplaced !== undefined) {
    yield {
      at: misplaced.at,
      message: t`The chart ignores a \`cluster_label\` at this place, so ${systemName(agent)} has none. Move it to \`${misplaced.written}\`.`,
    };
    return;
  }

  const fix = () => (list.written === "chart" ? fixInValues(agent, fleet) : fixOf(agent, list.entry, fleet));
  yield {
    at: agent.joins[0]?.at ?? list.at,
    ...(list.written === "chart" && { subject: agent.system }),
    severity: isAmongOthers && agent.joins.length > 0 ? "warning" : "information",
    message: t`${systemName(agent)} has no \`${labelName(agent)}\`. If another pool reaches one of its addresses, for example after a pod's IP is reused, the two merge. ${adviceOf(agent, list)}`,
    ...(list.from === "file" ? fix() : {}),
  };
}

function adviceOf(agent: Agent, { written, from }: Assignment): string {
  if (gossipsApart(agent)) return t`Set a label.`;
  if (written === "chart") return t`In Grafana's chart, set one under \`${ringBlockOf(agent.system)}\`.`;
  return from === "file"
    ? t`Set one beside \`join_members\`.`
    : t`Set one with \`-memberlist.cluster-label\`.`;
}

/** The fix for a ring that uses its chart's default join list. Needs exactly one insertion point in the values file. */
function fixInValues(agent: Agent, fleet: Fleet): Pick<RuleReport, "fix"> {
  const { system } = agent;
  const { path } = agent.home;
  if (!/\.ya?ml$/.test(path)) return {};
  const { roots } = parseConfig(path, fleet.text(path), "yaml");
  const [place, ...others] = roots.flatMap((root) => ringPlaces(root, system));
  if (place === undefined || others.length > 0) return {};
  // In a values file, a memberlist block without a join list is read as a separate agent.
  const block = memberlistAgents(fleet).find(
    (other) => other.system === system && other.home.path === path && other.joins.length === 0,
  );
  return fixOf(block ?? agent, { path, span: place.first }, fleet, place.missing);
}

/**
 * Offers the next of the three rollouts that add a label to a running pool, since members with and without a
 * label reject each other. Not safe, because no file shows whether the previous rollout is complete. GM1003
 * offers the last one.
 */
function fixOf(
  agent: Agent,
  { path, span }: RuleReport["at"],
  fleet: Fleet,
  newParents: readonly string[] = [],
): Pick<RuleReport, "fix"> {
  const verification = agent.settings.scalar(VERIFICATION);
  const isPrepared = verification !== undefined && String(known(verification)) === "true";
  const label = [agent.system, agent.site].filter((part) => part !== "").join("-");
  const interval = agent.settings.scalar("rejoin_interval");
  const rejoins = interval !== undefined && !/^0[a-z]*$/.test(String(known(interval)));
  const wanted: readonly (readonly [name: string, value: string])[] = isPrepared
    ? [["cluster_label", label]]
    : [...(rejoins ? [] : [["rejoin_interval", "20s"] as const]), [VERIFICATION, "true"]];

  const written = wanted.flatMap(([name, value]) => {
    const setting = agent.settings.scalar(name);
    return setting?.known === true ? [setValue(setting, value, fleet)] : [];
  });
  const missing = wanted.filter(([name]) => agent.settings.scalar(name) === undefined);
  const added = addYamlSettings({ path, span }, missing, fleet, newParents);
  if (missing.length > 0 && added.length === 0) return {};

  const title = isPrepared
    ? t`Set cluster_label "${label}" (round 2 of 3)`
    : t`Prepare the pool for a cluster_label (round 1 of 3)`;
  const reveals = ["memberlist-label-missing", "memberlist-label-verification-off"];
  return { fix: { title, edits: [...written, ...added], isSafe: false, reveals } };
}
