<script lang="ts">
  /** Above a cluster's pages in a browser: whether the process is gone, the alarm's incident, and worse news elsewhere. */
  import type { PoolStatus } from "../../engine/incidents/poolStatus.ts";
  import { entryText } from "../../engine/incidents/journal.ts";
  import { escapeControlChars, momentText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import { listed, t, textOf } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { SHOWN_CLUSTER } from "../vscodeApi.ts";
  import { STATE_LOOKS } from "../wall/looks.ts";
  import TabLook from "../wall/TabLook.svelte";
  import { clusterLink } from "./links.ts";
  import Offline from "./Offline.svelte";
  import ServiceTroubles from "./ServiceTroubles.svelte";

  let { status }: { status: PoolStatus | undefined } = $props();

  const { incident } = $derived(dashboard.place);
  const { rows, isOffline, heardAtMs } = $derived(dashboard.service);
  const state = $derived((!isOffline && rows.find(({ name }) => name === SHOWN_CLUSTER)?.state) || "unknown");
  const entries = $derived(
    dashboard.story.filter((each) => each.kind === "incident" && each.incident === incident),
  );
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
{#if incident !== undefined && status !== undefined && !isOffline}
  <p class="message linked-incident">
    {#each entries as entry, at (at)}
      {t`The alarm's incident, from ${momentText(entry.fromMs, dashboard.nowMs)}:`}
      <strong>{escapeControlChars(textOf(entryText(entry)))}</strong>.
    {:else}
      {t`This page shows the present. The Timeline has the last seven days.`}
    {/each}
    {#if dashboard.page !== "timeline"}
      <Button label={t`Show Timeline`} look="link" onclick={() => dashboard.goTo("timeline")} />
    {/if}
    <Button
      label={t`Dismiss`}
      look="link"
      onclick={() => dashboard.goTo(dashboard.page ?? "overview", { incident: undefined })}
    />
  </p>
{/if}
{#if troubled[0] !== undefined && !isOffline}
  {const { name, headline } = $derived(troubled[0])}
  {const others = $derived(troubled.slice(1))}
  <p class="message other-cluster">
    ⚠ <a href={clusterLink(name)}>{name}</a>
    <span>{escapeControlChars(headline)}</span>
    {#if others.length > 0}<a href="./">{t`Also ${listed(others.map((each) => each.name))}`}</a>{/if}
  </p>
{/if}
