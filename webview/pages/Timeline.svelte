<script lang="ts" module>
  /** It outlasts a visit to another tab. */
  let areEventsOpen = $state(false);
</script>

<script lang="ts">
  /** The Timeline page: what has happened, and what came first? It shows the journal, so it needs no member list. */
  import { onMount } from "svelte";
  import { isWithin, JOURNAL_MS } from "../../engine/incidents/past/journalLog.ts";
  import { pastSentence } from "../../engine/incidents/past/pastWords.ts";
  import { readJournal } from "../../engine/incidents/past/readJournal.ts";
  import { rowIn, type JournalEvent } from "../../engine/view/cluster/journalEvents.ts";
  import type { PoolView } from "../../engine/view/pool/poolView.ts";
  import { clockText, momentText, wholeText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import PictureSwitch from "../controls/PictureSwitch.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import FilterBox from "../frame/FilterBox.svelte";
  import { msg, t, textOf } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import Suspicions from "../suspicion/Suspicions.svelte";
  import EventTable from "../timeline/EventTable.svelte";
  import Incidents from "../timeline/Incidents.svelte";
  import IncidentView from "../timeline/IncidentView.svelte";
  import { linkedIncident } from "../timeline/linkedIncident.ts";
  import MostSuspected from "../timeline/MostSuspected.svelte";
  import Picture from "../timeline/Picture.svelte";
  import { LIVE, moved, RANGES, windowOf, zoomed, type Zoom } from "../timeline/picture.ts";
  import { eventsText } from "../timeline/swimlanes.ts";
  import Versions from "../timeline/Versions.svelte";
  import { IS_BROWSER } from "../vscodeApi.ts";

  let { view }: { view: PoolView | undefined } = $props();

  type Member = Pick<JournalEvent, "member" | "datacenter">;

  /** A watcher stores its last reading this often. */
  const WATCHER_MS = 15_000;

  let zoom = $state.raw<Zoom>(LIVE);
  const { filter, moment, pool } = dashboard;
  const { playback } = $derived(pool);
  const { lastMs } = $derived(dashboard);
  const { incident: incidentId } = $derived(dashboard.place);
  const range = $derived(
    RANGES.find(({ name }) => name === dashboard.place.range) ?? RANGES[IS_BROWSER ? 2 : 1],
  );
  const spanMs = $derived(incidentId === undefined ? range.spanMs : JOURNAL_MS);
  const past = $derived(
    readJournal(dashboard.log, { fromMs: playback?.fromMs ?? lastMs - spanMs, toMs: lastMs }),
  );
  const incident = $derived(incidentId === undefined ? undefined : linkedIncident(past, incidentId));
  /** A young journal fills the picture. */
  const all = $derived({ fromMs: Math.min(past.beginsAtMs ?? past.fromMs, lastMs), toMs: lastMs });
  const shown = $derived(windowOf(zoom, all));
  const events = $derived(past.events.filter((event) => isMatching(event) && isWithin(event.atMs, shown)));
  const { certificates } = $derived(dashboard.report.backgroundLines);

  onMount(() => {
    dashboard.askWatcher();
    const timer = setInterval(() => dashboard.askWatcher(), WATCHER_MS);
    return () => clearInterval(timer);
  });

  /** The filter selects members; events about the whole pool are always shown. */
  function isMatching(event: JournalEvent): boolean {
    return event.member === "" || event.kind === "mixFound" || isShown(event);
  }

  function isShown(member: Member): boolean {
    if (filter.text === "" || view === undefined) return true;
    const row = rowIn(view, member);
    return row !== undefined && filter.filter.matches(view, row);
  }

  function openMember(member: Member): void {
    const row = view && rowIn(view, member);
    if (row !== undefined) dashboard.openMember(row);
  }

  function choose(name: string): void {
    dashboard.goTo("timeline", { range: name });
    zoom = LIVE;
    if (moment.atMs !== undefined) moment.goLive();
  }
</script>

<div class="timeline-page">
  {#if incidentId !== undefined}
    <p><Button label={t`‹ All Incidents`} look="link" onclick={() => dashboard.goTo("timeline")} /></p>
    {#if incident === undefined}
      <p>{t`The journal doesn't have this incident. It keeps seven days.`}</p>
    {:else}
      <IncidentView {incident} {past} onmember={openMember} />
    {/if}
  {:else}
    <div class="verdict">
      <h2 class="past-sentence">{textOf(pastSentence(past, playback && msg`this recording`))}</h2>
      <div class="tools">
        {#if playback === undefined}
          <div class="ranges" role="group" aria-label={t`Time range`}>
            {#each RANGES as { name, spanMs: ms } (name)}
              <Button
                label={name.replace(/\d+/, "$& ")}
                look="tool"
                aria-pressed={ms === spanMs && zoom === LIVE}
                onclick={() => choose(name)}
              />
            {/each}
          </div>
        {/if}
        {#if view !== undefined}<FilterBox {view} />{/if}
        <PictureSwitch />
      </div>
    </div>
    {#if !dashboard.picture.isTable}
      <Picture
        {past}
        window={shown}
        datacenters={past.datacenters}
        lanes={past.lanes.filter(isShown)}
        onmember={openMember}
        onzoom={(factor, aroundMs) => (zoom = zoomed(zoom, all, aroundMs, factor))}
        onmove={(byPart) => (zoom = moved(zoom, all, byPart))}
      />
    {/if}
    <div class="past-columns">
      <Incidents {past} />
      <div>
        <MostSuspected suspected={past.suspected.filter(isShown)} onmember={openMember} />
        {#if textOf(certificates) !== ""}
          <section class="card" aria-label={t`Certificates`}>
            <h2>{t`Certificates`}</h2>
            <p><Sentence text={certificates} /></p>
          </section>
        {/if}
        {#if view !== undefined}<Versions {view} />{/if}
      </div>
    </div>
    {#if view !== undefined}<Suspicions {view} />{/if}
    <details class="card events" bind:open={areEventsOpen}>
      <summary>
        {zoom.spanMs === undefined
          ? t`Events`
          : t`Events from ${clockText(shown.fromMs)} to ${clockText(shown.toMs)}`}
        <span class="quiet">{wholeText(events.length)}</span>
      </summary>
      {#if events.length > 0}
        <Button label={t`Copy Events`} onclick={() => dashboard.copy(eventsText(events))} />
        <EventTable
          {events}
          atMs={moment.atMs}
          onmember={openMember}
          {...!IS_BROWSER && { onmoment: (atMs: number) => moment.moveTo(atMs) }}
        />
      {:else if filter.text === ""}
        <p class="quiet">{t`No events since ${momentText(shown.fromMs, lastMs)}.`}</p>
      {:else}
        <p class="quiet">{t`No events match the filter in this time range.`}</p>
      {/if}
      {#if past.eventsFromMs !== undefined}
        <p class="quiet">{t`Events before ${momentText(past.eventsFromMs, lastMs)} aren't shown.`}</p>
      {/if}
      {#if view?.info.attach === "api"}
        <p class="quiet">
          {t`An agent's API doesn't report suspicions, and states are read only every few seconds. Short changes in between aren't visible.`}
        </p>
      {/if}
    </details>
  {/if}
</div>
