<script lang="ts">
  /**
   * The buttons for one finding: a conclusion of the diagnosis, such as that two pools have merged by mistake.
   * `findingActions.ts` chooses the actions and their order; this file gives each its label and its handler.
   *
   * The first action is the main button, and the others go into a menu. For a merge, the main button is usually "Start
   * Runbook…", the guided procedure that separates the pools. "Block Traffic…" gets a second button if firewall rules
   * are the safe next step.
   */
  import { isIsolationNext } from "../../../engine/view/separation/safeRemedies.ts";
  import { edgeOfFinding } from "../../../engine/view/separation/mergeSides.ts";
  import { countAlive, firstContact, incidentSummary } from "../../../engine/view/separation/mergeSummary.ts";
  import { isOver } from "../../../engine/view/members/poolFacts.ts";
  import type { FindingRow } from "../../../engine/view/pool/poolView.ts";
  import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
  import Button from "../../controls/Button.svelte";
  import MoreMenu from "../../controls/MoreMenu.svelte";
  import { t } from "../../l10n.ts";
  import type { PoolCommand } from "../../protocol.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { IS_BROWSER } from "../../vscodeApi.ts";
  import { actionsOf, type FindingAction } from "./findingActions.ts";

  let { whole, finding }: { whole: WholeCluster; finding: FindingRow } = $props();
  // `view` is the combined member list of all the cluster's pools, and `own` is the pool that the dashboard was opened
  // for.
  const { view, own } = $derived(whole);

  // `remedy` is the state of separating merged pools: the runbook, and the config lines that were found.
  const { pool, remedy, selection } = dashboard;
  const situation = $derived({
    isObserved: pool.playback === undefined && pool.lack?.kind !== "detached",
    hasRunbook: remedy.runbook?.now !== undefined,
  });

  /**
   * The pool in which the finding was made, and the finding with that pool's member ids. `finding` itself has the ids
   * of the cluster's combined member list.
   */
  const source = $derived(whole.sourceOf(finding));
  const command = (name: PoolCommand) => () =>
    dashboard.send("poolCommand", { command: name, pool: source.view.info.id });
  const ACTIONS: Readonly<Record<FindingAction, readonly [label: string, () => void]>> = {
    startRunbook: [t`Start Runbook…`, () => dashboard.send("startRunbook", {})],
    openRunbook: [t`Open Runbook`, () => dashboard.goTo("separate")],
    otherPool: [
      t`How to Separate`,
      () => dashboard.send("openPool", { pool: source.view.info.id, page: "separate" }),
    ],
    rules: [t`Block Traffic…`, () => dashboard.showRules({ edge: edgeOfFinding(view, finding)?.id ?? "" })],
    includeMembers: [t`Include These Members…`, command("includeMembers")],
    onePool: [
      t`They Are Meant to Be One Pool`,
      () =>
        dashboard.send("sayOnePool", {
          pool: source.view.info.id,
          finding: source.finding.id,
          isMeant: true,
        }),
    ],
    acceptId: [t`Accept the New ID`, acceptChange],
    acceptMembers: [t`They Belong Here`, acceptChange],
    copySummary: [t`Copy Incident Summary`, copySummary],
    saveReport: [t`Save Incident Report…`, command("saveReport")],
    checkHealth: [t`Check Pool Health…`, command("checkHealth")],
    members: [t`Show Members`, showMembers],
    timeline: [t`Show Timeline`, () => dashboard.goTo("timeline")],
  };

  const IN_BROWSER: readonly FindingAction[] = ["copySummary", "checkHealth", "members", "timeline"];

  const actions = $derived(
    actionsOf(source.view, source.finding, { ...situation, isOwn: source.view === own })
      .filter(isPossible)
      .map((id) => {
        const [label, run] = ACTIONS[id];
        return { id, label, run };
      }),
  );
  /** A merge that is in doubt is a question, whose other answer must be as near as the first. */
  const isInDoubt = $derived(finding.certainty === "possible");
  const isRulesNext = $derived(!situation.hasRunbook && isIsolationNext(own, finding));
  const buttons = $derived(
    actions
      .filter(({ id }, at) => at === 0 || (id === "onePool" && isInDoubt) || (id === "rules" && isRulesNext))
      .slice(0, 2),
  );

  /** Without the runbook's button before it, blocking would look like the first step. */
  function isPossible(action: FindingAction): boolean {
    if (!IS_BROWSER) return true;
    return action === "rules" ? isIsolationNext(own, finding) : IN_BROWSER.includes(action);
  }

  function acceptChange(): void {
    dashboard.send("acceptChange", { pool: source.view.info.id, change: source.finding.change ?? "" });
  }

  function showMembers(): void {
    dashboard.openMember(finding.members[0]);
    selection.add(finding.members);
  }

  function copySummary(): void {
    const { fromMs, events } = pool.log;
    const noticedMs = events.find((event) => event.finding === finding.id)?.atMs ?? finding.sinceMs;
    const last = {
      atMs: view.atMs,
      alive: countAlive(own, finding),
      merge: isOver(view, finding) ? undefined : finding,
    };
    const contact = firstContact(own, finding, fromMs);
    const lines = remedy.current.joinLines?.lines ?? [];
    const response = { runbook: remedy.runbook, lines, isRedacted: false };
    dashboard.copy(incidentSummary({ view: own, finding, fromMs, noticedMs, contact, last }, response));
  }
</script>

<div class="offers-row">
  {#each buttons as { id, label, run }, at (id)}
    <Button {label} look={at === 0 ? "primary" : "secondary"} onclick={run} />
  {/each}
  <MoreMenu label={t`More actions`} actions={actions.filter((action) => !buttons.includes(action))} />
</div>
