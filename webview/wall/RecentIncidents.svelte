<script lang="ts">
  /** The incidents of all clusters in the last 24 hours: those that are open, and then the latest. */
  import { escapeControlChars } from "../../engine/view/text/formatting.ts";
  import { clusterLink } from "../browser/links.ts";
  import { incidentsIn, type ShownRow } from "../feeds/shownRow.ts";
  import { byUrgency, DAY_MS, dayStart, isOpenIncident, mostUrgent } from "../feeds/day.ts";
  import { t } from "../l10n.ts";
  import Hours from "./Hours.svelte";
  import { STATE_LOOKS } from "./looks.ts";
  import StateSign from "./StateSign.svelte";
  import { outcomeText, shortTime } from "./texts.ts";

  let { rows, nowMs, isOffline }: { rows: readonly ShownRow[]; nowMs: number; isOffline: boolean } = $props();

  const SHOWN_MAX = 6;
  let areAllShown = $state(false);
  const incidents = $derived(incidentsIn(rows).sort(byUrgency));
  const count = $derived(rows.reduce((sum, { card }) => sum + (card?.day.incidentCount ?? 0), 0));
  const heading = $derived.by(() => {
    if (count === 0) return t`No incident seen in the last 24 hours`;
    const all = t`${count}{1 incident|# incidents} in the last 24 hours`;
    const outages = incidents.filter(({ state }) => state === "outage").length;
    // Of a cluster with very many, the card has only some.
    return outages === 0 || incidents.length < count ? all : t`${all}, with ${outages}{1 outage|# outages}`;
  });
  const shown = $derived(areAllShown ? incidents : mostUrgent(incidents, SHOWN_MAX));
  const startMs = $derived(dayStart(nowMs));
  const percentOf = (ms: number): number => Math.max(0, Math.round((1_000 * (ms - startMs)) / DAY_MS) / 10);
</script>

<section class="wall-incidents" aria-labelledby="incidents">
  <header>
    <h2 id="incidents">
      {heading}
    </h2>
    {#if incidents.length > SHOWN_MAX}
      <button type="button" class="link" onclick={() => (areAllShown = !areAllShown)}>
        {areAllShown ? t`Show Fewer` : t`Show ${incidents.length - SHOWN_MAX} More`}
      </button>
    {/if}
  </header>
  {#if count > 0}<Hours fromMs={startMs} />{/if}
  <ol>
    {#each shown as incident (`${incident.name} ${incident.id}`)}
      {const { id, name, state, label, fromMs, toMs = nowMs } = $derived(incident)}
      {const isOpen = $derived(isOpenIncident(incident))}
      <li class={[`is-${state}`, { "is-open": isOpen }]}>
        <span class="incident-state"><StateSign {state} />{STATE_LOOKS[state].word}</span>
        <span class="incident-time">{shortTime(fromMs, nowMs)}</span>
        <strong class="incident-cluster">{name}</strong>
        <a href={clusterLink(name, { incident: id })}>{escapeControlChars(label)}</a>
        <span class="incident-outcome">
          {outcomeText(isOffline && isOpen ? { ...incident, outcome: "unread" } : incident, nowMs)}
        </span>
        <span class="incident-track">
          <span
            style:right="{100 - percentOf(toMs)}%"
            style:width="{percentOf(toMs) - percentOf(fromMs)}%"
          ></span>
        </span>
      </li>
    {/each}
  </ol>
</section>
