/**
 * The command *Find Member…*, over all attached pools, and the two ping commands, which each send one
 * request.
 */
import * as vscode from "vscode";
import {
  memberRow,
  parseFilter,
  unreachable,
  type MemberProbe,
  type MemberRow,
  type ProbeAnswer,
} from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { COMMANDS } from "../contributions.ts";
import type { Dashboards } from "../dashboard/dashboards.ts";
import { onCommand } from "../workbench/log.ts";
import { noteItem } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { showInformation } from "../workbench/showMessage.ts";
import type { TreeRow } from "../trees/treeRow.ts";
import { findMembers, type FoundMember } from "./memberSearch.ts";
import { noPool } from "./poolPick.ts";
import type { PoolSession } from "./poolSession.ts";

interface MemberItem extends vscode.QuickPickItem {
  readonly found?: FoundMember;
}

export function registerFindMember({ sessions, statuses }: Services, dashboards: Dashboards): void {
  onCommand(COMMANDS.findMember, async () => {
    const placeholder = t`Name, address, or a filter such as state:failed dc:dc1`;
    const found = await pickMember(statuses, sessions.list(), placeholder);
    if (found !== undefined) await dashboards.open(found.poolId, { member: found.id });
  });
}

/** Searches again after each letter, because a pool can have more members than the list can show. */
function pickMember(
  { clusters }: Services["statuses"],
  sessions: readonly PoolSession[],
  placeholder: string,
  isOffered: (found: FoundMember) => boolean = () => true,
): Promise<FoundMember | undefined> {
  const views = sessions.flatMap(({ view }) => (view === undefined ? [] : [view]));
  if (views.length === 0) throw noPool();
  const problems = clusters.flatMap(({ report }) => report.problems);

  const pick = vscode.window.createQuickPick<MemberItem>();
  pick.placeholder = placeholder;
  pick.ignoreFocusOut = true;

  const show = (text: string): void => {
    const items = findMembers(views, problems, text, isOffered).map((found) => ({
      label: found.name,
      description: [found.state, ...found.notes, found.address].join(" · "),
      detail: found.poolName,
      alwaysShow: true,
      found,
    }));
    const [whyNone = t`No members match.`] = parseFilter(text).problems;
    pick.items = items.length > 0 ? items : [noteItem(whyNone)];
  };
  pick.onDidChangeValue(show);
  show("");

  return new Promise((resolve) => {
    pick.onDidAccept(() => {
      const found = pick.activeItems[0]?.found;
      if (found === undefined) return;
      resolve(found);
      pick.hide();
    });
    pick.onDidHide(() => {
      pick.dispose();
      resolve(undefined);
    });
    pick.show();
  });
}

interface Chosen {
  readonly session: PoolSession;
  readonly member: MemberRow;
}

export function registerPing(services: Services): void {
  onCommand(COMMANDS.pingMember, async (row?: TreeRow) => {
    const chosen = await choose(services, row);
    if (chosen !== undefined) await ask(chosen.session, { kind: "ping", member: chosen.member.name });
  });
  onCommand(COMMANDS.pingFrom, async (row?: TreeRow) => {
    const chosen = await choose(services, row);
    if (chosen === undefined) return;
    const { session, member } = chosen;
    const placeHolder = t`Which member should ping ${member.name}?`;
    const helper = await pickMember(
      services.statuses,
      [session],
      placeHolder,
      ({ id, state }) => id !== member.id && state === "alive",
    );
    if (helper !== undefined)
      await ask(session, { kind: "pingFrom", helper: helper.name, member: member.name });
  });
}

async function ask(session: PoolSession, probe: MemberProbe): Promise<void> {
  const location = { viewId: "lanekeeper.pools" };
  const answer = await vscode.window.withProgress({ location }, () => session.probe(probe));
  void showInformation(answerText(probe, answer, session.role === "followed"));
}

/** `isInCluster`: the pool is a test cluster. Nothing is sent to it from outside, so one of its members pings. */
function answerText(probe: MemberProbe, answer: ProbeAnswer, isInCluster: boolean): string {
  const { member } = probe;
  const helper = probe.kind === "pingFrom" ? probe.helper : undefined;
  switch (answer.kind) {
    case "reached": {
      const ms = answer.rttMs.toFixed(1);
      if (helper !== undefined)
        return t`${helper} reached ${member} over UDP, in both directions. The answer took ${ms} ms.`;
      return isInCluster
        ? t`${member} answered another member after ${ms} ms.`
        : t`${member} answered over TCP after ${ms} ms.`;
    }
    case "notReached":
      if (helper === undefined) return t`${member} didn't answer another member.`;
      return t`${helper} got no answer from ${member}. Packets between them are blocked in at least one direction, or ${member} is down.`;
    case "silent":
      return helper === undefined
        ? t`${member} didn't answer in time.`
        : t`${helper} didn't answer, so the state of ${member} is unknown.`;
    case "notAsked":
      return t`Nothing was sent: ${answer.reason}.`;
    default:
      return unreachable(answer);
  }
}

/** The row's member, the one that is selected in the dashboard in front, or the one that the user picks. */
async function choose(
  { sessions, statuses }: Services,
  row: TreeRow | undefined,
): Promise<Chosen | undefined> {
  const about = sessions.get(row?.poolId ?? sessions.inFront ?? "");
  const id = row?.member ?? (about?.selection.length === 1 ? about.selection[0] : undefined);
  const chosen =
    about !== undefined && id !== undefined
      ? { poolId: about.pool.id, id }
      : await pickMember(statuses, sessions.list(), t`Which member?`, ({ address }) => address !== "");
  const session = chosen === undefined ? undefined : sessions.get(chosen.poolId);
  if (chosen === undefined || session?.view === undefined) return undefined;
  return { session, member: memberRow(session.view, chosen.id) };
}
