<script lang="ts">
  /** The time bar of a recording: play, step from event to event, scrub. All pages show the moment chosen here. */
  import { SPEEDS, type Playback } from "../../engine/view/requests/playback.ts";
  import { clockText, durationText, wholeText } from "../../engine/view/text/formatting.ts";
  import { actionForKey } from "../frame/shortcuts.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { keyStep, momentSentence } from "./playback.ts";

  let { playback, arePlainKeysOn }: { playback: Playback; arePlainKeysOn: boolean } = $props();

  const STRIP_HEIGHT = 20;

  let chosenSpeed = $state(1);

  const isPlaying = $derived(playback.speed > 0);
  /** Where the pointer or a key has moved to; the pages may not show that moment yet. */
  const atMs = $derived(dashboard.moment.atMs ?? playback.atMs);
  const lengthMs = $derived(Math.max(1, playback.toMs - playback.fromMs));
  const place = $derived(
    t`${clockText(atMs)}, ${durationText(atMs - playback.fromMs)} of ${durationText(lengthMs)}`,
  );
  const most = $derived(Math.max(1, ...playback.density));
  const total = $derived(playback.density.reduce((sum, count) => sum + count, 0));

  function play(speed: number): void {
    dashboard.send("play", { speed });
  }

  function onSliderKey(event: KeyboardEvent): void {
    const by = keyStep(event.key, event.shiftKey);
    if (by === undefined) return;
    event.preventDefault();
    dashboard.moment.moveTo(atMs + by);
  }

  function onSlider(event: Event & { currentTarget: HTMLInputElement }): void {
    dashboard.moment.moveTo(playback.fromMs + event.currentTarget.valueAsNumber);
  }

  function onSpeed(event: Event & { currentTarget: HTMLSelectElement }): void {
    chosenSpeed = Number(event.currentTarget.value);
    if (isPlaying) play(chosenSpeed);
  }

  /** Space plays or pauses, unless the focused element needs it. */
  function onWindowKey(event: KeyboardEvent): void {
    if (actionForKey(event, arePlainKeysOn) !== "pause") return;
    event.preventDefault();
    play(isPlaying ? 0 : chosenSpeed);
  }

  /** A bar's height, at most half of the strip. Trouble bars are full height, so they stand out without colour. */
  function height(count: number): number {
    return 2 + (STRIP_HEIGHT / 2 - 2) * Math.sqrt(count / most);
  }
</script>

<svelte:window onkeydown={onWindowKey} />

<div class="timebar" role="group" aria-label={t`Time of the recording`}>
  <div class="timebar-tools">
    <button
      type="button"
      title={t`Previous event`}
      aria-label={t`Previous event`}
      disabled={!playback.hasEarlier}
      onclick={() => dashboard.send("step", { by: -1 })}
    >
      <svg viewBox="0 0 16 16" aria-hidden="true"><path d="M3 3h2v10H3zM13 3v10L6 8z" /></svg>
    </button>
    <button
      type="button"
      title={isPlaying ? t`Pause (Space)` : t`Play (Space)`}
      aria-label={isPlaying ? t`Pause` : t`Play`}
      onclick={() => play(isPlaying ? 0 : chosenSpeed)}
    >
      <svg viewBox="0 0 16 16" aria-hidden="true">
        <path d={isPlaying ? "M4 3h3v10H4zM9 3h3v10H9z" : "M4 3l9 5-9 5z"} />
      </svg>
    </button>
    <button
      type="button"
      title={t`Next event`}
      aria-label={t`Next event`}
      disabled={!playback.hasLater}
      onclick={() => dashboard.send("step", { by: 1 })}
    >
      <svg viewBox="0 0 16 16" aria-hidden="true"><path d="M11 3h2v10h-2zM3 3l7 5-7 5z" /></svg>
    </button>
    <select aria-label={t`Speed`} title={t`Speed`} value={chosenSpeed} onchange={onSpeed}>
      {#each SPEEDS as speed (speed)}<option value={speed}>{speed}×</option>{/each}
    </select>
  </div>
  <div class="timebar-track">
    <svg
      class="density"
      viewBox={`0 0 ${playback.density.length} ${STRIP_HEIGHT}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={
        total === 1 ? t`1 event in this recording` : t`${wholeText(total)} events in this recording`
      }
    >
      {#each playback.density as count, part (part)}
        {#if count > 0}
          <rect class="any" x={part} width="1" y={STRIP_HEIGHT - height(count)} height={height(count)} />
        {/if}
        {#if (playback.trouble[part] ?? 0) > 0}
          <rect class="trouble" x={part} width="1" y="0" height={STRIP_HEIGHT} />
        {/if}
      {/each}
    </svg>
    <input
      type="range"
      min="0"
      max={lengthMs}
      step="any"
      value={atMs - playback.fromMs}
      aria-label={t`Time shown`}
      aria-valuetext={place}
      onkeydown={onSliderKey}
      oninput={onSlider}
    />
  </div>
  <div class="timebar-place">{place}</div>
  <p
    class="timebar-event quiet"
    title={momentSentence(playback.events)}
    aria-live={isPlaying ? "off" : "polite"}
  >
    {momentSentence(playback.events)}
  </p>
</div>
