<script lang="ts">
  /** The label of a link. A merge's label is a button, unless the page shows the past. */
  import { offersRules } from "../../engine/view/remediation.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { KIND_SIGNS, type Link } from "./links.ts";

  let { link, onrules }: { link: Link; onrules: (link: Link) => void } = $props();
</script>

{#snippet words()}
  <span class="link-word"><span aria-hidden="true">{KIND_SIGNS[link.kind]}</span> {link.label}</span>
  {#if link.detail !== ""}<span class="link-detail">{link.detail}</span>{/if}
{/snippet}

{#if link.kind === "merge" && dashboard.pool.isLive}
  <button type="button" class="link-label kind-merge" data-anchor={link.key} onclick={() => onrules(link)}>
    {@render words()}
    <span class="link">
      {offersRules(link.to.view, link.finding) ? t`Firewall Rules` : t`How to Separate`} ›
    </span>
  </button>
{:else}
  <p class="link-label kind-{link.kind}" data-anchor={link.key}>{@render words()}</p>
{/if}
