<script lang="ts">
  /**
   * The box ("card") of one group of members in the dashboard's diagram of the cluster. A group is a datacenter, or a
   * part of one if two pools have merged or a pool has split. `picture.ts` computes the `card`.
   *
   * Below the title and the counts ("3 of 3 servers · 12 clients") come:
   * - `dots`: the servers and clients that are drawn with their names. Each has a `look` (its health status, which
   *   selects the icon) and a `word` for it, such as "cut off".
   * - `forgotten`: peers that should be there, but that no member list has any more.
   * - `crowd`: the remaining members, as small dots without names.
   *
   * The named members are a single tab stop, and the arrow keys move between them.
   */
  import type { MemberId } from "../../../engine/view/pool/poolView.ts";
  import { memberMenu } from "../../members/memberMenu.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import Crowd from "./Crowd.svelte";
  import { dotOf, dotText, LEADERS, prefixLength, wanText, type Dot } from "./dots.ts";
  import Glyph from "./Glyph.svelte";
  import { KIND_SIGNS, TONE_KINDS } from "../signs.ts";
  import { isSelected, selectMember } from "./open.ts";
  import { countsText, type Card } from "./picture.ts";
  import type { Grid } from "./shapes.ts";

  let { card, grid, nowMs }: { card: Card; grid: Grid; nowMs: number } = $props();

  const STEPS: Readonly<Record<string, number>> = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 };
  const { selection } = dashboard;
  const { filter } = $derived(dashboard.filter);
  const counts = $derived(countsText(card));
  const kind = $derived(TONE_KINDS[card.tone]);
  // A healthy group gets no status sign, and neither does one whose trouble is old or accepted by the user (`known`).
  const isQuiet = $derived(kind === "well" || kind === "known");
  const servers = $derived(card.dots.filter(({ isServer }) => isServer));
  const clients = $derived(card.dots.filter(({ isServer }) => !isServer));
  const prefix = $derived(prefixLength(card.title, card.dots));
  const longest = $derived(Math.max(0, ...card.dots.map(({ name }) => name.length - prefix)));

  let element: HTMLElement;
  /** The member under the mouse or with the focus. `share` is how far to the right it is in the card, in percent. */
  let tip = $state<{ id: MemberId; share: number; y: number }>();

  function textOf(id: MemberId): string {
    const dot = dotOf(card, id);
    return `${dot.name}: ${dotText(dot, nowMs)}`;
  }

  function showTip(id: MemberId, x: number, y: number): void {
    tip = { id, share: (100 * x) / element.clientWidth, y };
  }

  function showTipAt(id: MemberId, { offsetLeft, offsetTop, offsetWidth, offsetHeight }: HTMLElement): void {
    showTip(id, offsetLeft + offsetWidth / 2, offsetTop + offsetHeight / 2);
  }

  function hideTip(): void {
    tip = undefined;
  }

  function onkeydown(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
    const step = STEPS[event.key];
    if (step === undefined) return;
    event.preventDefault();

    const dots = [...element.querySelectorAll<HTMLElement>("button.dot")];
    dots[dots.indexOf(event.currentTarget) + step]?.focus();
  }
</script>

<svelte:window onkeydown={({ key }) => key === "Escape" && hideTip()} />

{#snippet member(dot: Dot)}
  {const { view, id, name, look, isServer, wan, leader, halo } = $derived(dot)}
  <button
    type="button"
    class={[
      "dot",
      `is-${look}`,
      wan && wanText(wan) !== "" && ["is-off-wan", `kind-${TONE_KINDS[wan]}`],
      { "is-hidden": !filter.matches(view, id) },
    ]}
    tabindex={dot === card.dots[0] ? 0 : -1}
    data-member={name}
    aria-expanded={isSelected(dot)}
    data-vscode-context={memberMenu(dot)}
    onclick={() => selectMember(dot)}
    onmouseenter={({ currentTarget }) => showTipAt(id, currentTarget)}
    onfocus={({ currentTarget }) => showTipAt(id, currentTarget)}
    onmouseleave={hideTip}
    onblur={hideTip}
    {onkeydown}
  >
    <Glyph {look} {isServer} {halo} />
    <span class="unseen">{name}: {dotText(dot, nowMs)}</span>
    <span class="dot-name" aria-hidden="true">{name.slice(prefix)}</span>
    {#if leader !== undefined}<span class="star" aria-hidden="true">{LEADERS[leader].star}</span>{/if}
  </button>
{/snippet}

<div
  class={[
    "group",
    `kind-${kind}`,
    { "is-quiet": isQuiet, "is-unsure": card.isStale || card.by === "unplaced" },
  ]}
  style:--name={`${longest}ch`}
  role="group"
  aria-label={card.title}
  bind:this={element}
>
  <div class="group-head">
    <button
      type="button"
      class="group-title"
      title={counts}
      aria-expanded={selection.part === card.key}
      onclick={() => selection.choosePart(card.key)}
    >
      {card.title}
    </button>
    <span class="group-sign" aria-hidden="true">{isQuiet ? "" : KIND_SIGNS[kind]}</span>
    <span class="quiet group-counts">{counts}</span>
  </div>
  {#if servers.length > 0}
    <div class="dots servers">
      {#each servers as dot (dot.id)}{@render member(dot)}{/each}
    </div>
  {/if}
  {#if clients.length + card.forgotten.length > 0}
    <div class="dots clients">
      {#each clients as dot (dot.id)}{@render member(dot)}{/each}
      {#each card.forgotten as { name, look, word } (name)}
        <span class="dot is-{look}" title={`${name}: ${word}`}>
          <Glyph {look} />
          <span class="unseen">{name}: {word}</span>
          <span class="dot-name" aria-hidden="true">{name}</span>
        </span>
      {/each}
    </div>
  {/if}
  {#if card.crowd.length > 0}
    <Crowd {card} {grid} {textOf} onpoint={showTip} onleave={hideTip} />
  {:else if card.view.info.isForwarded}
    <!-- Room for its clients, which are listed only once they fail. -->
    <div class="crowd"></div>
  {/if}
  {#if tip !== undefined && card.ids.includes(tip.id)}
    <p class="tip" aria-hidden="true" style:--share={`${tip.share}%`} style:top={`${tip.y}px`}>
      {textOf(tip.id)}
    </p>
  {/if}
</div>
