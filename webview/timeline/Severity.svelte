<script lang="ts">
  /** How bad an incident was, with the sign and the word of the first page. */
  import type { Level } from "../../engine/incidents/past/levels.ts";
  import { t } from "../l10n.ts";
  import { STATE_LOOKS } from "../wall/looks.ts";
  import StateSign from "../wall/StateSign.svelte";

  let { level }: { level: Level } = $props();
</script>

<span class="incident-state">
  <StateSign state={level === "minor" ? "leftovers" : level} />
  {level === "minor" ? t`Minor` : STATE_LOOKS[level].word}
</span>
