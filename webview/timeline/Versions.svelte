<script lang="ts">
  /** The versions that the members run, if they differ. Each leads to its members. */
  import type { PoolView } from "../../engine/view/pool/poolView.ts";
  import { escapeControlChars } from "../../engine/view/text/formatting.ts";
  import Button from "../controls/Button.svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { differingVersions } from "./versions.ts";

  let { view }: { view: PoolView } = $props();

  const versions = $derived(differingVersions(view));
</script>

{#if versions.length > 0}
  <section class="card" aria-label={t`Versions differ`}>
    <h2>{t`Versions differ`}</h2>
    <ul class="past-list">
      {#each versions as { version, members } (version)}
        <li>
          <Button
            label={escapeControlChars(version)}
            look="link"
            onclick={() => dashboard.showMembers(`version:${version}`)}
          />
          <span>{members}</span>
        </li>
      {/each}
    </ul>
  </section>
{/if}
