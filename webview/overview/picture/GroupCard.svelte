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
   * - `observers`: Lanekeeper itself, if it has joined the pool.
   *
   * The named members are a single tab stop, and the arrow keys move between them.
   */
  import { memberName, stateOf } from "../../../engine/view/pool/poolView.ts";
  import { t } from "../../l10n.ts";
  import { memberMenu } from "../../members/memberMenu.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { STATE_WORDS } from "../../words.ts";
  import Crowd from "./Crowd.svelte";
  import { dotText } from "./dots.ts";
  import Glyph from "./Glyph.svelte";
  import { KIND_SIGNS, TONE_KINDS } from "../signs.ts";
  import type { Size } from "./layout.ts";
  import { isSelected, selectMember } from "./open.ts";
  import { countsText, type Card } from "./picture.ts";

  let { card, crowdSize, nowMs }: { card: Card; crowdSize: Size; nowMs: number } = $props();

  const STEPS: Readonly<Record<string, number>> = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 };
  const { selection } = dashboard;
  const { filter } = $derived(dashboard.filter);
  const counts = $derived(countsText(card));
  const kind = $derived(TONE_KINDS[card.tone]);
  // A healthy group gets no status sign, and neither does one whose trouble is old or accepted by the user (`known`).
  const isQuiet = $derived(kind === "well" || kind === "known");

  let element: HTMLElement;

  function onkeydown(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
    const step = STEPS[event.key];
    if (step === undefined) return;
    event.preventDefault();

    const dots = [...element.querySelectorAll<HTMLElement>("button.dot")];
    dots[dots.indexOf(event.currentTarget) + step]?.focus();
  }
</script>

{#snippet members(role: "servers" | "clients")}
  {@const dots = card.dots.filter(({ isServer }) => isServer === (role === "servers"))}
  {#if dots.length > 0}
    <div class="dots {role}">
      {#each dots as dot (dot.key)}
        {@const { view, id, name, look, word, isServer, wan, leader, suspicion } = dot}
        {@const text = `${name}: ${dotText(dot, nowMs)}`}
        <button
          type="button"
          class={[
            "dot",
            `is-${look}`,
            { "is-hidden": !filter.matches(view, id), "was-suspected": suspicion !== "" },
          ]}
          tabindex={dot === card.dots[0] ? 0 : -1}
          title={text}
          data-dot={dot.key}
          aria-expanded={isSelected(dot)}
          data-vscode-context={memberMenu(dot)}
          onclick={() => selectMember(dot)}
          {onkeydown}
        >
          <Glyph {look} {isServer} {wan} {leader} />
          <span class="unseen">{text}</span>
          <span class="dot-name" aria-hidden="true">{name}</span>
          {#if !["alive", "known", "unknown"].includes(look)}
            <span class="dot-note state-{look}" aria-hidden="true">{word}</span>
          {/if}
          {#if suspicion !== ""}<span class="dot-suspicion" aria-hidden="true">{suspicion}</span>{/if}
        </button>
      {/each}
    </div>
  {/if}
{/snippet}

<div
  class={[
    "group",
    `kind-${kind}`,
    { "is-quiet": isQuiet, "is-unsure": card.isStale || card.by === "unplaced" },
  ]}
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
    <span class="quiet group-counts">
      {#each counts.split(/(?<= · |, )/) as part, at (at)}<span>{part}</span>{/each}
    </span>
  </div>
  {@render members("servers")}
  {@render members("clients")}
  {#if card.forgotten.length > 0}
    <div class="dots clients">
      {#each card.forgotten as { name, look, word } (name)}
        <span class="dot is-{look}">
          <Glyph {look} />
          <span class="dot-name">{name}</span>
          <span class="dot-note state-{look}">{word}</span>
        </span>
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
