<script lang="ts">
  /** A map of members: the shorter the round trip, the closer they are. Arrow keys read members, a click opens one. */
  import { memberRow, type MemberId, type PoolView } from "../../engine/view/view.ts";
  import { wholeText } from "../../engine/view/formatting.ts";
  import HowToRead from "../controls/HowToRead.svelte";
  import ReadableCanvas from "../controls/ReadableCanvas.svelte";
  import { t } from "../l10n.ts";
  import { gridBlocks } from "../overview/stateGrid.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { datacenterText, STATE_WORDS } from "../words.ts";
  import { dotAt, layoutMap, paintMap } from "./mapLayout.ts";
  import { roundTripMap, type RoundTripMap } from "./roundTripMap.ts";

  let { view }: { view: PoolView } = $props();

  let widthPx = $state(600);
  let focusIndex = $state<number | undefined>();
  let before: RoundTripMap | undefined;
  // Most deltas change only states. Then these two stay the same object, and the map is not computed again.
  const blocks = $derived(gridBlocks(view));
  const coordinates = $derived(view.coordinates);
  const map = $derived((before = roundTripMap(blocks, coordinates, before)));
  const layout = $derived(layoutMap(map, Math.max(200, widthPx)));
  const outside = $derived(layout.dots.filter(({ isOutside }) => isOutside).length);
  const kept = $derived(Math.round(100 * map.kept));
  const sentence = $derived.by(() => {
    const dot = focusIndex === undefined ? undefined : layout.dots[focusIndex];
    return dot === undefined ? "" : memberSentence(dot.id);
  });

  function memberSentence(id: MemberId): string {
    const { name, state, datacenter } = memberRow(view, id);
    const error = coordinates.get(id)?.error ?? 0;
    return t`${name}, ${STATE_WORDS[state]}, ${datacenterText(datacenter)}. Its round-trip times may be off by about ${Math.round(100 * error)} %`;
  }

  function onkeydown(event: KeyboardEvent): void {
    const last = layout.dots.length - 1;
    const at = focusIndex ?? -1;
    const moves: Readonly<Record<string, number | undefined>> = {
      ArrowRight: at + 1,
      ArrowLeft: at - 1,
      ArrowDown: layout.starts.find((start) => start > at),
      ArrowUp: layout.starts.filter((start) => start < at).at(-1),
      Home: 0,
      End: last,
    };
    const id = layout.dots[at]?.id;
    if (event.key in moves) focusIndex = Math.max(0, Math.min(last, moves[event.key] ?? at));
    else if (event.key === "Enter" && id !== undefined) dashboard.openMember(id);
    else return;
    event.preventDefault();
  }

  function onclick({ offsetX, offsetY }: MouseEvent): void {
    const id = layout.dots[dotAt(layout, offsetX, offsetY) ?? -1]?.id;
    if (id !== undefined) dashboard.openMember(id);
  }

  function onmousemove({ offsetX, offsetY }: MouseEvent): void {
    focusIndex = dotAt(layout, offsetX, offsetY);
  }
</script>

<section class="card" aria-label={t`Map of round-trip times`}>
  <h2>{t`Map of round-trip times`} <span class="quiet">{t`closer is faster`}</span></h2>
  <p class="quiet">
    {map.regions.length > 1
      ? t`This map accounts for ${kept} % of the round-trip time between datacenters. The rest doesn't fit
          in two dimensions, or is each member's own network delay.`
      : t`This map accounts for ${kept} % of the round-trip time between members. The rest doesn't fit in
          two dimensions, or is each member's own network delay.`}
    {#if map.missing === 1}{t`1 member reported no coordinates and isn't shown.`}
    {:else if map.missing > 0}{t`${wholeText(map.missing)} members reported no coordinates and aren't shown.`}{/if}
    {#if outside === 1}{t`1 member is too far away for this map and is shown at its edge.`}
    {:else if outside > 0}{t`${wholeText(outside)} members are too far away for this map and are shown at its edge.`}{/if}
  </p>
  <ReadableCanvas
    name="round-trip-map"
    label={t`Members by round-trip time. Left and Right go from member to member, Up and Down from datacenter to datacenter, Enter opens a member. The tables list the times between datacenters`}
    {sentence}
    bind:widthPx
    heightPx={layout.heightPx}
    paint={(canvas: HTMLCanvasElement) => paintMap(canvas, layout, view, layout.dots[focusIndex ?? -1])}
    {onkeydown}
    {onclick}
    {onmousemove}
    onmouseleave={() => (focusIndex = undefined)}
  />
  <HowToRead>
    {t`Serf estimates each member's position from the times of its probes. The scale shows the round-trip
    time of a distance; directions have no meaning. Bars at the center of a datacenter show how far off it
    may be. A datacenter isn't placed while they would be larger than the map, as in the first minutes of a
    pool. A member that is far from its own datacenter is slow, or not where its tag says.`}
  </HowToRead>
</section>
