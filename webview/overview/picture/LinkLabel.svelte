<script lang="ts">
  /**
   * The label of a link between two groups of members, usually datacenters, in the dashboard's diagram of the cluster
   * or in its table form: "✓ 8 ms", "✕ broken" or "⇄ merged". A click opens the link's details.
   */
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import { KIND_SIGNS } from "../signs.ts";
  import { linkText, type GroupLink } from "./links.ts";
  import { roundTripText } from "./roundTrips.ts";

  let { link }: { link: GroupLink } = $props();

  const { selection } = dashboard;
</script>

<div class="link-label kind-{link.kind}">
  <button
    type="button"
    class="link-state"
    title={linkText(link)}
    aria-label={linkText(link)}
    aria-expanded={selection.part === link.key}
    onclick={() => selection.choosePart(link.key)}
  >
    <span class="link-sign">{KIND_SIGNS[link.kind]}</span>
    <span class="link-word">
      {link.roundTripMs === undefined ? link.label : roundTripText(link.roundTripMs)}
    </span>
    {#if link.detail !== ""}<span class="link-detail">{link.detail}</span>{/if}
  </button>
</div>
