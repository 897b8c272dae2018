<script lang="ts">
  /** The first page: one row for each cluster, the worst first. Readable from afar. */
  import { rowFacts, rowsHeadline } from "../../engine/incidents/clusterRows.ts";
  import { escapeControlChars } from "../../engine/view/text/formatting.ts";
  import Sentence from "../controls/Sentence.svelte";
  import { t } from "../l10n.ts";
  import { KIND_SIGNS, TONE_KINDS } from "../overview/signs.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { clusterLink } from "./links.ts";
  import Offline from "./Offline.svelte";
  import ServiceTroubles from "./ServiceTroubles.svelte";

  const { rows, alerts, isOffline, aheadMs } = $derived(dashboard.service);
  const headline = $derived(isOffline ? t`Can't tell` : rowsHeadline(rows));

  dashboard.connect();
  $effect(() => {
    document.title = `${headline} — Lanekeeper`;
  });
</script>

<main class={["pools-page", { "is-offline": isOffline }]}>
  <header><h1>{headline}</h1></header>
  <Offline />
  <ServiceTroubles />
  <ol class="clusters">
    {#each rows as row (row.name)}
      {const kind = $derived(isOffline ? "question" : TONE_KINDS[row.tone])}
      {const text = $derived(escapeControlChars(row.headline))}
      <li>
        <a class="kind-{kind}" href={clusterLink(row.name)}>
          <span class="headline-sign" aria-hidden="true">{KIND_SIGNS[kind]}</span>
          <strong>{row.name}</strong>
          <span class="cluster-headline"><Sentence text={isOffline ? t`Last known: ${text}` : text} /></span>
          <span class="cluster-facts quiet">
            {#each rowFacts(row, dashboard.nowMs - aheadMs) as fact, at (at)}<span>{fact}</span>{/each}
          </span>
        </a>
      </li>
    {/each}
  </ol>
  <p class="quiet">{alerts.route}</p>
</main>
