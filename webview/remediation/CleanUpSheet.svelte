<script lang="ts">
  /** The force-leave commands for failed members. */
  import type { ChosenMember } from "../../engine/view/separation/commandSheet.ts";
  import Dialog from "../controls/Dialog.svelte";
  import Sentence from "../controls/Sentence.svelte";
  import { t, textOf } from "../l10n.ts";
  import type { Params } from "../protocol.ts";
  import { dashboard } from "../state/dashboard.svelte.ts";
  import SheetBody from "./SheetBody.svelte";

  let { members, onclose }: { members: readonly ChosenMember[] | undefined; onclose: () => void } = $props();

  /** The commands are made again when the problems change, since a merge or a split takes them back. */
  const problems = $derived(dashboard.report.problems.map(({ label }) => textOf(label)).join());

  /** The sheet closes when nothing is left to do, and to uncover an error. */
  function apply(forceLeave: Params<"forceLeave">, isLast: boolean): void {
    dashboard.ask("forceLeave", forceLeave).then(
      () => isLast && onclose(),
      (error: unknown) => {
        dashboard.showError(error);
        onclose();
      },
    );
  }
</script>

<Dialog title={t`Clean up failed members`} isWide {onclose}>
  {#key problems}
    {#await dashboard.ask("cleanUpCommands", members === undefined ? {} : { members }) then sheet}
      <p><Sentence text={sheet.summary} /></p>
      <SheetBody
        {sheet}
        onapply={dashboard.cluster && ((forceLeave) => apply(forceLeave, sheet.groups.length === 1))}
      />
    {:catch error}
      <p class="outage" role="alert">{error instanceof Error ? error.message : String(error)}</p>
    {/await}
  {/key}
</Dialog>
