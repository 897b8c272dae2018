<script lang="ts">
  /** A browser's first page, made to be read across a room: a card for each cluster, the worst first, and their incidents. */
  import { tick } from "svelte";
  import { escapeControlChars } from "../../engine/view/text/formatting.ts";
  import { linkedCluster } from "../browser/links.ts";
  import Offline from "../browser/Offline.svelte";
  import ServiceTroubles from "../browser/ServiceTroubles.svelte";
  import type { ShownRow } from "../feeds/shownRow.ts";
  import { byState } from "../feeds/states.ts";
  import { actionForKey } from "../frame/shortcuts.ts";
  import { t } from "../l10n.ts";
  import { service } from "../state/service.svelte.ts";
  import { keepState, keptState } from "../vscodeApi.ts";
  import Card from "./Card.svelte";
  import Earlier from "./Earlier.svelte";
  import { STATE_LOOKS } from "./looks.ts";
  import RecentIncidents from "./RecentIncidents.svelte";
  import StateSign from "./StateSign.svelte";
  import TabLook from "./TabLook.svelte";
  import { headingParts, wallTitle } from "./texts.ts";
  import WallHead from "./WallHead.svelte";

  /** How many cards are in a row of a wide screen, by the number of clusters. More clusters are a list. */
  const COLUMNS = [1, 1, 2, 2, 2, 3, 3, 4, 4, 3, 4, 4, 4];

  let filter = $state(keptState().filter ?? "");
  const { rows, isOffline, nowMs, heardAtMs } = $derived(service);
  const columns = $derived(COLUMNS[rows.length]);
  const isDense = $derived(columns === undefined);
  const parts = $derived(
    isOffline ? [{ state: "unknown", text: STATE_LOOKS.unknown.word } as const] : headingParts(rows),
  );
  const words = $derived(isDense ? filter.toLowerCase().split(/\s+/) : []);
  const shown = $derived(
    rows
      .filter(({ name, state, headline, card }) => {
        const all = `${name} ${card?.product ?? ""} ${STATE_LOOKS[state].word} ${headline}`.toLowerCase();
        return words.every((word) => all.includes(word));
      })
      .sort((a, b) => byState(a, b) || Number(hasNotes(b)) - Number(hasNotes(a))),
  );
  const gone = linkedCluster();
  let field = $state<HTMLInputElement>();

  // An element loses the focus when it is moved to its new rank.
  $effect.pre(() => {
    const focused = rows.length > 0 ? document.activeElement : undefined;
    void tick().then(() => {
      if (focused instanceof HTMLAnchorElement && document.activeElement === document.body)
        focused.focus({ preventScroll: true });
    });
  });

  function hasNotes({ card }: ShownRow): boolean {
    return card !== undefined && card.notes.length > 0;
  }

  function onkeydown(event: KeyboardEvent): void {
    if (field === undefined || actionForKey(event, true) !== "filter") return;
    event.preventDefault();
    field.focus();
  }
</script>

<svelte:window {onkeydown} />

{#if heardAtMs > 0 || isOffline}
  <TabLook state={parts[0]?.state ?? "unknown"} title={`${wallTitle(isOffline ? [] : rows)} — Lanekeeper`} />
  <div class={["wall", { "is-stale": isOffline }]}>
    <WallHead />
    <main>
      <div class="wall-summary">
        <h1>
          {#each parts as { state, text } (state)}
            <span class="is-{state}"><StateSign {state} />{text}</span>
          {:else}
            {t`No cluster is watched`}
          {/each}
        </h1>
        <Earlier {rows} {nowMs} />
        {#if isDense}
          <input
            type="search"
            aria-label={t`Filter clusters`}
            placeholder={t`Filter by name, product or state`}
            bind:this={field}
            bind:value={filter}
            oninput={({ currentTarget }) => keepState({ filter: currentTarget.value })}
          />
        {/if}
      </div>
      <Offline />
      <ServiceTroubles />
      {#if gone !== null && !rows.some(({ name }) => name === gone)}
        <p class="message" role="status">
          {t`No cluster here is named “${escapeControlChars(gone)}”. It may have been renamed or removed.`}
        </p>
      {/if}
      {#if shown.length < rows.length}
        <p role="status">{t`${shown.length} of ${rows.length} clusters match the filter.`}</p>
      {/if}
      <ol
        class={["clusters", isDense ? "is-dense" : ["is-cards", `columns-${columns}`]]}
        style:--first={columns && columns - ((rows.length - 1) % columns)}
        aria-label={t`Clusters`}
      >
        {#each shown as row (row.name)}<Card {row} {nowMs} {isOffline} {isDense} />{/each}
      </ol>
      <RecentIncidents rows={shown} {nowMs} {isOffline} />
    </main>
  </div>
{/if}
