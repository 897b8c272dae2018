<script lang="ts">
  /** The label of a link. That of a merge or a federation is a button, unless the page shows the past. */
  import { offersRules } from "../../engine/view/remediation.ts";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { isFederation, KIND_SIGNS, type Link } from "./links.ts";

  let { link, onrules }: { link: Link; onrules: (link: Link) => void } = $props();

  function showRules(): void {
    const { from, to } = link;
    dashboard.send("chooseRuleSides", {
      pool: to.view.info.id,
      datacenters: [from.datacenter, to.datacenter],
    });
  }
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
{:else if dashboard.pool.isLive && dashboard.whole !== undefined && isFederation(link, dashboard.whole)}
  <button
    type="button"
    class="link-label kind-{link.kind}"
    data-anchor={link.key}
    title={t`Show the firewall rules that would end this federation`}
    onclick={showRules}
  >
    {@render words()}
  </button>
{:else}
  <p class="link-label kind-{link.kind}" data-anchor={link.key}>{@render words()}</p>
{/if}
