<script lang="ts">
  /** The last incidents, and the last minutes of the members that changed, as on the Timeline. */
  import { clockText } from "../../engine/view/formatting.ts";
  import { findMember, type PoolView } from "../../engine/view/view.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import EventTable from "../timeline/EventTable.svelte";
  import Incidents from "../timeline/Incidents.svelte";
  import Swimlanes from "../timeline/Swimlanes.svelte";
  import { isWithin, swimlanesOf, swimlanesWithin } from "../timeline/swimlanes.ts";

  let { view, nowMs }: { view: PoolView; nowMs: number } = $props();

  const SPAN_MS = 600_000;
  const LANES_MAX = 8;
  const { log, moment } = $derived(dashboard);
  const window = $derived({ fromMs: Math.max(log.fromMs || nowMs, nowMs - SPAN_MS), toMs: nowMs });
  const { shown, left } = $derived(swimlanesWithin(swimlanesOf(log, nowMs), window, LANES_MAX));
  const since = $derived(clockText(window.fromMs));

  const onmember = (name: string): void => dashboard.openMember(findMember(view, name));
  const onmoment = (atMs: number | undefined): void =>
    atMs === undefined ? moment.goLive() : moment.moveTo(atMs);
</script>

<Incidents most={3} />
<section aria-label={t`Recent changes`}>
  {#if shown.length === 0}
    <p class="quiet">{t`No change of a member seen since ${since}.`}</p>
  {:else}
    <h2>{t`Changes since ${since}`}</h2>
    {#if dashboard.picture.isTable}
      {@const events = shown.flatMap((lane) => lane.events.filter(({ atMs }) => isWithin(atMs, window)))}
      <EventTable events={events.sort((a, b) => a.atMs - b.atMs)} atMs={moment.atMs} {onmember} {onmoment} />
    {:else}
      <Swimlanes lanes={shown} marks={[]} {window} {nowMs} atMs={moment.atMs} {onmember} {onmoment} />
    {/if}
    <Button
      label={left === 0 ? t`Show Timeline` : t`Show Timeline with ${left} More`}
      look="link"
      onclick={() => dashboard.goTo("timeline")}
    />
  {/if}
</section>
