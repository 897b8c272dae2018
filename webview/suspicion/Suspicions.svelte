<script lang="ts">
  /** Who suspects whom at this moment, and where the asked members disagree. Shows nothing while there is neither. */
  import { durationText } from "../../engine/view/text/formatting.ts";
  import { timingsOf } from "../../engine/view/members/timings.ts";
  import type { PoolView } from "../../engine/view/pool/poolView.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import Disputes from "./Disputes.svelte";
  import { accusedRows, readings } from "./suspicions.ts";
  import SuspicionTable from "./SuspicionTable.svelte";

  let { view }: { view: PoolView } = $props();

  const { filter } = $derived(dashboard.filter);
  const rows = $derived(accusedRows(view).filter(({ accused }) => filter.matches(view, accused)));
  const { shortest, longest } = $derived(timingsOf(view.info, view.count).suspicionMs);
</script>

{#if rows.length > 0}
  <section class="card" aria-label={t`Suspected members`}>
    <h2>{t`Suspected members`}</h2>
    {#each readings(view) as sentence (sentence)}<p>{sentence}</p>{/each}
    <SuspicionTable {view} {rows} />
    <p class="quiet">
      {t`Unless it refutes, a member fails after ${durationText(shortest)} if enough others suspect it too, and otherwise after up to ${durationText(longest)}. These are memberlist's defaults.`}
    </p>
  </section>
{/if}
<Disputes {view} />
