<script lang="ts">
  /** The filter that Members and Timeline share, with suggestions: Arrow Down goes to them, Enter takes one. */
  import type { PoolView } from "../../engine/view/pool/poolView.ts";
  import { suggestions } from "../filter/suggest.ts";
  import { fieldLabel } from "../controls/toolkit.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";

  const { filter } = dashboard;
  let { view }: { view: PoolView } = $props();

  let box: HTMLElement;
  let isOpen = $state(false);
  const offers = $derived(isOpen ? suggestions(filter.text, view) : []);

  function field(): HTMLElement | null {
    return box.querySelector<HTMLElement>(".filter");
  }

  $effect(() => {
    if (!filter.wantsFocus) return;
    field()?.focus();
    // On a page that has just appeared, the toolkit draws the field's inside in a later task.
    requestAnimationFrame(() => field()?.focus());
    filter.wantsFocus = false;
  });

  function oninput({ target }: Event): void {
    if (target !== null && "value" in target) filter.set(String(target.value));
    isOpen = true;
  }

  function take(text: string): void {
    filter.set(text);
    // After a key, suggest its values.
    isOpen = /[:>]$/.test(text);
    field()?.focus();
  }

  function onkeydown(event: KeyboardEvent): void {
    const options = [...box.querySelectorAll<HTMLElement>("[role=option]")];
    const at = options.findIndex((option) => option === document.activeElement);
    if (event.key === "ArrowDown" && options.length > 0)
      options[Math.min(options.length - 1, at + 1)]?.focus();
    else if (event.key === "ArrowUp" && at >= 0) (at === 0 ? field() : options[at - 1])?.focus();
    else if (event.key === "Escape" && isOpen) {
      isOpen = false;
      field()?.focus();
    } else return;
    event.preventDefault();
    event.stopPropagation();
  }

  function onfocusout({ relatedTarget }: FocusEvent): void {
    if (!(relatedTarget instanceof Node) || !box.contains(relatedTarget)) isOpen = false;
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions (keys of the field and its suggestions) -->
<div class="filter-box" role="search" bind:this={box} {onkeydown} {onfocusout}>
  <vscode-text-field
    class="filter"
    role="presentation"
    placeholder={t`Filter: state:failed rtt>50ms`}
    {@attach fieldLabel(t`Filter members (press / to come here)`)}
    value={filter.text}
    {oninput}
    onfocusin={() => (isOpen = true)}
  ></vscode-text-field>
  {#if filter.text !== ""}
    <button
      type="button"
      class="clear"
      title={t`Clear filter`}
      aria-label={t`Clear filter`}
      onclick={() => take("")}
    >
      ✕
    </button>
  {/if}
  {#if offers.length > 0}
    <p class="unseen" role="status">
      {offers.length === 1
        ? t`1 suggestion, arrow down to choose`
        : t`${offers.length} suggestions, arrow down to choose`}
    </p>
    <div class="offered" role="listbox" aria-label={t`Suggestions`}>
      {#each offers as { word, hint, text } (word)}
        <button type="button" role="option" aria-selected="false" tabindex="-1" onclick={() => take(text)}>
          <span>{word}</span><span class="quiet">{hint}</span>
        </button>
      {/each}
    </div>
  {/if}
</div>
