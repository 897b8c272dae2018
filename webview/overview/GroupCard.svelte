<script lang="ts">
  /** One datacenter or side with its members. They are one tab stop, and the arrow keys go through them. */
  import { memberName, stateOf } from "../../engine/view/view.ts";
  import { t, textOf } from "../l10n.ts";
  import { memberMenu } from "../members/memberMenu.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { STATE_WORDS } from "../words.ts";
  import Crowd from "./Crowd.svelte";
  import { dotText, isTroubled, stateText } from "./dots.ts";
  import Glyph from "./Glyph.svelte";
  import { seatingOf, type Room } from "./layout.ts";
  import { KIND_SIGNS, TONE_KINDS } from "./links.ts";
  import { isSelected, selectMember } from "./open.ts";
  import { countsText, type Card } from "./picture.ts";

  let { card, room, nowMs }: { card: Card; room: Room; nowMs: number } = $props();

  const STEPS: Readonly<Record<string, number>> = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 };
  const { selection } = dashboard;
  const { filter } = $derived(dashboard.filter);
  const { names, columns, isTall, isCrowdBeside, crowdSize } = $derived(seatingOf(card, room));
  const counts = $derived(countsText(card));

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
    `names-${names}`,
    {
      "is-old": card.isStale,
      "is-unplaced": card.by === "unplaced",
      "is-tall": isTall,
      "is-crowded": card.crowd.length > 0,
      "is-crowd-beside": isCrowdBeside,
    },
  ]}
  role="group"
  aria-label={card.title}
  data-anchor={`group-${card.key}`}
  style:--columns={columns}
  style:--glyph={`${room.glyphPx}px`}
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
    <span class="quiet group-counts">
      {#if isTall}
        {#each counts.split(/(?<= · )/) as part, at (at)}<span>{part}</span>{/each}
      {:else}{counts}{/if}
    </span>
  </div>
  {#if card.flag !== undefined}
    {@const kind = TONE_KINDS[card.flag.tone]}
    <p class="group-flag kind-{kind}">
      <span aria-hidden="true">{KIND_SIGNS[kind]}</span>
      {textOf(card.flag.label)}
    </p>
  {/if}
  {#if card.dots.length > 0}
    <div class="dots">
      {#each card.dots as dot, index (dot.key)}
        {@const { view, id, name, state, warning } = dot}
        {@const text = `${name}: ${dotText(dot, nowMs)}`}
        {@const isWarned = state === "alive" && warning !== ""}
        <button
          type="button"
          class={["dot", { "is-warned": isWarned, "is-hidden": !filter.matches(view, id) }]}
          tabindex={index === 0 ? 0 : -1}
          title={text}
          data-dot={dot.key}
          aria-expanded={isSelected(dot)}
          data-vscode-context={memberMenu(dot)}
          onclick={() => selectMember(dot)}
          {onkeydown}
        >
          <Glyph {state} isServer={dot.isServer} leader={dot.leader} />
          <span class="unseen">{text}</span>
          {#if names !== "none"}
            <span class={["dot-name", { "is-troubled": isTroubled(dot) }]} aria-hidden="true">{name}</span>
            <span class="dot-note state-{isWarned ? 'suspect' : state}" aria-hidden="true">
              {state === "alive" ? warning : stateText(dot, nowMs)}
            </span>
          {/if}
        </button>
      {/each}
    </div>
  {/if}
  {#if card.crowd.length > 0}<Crowd {card} size={crowdSize} />{/if}
  {#if card.observers.length > 0}
    <p class="observers">
      {#each card.observers as id (id)}
        {@const place = { view: card.view, id }}
        {@const state = stateOf(card.states[id])}
        <button
          type="button"
          class="quiet"
          title={memberName(card.view, id)}
          aria-expanded={isSelected(place)}
          data-vscode-context={memberMenu(place)}
          onclick={() => selectMember(place)}
        >
          <span aria-hidden="true">◎</span>
          {state === "alive" ? t`observer` : t`observer, ${STATE_WORDS[state]}`}
        </button>
      {/each}
    </p>
  {/if}
</div>
