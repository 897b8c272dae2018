<script lang="ts">
  /** How bad an incident was, with the sign and the word of the first page. */
  import type { Level } from "../../engine/incidents/past/levels.ts";
  import { t } from "../l10n.ts";
  import { STATE_LOOKS } from "../wall/looks.ts";
  import StateSign from "../wall/StateSign.svelte";

  let { level }: { level: Level } = $props();

  const word = $derived(level === "minor" ? t`Not worth an alert` : STATE_LOOKS[level].word);
</script>

<span class="past-sign" role="img" aria-label={word} title={word}>
  <StateSign state={level === "minor" ? "leftovers" : level} />
</span>
