<script lang="ts">
  /** The panel about what is selected. */
  import type { Snippet } from "svelte";
  import { t } from "../l10n.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import { passFocus } from "./passFocus.ts";

  let { title, children }: { title: string; children: Snippet } = $props();
</script>

<aside class="details" aria-label={t`Details of ${title}`} {@attach passFocus}>
  <header>
    <h2>{title}</h2>
    <button
      type="button"
      class="close"
      title={t`Close (Esc)`}
      aria-label={t`Close details`}
      onclick={() => dashboard.selection.clear()}
    >
      ✕
    </button>
  </header>
  {@render children()}
</aside>
