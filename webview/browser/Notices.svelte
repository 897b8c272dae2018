<script lang="ts">
  /** Above a cluster's pages in a browser: whether the process is gone, and worse news elsewhere. */
  import { escapeControlChars } from "../../engine/view/text/formatting.ts";
  import { listed, t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { SHOWN_CLUSTER } from "../vscodeApi.ts";
  import { STATE_LOOKS } from "../wall/looks.ts";
  import StateSign from "../wall/StateSign.svelte";
  import TabLook from "../wall/TabLook.svelte";
  import { clusterLink } from "./links.ts";
  import Offline from "./Offline.svelte";
  import ServiceTroubles from "./ServiceTroubles.svelte";

  const { rows, isOffline, heardAtMs } = $derived(dashboard.service);
  const state = $derived((!isOffline && rows.find(({ name }) => name === SHOWN_CLUSTER)?.state) || "unknown");
  const troubled = $derived(
    rows.filter(({ name, tone }) => name !== SHOWN_CLUSTER && ["outage", "merge", "silent"].includes(tone)),
  );

  // The first page then says that the cluster is gone.
  $effect(() => {
    if (!isOffline && heardAtMs > 0 && !rows.some(({ name }) => name === SHOWN_CLUSTER)) location.reload();
  });
</script>

<TabLook {state} title={`${SHOWN_CLUSTER}: ${STATE_LOOKS[state].word} — Lanekeeper`} />
<Offline />
<ServiceTroubles />
{#if troubled[0] !== undefined && !isOffline}
  {const { name, headline, state: worst } = $derived(troubled[0])}
  {const others = $derived(troubled.slice(1))}
  <p class="message other-cluster">
    <StateSign state={worst} />
    <a href={clusterLink(name)}>{t`${STATE_LOOKS[worst].word}: ${name}`}</a>
    <span>{escapeControlChars(headline)}</span>
    {#if others.length > 0}<a href="./">{t`Also ${listed(others.map((each) => each.name))}`}</a>{/if}
  </p>
{/if}
