<script lang="ts">
  /** The lines below the step: the other errors. If the headline is about what is no longer read, any other trouble gets a line too. */
  import { isLeftovers } from "../../../engine/view/kinds/problemKinds.ts";
  import type { Report } from "../../../engine/view/report/report.ts";
  import Sentence from "../../controls/Sentence.svelte";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import AcceptButton from "./AcceptButton.svelte";
  import OpenPortsButton from "./OpenPortsButton.svelte";

  let { report }: { report: Report } = $props();

  const OTHERS_MAX = 7;

  const mayBeOver = $derived(dashboard.lead?.state === "unread");
  const others = $derived(
    report.problems
      .slice(1)
      .filter(
        ({ status, kind, tone }) =>
          !isLeftovers({ kind }) && (status === "error" || (mayBeOver && tone === "trouble")),
      ),
  );
</script>

{#if others.length > 0}
  <div class="other-lines also">
    {#each others.slice(0, OTHERS_MAX) as problem, at (at)}
      <p>
        <strong>{t`Also:`}</strong>
        <Sentence text={problem.label} />
        <OpenPortsButton {problem} />
        <AcceptButton {problem} />
      </p>
    {/each}
  </div>
{/if}
