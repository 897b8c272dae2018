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
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import SheetBody from "./SheetBody.svelte";

  let { path, onclose }: { path: ClosedPath | undefined; onclose: () => void } = $props();

  const SIGNS = { closed: "◌", recovering: "◌", unknown: "?", open: "✓" } as const;

  let format = $state<AllowFormat>();
  let isForAll = $state(false);
  /** No member can be asked to try TCP, so this machine's own connection is the only sign that it is open. */
  let admitsThisMachine = $derived(path?.traffic === "tcp");
  let sheet = $state.raw<PortsSheet>();
  let error = $state("");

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
  $effect(() => void load(request, isForbidden));

  async function load(asked: typeof request, wasForbidden: boolean): Promise<void> {
    const reply = await dashboard.ask("allowRules", asked).catch((cause: unknown) => cause as Error);
    if (asked !== request || wasForbidden !== isForbidden) return;
    sheet = reply instanceof Error ? undefined : reply;
    error = reply instanceof Error ? reply.message : "";
  }
</script>

<Dialog
  title={sheet !== undefined && hasRules && request.only ? sheet.summary : t`Open ports`}
  isWide
  {onclose}
>
  {#if error !== ""}<p class="outage" role="alert">{error}</p>{/if}
  {#if sheet !== undefined && !hasRules}
    <p><Sentence text={sheet.summary} /></p>
  {:else if sheet !== undefined}
    {#if mark !== undefined}
      <p class="path-mark is-{mark.state}" role="status">{SIGNS[mark.state]} {mark.text}</p>
    {/if}
    <div class="sheet-choices">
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
    </div>
    {#if !request.only}<p><Sentence text={sheet.summary} /></p>{/if}
    <SheetBody {sheet} />
  {/if}
</Dialog>
