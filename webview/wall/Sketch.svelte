<script lang="ts">
  /** A card's small picture: a box for each datacenter, with its servers, and the links between the boxes. */
  import { escapeControlChars } from "../../engine/view/text/formatting.ts";
  import type { Sketch } from "../feeds/shownRow.ts";
  import { t } from "../l10n.ts";
  import Glyph from "../overview/picture/Glyph.svelte";
  import { KIND_SIGNS } from "../overview/signs.ts";

  let { sketch }: { sketch: Sketch } = $props();
</script>

<div class="sketch">
  <div class="sketch-boxes">
    {#each sketch.boxes as { title, kind, dots, counts, link }, at (at)}
      {#if at > 0}
        <span class={["sketch-link", link && `kind-${link.kind}`]}>
          {#if link !== undefined && link.kind !== "well"}
            <b aria-hidden="true">{KIND_SIGNS[link.kind]}</b>
          {/if}
          <span class="unseen">{link?.label}</span>
        </span>
      {/if}
      <div class="sketch-box kind-{kind}">
        <b>{escapeControlChars(title)}</b>
        <span class="sketch-dots">
          {#each dots as { name, look, word, isServer }, index (index)}
            <span role="img" aria-label={`${name}: ${word}`}>
              <Glyph {look} {isServer} /><span class="sketch-name">{escapeControlChars(name)}</span>
            </span>
          {/each}
        </span>
        <span class="sketch-counts">{counts}</span>
      </div>
    {/each}
  </div>
  {#if sketch.hidden > 0 || sketch.otherLinks.length > 0}
    <p class="sketch-rest">
      {#each sketch.otherLinks as { kind, label }, at (at)}
        <span class="kind-{kind}">
          <b aria-hidden="true">{KIND_SIGNS[kind]}</b> {escapeControlChars(label)}
        </span>
      {/each}
      {#if sketch.hidden > 0}<span>{t`and ${sketch.hidden} more`}</span>{/if}
    </p>
  {/if}
</div>
