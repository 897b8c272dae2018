<script lang="ts">
  /** The past as a picture: a band for each datacenter, a test cluster's faults, and the members' lanes. */
  import type { TimeWindow } from "../../engine/incidents/past/journalLog.ts";
  import { bandOf, type ClusterPast } from "../../engine/incidents/past/readJournal.ts";
  import { withUnwatched, type Swimlane } from "../../engine/incidents/past/swimlanes.ts";
  import { wholeText } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import HowToRead from "../controls/HowToRead.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { IS_BROWSER } from "../vscodeApi.ts";
  import Swimlanes from "./Swimlanes.svelte";
  import { marksOf, swimlanesWithin } from "./swimlanes.ts";

  interface Props {
    past: ClusterPast;
    window: TimeWindow;
    datacenters: readonly string[];
    lanes: readonly Swimlane[];
    onmember: (lane: Swimlane) => void;
    onzoom?: (factor: number, atMs: number) => void;
    onmove?: (byPart: number) => void;
  }
  let { past, window: shown, datacenters, lanes, ...handlers }: Props = $props();

  const KEY = [
    ["alive", "━", t`healthy, alive`],
    ["suspect", "▨", t`warning, suspect`],
    ["critical", "■", t`critical`],
    ["merge", "■", t`merged`],
    ["failed", "■", t`outage, failed`],
    ["left", "▭", t`accepted, left`],
    ["unknown", "┄", t`can't tell, not watched`],
    ["plain", "▾", t`refuted`],
  ] as const;
  /** The most lanes and faults at first, so that the incidents are on the screen too. */
  const LANES_MAX = 10;
  const MARKS_MAX = 8;

  let lanesMax = $state(LANES_MAX);
  const { moment } = dashboard;
  const bands = $derived(
    datacenters.length === 0
      ? [{ title: t`Cluster`, spans: bandOf(past) }]
      : datacenters.map((title) => ({ title, spans: bandOf(past, title) })),
  );
  const within = $derived(swimlanesWithin(lanes, shown, lanesMax));
  const marks = $derived(
    marksOf(past.events)
      .filter((mark) => mark.fromMs <= shown.toMs && (mark.toMs ?? past.toMs) >= shown.fromMs)
      .slice(-MARKS_MAX),
  );
</script>

<section class="card" aria-label={t`Members over time`}>
  <Swimlanes
    {bands}
    lanes={within.shown.map((lane) => withUnwatched(lane, past.unwatched))}
    {marks}
    window={shown}
    nowMs={past.toMs}
    atMs={moment.atMs}
    onmoment={(atMs) => (atMs === undefined ? moment.goLive() : moment.moveTo(atMs))}
    {...handlers}
  />
  {#if within.left > 0}
    <Button
      label={t`${wholeText(within.left)} more ${within.left}{member|members} had events`}
      look="link"
      onclick={() => (lanesMax += 5 * LANES_MAX)}
    />
  {/if}
  <p class="quiet key">
    {#each KEY as [state, shape, word] (word)}
      <span class="state-{state}"><span class="shape">{shape}</span> {word}</span>
    {/each}
  </p>
  <HowToRead>
    {t`A wide band is a datacenter, and a line is a member whose state changed. If many lines change at once, look for one
    cause, such as a deployment at that time. A member that is suspected and refutes again and again is slow, not gone.`}
    {#if !IS_BROWSER}
      {t`Click, or press Left or Right, to see all pages as they were at that moment.`}
    {/if}
  </HowToRead>
</section>
