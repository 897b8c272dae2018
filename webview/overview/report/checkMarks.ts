/**
 * Turns the rows of the cluster's health report (the checks Members, Servers, Leader and so on) into the marks that
 * `Checks.svelte` shows. A mark has a title, a sign with a colour, and perhaps an action that would supply missing
 * data. For example, if the leader couldn't be checked and no agent's API is known, the action `addApi` is offered.
 */
import { NAMED_MAX } from "../../../engine/view/text/formatting.ts";
import {
  CHECK_TITLES,
  checkTitle,
  overallTone,
  type CheckRow,
  type Report,
} from "../../../engine/view/report/report.ts";
import { hasUntriedLeader, ownServers } from "../../../engine/view/cluster/survey.ts";
import { isLeaderRead } from "../../../engine/view/pool/raft.ts";
import { isTest } from "../../../engine/view/pool/poolView.ts";
import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
import { listed, t, textOf } from "../../l10n.ts";
import { canPing } from "./findingActions.ts";
import { TONE_KINDS, type SignKind } from "../signs.ts";

export type CheckAction = "checkHealth" | "addGossip" | "addApi" | "setKey";

export const STATUS_WORDS = {
  error: t`failed`,
  warning: t`warning`,
  unchecked: t`not checked`,
  ok: t`passed`,
};

interface CheckMark extends CheckRow {
  readonly title: string;
  readonly kind: SignKind;
  readonly action: CheckAction | undefined;
}

/** The colour and the sign of a headline or a check. */
export function kindOf(judged: Report | CheckRow): SignKind {
  return TONE_KINDS[overallTone(judged)];
}

export function checkMarks(whole: WholeCluster, report: Report): CheckMark[] {
  const actions = report.rows.map((row) => actionOf(row, whole, report));
  return report.rows.map((row, at) => ({
    ...row,
    title: titleOf(row, report),
    kind: kindOf(row),
    // If several checks need the same action, only the last of them gets the button.
    action: actions.includes(actions[at], at + 1) ? undefined : actions[at],
  }));
}

/**
 * The check's title, with the datacenters that it covers where the bare title would mislead:
 * - A passed check reads "Leader of east" if the cluster has other datacenters that the check doesn't cover.
 * - An unchecked one reads "Leader of west" if only that datacenter's leader is unknown.
 *
 * `survey` says what was read: `clusters` are the datacenters whose members were listed, and `remote` are those of
 * which only the servers are known.
 */
function titleOf({ check, status }: CheckRow, { survey }: Report): string {
  const { clusters, remote } = survey;
  if (status === "ok" && remote.length > 0 && ["servers", "leader"].includes(check))
    return clusters.length <= NAMED_MAX
      ? t`${CHECK_TITLES[check]} of ${listed(clusters)}`
      : t`${CHECK_TITLES[check]} outside ${listed(remote, NAMED_MAX)}`;

  const all = check === "leader" && status === "unchecked" ? ownServers(survey) : [];
  const unread = all.filter((each) => !isLeaderRead(each)).map(({ cluster }) => cluster);
  if (unread.length === 0 || unread.length === all.length) return textOf(checkTitle(check, survey));
  return unread.length === 1 ? t`Leader of ${unread.join()}` : t`${unread.length} leaders`;
}

/**
 * The action that would let a check run: a health check for the network, a token if an API refuses access, or a
 * further source (a gossip address or an agent's URL). Undefined if none would help.
 */
function actionOf(
  { check, status }: CheckRow,
  { own, pools }: WholeCluster,
  { survey }: Report,
): CheckAction | undefined {
  if (check === "network" && canPing(own)) return "checkHealth";
  const isUnchecked = status === "unchecked" || (check === "leader" && hasUntriedLeader(survey));
  if (!isUnchecked || isTest(own)) return undefined;
  if (check === "network") return "addGossip";

  const apis = pools.filter(({ view }) => view.info.attach === "api");
  const problems = apis.flatMap(({ view }) => view.problems);
  // The API has refused our ACL token, altogether or for Raft's configuration. `setKey` asks for another token.
  if (problems.some(({ kind }) => kind === "forbidden" || kind === "votersRefused")) return "setKey";

  // Offer to add an agent's URL if no API is known. If the pool is read by gossip, also offer it once all known APIs have
  // stopped answering.
  const lacksApi = canPing(own) ? apis.every(({ isStale }) => isStale) : apis.length === 0;
  return lacksApi && ["servers", "leader", "wan"].includes(check) ? "addApi" : undefined;
}
