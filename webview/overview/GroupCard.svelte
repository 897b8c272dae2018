<script lang="ts">
  /** One datacenter or side with its members. They are one tab stop, and the arrow keys go through them. */
  import Later from "../controls/Later.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import Crowd from "./Crowd.svelte";
  import { dotText, isTroubled, stateText } from "./dots.ts";
  import Glyph from "./Glyph.svelte";
  import { namePx } from "./layout.ts";
  import { openGroup, openMember } from "./open.ts";
  import { countsText, type Card } from "./picture.ts";

  interface Props {
    card: Card;
    /** The height into which its small dots should fit, px. */
    crowdPx: number;
    nowMs: number;
  }
  let { card, crowdPx, nowMs }: Props = $props();

  const STEPS: Readonly<Record<string, number>> = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 };
  const { filter } = $derived(dashboard.filter);

  function onkeydown(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
    const step = STEPS[event.key];
    if (step === undefined) return;
    event.preventDefault();
    const { previousElementSibling: before, nextElementSibling: after } = event.currentTarget;
    const next = step > 0 ? after : before;
    if (next instanceof HTMLElement) next.focus();
  }
</script>

<div
  class={[
    "group",
    `is-${card.tone}`,
    {
      "is-old": card.isStale,
      "is-unplaced": card.by === "unplaced",
    },
  ]}
  role="group"
  aria-label={card.title}
  data-anchor={`group-${card.key}`}
  style:--name={`${namePx(card)}px`}
>
  <button type="button" class="group-title" title={t`Show in Members`} onclick={() => openGroup(card)}>
    {card.title}
  </button>
  <span class="quiet group-counts">{countsText(card)}</span>
  {#if card.dots.length > 0}
    <div class={["dots", { "is-list": card.crowd.length > 0 }]}>
      {#each card.dots as dot, index (dot.key)}
        {@const { view, id, name, state, warning } = dot}
        {@const text = `${name}: ${dotText(dot, nowMs)}`}
        <button
          type="button"
          class={["dot", { "is-warned": warning !== "", "is-hidden": !filter.matches(view, id) }]}
          tabindex={index === 0 ? 0 : -1}
          title={text}
          onclick={() => openMember(view, id)}
          {onkeydown}
        >
          <Glyph {state} isServer={dot.isServer} leader={dot.leader} anchor={dot.key} />
          <span class="unseen">{text}</span>
          <span class={["dot-name", { "is-troubled": isTroubled(dot) }]} aria-hidden="true">{name}</span>
          {#if state !== "alive"}
            <span class="dot-note state-{state}" aria-hidden="true">{stateText(dot, nowMs)}</span>
          {:else if warning !== ""}
            <span class="dot-note state-suspect" aria-hidden="true">⚠ {warning}</span>
          {/if}
        </button>
      {/each}
    </div>
  {/if}
  {#if card.crowd.length > 0}<Later>
      <Crowd {card} heightPx={crowdPx} onopen={(id: number) => openMember(card.view, id)} />
    </Later>{/if}
</div>
