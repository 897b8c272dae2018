<script lang="ts">
  /** The state of a link, which opens its details. A merge also has the button that ends it. */
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { endsText, KIND_SIGNS, type Link } from "./links.ts";
  import RulesButton from "./RulesButton.svelte";

  let { link, onrules }: { link: Link; onrules: (link: Link) => void } = $props();

  const { selection } = dashboard;
</script>

<div class="link-label kind-{link.kind}" data-anchor={link.key}>
  <button
    type="button"
    class="link-state"
    title={endsText(link)}
    aria-label={`${endsText(link)}: ${link.label} ${link.detail}`}
    aria-expanded={selection.part === link.key}
    onclick={() => selection.choosePart(link.key)}
  >
    <span class="link-sign">{KIND_SIGNS[link.kind]}</span>
    <span class="link-word">{link.label}</span>
    {#if link.detail !== ""}<span class="link-detail">{link.detail}</span>{/if}
  </button>
  {#if link.kind === "merge"}<RulesButton {link} look="link" {onrules} />{/if}
</div>
