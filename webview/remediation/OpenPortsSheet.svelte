<script lang="ts">
  /** The rules that open one path, and whether they have worked. Those for the whole cluster are one click further. */
  import { untrack } from "svelte";
  import { HERE, type ClosedPath } from "../../engine/view/kinds/closedPath.ts";
  import {
    ALLOW_FORMATS,
    type AllowFormat,
    type PortsSheet,
  } from "../../engine/view/separation/commandSheet.ts";
  import { whileClosed } from "../../engine/view/report/pathAnswers.ts";
  import { pathMark } from "../../engine/view/report/pathMark.ts";
  import { forbidsOpening } from "../../engine/view/report/report.ts";
  import Button from "../controls/Button.svelte";
  import Dialog from "../controls/Dialog.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { LatestReply } from "./latestReply.svelte.ts";
  import Sheet from "./Sheet.svelte";

  let { path, onclose }: { path: ClosedPath | undefined; onclose: () => void } = $props();

  let format = $state<AllowFormat>();
  let isForAll = $state(false);
  /** No member can be asked to try TCP, so this machine's own connection is the only sign that it is open. */
  let admitsThisMachine = $derived(path?.traffic === "tcp");
  const reply = new LatestReply<PortsSheet>();
  const sheet = $derived(reply.value);

  const { whole, report, remedy } = $derived(dashboard);
  const hasCluster = $derived(whole !== undefined);
  /** Taken once, when the sheet opens. */
  const before = $derived(path && hasCluster ? untrack(() => whole && whileClosed(path, whole)) : undefined);
  const mark = $derived(path && whole && before && pathMark(path, whole, report, before));
  const hasRules = $derived(sheet !== undefined && sheet.groups.length > 0);

  /** A merge or a separation takes the rules back. Other changes don't renew them, since the undo must fit what was applied. */
  const isForbidden = $derived(forbidsOpening(report) !== undefined || remedy.current.isSeparating === true);
  const request = $derived({
    members: [...(path && isForAll ? [...path.at, ...path.to] : []), ...(admitsThisMachine ? [HERE] : [])],
    ...(path && !isForAll && { only: path }),
    ...(format && { format }),
  });
  reply.follow(
    () => dashboard.ask("allowRules", request),
    () => isForbidden,
  );
</script>

<Dialog
  title={sheet !== undefined && hasRules && request.only ? sheet.summary : t`Open ports`}
  isWide
  {onclose}
>
  {#if reply.error !== ""}<p class="outage" role="alert">{reply.error}</p>{/if}
  {#if sheet !== undefined && !hasRules}
    <Sheet {sheet} />
  {:else if sheet !== undefined}
    <Sheet sheet={request.only ? { ...sheet, summary: "" } : sheet} {mark}>
      {#snippet choices()}
        <label>
          {t`Firewall`}
          <select bind:value={() => format ?? sheet?.format, (chosen) => (format = chosen)}>
            {#each ALLOW_FORMATS as each (each)}<option>{each}</option>{/each}
          </select>
        </label>
        {#if sheet.ownAddress && !request.only?.to.includes(HERE)}
          <label>
            <input type="checkbox" bind:checked={admitsThisMachine} />
            {t`Admit this machine too (${sheet.ownAddress})`}
          </label>
        {/if}
        {#if path !== undefined}
          <Button
            label={isForAll ? t`Rules for This Problem Only` : t`Rules for the Whole Cluster`}
            look="link"
            onclick={() => (isForAll = !isForAll)}
          />
        {/if}
      {/snippet}
    </Sheet>
  {/if}
</Dialog>
