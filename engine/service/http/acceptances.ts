/** What a browser may accept: a problem that the report offers for that, with a name and a reason, and for a limited time. */
import { escapeControlChars } from "../../base/controlChars.ts";
import { hideSecrets } from "../../base/hideSecrets.ts";
import { t } from "../../base/message.ts";
import { FolderStore } from "../../io/files/stateFolder.ts";
import { acceptArgument, type Decision } from "../../observe/monitor/decision.ts";
import { Decisions } from "../../observe/monitor/decisions.ts";
import type { StoredParts } from "../../observe/monitor/store.ts";
import { conditionText } from "../../view/report/background.ts";
import { ACCEPTED_MS_MAX, type Params } from "../../../webview/protocol.ts";
import { whileLocked } from "../state/sharedAcceptances.ts";
import type { WatchedCluster } from "../watch/watchedCluster.ts";
import { warn } from "../../io/log.ts";
import type { ClusterOnPage } from "./clusterOnPage.ts";
import { visitorText, type Visitor } from "./visitor.ts";

/** Throws what the page is to show. */
export async function acceptInBrowser(
  { run: { cluster, alerts }, judged }: ClusterOnPage,
  { conditions, isAccepted, why: typed = "", forMs = 0, name }: Params<"accept">,
  visitor: Visitor,
): Promise<void> {
  const { main, report } = judged;
  const by = visitorText(visitor, name);
  const isMeant = (decision: Decision): boolean =>
    decision.kind === "condition" && conditions.includes(acceptArgument(decision));
  if (!isAccepted) {
    const held = cluster.monitor.memory.decisions.active(Date.now()).filter(isMeant);
    if (held.length === 0) return;
    await changeDecisions(cluster, (decisions) => decisions.remove(isMeant));
    // Those of `--accept` are in no file.
    cluster.monitor.memory.decisions.remove(isMeant);
    return alerts.announce(judged, {
      conditions: held.map(acceptArgument),
      by: by ?? t`a browser at ${visitor.ip}`,
    });
  }

  const why = escapeControlChars(typed.trim());
  if (by === undefined) throw new Error(t`Give your name.`);
  if (why === "") throw new Error(t`Give a reason.`);
  if (hideSecrets(typed) !== typed)
    throw new Error(t`Reword the reason, because the hidden part looks like a secret: ${hideSecrets(why)}`);
  if (forMs <= 0 || forMs > ACCEPTED_MS_MAX) throw new Error(t`A browser accepts for at most seven days.`);

  const offered = [...report.problems, ...report.notes, ...report.explained].flatMap(
    ({ toAccept = [] }) => toAccept,
  );
  const chosen = conditions.flatMap((text) => offered.find((each) => conditionText(each) === text) ?? []);
  if (chosen.length === 0 || chosen.length < conditions.length)
    throw new Error(t`Nothing was accepted, because this problem has changed or is over.`);

  const atMs = Date.now();
  const untilMs = atMs + forMs;
  const clusterId = cluster.monitor.memory.clusters.knownAt([
    main.pool.id,
    ...(cluster.state?.aliasesOf(main.pool.id) ?? []),
  ])?.id;
  const about = {
    kind: "condition",
    by,
    why,
    atMs,
    untilMs,
    ...(clusterId && { clusterId }),
  } as const;
  await changeDecisions(cluster, (decisions, isStored) => {
    for (const condition of chosen) decisions.add({ ...about, condition }, isStored);
  });
  alerts.announce(judged, { conditions, by, why, untilMs });
}

/** Writes as `lanekeeper accept` does. Where nothing can be stored, the change lasts for this run. */
async function changeDecisions(
  { state, monitor }: WatchedCluster,
  change: (decisions: Decisions, isStored: boolean) => void,
): Promise<void> {
  if (state?.acceptCommand) {
    const store = new FolderStore<StoredParts>(state.store.folder, { mayWrite: () => true, warn });
    if ((await whileLocked(store, () => change(new Decisions(store), true))).ok) return;
  }
  change(monitor.memory.decisions, false);
}
