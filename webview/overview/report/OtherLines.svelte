<script lang="ts">
  /**
   * The lines such as "Also: Quorum lost in ams" below the Overview page's next step. The headline covers only the
   * report's worst problem, so each further error gets a line here.
   */
  import { isLeftovers } from "../../../engine/view/kinds/problemKinds.ts";
  import type { Report } from "../../../engine/view/report/report.ts";
  import Sentence from "../../controls/Sentence.svelte";
  import { t } from "../../l10n.ts";
  import { dashboard } from "../../state/dashboard.svelte.ts";
  import AcceptButton from "./AcceptButton.svelte";
  import OpenPortsButton from "./OpenPortsButton.svelte";

  let { report }: { report: Report } = $props();

  const OTHERS_MAX = 7;

  /**
   * The headline is about an incident whose source Lanekeeper can no longer read, so that incident may be over.
   * Lesser trouble then gets a line too, so that an outdated headline doesn't hide it.
   */
  const mayBeOver = $derived(dashboard.lead?.state === "unread");
  /** A separation has the headline for many minutes, and must not hide a member that fails meanwhile. */
  const isSeparating = $derived(report.problems[0]?.merge !== undefined);
  const others = $derived(
    report.problems
      .slice(1)
      .filter(
        ({ status, kind, tone }) =>
          !isLeftovers({ kind }) &&
          (status === "error" || ((mayBeOver || isSeparating) && tone === "trouble")),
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
