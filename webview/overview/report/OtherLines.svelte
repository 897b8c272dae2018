<script lang="ts">
  /**
   * The lines such as "Also: Quorum lost in ams" below the advice on the Overview page. The headline covers only the
   * worst problem of the cluster's health report, so each further error gets a line here. "Leftovers" (clients that
   * failed long ago) are left to `Background.svelte`.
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
   * Whether the headline is about trouble in a pool that Lanekeeper can no longer read, so that it may be over.
   * Warnings about missing members (the tone "trouble") then get a line too, so that an outdated headline doesn't hide
   * them.
   */
  const mayBeOver = $derived(dashboard.lead?.state === "unread");
  /**
   * Whether the headline is about two pools that merged by mistake. Separating them takes many minutes, so those
   * warnings get a line then too: the headline must not hide a member that fails meanwhile.
   */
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
