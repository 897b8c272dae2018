<script lang="ts">
  /** The Timeline page: what happened first, and who suspects whom? */
  import { onMount } from "svelte";
  import type { ClusterHistory } from "../../engine/incidents/history.ts";
  import type { PoolEvent } from "../../engine/view/pool/event.ts";
  import { idsByName, shownName, type PoolView } from "../../engine/view/pool/poolView.ts";
  import { clockText, wholeText } from "../../engine/view/text/formatting.ts";
  import { withJournal } from "../../engine/incidents/journal.ts";
  import Button from "../controls/Button.svelte";
  import HowToRead from "../controls/HowToRead.svelte";
  import PictureSwitch from "../controls/PictureSwitch.svelte";
  import FilterBox from "../frame/FilterBox.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import Suspicions from "../suspicion/Suspicions.svelte";
  import EarlierEvents from "../timeline/EarlierEvents.svelte";
  import EventTable from "../timeline/EventTable.svelte";
  import Incidents from "../timeline/Incidents.svelte";
  import Swimlanes from "../timeline/Swimlanes.svelte";
  import {
    eventsText,
    hasKnownState,
    isWithin,
    marksOf,
    marksWithJournal,
    swimlanesOf,
    swimlanesWithin,
    withUnwatched,
  } from "../timeline/swimlanes.ts";
  import { LIVE, moved, windowOf, zoomed, type Zoom } from "../timeline/picture.ts";
  import { countText } from "../words.ts";
  import { IS_BROWSER } from "../vscodeApi.ts";

  let { view }: { view: PoolView } = $props();

  const KEY = [
    ["alive", "━", t`alive`],
    ["suspect", "▨", t`suspect`],
    ["failed", "■", t`failed`],
    ["left", "▭", t`leaving, left`],
    ["unknown", "┄", t`unknown`],
    ["plain", "░", t`not watched`],
    ["plain", "▾", t`refuted`],
    ["plain", "⚑", t`fault`],
  ] as const;
  /** The most swimlanes and marks at once, so that they fit on a screen. */
  const LANES_MAX = 40;
  const MARKS_MAX = 8;

  const isTable = $derived(dashboard.picture.isTable);
  let zoom = $state.raw<Zoom>(LIVE);
  let lanesMax = $state(LANES_MAX);
  let history = $state.raw<ClusterHistory | null>(null);
  const { filter, moment, pool } = dashboard;
  /** The moment at which all pages stand still; undefined while they are live. */
  const atMs = $derived(moment.atMs);
  const story = $derived(dashboard.story.filter(({ fromMs }) => fromMs >= dashboard.log.fromMs));
  const log = $derived({ ...dashboard.log, events: withJournal(dashboard.log.events, story) });
  const all = $derived({ fromMs: log.fromMs, toMs: Math.max(pool.lastMs, log.events.at(-1)?.atMs ?? 0) });
  const shown = $derived(windowOf(zoom, all));
  const ids = $derived(idsByName(view));
  const events = $derived(log.events.filter((event) => isMatching(event) && isWithin(event.atMs, shown)));
  const lanes = $derived(
    swimlanesOf(log, all.toMs, titleOf)
      .filter((lane) => hasKnownState(lane) && isShown(lane.member))
      .map((lane) => (pool.playback === undefined ? withUnwatched(lane, dashboard.story) : lane)),
  );
  const earlier = $derived(
    (history?.events ?? []).filter((event) => event.atMs <= log.fromMs && isMatching(event)),
  );
  const within = $derived(swimlanesWithin(lanes, shown, lanesMax));
  const marks = $derived(
    (pool.playback === undefined
      ? marksWithJournal(dashboard.log.events, dashboard.story)
      : marksOf(log.events)
    )
      .filter((mark) => mark.fromMs <= shown.toMs && (mark.toMs ?? all.toMs) >= shown.fromMs)
      .slice(-MARKS_MAX),
  );

  const summary = $derived.by(() => {
    const count = countText(log.events.length, "event");
    const since = clockText(log.fromMs);
    const members = countText(lanes.length, "member");
    return filter.text === ""
      ? t`${count} since ${since}, of ${members}.`
      : t`${count} since ${since}, of ${members} that match the filter.`;
  });

  onMount(() => {
    dashboard.ask("history", {}).then((told) => (history = told), dashboard.showError);
  });

  /** The filter selects members; events about the whole pool are always shown. */
  function isMatching({ member, kind }: PoolEvent): boolean {
    return member === "" || kind === "mixFound" || isShown(member);
  }

  function isShown(member: string): boolean {
    const id = ids.get(member);
    return filter.text === "" || (id !== undefined && filter.filter.matches(view, id));
  }

  function titleOf(member: string): string {
    const id = ids.get(member);
    return id === undefined ? member : shownName(view, id);
  }

  function openMember(member: string): void {
    const id = ids.get(member);
    if (id !== undefined) dashboard.openMember(id);
  }

  /** Changes the moment on all pages; undefined goes back to live. */
  function showMoment(ms: number | undefined): void {
    if (ms === undefined) moment.goLive();
    else moment.moveTo(ms);
  }

  function zoomAround(factor: number, aroundMs: number): void {
    zoom = zoomed(zoom, all, aroundMs, factor);
  }
</script>

{#if log.events.length === 0}
  <div class="timeline-page"><Incidents {history} /><Suspicions {view} /></div>
  <div class="notice">
    <p>{t`No events since ${clockText(log.fromMs || view.atMs)}, when observing began.`}</p>
    <p class="quiet">
      {view.info.attach === "api"
        ? t`An agent's API doesn't report suspicions, and states are read only every few seconds. Short changes in between aren't visible.`
        : t`Members that join, are suspected, refute, fail, or leave appear here, and so do the faults of a test cluster.`}
    </p>
  </div>
  <div class="timeline-page"><EarlierEvents events={earlier} fromMs={history?.eventsFromMs} {titleOf} /></div>
{:else}
  <div class="timeline-page">
    <Incidents {history} />
    <div class="verdict">
      <p>
        {summary}
        {#if earlier.length > 0}
          <Button
            label={t`${wholeText(earlier.length)} earlier ${earlier.length}{event is|events are} listed below.`}
            look="link"
            onclick={() => document.getElementById("earlier-events")?.scrollIntoView()}
          />
        {/if}
        {#if log.dropped > 0}
          <span class="quiet">
            {log.dropped === 1
              ? t`The oldest event was removed to save memory.`
              : t`The oldest ${wholeText(log.dropped)} events were removed to save memory.`}
          </span>
        {/if}
        {#if view.info.attach === "api"}
          <span class="quiet">
            {t`An agent's API doesn't report suspicions.`}
          </span>
        {/if}
      </p>
      <div class="tools">
        <FilterBox {view} />
        {#if !isTable}
          <button
            type="button"
            class="tool"
            aria-label={t`Show less time`}
            title={t`Show less time (+)`}
            onclick={() => zoomAround(0.5, atMs ?? shown.toMs)}
          >
            +
          </button>
          <button
            type="button"
            class="tool"
            aria-label={t`Show more time`}
            title={t`Show more time (-)`}
            onclick={() => zoomAround(2, atMs ?? shown.toMs)}
          >
            −
          </button>
          <Button
            label={t`All, Live`}
            onclick={() => {
              zoom = LIVE;
              moment.goLive();
            }}
          />
        {/if}
        <PictureSwitch />
        <Button
          label={t`Copy Events`}
          onclick={() =>
            dashboard.copy(eventsText(events.map((event) => ({ ...event, member: titleOf(event.member) }))))
          }
        />
      </div>
    </div>
    {#if !isTable}
      <section class="card" aria-label={t`Members over time`}>
        <Swimlanes
          lanes={within.shown}
          {marks}
          window={shown}
          nowMs={all.toMs}
          {atMs}
          onmoment={showMoment}
          onmember={openMember}
          onzoom={zoomAround}
          onmove={(byPart: number) => (zoom = moved(zoom, all, byPart))}
        />
        {#if within.left > 0}
          <p class="quiet">
            {within.left === 1
              ? t`1 member with fewer changes isn't shown.`
              : t`${wholeText(within.left)} members with fewer changes aren't shown.`}
            <Button label={t`Show more`} look="link" onclick={() => (lanesMax += 3 * LANES_MAX)} />
          </p>
        {/if}
        <p class="quiet key">
          {#each KEY as [state, shape, word] (word)}
            <span class="state-{state}"><span class="shape">{shape}</span> {word}</span>
          {/each}
        </p>
        <HowToRead>
          {t`Each row is a member whose state changed. If many rows change at once, look for one cause: the
          events above the rows, or a deployment at that time. A member that is suspected and refutes again
          and again is slow, not gone.`}
          {#if !IS_BROWSER}
            {t`Click, or press Left or Right, to see all pages as they were at that moment.`}
          {/if}
        </HowToRead>
      </section>
    {/if}
    <Suspicions {view} />
    <section class="card" aria-label={t`Events`}>
      <h2>
        {isTable || zoom.spanMs === undefined
          ? t`Events`
          : t`Events from ${clockText(shown.fromMs)} to ${clockText(shown.toMs)}`}
      </h2>
      {#if events.length === 0}
        <p class="quiet">
          {filter.text === ""
            ? t`No events in this time range.`
            : t`No events match the filter in this time range.`}
        </p>
      {:else}
        <EventTable
          {events}
          {atMs}
          {titleOf}
          onmember={openMember}
          {...!IS_BROWSER && { onmoment: showMoment }}
        />
      {/if}
    </section>
    <EarlierEvents events={earlier} fromMs={history?.eventsFromMs} {titleOf} />
  </div>
{/if}
