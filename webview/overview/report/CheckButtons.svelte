<script lang="ts">
  /** The buttons that check what wasn't checked, such as "Add Agent URL…", the most useful first. */
  import { RANGES_NAMED_MAX } from "../../../engine/incidents/poolStatus.ts";
  import type { Report } from "../../../engine/view/report/report.ts";
  import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
  import Button from "../../controls/Button.svelte";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { IS_BROWSER } from "../../vscodeApi.ts";
  import { checkMarks, type CheckAction } from "./checkMarks.ts";

  let { report, whole, max = Infinity }: { report: Report; whole: WholeCluster; max?: number } = $props();

  const LABELS = {
    connectVia: t`Connect Through SSH…`,
    setKey: t`Set Token…`,
    addApi: t`Add Agent URL…`,
    addGossip: t`Add Gossip Address…`,
    checkHealth: t`Check Pool Health…`,
  };

  /** The IP ranges in which members are listed, but which Lanekeeper doesn't contact until the user allows it. */
  const ranges = $derived(
    IS_BROWSER ? [] : (dashboard.statusOf(whole.own.info.id)?.leftOut?.slice(0, RANGES_NAMED_MAX) ?? []),
  );
  const commands = $derived(
    [
      ...(whole.own.problems.some(({ mayNeedVia }) => mayNeedVia) ? (["connectVia"] as const) : []),
      ...checkMarks(whole, report)
        .flatMap(({ action }) => action ?? [])
        .filter((action) => !isAddedAlready(action)),
    ].filter((command) => !IS_BROWSER || command === "checkHealth"),
  );

  /** Whether the user has just added an address or URL, whose first answer is still awaited. */
  function isAddedAlready(action: CheckAction): boolean {
    const isWayAwaited = report.problems.some(({ kind, check }) => kind === "awaited" && check !== "wan");
    return isWayAwaited && (action === "addApi" || action === "addGossip");
  }

  function run(command: keyof typeof LABELS): void {
    const pool = (dashboard.api ?? whole.own).info.id;
    dashboard.send("poolCommand", command === "setKey" ? { command, pool } : { command });
  }
</script>

{#if dashboard.pool.isLive}
  <div class="offers-row">
    {#if ranges.length > 0}
      <Button
        label={t`Contact Members in ${ranges.join(", ")}`}
        look="tool"
        needsPool
        title={t`Lets Lanekeeper ask the members there.`}
        onclick={() => dashboard.send("includeRanges", { ranges })}
      />
    {/if}
    {#each commands.slice(0, ranges.length > 0 ? max - 1 : max) as command (command)}
      <Button label={LABELS[command]} look="tool" needsPool onclick={() => run(command)} />
    {/each}
  </div>
{/if}
